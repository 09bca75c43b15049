/**
 * Makes the replicas of one key equal while requests wait, with all elements of a collection.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.quorum.repair.RepairCoordination}.
 */
package dev.torc.cluster.quorum.repair;
