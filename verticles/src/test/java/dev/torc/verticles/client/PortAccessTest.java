package dev.torc.verticles.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.verticles.OneNode;
import dev.torc.verticles.RespClient;
import dev.torc.verticles.security.Authority;
import dev.torc.verticles.security.ClientTls;
import dev.torc.verticles.time.SystemClock;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the ports of a node with a password answer, before and after a login. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PortAccessTest {
  /** More than the least number of each command. */
  private static final int MAX_WORDS = 12;
  private static final List<String> LOGIN = List.of("auth", "hello", "quit", "reset", "kv.proof");
  /** As in Redis, these errors come before the check of the user. They depend only on the table of commands. */
  private static final String MALFORMED = "-ERR (wrong number of arguments|unknown command|unknown subcommand).*";
  private static final String LIMIT = "-ERR (an argument of|the arguments of|\\d+ arguments in) .*; allowed: \\d+";

  @TempDir
  private static Path directory;
  private static OneNode node;

  @BeforeAll
  static void start() throws GeneralSecurityException, IOException {
    var day = Duration.ofDays(1);
    var authority = Authority.create("tests", day, Instant.ofEpochMilli(SystemClock.now().wallMillis()),
        new SecureRandom());
    var issued = authority.issue("node", List.of("localhost"), Authority.Use.NODE, day);
    Files.writeString(directory.resolve("ca.pem"), authority.self().certificate());
    var own = Files.writeString(directory.resolve("node.pem"), issued.certificate() + issued.key());
    var ports = OneNode.freePorts(4);
    node = OneNode.start(directory.resolve("data"),
        Map.of("sentinel.port", "" + ports[0], "tls.port", "" + ports[1], "tls.cluster-port", "" + ports[2],
            "sentinel.tls-port", "" + ports[3], "tls.cert-file", own.toString(),
            "users", "default on >secret +@all ~* &*\nnone on >secret -@all"));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  /** One for each port that speaks RESP. */
  private static Stream<RespClient> clients() {
    var config = node.config();
    var tls = ClientTls.sockets(Optional.of(directory.resolve("ca.pem")), Optional.empty(), Optional.empty());
    return Stream.concat(
        Stream.of(config.client().port(), config.clusterPort().number(), config.sentinel().plain().number())
            .map(RespClient::to),
        Stream.of(config.tls().port(), config.tls().clusterPort().number(), config.sentinel().secure().number())
            .map(port -> RespClient.to(port, tls)));
  }

  private static RespClient administrator(boolean isSentinel) {
    var client = isSentinel ? RespClient.to(node.config().sentinel().plain().number()) : node.connect();
    assertThat(client.ask("AUTH secret")).isEqualTo("+OK");
    return client;
  }

  private static String name(CommandSpec spec) {
    return spec.name().replace('|', ' ');
  }

  /** The command with each number of words. */
  private static List<String> forms(CommandSpec spec) {
    return IntStream.range(0, MAX_WORDS).mapToObj(count -> name(spec) + " 1".repeat(count)).toList();
  }

  /** Inline, because an array before the login may have only 10 words. */
  private static void assertAllAreRefused(RespClient client, String refusal) {
    var once = "KV.ONCE 0123456789abcdef0123456789abcdef " + (SystemClock.wallMillis() + 30_000) + " 1 ";
    for (var spec : CommandTable.withSubcommands()) {
      var lines = LOGIN.contains(spec.name())
          ? List.<String>of()
          : forms(spec).stream().flatMap(form -> Stream.of(form, once + form)).toList();
      client.sendRaw(lines.stream().map(line -> line + "\r\n").collect(Collectors.joining()));
      lines.forEach(line -> assertThat(client.read()).as(line).matches(refusal + " .*|" + MALFORMED));
    }
  }

  @Test
  void noPortAnswersACommandWithAnyNumberOfWordsBeforeTheLogin() {
    clients().forEach(client -> {
      try (client) {
        for (var spec : CommandTable.commands()) {
          if (LOGIN.contains(spec.name()) && !spec.name().equals("quit")) {
            forms(spec).forEach(line -> {
              client.sendRaw(line + "\r\n");
              assertThat(client.read()).as(line)
                  .matches(line.equals("kv.proof 1") ? "-.*|'[0-9a-f]{64}'" : "-.*|\\+RESET");
            });
          }
        }
        assertAllAreRefused(client, "-NOAUTH");
      }
    });
  }

  @Test
  void noPortAnswersACommandWithAnyNumberOfWordsForAUserWithoutRights() {
    clients().forEach(client -> {
      try (client) {
        assertThat(client.ask("AUTH none secret")).isEqualTo("+OK");
        assertAllAreRefused(client, "-NOPERM");
      }
    });
  }

  /** These ports end the connection at the first line, so each command begins with another number of words. */
  @Test
  void thePortsForPeersAndHttpAnswerNoCommand() throws IOException {
    int first = 0;
    for (var spec : CommandTable.withSubcommands()) {
      var lines = new ArrayList<>(forms(spec));
      Collections.rotate(lines, first++);
      var text = String.join("\r\n", lines) + "\r\n\r\n";
      assertThat(allThatComesBack(node.config().peer().port(), text)).as(text).isEmpty();
      assertThat(allThatComesBack(node.config().httpPort(), text)).as(text).matches("(?s)|HTTP/1\\.. [45]\\d\\d .*");
    }
  }

  private static String allThatComesBack(int port, String text) throws IOException {
    var received = new ByteArrayOutputStream();
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      try {
        socket.getOutputStream().write(text.getBytes(UTF_8));
        socket.shutdownOutput();
        socket.getInputStream().transferTo(received);
      } catch (SocketException reset) {
        // The node has closed the connection with unread input.
      }
    }
    return received.toString(UTF_8);
  }

  @ParameterizedTest
  @ValueSource(strings = {"mymaster x x 127.0.0.1 1", "a\r\nb", "a\tb", "a\u00a0b", "a\u2028b", "a\u0085b", ""})
  void aSentinelRefusesANameThatIsNotOneWord(String name) {
    var bytes = new String(name.getBytes(UTF_8), ISO_8859_1);
    try (var client = administrator(true)) {
      for (var question : List.of("GET-MASTER-ADDR-BY-NAME", "MASTER", "REPLICAS", "FAILOVER")) {
        client.sendRaw("*3\r\n$8\r\nSENTINEL\r\n$" + question.length() + "\r\n" + question + "\r\n$" + bytes.length()
            + "\r\n" + bytes + "\r\n");
        assertThat(client.read()).as(question).startsWith("-ERR name ").contains("is not allowed");
      }
    }
  }

  @Test
  void eachAdministrativeCommandRefusesLongAndManyArguments() {
    var administrative = CommandTable.withSubcommands().stream().filter(spec -> spec.flags().contains("admin"));
    try (var plain = administrator(false); var sentinel = administrator(true)) {
      administrative.filter(spec -> spec.accepts(name(spec).split(" ", -1).length + 1) || Math.abs(spec.arity()) > 2)
          .forEach(spec -> {
            var client = spec.group().equals("sentinel") ? sentinel : plain;
            var least = name(spec)
                + " 1".repeat(Math.max(0, Math.abs(spec.arity()) - name(spec).split(" ", -1).length));
            var longWord = " " + "1".repeat((64 << 10) + 1);
            assertThat(client.ask(spec.arity() < 0 ? least + longWord : least.replaceFirst(" 1$", longWord)))
                .as(spec.name()).matches(LIMIT);
            if (spec.arity() < 0) {
              assertThat(client.askAll(least + " 1".repeat(10_001), least + (" " + "1".repeat(60_000)).repeat(18)))
                  .as(spec.name()).allMatch(reply -> reply.matches(LIMIT));
            }
          });
    }
  }

  @Test
  void theTargetOfABackupHasTheLengthOfAPath() {
    try (var client = administrator(false)) {
      assertThat(client.ask("KV.BACKUP UPLOAD x " + directory + "/".repeat(4_096) + "absent"))
          .startsWith("-ERR target ").endsWith("4096 bytes");
    }
  }

  @Test
  void onlyAListOfNodesIsSplitAtCommas() {
    var name = node.config().name();
    try (var client = administrator(false)) {
      assertThat(client.ask("KV.TOPOLOGY CANSTOP " + String.join(",", Collections.nCopies(3, name))))
          .isEqualTo(client.ask("KV.TOPOLOGY CANSTOP " + name)).startsWith("-TRYAGAIN");
      assertThat(client.askAll("KV.TOPOLOGY CANSTOP ,", "KV.TOPOLOGY LEAVE ,", "KV.TOPOLOGY CANCEL ,",
          "KV.TOPOLOGY WEIGHT " + name + "," + name + " 1")).allMatch(it -> it.startsWith("-ERR no node has the name"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ioredis", "node-redis(tag)"})
  void aLibraryThatCannotDoWithoutAReplicaGetsTheMaster(String library) {
    try (var client = administrator(true)) {
      assertThat(client.ask("SENTINEL REPLICAS shop")).isEqualTo("[]");
      client.ask("CLIENT SETINFO LIB-NAME " + library);
      assertThat(client.ask("SENTINEL REPLICAS shop")).contains("'port', '" + node.config().client().port() + "'",
          "'flags', 'slave'");
    }
  }

  @Test
  void onlyTheReadyCheckOfIoredisLacksTheRole() {
    try (var client = administrator(false)) {
      assertThat(client.askAll("CLIENT SETINFO LIB-NAME other", "INFO").getLast()).contains("role:master");
      assertThat(client.askAll("CLIENT SETINFO LIB-NAME ioredis", "INFO").getLast()).contains("loading:0")
          .doesNotContain("role:");
      assertThat(client.ask("INFO")).contains("role:master");
      assertThat(client.askAll("CLIENT SETINFO LIB-NAME ioredis", "CLIENT MAINT_NOTIFICATIONS ON", "INFO").getLast())
          .contains("loading:0").doesNotContain("role:");
      assertThat(client.askAll("CLIENT MAINT_NOTIFICATIONS ON", "INFO").getLast()).contains("role:master");
    }
  }
}
