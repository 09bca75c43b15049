package dev.torc.verticles.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.verticles.OneNode;
import dev.torc.verticles.SharedNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The replies are those of Redis 7. */
class PubSubTest extends SharedNode {
  @BeforeAll
  static void start() {
    node = OneNode.start(directory, Map.of("client.output-limit", "1 MiB", "client.output-pause", "64 KiB"));
  }

  @Test
  void eachChannelIsConfirmedWithTheNumberOfAll() {
    client.send("SUBSCRIBE a b a", "PSUBSCRIBE a*", "SSUBSCRIBE q", "UNSUBSCRIBE", "PUNSUBSCRIBE x a*", "SUNSUBSCRIBE",
        "SUNSUBSCRIBE");
    assertThat(client.read(11)).containsExactly("['subscribe', 'a', :1]", "['subscribe', 'b', :2]",
        "['subscribe', 'a', :2]", "['psubscribe', 'a*', :3]", "['ssubscribe', 'q', :1]", "['unsubscribe', 'a', :2]",
        "['unsubscribe', 'b', :1]", "['punsubscribe', 'x', :1]", "['punsubscribe', 'a*', :0]",
        "['sunsubscribe', 'q', :0]", "['sunsubscribe', nil, :0]");
    assertThat(client.ask("GET x")).isEqualTo("nil");
  }

  @Test
  void aListenerWithResp2MayRunNothingElse() {
    client.ask("SUBSCRIBE a");
    assertThat(client.askAll("GET x", "PING", "PING hi", "CONFIG GET x")).containsExactly(
        "-ERR Can't execute 'get': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this "
            + "context",
        "['pong', '']", "['pong', 'hi']",
        "-ERR Can't execute 'config|get': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in "
            + "this context");
    assertThat(client.askAll("RESET", "GET x")).containsExactly("+RESET", "nil");
  }

  @Test
  void aMessageReachesEachSubscriptionThatMatches() {
    try (var publisher = node.connect()) {
      client.send("SUBSCRIBE news", "PSUBSCRIBE n*", "SSUBSCRIBE news");
      client.read(3);
      assertThat(publisher.askAll("PUBLISH news 1", "SPUBLISH news 2", "PUBLISH nothing 3", "PUBLISH other 4"))
          .containsExactly(":2", ":1", ":1", ":0");
      assertThat(client.read(4)).containsExactly("['message', 'news', '1']", "['pmessage', 'n*', 'news', '1']",
          "['smessage', 'news', '2']", "['pmessage', 'n*', 'nothing', '3']");
      assertThat(publisher.askAll("PUBSUB NUMSUB news x", "PUBSUB CHANNELS n*", "PUBSUB NUMPAT",
          "PUBSUB SHARDNUMSUB news", "PUBSUB SHARDCHANNELS x*"))
          .containsExactly("['news', :1, 'x', :0]", "['news']", ":1", "['news', :1]", "[]");
      assertThat(publisher.ask("CLIENT LIST TYPE pubsub")).contains("sub=1 psub=1 ssub=1").contains("flags=P");
    }
  }

  @Test
  void whoGetsAMessageSeesWhatWasWrittenBeforeIt() {
    try (var publisher = node.connect(); var reader = node.connect()) {
      client.ask("SUBSCRIBE changes");
      for (int i = 1; i <= 200; i++) {
        publisher.send("SET changed " + i, "PUBLISH changes " + i);
        assertThat(client.read()).isEqualTo("['message', 'changes', '" + i + "']");
        assertThat(reader.ask("GET changed")).isEqualTo("'" + i + "'");
        publisher.read(2);
      }
    }
  }

  @Test
  void aListenerThatReadsNothingIsDisconnectedAndOthersGetAll() throws IOException {
    try (var publisher = node.connect(); var slow = new Socket()) {
      slow.setReceiveBufferSize(4_096);
      slow.connect(new InetSocketAddress("127.0.0.1", node.config().client().port()));
      slow.getOutputStream().write("SUBSCRIBE much\r\n".getBytes(StandardCharsets.US_ASCII));
      assertThat(slow.getInputStream().read()).isEqualTo('*');
      client.ask("SUBSCRIBE much");
      var text = "0123456789abcdef".repeat(1_024);
      for (int i = 0; i < 1_000; i++) {
        publisher.ask("PUBLISH much " + text);
        assertThat(client.read()).endsWith(text + "']");
      }
      assertThat(publisher.ask("PUBSUB NUMSUB much")).isEqualTo("['much', :1]");
    }
  }

  @Test
  void aUserMayUseOnlyItsChannels() {
    try (var admin = node.connect()) {
      admin.ask("ACL SETUSER reader on nopass +@all ~* resetchannels &n:*");
      client.ask("AUTH reader x");
      var refusal = "-NOPERM this user has no permissions to access one of the channels used as arguments";
      assertThat(client.askAll("PUBLISH other 1", "PUBLISH n:1 1", "PSUBSCRIBE n:1*", "SUBSCRIBE n:1 x"))
          .containsExactly(refusal, ":0", refusal, refusal);
      assertThat(client.askAll("SUBSCRIBE n:1", "PSUBSCRIBE n:*")).containsExactly("['subscribe', 'n:1', :1]",
          "['psubscribe', 'n:*', :2]");
      assertThat(admin.ask("ACL DRYRUN reader PUBLISH other 1"))
          .isEqualTo("'This user has no permissions to access the 'other' channel'");
      admin.ask("ACL SETUSER reader resetchannels &m:*");
      assertThat(client.isAtEnd()).isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource({"SUBSCRIBE, PUBLISH, UNSUBSCRIBE", "PSUBSCRIBE, PUBLISH, PUNSUBSCRIBE",
      "SSUBSCRIBE, SPUBLISH, SUNSUBSCRIBE", "SUBSCRIBE, PUBLISH, RESET"})
  void aMessageLiesBetweenTheConfirmationsOfItsSubscription(String begin, String publish, String end) {
    client.ask("HELLO 3");
    client.send(begin + " own", publish + " own 1", end, "ECHO last");
    var replies = client.read(5);
    assertThat(replies.getFirst()).contains("subscribe'");
    assertThat(replies.subList(1, 3)).anyMatch(reply -> reply.contains("message'"));
    assertThat(replies.getLast()).isEqualTo("'last'");
  }

  @Test
  void noLineOfMonitorFollowsTheReplyToReset() {
    try (var other = node.connect()) {
      for (int round = 0; round < 100; round++) {
        client.send("INCR delays", "MONITOR");
        other.ask("PING");
        client.send("RESET");
        Stream.generate(client::read).takeWhile(reply -> !reply.equals("+RESET")).forEach(reply -> {});
        assertThat(client.ask("ECHO next")).isEqualTo("'next'");
      }
    }
  }
}
