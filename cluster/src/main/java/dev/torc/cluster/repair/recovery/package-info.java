/**
 * Catching up: a replica that may have lost acknowledged writes gets them back from the other replicas. Until then its
 * answers do not count towards a quorum.
 *
 * <p>
 * Start with {@link dev.torc.cluster.repair.recovery.CatchUp}, which decides what to work on. {@code Sources} says
 * which replicas must answer, and {@code Proof} when they hold all acknowledged writes. {@code Copying} brings the
 * records.
 */
package dev.torc.cluster.repair.recovery;
