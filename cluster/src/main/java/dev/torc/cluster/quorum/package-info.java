/**
 * The operations on quorums of replicas. The package {@code commit} builds on them, and {@code node} runs both.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.quorum.operation.Coordination}.
 */
package dev.torc.cluster.quorum;
