package dev.torc.compat.memory;

import dev.torc.cluster.environment.TestSize;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/** The sizes of heap and data. In both sizes, the values of one shape do not fit into the heap of a node. */
final class Scale {
  static final long SEED = Long.getLong("memory.seed", 1);
  /** The large values of one shape. */
  static final int VALUES = Integer.getInteger("memory.values", TestSize.of(96, 27));
  /** The full size leaves a few bytes below {@code client.max-bulk}, for APPEND. */
  static final int VALUE_BYTES = Integer.getInteger("memory.bytes", TestSize.of(1 << 20, (10 << 20) - 16));
  /** With the default, the budget for commands would take a third of the small heap. */
  static final String MAX_BULK = TestSize.of("2MiB", "10MiB");
  /** The heap of the short size. The budgets of a node follow from its heap. */
  static final List<String> SMALL_HEAP = List.of("-Xms96m", "-Xmx96m", "-Xmn18m");
  /** The most live heap after a full collection, for work that needs no value. The full size has only its heap. */
  static final int MAX_HELD_MIB = TestSize.of(64, Integer.MAX_VALUE);

  private static final String NOISE = noise();

  private Scale() {}

  /** A value that cannot be compressed. The values sort by their index. */
  static String value(int index) {
    return String.format(Locale.ROOT, "%04d", index) + NOISE;
  }

  private static String noise() {
    var bytes = new byte[VALUE_BYTES - 4];
    new SplittableRandom(SEED).nextBytes(bytes);
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
