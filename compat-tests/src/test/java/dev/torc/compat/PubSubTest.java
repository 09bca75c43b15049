package dev.torc.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.OnSharedCluster;
import dev.torc.compat.process.SharedCluster;
import dev.torc.compat.resp.RespSocket;
import io.lettuce.core.RedisClient;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisPubSub;

/** Messages from each node reach the clients of all nodes. */
@OnSharedCluster
class PubSubTest {
  private static final int EACH = 50;

  @Test
  void messagesOfEveryNodeReachTheClientsOfAllNodesInTheOrderOfTheirReplies() {
    var cluster = SharedCluster.get();
    var jedis = new ConcurrentLinkedQueue<String>();
    var lettuce = new ConcurrentLinkedQueue<String>();
    var listener = new JedisPubSub() {
      @Override
      public void onMessage(String channel, String message) {
        jedis.add(message);
      }
    };
    var client = RedisClient.create("redis://127.0.0.1:" + cluster.port(1));
    try (var connection = client.connectPubSub(); var socket = new Jedis("127.0.0.1", cluster.port(2))) {
      connection.addListener(new RedisPubSubAdapter<String, String>() {
        @Override
        public void message(String pattern, String channel, String message) {
          if (!message.isEmpty()) {
            lettuce.add(message);
          }
        }
      });
      connection.sync().psubscribe("pubsub*");
      var thread = Thread.ofPlatform().start(() -> socket.subscribe(listener, "pubsub-test"));
      Eventually.that("Jedis listens", Duration.ofSeconds(60), listener::isSubscribed);
      for (int node = 0; node < 3; node++) {
        try (var publisher = cluster.connect(node); var clusterClient = RespSocket.connect(cluster.clusterPort(node))) {
          assertThat(publisher.call("PUBSUB", "NUMSUB", "pubsub-test", "none"))
              .isEqualTo(List.of("pubsub-test", 1L, "none", 0L));
          assertThat(clusterClient.call("PUBSUB", "NUMSUB", "pubsub-test"))
              .isEqualTo(List.of("pubsub-test", node == 2 ? 1L : 0L));
          for (int i = 0; i < EACH; i++) {
            assertThat(publisher.call("PUBLISH", "pubsub-test", node + ":" + i)).isEqualTo(2L);
          }
          assertThat(clusterClient.call("PUBLISH", "pubsub-other", "")).isEqualTo(node == 1 ? 1L : 0L);
        }
      }
      for (var received : List.of(jedis, lettuce)) {
        Eventually.that("all messages arrive", Duration.ofSeconds(60), () -> received.size() == 3 * EACH);
        assertThat(received).containsExactlyElementsOf(
            IntStream.range(0, 3 * EACH).mapToObj(i -> i / EACH + ":" + i % EACH).toList());
      }
      listener.unsubscribe();
      thread.join();
    } catch (InterruptedException interrupted) {
      throw new IllegalStateException(interrupted);
    } finally {
      client.close();
    }
  }

  @Test
  void shardMessagesAndScriptsCountTheListenersOfAllNodes() {
    var cluster = SharedCluster.get();
    try (var listener = cluster.connect(1); var publisher = cluster.connect(0)) {
      listener.call("SSUBSCRIBE", "counted");
      listener.call("SUBSCRIBE", "counted");
      listener.call("PSUBSCRIBE", "counte?");
      assertThat(publisher.call("SPUBLISH", "counted", "x")).isEqualTo(1L);
      assertThat(publisher.call("EVAL", "return redis.call('PUBLISH', 'counted', 'x')", "0")).isEqualTo(2L);
      assertThat(publisher.call("EVAL", "return redis.call('PUBSUB', 'NUMSUB', 'counted')[2]", "0")).isEqualTo(1L);
    }
  }

  @Test
  void theMessagesOfScriptsAndTransactionsArriveInTheOrderOfTheirCommits() {
    var cluster = SharedCluster.get();
    try (var listener = cluster.connect(1)) {
      listener.call("SUBSCRIBE", "in-order");
      var writers = IntStream.range(0, 3).mapToObj(node -> CompletableFuture.supplyAsync(() -> {
        try (var socket = cluster.connect(node)) {
          return IntStream.range(0, EACH).mapToObj(i -> publishNumbered(socket, node + ":" + i, i % 2 == 0)).toList();
        }
      }, Thread.ofPlatform()::start)).toList();
      var committed = new TreeMap<Long, String>();
      writers.forEach(writer -> writer.join().forEach(it -> committed.put(it.getKey(), it.getValue())));

      assertThat(Stream.generate(() -> ((List<?>) listener.read()).getLast().toString()).limit(3 * EACH))
          .containsExactlyElementsOf(committed.values());
    }
  }

  private static Map.Entry<Long, String> publishNumbered(RespSocket socket, String message, boolean byScript) {
    if (byScript) {
      return Map.entry((Long) socket.call("EVAL",
          "redis.call('PUBLISH', KEYS[1], ARGV[1]) return redis.call('INCR', KEYS[1])", "1", "in-order", message),
          message);
    }
    socket.call("MULTI");
    socket.call("INCR", "in-order");
    socket.call("PUBLISH", "in-order", message);
    var replies = (List<?>) socket.call("EXEC");
    assertThat(replies.getLast()).as("the receivers").isEqualTo(1L);
    return Map.entry((Long) replies.getFirst(), message);
  }

  @Test
  void aClusterClientThatSubscribesAtEachNodeGetsEachEventOnce() {
    var cluster = SharedCluster.get();
    var listeners = IntStream.range(0, 3).mapToObj(node -> RespSocket.connect(cluster.clusterPort(node))).toList();
    var keys = IntStream.range(0, EACH).mapToObj(i -> "once:" + i).toList();
    try (var writer = cluster.connect(0)) {
      writer.call("CONFIG", "SET", "notify-keyspace-events", "K$");
      listeners.forEach(listener -> listener.call("PSUBSCRIBE", "__keyspace@0__:once:*"));
      keys.forEach(key -> writer.call("SET", key, "v"));
      writer.call("PUBLISH", "__keyspace@0__:once:end", "end");
      writer.call("CONFIG", "SET", "notify-keyspace-events", "");

      assertThat(listeners.stream().flatMap(listener -> Stream.generate(() -> (List<?>) listener.read())
          .takeWhile(message -> !message.getLast().equals("end")).map(message -> message.get(2).toString())))
          .containsExactlyInAnyOrderElementsOf(keys.stream().map(key -> "__keyspace@0__:" + key).toList());
    } finally {
      listeners.forEach(RespSocket::close);
    }
  }
}
