package dev.torc.cluster.membership.topology;

import static dev.torc.protocol.command.option.Level.ALL;
import static dev.torc.protocol.command.option.Level.EACH_QUORUM;
import static dev.torc.protocol.command.option.Level.LOCAL_QUORUM;
import static dev.torc.protocol.command.option.Level.ONE;
import static dev.torc.protocol.command.option.Level.QUORUM;
import static dev.torc.protocol.command.option.Level.SLOPPY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.Copies;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ToleranceTest {
  private static final String CAN_LOSE = "While all nodes are up, the cluster can lose ";
  private static final String TWICE_THREE = "east/1 east/2 east/3 west/1 west/2 west/3";
  private static final Copies THREE_IN_EACH = Copies
      .of(List.of(new Copies.OfCenter("east", 3, false), new Copies.OfCenter("west", 3, false)));

  private static Ring ring(String places, Copies copies) {
    var all = List.of(places.split(" ", -1));
    return Ring.of(IntStream.range(0, all.size()).mapToObj(i -> new RingMember(new NodeId(i + 1), i, 1,
        all.get(i).replaceFirst(".*/", ""), all.get(i).replaceFirst("/.*", ""))).toList(), copies,
        Ring.empty().table());
  }

  private static Tolerance of(String places, Copies copies, Level level) {
    return Tolerance.of(ring(places, copies), level, level);
  }

  @Test
  void aLocalLevelNeedsReplicasInEachRemainingDataCenter() {
    assertThat(of("a/1 a/2 b/3 b/4 c/5 c/6", Copies.spread(3), LOCAL_QUORUM).dataCenters().plain()).isEmpty();
  }

  @Test
  void eachOfThreeZonesOrDataCentersCanBeLost() {
    assertThat(of("d/a d/b d/c", Copies.spread(3), SLOPPY).lines()).containsExactly(CAN_LOSE + "any one zone.");
    var regions = of("a/z b/z c/z", Copies.spread(3), SLOPPY);
    assertThat(regions.dataCenters().ordered()).containsExactly("a", "b", "c");
    assertThat(regions.warning()).isEmpty();
  }

  @Test
  void oneZoneAloneHasNoLineAndNoWarning() {
    for (var ring : List.of(Ring.empty(), ring("d/z d/z d/z", Copies.spread(3)))) {
      var tolerance = Tolerance.of(ring, SLOPPY, SLOPPY);
      assertThat(tolerance.zones().plain()).isEmpty();
      assertThat(tolerance.lines()).isEmpty();
      assertThat(tolerance.warning()).isEmpty();
    }
  }

  @Test
  void withTwoDataCentersTheDefaultLevelFailsAndTheWarningSaysWhatToDo() {
    var tolerance = of(TWICE_THREE, THREE_IN_EACH, SLOPPY);
    assertThat(tolerance.lines()).containsExactly(CAN_LOSE + "any one zone.", CAN_LOSE + "no data centre.");
    assertThat(tolerance.warning().orElseThrow())
        .contains("east or west, even GET fails", "level sloppy", "local_quorum", "a third data centre")
        .doesNotContain("torc replicas");
  }

  @Test
  void localLevelsKeepPlainCommandsButNoOrderedOnes() {
    var tolerance = of(TWICE_THREE, THREE_IN_EACH, LOCAL_QUORUM);
    assertThat(tolerance.lines()).containsExactly(CAN_LOSE + "any one zone.",
        CAN_LOSE + "any one data centre for plain commands, and no data centre for ordered ones.");
    assertThat(tolerance.warning()).isEmpty();
  }

  @Test
  void onlyTheSmallerOfTwoDataCentersCanBeLost() {
    var tolerance = of("east/1 east/2 west/1", Copies.spread(3), SLOPPY);
    assertThat(tolerance.lines()).endsWith(CAN_LOSE + "only the data centre west.");
    assertThat(tolerance.warning().orElseThrow()).contains("the data centre east,");
  }

  @Test
  void fallbacksCountOnlyForPlainCommandsAndReplaceNoLastOwner() {
    var twoZones = of("d/a d/a d/a d/b d/b d/b", Copies.spread(3), SLOPPY).zones();
    assertThat(twoZones.plain()).containsExactly("a", "b");
    assertThat(twoZones.ordered()).isEmpty();
    var spread = of(TWICE_THREE, Copies.spread(3), SLOPPY);
    assertThat(spread.dataCenters().plain()).as("some slots have all owners in one data centre").isEmpty();
    assertThat(spread.warning().orElseThrow()).contains("torc replicas NAME N", "local_quorum");
  }

  @Test
  void bothLevelsCount() {
    var ring = ring(TWICE_THREE, THREE_IN_EACH);
    assertThat(Tolerance.of(ring, ONE, ALL).zones().plain()).isEmpty();
    assertThat(Tolerance.of(ring, ALL, ONE).zones().ordered()).isEmpty();
    var eachWrite = Tolerance.of(ring, LOCAL_QUORUM, EACH_QUORUM);
    assertThat(eachWrite.zones().plain()).hasSize(6);
    assertThat(eachWrite.dataCenters().plain()).isEmpty();
    assertThat(eachWrite.warning()).as("GET works").isEmpty();
  }

  @Test
  void aLocalLevelNeedsTheZoneThatHasMostReplicasOfItsDataCenter() {
    assertThat(of("east/1 east/1 east/2 west/1 west/2 west/3", THREE_IN_EACH, LOCAL_QUORUM).lines())
        .startsWith(CAN_LOSE + "any one zone but east/1.");
  }

  @Test
  void hundredsOfZonesTakeOneShortLine() {
    var places = String.join(" ", IntStream.range(0, 200).mapToObj(i -> "d/z" + i).toList());
    assertThat(of(places, Copies.spread(3), QUORUM).lines()).containsExactly(CAN_LOSE + "any one zone.");
    var names = IntStream.range(100, 300).mapToObj(i -> "z" + i).toList();
    var some = new Tolerance.Losses(names, names.subList(0, 20), names.subList(0, 20));
    var tolerance = of("d/z", Copies.spread(3), QUORUM);
    assertThat(new Tolerance(some, tolerance.dataCenters(), tolerance.warning()).lines())
        .containsExactly(CAN_LOSE + "only the zone z100, z101, z102, z103, z104 or one of 15 more.");
  }
}
