package dev.torc.commands.run;

import dev.torc.protocol.resp.RespVersion;
import java.util.function.IntConsumer;
import java.util.random.RandomGenerator;

/**
 * What a command depends on, beside its words and the keys. The same input gives the same result.
 *
 * @param database the selected one
 * @param isInScript whether a script gets the reply
 * @param version of the reply. It matters only if the replies of the two versions differ in more than their types
 * @param hasFormatSeven whether each member of the cluster has that format
 * @param onStore gets the number of elements before the command replaces a key by them. It may wait for memory
 */
public record CommandInput(int database, long nowMillis, RandomGenerator random, boolean isInScript,
    RespVersion version, boolean hasFormatSeven, Segmentation segmentation, IntConsumer onStore) {
  /** For a keyspace outside of a cluster. The command gives no string segments. */
  public CommandInput(int database, long nowMillis, RandomGenerator random, boolean isInScript) {
    this(database, nowMillis, random, isInScript, RespVersion.RESP2, true, Segmentation.NEVER, elements -> {});
  }

  /** Refuses what a member of format 6 could not execute or read. */
  public void needFormatSeven() {
    CommandError.unlessWithinLimit(hasFormatSeven,
        "ERR the command needs format 7, and a member of the cluster has an older release; complete the upgrade");
  }
}
