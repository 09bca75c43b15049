package dev.torc.cluster.path.port;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.protocol.Bytes;

/** The other nodes, as far as they must know of the pops of this event loop. */
public interface Witnesses {
  /** Whether clients go on at another node after a failure of this one, without asking what became of a pop. */
  boolean areNeeded();

  /** The notice arrives before the later messages of this loop. None goes to this node itself. */
  void send(NodeId to, Bytes notice);
}
