/**
 * Completes what the releases of formats 1 to 3 have left. Formats 1 and 2 decided each strong operation by CASPaxos,
 * so a write may be in the states of a key's acceptors and not in its records. This package brings such writes to the
 * records, and restores the strings that a wrong clock has ended. No request imports it.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.repair.migration.FormerState},
 * {@link dev.torc.cluster.repair.migration.Migration}.
 */
package dev.torc.cluster.repair.migration;
