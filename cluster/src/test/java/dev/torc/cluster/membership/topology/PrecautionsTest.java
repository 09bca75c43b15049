package dev.torc.cluster.membership.topology;

import static dev.torc.cluster.membership.topology.TopologyExamples.cluster;
import static dev.torc.cluster.membership.topology.TopologyExamples.node;
import static dev.torc.cluster.membership.topology.TopologyExamples.place;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PrecautionsTest {
  private static final OperatorChange JOIN = new OperatorChange.Join(place(9), Optional.empty());

  /** @param down the numbers of the nodes that cannot be reached */
  private static Optional<String> refusal(OperatorChange change, Topology present, Integer... down) {
    var unreached = Set.of(down);
    return new Precautions(node -> !unreached.contains((int) node.value()), node -> "n" + node.value(),
        List.of(0, 1, 2))
        .against(change, present);
  }

  private static OperatorChange stand(int number, Standing standing) {
    return new OperatorChange.Stand(node(number), standing);
  }

  @Test
  void aNodeThatIsUpIsNotDeclaredDead() {
    var replace = new OperatorChange.Join(place(9), Optional.of(node(2)));
    assertThat(refusal(stand(2, Standing.DEAD), cluster(4, 3))).hasValueSatisfying(
        why -> assertThat(why).startsWith("n2 is up"));
    assertThat(refusal(replace, cluster(4, 3))).isPresent();
    assertThat(refusal(stand(2, Standing.DEAD), cluster(4, 3), 2)).isEmpty();
    assertThat(refusal(replace, cluster(4, 3), 2)).isEmpty();
  }

  @Test
  void asManyNodesStayAsAKeyHasReplicas() {
    assertThat(refusal(stand(2, Standing.OUT), cluster(4, 3))).isEmpty();
    assertThat(refusal(stand(2, Standing.OUT), cluster(3, 3))).hasValueSatisfying(
        why -> assertThat(why).startsWith("only 2 nodes would stay"));
    assertThat(refusal(stand(2, Standing.DEAD), cluster(3, 3), 2)).isPresent();
  }

  @Test
  void aDataCentreWithoutMembersCanBeGivenUp() {
    var present = new OperatorChange.Replicate("south", 3, false).on(cluster(3, 3)).orElseThrow();
    var precautions = new Precautions(node -> true, Object::toString, List.of(0));

    assertThat(precautions.whyImpossible(new OperatorChange.Replicate("south", 0, true), present)).isEmpty();
    assertThat(precautions.whyImpossible(new OperatorChange.Replicate("south", 2, false), present)).isPresent();
    assertThat(precautions.whyImpossible(new OperatorChange.Replicate("north", 0, true), present)).isPresent();
  }

  @Test
  void theLastDataCentreWithMembersKeepsItsReplicas() {
    var present = new OperatorChange.Replicate("south", 3, false).on(cluster(3, 3)).orElseThrow();

    assertThat(refusal(new OperatorChange.Replicate("dc", 0, false), present)).isPresent();
  }

  @Test
  void aClusterWithFewerNodesThanReplicasMayGrow() {
    assertThat(refusal(JOIN, cluster(1, 3))).isEmpty();
  }

  @Test
  void halfOfTheOwnersOfEachSlotMustBeUp() {
    assertThat(refusal(JOIN, cluster(3, 3), 1)).isEmpty();
    assertThat(refusal(JOIN, cluster(3, 3), 1, 2)).hasValueSatisfying(
        why -> assertThat(why).startsWith("of the 3 nodes that hold slot 0, 1 can be reached"));
    assertThat(refusal(JOIN, cluster(2, 2), 1)).as("one of two is half").isEmpty();
  }

  @Test
  void halfOfTheOwnersOfEachPrefixMustBeUpIfANodeIsDeclaredDead() {
    var present = cluster(6, 4);
    var owners = present.owners().of(0).first(2);
    int first = (int) owners.getFirst().value();
    int second = (int) owners.getLast().value();
    var replace = new OperatorChange.Join(place(9), Optional.of(node(first)));
    for (var change : List.of(stand(first, Standing.DEAD), replace)) {
      assertThat(refusal(change, present, first)).isEmpty();
      assertThat(refusal(change, present, first, second))
          .contains("of the 2 nodes that hold slot 0 for prefixes with N 2, 0 can be reached");
    }
    assertThat(refusal(JOIN, present, first, second)).isEmpty();
  }

  @Test
  void aChangeThatChangesNothingIsNeverRefused() {
    assertThat(refusal(stand(2, Standing.IN), cluster(3, 3), 1, 2, 3)).isEmpty();
  }

  @Test
  void aChangeThatMovesNoSlotIsPossibleWhileNodesAreDown() {
    assertThat(refusal(new OperatorChange.Limit(1_000), cluster(3, 3), 1, 2)).isEmpty();
  }
}
