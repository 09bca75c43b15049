package dev.torc.cluster.message;

import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.Ring;
import dev.torc.protocol.command.option.Level;

/**
 * Which replicas must have the writes of an ordered request before its reply. A majority always has them.
 *
 * @param dataCenter of the client's node, if the level is local
 */
public record CommitLevel(Level level, String dataCenter) {

  public static final CommitLevel MAJORITY = new CommitLevel(Level.STRONG, "");

  public static CommitLevel of(Level level, Ring ring, NodeId client) {
    boolean isByCenter = (level.isLocal() || Level.EACH_QUORUM.equals(level)) && ring.hasDataCenters();
    return isByCenter || Level.ALL.equals(level) || level instanceof Level.Count
        ? new CommitLevel(level, level.isLocal() ? ring.dataCenter(client) : "")
        : MAJORITY;
  }

  public boolean isMajority() { return Level.STRONG.equals(level); }
}
