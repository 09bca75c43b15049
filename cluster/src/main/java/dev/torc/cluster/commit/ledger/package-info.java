/**
 * A replica's side of the commit protocol: its votes, its locks, and the outcomes that it keeps. Read
 * {@link dev.torc.cluster.commit.ledger.Ledger} first. {@link dev.torc.cluster.commit.ledger.KeyLocks} is what plain
 * reads and writes see of it.
 */
package dev.torc.cluster.commit.ledger;
