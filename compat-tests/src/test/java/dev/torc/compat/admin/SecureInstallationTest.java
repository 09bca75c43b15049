package dev.torc.compat.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.Requirement;
import dev.torc.compat.client.ClusterWork;
import dev.torc.compat.client.TlsClients;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.Network;
import dev.torc.compat.process.Packages;
import dev.torc.compat.process.Torc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import redis.clients.jedis.HostAndPort;

/**
 * A new cluster as an administrator installs it: the Debian package on three hosts, certificates, and a password.
 */
@Tag("long")
class SecureInstallationTest {
  private static final int HOSTS = 3;
  private static final int TLS_PORT = 6380;
  private static final String PASSWORD = "correct-horse-battery-staple";

  /** Everything that an administrator does on a host after copying the files there. */
  private static final String INSTALL = """
      set -eu
      dpkg --install "$1"
      install -o torc -m 600 "$2"/* /etc/torc
      torc check-config /etc/torc/torc.conf
      exec runuser -u torc -- torc server --config /etc/torc/torc.conf
      """;

  @Test
  @Timeout(value = 5, unit = TimeUnit.MINUTES)
  void threeHostsWithThePackageServeClientsWithTlsAndAPassword() throws Exception {
    var archive = Packages.built("_amd64.deb");
    var directory = Cluster.fresh("secure");
    try (var network = Network.of(HOSTS)) {
      var hosts = IntStream.range(0, HOSTS).mapToObj(network::address).toList();
      var line = new ArrayList<>(List.of("certificates", "--out", directory.resolve("tls").toString()));
      line.addAll(hosts);
      var made = Torc.run(line.toArray(String[]::new));
      assertThat(made.exit()).as(made.text()).isZero();
      var nodes = new ArrayList<Process>();
      try {
        for (int host = 0; host < HOSTS; host++) {
          nodes.add(install(network, host, archive, files(directory, host, hosts)));
        }
        var authority = directory.resolve("tls/ca.pem");
        Eventually.that("the cluster serves", Duration.ofMinutes(2), () -> Torc.run("status", "--host", hosts.getLast(),
            "--port", Integer.toString(TLS_PORT), "--tls", "--cacert", authority.toString(), "--pass", PASSWORD).out()
            .contains("n3 "));
        useIt(authority, hosts);
      } finally {
        // The program that installs a node does not end the node with it.
        nodes.forEach(node -> node.descendants().forEach(ProcessHandle::destroyForcibly));
        nodes.forEach(Process::destroy);
        nodes.forEach(node -> node.onExit().orTimeout(60, TimeUnit.SECONDS).join());
      }
    }
  }

  private static Path files(Path directory, int host, List<String> hosts) throws IOException {
    var files = Files.createDirectories(directory.resolve("n" + (host + 1)));
    for (var name : List.of("ca.pem", "secret", hosts.get(host) + ".pem", hosts.get(host) + "-key.pem")) {
      Files.copy(directory.resolve("tls").resolve(name), files.resolve(name));
    }
    Files.writeString(files.resolve("password"), PASSWORD + "\n");
    var seeds = String.join(", ", hosts.stream().map(seed -> '"' + seed + ":7001\"").toList());
    Files.writeString(files.resolve("torc.conf"), """
        torc {
          name = n%d
          bind = "%s"
          data = /var/lib/torc
          requirepass-file = /etc/torc/password
          protected-mode = yes
          cluster { expect = 3, seeds = [%s], secret-file = /etc/torc/secret }
          tls { port = %d, peers = required, ca-cert-file = /etc/torc/ca.pem
                cert-file = "/etc/torc/%3$s.pem", key-file = "/etc/torc/%3$s-key.pem" }
        }
        """.replace("%3$s", hosts.get(host)).formatted(host + 1, hosts.get(host), seeds, TLS_PORT));
    return files;
  }

  private static Process install(Network network, int host, Path archive, Path files) throws IOException {
    var line = new ArrayList<>(network.on(host));
    line.addAll(List.of(Packages.PROGRAMS.resolve("clean-root").toString(), Packages.CHECKOUT.toString(), "bash", "-c",
        INSTALL, "install", archive.toString(), files.toString()));
    return new ProcessBuilder(line).redirectErrorStream(true)
        .redirectOutput(files.resolveSibling(files.getFileName() + ".log").toFile()).start();
  }

  private static void useIt(Path authority, List<String> hosts) throws Exception {
    var clients = new TlsClients(authority, PASSWORD);
    clients.jedis(new HostAndPort(hosts.get(0), TLS_PORT));
    clients.lettuce(new HostAndPort(hosts.get(1), TLS_PORT));
    clients.vertx(new HostAndPort(hosts.get(2), TLS_PORT));
    var nodes = hosts.stream().map(host -> host + ":" + TLS_PORT).toList();
    for (var client : List.of(ClusterWork.NODE_REDIS, ClusterWork.IOREDIS, ClusterWork.REDIS_PY)) {
      Requirement.check(client.isInstalled(), client + " is not installed; .ci/run installs it");
      assertThat(client.runWithTls(authority, PASSWORD, nodes, "secure:" + client, 20).failed()).isEmpty();
    }
  }
}
