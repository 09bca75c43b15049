/**
 * The binary form of the messages between nodes, with the storage steps and requests that they carry. All forms have a
 * version, and all reads check their bounds.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.network.wire.PeerCodec}, {@link dev.torc.cluster.network.wire.StepCodec}.
 */
package dev.torc.cluster.network.wire;
