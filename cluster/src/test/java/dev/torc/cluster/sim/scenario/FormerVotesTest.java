package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.disk.Disk;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimDirectory.Snapshot;
import dev.torc.cluster.sim.cluster.SimNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A volume with an open vote is not mounted at a start, and returns later. */
class FormerVotesTest {
  /** Longer than a ledger keeps an outcome that no voter needs. */
  private static final long FORGETTING_MILLIS = 18_000;

  @Test
  void theVotesOfFormerDisksDecideTheirBatch() {
    assertThat(afterTwoVolumesReturn(new DiskSchedule())).isEqualTo(":2");
  }

  @Test
  void withoutThemAnAcknowledgedBatchIsLost() {
    assertThat(afterTwoVolumesReturn(new DiskSchedule() {
      @Override
      public Snapshot salvage(Snapshot former, Snapshot salvaged) {
        return new Snapshot(salvaged.store(), Map.of(), salvaged.aside(), salvaged.seen());
      }
    })).isEqualTo(":1");
  }

  @Test
  void aFormerVoteGetsTheOutcomeOfItsBatchAndWritesNothingWhereKeysWereReaped() {
    var test = new DiskSchedule();
    assertThat(outcomesAfterReturn(test)).containsOnly(Verdict.COMMITTED);
    assertThat(heldByFormerDisk(test)).isFalse();
  }

  @Test
  void ifANewDiskLetsTheOtherVotersForgetTheBatchIsDecidedAgain() {
    assertThat(outcomesAfterReturn(new DiskSchedule() {
      @Override
      public Disk inLedger(Disk own) {
        return Disk.FIRST;
      }
    })).contains(Verdict.ABORTED);
  }

  @Test
  void ifAVoteKeepsTheKeysOfSupersededSlotsADeletedKeyIsBack() {
    var test = new DiskSchedule() {
      @Override
      public Snapshot salvage(Snapshot former, Snapshot salvaged) {
        return new Snapshot(salvaged.store(), former.rows(), salvaged.aside(), salvaged.seen());
      }
    };
    outcomesAfterReturn(test);
    assertThat(heldByFormerDisk(test)).isTrue();
  }

  /** Only the two volumes know the batch, and no record has its write. */
  private static String afterTwoVolumesReturn(DiskSchedule test) {
    test.begin(3, false, "k");
    int[] replicas = test.replicas("k");
    test.stop(replicas[2]);
    test.pass(1_000);
    var ends = test.hold((node, effect) -> SimNode.stepOf(effect)
        .filter(it -> it instanceof BatchStep.End || it instanceof BatchStep.Recover || it instanceof HintStep.Keep)
        .isPresent());
    assertThat(test.sendAlone(replicas[0], "INCR k").reply()).isEqualTo(":1");
    test.unmount(replicas[0], replicas[1]);
    ends.drop();
    test.start(replicas);
    test.pass(4_000);
    test.mount(replicas[0], replicas[1]);
    test.start(replicas[0], replicas[1]);
    assertThat(test.settles()).isTrue();
    return test.sendAlone(replicas[2], "INCR k").reply();
  }

  /** The last replica misses the outcome. Its next disk catches up in the slot of the key, but not in another one. */
  private static List<Verdict> outcomesAfterReturn(DiskSchedule test) {
    test.begin(3, false, "k", "other");
    int first = test.replicas("k")[0];
    int last = test.replicas("k")[2];
    var ends = test.hold(BatchStep.End.class, Schedule.ANY, last);
    assertThat(test.sendAlone(first, "INCR k").reply()).isEqualTo(":1");
    test.pass(20);
    test.unmount(last);
    ends.drop();
    var behind = test.keepBehind(last, slot -> slot == Schedule.key("other").slot());
    test.start(last);
    assertThat(test.happens(() -> test.cluster.node(last).isUp()
        && test.cluster.node(last).disk().store().wholeness(Schedule.key("k").slot()).isWhole())).isTrue();
    assertThat(test.sendAlone(first, "DEL k").reply()).isEqualTo(":1");
    test.pass(FORGETTING_MILLIS);
    assertThat(test.count(Effect.Event.REAPED)).isPositive();
    test.mount(last);
    behind.drop();
    var seen = test.watch((node, effect) -> SimNode.stepOf(effect).orElse(null) instanceof BatchStep.End);
    test.start(last);
    assertThat(test.settles()).isTrue();
    return seen.stream().map(effect -> ((BatchStep.End) SimNode.stepOf(effect).orElseThrow()).verdict()).toList();
  }

  private static boolean heldByFormerDisk(DiskSchedule test) {
    return test.cluster.node(test.replicas("k")[2]).disk().store().records().containsKey(Schedule.key("k"));
  }
}
