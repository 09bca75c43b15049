package dev.torc.cluster.membership.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.torc.cluster.data.time.Moment;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole clusters gossip, and some machines get another time of day. */
class ConfirmedTimeTest {

  private static final long HOUR = 3_600_000;

  @ParameterizedTest
  @CsvSource({"3, 1", "3, -1", "20, 1", "20, -1"})
  void oneWrongClockChangesTheTimeOfNoNodeAlsoAfterARestart(int nodes, int hours) {
    var net = formed(nodes);
    var wrong = net.nodes.getFirst();
    wrong.suspendedMillis = hours * HOUR;
    for (int tenths = 0; tenths < 100; tenths++) {
      assertTime(net, 0);
      net.run(100);
    }
    wrong.kill();
    wrong.start();
    assertThat(time(wrong).isConfirmed()).isFalse();
    net.run(5_000);
    assertTime(net, 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 20})
  void aJumpOfAllClocksIsConfirmed(int nodes) {
    var net = formed(nodes);
    net.nodes.forEach(node -> node.suspendedMillis = HOUR);
    net.run(4_000);
    assertTime(net, HOUR);
  }

  @Test
  void aNodeWhoseMonitorsAreSilentKeepsItsTimeAndGetsNoneAfterAStart() {
    var net = formed(3);
    var last = net.nodes.getLast();
    net.nodes.subList(0, 2).forEach(GossipNet.Node::kill);
    long offset = time(last).wallMillis() - time(last).steadyMillis();
    last.suspendedMillis = HOUR;
    net.run(60_000);
    assertThat(time(last).isConfirmed()).isTrue();
    assertThat(time(last).wallMillis() - time(last).steadyMillis()).isCloseTo(offset, within(200L));
    last.kill();
    last.start();
    net.run(60_000);
    assertThat(time(last).isConfirmed()).isFalse();
  }

  private static GossipNet formed(int nodes) {
    var net = GossipNet.formed(1, nodes, 120_000);
    net.run(3_000);
    return net;
  }

  private static void assertTime(GossipNet net, long aheadMillis) {
    assertThat(net.nodes).allSatisfy(node -> {
      assertThat(time(node).isConfirmed()).isTrue();
      assertThat(time(node).wallMillis() - net.nowMillis() - aheadMillis).isBetween(-500L, 500L);
    });
  }

  private static Moment time(GossipNet.Node node) {
    return node.gossiper.time().at(node.moment().steadyMillis(), node.moment().wallMillis());
  }
}
