package dev.torc.cluster.membership.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.membership.gossip.GossipEffect.Outlived;
import dev.torc.cluster.membership.gossip.GossipEffect.SendGossip;
import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.cluster.network.message.GossipMessage.Ack2;
import dev.torc.cluster.network.message.GossipMessage.Beat;
import dev.torc.cluster.network.message.GossipMessage.Syn;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.NodeLoad;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A node starts on data that is older than what its peers know of it. */
class OutlivedTest {

  @Test
  void aNodeThatHearsOfALaterLifeOfItsOwnReportsItOnceAndSendsNothing() {
    for (boolean isLaterGeneration : List.of(true, false)) {
      var net = GossipNet.formed(2, 1, 5_000);
      GossipNet.Node node = net.nodes.get(0);
      Member self = node.gossiper.self();
      var later = isLaterGeneration ? self.withGeneration(9) : self.withHeartbeat(self.heartbeat() + 1);
      assertThat(node.gossiper.onGossip(new Ack2("c", List.of(later)), GossipNet.ELSEWHERE, node.moment()))
          .containsExactly(new Outlived(later.generation()));
      assertThat(node.gossiper.onGossip(new Ack2("c", List.of(later)), GossipNet.ELSEWHERE, node.moment())).isEmpty();
      assertThat(node.gossiper.onTick(node.moment().plus(10_000))).isEmpty();
    }
  }

  /** Its peers gossip with its successor. Their answers are all that it gets. */
  @Test
  void theFirstAnswerTellsANodeThatItIsOutlived() {
    for (var kind : List.of(Syn.class, Beat.class)) {
      var net = GossipNet.formed(2, 3, 10_000);
      GossipNet.Node node = net.nodes.get(0);
      GossipNet.Node peer = net.nodes.get(1);
      var later = new Ack2("c", List.of(node.gossiper.self().withGeneration(9)));
      peer.gossiper.onGossip(later, GossipNet.ELSEWHERE, peer.moment());

      var sent = IntStream.range(0, 200).boxed()
          .flatMap(tick -> messages(node.gossiper.onTick(node.moment().plus(100L * tick)))).filter(kind::isInstance)
          .findFirst().orElseThrow();
      var answer = messages(peer.gossiper.onGossip(sent, GossipNet.ELSEWHERE, peer.moment())).findFirst();
      assertThat(node.gossiper.onGossip(answer.orElseThrow(), GossipNet.ELSEWHERE, node.moment().plus(20_000)))
          .containsExactly(new Outlived(9));
    }
  }

  private static Stream<GossipMessage> messages(List<GossipEffect> effects) {
    return effects.stream().filter(SendGossip.class::isInstance).map(effect -> ((SendGossip) effect).message());
  }

  @Test
  void aGenerationAboveTheLimitIsIgnored() {
    var net = GossipNet.formed(2, 1, 5_000);
    GossipNet.Node node = net.nodes.get(0);
    var impossible = new Ack2("c", List.of(node.gossiper.self().withGeneration(Long.MAX_VALUE)));
    assertThat(node.gossiper.onGossip(impossible, GossipNet.ELSEWHERE, node.moment())).isEmpty();
  }

  /** This also works if both lives have the same generation, as after one start on a copy. */
  @Test
  void anOlderCopyIsFoundOutByItsPeersWhenTheyMeet() {
    for (int seed = 0; seed < 20; seed++) {
      GossipNet net = GossipNet.formed(seed, 3, 10_000);
      GossipNet.Node node = net.nodes.get(seed % 3);
      var copy = List.copyOf(node.disk);
      long generation = node.generation;
      int lives = 1 + seed % 2;
      for (int life = 0; life < lives; life++) {
        node.kill();
        node.start();
        net.run(8_000);
      }
      node.kill();
      node.disk = copy;
      node.generation = generation;
      node.start();
      net.run(5_000);
      assertThat(node.saw(Outlived.class)).as("seed " + seed).containsExactly(new Outlived(generation + lives));
      net.nodes.stream().filter(other -> other != node)
          .forEach(other -> assertThat(other.saw(Outlived.class)).isEmpty());
    }
  }

  /** Messages may be lost, late or repeated. What peers know of a node still never exceeds what it sent. */
  @Test
  void aNodeIsNotOutlivedByItself() {
    for (int seed = 0; seed < 20; seed++) {
      var net = GossipNet.formed(seed, 5, 10_000);
      net.loss = 0.3;
      net.duplication = 0.3;
      net.maxDelayMillis = 4_000;
      for (int restart = 0; restart < 6; restart++) {
        var node = net.nodes.get(net.random.nextInt(5));
        if (net.random.nextBoolean()) {
          node.sleep(5_000);
        } else {
          node.kill();
          net.run(net.random.nextInt(8_000));
          node.start();
        }
        net.run(5_000);
        net.nodes.forEach(other -> assertThat(other.saw(Outlived.class)).isEmpty());
      }
    }
  }

  /** A node's entry changes with its load every few seconds. That is still one life. */
  @Test
  void aNodeIsNotOutlivedByItselfHoweverOftenItsLoadChanges() {
    var net = GossipNet.formed(3, 3, 10_000);
    var node = net.nodes.get(0);
    for (int change = 1; change <= 300; change++) {
      node.gossiper.onLoad(new NodeLoad(change, 0, 0));
      net.run(3_500);
    }
    net.nodes.forEach(other -> assertThat(other.saw(Outlived.class)).isEmpty());
    net.nodes.forEach(other -> assertThat(other.gossiper.members())
        .filteredOn(member -> member.id().equals(node.gossiper.self().id()))
        .allSatisfy(member -> assertThat(member.load().keys()).isGreaterThan(290)));
  }

  /** The older copy then has the later heartbeat, so it learns nothing from the digests of its peers. */
  @Test
  void anOlderCopyThatRanAloneForLongerThanTheLatestLifeIsFoundOutAsWell() {
    for (int seed = 0; seed < 20; seed++) {
      GossipNet net = GossipNet.formed(seed, 3, 10_000);
      GossipNet.Node node = net.nodes.get(seed % 3);
      var copy = List.copyOf(node.disk);
      node.kill();
      node.life = 1 + seed % 2;
      node.start();
      net.run(3_000);
      node.kill();
      node.disk = copy;
      node.generation--;
      node.life = 2 - seed % 2;
      node.group = 1;
      node.start();
      net.run(30_000);
      assertThat(node.saw(Outlived.class)).isEmpty();
      node.group = 0;
      net.run(5_000);
      assertThat(node.saw(Outlived.class)).as("seed " + seed).containsExactly(new Outlived(2));
    }
  }
}
