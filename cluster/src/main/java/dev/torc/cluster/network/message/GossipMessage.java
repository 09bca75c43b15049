package dev.torc.cluster.network.message;

import dev.torc.cluster.data.disk.DiskReport;
import dev.torc.cluster.data.policy.PolicyEntry;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Topology;
import java.util.List;
import java.util.Optional;

/**
 * The messages that nodes exchange over UDP. Each message but {@link State} is one datagram of at most 1,183 bytes. It
 * can be lost, repeated or late, and it names its cluster.
 * <ul>
 * <li>{@link Beat} shows that a node is alive.
 * <li>{@link Syn}, {@link Ack} and {@link Ack2} make the tables of two nodes equal: what the sender knows; what the
 * receiver lacks and wants; what the sender wanted (van Renesse et al., "Efficient reconciliation and flow control for
 * anti-entropy protocols", 2008).
 * <li>{@link Ping} and {@link Pong} check a node that has fallen silent.
 * <li>{@link Policies} carries the policies of key prefixes.
 * </ul>
 */
public sealed interface GossipMessage {

  /** The cluster's name, at most {@link #MAX_CLUSTER_BYTES} of UTF-8. Nodes ignore messages of other clusters. */
  String cluster();

  int MAX_CLUSTER_BYTES = 64;

  /** A message with its sender's time. */
  sealed interface Timed extends GossipMessage {
    /** The sender's wall time when the message leaves. It shows clocks that are wrong. */
    long wallMillis();

    /** The digest of the sender's policies. */
    long policies();

    /** The epoch of the topology that the sender follows; 0 if it is not known. */
    long epoch();
  }

  /**
   * A heartbeat with recent changes.
   *
   * @param sender the sender's own digest
   * @param suspicions votes, the least sent first
   * @param entries entries that have changed recently
   * @param digests of members that are alive although they were suspected, then of some others
   */
  record Beat(String cluster, long wallMillis, long policies, long epoch, MemberDigest sender,
      List<Suspicion> suspicions,
      List<Member> entries, List<MemberDigest> digests) implements Timed {
    public Beat {
      suspicions = List.copyOf(suspicions);
      entries = List.copyOf(entries);
      digests = List.copyOf(digests);
    }
  }

  /**
   * The answer to a {@link Beat} whose digests are newer than the receiver's entries. The sender of the beat answers
   * with an {@link Ack2}.
   */
  record Want(String cluster, List<NodeId> wants) implements GossipMessage {
    public Want {
      wants = List.copyOf(wants);
    }
  }

  /**
   * The first message of an exchange.
   *
   * @param known how many members the sender knows, including itself
   * @param view the digest of all that the sender knows, without heartbeats and load
   * @param entries the sender's own entry, then recent changes
   * @param digests of some other members
   */
  record Syn(String cluster, long wallMillis, int known, long view, long policies, long epoch, List<Member> entries,
      List<MemberDigest> digests) implements Timed {
    public Syn {
      entries = List.copyOf(entries);
      digests = List.copyOf(digests);
    }
  }

  /**
   * The answer to a {@link Syn}.
   *
   * @param view as in the Syn
   * @param suspicions all current ones
   * @param entries what the sender of the Syn lacks
   * @param beats of members whose heartbeat alone is newer here
   * @param wants the members whose entries the answering node wants
   */
  record Ack(String cluster, long view, List<Suspicion> suspicions, List<Member> entries, List<MemberDigest> beats,
      List<NodeId> wants) implements GossipMessage {
    public Ack {
      suspicions = List.copyOf(suspicions);
      entries = List.copyOf(entries);
      beats = List.copyOf(beats);
      wants = List.copyOf(wants);
    }
  }

  /** The answer to an {@link Ack} or a {@link Want} that wants entries. */
  record Ack2(String cluster, List<Member> entries) implements GossipMessage {
    public Ack2 {
      entries = List.copyOf(entries);
    }
  }

  /**
   * Asks whether the target is alive. A receiver that is not the target relays the message once.
   *
   * @param isRelayed whether it was relayed
   */
  record Ping(String cluster, NodeId asker, NodeId target, boolean isRelayed) implements GossipMessage {}

  /**
   * The target's answer with its heartbeat. It takes the path of the {@link Ping} in reverse.
   *
   * @param isRelayed whether the receiver must relay it to the asker
   */
  record Pong(String cluster, NodeId asker, MemberDigest target, boolean isRelayed) implements GossipMessage {}

  /**
   * All that the sender knows. It is not a datagram: nodes request it over TCP after their start, and where datagrams
   * have not made two tables equal, or where another node follows a later topology.
   *
   * @param topology empty until the first one is agreed on
   * @param disks what the sender has stored of the disks of all members
   * @param policies those that were set at run time
   * @param configured the sender's configured policies that are in force; empty in the form of format 5
   */
  record State(String cluster, List<Member> entries, List<Suspicion> suspicions,
      Optional<Topology> topology, Optional<DiskReport> disks, List<PolicyEntry> policies,
      Optional<List<PolicyEntry>> configured) implements GossipMessage {
    public State(String cluster, List<Member> entries, List<Suspicion> suspicions, Optional<Topology> topology,
        Optional<DiskReport> disks, List<PolicyEntry> policies) {
      this(cluster, entries, suspicions, topology, disks, policies, Optional.empty());
    }

    public State(String cluster, List<Member> entries, List<Suspicion> suspicions) {
      this(cluster, entries, suspicions, Optional.empty(), Optional.empty(), List.of());
    }

    public State {
      policies = List.copyOf(policies);
      entries = List.copyOf(entries);
      suspicions = List.copyOf(suspicions);
    }
  }

  /**
   * Some of the sender's policies.
   *
   * @param digest of all policies of the sender
   * @param wantsAnswer whether the receiver sends some of its own if the digests still differ
   */
  record Policies(String cluster, long digest, boolean wantsAnswer,
      List<PolicyEntry> entries) implements GossipMessage {
    public Policies {
      entries = List.copyOf(entries);
    }
  }
}
