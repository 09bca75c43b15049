/**
 * What all binary forms are built from: numbers and strings with checked bounds, and the frames that send many messages
 * over one connection.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.wire.bytes.ByteReader}, {@link dev.torc.cluster.wire.bytes.FrameQueue}.
 */
package dev.torc.cluster.wire.bytes;
