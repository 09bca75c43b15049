package dev.torc.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.key.Slot;
import dev.torc.cluster.ring.Holders;
import dev.torc.cluster.ring.Ring;
import dev.torc.cluster.topology.Move;
import dev.torc.cluster.topology.TopologyExamples;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** How many slots share the round trips of one stretch. */
class StretchLengthTest extends RecoveryTranscript {
  @Test
  void aUsualMoveHasShortStretches() {
    assertThat(firstRequestWhileMoving(Move.MOST_SLOTS)).contains("SlotRange[from=0, to=15]");
  }

  @Test
  void theStretchesGrowWithTheSlotsThatMoveAtOnce() {
    assertThat(firstRequestWhileMoving(2 * Move.MOST_SLOTS)).contains("SlotRange[from=0, to=31]");
  }

  @Test
  void aStretchNeverHasMoreSlotsThanOneComparison() {
    assertThat(firstRequestWhileMoving(Slot.COUNT)).contains("SlotRange[from=0, to=63]");
  }

  private String firstRequestWhileMoving(int count) {
    var before = TopologyExamples.cluster(3, 3);
    var moving = new TreeMap<Integer, Holders>();
    for (int slot = 0; slot < count; slot++) {
      moving.put(slot, before.owners().of(slot));
      slots.put(slot, LACKS_PROMISES);
    }
    start(Ring.of(before.withSlots(new TreeMap<>(), moving, new TreeSet<>()), THREE), B, C);
    return tick().getFirst().toString();
  }
}
