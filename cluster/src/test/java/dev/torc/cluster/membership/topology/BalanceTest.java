package dev.torc.cluster.membership.topology;

import static dev.torc.cluster.membership.topology.TopologyExamples.cluster;
import static dev.torc.cluster.membership.topology.TopologyExamples.moved;
import static dev.torc.cluster.membership.topology.TopologyExamples.node;
import static dev.torc.cluster.membership.topology.TopologyExamples.place;
import static dev.torc.cluster.membership.topology.TopologyExamples.settled;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.Topology;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BalanceTest {

  private static Balance.Part part(Topology topology, int number) {
    return Balance.of(topology, new Target(), List.of(0)).of(node(number)).orElseThrow();
  }

  @Test
  void aSettledClusterHasNothingLeftToMove() {
    var balance = Balance.of(cluster(3, 3), new Target(), List.of(0));
    assertThat(balance.slotsLeft()).isZero();
    assertThat(balance.parts()).hasSize(3)
        .allMatch(part -> part.held() == Slot.COUNT && part.coming() == 0);
    assertThat(balance.of(node(9))).isEmpty();
  }

  @Test
  void aSlotIsLeftWhileOnlyAPrefixLacksAnOwner() {
    var joining = new OperatorChange.Join(place(4), Optional.empty()).on(cluster(3, 3)).orElseThrow();
    assertThat(Balance.of(joining, new Target(), List.of(0, 4)).slotsLeft()).isEqualTo(Slot.COUNT);
    assertThat(Balance.of(settled(joining), new Target(), List.of(0, 4)).slotsLeft()).isZero();
  }

  @Test
  void whatANewNodeHoldsGrowsWithEachHandOver() {
    var joining = new OperatorChange.Join(place(4), Optional.empty()).on(cluster(3, 3)).orElseThrow();
    int all = part(joining, 4).coming();
    assertThat(part(joining, 4).held()).isZero();
    assertThat(Balance.of(joining, new Target(), List.of(0)).slotsLeft()).isEqualTo(all);
    var opened = moved(joining);
    assertThat(part(opened, 4).held()).as("a next owner holds nothing yet").isZero();
    var handedOver = moved(opened);
    assertThat(part(handedOver, 4).held()).isEqualTo(Move.MOST_SLOTS);
    assertThat(part(handedOver, 4).coming()).isEqualTo(all - Move.MOST_SLOTS);
    assertThat(Balance.of(settled(handedOver), new Target(), List.of(0)).slotsLeft()).isZero();
  }
}
