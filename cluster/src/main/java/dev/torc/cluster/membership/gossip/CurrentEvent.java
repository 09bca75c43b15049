package dev.torc.cluster.membership.gossip;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.detection.Detector;
import dev.torc.cluster.membership.gossip.GossipEffect.PeerDown;
import dev.torc.cluster.membership.gossip.GossipEffect.PeerUnreached;
import dev.torc.cluster.membership.gossip.GossipEffect.PeerUp;
import dev.torc.cluster.membership.gossip.GossipEffect.SendGossip;
import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.cluster.network.message.GossipMessage.Ping;
import dev.torc.cluster.network.message.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One event: its time, and the effects that it has. */
final class CurrentEvent implements Detector.Context {
  final Moment now;
  final List<GossipEffect> effects = new ArrayList<>();
  /** They leave after the changes that they build on are persisted. */
  final List<GossipEffect> answers = new ArrayList<>();

  private final GossipConfig config;
  private final MemberTable table;
  private final Targets targets;

  CurrentEvent(Moment now, GossipConfig config, MemberTable table, Targets targets) {
    this.now = now;
    this.config = config;
    this.table = table;
    this.targets = targets;
  }

  void send(Contact to, GossipMessage message) {
    effects.add(new SendGossip(to, message));
  }

  void send(NodeId to, GossipMessage message) {
    Member member = table.member(to);
    if (member != null) {
      send(targets.contact(member), message);
    }
  }

  void answer(Contact to, GossipMessage message) {
    answers.add(new SendGossip(to, message));
  }

  /** Probes the peer directly, and through some other members at the same time. */
  @Override
  public void probe(NodeId peer) {
    var ping = new Ping(config.cluster(), table.self().id(), peer, false);
    send(peer, ping);
    for (NodeId helper : targets.live(config.detection().helpers(), Optional.of(peer))) {
      send(helper, ping);
    }
  }

  @Override
  public void onUp(NodeId peer) {
    effects.add(new PeerUp(peer));
  }

  @Override
  public void onUnreached(NodeId peer) {
    effects.add(new PeerUnreached(peer));
  }

  @Override
  public void onDown(NodeId peer) {
    effects.add(new PeerDown(peer));
  }
}
