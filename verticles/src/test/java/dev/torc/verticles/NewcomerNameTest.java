package dev.torc.verticles;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.message.Member;
import dev.torc.cluster.message.MemberState;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.wire.gossip.JoinRequest;
import java.util.List;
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
    return NewcomerName.of(new JoinRequest("torc", newcomer, replaced, false), List.of(members));
  }

  @Test
  void aNewNodeMayHaveTheNameOfTheOneThatItReplaces() {
    var joining = joining(member(3, "n2"), "n2", FIRST, SECOND);
    assertThat(joining.refusal()).isEmpty();
    assertThat(joining.replaced()).containsExactly(SECOND);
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
