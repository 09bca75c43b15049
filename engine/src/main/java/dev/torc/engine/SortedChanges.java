package dev.torc.engine;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.cluster.restore.KeyCopies;
import dev.torc.cluster.restore.Replay;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.files.NativeLibrary;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.TableCursor;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteWriter;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import org.rocksdb.CompressionType;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * The changes of a replay in a temporary database, sorted by key and time. Several threads may add changes, and then a
 * {@link BackupReader} merges them with the copies of a backup. The memory does not depend on their number.
 *
 * <p>
 * An entry's name is the {@link DiskKey}, two zeros, the time, and a hash of the record. So the replicas' rows of one
 * change share an entry. Each zero of the key is followed by 0xff, which keeps the order of the keys.
 */
public final class SortedChanges implements AutoCloseable {
  private static final long BUFFER_BYTES = 32 << 20;
  private static final int MAX_OPEN_FILES = 256;
  private static final int SUFFIX_BYTES = 2 * Long.BYTES;

  private final Path directory;
  private final Options options;
  private final WriteOptions writes;
  private final ReadOptions reads;
  private final RocksDB db;
  /** For {@link #replay}; null before its first call. */
  private TableCursor lookup;

  /** @param directory is new */
  public SortedChanges(Path directory) {
    NativeLibrary.load(directory);
    this.directory = directory;
    options = new Options().setCreateIfMissing(true).setErrorIfExists(true).setWriteBufferSize(BUFFER_BYTES)
        .setMaxOpenFiles(MAX_OPEN_FILES).setCompressionType(CompressionType.LZ4_COMPRESSION)
        .setAvoidFlushDuringShutdown(true);
    try {
      db = RocksDB.open(options, directory.toString());
    } catch (RocksDBException failed) {
      options.close();
      throw failure(failed);
    }
    writes = new WriteOptions().setDisableWAL(true);
    reads = new ReadOptions();
  }

  /** @param change may have elements */
  public void add(Key key, StoredRecord change, long timeMillis) {
    try (var batch = new WriteBatch()) {
      Replay.split(key, change, (part, record) -> {
        var value = RecordCodec.encode(record);
        try {
          batch.put(prefixOf(part).i64(timeMillis).i64(Key.hash(Bytes.of(value))).toArray(), value);
        } catch (RocksDBException failed) {
          throw failure(failed);
        }
      });
      db.write(writes, batch);
    } catch (RocksDBException failed) {
      throw failure(failed);
    }
  }

  private static ByteWriter prefixOf(Key key) {
    var disk = DiskKey.of(key);
    var out = new ByteWriter(disk.length + 8 + SUFFIX_BYTES);
    for (byte b : disk) {
      out.u8(b & 0xff);
      if (b == 0) {
        out.u8(0xff);
      }
    }
    return out.u8(0).u8(0);
  }

  private static byte[] diskKeyOf(byte[] name) {
    var disk = new byte[name.length];
    int length = 0;
    for (int i = 0; i < name.length - SUFFIX_BYTES - 2; i += name[i] == 0 ? 2 : 1) {
      disk[length++] = name[i];
    }
    return Arrays.copyOf(disk, length);
  }

  /** The different changes of keys. Those of their elements do not count. */
  public long count() {
    long count = 0;
    try (var entries = iterate()) {
      for (entries.seekToFirst(); entries.isValid(); entries.next()) {
        count += DiskKey.parse(diskKeyOf(entries.key()), 0).isElement() ? 0 : 1;
      }
    } catch (RocksDBException failed) {
      throw failure(failed);
    }
    return count;
  }

  private TableCursor iterate() {
    return new TableCursor(db, db.getDefaultColumnFamily(), reads);
  }

  /** Passes the changes of one key. */
  void replay(Key key, KeyCopies into) {
    lookup = lookup == null ? iterate() : lookup;
    seek(lookup, prefixOf(key).toArray());
    replay(lookup, key, into);
  }

  private void seek(TableCursor entries, byte[] name) {
    try {
      entries.seek(name);
    } catch (RocksDBException failed) {
      throw failure(failed);
    }
  }

  private void replay(TableCursor entries, Key key, KeyCopies into) {
    var prefix = prefixOf(key).toArray();
    try {
      for (; entries.isValid() && entries.keyHas(0, prefix); entries.next()) {
        into.replay(key, RecordCodec.decode(entries.value()), ByteBuffer.wrap(entries.key()).getLong(prefix.length));
      }
    } catch (RocksDBException failed) {
      throw failure(failed);
    }
  }

  /** Passes all keys in their order on disk. */
  final class Cursor implements AutoCloseable {
    private final TableCursor entries = iterate();
    private byte[] key;

    Cursor() {
      seek(entries, new byte[0]);
      readKey();
    }

    private void readKey() {
      key = entries.isValid() ? diskKeyOf(entries.key()) : null;
    }

    /** As on disk; null at the end. */
    byte[] key() {
      return key;
    }

    /** Passes the changes of the present key, and moves to the next one. */
    void replay(Key present, KeyCopies into) {
      SortedChanges.this.replay(entries, present, into);
      readKey();
    }

    @Override
    public void close() {
      entries.close();
    }
  }

  private EngineException failure(RocksDBException failed) {
    return new EngineException("the changes cannot be sorted in " + directory + ": " + EngineException.line(failed),
        failed);
  }

  @Override
  public void close() {
    try (options; db; writes; reads) {
      if (lookup != null) {
        lookup.close();
      }
    }
  }
}
