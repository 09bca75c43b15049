/**
 * Recognises a data directory that is not the latest of its node: an older copy, or a former disk. Its records could
 * bring deleted keys back, and it lacks what the node has acknowledged since.
 *
 * <p>
 * Start with {@link dev.torc.cluster.membership.copies.DiskVerdict}.
 * {@link dev.torc.cluster.membership.copies.DiskWatch} gives the peers what it needs.
 */
package dev.torc.cluster.membership.copies;
