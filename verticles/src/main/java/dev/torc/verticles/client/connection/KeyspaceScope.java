package dev.torc.verticles.client.connection;

import dev.torc.cluster.ring.SlotRange;
import dev.torc.verticles.gossip.ClusterView;
import java.util.List;

/** The slots for which keyspace commands answer. */
public enum KeyspaceScope {
  CLUSTER,
  /** The slots that are announced at this node. */
  NODE;

  public List<SlotRange> slots(ClusterView view) {
    return this == CLUSTER ? SlotRange.ALL : view.slots().ranges(view.self().id());
  }
}
