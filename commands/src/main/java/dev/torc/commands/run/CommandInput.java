package dev.torc.commands.run;

import java.util.random.RandomGenerator;

/**
 * What a command depends on, beside its words and the keys. The same input gives the same result.
 *
 * @param database the selected one
 * @param isInScript whether a script gets the reply
 */
public record CommandInput(int database, long nowMillis, RandomGenerator random, boolean isInScript,
    Segmentation segmentation) {

  /** For a command that gives no string segments. */
  public CommandInput(int database, long nowMillis, RandomGenerator random, boolean isInScript) {
    this(database, nowMillis, random, isInScript, Segmentation.NEVER);
  }
}
