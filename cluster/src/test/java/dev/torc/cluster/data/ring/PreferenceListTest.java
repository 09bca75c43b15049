package dev.torc.cluster.data.ring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PreferenceListTest {
  private static final PreferenceList MOVING = PreferenceList.moving(nodes(1, 2, 3), nodes(4, 1, 2));

  private static List<NodeId> nodes(long... numbers) {
    return LongStream.of(numbers).mapToObj(NodeId::new).toList();
  }

  @Test
  void theOwnersComeFirstAndThenTheNodesThatOnlyOwnTheSlotLater() {
    assertThat(MOVING.nodes()).isEqualTo(nodes(1, 2, 3, 4));
    assertThat(MOVING.nodes()).filteredOn(MOVING::isOwner).isEqualTo(nodes(1, 2, 3));
    assertThat(MOVING.nodes()).filteredOn(MOVING::isNext).isEqualTo(nodes(1, 2, 4));
    assertThat(MOVING.owned()).isEqualTo(new PreferenceList(nodes(1, 2, 3)));
  }

  @Test
  void aNodeOutsideTheListHasNoRole() {
    var stranger = new NodeId(9);
    assertThat(MOVING.contains(stranger) || MOVING.isOwner(stranger) || MOVING.isNext(stranger)).isFalse();
  }

  @Test
  void aSlotWhoseOwnersOnlyBecomeFewerIsMovingToo() {
    var fewer = PreferenceList.moving(nodes(1, 2, 3), nodes(2, 3));
    assertThat(fewer.isMoving()).isTrue();
    assertThat(fewer.nodes()).isEqualTo(nodes(1, 2, 3));
    assertThat(fewer.isNext(new NodeId(1))).isFalse();
  }

  @Test
  void theNodesThatAreLeftKeepTheirRoles() {
    var left = MOVING.filtered(node -> node.value() != 2);
    assertThat(left).isEqualTo(PreferenceList.moving(nodes(1, 3), nodes(4, 1)));
    assertThat(new PreferenceList(nodes(1, 2)).filtered(node -> node.value() == 2))
        .isEqualTo(new PreferenceList(nodes(2)));
  }
}
