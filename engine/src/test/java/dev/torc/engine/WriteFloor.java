package dev.torc.engine;

import com.sun.management.OperatingSystemMXBean;
import dev.torc.cluster.key.Key;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.WriteSync;
import dev.torc.engine.files.DirectoryTree;
import dev.torc.engine.files.NativeLibrary;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.Bytes;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;

/**
 * Measures what a write costs in RocksDB alone, with the options of a node: the CPU of the whole process, with flushes
 * and compactions. No SET can cost less. The second figure is that of another design. There a write only goes to the
 * log, and the changed keys enter the memtable later, sorted and each once.
 *
 * <p>
 * It is not a test, and is started by hand. The arguments are a directory, the number of keys, and the bytes of a
 * value.
 */
final class WriteFloor {
  private static final int BATCH = 400;
  private static final int ROUNDS = 3;
  private static final int RECORD_BYTES = 22;
  private static final long MEMTABLE_BYTES = 64 << 20;

  private final Tables tables;
  private final byte[][] keys;
  private final byte[] value;
  private final WriteBatch batch;
  private final SplittableRandom random = new SplittableRandom(7);
  /** The number of writes that fill one memtable of the records. */
  private final int writes;

  private WriteFloor(Tables tables, WriteBatch batch, int keys, int valueBytes) {
    this.tables = tables;
    this.batch = batch;
    this.keys = IntStream.range(0, keys).mapToObj(i -> DiskKey.of(Key.of(Bytes.of(String.format("key:%012d", i)))))
        .sorted(Arrays::compareUnsigned).toArray(byte[][]::new);
    this.value = new byte[RECORD_BYTES + valueBytes];
    this.writes = (int) (MEMTABLE_BYTES / 2 / (this.keys[0].length + value.length));
  }

  public static void main(String[] arguments) throws Exception {
    var directory = Files.createTempDirectory(Path.of(arguments[0]), "floor");
    NativeLibrary.load(directory);
    var config = new EngineConfig(directory, 1, 256L << 20, MEMTABLE_BYTES, 0, WriteSync.EVERYSEC, 65_536, 64 << 20,
        5_000, 0);
    try (var tables = Tables.open(directory.resolve(Tables.DIRECTORY), config); var batch = new WriteBatch()) {
      var floor = new WriteFloor(tables, batch, Integer.parseInt(arguments[1]), Integer.parseInt(arguments[2]));
      for (int round = 0; round < ROUNDS; round++) {
        System.out.printf(Locale.ROOT, "log and memtable %.2f us, log first %.2f us%n", floor.micros(false),
            floor.micros(true));
      }
    } finally {
      DirectoryTree.delete(directory);
    }
  }

  /** Fills the memtable so often that a compaction is part of it. */
  private double micros(boolean isLogFirst) throws RocksDBException {
    var process = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    long before = process.getProcessCpuTime();
    int memtables = 8;
    for (int i = 0; i < memtables; i++) {
      fillMemtable(isLogFirst);
    }
    return (process.getProcessCpuTime() - before) / 1e3 / memtables / writes;
  }

  private void fillMemtable(boolean isLogFirst) throws RocksDBException {
    var changed = new BitSet();
    for (int i = 1; i <= writes; i++) {
      int key = random.nextInt(keys.length);
      if (isLogFirst) {
        batch.putLogData(value);
        changed.set(key);
      } else {
        tables.put(batch, Table.RECORDS, keys[key], value);
      }
      commitIfFull(i);
    }
    int count = 0;
    for (int key = changed.nextSetBit(0); key >= 0; key = changed.nextSetBit(key + 1)) {
      tables.put(batch, Table.RECORDS, keys[key], value);
      commitIfFull(++count);
    }
  }

  private void commitIfFull(int count) throws RocksDBException {
    if (count % BATCH == 0) {
      while (!isTaken()) {
        LockSupport.parkNanos(1_000_000);
      }
      batch.clear();
    }
  }

  /** False while flushes or compactions are behind. */
  private boolean isTaken() throws RocksDBException {
    try {
      tables.write(batch);
      return true;
    } catch (RocksDBException refused) {
      if (refused.getStatus() == null || refused.getStatus().getCode() != Status.Code.Incomplete) {
        throw refused;
      }
      return false;
    }
  }
}
