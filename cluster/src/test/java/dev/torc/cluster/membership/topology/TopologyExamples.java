package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Topology;
import java.util.List;
import java.util.stream.IntStream;

/** Small clusters whose nodes are numbered from 1, and what a test needs to move their slots. */
public final class TopologyExamples {
  public static final Progress SMOOTH = new Smooth();

  private TopologyExamples() {}

  static NodeId node(int number) {
    return new NodeId(number);
  }

  static RingMember place(int number) {
    return place(number, number - 1, 1);
  }

  static RingMember place(int number, int position, int weight) {
    return new RingMember(node(number), position, weight, "zone", "dc");
  }

  public static Topology cluster(int nodes, int replicas) {
    return Topology.first(Ring.of(IntStream.rangeClosed(1, nodes).mapToObj(TopologyExamples::place).toList(),
        replicas));
  }

  /** The next step of a move on which nothing waits. */
  static Topology moved(Topology topology) {
    return new Move(SMOOTH, new Target()::of).on(topology).orElse(topology);
  }

  /** The topology after all slots have moved, and the members that leave have gone. */
  public static Topology settled(Topology topology) {
    var move = new Move(SMOOTH, new Target()::of);
    var latest = topology;
    for (var next = move.on(latest); next.isPresent(); next = move.on(latest)) {
      latest = next.get();
    }
    return latest;
  }

  /** Every node is up, ready and empty. Tests override what they need. */
  static class Smooth implements Progress {
    @Override
    public boolean isUp(NodeId node) {
      return true;
    }

    @Override
    public boolean isReady(NodeId node, int slot, long sinceEpoch) {
      return true;
    }

    @Override
    public boolean isStuck(int slot, long sinceEpoch) {
      return false;
    }

    @Override
    public boolean isEmpty(NodeId node) {
      return true;
    }

    @Override
    public int slotsAtOnce() {
      return Move.MOST_SLOTS;
    }

    @Override
    public List<Integer> counts() {
      return List.of(0);
    }
  }
}
