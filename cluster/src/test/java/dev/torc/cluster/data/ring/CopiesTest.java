package dev.torc.cluster.data.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.data.ring.Copies.OfCenter;
import java.util.List;
import org.junit.jupiter.api.Test;

class CopiesTest {
  private static final OfCenter EAST = new OfCenter("east", 3, false);
  private static final OfCenter WEST = new OfCenter("west", 2, false);
  private static final Copies BOTH = Copies.of(List.of(WEST, EAST));

  @Test
  void aKeyHasTheReplicasOfAllDataCentresTogether() {
    assertThat(BOTH.total()).isEqualTo(5);
    assertThat(BOTH.in("east")).isEqualTo(3);
    assertThat(BOTH.in("west")).isEqualTo(2);
    assertThat(BOTH).hasToString("3 in east, 2 in west").isEqualTo(Copies.of(List.of(EAST, WEST)));
  }

  @Test
  void aDataCentreThatIsNotNamedHasNoReplicaUnlessTheyAreSpread() {
    assertThat(BOTH.in("north")).isZero();
    assertThat(Copies.spread(3).in("north")).isEqualTo(3);
    assertThat(Copies.spread(3)).hasToString("3");
  }

  @Test
  void anotherNumberForOneDataCentreLeavesTheOthersAsTheyAre() {
    var changed = BOTH.with(new OfCenter("west", 0, true)).with(new OfCenter("north", 1, false));
    assertThat(changed).hasToString("3 in east, 1 in north, 0 in west");
    assertThat(changed.total()).isEqualTo(4);
    assertThat(changed.isLost("west")).isTrue();
    assertThat(changed.isLost("east") || changed.isLost("south")).isFalse();
  }

  @Test
  void aKeyHasOneToSixteenReplicas() {
    assertThat(BOTH.with(new OfCenter("west", 13, false)).total()).isEqualTo(16);
    for (int count : new int[] {14, -1}) {
      assertThatThrownBy(() -> BOTH.with(new OfCenter("west", count, false)))
          .isInstanceOf(IllegalArgumentException.class);
    }
    assertThatThrownBy(() -> Copies.of(List.of(new OfCenter("east", 0, false))))
        .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("0 replicas");
    assertThatThrownBy(() -> new Copies(4, List.of(EAST, WEST))).isInstanceOf(IllegalArgumentException.class);
  }
}
