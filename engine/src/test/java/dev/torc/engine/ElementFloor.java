package dev.torc.engine;

import com.sun.management.OperatingSystemMXBean;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.version.Element;
import dev.torc.cluster.version.ItemName;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.WriteSync;
import dev.torc.engine.files.DirectoryTree;
import dev.torc.engine.files.NativeLibrary;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.OrderKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.ListCommand.Side;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Measures what the rows of a list's item cost in RocksDB alone, with the options of a node: the CPU of the whole
 * process, with a flush at the end. No replica can store or remove an element for less.
 *
 * <p>
 * It is not a test, and is started by hand. The arguments are a directory and the number of items.
 */
final class ElementFloor {
  private static final int BATCH = 1_000;
  private static final byte[] RECORD = new byte[38];
  private static final int TOMBSTONE_BYTES = 21;
  private static final byte[] ENTRY = new byte[33];

  private record Item(byte[] record, byte[] entry) {}

  private interface Rows {
    void add(Item item) throws RocksDBException;
  }

  private final Tables tables;
  private final WriteBatch batch;

  private ElementFloor(Tables tables, WriteBatch batch) {
    this.tables = tables;
    this.batch = batch;
  }

  public static void main(String[] arguments) throws Exception {
    var directory = Files.createTempDirectory(Path.of(arguments[0]), "floor");
    NativeLibrary.load(directory);
    var config = new EngineConfig(directory, 1, 256L << 20, 64 << 20, 0, WriteSync.EVERYSEC, 65_536, 64 << 20, 5_000,
        0);
    try (var tables = Tables.open(directory.resolve(Tables.DIRECTORY), config); var batch = new WriteBatch()) {
      new ElementFloor(tables, batch).run(Integer.parseInt(arguments[1]));
    } finally {
      DirectoryTree.delete(directory);
    }
  }

  private void run(int count) throws RocksDBException {
    Rows store = item -> {
      tables.put(batch, Table.RECORDS, item.record, RECORD);
      tables.put(batch, Table.ORDER, item.entry, ENTRY);
    };
    var removed = items("removed", count);
    var dropped = items("dropped", count);
    measure("store, while Java compiles", removed, store);
    measure("store: the record, the index", dropped, store);
    measure("remove: a read, the tombstone, its entry for the reaper, the index", removed, item -> {
      tables.put(batch, Table.RECORDS, item.record, Arrays.copyOf(tables.record(item.record), TOMBSTONE_BYTES));
      tables.put(batch, Table.LEFTOVERS, item.record, new byte[Long.BYTES]);
      tables.delete(batch, Table.ORDER, item.entry);
    });
    measure("drop in the order of the records: the record, the index",
        dropped.stream().sorted(Comparator.comparing(Item::record, Arrays::compareUnsigned)).toList(), item -> {
          tables.delete(batch, Table.RECORDS, item.record);
          tables.delete(batch, Table.ORDER, item.entry);
        });
  }

  private static List<Item> items(String name, int count) {
    var key = Key.of(Bytes.of(name));
    var head = OrderKey.ofCollection(key, ValueType.LIST);
    return IntStream.range(0, count).mapToObj(i -> ItemName.pushed(Side.RIGHT, i, 0, 0))
        .map(item -> new Item(DiskKey.of(key.element(Element.id(ValueType.LIST, item))), OrderKey.of(head, item)))
        .toList();
  }

  private void measure(String what, List<Item> items, Rows rows) throws RocksDBException {
    var process = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    long before = process.getProcessCpuTime();
    for (int from = 0; from < items.size(); from += BATCH) {
      for (var item : items.subList(from, Math.min(items.size(), from + BATCH))) {
        rows.add(item);
      }
      tables.writeSynced(batch);
      batch.clear();
    }
    tables.flush();
    System.out.printf(Locale.ROOT, "%.2f us to %s%n", (process.getProcessCpuTime() - before) / 1e3 / items.size(),
        what);
  }
}
