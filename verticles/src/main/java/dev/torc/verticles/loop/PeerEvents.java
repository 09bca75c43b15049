package dev.torc.verticles.loop;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.PeerMessage;

/** Receives the events of an event loop's links to other nodes, on that loop. */
public interface PeerEvents {

  /** @param origin the connection on which the message came; an answer goes back on it */
  void onPeerMessage(long origin, PeerMessage message);

  void onPeerUp(NodeId peer);

  /** Requests to the peer wait for its link. {@link #onPeerUp} or {@link #onPeerDown} follows. */
  void onPeerOpening(NodeId peer);

  /** The peer is about to stop. It still answers. If it serves again without a pause, {@link #onPeerUp} follows. */
  void onPeerStopping(NodeId peer);

  void onPeerDown(NodeId peer);
}
