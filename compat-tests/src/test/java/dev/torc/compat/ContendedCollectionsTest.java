package dev.torc.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.OnSharedCluster;
import dev.torc.compat.process.SharedCluster;
import dev.torc.compat.resp.RespSocket;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.function.ToLongBiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients of all nodes change one collection at the same time. */
@OnSharedCluster
@Tag("system")
class ContendedCollectionsTest {
  private static final int NODES = 3;
  private static final int ROUNDS = 40;

  @Test
  void aTransactionThatWatchesAHashOverwritesNoIncrement() throws Exception {
    try (var socket = SharedCluster.get().connect(0)) {
      socket.call("DEL", "watched-tally");
      socket.call("HSET", "watched-tally", "n", "0");
      long added = sum((client, node) -> node == 0 ? increment(client) : incrementByWatching(client));
      assertThat(socket.call("HGET", "watched-tally", "n")).isEqualTo(Long.toString(added));
    }
  }

  private static long increment(RespSocket client) {
    assertThat(client.call("HINCRBY", "watched-tally", "n", "1")).isInstanceOf(Long.class);
    return 1;
  }

  private static long incrementByWatching(RespSocket client) {
    client.call("WATCH", "watched-tally");
    long next = Long.parseLong((String) client.call("HGET", "watched-tally", "n")) + 1;
    client.call("MULTI");
    client.call("HSET", "watched-tally", "n", Long.toString(next));
    return client.call("EXEC") instanceof List ? 1 : 0;
  }

  @Test
  void atTheLevelStrongOneClientAloneFindsAMemberNew() throws Exception {
    try (var socket = SharedCluster.get().connect(0)) {
      socket.call("DEL", "first-come");
    }
    int[] next = new int[NODES];
    assertThat(sum((client, node) -> {
      client.call("KV.LEVEL", "READ", "STRONG", "WRITE", "STRONG");
      return (Long) client.call("SADD", "first-come", "member" + next[node]++);
    })).isEqualTo(ROUNDS);
  }

  /** One client of each node repeats an operation. Returns the sum of all results. */
  private static long sum(ToLongBiFunction<RespSocket, Integer> operation)
      throws InterruptedException, ExecutionException {
    var clients = IntStream.range(0, NODES).<Callable<Long>>mapToObj(node -> () -> {
      try (var client = SharedCluster.get().connect(node)) {
        return IntStream.range(0, ROUNDS).mapToLong(round -> operation.applyAsLong(client, node)).sum();
      }
    }).toList();
    long sum = 0;
    try (var threads = Executors.newFixedThreadPool(NODES)) {
      for (var client : threads.invokeAll(clients)) {
        sum += client.get();
      }
    }
    return sum;
  }
}
