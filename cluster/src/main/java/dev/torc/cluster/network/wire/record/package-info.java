/**
 * The binary form of records and their versions, on disk and between nodes, and the text form of a context for clients.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.network.wire.record.RecordCodec},
 * {@link dev.torc.cluster.network.wire.record.ContextText}.
 */
package dev.torc.cluster.network.wire.record;
