/**
 * Completes what the releases of formats 1 and 2 have left. They decided each strong operation by CASPaxos, so a write
 * may be in the states of a key's acceptors and not in its records. This package reads these states, brings such writes
 * to the records, and drops the states.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.migration.FormerState}, {@link dev.torc.cluster.migration.Migration}.
 */
package dev.torc.cluster.migration;
