package dev.torc.cluster.membership.start;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.membership.copies.DiskVerdict;
import dev.torc.cluster.membership.gossip.Address;
import dev.torc.cluster.network.message.GossipMessage.State;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.wire.gossip.MembershipNotice;
import java.util.List;
import java.util.Optional;

/**
 * What a {@link Start} asks of its shell. The shell completes each effect before the next one, and before it passes
 * another event. A change of the directory is synced. The process may end after any effect, or within one.
 */
public sealed interface StartEffect {

  /** Read the directory, and call {@link Start#onDirectory}. */
  record Read() implements StartEffect {}

  /** Find out whether the closed database holds a write, and call {@link Start#onWrites}. In doubt it holds one. */
  record CheckWrites() implements StartEffect {}

  /**
   * Ask these nodes for their state, and call {@link Start#onAnswers}.
   *
   * @param self the node's entry, if it has a cluster. Otherwise it may get the cluster key from these nodes
   * @param members those of the directory
   */
  record Ask(List<Address> nodes, Optional<Member> self, List<Member> members) implements StartEffect {}

  /** Make the node's identity a lasting one, ask this member to take it in, and call {@link Start#onJoinAnswer}. */
  record Join(Address member) implements StartEffect {}

  /** Send the notice with the proof that the receiver demands. A failure needs no report. */
  record SendNotice(Address to, MembershipNotice notice) implements StartEffect {}

  record KeepOrigin(Directory.Origin origin) implements StartEffect {}

  record KeepNotice(MembershipNotice notice) implements StartEffect {}

  /** Merge these into the policies of the running node. If none runs, keep them for the next member that does. */
  record KeepPolicies(PolicyTable policies) implements StartEffect {}

  /** Write the identity of this entry, and keep the database. */
  record RestoreIdentity(Member self) implements StartEffect {}

  /** Set the database aside, and make the directory an empty disk of this member. Its notice is settled then. */
  record TakeOver(Member former, State state) implements StartEffect {}

  /**
   * Find a backup at the target, and call {@link Start#onBackup}.
   *
   * @param cluster that it must give; 0 for the backup that the configuration names
   * @param self the id of this node in that cluster, from which its nonce follows
   */
  record ChooseBackup(long cluster, Optional<NodeId> self) implements StartEffect {}

  /** Download the chosen backup, and write the part of this node beside its database. The node may run meanwhile. */
  record PrepareRestored(int nonce) implements StartEffect {}

  /** Make that part the content of the directory. The next process completes this before its first round. */
  record InstallRestored() implements StartEffect {}

  /** Set the database aside as the verdict says. */
  record Supersede(DiskVerdict verdict) implements StartEffect {}

  /** Set the files of a cluster without writes aside. The notice stays. */
  record Abandon() implements StartEffect {}

  /** Set all files aside, because the node is no member any more. */
  record Remove() implements StartEffect {}

  /**
   * Run the node.
   *
   * @param topology the latest one that has this node, if another member has sent one
   * @param members those of the cluster that the node has just joined; otherwise empty
   * @param id under which it waits; empty for a random one, and in all other roles
   */
  record Open(Role role, Optional<Topology> topology, List<Member> members,
      Optional<NodeId> id) implements StartEffect {
    Open(Role role, Optional<Topology> topology, List<Member> members) {
      this(role, topology, members, Optional.empty());
    }

    Open(Role role) {
      this(role, Optional.empty(), List.of());
    }
  }

  /** How a node runs. */
  enum Role {
    /** It sends no gossip and founds nothing. Its identity is only in memory. It answers -LOADING. */
    WAITING,
    /** It looks for the other founders. Its identity becomes a lasting one before it publishes their set. */
    FOUNDER,
    /** Its directory may be outdated, or a copy. It sends no gossip, and its store is in doubt. */
    IN_DOUBT,
    MEMBER;

    /** Whether the node stays out of gossip. */
    public boolean isHeld() { return this == WAITING || this == IN_DOUBT; }
  }

  /** A node that runs {@link Role#IN_DOUBT} becomes a {@link Role#MEMBER}. */
  record Confirm() implements StartEffect {}

  /** Stop the node, but not the process. */
  record Close() implements StartEffect {}

  record Warn(String text) implements StartEffect {}

  /** Log why the node waits. */
  record Wait(String why) implements StartEffect {}

  /** End the process, because the node cannot run. No further effects follow. */
  record Fail(String reason) implements StartEffect {}

  /** End the process, because the node has left its cluster while it ran. No further effects follow. */
  record Leave() implements StartEffect {}
}
