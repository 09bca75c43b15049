/**
 * What the nodes exchange to commit ordered commands. An executor does the {@link dev.torc.cluster.data.batch.Work} of
 * many requests, and sends what they have read and written to the replicas as one
 * {@link dev.torc.cluster.data.batch.Batch}.
 */
package dev.torc.cluster.data.batch;
