package dev.torc.verticles.client.connection;

import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.verticles.gossip.ClusterView;
import dev.torc.verticles.gossip.SharedScanScope;
import java.util.List;

/** The slots for which keyspace commands answer. */
public enum KeyspaceScope {
  CLUSTER,
  /** The slots that are announced at this node. */
  NODE;

  public List<SlotRange> slots(ClusterView view) {
    return this == CLUSTER ? SlotRange.ALL : view.slots().ranges(view.self().id());
  }

  /** A scan takes many calls, so it also covers the slots that were announced here a short time ago. */
  public List<SlotRange> slots(KeyspaceCommand command, ClusterView view, SharedScanScope scanned) {
    return this == NODE && command instanceof KeyspaceCommand.Scan ? scanned.current().ranges() : slots(view);
  }
}
