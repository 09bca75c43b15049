package dev.torc.verticles.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.verticles.OneNode;
import dev.torc.verticles.RespClient;
import dev.torc.verticles.SharedNode;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TrackingTest extends SharedNode {
  private RespClient other;

  @BeforeAll
  static void start() {
    node = OneNode.start(directory, Map.of("request.timeout", "30 s"));
  }

  @BeforeEach
  void connectAnother() {
    client.ask("HELLO 3");
    other = node.connect();
  }

  @AfterEach
  void disconnectIt() {
    other.close();
  }

  private static String invalid(String... keys) {
    return ">['invalidate', ['" + String.join("', '", keys) + "']]";
  }

  @Test
  void eachKindOfWriteInvalidatesOnceAndOneThatChangesNothingDoesNot() {
    assertThat(client.ask("CLIENT TRACKING ON")).isEqualTo("+OK");
    for (var write : List.of("SET k 1", "INCR k", "MSET k 1 j 2", "KV.SET k 2", "EXPIRE k 100", "RENAME j k", "DEL k",
        "HSET k a 1", "KV.SET k 2 FIELD a", "EVAL return(redis.call('del','k')) 0")) {
      client.ask("EXISTS k");
      assertThat(other.ask(write)).doesNotStartWith("-");
      assertThat(client.read()).as(write).isEqualTo(invalid("k"));
    }
    other.ask("SET k 1");
    assertThat(client.ask("GET k")).isEqualTo("'1'");
    assertThat(other.askAll("SETNX k 2", "LPUSH k 1", "GET k")).startsWith(":0");
    assertThat(client.ask("PING")).isEqualTo("+PONG");
  }

  @Test
  void stringsCollectionsAndFieldsAreInvalidatedWhenTheyExpire() {
    client.ask("CLIENT TRACKING ON BCAST PREFIX short: NOLOOP");
    client.ask("SET short:string 1 PX 1");
    assertThat(client.read()).isEqualTo(invalid("short:string"));
    client.askAll("MULTI", "SADD short:set a", "PEXPIRE short:set 1", "EXEC");
    assertThat(client.read()).isEqualTo(invalid("short:set"));
    client.askAll("MULTI", "HSET short:hash a 1 b 2", "HPEXPIRE short:hash 1 FIELDS 1 a", "EXEC");
    assertThat(Stream.generate(client::read).dropWhile(invalid("short:set")::equals).findFirst())
        .contains(invalid("short:hash"));
  }

  @Test
  void anInvalidationDoesNotPassTheReplyOfAnEarlierRead() {
    other.ask("SET old 1");
    client.ask("CLIENT TRACKING ON");
    client.send("GET old", "SET old 2", "PING");
    var received = client.read(4);
    assertThat(received.indexOf(invalid("old"))).isGreaterThan(received.indexOf("+OK"));
    assertThat(received).startsWith("'1'", "+OK");
  }

  @Test
  void aClientThatWaitsForAnElementGetsItsInvalidations() {
    client.askAll("CLIENT TRACKING ON", "GET seen");
    client.send("BLPOP queue 0");
    other.ask("SET seen 1");
    assertThat(client.read()).isEqualTo(invalid("seen"));
    other.ask("RPUSH queue a");
    assertThat(client.read()).isEqualTo("['queue', 'a']");
  }

  @Test
  void cachingYesHoldsForAWholeTransaction() {
    client.askAll("CLIENT TRACKING ON OPTIN", "CLIENT CACHING YES", "MULTI", "PTTL in", "GET in", "EXEC", "GET out");
    other.ask("SET out 1");
    other.ask("SET in 1");
    assertThat(client.read()).isEqualTo(invalid("in"));
  }

  @Test
  void aUserLearnsOnlyOfKeysThatItMayReadAndRedirectsOnlyToItself() {
    assertThat(other.ask("ACL SETUSER shop on >secret %R~cart:* %W~log:* +@all")).isEqualTo("+OK");
    client.ask("AUTH shop secret");
    assertThat(client.ask("CLIENT TRACKING ON REDIRECT " + other.ask("CLIENT ID").substring(1)))
        .isEqualTo("-ERR The client ID you want redirect to does not exist");
    client.ask("CLIENT TRACKING ON BCAST");
    List.of("SET salary 1", "SET log:1 1", "SET cart:1 1").forEach(other::ask);
    assertThat(client.read()).isEqualTo(invalid("cart:1"));
  }

  @Test
  void aFlushInvalidatesEverythingAndResetEndsTracking() {
    client.askAll("CLIENT TRACKING ON", "GET a");
    assertThat(client.ask("CLIENT INFO")).contains(" flags=t ", " redir=0 ");
    other.ask("FLUSHDB");
    assertThat(client.read()).isEqualTo(">['invalidate', null]");
    assertThat(client.askAll("GET a", "RESET", "CLIENT GETREDIR")).containsExactly("null", "+RESET", ":-1");
    assertThat(client.ask("INFO stats")).contains("tracking_total_keys:0");
  }

  @Test
  void aLargeFlushInATransactionInvalidatesEverything() {
    other.ask("MSET " + String.join(" ", IntStream.range(0, 2_500).mapToObj(i -> "f" + i + " 1").toList()));
    client.askAll("CLIENT TRACKING ON", "GET f1");

    assertThat(other.askAll("MULTI", "FLUSHDB", "SET version 2", "EXEC")).endsWith("[+OK, +OK]");

    assertThat(client.read()).isEqualTo(">['invalidate', null]");
  }

  @Test
  void aPrefixLongerThanAKeyIsRefused() {
    assertThat(client.ask("CLIENT TRACKING ON BCAST PREFIX " + "p".repeat(1025)))
        .isEqualTo("-ERR a connection may track 256 prefixes of up to 1024 bytes");
  }
}
