package dev.torc.compat.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.Requirement;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.Manifests;
import dev.torc.compat.process.OciImage;
import dev.torc.compat.process.Packages;
import dev.torc.compat.process.Ports;
import dev.torc.compat.process.Program;
import dev.torc.compat.resp.RespSocket;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The packages that {@code mvn -Ppackages verify} has built, installed in a clean directory. */
@Tag("system")
class PackagesTest {
  /** Where the header of a native library names the processor. */
  private static final int ELF_MACHINE = 18;
  private static final byte ARM64 = (byte) 183;

  @Test
  @Tag("long")
  void theArchiveRunsAClusterWithItsOwnJavaAndClasses(@TempDir Path outside) throws IOException {
    var home = unpack(Packages.built("linux-x64.tar.gz"), outside);
    var torc = home.resolve("bin/torc");
    try {
      assertStartsACluster(torc, outside);
      var process = Path.of("/proc", Files.readString(outside.resolve("data/n1/torc.pid")).strip());
      assertThat(process.resolve("exe").toRealPath()).isEqualTo(home.resolve("runtime/bin/java"));
      assertThat(Files.readString(process.resolve("maps")))
          .containsPattern(Pattern.quote(home + "/torc.") + "(aot|jsa)");
      assertThat(run(outside, torc, "certificates", "--out", "tls", "localhost")).contains("localhost-key.pem");
    } finally {
      run(outside, torc, "down");
    }
  }

  /** The clone has the last commit, without the changes of the working tree. */
  @Test
  @Tag("long")
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void aCloneBuildsItselfAndRunsAClusterOutsideOfItsCheckout(@TempDir Path outside) throws IOException {
    Program.assumeInstalled("git", "git");
    run(outside, Path.of("git"), "clone", "--depth=1", Packages.CHECKOUT.toUri().toString(), "clone");
    var torc = outside.resolve("clone/deploy/torc");
    run(outside, torc, "--help");
    try {
      assertStartsACluster(torc, outside);
    } finally {
      run(outside, torc, "down");
    }
  }

  private static void assertStartsACluster(Path torc, Path directory) throws IOException {
    Program.assumeInstalled("redis-cli", "redis-tools");
    int port = Ports.base(3);
    run(directory, torc, "up", "--detach", "--base-port", "" + port);
    run(directory, Path.of("bash"), "-eux", "-c", firstCommands(torc.toString(), port, 3));
    assertThat(run(directory, torc, "--version")).startsWith("torc " + Packages.version() + " ");
    assertThat(run(directory, torc, "status", "--port", "" + port)).contains("Torc " + Packages.version() + " runs on");
  }

  @Test
  @Tag("long")
  void eachPackageHasTheVersionAndAChecksum() throws IOException {
    var names = Stream.of("torc-V-linux-x64.tar.gz", "torc-V-linux-arm64.tar.gz", "torc_V_amd64.deb",
        "torc_V_arm64.deb", "torc-V-image-amd64.tar", "torc-V.tgz", "THIRD-PARTY.txt");
    var version = Packages.version();
    assertThat(run(Packages.built("SHA256SUMS").getParent(), Path.of("sha256sum"), "--check", "SHA256SUMS").lines())
        .containsExactlyInAnyOrderElementsOf(names.map(name -> name.replace("V", version) + ": OK").toList());
    assertThat(Program.run(Program.fetched("tools", "helm"), "template", Packages.built(".tgz").toString(), "--set",
        "monitoring.enabled=true").text()).contains("image: torc:" + version, "alert: ");
  }

  @Test
  void theListOfLicencesHasEachLibraryOfThePackages() throws IOException {
    var list = Packages.built("THIRD-PARTY.txt");
    var listed = Pattern.compile("\\([\\w.-]+:([\\w.-]+):").matcher(Files.readString(list)).results()
        .map(library -> library.group(1)).toList();
    var jars = Stream.of(list.resolveSibling("torc/lib").toFile().list()).filter(name -> name.endsWith(".jar"));
    var own = "torc-[a-z]+-" + Pattern.quote(Packages.version() + ".jar");
    assertThat(jars.filter(name -> !name.matches(own)).map(name -> name.replaceFirst("-\\d.*", ""))).isNotEmpty()
        .isSubsetOf(listed);
    assertThat(listed).contains("bcprov-jdk18on");
  }

  @Test
  @Tag("long")
  void eachArchiveHasTheManualTheAlertsAndTheDashboard() throws IOException {
    for (var archive : List.of("linux-x64.tar.gz", "linux-arm64.tar.gz")) {
      assertThat(Program.run("tar", "--list", "--file", Packages.built(archive).toString()).out()).contains(
          "/docs/reference/metrics.md", "/docs/operate/console.png", "/deploy/alerts.yml",
          "/deploy/grafana-dashboard.json", "/lib/uplot-", "/THIRD-PARTY.txt");
    }
  }

  /** Bash calls the function of the installed file when a user presses the tab key. */
  @Test
  @Tag("long")
  void bashCompletesTheCommandsAndOptions() throws IOException {
    var home = unpack(Packages.built("linux-x64.tar.gz"), Cluster.fresh("completion"));
    var completed = Program.run("bash", "-eu", "-c", """
        compopt() { :; }  # works only while bash completes
        source "$0"
        function=$(complete -p torc | sed 's/.* -F \\([^ ]*\\) .*/\\1/')
        completed() {
          COMP_WORDS=("$@") COMP_CWORD=$(($# - 1)) COMP_LINE="$*" COMPREPLY=()
          "$function"
          echo "${COMPREPLY[*]}"
        }
        completed torc topo
        completed torc server --por
        """, home.resolve("completion/torc.bash").toString());
    assertThat(completed.text().lines()).containsExactly("topology", "--port");
    assertThat(Program.run("rm", "-r", home.toString()).exit()).isZero();
  }

  /**
   * Installs the package on a copy of this system, and starts the node with the user and the command of the service.
   */
  @Test
  @Tag("long")
  void theDebianPackageRunsItsServiceAndKeepsTheDataWhenItIsRemoved() throws IOException {
    assumeRoot();
    Program.assumeInstalled("redis-cli", "redis-tools");
    var directory = Cluster.fresh("deb");
    var script = Files.writeString(directory.resolve("script"), """
        set -eu
        dpkg --install "$1"
        unit=/lib/systemd/system/torc.service
        ! command -v systemd-analyze || systemd-analyze verify "$unit"
        test "$(stat -c '%a %U:%G' /etc/torc/torc.conf)" = '640 root:torc'
        torc check-config /etc/torc/torc.conf
        grep -x ' *protected-mode = yes' /etc/torc/torc.conf
        setting() { sed -n "s/^$1=//p" "$unit"; }
        install -d -o "$(setting User)" "/run/$(setting RuntimeDirectory)"
        export RUNTIME_DIRECTORY=/run/$(setting RuntimeDirectory) TORC_CLIENT_PORT=$2
        runuser -u "$(setting User)" -- $(setting ExecStart) &
        node=$!
        for try in $(seq 60); do
          redis-cli -p "$2" set greeting hello 2>/dev/null | grep OK && break || sleep 1
        done
        ls "$RUNTIME_DIRECTORY"/torc-*
        bash -eux "$3"
        kill "$node"
        wait "$node" || test $? = "$(setting SuccessExitStatus)"
        dpkg --purge torc
        test ! -e /etc/torc
        ls /var/lib/torc/rocksdb/CURRENT
        """);
    int port = Ports.base(1);
    var commands = Files.writeString(directory.resolve("commands"), firstCommands("torc", port, 1));
    var ended = Program.run(Packages.PROGRAMS.resolve("clean-root").toString(), Packages.CHECKOUT.toString(), "bash",
        script.toString(),
        Packages.built("_amd64.deb").toString(), Integer.toString(port), commands.toString());
    assertThat(ended.exit()).as(ended.text()).isZero();
    assertThat(ended.lines()).contains("OK", "/etc/torc/torc.conf is valid", "/var/lib/torc/rocksdb/CURRENT");
  }

  /** This machine cannot run them. So the test reads for which processor their native code is. */
  @Test
  @Tag("long")
  void thePackagesForArmHaveNativeCodeForItAndNeedAnInstalledJava() throws IOException {
    var directory = Cluster.fresh("arm64");
    var archive = Packages.built("_arm64.deb").toString();
    assertThat(Program.run("dpkg-deb", "--field", archive, "Architecture", "Depends").out()).contains(": arm64\n",
        "java25-runtime-headless");
    assertThat(Program.run("dpkg-deb", "--extract", archive, directory.toString()).exit()).isZero();
    assertIsForArm(directory.resolve("usr/lib/torc"));
    assertIsForArm(unpack(Packages.built("linux-arm64.tar.gz"), directory));
  }

  private static void assertIsForArm(Path home) throws IOException {
    assertThat(home.resolve("bin/torc")).isExecutable();
    assertThat(home.resolve("runtime")).doesNotExist();
    int libraries = 0;
    try (var jars = Files.newDirectoryStream(home.resolve("lib"), "*.jar")) {
      for (var jar : jars) {
        try (var content = new ZipFile(jar.toFile())) {
          for (var entry : content.stream().filter(it -> it.getName().endsWith(".so")).toList()) {
            var header = content.getInputStream(entry).readNBytes(ELF_MACHINE + 1);
            assertThat(header[ELF_MACHINE]).as(jar + " " + entry).isEqualTo(ARM64);
            libraries++;
          }
        }
      }
    }
    assertThat(libraries).isGreaterThan(2);
  }

  /** Starts the entry point of the image as a container runtime does. */
  @Test
  @Tag("long")
  void theImageRunsWithoutRootAndWithoutWritingToItsFiles() throws IOException {
    assumeRoot();
    var directory = Cluster.fresh("image");
    var image = OciImage.unpack(Packages.built("image-amd64.tar"), directory);
    int port = Ports.base(1);
    assertThat(image.settings().getJsonObject("Volumes").fieldNames()).containsExactly("/var/lib/torc");
    var line = new ArrayList<>(List.of(Packages.PROGRAMS.resolve("as-container").toString(), image.root().toString(),
        image.settings().getString("User"), "/var/lib/torc,/run/torc,/tmp"));
    var status = new ArrayList<>(line);
    status.addAll(image.commandLine("REDISCLI_AUTH=secret"));
    status.removeLast();
    status.addAll(List.of("status", "--port", "" + port));
    var chart = Manifests.of("founders=1", "zones=true", "settings.cluster\\.seeds=127.0.0.1:" + port);
    image.settings().getJsonArray("Env").forEach(variable -> line.add(variable.toString()));
    chart.variables().forEach((name, value) -> line.add(name + "=" + value));
    line.addAll(List.of("TORC_CLIENT_PORT=" + port, "TORC_NAME=torc-0", "ZONE=north", "TORC_ANNOUNCE_HOST=127.0.0.1",
        "TORC_REQUIREPASS=secret"));
    ((List<?>) chart.ofContainer("command")).forEach(word -> line.add(word.toString()));
    var log = directory.resolve("log").toFile();
    var node = new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(log).start();
    try {
      assertServes(chart, port);
      assertThat(Program.run(status.toArray(String[]::new)).text()).contains("torc-0", "north")
          .doesNotContain("not found");
    } finally {
      node.destroy();
      assertThat(node.onExit().orTimeout(60, TimeUnit.SECONDS).join().exitValue()).as(log.toString()).isEqualTo(143);
    }
    assertThat(log).content().doesNotContain("ERROR", "cannot be written", "not found");
    assertThat(Program.run("rm", "-r", directory.toString()).exit()).isZero();
  }

  private static void assertServes(Manifests chart, int port) {
    for (var probe : List.of("startupProbe", "readinessProbe", "livenessProbe")) {
      var address = URI.create("http://127.0.0.1:" + (port + 1_000) + chart.ofContainer(probe + "/httpGet/path"));
      Eventually.that(probe, Duration.ofSeconds(60),
          () -> ((HttpURLConnection) address.toURL().openConnection()).getResponseCode() == 200);
    }
    try (var socket = RespSocket.connect(port)) {
      socket.call("AUTH", "secret");
      assertThat(socket.call("SET", "a", "1")).isEqualTo("OK");
    }
  }

  /**
   * The commands that the README shows first, as a script that fails if one has another answer there. An ellipsis in an
   * answer stands for any text.
   */
  private static String firstCommands(String torc, int port, int nodes) throws IOException {
    var readme = Files.readAllLines(Packages.CHECKOUT.resolve("README.md"));
    int begin = readme.indexOf("Try it in another terminal:");
    var script = new StringBuilder("redis-cli() { command redis-cli --no-raw -e \"$@\"; }\n");
    int commands = 0;
    for (var line : readme.stream().skip(begin + 3).takeWhile(line -> !line.equals("```")).toList()) {
      if (line.matches("\\$ \\w+=.*")) {
        script.append(line.substring(2)).append('\n');
      } else if (line.startsWith("$ ")) {
        script.append("answer=$(").append(line.substring(2).replaceFirst(" +#.*", "")).append(")\n");
        commands++;
      } else {
        script.append("[[ $answer == '").append(line.replace("…", "'*'")).append("' ]] || exit 1\n");
      }
    }
    assertThat(commands).isGreaterThan(5);
    var text = script.toString();
    for (int node = 0; node < 3; node++) {
      text = text.replace("-p " + (7001 + node) + " ", "-p " + (port + node % nodes) + " ");
    }
    assertThat(text).doesNotContain("-p 700").doesNotContainPattern("deploy/(?!torc status)");
    return text.replace("deploy/torc status", torc + " status --port " + port);
  }

  static void assumeRoot() {
    Requirement.check(Program.run("unshare", "--mount", "true").exit() == 0,
        "this process may not mount file systems; run the test as root");
  }

  private static String run(Path directory, Path program, String... arguments) {
    var line = Stream.concat(Stream.of("env", "--chdir=" + directory, program.toString()), Stream.of(arguments));
    var ended = Program.run(line.toList(), Map.of("TORC_REQUEST_TIMEOUT", "10s"), new byte[0], Packages.BUILD_LIMIT);
    assertThat(ended.exit()).as(ended.text()).isZero();
    return ended.out();
  }

  private static Path unpack(Path archive, Path target) throws IOException {
    var unpacked = Program.run("tar", "-xzf", archive.toString(), "-C", target.toString());
    assertThat(unpacked.exit()).as(unpacked.text()).isZero();
    try (var homes = Files.newDirectoryStream(target, "torc-*")) {
      return homes.iterator().next();
    }
  }
}
