/**
 * Delivery of hints: writes that this node holds for replicas that could not be reached. A hint is dropped only when
 * its owner or another replica has it on disk.
 *
 * <p>
 * Start with {@link dev.torc.cluster.repair.hint.HintedHandoff}. {@link dev.torc.cluster.repair.hint.Delivery} sends
 * the hints of one owner, and {@link dev.torc.cluster.repair.hint.Bounds} moves old ones to other replicas.
 */
package dev.torc.cluster.repair.hint;
