/**
 * Writes of one key. A write asks its replicas first, is stamped once, and is then replicated. The package also finds
 * out how many replicas hold a write.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.quorum.write.WriteCoordination},
 * {@link dev.torc.cluster.quorum.write.WriteQueue}.
 */
package dev.torc.cluster.quorum.write;
