package dev.torc.verticles;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.membership.topology.TopologyExamples;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberState;
import dev.torc.cluster.network.wire.gossip.JoinRequest;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The names of n1, n2, and of a node that joins them. */
class NewcomerNameTest {
  private static final Member FIRST = member(1, "n1");
  private static final Member SECOND = member(2, "n2");

  private static Member member(long id, String name) {
    return Member.founding(new NodeId(id), name, 1, "127.0.0.1", 7_000 + (int) id, 17_000 + (int) id, "", "", 1)
        .withStanding(MemberState.NORMAL, 17, (int) id);
  }

  private static NewcomerName joining(Member newcomer, String replaced, Member... members) {
    return NewcomerName.of(new JoinRequest("torc", newcomer, replaced, false), List.of(members), Optional.empty());
  }

  @Test
  void aNewNodeMayHaveTheNameOfTheOneThatItReplaces() {
    var joining = joining(member(3, "n2"), "n2", FIRST, SECOND);
    assertThat(joining.refusal()).isEmpty();
    assertThat(joining.replaced()).containsExactly(SECOND);
  }

  @Test
  void aReplacementWithTheOldNameCanBeReplaced() {
    var members = List.of(member(1, "n2"), SECOND);
    for (int dead = 0; dead < members.size(); dead++) {
      var topology = new OperatorChange.Stand(members.get(dead).id(), Standing.DEAD).on(TopologyExamples.cluster(2, 2));
      var joining = NewcomerName.of(new JoinRequest("torc", member(3, "n2"), "n2", false), members, topology);
      assertThat(joining.refusal()).isEmpty();
      assertThat(joining.replaced().getFirst()).isEqualTo(members.get(1 - dead));
    }
  }

  @Test
  void noOtherNameMayBeUsedTwice() {
    assertThat(joining(member(3, "n3"), "", FIRST, SECOND).refusal()).isEmpty();
    assertThat(joining(member(3, "n2"), "", FIRST, SECOND).refusal().orElseThrow()).contains("another node", "n2");
    assertThat(joining(member(3, "n1"), "n2", FIRST, SECOND).refusal().orElseThrow()).contains("another node", "n1");
  }

  @Test
  void theReplacedNodeMustBeOneMember() {
    assertThat(joining(member(3, "n3"), "n9", FIRST, SECOND).refusal().orElseThrow())
        .isEqualTo("no node has the name n9; the nodes are n1, n2");
    assertThat(joining(member(3, "n3"), "n2", FIRST, SECOND, member(4, "n2")).refusal().orElseThrow())
        .contains("more than one node has the name n2");
  }

  @Test
  void aNodeThatDidNotGetTheAnswerAsksAgain() {
    var newcomer = member(3, "n2");
    assertThat(joining(newcomer, "n2", FIRST, SECOND, newcomer).refusal()).isEmpty();
    assertThat(joining(newcomer, "n2", FIRST, newcomer).refusal()).as("the lost node is removed already").isEmpty();
  }
}
