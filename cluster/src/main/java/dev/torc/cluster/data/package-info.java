/**
 * What a replica holds, and where: keys, their versions, the ring, and the port to its store. All other groups build on
 * this one.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.data.version.StoredRecord}, {@link dev.torc.cluster.data.storage.StoreStep},
 * {@link dev.torc.cluster.data.ring.Ring}.
 */
package dev.torc.cluster.data;
