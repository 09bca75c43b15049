package dev.torc.cluster.membership.gossip;

import dev.torc.cluster.data.policy.PolicyLayers;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.cluster.network.message.Member;
import java.util.List;

/** What a {@link Gossiper} asks of its shell. The shell performs the effects in their order. */
public sealed interface GossipEffect {

  /** Send one datagram. It may get lost, and a failure to send it needs no report. */
  record SendGossip(Contact to, GossipMessage message) implements GossipEffect {}

  /**
   * Fetch the whole state of that node over TCP, and pass it to {@link Gossiper#onGossip}. A failure needs no report,
   * because the gossiper asks again.
   */
  record FetchState(Contact from) implements GossipEffect {}

  /**
   * Persist these entries for the next start. They must be synced before any later effect is performed, because other
   * nodes rely on what this one publishes. If that fails, call {@link Gossiper#onUnsaved}.
   */
  record MembersChanged(List<Member> members) implements GossipEffect {}

  /**
   * Persist the changed policies for the next start, synced before any later effect is performed. They apply from now
   * on.
   */
  record PoliciesChanged(PolicyLayers policies) implements GossipEffect {}

  /** The members of the ring have changed. */
  record RingChanged(List<RingMember> members) implements GossipEffect {}

  /** The peer was heard for the first time, or again after it was unreached or down. */
  record PeerUp(NodeId peer) implements GossipEffect {}

  /** The peer is silent, and this node reaches it neither directly nor through other members. It may still be alive. */
  record PeerUnreached(NodeId peer) implements GossipEffect {}

  /** Enough of the peer's monitors have voted against it for long enough. It stays in the ring. */
  record PeerDown(NodeId peer) implements GossipEffect {}

  /** The entry of this node or of a peer has another fitness. */
  record FitnessChanged(NodeId member) implements GossipEffect {}

  /** The cluster has formed, in this run or an earlier one. The node serves clients from now on. */
  record Formed() implements GossipEffect {}

  /**
   * This node's clock is too far from its peers' clocks to coordinate requests, or is near enough again.
   *
   * @param behindMillis by how much their median is ahead of this clock; negative if this clock is ahead
   */
  record ClockJudged(boolean isTrusted, long behindMillis) implements GossipEffect {}

  /** This node cannot be a member. Print the reason and stop. No further effects follow. */
  record Refused(String reason) implements GossipEffect {}

  /**
   * Another process of this node's identity sent something later than this one. So this process runs on an older copy
   * of the node's data, or two processes run at once. Stop, and start again as a node that has lost its data. No
   * further effects follow.
   *
   * @param generation the latest known one of that process; not below this one's
   */
  record Outlived(long generation) implements GossipEffect {}

  /** A node that is not a member sent its entry. Reported once for each node, for the log. */
  record NewcomerRefused(Member newcomer) implements GossipEffect {}
}
