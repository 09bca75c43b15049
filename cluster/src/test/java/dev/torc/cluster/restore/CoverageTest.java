package dev.torc.cluster.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.Holders;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.restore.Coverage.Base;
import dev.torc.cluster.restore.Coverage.Dated;
import dev.torc.cluster.restore.Coverage.Log;
import dev.torc.cluster.restore.Coverage.Range;
import dev.torc.cluster.restore.Coverage.Span;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class CoverageTest {
  private static final long SKEW = 5;
  private static final Base FIRST = new Base("first", 100, 110);
  private static final Base SECOND = new Base("second", 600, 610);
  private static final List<Dated<Topology>> THREE = List.of(Dated.of(1, topology(1, 2, 3)));

  @Test
  void theLatestBackupThatReachesATimeIsUsed() {
    var coverage = of(THREE, log(1, 0, 900), log(2, 0, 910), log(3, 0, 920));
    assertThat(coverage.spans()).containsExactly(span(115, 614, FIRST), span(615, 910, SECOND));
    assertThat(coverage.baseOf(114)).isEmpty();
    assertThat(coverage.baseOf(614)).contains(FIRST);
    assertThat(coverage.baseOf(910)).contains(SECOND);
    assertThat(coverage.reachOf(FIRST)).contains(new Range(115, 910));
    assertThat(coverage.latest()).contains(910L);
    assertThat(coverage.nearest(911)).containsExactly(910L);
    assertThat(coverage.nearest(50)).containsExactly(115L);
  }

  @Test
  void oneNodeOfThreeAtATimeMayHaveAHole() {
    assertThat(of(THREE, log(1, 0, 900), log(2, 0, 900)).latest()).contains(900L);
    var inTurn = of(THREE, log(1, 0, 200), log(1, 300, 900), log(2, 0, 300), log(2, 400, 900), log(3, 0, 400));
    assertThat(inTurn.spans()).containsExactly(span(115, 614, FIRST), span(615, 900, SECOND));
  }

  @Test
  void aGapEndsTheReachOfEachEarlierBackup() {
    var coverage = of(THREE, log(1, 0, 200), log(1, 301, 900), log(2, 0, 300), log(2, 400, 900), log(3, 0, 900));
    assertThat(coverage.gaps().getFirst()).isEqualTo(new Range(301, 301));
    assertThat(coverage.spans()).containsExactly(span(115, 300, FIRST), span(615, 900, SECOND));
    assertThat(coverage.nearest(500)).containsExactly(300L, 615L);
  }

  @Test
  void aStreamThatAWrongClockHasClosedHidesNoLaterGap() {
    var coverage = of(List.of(Dated.of(1, topology(1))), log(1, 0, 100_000), log(1, 300, 400), log(1, 500, 900));
    assertThat(coverage.baseOf(450)).isEmpty();
    assertThat(coverage.latest()).contains(900L);
  }

  @Test
  void aBackupThatBeganInAGapReachesNothing() {
    assertThat(of(THREE, log(1, 100, 500), log(2, 100, 500)).spans()).isEmpty();
    assertThat(of(THREE, log(1, 99, 500), log(2, 99, 500)).spans()).containsExactly(span(115, 500, FIRST));
  }

  @Test
  void nothingIsCoveredWithoutATopologyOrByAStreamThatIsNotClosedYet() {
    assertThat(of(List.of(), log(1, 0, 900), log(2, 0, 900)).spans()).isEmpty();
    assertThat(of(THREE, log(1, 0, 900), log(2, 950, 0)).spans()).isEmpty();
  }

  @Test
  void theReplacementOfADeadNodeIsNoGap() {
    var history = List.of(Dated.of(1, topology(1, 2, 3)), Dated.of(300, moving(topology(1, 2, 3), 1, 2, 4)),
        Dated.of(400, topology(1, 2, 4)));
    assertThat(of(history, log(1, 0, 900), log(2, 0, 500), log(3, 0, 200), log(4, 0, 900)).latest()).contains(900L);
  }

  @Test
  void theNextOwnersOfAMovingSlotCountFromShortlyBeforeTheirEpoch() {
    var history = List.of(Dated.of(1, topology(1, 2, 3)), Dated.of(300, moving(topology(1, 2, 3), 1, 3, 4)));
    assertThat(of(history, log(1, 0, 900), log(2, 0, 900)).latest()).contains(300 - 2 * SKEW - 1);
  }

  @Test
  void aNodeThatHasLeftForGoodHasNoHole() {
    var history = List.of(Dated.of(1, topology(1)), Dated.of(300, topology(2)));
    assertThat(of(history, log(1, 0, 301), log(2, 0, 500)).latest()).contains(301L);
    assertThat(of(history, new Log(new NodeId(1), 0, 301, true), log(2, 0, 500)).latest()).contains(500L);
  }

  @Test
  void aKeyOnOneNodeNeedsThatNodeWhileItsPolicyHolds() {
    var logs = List.of(log(1, 0, 900), log(2, 0, 900), log(3, 0, 200));
    var counts = List.of(Dated.of(1, List.of(0)), Dated.of(400, List.of(0, 1)), Dated.of(500, List.of(0)));
    assertThat(new Coverage(logs, THREE, counts, SKEW, List.of(FIRST, SECOND)).spans())
        .containsExactly(span(115, 389, FIRST), span(615, 900, SECOND));
  }

  @Test
  @Timeout(60)
  void aThousandNodesWithADeadOneAreJudgedForManyEpochs() {
    var large = topology(LongStream.rangeClosed(1, 1_000).toArray());
    var history = IntStream.range(0, 200).mapToObj(i -> Dated.of(4L * i, large)).toList();
    var logs = LongStream.rangeClosed(2, 1_000).mapToObj(node -> log(node, 0, 1_000 + node)).toList();
    assertThat(new Coverage(logs, history, List.of(), SKEW, List.of(FIRST)).latest().orElseThrow()).isBetween(1_002L,
        1_999L);
  }

  private static Coverage of(List<Dated<Topology>> history, Log... logs) {
    return new Coverage(List.of(logs), history, List.of(), SKEW, List.of(SECOND, FIRST));
  }

  private static Log log(long node, long beginMillis, long closedMillis) {
    return new Log(new NodeId(node), beginMillis, closedMillis, false);
  }

  private static Span span(long fromMillis, long toMillis, Base base) {
    return new Span(new Range(fromMillis, toMillis), base);
  }

  private static Topology moving(Topology from, long... next) {
    var holders = new Holders(LongStream.of(next).mapToObj(NodeId::new).toList(), 3);
    return from.withSlots(new TreeMap<>(), new TreeMap<>(Map.of(7, holders)), new TreeSet<>());
  }

  private static Topology topology(long... nodes) {
    return Topology.first(Ring.of(IntStream.range(0, nodes.length)
        .mapToObj(i -> new RingMember(new NodeId(nodes[i]), i, 1, "zone", "dc")).toList(), 3));
  }
}
