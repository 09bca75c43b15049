package dev.torc.cluster.data.ring;

import dev.torc.protocol.acl.UserTable;

/**
 * The users as a part of the topology. So a change of them has an order, and is on the disks of a majority of the
 * council before it is answered.
 *
 * @param epoch the latest epoch that changed nothing else; 0 if there was none
 * @param countsAs the epoch before it, as which it counts for slots
 */
public record ClusterUsers(UserTable table, long epoch, long countsAs) {
  static final ClusterUsers NONE = new ClusterUsers(UserTable.OPEN, 0, 0);
}
