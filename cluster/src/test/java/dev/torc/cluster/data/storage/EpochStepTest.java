package dev.torc.cluster.data.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.membership.topology.TopologyExamples;
import dev.torc.protocol.Bytes;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The epochs of requests after a fourth node has joined three. */
class EpochStepTest {
  private static final Topology FOUNDED = Topology.first(Ring.of(LongStream.rangeClosed(1, 3)
      .mapToObj(EpochStepTest::place).toList(), 3));
  private static final Ring LATEST = Ring.of(TopologyExamples.settled(
      new OperatorChange.Join(place(4), Optional.empty()).on(FOUNDED).orElseThrow()), Ring.empty());

  private static RingMember place(long id) {
    return new RingMember(new NodeId(id), (int) id - 1, 1, "", "");
  }

  private static StoreStep.Fetch fetch(boolean hasMoved) {
    return IntStream.range(0, 10_000).mapToObj(i -> Key.of(Bytes.of("key" + i)))
        .filter(key -> LATEST.since(key.slot()) > Topology.FIRST_EPOCH == hasMoved)
        .map(key -> new StoreStep.Fetch(key, 0)).findFirst().orElseThrow();
  }

  @Test
  void aRequestForASlotThatNeverMovedNeedsNoLaterEpoch() {
    assertThat(EpochStep.epochOf(EpochStep.of(LATEST.epoch(), fetch(false), LATEST))).isEqualTo(Topology.FIRST_EPOCH);
  }

  @Test
  void aRequestForASlotThatMovedNeedsTheEpochInWhichItDid() {
    var step = fetch(true);
    long since = LATEST.since(step.key().slot());
    assertThat(EpochStep.epochOf(EpochStep.of(LATEST.epoch(), step, LATEST))).isEqualTo(since);
    assertThat(EpochStep.epochOf(EpochStep.of(since - 1, step, LATEST))).as("chosen before the move")
        .isEqualTo(since - 1);
  }

  @Test
  void aHintFromBeforeAMoveIsTakenOnlyForANodeThatIsStillAReplica() {
    var key = fetch(true).key();
    var now = LATEST.preferenceList(key.slot(), 0);
    var before = Ring.of(FOUNDED, Ring.empty()).preferenceList(key.slot(), 0).nodes();
    assertThat(before).anyMatch(node -> !now.contains(node));
    for (var owner : before) {
      var hint = new HintStep.Keep(owner, key, StoredRecord.EMPTY);
      assertThat(EpochStep.isOutdated(hint, LATEST)).isEqualTo(!now.contains(owner));
    }
  }

  @Test
  void aNodeThatIsBehindKeepsTheEpochThatItWasTold() {
    var old = Ring.of(FOUNDED, Ring.empty());
    assertThat(EpochStep.epochOf(EpochStep.of(7, fetch(true), old))).isEqualTo(7);
  }
}
