/**
 * What nodes send to each other: the messages as values, their binary forms, and what a node knows of its links.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.network.message.PeerMessage}, {@link dev.torc.cluster.network.wire.PeerCodec}.
 */
package dev.torc.cluster.network;
