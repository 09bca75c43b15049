package dev.torc.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.OnSharedCluster;
import dev.torc.compat.process.RedisServer;
import dev.torc.compat.process.SharedCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Libraries belong to the whole cluster, and move between Redis and Torc. */
@OnSharedCluster
@Tag("system")
class FunctionsTest {
  private static final String LIBRARY = "#!lua name=functions_test\n"
      + "redis.register_function('functions_test_add', function(keys, args)\n"
      + "  return redis.call('incrby', keys[1], args[1])\n"
      + "end)";

  @AfterEach
  void deleteAll() {
    try (var node = SharedCluster.get().connect(0)) {
      node.call("FUNCTION", "FLUSH");
    }
  }

  @Test
  void aLibraryOfOneNodeRunsAtOnceOnAllNodes() {
    try (var first = SharedCluster.get().connect(0)) {
      assertThat(first.call("FUNCTION", "LOAD", LIBRARY)).isEqualTo("functions_test");
    }
    for (int node = 0; node < 3; node++) {
      try (var socket = SharedCluster.get().connect(node)) {
        assertThat(socket.call("FCALL", "functions_test_add", "1", "functions-test:" + node, "5")).isEqualTo(5L);
      }
    }
  }

  @Test
  void librariesMoveFromRedisToTorcAndBack() {
    try (var redis = RedisServer.start(); var there = redis.connect(); var here = SharedCluster.get().connect(1)) {
      there.call("FUNCTION", "LOAD", LIBRARY);
      assertThat(here.call("FUNCTION", "RESTORE", there.call("FUNCTION", "DUMP").toString())).isEqualTo("OK");
      assertThat(here.call("FCALL", "functions_test_add", "1", "functions-test:moved", "7")).isEqualTo(7L);
      assertThat(there.call("FUNCTION", "RESTORE", here.call("FUNCTION", "DUMP").toString(), "REPLACE"))
          .isEqualTo("OK");
      assertThat(there.call("FCALL", "functions_test_add", "1", "functions-test:moved", "7")).isEqualTo(7L);
    }
  }
}
