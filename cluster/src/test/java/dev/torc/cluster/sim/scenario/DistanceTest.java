package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.cluster.sim.cluster.SimReply;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.program.Program;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What commands cost on three healthy nodes in three regions, whichever node is at which place. */
@Tag("system")
class DistanceTest {
  private static final List<String> READS = List.of("GET $s", "HGET $h f");
  private static final List<String> ORDERED_WRITES = List.of("HSET $h f v", "INCR $n", "EVAL transfer 2 $a $b 1");
  /** An ordered write waits for the syncs of its executor, of the nearest replica, and of its executor again. */
  private static final long SYNCS_MILLIS = 3 * Wan.SYNC_MILLIS;
  /** The mean of the three places for Redis with WAITAOF, on real nodes with the same round trips and syncs. */
  private static final double REDIS_MILLIS = (33 + 52 + 102) / 3.0;

  private final Wan wan = new Wan();
  /** All costs above their marks, so that a failure shows each of them. */
  private final List<String> misses = new ArrayList<>();

  /** The nodes at A, B and C. */
  static Stream<List<Integer>> placements() {
    return Stream.of(List.of(0, 1, 2), List.of(1, 2, 0), List.of(2, 0, 1), List.of(0, 2, 1), List.of(1, 0, 2),
        List.of(2, 1, 0));
  }

  // .ci/long also runs: tests.full=true
  /** In the first three, each node is at each place once. */
  static Stream<List<Integer>> somePlacements() {
    return placements().limit(TestSize.of(3, 6));
  }

  @AfterEach
  void distanceIsNoFault() {
    wan.stopClients();
    assertThat(misses).isEmpty();
    assertThat(wan.troubles()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("placements")
  void aCommandAloneTakesOneRoundTripToTheNearestMajority(List<Integer> nodes) {
    wan.regions(nodes, 20, 70, 80);
    for (int node : nodes) {
      long millis = wan.majorityMillis(node);
      checkCost("SET", node, wan.cost(node, own("SET $s v", node)), 2 * millis, 0, 4);
      ORDERED_WRITES.forEach(
          line -> checkCost(line, node, wan.cost(node, own(line, node)), millis + SYNCS_MILLIS, 4, 4));
      checkCost("MULTI", node, wan.cost(node, reply -> transaction(node, reply)), millis + SYNCS_MILLIS, 4, 4);
      READS.forEach(line -> checkCost(line, node, wan.cost(node, own(line, node)), millis, 0, 1));
      checkCost("WATCH and EXEC", node, wan.cost(node, reply -> watchedTransaction(node, reply)),
          2 * millis + SYNCS_MILLIS, 4, 5);
    }
  }

  /** Each of the three syncs may wait for one of a neighbour. */
  @ParameterizedTest
  @MethodSource("somePlacements")
  void neighboursWithOtherKeysAddNoRoundTrip(List<Integer> nodes) {
    wan.regions(nodes, 20, 70, 80);
    for (int node : nodes) {
      wan.client(wan.connect(node), 0, turn -> "HSET neighbour" + node + " f " + turn);
      wan.client(wan.connect(node), 7, turn -> "INCR neighbour" + node + ":" + turn);
    }
    wan.pass(500);
    for (int node : nodes) {
      long millis = wan.majorityMillis(node);
      long ofWrite = millis + 2 * SYNCS_MILLIS;
      checkTime("SET", node, wan.cost(node, own("SET $s v", node)), 2 * millis);
      ORDERED_WRITES.forEach(line -> checkTime(line, node, wan.cost(node, own(line, node)), ofWrite));
      checkTime("MULTI", node, wan.cost(node, reply -> transaction(node, reply)), ofWrite);
      READS.forEach(line -> checkTime(line, node, wan.cost(node, own(line, node)), millis));
      checkTime("WATCH and EXEC", node, wan.cost(node, reply -> watchedTransaction(node, reply)), millis + ofWrite);
    }
  }

  @ParameterizedTest
  @MethodSource("somePlacements")
  void aClientThatRepeatsItsWriteWaitsOneRoundTripEachTime(List<Integer> nodes) {
    wan.regions(nodes, 20, 70, 80);
    var clients = nodes.stream().map(node -> wan.client(wan.connect(node), 0, turn -> own("INCR $n", node))).toList();
    wan.pass(1_000);

    for (int place = 0; place < nodes.size(); place++) {
      assertThat(clients.get(place).longestMillis()).as("at place %d", place)
          .isLessThanOrEqualTo(wan.majorityMillis(nodes.get(place)) + 2 * SYNCS_MILLIS);
    }
  }

  @ParameterizedTest
  @MethodSource("somePlacements")
  void aHotCounterTakesLittleLongerThanWithALeader(List<Integer> nodes) {
    wan.regions(nodes, 20, 70, 80);
    var clients = nodes.stream().flatMap(node -> LongStream.of(41, 67, 103)
        .mapToObj(thinkMillis -> wan.client(wan.connect(node), thinkMillis, turn -> "INCR hot"))).toList();
    wan.pass(3_000);
    wan.stopClients();

    assertThat(clients.stream().mapToLong(Wan.Client::medianMillis).average().orElseThrow())
        .isLessThanOrEqualTo(1.3 * REDIS_MILLIS);
    assertCountsOnce(clients);
  }

  @ParameterizedTest
  @MethodSource("somePlacements")
  void betweenContinentsFewBatchesOfSharedKeysAbort(List<Integer> nodes) {
    wan.regions(nodes, 80, 150, 220);
    var counters = new ArrayList<Wan.Client>();
    for (int node : nodes) {
      counters.add(wan.client(wan.connect(node), 13, turn -> "INCR hot"));
      counters.add(wan.client(wan.connect(node), 59, turn -> "INCR hot"));
      wan.client(wan.connect(node), 31, turn -> "RPUSH waiting " + node + ":" + turn);
      wan.client(wan.connect(node), 3, turn -> "EVAL work 1 waiting active done worker" + node);
    }
    wan.pass(TestSize.of(12_000, 60_000));
    wan.stopClients();

    int aborted = wan.countAll(event -> event.name().startsWith("BATCH_ABORTED"));
    assertThat(aborted).as("aborted batches: %s", wan.cluster.counts())
        .isLessThan(wan.countAll(event -> event.name().startsWith("BATCH_")) / 10);
    assertCountsOnce(counters);
  }

  /** The line with keys that only the clients of this node use. */
  private static String own(String line, int node) {
    return line.replace("$", "of" + node + ":");
  }

  private void transaction(int node, Consumer<SimReply> reply) {
    exec(wan.connect(node), node, List.of(), reply);
  }

  private void watchedTransaction(int node, Consumer<SimReply> reply) {
    var connection = wan.connect(node);
    var key = Bytes.of(own("$n", node));
    var watched = new ArrayList<Program.Watched>();
    connection.send(new Program.Watch(List.of(key)),
        result -> watched.add(new Program.Watched(new KeyName(0, key), result.fingerprints().getFirst())),
        ok -> exec(connection, node, watched, reply));
  }

  private static void exec(SimConnection connection, int node, List<Program.Watched> watched,
      Consumer<SimReply> reply) {
    var steps = Stream.of("INCR $n", "RPUSH $l x").map(line -> SimPrograms.step(own(line, node))).toList();
    connection.send(new Program.Transaction(watched, steps), result -> {}, reply);
  }

  private void checkCost(String what, int node, Wan.Cost cost, long millis, long syncs, long messages) {
    checkTime(what, node, cost, millis);
    if (cost.syncs() > syncs || cost.messages() > messages) {
      misses.add(what + " at node " + node + " exceeds " + syncs + " syncs or " + messages + " messages: " + cost);
    }
  }

  private void checkTime(String what, int node, Wan.Cost cost, long millis) {
    assertThat(cost.reply()).as(what).doesNotStartWith("-").isNotIn("$-1", "*-1");
    assertThat(cost.roundTrips()).as(what).isPositive();
    if (cost.millis() > millis) {
      misses.add(what + " at node " + node + " takes " + cost.millis() + " ms instead of " + millis);
    }
  }

  private void assertCountsOnce(List<Wan.Client> clients) {
    var counts = clients.stream().flatMap(client -> client.replies.stream()).map(SimReply::number).sorted().toList();
    assertThat(counts).isEqualTo(LongStream.rangeClosed(1, counts.size()).boxed().toList());
  }
}
