/**
 * TCP connections between the nodes. Each event loop has one link to each peer, and accepts the links of the peers.
 * Queues and incomplete messages have limits, and a lost or silent connection is opened again.
 *
 * <p>
 * Read first: {@link dev.torc.verticles.peer.PeerLinks}, {@link dev.torc.verticles.peer.PeerLink},
 * {@link dev.torc.verticles.peer.PeerServer}.
 */
package dev.torc.verticles.peer;
