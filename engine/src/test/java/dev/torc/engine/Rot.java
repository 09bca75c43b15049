package dev.torc.engine;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.engine.database.Database;
import dev.torc.engine.store.RocksReplicaStore;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.engine.table.Tuning;
import dev.torc.protocol.Bytes;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Damages the files of a closed database, like a disk that changes data by itself. */
public final class Rot {
  public static final int KEYS = 3_000;
  public static final int READ_AT_ONCE = 100;

  private Rot() {}

  /**
   * Writes the keys {@code k0}, {@code k1} and so on, and closes the database.
   *
   * @return the values
   */
  public static String[] fill(Path directory) {
    var random = new SplittableRandom(5);
    var values = new String[KEYS];
    try (var database = Scratch.database(directory, Scratch.BOOT)) {
      var store = Scratch.store(database, 1);
      for (int i = 0; i < KEYS; i++) {
        values[i] = Long.toHexString(random.nextLong()) + Long.toHexString(random.nextLong());
        Scratch.write(store, "k" + i, values[i]);
      }
    }
    return values;
  }

  public static void readEverything(RocksReplicaStore store) {
    for (int i = 0; i < KEYS; i++) {
      Scratch.one(store, Scratch.fetch("k" + i));
    }
  }

  public static void readAll(RocksReplicaStore store) {
    while (store.readOn(READ_AT_ONCE)) {
    }
  }

  /** What the operator's command does at one store. */
  public static void acceptLoss(Database database, RocksReplicaStore store) {
    Scratch.one(store, new SlotStep.AcceptLoss(SlotRange.ALL));
    readAll(store);
    database.onSecond();
  }

  /** What the catching up does last. */
  public static void complete(Database database, RocksReplicaStore store) {
    store.perform(IntStream.range(0, Slot.COUNT)
        .<StoreStep>mapToObj(slot -> new SlotStep.Complete(slot, database.book().wholeness(slot).since(), true))
        .toList(), Scratch.NOW);
    database.onSecond();
  }

  public static int slot(String key) {
    return Key.of(Bytes.of(key)).slot();
  }

  /** Compacts all tables to the last level. */
  public static void compact(Path directory) throws RocksDBException {
    try (var opened = new Opened(directory)) {
      for (var handle : opened.handles) {
        opened.db.compactRange(handle);
      }
    }
  }

  /**
   * Damages one block in the middle of the table's largest file.
   *
   * @return the level of that file
   */
  public static int damage(Path directory, Table table) throws RocksDBException, IOException {
    return damage(directory, table, 3);
  }

  /** Damages the first block of the table's largest file. */
  public static void damageFirst(Path directory, Table table) throws RocksDBException, IOException {
    damage(directory, table, Integer.MAX_VALUE);
  }

  private static int damage(Path directory, Table table, int part) throws RocksDBException, IOException {
    LiveFileMetaData file;
    try (var opened = new Opened(directory)) {
      file = opened.largest(table);
    }
    try (var bytes = new RandomAccessFile(file.path() + file.fileName(), "rw")) {
      long place = bytes.length() / part;
      bytes.seek(place);
      int before = bytes.read();
      bytes.seek(place);
      bytes.write(~before);
    }
    return file.level();
  }

  private static final class Opened implements AutoCloseable {
    private final Tuning tuning;
    private final List<ColumnFamilyHandle> handles = new ArrayList<>();
    private final RocksDB db;

    private Opened(Path directory) throws RocksDBException {
      tuning = new Tuning(Scratch.config(directory));
      var tables = directory.resolve(Tables.DIRECTORY);
      db = RocksDB.open(tuning.options(), tables.toString(), tuning.families(Tuning.tables(tables)), handles);
    }

    private LiveFileMetaData largest(Table table) {
      LiveFileMetaData largest = null;
      for (var file : db.getLiveFilesMetaData()) {
        boolean isIts = new String(file.columnFamilyName(), StandardCharsets.UTF_8)
            .equals(new String(table.familyName(), StandardCharsets.UTF_8));
        if (isIts && (largest == null || file.size() > largest.size())) {
          largest = file;
        }
      }
      return largest;
    }

    @Override
    public void close() {
      handles.forEach(ColumnFamilyHandle::close);
      db.close();
      tuning.close();
    }
  }
}
