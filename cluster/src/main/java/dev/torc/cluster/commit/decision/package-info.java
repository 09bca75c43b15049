/**
 * What a replica does for batches without their executor. {@link dev.torc.cluster.commit.decision.LedgerWatch} starts a
 * {@code Recovery} for each lock that is overdue, and has old outcomes forgotten.
 */
package dev.torc.cluster.commit.decision;
