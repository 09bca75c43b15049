/**
 * What a backup of several nodes holds of each key. The copies of the nodes were taken at slightly different moments.
 * They are combined as a coordinator would do it, and logged changes bring them to a later moment.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.restore.KeyCopies}, {@link dev.torc.cluster.restore.RestoredRecords},
 * {@link dev.torc.cluster.restore.Coverage}.
 */
package dev.torc.cluster.restore;
