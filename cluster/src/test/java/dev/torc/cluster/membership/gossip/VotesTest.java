package dev.torc.cluster.membership.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.membership.gossip.GossipEffect.PeerUp;
import dev.torc.cluster.network.message.GossipMessage.Ack;
import dev.torc.cluster.network.message.GossipMessage.Ack2;
import dev.torc.cluster.network.message.GossipMessage.Beat;
import dev.torc.cluster.network.message.Suspicion;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How votes against a live peer end. */
class VotesTest {
  @Test
  void aLaterHeartbeatEndsAllVotes() {
    var net = standing(5);
    net.nodes.get(1).sleep(5_000);
    net.run(4_900);
    assertThat(net.nodes.get(0).health(net.nodes.get(1)).suspectedBy()).hasSizeGreaterThanOrEqualTo(2);
    net.run(1_000);
    assertThat(net.nodes.get(0).health(net.nodes.get(1)))
        .matches(health -> !health.isSuspected() && health.phi() < 8);
    assertThat(net.nodes.get(0).saw(PeerUp.class)).hasSize(1);
  }

  @Test
  void aSuspectRefutesAVoteAtOnce() {
    var net = standing(3);
    var accused = net.nodes.get(0);
    var self = accused.gossiper.self();
    var vote = new Suspicion(self.id(), self.generation(), self.heartbeat(), net.nodes.get(1).id);
    var sender = net.nodes.get(1).gossiper.self();
    var beat = new Beat("c", net.nowMillis(), 0, 0, sender.digest(), List.of(vote), List.of(), List.of());
    accused.gossiper.onGossip(beat, new Contact(sender.host(), sender.peerPort(), 1), accused.moment());
    assertThat(accused.gossiper.self().heartbeat()).isEqualTo(self.heartbeat() + 1);
    assertThat(accused.gossiper.onTick(accused.moment()))
        .anyMatch(effect -> effect instanceof GossipEffect.SendGossip send && send.message() instanceof Beat);
    accused.gossiper.onGossip(beat, new Contact(sender.host(), sender.peerPort(), 1), accused.moment());
    assertThat(accused.gossiper.onTick(accused.moment())).as("the same vote again").isEmpty();
  }

  @Test
  void aNodeThatMissedTheEndOfAVoteGetsTheLaterHeartbeatInAnExchange() {
    var net = standing(3);
    var suspect = net.nodes.get(2).gossiper.self();
    var sender = net.nodes.get(1).gossiper.self();
    var vote = new Suspicion(suspect.id(), suspect.generation(), suspect.heartbeat(), sender.id());
    net.run(2_000);
    var receiver = net.nodes.get(0);
    var from = new Contact(sender.host(), sender.peerPort(), sender.format());
    var ack = new Ack("c", 0, List.of(vote), List.of(), List.of(), List.of());
    assertThat(receiver.gossiper.onGossip(ack, from, receiver.moment()))
        .anyMatch(effect -> effect instanceof GossipEffect.SendGossip send && send.to().equals(from)
            && send.message() instanceof Ack2 answer && answer.entries().stream()
                .anyMatch(entry -> entry.id().equals(suspect.id()) && entry.heartbeat() > vote.heartbeat()));
  }

  private static GossipNet standing(int size) {
    return GossipNet.standing(size, size, GossipNet.defaults("c", size));
  }
}
