package dev.torc.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.OnSharedCluster;
import dev.torc.compat.process.RedisServer;
import dev.torc.compat.process.SharedCluster;
import dev.torc.compat.resp.RespSocket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Data moves between Redis and Torc by DUMP and RESTORE. */
@OnSharedCluster
@Tag("system")
class CollectionDumpsTest {
  /** Redis packs small collections, and large ones in another way. */
  private static final int[] SIZES = {1, 600};

  /** A command that adds an element, and one that reads all of them in an order that both servers have. */
  private record Kind(List<String> add, List<String> read) {}

  private static final List<Kind> KINDS = List.of(
      new Kind(List.of("HSET", "key", "f%d", "value %d"), List.of("HGET", "key", "f0")),
      new Kind(List.of("SADD", "key", "%d"), List.of("SORT", "key")),
      new Kind(List.of("SADD", "key", "m%d"), List.of("SORT", "key", "ALPHA")),
      new Kind(List.of("ZADD", "key", "%d.25", "m%d"), List.of("ZRANGE", "key", "0", "-1", "WITHSCORES")),
      new Kind(List.of("RPUSH", "key", "item %d"), List.of("LRANGE", "key", "0", "-1")));

  @Test
  void eachServerRestoresWhatTheOtherHasDumped() {
    try (var redis = RedisServer.start(); var there = redis.connect(); var here = SharedCluster.get().connect(0)) {
      for (var kind : KINDS) {
        for (int size : SIZES) {
          move(kind, size, there, here);
          move(kind, size, here, there);
        }
      }
    }
  }

  /** The length behind an entry of a listpack takes one more byte from 16,383 on. The entry has 5 bytes of its own. */
  @Test
  void noItemIsLostBehindALongOne() {
    try (var redis = RedisServer.start(); var there = redis.connect(); var here = SharedCluster.get().connect(0)) {
      for (int length = 16_377; length <= 16_379; length++) {
        there.call("DEL", "long");
        there.call("RPUSH", "long", "a", "b", "c", "d");
        there.call("LSET", "long", "1", "x".repeat(length));
        assertThat(here.call("RESTORE", "long", "0", (String) there.call("DUMP", "long"), "REPLACE")).isEqualTo("OK");
        assertThat(here.call("LRANGE", "long", "0", "-1")).isEqualTo(there.call("LRANGE", "long", "0", "-1"));
      }
    }
  }

  private static void move(Kind kind, int size, RespSocket from, RespSocket to) {
    from.call("DEL", "key");
    to.call("DEL", "key");
    var added = new ArrayList<String>(kind.add.subList(0, 2));
    for (int i = 0; i < size; i++) {
      for (var word : kind.add.subList(2, kind.add.size())) {
        added.add(word.replace("%d", Integer.toString(i)));
      }
    }
    from.call(added.toArray(String[]::new));
    var dumped = (String) from.call("DUMP", "key");
    assertThat(to.call("RESTORE", "key", "100000", dumped)).as("%s of %d", kind, size).isEqualTo("OK");
    assertThat(read(kind, to)).isEqualTo(read(kind, from));
    assertThat((Long) to.call("TTL", "key")).isBetween(1L, 100L);
    assertThat(to.call("RESTORE", "key", "0", dumped)).isInstanceOf(RespSocket.ErrorReply.class);
    assertThat(to.call("RESTORE", "key", "0", dumped, "REPLACE")).isEqualTo("OK");
    assertThat(to.call("TTL", "key")).isEqualTo(-1L);
    assertThat(read(kind, to)).isEqualTo(read(kind, from));
  }

  private static List<Object> read(Kind kind, RespSocket socket) {
    return Arrays.asList(socket.call(kind.read.toArray(String[]::new)), socket.call("TYPE", "key"));
  }
}
