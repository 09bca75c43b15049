package dev.torc.verticles.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.verticles.OneNode;
import dev.torc.verticles.RespClient;
import java.io.EOFException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that stop reading, and other clients of the same node. */
@Tag("system")
class StalledClientsTest {
  private static final int MIB = 1 << 20;
  private static final String LARGE = "v".repeat(MIB);
  private static final String KIB = "v".repeat(1 << 10);
  /** More than the buffers of a socket hold in both directions. */
  private static final int PIPELINE = 20_000;

  @TempDir
  Path directory;

  private OneNode start(Map<String, String> keys) {
    var all = new HashMap<>(Map.of("client.max-bulk", "1 MiB", "client.reply-limit", "4 MiB"));
    all.putAll(keys);
    return OneNode.start(directory, all);
  }

  /** Each asks for more than its socket takes, so that the node holds the rest. */
  private static List<RespClient> stopped(OneNode node, int count) {
    var clients = new ArrayList<RespClient>();
    for (int i = 0; i < count; i++) {
      var client = node.connect();
      // In one write, because the node may close the connection as soon as the client reads nothing.
      client.send(Collections.nCopies(20, "GET large").toArray(String[]::new));
      clients.add(client);
    }
    return clients;
  }

  /** Of many such clients, most hold no memory while they wait, because the system has taken their earlier replies. */
  @ParameterizedTest
  @ValueSource(ints = {12, 40})
  @Tag("long")
  void clientsThatReadNothingDoNotStopTheReadsOfOthers(int count) {
    // After half of this time, the node closes the stopped clients. After three quarters, it would refuse the reads.
    var keys = Map.of("client.unread-timeout", "0", "request.timeout", "10 s");
    try (var node = start(keys); var other = node.connect()) {
      other.ask("SET large " + LARGE);
      var stopped = stopped(node, count);
      for (int i = 0; i < 8; i++) {
        assertThat(other.ask("GET large")).hasSize(MIB + 2);
      }
      stopped.forEach(RespClient::close);
      awaitNothingHeld(other);
    }
  }

  @Test
  void aClientThatReadsNothingForTheUnreadTimeoutIsClosedAndItsMemoryIsFree() {
    try (var node = start(Map.of("client.unread-timeout", "100 ms")); var other = node.connect()) {
      other.ask("SET large " + LARGE);
      var stopped = stopped(node, 2);
      await(other, "clients", "connected_clients", 1);
      awaitNothingHeld(other);
      stopped.forEach(RespClient::close);
    }
  }

  @Test
  void aSubscriberOutlastsTheUnreadTimeout() {
    try (var node = start(Map.of("client.unread-timeout", "100 ms"));
        var other = node.connect();
        var subscriber = node.connect()) {
      subscriber.ask("SUBSCRIBE news");
      IntStream.range(0, 10_000).forEach(i -> other.send("PUBLISH news " + KIB));
      assertThat(other.read(10_000)).containsOnly(":1");
      other.ask("SET large " + LARGE);
      var stopped = stopped(node, 1);
      await(other, "clients", "connected_clients", 2);

      assertThat(subscriber.read(10_000)).containsOnly("['message', 'news', '" + KIB + "']");
      stopped.forEach(RespClient::close);
    }
  }

  @Test
  @Tag("long")
  void aLongPipelineThatIsReadOnlyAfterItWasSentIsAnswered() {
    try (var node = start(Map.of()); var client = node.connect()) {
      client.sendRaw(("ECHO " + KIB + "\r\n").repeat(PIPELINE));
      for (int i = 0; i < PIPELINE; i++) {
        assertThat(client.read()).hasSize(KIB.length() + 2);
      }
      assertThat(client.ask("PING")).isEqualTo("+PONG");
      awaitNothingHeld(client);
    }
  }

  /** Together they send several times what may wait. If each got a part of that memory, none would complete. */
  @Test
  void manyLongPipelinesTakeTurns() throws Exception {
    var keys = Map.of("client.input-limit", "8 MiB", "client.output-pause", "64 KiB", "client.unread-timeout", "0");
    try (var node = start(keys); var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var ends = new ArrayList<Future<?>>();
      for (int i = 0; i < 4; i++) {
        ends.add(threads.submit(() -> {
          try (var client = node.connect()) {
            client.sendRaw(("ECHO " + KIB + "\r\n").repeat(PIPELINE));
            for (int j = 0; j < PIPELINE; j++) {
              assertThat(client.read()).hasSize(KIB.length() + 2);
            }
          }
        }));
      }
      for (var end : ends) {
        end.get();
      }
      try (var other = node.connect()) {
        awaitNothingHeld(other);
      }
    }
  }

  @Test
  void aPipelineOverTheOutputLimitEndsWithAnErrorAndDoesNotHang() {
    var limits = Map.of("client.output-limit", "1 MiB", "client.output-pause", "64 KiB");
    try (var node = start(limits); var client = node.connect(); var other = node.connect()) {
      assertThatThrownBy(() -> client.sendRaw(("ECHO " + KIB + "\r\n").repeat(PIPELINE)))
          .isInstanceOf(UncheckedIOException.class);
      assertThat(other.ask("PING")).isEqualTo("+PONG");
      awaitNothingHeld(other);
    }
  }

  @Test
  void aClientThatEndsSendingGetsAllItsReplies() {
    try (var node = start(Map.of()); var client = node.connect(); var other = node.connect()) {
      client.sendRaw("INCR n\r\nECHO x\r\n".repeat(2_000));
      client.endSending();
      for (int i = 1; i <= 2_000; i++) {
        assertThat(client.read(2)).containsExactly(":" + i, "'x'");
      }
      assertThat(client.isAtEnd()).isTrue();
      await(other, "clients", "connected_clients", 1);
    }
  }

  /** An element that it got after it has left would be lost. So the second command does not run. */
  @Test
  void aClientThatEndsSendingWaitsForNoElement() {
    try (var node = start(Map.of()); var client = node.connect(); var other = node.connect()) {
      client.sendRaw("BLPOP jobs 0\r\nBLPOP jobs 0\r\n");
      client.endSending();
      assertThat(client.read()).isEqualTo("nil[]");
      assertThatThrownBy(client::read).hasCauseInstanceOf(EOFException.class);
      assertThat(other.askAll("RPUSH jobs first", "LPOP jobs")).containsExactly(":1", "'first'");
    }
  }

  @Test
  void aClientThatEndsSendingAfterGarbageOrHalfACommandGetsWhatCameBefore() {
    try (var node = start(Map.of()); var garbage = node.connect(); var half = node.connect()) {
      garbage.sendRaw("SET a 1\r\nGET a\r\n*1\r\nfoo\r\nGET a\r\n");
      garbage.endSending();
      assertThat(garbage.read(3)).containsExactly("+OK", "'1'", "-ERR Protocol error: expected '$', got 'f'");
      assertThat(garbage.isAtEnd()).isTrue();
      half.sendRaw("GET a\r\n*2\r\n$3\r\nGET\r\n$1\r\n");
      half.endSending();
      assertThat(half.read()).isEqualTo("'1'");
      assertThat(half.isAtEnd()).isTrue();
    }
  }

  @Test
  void aClientThatDisconnectsWithoutReadingLeavesNothing() {
    try (var node = start(Map.of("client.unread-timeout", "0")); var other = node.connect()) {
      other.ask("SET large " + LARGE);
      for (var client : stopped(node, 4)) {
        client.close();
      }
      await(other, "clients", "connected_clients", 1);
      awaitNothingHeld(other);
    }
  }

  private static void awaitNothingHeld(RespClient client) {
    await(client, "memory", "torc_held_replies", 0);
    await(client, "memory", "torc_held_commands", 0);
    await(client, "memory", "torc_held_ahead", 0);
  }

  private static void await(RespClient client, String section, String name, long wanted) {
    long found = -1;
    for (int tries = 0; found != wanted; tries++) {
      assertThat(tries).as(name + " is " + found).isLessThan(200_000);
      var figure = Pattern.compile(name + ":(\\d+)").matcher(client.ask("INFO " + section));
      assertThat(figure.find()).isTrue();
      found = Long.parseLong(figure.group(1));
    }
  }
}
