/**
 * The commit protocol of ordered commands. An executor ({@code ordered}) runs requests on copies of keys
 * ({@code execution}), and sends a {@code batch} to the {@code ledger} of each replica. If the executor is lost, the
 * replicas reach the {@code decision} without it.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.storage.BatchStep}, which lists the messages. It and its answers are cases of the
 * sealed storage port, so Java requires them in that package.
 */
package dev.torc.cluster.commit;
