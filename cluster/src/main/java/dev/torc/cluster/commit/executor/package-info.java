/**
 * An ordered request at its executor. The executor runs it with others, and has the replicas vote on their writes as
 * one batch. After a refusal, the request runs again.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.commit.executor.Executor},
 * {@link dev.torc.cluster.commit.executor.CommitCoordination}.
 */
package dev.torc.cluster.commit.executor;
