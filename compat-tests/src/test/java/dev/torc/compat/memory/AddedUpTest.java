package dev.torc.compat.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each command fits into the memory of a node, and together they do not. */
@Tag("alone")
@Timeout(300)
@Tag("long")
class AddedUpTest {
  private static final String MEGABYTE = "x".repeat(1 << 20);
  private static SmallNodes nodes;

  @BeforeAll
  static void start() {
    nodes = new SmallNodes(4);
    nodes.start(nodes.all());
  }

  @AfterAll
  static void stop() {
    nodes.close();
  }

  @AfterEach
  void noNodeHasEnded() {
    assertThat(nodes.faults(Integer.MAX_VALUE)).isEmpty();
  }

  @Test
  void aTransactionHoldsNoCollectionThatItHasReplaced() {
    try (var socket = nodes.connect(0)) {
      IntStream.range(0, 8).forEach(i -> socket.call("HSET", "{copy}" + i, "field", MEGABYTE));
      socket.call("MULTI");
      IntStream.range(0, 240).forEach(i -> socket.call("COPY", "{copy}" + i % 8, "{copy}to", "REPLACE"));

      assertThat(socket.call("EXEC")).isEqualTo(Collections.nCopies(240, 1L));
    }
  }

  @Test
  void requestsWithACommonKeyDoNotShareTheLimitForFetches() {
    int executor = nodes.replicas("counter").getFirst();
    var keys = IntStream.range(0, 1_000).mapToObj(i -> "bits" + i)
        .filter(key -> !nodes.replicas(key).contains(executor)).limit(20).toList();
    try (var socket = nodes.connect(executor)) {
      keys.forEach(key -> socket.call("SET", key, MEGABYTE));
    }

    var replies = keys.stream().map(key -> send(executor, List.of(List.of(List.of("MULTI"),
        List.of("INCR", "counter"), List.of("BITCOUNT", key), List.of("EXEC"))))).toList();

    assertThat(replies).allSatisfy(reply -> assertThat(Replies.errors(reply.join())).isEmpty());
  }

  @Test
  void pipelinesOfMediumValuesGetNoError() {
    var value = "x".repeat(32 << 10);
    var reads = IntStream.range(0, 800).mapToObj(i -> List.of(List.of("GET", "{medium}" + i))).toList();
    int node = nodes.replicas("medium").getFirst();
    try (var socket = nodes.connect(node)) {
      reads.forEach(read -> socket.call("SET", read.getFirst().getLast(), value));
    }

    var replies = List.of(send(node, reads), send(node, reads));

    assertThat(replies).allSatisfy(reply -> assertThat(Replies.leaves(reply.join())).hasSize(800)
        .allMatch(found -> found.toString().startsWith("(" + value.length() + " bytes")));
  }

  private static CompletableFuture<List<Object>> send(int node, List<List<List<String>>> requests) {
    return CompletableFuture.supplyAsync(() -> {
      try (var socket = nodes.connect(node)) {
        return Replies.pipeline(socket, requests);
      }
    }, Thread::startVirtualThread);
  }
}
