package dev.torc.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cli.local.NodeLauncher;
import dev.torc.cli.node.SetFlags;
import dev.torc.verticles.config.NodeConfig;
import io.vertx.core.Future;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.BindException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeCommandTest {
  private static final String COMMANDS = "help, up, down, status,"
      + " ok-to-stop, hot, partition, heal, server, join, replace, leave, "
      + "remove, weight, replicas, topology, certificates, check-config, generate-completion, backup, backups, "
      + "restore, import, export, profile";

  private final List<NodeConfig> started = new ArrayList<>();
  private Exception failure = new BindException("bind(..) failed: Cannot assign requested address");
  private String out = "";
  private String err = "";

  @Test
  void flagsReachTheNode() {
    torc("server", "--name", "n9", "--port", "7999", "--seeds", "a:7001,b:7001", "--data", "d", "--expect", "3",
        "--zone",
        "r1", "--announce", "h", "--set", "engine.fsync=always", "--set", "torc.weight=2");
    NodeConfig config = started.getFirst();
    assertThat(config.name()).isEqualTo("n9");
    assertThat(config.client().port()).isEqualTo(7999);
    assertThat(config.cluster().seeds()).hasSize(2);
    assertThat(config.cluster().expect()).isEqualTo(3);
    assertThat(config.announceHost()).contains("h");
    assertThat(config.zone()).isEqualTo("r1");
    assertThat(config.weight()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"--set zone=a --set zone=b", "--set zone=a --set torc.zone=b", "--zone a --set zone=b",
      "--set zone=a --zone b", "--set=zone=a --set=weight=2 --zone=b --set=client.port=7999"})
  void theLastValueOfAKeyIsUsed(String flags) {
    torc(("server " + flags).split(" "));
    assertThat(started.getFirst().zone()).isEqualTo("b");
  }

  @Test
  void aKeyWithTwoValuesIsAWarningThatNamesBoth() {
    var warnings = new ArrayList<String>();
    assertThat(SetFlags.of(List.of("zone=a", "weight=2", "torc.weight=2", "torc.zone=b"), warnings::add))
        .containsExactlyInAnyOrderEntriesOf(Map.of("torc.zone", "b", "torc.weight", "2"));
    assertThat(warnings).containsExactly(
        "torc.zone has two values on the command line, a and b; the last one, b, is used");
    torc("up", "--set", "zone=a", "--set", "zone=b", "--set", "bind=192.0.2.1");
    assertThat(err).startsWith("torc: " + warnings.getFirst() + "\n");
  }

  @Test
  void anExpectedFailureIsOneLine() {
    assertThat(torc("server", "--port", "7999")).isEqualTo(1);
    assertThat(err).isEqualTo("torc: cannot listen on 127.0.0.1 (ports 7999, 17999, 8999, 9999): "
        + "bind(..) failed: Cannot assign requested address\n");
    failure = new RuntimeException("open", new IllegalStateException(
        "While lock file: d/LOCK: Resource temporarily unavailable"));
    assertThat(torc("server", "--port", "7999", "--data", "d")).isEqualTo(1);
    assertThat(err).isEqualTo("torc: data directory d is in use by another process\n");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "server --port x | torc.client.port = x (command line) is not allowed; allowed: a whole number",
      "server --set a | --set = a is not allowed; allowed: KEY=VALUE",
      "server --port 1 --port 2 | option '--port' (PORT) should be specified only once (see torc server --help)",
      "status --port 0 | --port = 0 is not allowed; allowed: 1 to 65535",
      "leave n4 --port 0 | --port = 0 is not allowed; allowed: 1 to 65535",
      "up --nodes many | --nodes = many is not allowed; allowed: 1 to 64",
      "up --base-port 60000 | --base-port = 60000 is not allowed; allowed: 1 to 55535",
      "statsu | COMMAND = statsu is not allowed; allowed: " + COMMANDS,
      "statsu --help | COMMAND = statsu is not allowed; allowed: " + COMMANDS,
      "help statsu | Unknown subcommand 'statsu'. (see torc --help)",
      "--noodles | Unknown option: '--noodles' (see torc --help)",
      "up --noodles 3 | Unknown options: '--noodles', '3' (see torc up --help)"})
  void aWrongFlagIsOneLine(String line, String expected) {
    assertThat(torc(line.split(" "))).isEqualTo(1);
    assertThat(err).isEqualTo("torc: " + expected + "\n");
    assertThat(started).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "up ", "down ", "status ", "partition ", "heal ", "server ", "rehearse ", "join ", "replace ",
          "leave ", "topology recover "})
  void helpIsEverywhere(String command) {
    assertThat(torc((command + "--help").split(" "))).isZero();
    assertThat(out).startsWith("Usage: torc " + command);
  }

  private int torc(String... arguments) {
    var outWriter = new StringWriter();
    var errWriter = new StringWriter();
    int exit = Main.commandLine(config -> {
      started.add(config);
      return Future.failedFuture(failure);
    }, new NodeLauncher(List.of("false"), List.of(), List.of()), Map.of(), arguments)
        .setOut(new PrintWriter(outWriter, true)).setErr(new PrintWriter(errWriter, true)).execute(arguments);
    out = outWriter.toString();
    err = errWriter.toString();
    return exit;
  }
}
