/**
 * What a store holds and answers about the elements of a collection: selections, counts and checksums.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.data.storage.element.Selected},
 * {@link dev.torc.cluster.data.storage.element.Summary}.
 */
package dev.torc.cluster.data.storage.element;
