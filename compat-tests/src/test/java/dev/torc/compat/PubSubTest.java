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
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisPubSub;

/** Messages from each node reach the clients of all nodes. */
@OnSharedCluster
class PubSubTest {
  private static final int EACH = 50;

  @Test
  void messagesOfEveryNodeReachTheClientsOfAllNodesInTheOrderOfTheirPublisher() {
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
          lettuce.add(message);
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
            assertThat(publisher.call("PUBLISH", "pubsub-test", node + ":" + i)).isInstanceOf(Long.class);
          }
        }
      }
      for (var received : List.of(jedis, lettuce)) {
        Eventually.that("all messages arrive", Duration.ofSeconds(60), () -> received.size() == 3 * EACH);
        for (int node = 0; node < 3; node++) {
          var prefix = node + ":";
          assertThat(received.stream().filter(message -> message.startsWith(prefix)))
              .containsExactlyElementsOf(IntStream.range(0, EACH).mapToObj(i -> prefix + i).toList());
        }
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
}
