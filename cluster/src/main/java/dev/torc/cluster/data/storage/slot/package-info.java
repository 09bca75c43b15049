/**
 * What a store holds and answers about whole slots: whether they are complete, their trees of hashes, and the place of
 * a scan.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.data.storage.slot.Wholeness},
 * {@link dev.torc.cluster.data.storage.slot.TreeNodes}.
 */
package dev.torc.cluster.data.storage.slot;
