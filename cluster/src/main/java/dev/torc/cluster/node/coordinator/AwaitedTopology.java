package dev.torc.cluster.node.coordinator;

import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.PeerMessage;
import java.util.ArrayList;
import java.util.List;

/**
 * What waits until this node follows a later topology: requests of peers that follow it already, and operations whose
 * slot has other owners in it. This node asks for the topology, and asks again if nothing comes for some time.
 */
final class AwaitedTopology {
  private static final long ASK_AGAIN_MILLIS = 200;

  private final List<Early> early = new ArrayList<>();
  private final List<Outdated> outdated = new ArrayList<>();
  private long epoch;
  private long asksAgainMillis;

  /** A request of a peer that follows a later epoch than this node. */
  record Early(long origin, PeerMessage.Perform perform) {}

  /**
   * An operation whose slot has other owners by now.
   *
   * @param epoch by which the operation had chosen the replica. It may have chosen others since
   */
  record Outdated(Call.OfOperation call, long epoch) {
    /** False once the operation has chosen other replicas, for example because of another of its calls. */
    boolean isCurrent() {
      return call.operation().epoch() == epoch;
    }
  }

  int peers() {
    return early.size();
  }

  void add(Early request) {
    early.add(request);
  }

  void add(Call.OfOperation call) {
    outdated.add(new Outdated(call, call.operation().epoch()));
  }

  /** The requests of peers that have waited until now. */
  List<Early> takeEarly() {
    var waiting = List.copyOf(early);
    early.clear();
    return waiting;
  }

  /** The operations that have waited until now. */
  List<Outdated> takeOutdated() {
    var waiting = List.copyOf(outdated);
    outdated.clear();
    return waiting;
  }

  /** Whether this node must ask for the topology of this epoch now. */
  boolean mustAsk(long wanted, Moment now) {
    if (wanted == epoch && now.steadyMillis() < asksAgainMillis) {
      return false;
    }
    epoch = wanted;
    asksAgainMillis = now.steadyMillis() + ASK_AGAIN_MILLIS;
    return true;
  }
}
