package dev.torc.cluster.network.link;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.ring.Ring;
import java.util.ArrayList;
import java.util.Collections;
import java.util.function.Predicate;

/**
 * This node's round trip to a majority of the replicas, in coarse steps. Gossip spreads it, and the least remote owners
 * of an anchor execute its requests. The steps change seldom, so all nodes choose alike.
 */
public final class Remoteness {
  /** Step 0 ends here, and each further step ends at twice the time. A busy machine alone stays below it. */
  public static final long FIRST_STEP_MICROS = 12_000;
  /** A step is left only when the time is beyond its limits by this factor. */
  private static final double HYSTERESIS = 1.25;
  public static final int MAX_STEP = 7;
  private static final int MAX_SLOTS = 15;
  /** An odd stride visits each slot once. */
  private static final int STRIDE = 1_021;

  private int step;

  /** Called about once a second. Returns the present step. */
  public int update(NodeId self, Ring ring, PeerEstimates estimates, Predicate<NodeId> isLive) {
    var times = new ArrayList<Long>();
    // A node without slots, or without a majority, would otherwise search all slots.
    boolean hasAny = ring.preferenceLists().stream().anyMatch(replicas -> isServed(replicas, self, isLive));
    for (int i = 0; i < Slot.COUNT && times.size() < MAX_SLOTS && hasAny; i++) {
      var replicas = ring.preferenceList(i * STRIDE % Slot.COUNT);
      if (isServed(replicas, self, isLive)) {
        replicas.owned().nodes().stream().filter(isLive).map(estimates::distanceMicros).sorted()
            .skip(replicas.owners() / 2).findFirst().ifPresent(times::add);
      }
    }
    if (!times.isEmpty()) {
      Collections.sort(times);
      long micros = times.get(times.size() / 2);
      if (stepOf(micros / HYSTERESIS) > step || stepOf(micros * HYSTERESIS) < step) {
        step = stepOf(micros);
      }
    }
    return step;
  }

  private static boolean isServed(PreferenceList replicas, NodeId self, Predicate<NodeId> isLive) {
    return replicas.isOwner(self) && replicas.owned().nodes().stream().filter(isLive).count() > replicas.owners() / 2;
  }

  /** The longest time that this step stands for. */
  public static long maxMillis(int step) {
    return (long) (HYSTERESIS * (FIRST_STEP_MICROS << step)) / 1_000;
  }

  private static int stepOf(double micros) {
    return Math.min(MAX_STEP, Long.SIZE - Long.numberOfLeadingZeros((long) micros / FIRST_STEP_MICROS));
  }
}
