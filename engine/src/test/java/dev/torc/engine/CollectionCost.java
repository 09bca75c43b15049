package dev.torc.engine;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.Format;
import dev.torc.cluster.storage.element.Selected;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.database.Database;
import dev.torc.protocol.collection.ValueType;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Prints the CPU time of a shard's thread for reads and writes of collections. It is a measurement and no test. Its
 * arguments are an empty directory and the size of the large collections.
 */
public final class CollectionCost {
  private static final Key KEY = Batches.key("small");

  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
  private final Batches batches;
  private final int size;

  private CollectionCost(Batches batches, int size) {
    this.batches = batches;
    this.size = size;
  }

  public static void main(String[] arguments) {
    var config = EngineConfig.of(Path.of(arguments[0]), 1L << 30).withShards(1);
    try (var database = Database.open(config, Scratch.host(Scratch.BOOT, 1))) {
      database.onFormat(Format.CURRENT);
      var cost = new CollectionCost(new Batches(Scratch.store(database, 1)), Integer.parseInt(arguments[1]));
      cost.small();
      cost.large(ValueType.LIST);
      cost.large(ValueType.SET);
    }
  }

  private void small() {
    batches.add(KEY, ValueType.HASH, 0, 10);
    measure("summary", 300_000, i -> batches.look(KEY, Selected.NONE));
    measure("page of 10", 100_000, i -> batches.look(KEY, new Selected.Page(ValueType.HASH, 0, 100)));
    measure("overwrite of 1", 50_000, i -> batches.add(KEY, ValueType.HASH, 0, 1));
    measure("new hash of 10, and its deletion", 10_000, i -> {
      batches.add(Batches.key("job:" + i), ValueType.HASH, 0, 10);
      batches.delete(Batches.key("job:" + i));
    });
    queue(Batches.key("queue"), 0, 10);
  }

  private void queue(Key key, long first, long length) {
    batches.add(key, ValueType.LIST, first + length - 10, first + length);
    measure("push, read and pop at a length of " + length, 10_000, i -> {
      batches.add(key, ValueType.LIST, first + length + i, first + length + i + 1);
      batches.look(key, Batches.range(ValueType.LIST, false, 0, 1));
      batches.remove(key, ValueType.LIST, first + i, first + i + 1);
    });
  }

  private void large(ValueType type) {
    var key = Batches.key(type.word());
    var page = new Selected.Page(type, 0, 100);
    measure(type.word() + ": 1,000 new elements", size / 2_000,
        i -> batches.add(key, type, 1_000L * i, 1_000L * i + 1_000));
    if (type == ValueType.LIST) {
      for (int times : new int[] {1, 100}) {
        measure("skip 40,000", times, i -> batches.look(key, Batches.range(type, false, 40_000, 1)));
        measure("skip 40,000 from the end", times, i -> batches.look(key, Batches.range(type, true, 40_000, 1)));
      }
      queue(key, 0, size);
    }
    long end = type == ValueType.LIST ? size + 20_000 : size;
    for (long left : new long[] {1_000, 100}) {
      batches.remove(key, type, left == 100 ? end - 1_000 : 0, end - left);
      for (int times : new int[] {1, 100, 100}) {
        measure("first 100 of the last " + left, times,
            i -> batches.look(key, type == ValueType.LIST ? Batches.range(type, false, 0, 100) : page));
      }
    }
    var other = Batches.key("deleted " + type.word());
    batches.add(other, type, 0, size / 10);
    batches.delete(other);
    measure("drop of " + size / 10, 1, i -> batches.sweep());
  }

  /** A single call is measured cold. Others are warmed up as often as they are measured. */
  private void measure(String what, int times, IntConsumer work) {
    int warm = times == 1 ? 0 : times;
    IntStream.range(0, warm).forEach(work);
    long from = threads.getCurrentThreadCpuTime();
    IntStream.range(warm, warm + times).forEach(work);
    System.out.printf(Locale.ROOT, "%12.2f us  %s%n", (threads.getCurrentThreadCpuTime() - from) / 1e3 / times, what);
  }
}
