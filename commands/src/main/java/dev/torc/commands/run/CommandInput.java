package dev.torc.commands.run;

import java.util.function.IntConsumer;
import java.util.random.RandomGenerator;

/**
 * What a command depends on, beside its words and the keys. The same input gives the same result.
 *
 * @param database the selected one
 * @param isInScript whether a script gets the reply
 * @param onStore gets the number of elements before the command replaces a key by them. It may wait for memory
 */
public record CommandInput(int database, long nowMillis, RandomGenerator random, boolean isInScript,
    Segmentation segmentation, IntConsumer onStore) {
  /** For a command that gives no string segments. */
  public CommandInput(int database, long nowMillis, RandomGenerator random, boolean isInScript) {
    this(database, nowMillis, random, isInScript, Segmentation.NEVER, elements -> {});
  }
}
