package dev.torc.verticles.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.membership.topology.TopologyExamples;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.UserTable;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TopologyLogTest {
  private static final Topology FIRST = Topology.first(Ring.of(List.of(place(1)), 1));

  private final TopologyLog log = new TopologyLog(node -> "n" + node.value(), FIRST, new Moment(0, 0));

  private static RingMember place(int number) {
    return new RingMember(new NodeId(number), number - 1, 1, "", "");
  }

  @Test
  void aJoinAndALeaveHaveALineAtTheirBeginningAndTheirEnd() {
    var joining = new OperatorChange.Join(place(2), Optional.empty()).on(FIRST).orElseThrow();
    assertThat(log.lines(joining)).containsExactly("node n2 joins");
    var joined = TopologyExamples.settled(joining);
    assertThat(log.lines(joined)).containsExactly("node n2 has joined, and holds all its slots");
    var leaving = new OperatorChange.Stand(new NodeId(1), Standing.OUT).on(joined).orElseThrow();
    assertThat(log.lines(leaving)).containsExactly("node n1 leaves");
    assertThat(log.lines(TopologyExamples.settled(leaving)))
        .containsExactly("node n1 is no member any more, and other nodes hold its slots");
  }

  @Test
  void eachUserThatChangesIsNamedWithoutItsRules() {
    var created = UserTable.OPEN.with(Bytes.of("ann"), List.of(Bytes.of(">secret")));
    assertThat(log.lines(FIRST.withUsers(created))).containsExactly("the user ann was created");
    var changed = created.with(Bytes.of("ann"), List.of(Bytes.of("on"))).with(Bytes.of("bob"), List.of());
    assertThat(log.lines(FIRST.withUsers(changed))).containsExactly("the user ann was changed",
        "the user bob was created");
    assertThat(log.lines(FIRST.withUsers(created))).containsExactly("the user ann was changed",
        "the user bob was deleted");
  }
}
