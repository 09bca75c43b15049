package dev.torc.verticles.gossip;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.ScanScope;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.wire.StandInCodec;
import dev.torc.protocol.Bytes;
import java.util.function.BiConsumer;

/** The {@link ScanScope} for every thread of the node. It sends and receives the stand-ins as notices. */
public final class SharedScanScope {
  private final BiConsumer<NodeId, PeerMessage> outlet;
  /** Null until gossip has begun. */
  private ScanScope scope;

  SharedScanScope(BiConsumer<NodeId, PeerMessage> outlet) {
    this.outlet = outlet;
  }

  synchronized void begin(NodeId self, boolean wasMember) {
    scope = new ScanScope(self, wasMember);
  }

  public synchronized ScanScope.Scope current() {
    return scope == null ? ScanScope.Scope.NONE : scope.scope();
  }

  /** Comes before the view is published. */
  synchronized void onView(ClusterView view, Moment now) {
    var standIns = scope.onMap(view.ring(), view.slots(), view.serving(), now);
    if (view.format() > Format.SIXTH) {
      standIns.forEach((node, ranges) -> outlet.accept(node,
          new PeerMessage.Notice(PeerMessage.Subject.STAND_IN, Bytes.EMPTY, StandInCodec.encode(ranges))));
    }
  }

  public synchronized void onStandIn(PeerMessage.Notice notice) {
    if (scope != null) {
      scope.onStandIn(StandInCodec.decode(notice.text()));
    }
  }
}
