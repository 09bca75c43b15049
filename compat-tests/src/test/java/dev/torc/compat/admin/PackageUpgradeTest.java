package dev.torc.compat.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.network.message.Format;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.FormerRelease;
import dev.torc.compat.process.Load;
import dev.torc.compat.process.Packages;
import dev.torc.compat.process.Ports;
import dev.torc.compat.process.Torc;
import dev.torc.compat.resp.RespSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three copies of this system run the Debian package of the former release, and are upgraded as the manual says. */
@Tag("long")
class PackageUpgradeTest {
  private static final int HOSTS = 3;
  private static final Duration LIMIT = Duration.ofMinutes(2);
  /** No systemd runs in a copy. This script starts and stops the node with the user and the command of the unit. */
  private static final String SYSTEMCTL = """
      #!/bin/bash
      setting() { sed -n "s/^$1=//p" /lib/systemd/system/torc.service; }
      case $1 in
        is-active) flock -n /run/node.pid echo inactive || echo active ;;
        stop) kill "$(</run/node.pid)"; flock /run/node.pid true ;;
        start)
          export RUNTIME_DIRECTORY=/run/$(setting RuntimeDirectory)
          install -d -o "$(setting User)" "$RUNTIME_DIRECTORY"
          exec 3>/run/node.pid
          flock 3
          setpriv --reuid "$(setting User)" --regid "$(setting Group)" --init-groups $(setting ExecStart) &
          echo $! >&3
          ;;
      esac
      """;
  /** A line of input begins the upgrade, and names the next node. The end of the input stops the host. */
  private static final String HOST = """
      set -eu
      former=$1 present=$2 name=$3 port=$4 seeds=$5
      mkdir -p /run/systemd/system /run/programs
      rm -f /usr/sbin/policy-rc.d
      echo "$6" | tee /run/programs/systemctl >/run/programs/deb-systemd-invoke
      chmod +x /run/programs/*
      export PATH=/run/programs:$PATH TORC_JAVA_OPTS=-XX:TieredStopAtLevel=1 TORC_MEMORY=1GiB
      dpkg --install "$former"
      echo "torc { name = $name, client.port = $port, cluster { expect = 3, seeds = [$seeds] } }" >>/etc/torc/torc.conf
      trap 'systemctl stop torc' EXIT
      systemctl start torc
      while read -r next; do
        dpkg --force-confold --refuse-downgrade --install "$present"
        timeout 120 torc ok-to-stop "$next" --wait --port "$port"
      done
      """;

  private final Path directory = Cluster.fresh("package-upgrade");
  private final int basePort = Ports.base(HOSTS);
  private final List<Integer> ports = IntStream.range(basePort, basePort + HOSTS).boxed().toList();
  private final List<Process> hosts = new ArrayList<>();

  @AfterEach
  void stop() throws IOException {
    for (var host : hosts) {
      host.getOutputStream().close();
    }
    hosts.forEach(host -> host.onExit().orTimeout(3, TimeUnit.MINUTES).join());
  }

  @Test
  @Timeout(value = 25, unit = TimeUnit.MINUTES)
  void theDebianPackageUpgradesAClusterUnderLoadWithoutAnErrorOrALoss() throws IOException {
    PackagesTest.assumeRoot();
    install(Packages.built("_amd64.deb"), FormerRelease.debianPackage(FormerRelease.FORMAT_6));
    assertThat(ask(0, "HSET", "before", "field", "value")).isEqualTo("1");
    try (var load = Load.lightlyThrough("upgrade", ports)) {
      for (int host = 0; host < HOSTS; host++) {
        load.awaitProgress(30);
        var next = name((host + 1) % HOSTS);
        hosts.get(host).outputWriter().append(next + "\n").flush();
        awaitOutput(host, next + " can stop.");
        assertThat(Torc.run("status", "--port", "" + ports.get(host)).out())
            .contains("Torc " + Packages.version() + " runs on " + List.of("n1.", "n1, n2.", "all nodes.").get(host));
      }
      IntStream.range(0, HOSTS).forEach(host -> awaitOutput(host, "the cluster's format is " + Format.CURRENT));
      load.awaitProgress(30);
      var written = load.stop();
      assertThat(load.failures()).isEmpty();
      written.forEach((key, value) -> assertThat(ask(0, "GET", key)).as(key).isEqualTo(value));
    }
    assertThat(ask(1, "HGET", "before", "field")).isEqualTo("value");
  }

  private void install(Path present, Path former) throws IOException {
    var seeds = String.join(", ", ports.stream().map(port -> "\"127.0.0.1:" + port + "\"").toList());
    for (int host = 0; host < HOSTS; host++) {
      hosts.add(new ProcessBuilder(Packages.PROGRAMS.resolve("clean-root").toString(), Packages.CHECKOUT.toString(),
          "bash", "-c", HOST, "host", former.toString(), present.toString(), name(host), "" + ports.get(host), seeds,
          SYSTEMCTL).redirectErrorStream(true).redirectOutput(log(host).toFile()).start());
    }
    IntStream.range(0, HOSTS).forEach(host -> await(host, "all nodes are up", () -> {
      var info = ask(host, "INFO", "torc");
      return info.contains("torc_ready:1") && info.contains("catching_up:no")
          && info.lines().filter(line -> line.contains("state=up")).count() == HOSTS;
    }));
  }

  private void awaitOutput(int host, String text) {
    await(host, text, () -> Files.readString(log(host)).contains(text));
  }

  private void await(int host, String what, Eventually.Condition condition) {
    Eventually.that(what + "; see " + log(host), LIMIT, () -> !hosts.get(host).isAlive() || condition.holds());
    assertThat(hosts.get(host).isAlive()).as("the host runs; see " + log(host)).isTrue();
  }

  private String ask(int host, String... words) {
    try (var socket = RespSocket.connect(ports.get(host))) {
      return String.valueOf(socket.call(words));
    }
  }

  private Path log(int host) {
    return directory.resolve(name(host) + ".log");
  }

  private static String name(int host) {
    return "n" + (host + 1);
  }
}
