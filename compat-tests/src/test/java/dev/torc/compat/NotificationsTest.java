package dev.torc.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.OnSharedCluster;
import dev.torc.compat.process.RedisServer;
import dev.torc.compat.process.SharedCluster;
import dev.torc.compat.resp.RespSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The same requests cause the same messages as in Redis, also for the clients of another node. */
@OnSharedCluster
@Tag("system")
class NotificationsTest {
  private static final List<String> REQUESTS = List.of("DEL notify:bits notify:n {notify}2 {notify}3 {notify}4",
      "DEL {notify}5", "SET notify:a 1", "SET notify:a 2 EX 100",
      "SET notify:a 3 KEEPTTL", "SETNX notify:a 1", "SETNX notify:b 1", "SET notify:b 2 XX GET", "GETSET notify:b 3",
      "PSETEX notify:c 100000 v", "INCR notify:n", "DECRBY notify:n 2", "INCRBYFLOAT notify:n 0.5", "INCR notify:n",
      "APPEND notify:a x", "SETRANGE notify:a 1 yy", "SETBIT notify:bits 3 1", "GET notify:a", "EXPIRE notify:a 10",
      "EXPIRE notify:none 10", "PERSIST notify:a", "PERSIST notify:a", "GETEX notify:a EX 10", "GETEX notify:a PERSIST",
      "GETDEL notify:b", "GETDEL notify:b", "PEXPIREAT notify:c 1", "DEL notify:a notify:none",
      "MSET {notify}1 a {notify}2 b", "RENAME {notify}1 {notify}3", "COPY {notify}3 {notify}4",
      "COPY {notify}3 {notify}4", "MSETNX {notify}5 a", "MSETNX {notify}5 a {notify}7 b", "MULTI",
      "SET notify:m 1", "INCR notify:m", "DEL notify:m", "EXEC", "RPUSH notify:l a b c", "LTRIM notify:l 0 0",
      "LPOP notify:l", "ZADD notify:z 1 a", "ZADD notify:z 1 a", "ZPOPMIN notify:z", "SADD notify:s a",
      "SADD notify:s a", "SUNIONSTORE notify:u notify:s", "SPOP notify:u", "HSET notify:h a 1", "HINCRBY notify:h a 1",
      "HDEL notify:h a", "MOVE notify:s 9", "SELECT 9", "DEL notify:s", "SELECT 0");
  private static final List<String> SCRIPT = List.of("EVAL",
      "redis.call('set', KEYS[1], 1, 'px', 9000) redis.call('incr', KEYS[1]) return redis.call('del', KEYS[1])", "1",
      "notify:script");

  @Test
  void eachWriteAndEachExpiryReachesTheClientsOfAnotherNodeAsInRedis() {
    var cluster = SharedCluster.get();
    try (var redis = RedisServer.start();
        var here = redis.connect();
        var node = cluster.connect(0);
        var other = cluster.connect(2)) {
      for (var classes : List.of("KEA", "Egx")) {
        assertThat(node.call("CONFIG", "SET", "notify-keyspace-events", classes)).isEqualTo("OK");
        here.call("CONFIG", "SET", "notify-keyspace-events", classes);
        var setting = here.call("CONFIG", "GET", "notify-keyspace-events");
        Eventually.that("the other node has the setting", Duration.ofSeconds(60),
            () -> other.call("CONFIG", "GET", "notify-keyspace-events").equals(setting));
        assertThat(messages(node, cluster.port(2))).as(classes)
            .containsExactlyElementsOf(messages(here, redis.port()));
      }
    } finally {
      try (var node = cluster.connect(0)) {
        node.call("CONFIG", "SET", "notify-keyspace-events", "");
      }
    }
  }

  /** The messages that the requests cause, and last the one for the expired key. */
  private static List<String> messages(RespSocket client, int port) {
    var messages = new ArrayList<String>();
    try (var listener = RespSocket.connect(port)) {
      listener.call("PSUBSCRIBE", "__key*@0__:*");
      REQUESTS.forEach(request -> client.call(request.split(" ")));
      client.call(SCRIPT.toArray(String[]::new));
      // Another node may send that the key has expired. This message must not pass those about the requests.
      client.call("SET", "notify:expired", "v", "PX", "1000");
      while (messages.stream().noneMatch(message -> message.contains("__keyevent@0__:expired"))) {
        var message = (List<?>) listener.read();
        messages.add(message.get(2) + " " + message.get(3));
      }
    }
    return messages;
  }
}
