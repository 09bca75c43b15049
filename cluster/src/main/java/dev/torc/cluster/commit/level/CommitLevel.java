package dev.torc.cluster.commit.level;

import dev.torc.cluster.data.ring.Ring;
import dev.torc.protocol.command.option.Level;
import java.util.stream.Stream;

/**
 * Which replicas of a key an ordered request needs. It always needs a majority too.
 *
 * @param dataCenter of the client's node, if the level is local
 */
public record CommitLevel(Level level, String dataCenter) {
  public static final CommitLevel MAJORITY = new CommitLevel(Level.STRONG, "");

  static CommitLevel of(Level level, String dataCenter, Ring ring) {
    boolean isByCenter = (level.isLocal() || Level.EACH_QUORUM.equals(level)) && ring.hasDataCenters();
    return isByCenter || Level.ALL.equals(level) || level instanceof Level.Count
        ? new CommitLevel(level, level.isLocal() ? dataCenter : "")
        : MAJORITY;
  }

  public boolean isMajority() { return Level.STRONG.equals(level); }

  /** A level that includes both. */
  public CommitLevel and(CommitLevel other) {
    if (isMajority() || other.isMajority() || equals(other)) {
      return isMajority() ? other : this;
    }
    boolean isByCenter = Stream.of(level, other.level).allMatch(it -> it.isLocal() || Level.EACH_QUORUM.equals(it));
    return new CommitLevel(isByCenter ? Level.EACH_QUORUM : Level.ALL, "");
  }
}
