/**
 * The storage of a replica on RocksDB. An event loop hands a {@link dev.torc.engine.StepBatch} to a shard, and one
 * thread of that shard reads, changes and commits its records. The packages below it follow the data: {@code config},
 * {@code files}, {@code table}, {@code slot}, {@code migration}, {@code database}, {@code scan} and {@code store}; each
 * imports only those named before it.
 *
 * <p>
 * Read first: {@link dev.torc.engine.RocksEngine}, {@link dev.torc.engine.StorageShard}.
 */
package dev.torc.engine;
