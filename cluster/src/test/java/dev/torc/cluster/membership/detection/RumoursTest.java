package dev.torc.cluster.membership.detection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class RumoursTest {
  private static final int MEMBERS = 100;

  private final Rumours<String> rumours = new Rumours<>(3, Comparator.<String>naturalOrder(),
      new SplittableRandom(1));

  @Test
  void theChangeThatWasPassedOnLeastOftenGoesFirst() {
    rumours.add("often");
    rumours.add("once");
    rumours.onSent("often", 2, MEMBERS);
    rumours.onSent("once", 1, MEMBERS);
    rumours.add("new");
    assertThat(rumours.leastSentFirst()).containsExactly("new", "once", "often");
    rumours.add("often");
    rumours.onSent("new", 3, MEMBERS);
    assertThat(rumours.leastSentFirst()).containsExactly("often", "once", "new");
  }

  /** With a fixed order, the last change would never fit into a datagram while there are many. */
  @Test
  void tiesAreBrokenAtRandom() {
    for (int i = 0; i < 5; i++) {
      rumours.add("r" + i);
    }
    var first = new TreeSet<String>();
    for (int i = 0; i < 100; i++) {
      first.add(rumours.leastSentFirst().getFirst());
    }
    assertThat(first).hasSize(5);
  }

  @Test
  void aChangeThatFitsIntoNoDatagramIsDroppedAfterItsRounds() {
    rumours.add("old");
    rumours.add("renewed");
    rumours.onRound(2);
    rumours.add("renewed");
    rumours.onSent("old", 1, MEMBERS);
    assertThat(rumours.leastSentFirst()).containsExactly("renewed", "old");
    rumours.onRound(2);
    assertThat(rumours.leastSentFirst()).containsExactly("renewed");
  }

  @Test
  void eachChangeIsPassedOnAMultipleOfTheLogarithmOfTheMembers() {
    rumours.add("news");
    rumours.onSent("news", 3 * 7 - 1, MEMBERS);
    assertThat(rumours.leastSentFirst()).containsExactly("news");
    rumours.onSent("news", 1, MEMBERS);
    assertThat(rumours.leastSentFirst()).isEmpty();
  }
}
