package dev.torc.script;

import dev.torc.protocol.Bytes;
import java.util.List;

/**
 * What a run depends on, besides the replies of its commands. The same input gives the same run.
 *
 * @param seed the first state of {@code math.random}
 * @param memoryBytes the limit of all values that the script can reach at the same time
 */
public record ScriptInput(List<Bytes> keys, List<Bytes> arguments, long seed, long memoryBytes) {
  /** For a run whose random numbers need not differ from those of others. */
  public static final int FIRST_SEED = 0x1234_ABCD;

  public static final long MAX_MEMORY_BYTES = 1 << 30;
  private static final long LEAST_MEMORY = 1 << 16;

  public ScriptInput {
    if (memoryBytes < LEAST_MEMORY || memoryBytes > MAX_MEMORY_BYTES) {
      throw new IllegalArgumentException("the memory of a script is " + memoryBytes + " bytes; it must be from "
          + LEAST_MEMORY + " to " + MAX_MEMORY_BYTES);
    }
  }
}
