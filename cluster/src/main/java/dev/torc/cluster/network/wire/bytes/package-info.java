/**
 * The frames that send many messages over one connection, and bytes as a text for clients.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.network.wire.bytes.FrameQueue}.
 */
package dev.torc.cluster.network.wire.bytes;
