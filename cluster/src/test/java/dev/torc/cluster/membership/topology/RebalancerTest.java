package dev.torc.cluster.membership.topology;

import static dev.torc.cluster.membership.topology.TopologyExamples.cluster;
import static dev.torc.cluster.membership.topology.TopologyExamples.moved;
import static dev.torc.cluster.membership.topology.TopologyExamples.node;
import static dev.torc.cluster.membership.topology.TopologyExamples.place;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.time.Moment;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When a member of the council proposes the next step while a fourth node joins. */
class RebalancerTest {
  private static final Topology JOINING = moved(
      new OperatorChange.Join(place(4), Optional.empty()).on(cluster(3, 3)).orElseThrow());
  private static final int FIRST_MOVING = IntStream.range(0, Slot.COUNT)
      .filter(slot -> !JOINING.moving().of(slot).isNone()).findFirst().orElseThrow();

  /** Either all slots that move are ready, or only the first one. */
  private static final class Ready extends TopologyExamples.Smooth {
    private final boolean isWhole;

    private Ready(boolean isWhole) {
      this.isWhole = isWhole;
    }

    @Override
    public boolean isReady(NodeId node, int slot, long sinceEpoch) {
      return isWhole || slot == FIRST_MOVING;
    }

    @Override
    public boolean isEmpty(NodeId node) {
      return false;
    }
  }

  private static boolean proposes(Rebalancer rebalancer, boolean isWhole, long millis) {
    return rebalancer.next(JOINING, new Ready(isWhole), new Moment(millis, millis)).isPresent();
  }

  @Test
  void whenAllSlotsAreReadyTheFirstMemberOfTheCouncilProposesAtOnce() {
    assertThat(proposes(new Rebalancer(JOINING.council().getFirst().node(), new Target()::of), true, 0)).isTrue();
  }

  @Test
  void slotsThatAreReadyWaitThreeSecondsForTheOthers() {
    var rebalancer = new Rebalancer(JOINING.council().getFirst().node(), new Target()::of);
    assertThat(proposes(rebalancer, false, 0)).isFalse();
    assertThat(proposes(rebalancer, false, 2_999)).isFalse();
    assertThat(proposes(rebalancer, false, 3_000)).isTrue();
  }

  @Test
  void theNextMemberProposesIfTheFirstHasNotForTwoSeconds() {
    var rebalancer = new Rebalancer(JOINING.council().get(1).node(), new Target()::of);
    assertThat(proposes(rebalancer, true, 0)).isFalse();
    assertThat(proposes(rebalancer, true, 1_999)).isFalse();
    assertThat(proposes(rebalancer, true, 2_000)).isTrue();
    assertThat(proposes(new Rebalancer(node(4), new Target()::of), true, 0)).as("without a seat").isFalse();
  }
}
