package dev.torc.cluster.repair.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.Holders;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.repair.recovery.Sources.Needed;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** How many of two owners a new one needs. One of them is down for good. */
class SourcesTest {
  private static final int SLOT = 7;
  private static final NodeId A = new NodeId(1);
  private static final NodeId B = new NodeId(2);
  private static final NodeId NEW = new NodeId(3);

  @Test
  void aNewOwnerNeedsHalfOfTheOwners() {
    assertThat(isEnough(Needed.HALF_OF_OWNERS, A)).isTrue();
    assertThat(isEnough(Needed.HALF_OF_OWNERS)).isFalse();
  }

  @Test
  void ifItNeededAMajorityTheSurvivorOfTwoCouldNotReplaceTheOther() {
    assertThat(isEnough(Needed.MAJORITY, A)).isFalse();
  }

  private static boolean isEnough(Needed needed, NodeId... answered) {
    return Sources.of(SLOT, ring(), NEW, List.of(0), needed).areEnough(List.of(answered)::contains, node -> false);
  }

  /** The slot moves from A and B to A and the new node. */
  private static Ring ring() {
    var members = LongStream.of(1, 2, 3).mapToObj(id -> new RingMember(new NodeId(id), (int) id, 1, "", "")).toList();
    var founded = Ring.of(members, 2);
    var moving = Topology.first(founded).withSlots(new TreeMap<>(Map.of(SLOT, new Holders(List.of(A, B, NEW), 2))),
        new TreeMap<>(Map.of(SLOT, new Holders(List.of(A, NEW, B), 2))), new TreeSet<>(List.of(SLOT)));
    return Ring.of(moving, founded);
  }
}
