package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.quorum.requirement.DefaultLevels;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Listings, counts and flushes of clients that name no level. All keys have one slot. */
class KeyspaceScheduleTest {
  private final Schedule run = new Schedule() {
    @Override
    void beforeStart() {
      cluster.useDefaultLevels(DefaultLevels.AUTO);
    }
  }.begin(3, false, "{t}").withQuickDisks();

  @Test
  void aReplicaThatHasMissedADeletionShowsNoDeletedKeyAndCausesNoScanForACount() {
    deleteWithout(2);
    var scans = scans();
    assertThat(call(2, "DBSIZE")).isEqualTo(":1");
    assertThat(scans).isEmpty();
    assertThat(call(2, "KEYS *")).isEqualTo("*1 $4 {t}b");
  }

  @Test
  void thatReplicaAndOneOtherAreEnough() {
    deleteWithout(2);
    run.cluster.node(0).stop(false);
    assertThat(call(2, "DBSIZE")).isEqualTo(":1");
  }

  @Test
  void aConnectionWithALevelCountsAtOneReplica() {
    deleteWithout(2);
    assertThat(run.call(run.connect(2).at(Level.SLOPPY), "DBSIZE")).containsExactly(":2");
  }

  @Test
  void aDeletionThatIsOnlyLockedAtItsReplicasCounts() {
    call(0, "SET {t}a 1");
    run.pass(100);
    var ends = run.hold(BatchStep.End.class, Schedule.ANY);
    assertThat(call(0, "DEL {t}a")).isEqualTo(":1");
    var replies = List.of(run.pipe(run.connect(1), "DBSIZE"), run.pipe(run.connect(2), "KEYS *"));
    run.pass(50);
    ends.release();
    run.passUntil(() -> replies.stream().noneMatch(List::isEmpty));
    assertThat(replies).containsExactly(List.of(":0"), List.of("*0"));
  }

  @Test
  void withoutAMajorityOnlyKvSizeAnswers() {
    call(0, "SET {t}a 1");
    run.pass(100);
    run.cluster.node(1).stop(false);
    run.cluster.node(2).stop(false);
    run.pass(2_000);
    int slot = Schedule.key("{t}").slot();
    assertThat(run.call(run.connect(0), "DBSIZE", "KEYS *", "SCAN 0", "RANDOMKEY", "FLUSHDB",
        "CLUSTER COUNTKEYSINSLOT " + slot, "CLUSTER GETKEYSINSLOT " + slot + " 1"))
        .allMatch(reply -> reply.startsWith("-") && reply.contains("needs 2"));
    assertThat(call(0, "KV.SIZE")).isEqualTo(":1");
  }

  /** Each replica has another number of writes whenever it is asked. */
  @Test
  void aLargeSlotThatKeepsChangingIsNotScannedForACount() {
    IntStream.range(0, 11).forEach(part -> call(0, IntStream.range(0, 100)
        .mapToObj(i -> "{t}" + (100 * part + i) + " 1").collect(Collectors.joining(" ", "MSET ", ""))));
    run.cluster.network().setDistance(0, 1, 20, 0);
    run.cluster.network().setDistance(0, 2, 30, 0);
    run.cluster.network().setDistance(1, 2, 40, 0);
    run.cluster.kernel().every(3, () -> IntStream.range(0, 3)
        .forEach(node -> run.connect(node).at(Level.ONE).send("SET {t}" + node + " 2", reply -> {})));
    run.pass(50);
    var scans = scans();
    assertThat(call(0, "DBSIZE")).isEqualTo(":1100");
    assertThat(scans).isEmpty();
  }

  @Test
  void aFlushDeletesAListAtOneMomentBetweenItsPushes() {
    assertThat(racesWithoutOrder(run.connect(0))).isEmpty();
  }

  @Test
  void aFlushOnThePlainPathDoesNot() {
    assertThat(racesWithoutOrder(run.connect(0).at(Level.QUORUM))).isNotEmpty();
  }

  /** Each push must answer one more than the push before it, and once 1 instead. Returns the other series. */
  private List<List<Long>> racesWithoutOrder(SimConnection flusher) {
    run.cluster.network().setDistance(0, 1, 20, 0);
    run.cluster.network().setDistance(0, 2, 20, 0);
    var wrong = new ArrayList<List<Long>>();
    for (int race = 0; race < 10; race++) {
      run.call(run.connect(1), "DEL {t}l", "RPUSH {t}l first");
      run.pass(100);
      var flushed = run.pipe(flusher, "FLUSHDB");
      var lengths = new ArrayList<>(List.of(1L));
      for (run.pass(5L * race); flushed.isEmpty(); run.pass(race)) {
        lengths.add(number("RPUSH {t}l next"));
      }
      lengths.add(number("RPUSH {t}l last"));
      var breaks = IntStream.range(1, lengths.size()).filter(i -> lengths.get(i) != lengths.get(i - 1) + 1)
          .mapToObj(lengths::get).toList();
      if (!breaks.equals(List.of(1L)) || number("DBSIZE") != 1 || !flushed.equals(List.of("+OK"))) {
        wrong.add(lengths);
      }
    }
    return wrong;
  }

  private long number(String line) {
    return Long.parseLong(call(1, line).substring(1));
  }

  /** No hint reaches the replica either. */
  private void deleteWithout(int replica) {
    call(0, "MSET {t}a 1 {t}b 1");
    run.pass(100);
    run.hold(BatchStep.class, Schedule.ANY, replica);
    run.hold(StoreStep.Merge.class, 0, replica);
    run.hold(StoreStep.Merge.class, 1, replica);
    assertThat(call(0, "DEL {t}a")).isEqualTo(":1");
  }

  private List<Effect> scans() {
    return run.watch((node, effect) -> SimNode.stepOf(effect).filter(StoreStep.Scan.class::isInstance).isPresent());
  }

  private String call(int node, String line) {
    return run.call(run.connect(node), line).getFirst();
  }
}
