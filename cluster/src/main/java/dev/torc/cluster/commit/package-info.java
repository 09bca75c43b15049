/**
 * The commit protocol of ordered commands. An {@code ordered} request takes its {@code route} to an {@code executor}.
 * The executor runs it on copies of keys ({@code execution}), and sends a batch to the {@code ledger} of each replica.
 * The reply waits for its {@code level}. If the executor is lost, the replicas reach the {@code decision} without it.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.data.storage.BatchStep}, which lists the messages. It and its answers are cases
 * of the sealed storage port, so Java requires them in that package.
 */
package dev.torc.cluster.commit;
