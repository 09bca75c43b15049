package dev.torc.cluster.membership.fitness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.network.message.Fitness.Duty;
import dev.torc.cluster.network.message.Fitness.Trouble;
import dev.torc.cluster.node.coordinator.Transcript;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FitnessJudgeTest {

  private final FitnessJudge judge = new FitnessJudge(false);
  private Moment now = new Moment(0, 0);

  @Test
  void aNodeIsUnfitAtOnceAndFitAfterATimeThatGrowsIfItFlaps() {
    for (long stable = FitnessJudge.STABLE_MILLIS; stable < 20_000; stable *= 2) {
      assertThat(after(100, Fitness.of(Trouble.DISK_FULL)).isFitTo(Duty.STORE)).isFalse();
      assertThat(after(stable - 1, Fitness.FIT).troubles()).containsExactly(Trouble.DISK_FULL);
      assertThat(after(1, Fitness.FIT).troubles()).isEmpty();
    }
    after(60_000, Fitness.of(Trouble.DISK_FULL));
    assertThat(after(FitnessJudge.STABLE_MILLIS, Fitness.FIT).troubles()).isEmpty();
  }

  @Test
  void aNodeThatHasItsHintsTakesItsAnchorsBackQuarterByQuarter() {
    assertThat(after(0, Fitness.of(Trouble.AWAITING_HINTS)).isFitTo(Duty.SERVE)).isFalse();
    for (int quarters = 0; quarters <= Fitness.ALL_QUARTERS; quarters++) {
      var fitness = after(quarters == 0 ? 1 : FitnessJudge.COLD_QUARTER_MILLIS, Fitness.FIT);
      assertThat(IntStream.range(0, Slot.COUNT).filter(slot -> fitness.reluctance(slot) == 0))
          .hasSize(quarters * 4_096);
    }
    assertThat(after(1, Fitness.of(Trouble.AWAITING_HINTS)).isFitTo(Duty.SERVE)).as("it keeps its clients later")
        .isTrue();
  }

  @Test
  void catchingUpDelaysTheStartOnlyWhileItHasSources() {
    assertThat(judge.judge(Fitness.of(Trouble.CATCHING_UP), true, now).isFitTo(Duty.SERVE)).isFalse();
    now = now.plus(FitnessJudge.SOURCES_MILLIS);
    assertThat(judge.judge(Fitness.of(Trouble.CATCHING_UP), true, now).isFitTo(Duty.SERVE)).isTrue();
    assertThat(after(1, Fitness.of(Trouble.CATCHING_UP)).isFitTo(Duty.SERVE)).isFalse();
  }

  @Test
  void aProcessCountsAsPausingAfterManyPausesOrALongOne() {
    assertThat(new PauseShare().onSlept(900)).isFalse();
    assertThat(new PauseShare().onSlept(2_000)).isTrue();
    var share = new PauseShare();
    assertThat(IntStream.range(0, 1_000).anyMatch(i -> share.onSlept(40))).isFalse();
    assertThat(IntStream.range(0, 6).anyMatch(i -> share.onSlept(100))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeThatJoinsOrLeavesTakesNoAnchors(boolean leaves) {
    var joined = Topology.first(
        Ring.of(IntStream.range(0, 4).mapToObj(i -> new RingMember(new NodeId(i + 1), i, 1, "", "")).toList(), 3));
    var members = new ArrayList<>(joined.members());
    var self = members.removeLast();
    members.add(leaves ? self.as(TopologyMember.Standing.OUT) : TopologyMember.joining(self.place()));
    for (var topology : List.of(joined.withMembers(members), joined)) {
      now = now.plus(FitnessJudge.COLD_QUARTER_MILLIS);
      judge.onRing(Ring.of(topology, Ring.empty()), self.id(), now);
      assertThat(after(0, Fitness.FIT).quarters()).isEqualTo(topology.equals(joined) ? 1 : 0);
    }
  }

  @Test
  void nodesCanStopIfEachOfTheirSlotsKeepsAMajorityThatCounts() {
    var one = List.of(Transcript.SELF);
    assertThat(StopCheck.harm(Transcript.THREE, List.of(0), one, node -> true)).isEmpty();
    assertThat(StopCheck.harm(Transcript.THREE, List.of(0), one, Transcript.B::equals))
        .contains(new StopCheck.Harm(Slot.COUNT, List.of(Transcript.C)));
    assertThat(StopCheck.harm(Transcript.THREE, List.of(0), List.of(Transcript.B, Transcript.C), node -> true))
        .isPresent();
    assertThat(StopCheck.harm(Transcript.THREE, List.of(0, 1), one, node -> true)).as("a policy with N = 1")
        .isPresent();
    assertThat(StopCheck.counts(Fitness.of(Trouble.AWAITING_HINTS))).isFalse();
  }

  private Fitness after(long millis, Fitness present) {
    now = now.plus(millis);
    return judge.judge(present, false, now);
  }
}
