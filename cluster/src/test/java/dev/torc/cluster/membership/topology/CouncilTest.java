package dev.torc.cluster.membership.topology;

import static dev.torc.cluster.membership.topology.TopologyExamples.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Seat;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CouncilTest {
  private final List<TopologyMember> members = new ArrayList<>();
  private final TreeSet<Long> down = new TreeSet<>();

  private void member(int number, Standing standing, String zone, String dataCenter) {
    members.add(new TopologyMember(new RingMember(node(number), number, 1, zone, dataCenter), standing));
  }

  private void members(int count) {
    IntStream.rangeClosed(1, count).forEach(number -> member(number, Standing.IN, "zone", "dc"));
  }

  /** @param present the numbers of the nodes with a seat now */
  private List<Long> chosen(Integer... present) {
    var seats = Stream.of(present).map(number -> new Seat(node(number), number)).toList();
    return Council.of(members, seats, node -> !down.contains(node.value())).stream().map(id -> id.value()).sorted()
        .toList();
  }

  @Test
  void fiveMembersHaveFiveSeatsThreeHaveThreeAndFewerHaveOne() {
    int[] seats = {0, 1, 1, 3, 3, 5, 5, 5};
    for (int count = 1; count < seats.length; count++) {
      members.clear();
      members(count);
      assertThat(chosen()).as("%d members", count).hasSize(seats[count]);
    }
  }

  @Test
  void aDeadMemberHasNoSeatAndDoesNotCount() {
    members(4);
    member(5, Standing.DEAD, "zone", "dc");
    assertThat(chosen(5, 4, 3)).containsExactly(1L, 3L, 4L);
  }

  @Test
  void aMemberThatIsDownComesAfterAllThatAreUp() {
    members(4);
    down.add(1L);
    assertThat(chosen(1, 2, 3)).containsExactly(2L, 3L, 4L);
    down.addAll(List.of(2L, 3L));
    assertThat(chosen(1, 2, 3)).containsExactly(1L, 2L, 4L);
  }

  @Test
  void aMemberThatLeavesComesAfterThoseThatStay() {
    members(3);
    member(4, Standing.OUT, "zone", "dc");
    assertThat(chosen(2, 3, 4)).containsExactly(1L, 2L, 3L);
    down.add(1L);
    assertThat(chosen(1, 2, 3)).as("it is up").containsExactly(2L, 3L, 4L);
  }

  @Test
  void thePresentCouncilStays() {
    members(9);
    assertThat(chosen(2, 4, 6, 8, 9)).containsExactly(2L, 4L, 6L, 8L, 9L);
  }

  @Test
  void aNewSeatGoesToADataCentreAndThenToAZoneWithoutOne() {
    member(1, Standing.IN, "a", "dc1");
    member(2, Standing.IN, "a", "dc1");
    member(3, Standing.IN, "b", "dc1");
    member(4, Standing.IN, "a", "dc2");
    assertThat(chosen()).containsExactly(1L, 3L, 4L);
    assertThat(chosen(1, 2)).containsExactly(1L, 2L, 4L);
  }
}
