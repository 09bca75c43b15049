/**
 * The column families of the database: their names, their keys, and the options of RocksDB. All reads and writes of the
 * engine pass through {@link dev.torc.engine.table.Tables}, the handle of one opening.
 *
 * <p>
 * Read first: {@link dev.torc.engine.table.Table}, {@link dev.torc.engine.table.DiskKey},
 * {@link dev.torc.engine.table.Journal}.
 */
package dev.torc.engine.table;
