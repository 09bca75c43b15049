package dev.torc.cli.transfer.context;

import dev.torc.cluster.data.key.Key;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.resp.QuotedWord;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.transfer.UnfinishedImports;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The keys of the source that an import takes. It never takes the keys in which an import keeps its progress.
 *
 * @param databases empty for all
 * @param patterns of which a name must match one; empty for all names
 */
public record KeySelection(List<Integer> databases, List<Glob> patterns, boolean takesLibraries) {
  public static KeySelection of(List<String> databases, List<String> patterns) {
    for (var database : databases) {
      if (!database.matches("\\d{1,2}") || Integer.parseInt(database) >= Key.DATABASES) {
        throw new ConfigException("database", database, "0 to " + (Key.DATABASES - 1));
      }
    }
    return new KeySelection(databases.stream().map(Integer::valueOf).distinct().sorted().toList(),
        patterns.stream().distinct().sorted().map(Glob::of).toList(), true);
  }

  /** An import of some keys of a backup leaves the libraries of the cluster as they are. */
  public KeySelection inBackup() {
    return new KeySelection(databases, patterns, databases.isEmpty() && patterns.isEmpty());
  }

  public boolean includes(int database) {
    return databases.isEmpty() || databases.contains(database);
  }

  public boolean includes(int database, Bytes name) {
    return includes(database) && !UnfinishedImports.isOwnKey(name)
        && (patterns.isEmpty() || patterns.stream().anyMatch(pattern -> pattern.matches(name)));
  }

  public IntStream databasesOfTorc() {
    return IntStream.range(0, Key.DATABASES).filter(this::includes);
  }

  /** As options, each with a space in front. */
  @Override
  public String toString() {
    return Stream.concat(databases.stream().map(it -> " --db " + it),
        patterns.stream().map(it -> " --match " + QuotedWord.of(it.pattern()))).collect(Collectors.joining());
  }
}
