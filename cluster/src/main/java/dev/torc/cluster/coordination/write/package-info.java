/**
 * Writes of one key. Each dot has an actor of a replica, so other nodes borrow a dot or an actor, or else forward the
 * write. The package also finds out how many replicas hold a write.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.coordination.write.WriteCoordination},
 * {@link dev.torc.cluster.coordination.write.BorrowedWrites}.
 */
package dev.torc.cluster.coordination.write;
