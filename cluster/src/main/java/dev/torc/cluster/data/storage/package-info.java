/**
 * The port to a replica's storage: what a store can be asked, and what it answers. Each step is data with its own pure
 * code, so the RocksDB store and the simulated store run the same code.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.data.storage.StoreStep}, {@link dev.torc.cluster.data.storage.ReplicaStore}.
 */
package dev.torc.cluster.data.storage;
