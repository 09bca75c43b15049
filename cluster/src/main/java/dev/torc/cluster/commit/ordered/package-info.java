/**
 * Ordered commands, from the client's node to their commit. {@link dev.torc.cluster.commit.ordered.OrderedCoordination}
 * sends a request to its executor. The {@link dev.torc.cluster.commit.ordered.Executor} runs it with others, and
 * {@code CommitCoordination} commits their writes as one batch.
 */
package dev.torc.cluster.commit.ordered;
