package dev.torc.verticles.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.command.error.Errors;
import dev.torc.verticles.OneNode;
import dev.torc.verticles.SharedNode;
import dev.torc.verticles.client.connection.ClientSession;
import io.vertx.core.net.SocketAddress;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class ClientCommandsTest extends SharedNode {
  @BeforeAll
  static void start() {
    node = OneNode.start(directory);
  }

  @Test
  void aNameIsKeptAndListed() {
    assertThat(client.askAll("CLIENT GETNAME", "CLIENT SETNAME me", "CLIENT GETNAME", "CLIENT SETINFO LIB-NAME lettuce",
        "CLIENT SETINFO lib-ver 7.7", "CLIENT SETINFO COLOUR red"))
        .containsExactly("nil", "+OK", "'me'", "+OK", "+OK", "-ERR Unrecognized option 'COLOUR'");
    assertThat(client.ask("CLIENT INFO")).startsWith("'id=").contains(" addr=127.0.0.1:" + client.localPort() + " ")
        .contains(" laddr=127.0.0.1:" + node.config().client().port() + " ")
        .contains(" name=me ", " resp=2 ", " lib-name=lettuce ", " lib-ver=7.7", " cmd=client", " db=0 ")
        .endsWith("\n'");
  }

  @Test
  void theListHasALineForEachClient() {
    try (var other = node.connect()) {
      String id = other.ask("CLIENT ID").substring(1);
      assertThat(client.ask("CLIENT LIST").lines().filter(line -> line.contains("addr=127.0.0.1:" + other.localPort())))
          .hasSize(1);
      assertThat(client.ask("CLIENT LIST ID " + id)).startsWith("'id=" + id + " ").hasLineCount(2);
      assertThat(client.ask("CLIENT LIST TYPE pubsub")).isEqualTo("''");
    }
  }

  @Test
  void theLastCommandHasTheNameThatTheClientTyped() {
    try (var other = node.connect()) {
      String id = other.ask("CLIENT ID").substring(1);
      for (var typed : List.of("INCR n;incr", "decr n;decr", "SET k v NX;set", "CLIENT GETNAME;client|getname",
          "EXPIRE k x;expire", "NOSUCH;NULL")) {
        var parts = typed.split(";");
        other.ask(parts[0]);
        assertThat(client.ask("CLIENT LIST ID " + id)).contains(" cmd=" + parts[1] + " ");
      }
    }
  }

  @Test
  void anAddressOfSixteenBytesStandsInBrackets() {
    assertThat(ClientSession.text(SocketAddress.inetSocketAddress(7001, "0:0:0:0:0:0:0:1"))).isEqualTo("[::1]:7001");
    assertThat(ClientSession.text(SocketAddress.inetSocketAddress(7001, "10.0.0.5"))).isEqualTo("10.0.0.5:7001");
  }

  @Test
  void whilePausedWritesWaitAndWhatFollowsThemAndOthersRead() {
    try (var writer = node.connect()) {
      assertThat(client.askAll("SET held before", "CLIENT PAUSE 600000 WRITE")).containsExactly("+OK", "+OK");
      writer.send("SET held after", "PING");
      for (int i = 0; i < 100; i++) {
        assertThat(client.ask("GET held")).isEqualTo("'before'");
      }
      assertThat(client.ask("CLIENT UNPAUSE")).isEqualTo("+OK");
      assertThat(writer.read(2)).containsExactly("+OK", "+PONG");
      assertThat(client.ask("GET held")).isEqualTo("'after'");
    }
  }

  @Test
  void aPauseOfWritesHoldsScriptsAndOpenTransactions() {
    try (var script = node.connect(); var transaction = node.connect()) {
      transaction.askAll("MULTI", "INCR paused");
      client.ask("CLIENT PAUSE 600000 WRITE");
      try {
        script.send("EVAL redis.call('INCR',KEYS[1]) 1 paused");
        transaction.send("EXEC");
        for (int i = 0; i < 100; i++) {
          assertThat(client.ask("EVAL_RO return(redis.call('GET',KEYS[1])) 1 paused")).isEqualTo("nil");
        }
      } finally {
        client.ask("CLIENT UNPAUSE");
      }
      script.read();
      transaction.read();
      assertThat(client.ask("GET paused")).isEqualTo("'2'");
    }
  }

  @Test
  void aPauseOfAllCommandsEndsByItself() {
    try (var other = node.connect()) {
      assertThat(other.ask("PING")).isEqualTo("+PONG");
      assertThat(client.ask("CLIENT PAUSE 50")).isEqualTo("+OK");
      assertThat(other.askAll("PING", "GET none-such")).containsExactly("+PONG", "nil");
    }
  }

  @Test
  void aKilledClientIsClosed() {
    try (var other = node.connect()) {
      String id = other.ask("CLIENT ID").substring(1);
      assertThat(client.ask("CLIENT KILL ID " + id)).isEqualTo(":1");
      assertThat(other.isAtEnd()).isTrue();
      assertThat(client.ask("CLIENT KILL ADDR 127.0.0.1:1")).isEqualTo(":0");
      assertThat(client.ask("CLIENT KILL 127.0.0.1:1")).isEqualTo("-ERR No such client");
    }
  }

  @Test
  void aClientSparesItselfUnlessItSaysOtherwiseAndThenReadsTheAnswer() {
    String id = client.ask("CLIENT ID").substring(1);
    assertThat(client.ask("CLIENT KILL ID " + id)).isEqualTo(":0");
    assertThat(client.ask("CLIENT KILL ID " + id + " SKIPME no")).isEqualTo(":1");
    assertThat(client.isAtEnd()).isTrue();
  }

  @Test
  void resetRestoresTheDefaultsOfTheConnection() {
    client.ask("HELLO 3 SETNAME me");
    assertThat(client.ask("GET none-such")).isEqualTo("null");
    assertThat(client.askAll("READONLY", "RESET", "CLIENT GETNAME", "GET none-such"))
        .containsExactly("+OK", "+RESET", "nil", "nil");
  }

  @Test
  void authIsAnsweredAsByARedisWithoutAPassword() {
    assertThat(client.askAll("AUTH secret", "AUTH default secret", "AUTH somebody secret", "HELLO 3 AUTH somebody x",
        "HELLO 4", "HELLO x", "GET none-such"))
        .containsExactly("-ERR AUTH <password> called without any password configured for the default user. "
            + "Are you sure your configuration is correct?", "+OK",
            "-WRONGPASS invalid username-password pair or user is disabled.",
            "-WRONGPASS invalid username-password pair or user is disabled.", "-NOPROTO unsupported protocol version",
            "-ERR Protocol version is not an integer or out of range", "nil");
  }

  @Test
  void thereAreSixteenDatabases() {
    assertThat(client.askAll("SELECT 0", "SELECT 15", "SELECT 16", "SELECT -1", "SELECT x", "SWAPDB 0 1"))
        .containsExactly("+OK", "+OK", "-ERR DB index is out of range", "-ERR DB index is out of range",
            "-ERR value is not an integer or out of range", "-" + Errors.NO_SWAP);
    assertThat(client.ask("CLIENT INFO")).contains(" db=15 ");
    assertThat(client.askAll("RESET", "CLIENT INFO").getLast()).contains(" db=0 ");
  }

  @Test
  void whatClientsSayOnConnectingIsUnderstood() {
    assertThat(client.askAll("READONLY", "READWRITE", "ASKING", "CLIENT NO-EVICT on", "CLIENT NO-TOUCH on",
        "CLIENT TRACKING off", "PING", "PING hello", "ECHO hello", "PUBSUB NUMPAT", "FUNCTION FLUSH"))
        .containsExactly("+OK", "+OK", "+OK", "+OK", "+OK", "+OK", "+PONG", "'hello'", "'hello'", ":0", "+OK");
  }

  @Test
  void theWaitForAReplyIsNoIdleTime() {
    var line = client.askAll("BLPOP none-such 2.5", "CLIENT INFO").getLast();
    var ageAndIdle = line.split(" (age|idle|flags)=", -1);
    assertThat(Long.parseLong(ageAndIdle[2])).as(line).isLessThan(Long.parseLong(ageAndIdle[1]));
  }
}
