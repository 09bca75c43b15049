package dev.torc.cluster.sim.fault;

import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.network.message.Fitness;
import java.util.List;

/** A fault, or an action of the operator. Nodes are named by their indexes, and {@code millis} is the duration. */
public sealed interface Fault {
  /** One direction between two nodes. */
  record Link(int from, int to) {}

  /** The disk with which a process starts again. */
  enum NextDisk {
    SAME,
    EMPTY,
    OLDER_COPY
  }

  record Stop(int node, boolean powerFails, NextDisk disk, long millis) implements Fault {}

  record DiskErrors(int node, long millis) implements Fault {}

  /** All disks at once, so that no majority votes for a batch that needs space. */
  record NearlyFullDisks(long millis) implements Fault {}

  /** Data is damaged while the process runs. The node sets its database aside and starts with an empty one. */
  record Rot(int node) implements Fault {}

  record Pause(int node, long millis) implements Fault {}

  record SetClock(int node, long offsetMillis) implements Fault {}

  /** A node gets a report on the fitness of each node, whatever the truth is. */
  record Reports(int node, List<Fitness> reports) implements Fault {}

  /** The links lose their messages. */
  record Cut(List<Link> links, long millis) implements Fault {}

  /** The link holds its messages back. */
  record Clog(Link link, long millis) implements Fault {}

  /** A firewall forgets the connections between two nodes. */
  record ForgetConnections(Link link) implements Fault {}

  record Detour(int node, long roundTripMillis, long millis) implements Fault {}

  /**
   * The operator has a member give away its slots or take them back.
   *
   * @param by the node that is asked; for both nodes, the next one that is awake stands in
   * @param minMembers so many must stay
   * @param expendable if one of these nodes is down, the operator declares it dead instead. It may still return
   */
  record ToggleMember(int by, int member, int minMembers, List<Integer> expendable) implements Fault {}

  /** The operator asks this node, or the next one that is awake. */
  record Change(int by, OperatorChange change) implements Fault {}
}
