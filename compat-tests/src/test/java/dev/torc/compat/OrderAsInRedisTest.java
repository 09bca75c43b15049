package dev.torc.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.OnSharedCluster;
import dev.torc.compat.process.RedisServer;
import dev.torc.compat.process.SharedCluster;
import dev.torc.compat.resp.RespSocket.ErrorReply;
import dev.torc.compat.resp.RespSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A connection has one order, and OK means in force. Each test runs on three nodes, and on Redis. */
@OnSharedCluster
@Tag("system")
class OrderAsInRedisTest {
  private static final int ROUNDS = TestSize.of(5, 50);
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static RedisServer redis;

  private final List<RespSocket> sockets = new ArrayList<>();

  enum Server {
    TORC,
    REDIS
  }

  @BeforeAll
  static void startRedis() {
    redis = RedisServer.start();
  }

  @AfterAll
  static void stopRedis() {
    redis.close();
  }

  @AfterEach
  void closeSockets() {
    sockets.forEach(RespSocket::close);
  }

  private RespSocket connect(Server server, int node) {
    sockets.add(server == Server.REDIS ? redis.connect() : SharedCluster.get().connect(node));
    return sockets.getLast();
  }

  private List<RespSocket> connectAll(Server server) {
    return IntStream.range(0, 3).mapToObj(node -> connect(server, node)).toList();
  }

  /** Sends the lines in one write. */
  private static RespSocket send(RespSocket client, String... lines) {
    return client.send(Stream.of(lines).map(line -> RespSocket.command(line.split(" "))).collect(Collectors.joining()));
  }

  private static List<Object> read(RespSocket client, int replies) {
    return IntStream.range(0, replies).mapToObj(i -> client.read()).toList();
  }

  private static List<Object> call(RespSocket client, String... lines) {
    return read(send(client, lines), lines.length);
  }

  private static void awaitBlocked(RespSocket observer) {
    Eventually.that("a client waits", PATIENCE,
        () -> observer.call("INFO", "clients").toString().contains("blocked_clients:1\r"));
  }

  /** Torc first answers the command that has waited. */
  private static void awaitEnd(RespSocket client) {
    assertThat(Stream.generate(client::isClosedByServer).anyMatch(isClosed -> isClosed)).isTrue();
  }

  // ---- a client leaves

  @ParameterizedTest
  @EnumSource
  void theCommandsBehindABlockDoNotRunAfterTheirClientHasLeft(Server server) {
    var observer = connect(server, 0);
    call(observer, "DEL order:jobs order:guarded", "RPUSH order:jobs job");
    for (var block : List.of("BLPOP order:none 0", "BZPOPMIN order:none 0", "XREAD BLOCK 0 STREAMS order:none $",
        "BLMOVE order:none order:other LEFT LEFT 0")) {
      var leaving = send(connect(server, 0), block, "BLPOP order:jobs 0", "SET order:guarded 1");
      awaitBlocked(observer);
      awaitEnd(leaving.endSending());
      awaitEnd(send(connect(server, 0), block, "LPOP order:jobs").endSending());
    }
    awaitEnd(send(connect(server, 0), "SET order:waited 1", "WAIT 9 0", "SET order:guarded 1").endSending());

    assertThat(call(observer, "LLEN order:jobs", "EXISTS order:guarded")).containsExactly(1L, 0L);
  }

  @ParameterizedTest
  @EnumSource
  void aPausedWriteDoesNotRunAfterItsClientHasLeft(Server server) {
    var observer = connect(server, 0);
    observer.call("CLIENT", "PAUSE", "120000", "WRITE");
    try {
      awaitEnd(send(connect(server, 0), "SET order:paused 1").endSending());
    } finally {
      observer.call("CLIENT", "UNPAUSE");
    }
    assertThat(observer.call("GET", "order:paused")).isNull();
  }

  @ParameterizedTest
  @EnumSource
  void aClientThatClosesItsSendingSideAndIsNotBlockedGetsItsAnswers(Server server) {
    var client = send(connect(server, 0), "RPUSH order:full job", "BLPOP order:full 0", "WAIT 0 0", "SET order:k v",
        "GET order:k").endSending();

    assertThat(read(client, 5)).contains(List.of("order:full", "job")).endsWith("OK", "v");
  }

  @ParameterizedTest
  @EnumSource
  void anInvalidationDoesNotWaitForABlockedCommand(Server server) {
    var writer = connect(server, 1);
    for (var lines : List.of("SET order:cached 1;BLPOP order:none 0", "INCR order:cached;BLPOP order:none 0",
        "DEL order:cached;BLPOP order:cached 0")) {
      writer.call("SET", "order:cached", "0");
      var client = connect(server, 0);
      call(client, "HELLO 3", "CLIENT TRACKING ON");
      readUntil(send(client, "MGET order:cached order:later"), reply -> reply.toString().equals("[0, null]"));
      send(client, lines.split(";"));
      readUntil(client, reply -> reply.equals(List.of("invalidate", List.of("order:cached"))));

      call(writer, "SET order:later 1", "DEL order:later");
      readUntil(client, reply -> reply.equals(List.of("invalidate", List.of("order:later"))));
      awaitEnd(client.endSending());
    }
  }

  private static void readUntil(RespSocket client, Predicate<Object> isAwaited) {
    assertThat(Stream.generate(client::read).anyMatch(reply -> reply != null && isAwaited.test(reply))).isTrue();
  }

  // ---- messages

  @ParameterizedTest
  @EnumSource
  void theMessagesOfOnePublisherKeepTheirOrderWhateverTheirSizes(Server server) {
    var listener = connect(server, 2);
    call(listener, "SUBSCRIBE order", "SSUBSCRIBE order");
    var publisher = connect(server, 0);
    var random = new SplittableRandom(1);
    for (int round = 0; round < ROUNDS; round++) {
      var sent = IntStream.range(0, 12).mapToObj(i -> i + "x".repeat(random.nextBoolean() ? 1 : 70_000 << i / 3))
          .toList();
      var lines = new ArrayList<String>();
      for (int i = 0; i < sent.size(); i += 4) {
        // The large write competes for the link. Both transactions may share a request.
        lines.addAll(List.of("SET order:large " + "v".repeat(1_000_000), "PUBLISH order " + sent.get(i), "MULTI",
            "INCR order:n", "SPUBLISH order " + sent.get(i + 1), "PUBLISH order " + sent.get(i + 2), "EXEC", "MULTI",
            "INCR order:n", "PUBLISH order " + sent.get(i + 3), "EXEC"));
      }
      call(publisher, lines.toArray(String[]::new));

      assertThat(read(listener, sent.size())).map(it -> outline(((List<?>) it).getLast().toString()))
          .isEqualTo(sent.stream().map(OrderAsInRedisTest::outline).toList());
    }
  }

  @ParameterizedTest
  @EnumSource
  void aChangeOfSubscriptionsDoesNotPassAnEarlierMessageOfItsConnection(Server server) {
    var client = send(connect(server, 0), "HELLO 3", "SET order:own 1", "PUBLISH order:own early",
        "SUBSCRIBE order:own", "SET order:own 2", "PUBLISH order:own late", "UNSUBSCRIBE order:own", "PING");

    assertThat(Stream.generate(client::read).takeWhile(reply -> !"PONG".equals(reply)).map(Object::toString)
        .filter(reply -> reply.startsWith("[message"))).containsExactly("[message, order:own, late]");
  }

  private static String outline(String message) {
    return message.substring(0, message.indexOf('x')) + " of " + message.length();
  }

  // ---- streams

  @ParameterizedTest
  @EnumSource
  void aWaitingReaderGetsAnEntryThatTheNextCommandRemoves(Server server) {
    var nodes = connectAll(server);
    var reader = connect(server, 2);
    var entry = List.of(List.of("order:s", List.of(List.of("1-1", List.of("f", "v")))));
    for (int round = 0; round < ROUNDS; round++) {
      for (var add : List.of("XADD order:s 1-1 f v", "EVAL redis.call('XADD',KEYS[1],'1-1','f','v') 1 order:s")) {
        for (var removal : List.of("DEL order:s", "XADD order:s MAXLEN 1 2-1 f other")) {
          send(reader, "XREAD BLOCK 0 STREAMS order:none order:s 0 " + (round % 2 == 0 ? "$" : "0"));
          awaitBlocked(nodes.get(2));
          call(nodes.get(round % 2), add, removal, "DEL order:s");

          assertThat(reader.read()).as(add + ", " + removal).isEqualTo(entry);
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void aWaitingReaderGetsNoEntryThatItsOwnTransactionRemoves(Server server) {
    var nodes = connectAll(server);
    var reader = connect(server, 2);
    // After a read that has not waited, the next one registers only when it has found nothing.
    call(reader, "XADD order:t 1-0 f v", "XREAD BLOCK 0 STREAMS order:t 0", "DEL order:t");
    send(reader, "XREAD COUNT 1 BLOCK 0 STREAMS order:t 0");
    awaitBlocked(nodes.get(2));
    call(nodes.getFirst(), "MULTI", "XADD order:t 1-1 f v", "DEL order:t", "EXEC",
        "MULTI", "XADD order:t 3-1 f v", "XADD order:t 4-1 f v", "EXEC", "DEL order:t");

    assertThat(reader.read()).hasToString("[[order:t, [[3-1, [f, v]]]]]");
  }

  // ---- settings

  @ParameterizedTest
  @EnumSource
  void eachWriteAfterTheOkOfConfigSetSendsItsEvent(Server server) {
    var nodes = connectAll(server);
    var listener = connect(server, 2);
    listener.call("SUBSCRIBE", "__keyspace@0__:order:event");
    for (int round = 0; round < ROUNDS; round++) {
      nodes.get(round % 3).call("CONFIG", "SET", "notify-keyspace-events", "K$");
      try {
        nodes.forEach(node -> send(node, "CONFIG GET notify-keyspace-events", "SET order:event v"));
        assertThat(nodes).map(node -> read(node, 2).toString()).containsOnly("[[notify-keyspace-events, $K], OK]");
        assertThat(read(listener, nodes.size())).allMatch(message -> message.toString().endsWith("set]"));
      } finally {
        nodes.get(round % 3).call("CONFIG", "SET", "notify-keyspace-events", "");
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void eachNewKeyOfALongMsetSendsItsEvent(Server server) {
    var listener = connect(server, 2);
    listener.call("SUBSCRIBE", "__keyevent@0__:new");
    var writer = connect(server, 0);
    var keys = IntStream.range(0, 200).mapToObj(i -> "order:new:" + i).toList();
    writer.call("CONFIG", "SET", "notify-keyspace-events", "En");
    try {
      call(writer, "MSET " + String.join(" v ", keys) + " v");
      assertThat(read(listener, keys.size())).map(message -> ((List<?>) message).getLast().toString()).isEqualTo(keys);
    } finally {
      writer.call("CONFIG", "SET", "notify-keyspace-events", "");
    }
  }

  @ParameterizedTest
  @EnumSource
  void noNodeRunsFormerCodeAfterItsChange(Server server) {
    var nodes = connectAll(server);
    for (long round = 0; round < ROUNDS; round++) {
      var changer = nodes.get((int) round % 3);
      changer.call("FUNCTION", "LOAD", "REPLACE",
          "#!lua name=order\nredis.register_function('round', function() return " + round + " end)");
      assertThat(nodes).map(node -> node.call("FCALL", "round", "0")).containsOnly(round);

      var sha = changer.call("SCRIPT", "LOAD", "return " + round).toString();
      assertThat(nodes).map(node -> node.call("EVALSHA", sha, "0")).containsOnly(round);
      changer.call("SCRIPT", "FLUSH");
      assertThat(nodes).allMatch(node -> node.call("EVALSHA", sha, "0") instanceof ErrorReply);
    }
    nodes.getFirst().call("FUNCTION", "DELETE", "order");
    assertThat(nodes).allMatch(node -> node.call("FCALL", "round", "0") instanceof ErrorReply);
  }

  @ParameterizedTest
  @EnumSource
  void noNodeAppliesFormerRightsAfterTheirChange(Server server) {
    var nodes = connectAll(server);
    var users = connectAll(server);
    try {
      call(nodes.getFirst(), "ACL SETUSER order on nopass allkeys");
      assertThat(users).map(user -> user.call("AUTH", "order", "any")).containsOnly("OK");
      for (int round = 0; round < ROUNDS; round++) {
        boolean isAllowed = round % 2 == 0;
        nodes.get(round % 3).call("ACL", "SETUSER", "order", isAllowed ? "+get" : "-get");
        users.forEach(user -> send(user, "GET order:none"));
        assertThat(users).map(user -> user.read() == null).containsOnly(isAllowed);
      }
    } finally {
      nodes.getFirst().call("ACL", "DELUSER", "order");
    }
  }

  @Test
  void eachNodeHasAPolicyAfterItsOk() {
    var nodes = connectAll(Server.TORC);
    for (int round = 0; round < ROUNDS; round++) {
      call(nodes.get(round % 3), "KV.POLICY SET order: READ ALL");
      assertThat(nodes).map(node -> node.call("KV.POLICY", "GET", "order:")).doesNotContainNull();
      call(nodes.get(round % 3), "KV.POLICY DEL order:");
      assertThat(nodes).map(node -> node.call("KV.POLICY", "GET", "order:")).containsOnlyNulls();
    }
  }
}
