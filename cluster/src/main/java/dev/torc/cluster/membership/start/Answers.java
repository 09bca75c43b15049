package dev.torc.cluster.membership.start;

import dev.torc.cluster.data.disk.DiskReport;
import dev.torc.cluster.data.policy.PolicyEntry;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.membership.gossip.Address;
import dev.torc.cluster.membership.gossip.Founding;
import dev.torc.cluster.network.message.GossipMessage.State;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The answers of one round of questions. They may come from members of several clusters, and from founders. */
public record Answers(List<Answer> all) {

  /** @param from the address that was asked */
  public record Answer(Address from, State state) {
    /**
     * The id of the answering node's cluster; 0 if it has none. A founder has one when it has published its set. A
     * member counts when it has read its topology.
     */
    long cluster() {
      var entries = state.entries();
      if (state.topology().isPresent()) {
        return entries.stream().mapToLong(Member::founders).filter(it -> it != 0).findFirst().orElse(0);
      }
      long digest = Founding.digest(entries);
      return entries.stream().anyMatch(it -> it.founders() == digest && it.state() == MemberState.FOUNDING)
          ? digest
          : 0;
    }

    /** Only the report of disks names the sender. */
    boolean isFrom(NodeId node) {
      return state.disks().map(DiskReport::from).filter(node::equals).isPresent();
    }

    /** Whether the node has no cluster. A member that starts has none at first, but has had an earlier generation. */
    boolean isNew() {
      return cluster() == 0 && state.entries().size() == 1 && state.entries().getFirst().generation() <= 1;
    }

    /** The prefixes for which that node has configured another policy. One that was set at run time overrides both. */
    List<String> otherPolicies(PolicyTable configured) {
      var theirs = state.configured().map(PolicyTable::of).orElse(configured);
      var changed = PolicyTable.of(state.policies());
      return theirs.merge(configured).entries().stream().map(PolicyEntry::prefix)
          .filter(it -> !changed.knows(it) && !theirs.at(it).equals(configured.at(it))).map(it -> "'" + it.text() + "'")
          .toList();
    }

    long epoch() {
      return state.topology().map(Topology::epoch).orElse(0L);
    }
  }

  public Answers {
    all = List.copyOf(all);
  }

  Answers where(Predicate<Answer> isKept) {
    return new Answers(all.stream().filter(isKept).toList());
  }

  Answers of(long cluster) {
    return where(answer -> answer.cluster() == cluster);
  }

  /** The ids of the clusters that have answered. */
  List<Long> clusters() {
    return all.stream().map(Answer::cluster).filter(cluster -> cluster != 0).distinct().toList();
  }

  /** The answer with the latest topology. */
  Optional<Answer> latest() {
    return all.stream().max(Comparator.comparingLong(Answer::epoch));
  }

  Optional<Topology> topology() {
    return latest().flatMap(answer -> answer.state.topology());
  }

  /** The latest policy of each prefix. A single member may have missed one. */
  PolicyTable policies() {
    return PolicyTable.of(all.stream().flatMap(answer -> answer.state.policies().stream()).toList());
  }

  Stream<Member> entries() {
    return all.stream().flatMap(answer -> answer.state.entries().stream())
        .filter(entry -> entry.state() != MemberState.LEFT);
  }

  /** Whether a monitor has missed the heartbeat that follows this one. */
  boolean suspect(Member member) {
    return all.stream().flatMap(answer -> answer.state.suspicions().stream()).anyMatch(vote -> vote.suspect()
        .equals(member.id()) && vote.generation() == member.generation() && vote.heartbeat() >= member.heartbeat());
  }

  /** The latest entry of that member. */
  Optional<Member> entry(NodeId id) {
    return entries().filter(entry -> entry.id().equals(id)).reduce((a, b) -> a.isOverriddenBy(b) ? b : a);
  }
}
