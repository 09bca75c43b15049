package dev.torc.cluster.membership.start;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.membership.copies.DirectoryLabel;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberState;
import dev.torc.cluster.network.wire.gossip.MembershipNotice;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * What the small files of a data directory say.
 *
 * @param label empty if the directory has no lasting identity, or if that file is damaged
 * @param founder the id under which the node looks for other founders, until it has a lasting identity
 * @param members empty until the node has joined, or has published its set of founders
 * @param notice by which another cluster, or the original of this copy, has ended the node's work
 * @param hasLeft whether it holds the files of a node that has left its cluster
 */
public record Directory(Optional<DirectoryLabel> label, Optional<NodeId> founder, List<Member> members,
    Optional<Topology> topology, Origin origin, Optional<MembershipNotice> notice, boolean hasLeft) {

  public static final Directory EMPTY = new Directory(Optional.empty(), Optional.empty(), List.of(), Optional.empty(),
      Origin.UNKNOWN, Optional.empty(), false);

  /**
   * How the directory has entered its cluster.
   *
   * @param sinceMillis wall time; 0 if that was before format 5, or by a restore
   */
  public record Origin(long sinceMillis, boolean isFounder) {
    public static final Origin UNKNOWN = new Origin(0, false);
  }

  public Directory {
    members = List.copyOf(members);
  }

  /** The entry of the node itself; empty if the directory belongs to no cluster. */
  Optional<Member> self() {
    return label.flatMap(it -> members.stream().filter(member -> member.id().equals(it.id())).findFirst())
        .filter(any -> cluster() != 0);
  }

  boolean hasId(NodeId id) {
    return label.map(DirectoryLabel::id).or(() -> founder).equals(Optional.of(id));
  }

  /** The id of its cluster; 0 if it has none. */
  long cluster() {
    return members.stream().mapToLong(Member::founders).filter(founders -> founders != 0).findFirst().orElse(0);
  }

  boolean isFormed() { return self().filter(it -> it.state() == MemberState.NORMAL).isPresent(); }

  /** Whether no other member is left that must answer. One that has only begun to join may never run. */
  boolean isAlone() {
    return others().stream().allMatch(other -> topology.filter(it -> isDispensable(other.id(), it)).isPresent());
  }

  private static boolean isDispensable(NodeId node, Topology topology) {
    return topology.member(node).filter(it -> it.isDead() || it.isChanging() && !topology.hasSeat(node)
        && IntStream.range(0, Slot.COUNT).noneMatch(slot -> topology.owners().of(slot).first(0).contains(node)))
        .isPresent();
  }

  /** The members without the node itself. */
  List<Member> others() {
    var self = self();
    return members.stream().filter(it -> !self.equals(Optional.of(it)) && it.state() != MemberState.LEFT).toList();
  }
}
