package dev.torc.compat.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.OnSharedCluster;
import dev.torc.compat.process.Ports;
import dev.torc.compat.process.Program;
import dev.torc.compat.process.SharedCluster;
import dev.torc.compat.process.Torc;
import dev.torc.compat.resp.RespSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** deploy/torc, as an operator uses it. */
@OnSharedCluster
@Tag("system")
class CommandLineTest {
  private final Cluster shared = SharedCluster.get();

  @Test
  void aSecondUpIsHarmlessAndPrintsTheTable() {
    long pid = shared.pid(0);
    Program up = shared.up();
    assertThat(up.out()).contains("Already running: n1, n2, n3", "Try: redis-cli -p " + shared.port(0));
    assertIsTable(up.out());
    assertThat(shared.pid(0)).isEqualTo(pid);
  }

  /** Machine code for the processor of the build would end the process on another one. */
  @Test
  void theArchiveOfClassesHasNoMachineCode() throws IOException {
    var line = List.of(Files.readString(Path.of("/proc", Long.toString(shared.pid(0)), "cmdline")).split("\0"));
    var logged = new ArrayList<>(line.subList(0, line.indexOf("-jar") + 2));
    logged.add(logged.indexOf("-jar"), "-Xlog:codecache*=debug");
    logged.add("--version");
    assertThat(Program.run(logged.toArray(String[]::new)).text()).contains("torc ")
        .doesNotContainPattern("Loaded [1-9][0-9]* AOT code entries");
  }

  @Test
  void nodesStartFromAnArchiveOfClassesAndSayNothingOfOneThatDoesNotFit() throws IOException {
    var line = List.of(Files.readString(Path.of("/proc", Long.toString(shared.pid(0)), "cmdline")).split("\0"));
    var archive = line.stream().filter(word -> word.matches("-XX:(AOTCache|SharedArchiveFile)=.*")).findFirst()
        .orElseThrow();
    assertThat(Files.size(Path.of(archive.substring(archive.indexOf('=') + 1)))).isPositive();
    for (int node = 0; node < shared.size(); node++) {
      assertThat(shared.log(node).lines().findFirst().orElseThrow()).contains(" INFO ");
    }
    var misfit = new ArrayList<>(line.subList(0, line.indexOf("-jar") + 2));
    misfit.add(misfit.indexOf("-jar"), "-XX:-UseParallelGC");
    misfit.add(misfit.indexOf("-jar"), "-XX:+UseZGC");
    misfit.add("--version");
    assertThat(Program.run(misfit.toArray(String[]::new)).text()).startsWith("torc ").hasLineCount(1);
  }

  @Test
  void statusPrintsTheRingAsTheNodeSeesIt() {
    for (int port : shared.ports()) {
      Program status = Torc.run("status", "--port", Integer.toString(port));
      assertThat(status.exit()).isZero();
      assertIsTable(status.out());
    }
  }

  private void assertIsTable(String out) {
    assertThat(out).containsPattern("name +address +state +zone +share +keys +disk +uptime");
    for (int node = 0; node < 3; node++) {
      assertThat(out)
          .containsPattern("n" + (node + 1) + " +127.0.0.1:" + shared.port(node) + " +up +default +3\\d\\.\\d %");
    }
  }

  @Test
  void statusWithoutANodeIsOneLine() {
    assertRefused(Torc.run("status", "--port", Integer.toString(Ports.base(1))), "no answer from 127.0.0.1:");
  }

  // .ci/long also runs: #everyCommandHelps tests.full=true
  static List<String> commands() {
    return TestSize.of(List.of("server", ""), List.of("up", "down", "status", "partition", "heal", "server", ""));
  }

  @ParameterizedTest
  @MethodSource("commands")
  void everyCommandHelps(String command) {
    Program help = command.isEmpty() ? Torc.run("--help") : Torc.run(command, "--help");
    assertThat(help.exit()).isZero();
    assertThat(help.out()).contains("Usage: " + Torc.script() + " " + command);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"up --nodes 0|--nodes|0|1 to 64", "up --nodes x|--nodes|x|1 to 64",
      "up --base-port 70000|--base-port|70000|1 to", "status --port 0|--port|0|1 to 65535",
      "server --port 99999|client.port|99999|1 to 65535", "server --set cluster.read-level=most|read-level|most|quorum",
      "server --set engine.fsync=never|engine.fsync|never|everysec",
      "server --seeds nowhere|seeds|nowhere|host:port", "up --set bind=192.0.2.1|bind|192.0.2.1|127.0.0.1",
      "server --set clint.port=1|clint.port|is not a key|client.port"})
  @Tag("long")
  void aWrongValueIsOneLineWithKeyValueAndWhatIsAllowed(String line, String key, String value, String allowed) {
    var words = (line + (line.startsWith("status") ? "" : " --data " + Cluster.fresh("wrong"))).split(" ");
    assertRefused(Torc.run(words), key, value, allowed);
  }

  @Test
  void anUnknownFlagIsOneLine() {
    assertRefused(Torc.run("up", "--nods", "3"), "--nods");
  }

  private static void assertRefused(Program ended, String... parts) {
    assertThat(ended.exit()).as(ended.text()).isEqualTo(1);
    assertThat(ended.lines()).as(ended.text()).hasSize(1);
    assertThat(ended.err()).startsWith("torc: ").contains(parts);
  }

  @Test
  @Tag("long")
  void aPortInUseIsOneLineAndNothingIsStarted() throws IOException {
    int port = Ports.base(3);
    try (var taken = new ServerSocket(port + 1, 1, InetAddress.getLoopbackAddress())) {
      Path data = Cluster.fresh("taken");
      Program up = Torc.run("up", "--detach", "--data", data.toString(), "--base-port", Integer.toString(port));
      assertRefused(up, "port " + taken.getLocalPort() + " (clients) on 127.0.0.1 is in use by another process");
      assertRefused(Torc.run("server", "--data", data + "/x", "--port", Integer.toString(port + 1)),
          "is in use by another process");
      assertNoneRunsIn(data);
    }
  }

  @Test
  void aDataDirectoryInUseIsOneLine() {
    Program second = Torc.run("server", "--data", shared.home(0).toString(), "--port", Integer.toString(Ports.base(1)));
    assertThat(second.exit()).as(second.text()).isEqualTo(1);
    assertThat(second.text().lines().filter(line -> line.startsWith("torc: "))).containsExactly(
        "torc: data directory " + shared.home(0) + " is in use by another process");
    assertThat(second.text()).doesNotContain("\tat ");
  }

  @Test
  void aFourthNodeCannotJoin() {
    Program fourth = Torc.run("server", "--name", "n4", "--data", Cluster.fresh("fourth").toString(), "--port",
        Integer.toString(Ports.base(1)), "--seeds", "127.0.0.1:" + shared.port(0), "--expect", "3");
    assertThat(fourth.exit()).as(fourth.text()).isEqualTo(1);
    assertThat(fourth.text().lines().filter(line -> line.startsWith("torc: "))).as(fourth.text()).hasSize(1);
    assertThat(fourth.text()).doesNotContain("\tat ");
  }

  @Test
  void oneNodeServesAlone() throws IOException {
    var home = Cluster.fresh("alone");
    int port = Ports.base(1);
    var output = home.resolve("out.txt");
    Process node = Torc.start(output, "server", "--data", home.resolve("n").toString(), "--port",
        Integer.toString(port));
    try {
      Eventually.that("it serves", Duration.ofSeconds(60), () -> {
        try (var socket = RespSocket.connect(port)) {
          return "OK".equals(socket.call("SET", "a", "1")) && "1".equals(socket.call("GET", "a"));
        }
      });
    } finally {
      node.destroy();
      Eventually.that("it ends when it is asked to", Duration.ofSeconds(60), () -> !node.isAlive());
    }
    assertThat(Files.readString(output)).doesNotContain("\tat ");
  }

  @Test
  @Tag("long")
  void upInTheForegroundStopsWhatItStartedAndNothingElse() throws IOException {
    var data = Cluster.fresh("follow");
    var output = data.resolveSibling(data.getFileName() + ".txt");
    Process up = Torc.start(output, "up", "--data", data.toString(), "--nodes", "1", "--base-port",
        Integer.toString(Ports.base(1)));
    try {
      Eventually.that("it is up", Duration.ofSeconds(60), () -> Files.readString(output).contains("Ctrl-C stops"));
      var another = data.resolveSibling(data.getFileName() + "-another.txt");
      Process onlooker = Torc.start(another, "up", "--data", data.toString());
      Eventually.that("another follows", Duration.ofSeconds(60), () -> Files.readString(another).contains("Ctrl-C"));
      stop(onlooker);
      assertThat(Files.readString(another)).contains("Ctrl-C leaves the nodes running");
      assertThat(Torc.runningIn(data.resolve("n1"))).hasSize(1);
    } finally {
      stop(up);
    }
    assertNoneRunsIn(data);
  }

  private static void stop(Process up) {
    up.destroy();
    Eventually.that("it ends", Duration.ofSeconds(60), () -> !up.isAlive());
  }

  /** The java commands of macOS, asdf and jenv only start the real one. */
  @Test
  @Tag("long")
  void aJavaThatIsAScriptElsewhereWillDo() throws IOException {
    var java = Files.writeString(Cluster.fresh("shim").resolve("java"),
        "#!/bin/sh\nexec " + Torc.environment().get("TORC_JAVA") + " \"$@\"\n");
    assertThat(java.toFile().setExecutable(true)).isTrue();
    var environment = new HashMap<>(Torc.environment());
    environment.put("TORC_JAVA", java.toString());
    var version = Program.run(List.of(Torc.script(), "--version"), environment, new byte[0]);
    assertThat(version.exit()).as(version.text()).isZero();
    assertThat(version.out()).startsWith("torc ");
  }

  @ParameterizedTest
  @CsvSource({"deploy/torc,deploy/torc", "cd deploy; ./torc,./torc", "PATH=$PWD/deploy:$PATH; torc,torc"})
  @Tag("long")
  void usageAndHintsNameTheProgramAsItWasCalled(String typed, String name) {
    var usage = inCheckout(typed + " up --help", Map.of()).out().replaceAll("\\s+", " ");
    assertThat(usage).startsWith("Usage: " + name + " up ").contains(name + " down stops them");
    assertThat(inCheckout(typed + " up --nods", Map.of()).err()).endsWith("(see " + name + " up --help)\n");
  }

  @Test
  void noEscapeCodesGoIntoAPipe() throws IOException {
    assertThat(inCheckout("deploy/torc --help", Map.of("FORCE_COLOR", "1")).text()).doesNotContain("\u001b");
    var checkout = copyOfCheckout(Cluster.fresh("colours"), false);
    var maven = Files.writeString(Files.createDirectory(checkout.resolve("bin")).resolve("mvn"),
        "#!/bin/sh\nprintf '\\033[1mno\\033[0m network\\n'; exit 1\n");
    assertThat(maven.toFile().setExecutable(true)).isTrue();
    var built = inCheckout("PATH=" + maven.getParent() + ":$PATH; " + checkout + "/deploy/torc --help", Map.of());
    assertThat(built.err()).contains("\nno network\ntorc: the build failed").doesNotContain("\u001b");
  }

  @Test
  @Tag("long")
  void pathsMayHoldAnyLetterWithoutALocale() throws IOException {
    var home = Files.createDirectories(Cluster.fresh("locale").resolve("J\u00fcrgen"));
    var checkout = copyOfCheckout(home, true);
    var file = Files.writeString(home.resolve("torc.conf"), "torc.weight = 99");
    var refused = inCheckout("unset LANG; '" + checkout + "/deploy/torc' server --config '" + file + "'",
        Map.of("LC_ALL", "C"));
    assertThat(refused.err()).startsWith("torc: torc.weight = 99 (" + file + ": 1) is not allowed");
  }

  /** The files that deploy/torc needs to run. */
  private static Path copyOfCheckout(Path target, boolean isBuilt) throws IOException {
    var from = Path.of(Torc.script()).getParent().getParent();
    for (var file : List.of("deploy/torc", "deploy/launch.sh", "deploy/jvm.options")) {
      Files.createDirectories(target.resolve(file).getParent());
      Files.copy(from.resolve(file), target.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
    }
    if (isBuilt) {
      var built = Files.createDirectories(target.resolve("verticles/cli/target"));
      Files.copy(from.resolve("verticles/cli/target/torc.jar"), built.resolve("torc.jar"));
      Files.createSymbolicLink(built.resolve("lib"), from.resolve("verticles/cli/target/lib"));
      // An empty archive of classes saves the time to make one.
      try (var archives = Files.newDirectoryStream(from.resolve("verticles/cli/target"), "torc-*.{aot,jsa}")) {
        for (var archive : archives) {
          Files.createFile(built.resolve(archive.getFileName()));
        }
      }
    }
    return target;
  }

  private static Program inCheckout(String line, Map<String, String> environment) {
    var whole = new HashMap<>(Torc.environment());
    whole.putAll(environment);
    return Program.run(List.of("bash", "-c", "cd " + Path.of(Torc.script()).getParent().getParent() + "; " + line),
        whole, new byte[0]);
  }

  private static void assertNoneRunsIn(Path data) {
    assertThat(Torc.runningIn(data)).isEmpty();
  }

  @Test
  void downLeavesNothingRunningAndASecondDownIsHarmless() {
    var cluster = Cluster.start("down", 1);
    assertThat(cluster.down().out()).contains("Stopped n1; the data stays in " + cluster.data());
    assertNoneRunsIn(cluster.data());
    assertThat(cluster.down().out()).contains("No node runs in " + cluster.data());
  }

  @Test
  void healthAndMetricsAreServedOverHttp() throws Exception {
    try (var http = HttpClient.newHttpClient()) {
      assertThat(get(http, "/health").statusCode()).isEqualTo(200);
      assertThat(get(http, "/health").body()).startsWith("ready\n");
      var metrics = get(http, "/metrics");
      assertThat(metrics.statusCode()).isEqualTo(200);
      assertThat(metrics.body()).contains("# TYPE ", "torc_", "command=\"get\"");
      assertThat(get(http, "/nothing").statusCode()).isEqualTo(404);
    }
  }

  private HttpResponse<String> get(HttpClient http, String path) throws Exception {
    try (var socket = shared.connect(0)) {
      socket.call("GET", "some");
    }
    return http.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (shared.port(0) + 1_000) + path)).build(),
        HttpResponse.BodyHandlers.ofString());
  }
}
