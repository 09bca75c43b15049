/**
 * The background work that makes replicas equal and complete, and removes what is left of deleted keys. These packages
 * do not know each other.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.repair.hint.HintedHandoff}, {@link dev.torc.cluster.repair.recovery.CatchUp}.
 */
package dev.torc.cluster.repair;
