package dev.torc.cluster.membership.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import dev.torc.cluster.membership.gossip.GossipEffect.PeerDown;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Measures detection in clusters of up to a thousand nodes: its cost, its speed, and that no live node becomes down.
 */
@Tag("system")
class DetectionScaleTest {
  private static final double LOSS = 0.05;

  @ParameterizedTest
  @MethodSource("powersOfTen")
  void newsReachesAllInRoundsThatGrowAsTheLogarithmAndADeathInTenSecondsForAFewBytes(int size) {
    var net = GossipNet.standing(size, size, GossipNet.defaults("torc", size));
    net.loss = LOSS;
    long datagrams = net.datagrams;
    long cpu = cpuNanos();
    double bytesPerSecond = bytesPerSecond(net, 10);
    double datagramsPerSecond = (net.datagrams - datagrams) / 10.0 / size;
    double cpuMicros = (cpuNanos() - cpu) / 1_000.0 / 10 / size;
    var restarted = net.nodes.get(size / 2);
    restarted.kill();
    restarted.start();
    long news = net.runUntil(15_000, () -> net.nodes.stream().allMatch(node -> node.gossiper.members().stream()
        .anyMatch(member -> member.id().equals(restarted.id) && member.generation() == restarted.generation)));
    net.run(5_000);
    long down = untilDownEverywhere(net, net.nodes.get(size / 3));
    System.out.printf(Locale.ROOT,
        "detection, %,d nodes, 5 %% loss: news reaches all in %.1f rounds, a crash is down everywhere after %.1f s; "
            + "per node and second %.0f bytes in %.1f datagrams "
            + "(headers included), the longest of %d bytes; %.0f µs of CPU%n",
        size, news / 1_000.0, down / 1_000.0, bytesPerSecond, datagramsPerSecond, net.largestDatagram, cpuMicros);
    assertThat(bytesPerSecond).isLessThanOrEqualTo(1_500);
    assertThat(down).isLessThan(10_000);
    assertThat(news / 1_000.0).isLessThan(2 + Math.log(size) / Math.log(2));
    assertThat(downs(net)).isEqualTo(size - 1);
  }

  static IntStream powersOfTen() {
    return TestSize.of(IntStream.of(10, 100), IntStream.of(10, 100, 1_000));
  }

  static long untilDownEverywhere(GossipNet net, GossipNet.Node dead) {
    dead.kill();
    return net.runUntil(30_000,
        () -> net.nodes.stream().allMatch(node -> !node.up || node.events.contains(new PeerDown(dead.id))));
  }

  static int downs(GossipNet net) {
    return net.nodes.stream().mapToInt(node -> node.saw(PeerDown.class).size()).sum();
  }

  @Test
  @Tag("long")
  void inAnHourOfLossAndPausesNoneOfSixtyNodesIsDown() {
    assertNoneIsDown(60, 3_600, 60);
  }

  @Test
  @Tag("long")
  void duringLossAndPausesNoneOfAThousandNodesIsDown() {
    assertNoneIsDown(1_000, TestSize.of(60, 3_600), 300);
  }

  private static void assertNoneIsDown(int size, int seconds, int secondsBetweenPauses) {
    var net = GossipNet.standing(7, size, GossipNet.defaults("torc", size));
    net.loss = LOSS;
    long cpu = cpuNanos();
    for (int second = 0; second < seconds; second++) {
      net.run(1_000);
      for (var node : net.nodes) {
        if (!node.sleeps && net.random.nextInt(secondsBetweenPauses) == 0) {
          node.sleep(1_000 + net.random.nextInt(2_000));
        }
      }
      if (size == 1_000 && second % 300 == 299) {
        System.out.printf("detection, %,d nodes after %d s: %d convictions%n", size, second + 1, downs(net));
      }
    }
    int suspicions = net.nodes.stream().mapToInt(node -> node.saw(GossipEffect.PeerUnreached.class).size()).sum();
    System.out.printf(Locale.ROOT,
        "detection, %,d nodes, %d s of 5 %% loss, each asleep for 1-3 s every %d s: %d suspicions, "
            + "%d convictions; %.0f µs of CPU per node and second%n",
        size, seconds, secondsBetweenPauses, suspicions, downs(net), (cpuNanos() - cpu) / 1_000.0 / seconds / size);
    assertThat(net.nodes.stream().flatMap(node -> node.saw(PeerDown.class).stream())).isEmpty();
    assertThat(suspicions).isPositive();
  }

  @ParameterizedTest
  @MethodSource("sizes")
  @Tag("long")
  void afterAMinuteOfHalfLossAllNodesAreUpAgainAndTrafficIsNormal(int size) {
    assertRecovered(size);
  }

  static IntStream sizes() {
    return TestSize.of(IntStream.of(5, 60), IntStream.of(5, 60, 300, 1_000));
  }

  /** The votes of such a minute must also end. Otherwise they would keep a thousand nodes busy long after it. */
  private static void assertRecovered(int size) {
    var net = GossipNet.standing(size, size, GossipNet.defaults("torc", size));
    net.loss = 0.5;
    double during = bytesPerSecond(net, 60);
    net.loss = 0;
    long recovered = net.runUntil(10_000, () -> allSeeAll(net.nodes));
    long convicted = net.nodes.stream().flatMap(node -> node.saw(PeerDown.class).stream()).distinct().count();
    net.nodes.forEach(node -> node.events.clear());
    net.run(10_000);
    double after = bytesPerSecond(net, 50);
    assertThat(downs(net)).isZero();
    assertThat(allSeeAll(net.nodes)).isTrue();
    assertThat(after).isLessThanOrEqualTo(1_500);
    System.out.printf(Locale.ROOT,
        "detection, %,d nodes after a minute of 50 %% loss: all see all after %.1f s; "
            + "%.0f bytes per node and second, %.0f during it, when %d counted as down for a while%n",
        size, recovered / 1_000.0, after, during, convicted);
  }

  private static double bytesPerSecond(GossipNet net, int seconds) {
    long before = net.datagramBytes;
    net.run(seconds * 1_000L);
    return (net.datagramBytes - before) / (double) seconds / net.nodes.size();
  }

  static boolean allSeeAll(List<GossipNet.Node> nodes) {
    return nodes.stream().allMatch(node -> nodes.stream().allMatch(other -> node.gossiper.alive(other.id)));
  }

  private static long cpuNanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }
}
