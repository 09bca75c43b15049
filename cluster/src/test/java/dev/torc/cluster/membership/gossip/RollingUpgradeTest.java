package dev.torc.cluster.membership.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.Member;
import org.junit.jupiter.api.Test;

/**
 * Nodes of two releases in one cluster. {@link GossipNet} checks that no node gets a datagram of a format that it does
 * not know.
 */
class RollingUpgradeTest {

  @Test
  void theClusterHasANewFormatOnceTheLastMemberIsUpgradedAndThenAllKnowItsNewFields() {
    int former = Format.SIXTH;
    for (int seed = 0; seed < 20; seed++) {
      var net = new GossipNet(seed, GossipNet.defaults("c", 5));
      net.loss = seed % 4 * 0.1;
      for (int i = 0; i < 5; i++) {
        net.add().format = former;
      }
      net.nodes.forEach(GossipNet.Node::start);
      net.runUntilFormed(120_000);
      for (var upgraded : net.nodes) {
        assertThat(net.nodes).allMatch(node -> format(node) == former);
        upgraded.kill();
        net.run(net.random.nextInt(20_000));
        upgraded.format = Format.CURRENT;
        upgraded.start();
        net.run(5_000 + net.random.nextInt(5_000));
      }
      net.runUntil(60_000, () -> net.nodes.stream().allMatch(node -> format(node) == Format.CURRENT
          && node.gossiper.members().stream().allMatch(member -> member.ports().cluster() == GossipNet.CLUSTER_PORT)));
      net.run(3_000);
      assertThat(net.nodes).allMatch(node -> node.disk.stream().allMatch(Member::isWhole));
    }
  }

  @Test
  void aMemberThatIsDownHoldsTheFormatBack() {
    var net = GossipNet.formed(1, 3, 120_000);
    var down = net.nodes.get(2);
    down.kill();
    down.format = Format.SIXTH;
    down.start();
    net.run(5_000);
    down.kill();
    net.run(30_000);
    assertThat(net.nodes.get(0).gossiper.alive(down.id)).isFalse();
    assertThat(format(net.nodes.get(0))).isEqualTo(Format.SIXTH);
  }

  /** A node that is upgraded later may get format 6, so the entries on the disk hold the format there. */
  @Test
  void nodesWhoseStoredEntriesSayFormatFiveHaveFormatSixUntilTheLastOneHasStarted() {
    var net = GossipNet.formed(1, 3, 120_000);
    net.nodes.forEach(GossipNet.Node::kill);
    for (var node : net.nodes) {
      node.disk = node.disk.stream().map(it -> it.inFormat(Format.FIFTH)).toList();
    }
    for (var node : net.nodes.subList(0, 2)) {
      node.start();
      net.run(10_000);
      assertThat(format(node)).isEqualTo(Format.SIXTH);
    }
    net.nodes.get(2).start();
    net.runUntil(60_000, () -> net.nodes.stream().allMatch(node -> format(node) == Format.CURRENT));
  }

  private static int format(GossipNet.Node node) {
    return Format.ofCluster(node.gossiper.members());
  }
}
