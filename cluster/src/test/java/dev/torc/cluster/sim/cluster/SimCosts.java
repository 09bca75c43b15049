package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.runtime.effect.Effect;
import java.util.List;

/** Counts what the requests of a run cost, without background work and pings. */
public final class SimCosts {
  private long messages;
  private long syncs;
  private long closedLinks;

  /** The messages that coordinators have sent to peers. Answers do not count. */
  public long messages() {
    return messages;
  }

  /** The syncs of all disks with a {@linkplain SimDisk#syncIn fixed time}. */
  public long syncs() {
    return syncs;
  }

  /** How many links were closed as dead. */
  public long closedLinks() {
    return closedLinks;
  }

  void onEffects(NodeId of, List<Effect> effects) {
    for (var effect : effects) {
      messages += effect instanceof Effect.Send send && !send.to().equals(of) ? 1 : 0;
    }
  }

  void onSync() {
    syncs++;
  }

  void onLinkClosed() {
    closedLinks++;
  }
}
