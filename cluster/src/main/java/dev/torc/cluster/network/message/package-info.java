/**
 * The messages of clients, nodes and the core, as values. {@code Request} and {@code Outcome} are for clients, {@code
 * PeerMessage} goes between nodes over TCP, and {@code GossipMessage} over UDP.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.network.message.Request}, {@link dev.torc.cluster.network.message.Outcome},
 * {@link dev.torc.cluster.network.message.PeerMessage}.
 */
package dev.torc.cluster.network.message;
