package dev.torc.engine.slot;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.MigrationStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.engine.table.Tables;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * The keys that may have a write outside their record, in the state of an acceptor. Such a key is <em>open</em>. Shards
 * know the migration only by this port.
 */
public interface UnsettledKeys {
  /** Whether the table has no state. Any thread may ask. */
  boolean isEmpty();

  /** Whether no key is open. Any thread may ask. */
  boolean isFinished();

  /** Called by each shard before its first step on an opening of the database. */
  void load(Tables tables) throws RocksDBException;

  /** Whether the key, or an element of it, is open or may be. */
  boolean isOpen(Key key, Tables tables);

  StoreAnswer perform(MigrationStep step, Tables tables);

  /** Takes over a state of a database that was set aside. */
  void add(Key key, byte[] state, Tables tables) throws RocksDBException;

  /** Adds to the batch that a slot has no states, because this node holds it anew. */
  void deleteSlot(int slot, Tables tables, WriteBatch batch) throws RocksDBException;
}
