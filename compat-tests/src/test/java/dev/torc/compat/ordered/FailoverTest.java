package dev.torc.compat.ordered;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.client.Codec;
import dev.torc.client.TorcOptions;
import dev.torc.cluster.environment.TestSize;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.OnEightCores;
import dev.torc.compat.process.Torc;
import dev.torc.compat.resp.RespSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Clients of two nodes send ordered commands while the third one fails. It is the executor of their keys, and votes on
 * all. No command may fail, wait for long, or be applied twice.
 */
@Tag("alone")
@Tag("system")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@OnEightCores
class FailoverTest {
  private static final long MOST_WAIT_MILLIS = 500;
  private static final int CLIENTS = 6;
  private static final int KEYS = 24;
  /** The number of commands before the fault, and during it. */
  private static final int COMMANDS = 2_000;
  private static final int COMMANDS_AFTERWARDS = TestSize.of(700, COMMANDS);
  /** The list shows each execution, also one whose reply was not used. */
  private static final String SCRIPT = "redis.call('rpush', KEYS[2], ARGV[1]) return redis.call('incr', KEYS[1])";
  private static Cluster cluster;
  private static int victim;

  private final String prefix = Client.freshKey();
  private final AtomicInteger sent = new AtomicInteger();
  private final LongAccumulator longestMillis = new LongAccumulator(Math::max, 0);
  private volatile boolean isStopped;

  private record Reply(int id, long count) {}

  @BeforeAll
  static void start() {
    cluster = Cluster.start("failover", 3);
    victim = executor();
  }

  /** Three nodes have one executor for concurrent requests. So it is the node at which most of them start. */
  private static int executor() {
    Function<Client, Long> work = client -> LongStream.range(0, 100).map(i -> client.number("INCR", "warm")).sum();
    new Race(cluster.ports()).run(Collections.nCopies(CLIENTS, work));
    return IntStream.range(0, cluster.size()).boxed().max(Comparator.comparingLong(FailoverTest::executed))
        .orElseThrow();
  }

  private static long executed(int node) {
    try (var client = Client.at(cluster.port(node))) {
      return client.call("INFO", "consistency").toString().lines().filter(line -> line.startsWith("strong:"))
          .mapToLong(line -> Long.parseLong(line.substring("strong:".length()))).findFirst().orElseThrow();
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /** The node continues with old requests in its sockets, and with batches that others have decided. */
  @Test
  @Order(1)
  void commandsGoOnWhileANodeIsSuspendedAndNoneIsAppliedTwice() {
    assertGoOn(() -> Torc.signal("STOP", cluster.pid(victim)), () -> Torc.signal("CONT", cluster.pid(victim)));
  }

  /** The Java client gives up on the node after two seconds. The other clients close their connections or wait. */
  @Test
  @Order(2)
  void aSuspendedNodeRunsNoWriteOfAClientThatHasGoneOnAndServesThoseThatWait() {
    cluster.awaitAllUp();
    int other = (victim + 1) % cluster.size();
    var ports = List.of(cluster.port(victim), cluster.clusterPort(victim));
    var leaving = ports.stream().map(RespSocket::connect).toList();
    try (
        var torc = dev.torc.client.Torc.connect(
            "127.0.0.1:" + cluster.port(victim) + ",127.0.0.1:" + cluster.port(other),
            TorcOptions.defaults().withSeedsOnly().withTimeout(Duration.ofSeconds(60)));
        var waiting = cluster.connect(victim);
        var elsewhere = cluster.connect(other)) {
      var keys = torc.keys(Codec.text());
      keys.set("java", "warm").await();
      leaving.forEach(client -> client.call("PING"));
      Torc.signal("STOP", cluster.pid(victim));
      try {
        leaving.forEach(client -> client.send(RespSocket.command("SET", "left", "old")).close());
        // The node needs long to accept so many.
        for (int i = 0; i < 900; i++) {
          RespSocket.connect(ports.getFirst()).send(RespSocket.command("DEL", "left")).close();
        }
        waiting.send(RespSocket.command("INCR", "waited"));
        keys.set("java", "old").await();
        keys.set("java", "new").await();
        assertThat(elsewhere.call("SET", "left", "new")).isEqualTo("OK");
      } finally {
        Torc.signal("CONT", cluster.pid(victim));
      }

      assertThat(waiting.read()).isEqualTo(1L);
      assertThat(waiting.call("MGET", "java", "left")).isEqualTo(List.of("new", "new"));
    }
  }

  @Test
  @Order(3)
  void commandsGoOnAfterANodeIsKilledAndNoneIsAppliedTwice() {
    cluster.awaitAllUp();
    assertGoOn(() -> cluster.kill(victim), () -> {});
  }

  private void assertGoOn(Runnable fault, Runnable end) {
    var race = new Race(otherPorts());
    Function<Client, List<Reply>> work = this::count;
    var clients = CompletableFuture.supplyAsync(() -> race.run(Collections.nCopies(CLIENTS, work)),
        Thread::startVirtualThread);
    long waitedMillis;
    try {
      awaitCommands(COMMANDS, clients);
      longestMillis.reset();
      fault.run();
      awaitCommands(COMMANDS, clients);
      waitedMillis = longestMillis.get();
      end.run();
      awaitCommands(COMMANDS_AFTERWARDS, clients);
    } finally {
      isStopped = true;
    }
    assertAppliedOnce(clients.join().stream().flatMap(List::stream).toList());
    System.out.println("failover: the longest wait was " + waitedMillis + " ms");
    assertThat(waitedMillis).as("the longest wait in ms").isLessThanOrEqualTo(MOST_WAIT_MILLIS);
  }

  private static List<Integer> otherPorts() {
    return cluster.ports().stream().filter(port -> port != cluster.port(victim)).toList();
  }

  private void awaitCommands(int count, CompletableFuture<?> clients) {
    int target = sent.get() + count;
    Eventually.that("the commands go on", Duration.ofSeconds(60), () -> sent.get() >= target || clients.isDone());
  }

  private List<Reply> count(Client client) {
    var replies = new ArrayList<Reply>();
    while (!isStopped) {
      int id = sent.getAndIncrement();
      long beginNanos = System.nanoTime();
      replies.add(new Reply(id, client.number("EVAL", SCRIPT, 2, counter(id), log(id), id)));
      longestMillis.accumulate((System.nanoTime() - beginNanos) / 1_000_000);
    }
    return replies;
  }

  /** Each command is in its list once, at the place that its reply names. */
  private void assertAppliedOnce(List<Reply> replies) {
    try (var client = Client.at(otherPorts().getFirst())) {
      var logs = IntStream.range(0, KEYS).mapToObj(key -> (List<?>) client.call("LRANGE", log(key), 0, -1)).toList();
      assertThat(logs.stream().mapToInt(List::size).sum()).as("executions").isEqualTo(replies.size());
      assertThat(replies).allMatch(
          reply -> logs.get(reply.id % KEYS).get((int) reply.count - 1).equals(Integer.toString(reply.id)));
    }
  }

  private String counter(int id) {
    return prefix + ":count:" + id % KEYS;
  }

  private String log(int id) {
    return prefix + ":log:" + id % KEYS;
  }
}
