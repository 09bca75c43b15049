/**
 * Reads of one key at a level, reads with a bound on staleness, and the report of what each replica holds.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.quorum.read.ReadCoordination}.
 */
package dev.torc.cluster.quorum.read;
