package dev.torc.cli.ring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.IntBinaryOperator;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RoundTripsTest {
  /** The views of the first nodes. */
  private static List<RingView> views(int answering, int nodes, IntFunction<String> place, IntBinaryOperator micros) {
    return IntStream.range(0, answering).mapToObj(self -> {
      var info = new StringBuilder("ring_digest:1\nnode_name:n" + self + "\nsync_us:" + (self + 1) * 1_500 + "\n");
      for (int i = 0; i < nodes; i++) {
        info.append("node" + i + ":name=n" + i + ",state=up," + place.apply(i)
            + (i == self ? "" : ",round_trip_us=" + micros.applyAsInt(self, i)) + "\n");
      }
      return RingView.parse(info.toString());
    }).toList();
  }

  @Test
  void aSmallClusterShowsEachPairAndEachSyncTime() {
    var views = views(2, 3, i -> "zone=z", (from, to) -> from + to == 1 ? 240 : 70_400);

    assertThat(RoundTrips.render(views)).isEqualTo("""
        Round trips between nodes:
        from      n0      n1       n2
        n0         -  0.2 ms  70.4 ms
        n1    0.2 ms       -  70.4 ms
        n2         -       -        -
        """);
    assertThat(RingTable.render(views, false)).containsPattern("compared +sync +suspected by")
        .containsPattern("n0 .* 1\\.5 ms  -\nn1 .* 3\\.0 ms  -\nn2 .* -  -\n");
  }

  @Test
  void aLargeClusterShowsItsZonesAndItsLongestRoundTrip() {
    var views = views(30, 300, i -> "zone=z" + i % 2,
        (from, to) -> from == 7 && to == 299 ? 300_000 : (from + to) % 2 == 0 ? 200 : 2_000);

    assertThat(RoundTrips.render(views)).isEqualTo("""
        Median round trips between zones:
        from      z0      z1
        z0    0.2 ms  2.0 ms
        z1    2.0 ms  0.2 ms
        The longest is 300.0 ms, from n7 to n299.
        """);
  }

  @Test
  void manyZonesAreJoinedToDataCentersAndManyOfThoseToOneRow() {
    assertThat(RoundTrips.render(views(3, 30, i -> "zone=z" + i + ",data_center=d" + i % 3, (from, to) -> 1)))
        .startsWith("Median round trips between data centres:").hasLineCount(6);
    assertThat(RoundTrips.render(views(3, 30, i -> "zone=z,data_center=d" + i, (from, to) -> 1))).hasLineCount(4);
  }

  @Test
  void withSeveralDataCentersAZoneIsNamedWithItsOwn() {
    assertThat(RingTable.render(views(1, 2, i -> "zone=z,data_center=d" + i, (from, to) -> 1), false))
        .contains(" d0/z ", " d1/z ");
  }

  @Test
  void aSingleNodeHasNoTable() {
    assertThat(RoundTrips.render(views(1, 1, i -> "zone=z", (from, to) -> 1))).isEmpty();
  }
}
