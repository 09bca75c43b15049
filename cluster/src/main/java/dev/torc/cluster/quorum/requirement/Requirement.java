package dev.torc.cluster.quorum.requirement;

import dev.torc.cluster.network.message.Terms;
import dev.torc.protocol.command.KvCommand.Conflict;
import dev.torc.protocol.command.KvCommand.Mode;
import dev.torc.protocol.command.option.Level;

/**
 * What holds for one key in one request. Both terms have the key's N.
 *
 * @param isAuto whether nothing names a level, or lets commands merge. Redis's commands are then ordered, and only the
 *   {@code KV.*} commands use the levels of the terms
 */
public record Requirement(Terms read, Terms write, Conflict conflict, Mode mode, boolean isAuto) {
  /** N; 0 is the ring's. */
  public int replicas() {
    return read.replicas();
  }

  /** The key's N with another level. */
  public Terms at(Level level) {
    return read.at(level);
  }

  /** Whether only the latest of concurrent values is kept. */
  public boolean latestOnly() {
    return conflict == Conflict.LATEST;
  }

  /** Whether increments are ordinary writes, which merge. */
  public boolean counts() {
    return conflict == Conflict.COUNTER;
  }

  /** The replicas whose writes an ordered request must see. It always sees those of a majority. */
  public Level orderedRead(int owners) {
    return read.level().isLocal() ? read.level() : atLeastMajority(read.level(), owners);
  }

  /**
   * The replicas that must have merged the writes of an ordered request before its reply. It is QUORUM if their votes
   * are enough. A read below a majority does not wait for locks. So votes are not enough where R + W > N holds for it.
   */
  public Level orderedWrite(int owners) {
    var level = write.level();
    int majority = Level.QUORUM.required(owners);
    boolean isCounted = Level.ALL.equals(level) || level instanceof Level.Count;
    if (level.isLocal() || (isCounted && level.required(owners) + majority - 1 > owners)) {
      return level;
    }
    int asked = read.level().required(owners);
    var needed = atLeastMajority(level, owners);
    return Level.QUORUM.equals(needed) && asked < majority && asked + majority > owners
        ? new Level.Count(majority)
        : needed;
  }

  /** QUORUM, unless the level needs further replicas. */
  public static Level atLeastMajority(Level level, int owners) {
    return Level.EACH_QUORUM.equals(level) || level.required(owners) > Level.QUORUM.required(owners)
        ? level
        : Level.QUORUM;
  }
}
