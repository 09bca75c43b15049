package dev.torc.verticles.client.request;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.Terms;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.option.Level;
import dev.torc.verticles.client.session.ConnectionTerms;
import java.util.List;

/** What the levels of a command's keys say about its path: plain, merged or ordered. */
public final class Paths {
  private final KeyRequests requests;
  private final Levels levels;

  public Paths(KeyRequests requests) {
    this.requests = requests;
    this.levels = requests.levels();
  }

  private Terms terms(Bytes key, boolean onlyReads, ConnectionTerms by) {
    return onlyReads ? levels.read(key, by) : levels.write(key, by);
  }

  private Terms terms(Bytes key, Command command, ConnectionTerms by) {
    return terms(key, command.onlyReads(), by);
  }

  public boolean isStrong(Bytes key, boolean onlyReads, ConnectionTerms by) {
    return terms(key, onlyReads, by).level() == Level.STRONG;
  }

  /** Whether any key has the level STRONG. */
  public boolean isStrong(Command command, ConnectionTerms by) {
    return command.keys().stream().anyMatch(key -> isStrong(key, command.onlyReads(), by));
  }

  /** Whether each key has a level without a majority, or the mode MERGE. A command that writes may also read. */
  public boolean prefersMerging(Command command, ConnectionTerms by) {
    for (var key : command.keys()) {
      var terms = terms(key, command, by);
      if (includesMajority(terms) && !levels.merges(key) || terms.level() == Level.STRONG
          || isStrong(key, true, by)) {
        return false;
      }
    }
    return true;
  }

  public boolean includesMajority(Command command, ConnectionTerms by) {
    return command.keys().stream().allMatch(key -> includesMajority(terms(key, command, by)));
  }

  private boolean includesMajority(Terms terms) {
    var level = terms.level();
    int replicas = requests.replicas(terms);
    return !level.isLocal() && level != Level.ANY && 2 * level.required(replicas) > replicas;
  }

  /** Whether the level of each key can be reached without a majority of its replicas. */
  public boolean mayLackMajority(Command command, ConnectionTerms by) {
    return command.keys().stream().map(key -> terms(key, command, by))
        .allMatch(terms -> terms.level().countsHints() || !includesMajority(terms));
  }

  /** The level of an ordered request: QUORUM, unless a key needs more replicas. */
  public Level level(List<Key> keys, boolean onlyReads, ConnectionTerms by) {
    for (int i = 0; i < keys.size(); i++) {
      var terms = terms(keys.get(i).bytes(), onlyReads, by);
      int replicas = requests.replicas(terms);
      if (terms.level() == Level.EACH_QUORUM
          || terms.level().required(replicas) > Level.QUORUM.required(replicas)) {
        return terms.level();
      }
    }
    return Level.QUORUM;
  }
}
