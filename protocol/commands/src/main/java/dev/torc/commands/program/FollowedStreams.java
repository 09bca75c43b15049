package dev.torc.commands.program;

import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.run.CommandError;
import dev.torc.commands.run.CommandRun;
import dev.torc.commands.run.KeyspaceEvent;
import dev.torc.commands.stream.AddedEntries;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Collects what the programs of one request add to the streams that clients of other nodes wait for. */
final class FollowedStreams {
  /** Replicas keep the results of a request only up to twice this size. */
  private static final long MAX_BYTES = 512 << 10;

  private final Set<KeyName> followed;
  /** How many entries the running program has added. */
  private final Map<KeyName, Integer> added = new LinkedHashMap<>(0);
  private long roomBytes = MAX_BYTES;

  FollowedStreams(List<KeyName> followed) {
    this.followed = new LinkedHashSet<>(followed);
  }

  void onEvent(KeyspaceEvent event) {
    if (!followed.isEmpty() && event.name().equals("xadd") && followed.contains(event.key())) {
      added.merge(event.key(), 1, Integer::sum);
    }
  }

  /**
   * Reads the entries at the end of a program. As in Redis, a reader gets none that the same program has removed.
   *
   * @param writtenBytes by the program
   */
  List<AddedEntries> take(long writtenBytes, Supplier<CommandRun> run) {
    if (added.isEmpty()) {
      return List.of();
    }
    var taken = new ArrayList<AddedEntries>();
    if (writtenBytes <= roomBytes) {
      added.forEach((key, count) -> last(count, key, run.get()).ifPresent(entries -> {
        roomBytes -= entries.bytes();
        taken.add(entries);
      }));
    }
    added.clear();
    return taken;
  }

  private Optional<AddedEntries> last(int count, KeyName key, CommandRun run) {
    try {
      return AddedEntries.last(count, key, run).filter(entries -> entries.bytes() <= roomBytes);
    } catch (CommandError tooLarge) {
      return Optional.empty();
    }
  }
}
