package dev.torc.cluster.membership.topology;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.Copies;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.membership.gossip.Founding;
import dev.torc.cluster.network.message.Member;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FormerLayoutTest {
  private static final Copies ONE_IN_EACH = Copies
      .of(List.of(new Copies.OfCenter("east", 1, false), new Copies.OfCenter("west", 1, false)));

  private static List<Member> members(String... centers) {
    return Founding.formed(IntStream.range(0, centers.length)
        .mapToObj(i -> Member.founding(new NodeId(i + 1), "n" + i, 1, "host", 1, 2, "zone", centers[i], 1)).toList(),
        2);
  }

  private static Topology founded(List<Member> members) {
    return Topology.first(Ring.of(members.stream().map(Member::ringMember).toList(), 2));
  }

  @Test
  void theLayoutReturnsWhenAllNodesHaveTheirPlaces() {
    var members = members("east", "west");
    var original = new OperatorChange.Weigh(new NodeId(1), 3).on(founded(members)).orElseThrow();
    original = original.withTerms(new Topology.Terms(Copies.spread(2), 1_000));
    var layout = FormerLayout.decode(FormerLayout.of(original, members, List.of(3)).encode());
    var present = founded(members("default", "default"));
    for (var member : members) {
      assertThat(FormerLayout.isDue(present, members)).isFalse();
      present = new OperatorChange.Relocate(member.id(), "zone", member.dataCenter()).on(present).orElseThrow();
    }
    assertThat(FormerLayout.isDue(present, members)).isTrue();
    for (var change : members.stream().map(layout::changes).flatMap(List::stream).toList()) {
      present = change.on(present).orElse(present);
    }
    assertThat(present.places()).isEqualTo(original.places());
    assertThat(present.terms()).isEqualTo(original.terms());
    assertThat(layout.overrides(new OperatorChange.Replicate("", 3, false))).isTrue();
    assertThat(layout.overrides(new OperatorChange.Replicate("", 1, false))).isFalse();
  }

  @Test
  void replicasStaySpreadIfADataCentreHasNoNode() {
    assertThat(new Precautions(any -> true, NodeId::toString, List.of(0))
        .whyImpossible(new OperatorChange.Distribute(ONE_IN_EACH), founded(members("east", "north")))).get().asString()
        .contains("'west'");
  }

  @Test
  void aFormerLayoutTakesNoReplicaAway() {
    var present = founded(members("east", "north"));
    var change = new OperatorChange.Distribute(Copies.of(List.of(new Copies.OfCenter("east", 2, false))));
    var precautions = new Precautions(any -> true, NodeId::toString, List.of(0));
    assertThat(precautions.whyImpossible(change, present).or(() -> precautions.against(change, present))).isPresent();
  }
}
