package dev.torc.cluster.membership.topology;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.AcceptorState;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Seat;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.environment.TestSize;
import dev.torc.cluster.membership.topology.AgreementSimulation.Mutant;
import dev.torc.cluster.network.message.TopologyMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AgreementTest {
  private static final int SEEDS = Integer.getInteger("topology.seeds", TestSize.of(50, 200));

  @Test
  void anEpochHasOneValueAndEachChangeEnds() {
    int epochs = 0;
    int answered = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      var simulation = new AgreementSimulation(seed, Mutant.NONE);
      assertThat(simulation.run()).as("seed " + seed).isEmpty();
      epochs += simulation.epochs();
      answered += simulation.answered();
    }
    assertThat(answered).isGreaterThan(SEEDS);
    assertThat(epochs).isGreaterThan(5 * SEEDS);
  }

  @Test
  void anEpochHasOneValueAlthoughDisksRefuseWrites() {
    int epochs = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      var simulation = new AgreementSimulation(seed, Mutant.NONE).withFailingDisks();
      assertThat(simulation.run()).as("seed " + seed).isEmpty();
      epochs += simulation.epochs();
    }
    assertThat(epochs).isGreaterThan(3 * SEEDS);
  }

  @Test
  void theSimulationFindsAVoteThatCountsWithoutBeingStored() {
    assertThat(LongStream.rangeClosed(1, 50).anyMatch(seed -> new AgreementSimulation(seed, Mutant.COUNTS_UNSAVED_VOTE)
        .withFailingDisks().run().filter(it -> it.startsWith("no majority has stored")).isPresent())).isTrue();
  }

  /** If a seed no longer shows its mutant, the message names one that does. */
  @ParameterizedTest
  @CsvSource({"FORGETS_VOTES, 65", "FORGETS_EPOCH, 11", "HIDES_ACCEPTED, 89", "VOTES_AHEAD, 713", "ANY_MAJORITY, 105"})
  void theSimulationFindsABrokenRule(Mutant mutant, long known) {
    LongPredicate shows = seed -> new AgreementSimulation(seed, mutant).run().filter(it -> it.startsWith("two"))
        .isPresent();

    assertThat(shows.test(known)).withFailMessage(() -> mutant + " needs another seed: "
        + LongStream.rangeClosed(1, 5_000).filter(shows).findFirst()).isTrue();
  }

  /** An operator may have the answer already that a user is deleted. */
  @Test
  void theAcceptorsCompleteAnEpochWhoseProposerHasFailed() {
    var nodes = council(List.of());
    var first = nodes.firstEntry().getValue().topology();
    var proposer = new NodeId(1);
    var chosen = new ArrayList<TopologyEffect>();
    deliver(proposer, nodes.get(proposer).change(7, new OperatorChange.Limit(1_000), 10_000, new Moment(0, 0)), nodes,
        chosen);
    assertThat(chosen).contains(new TopologyEffect.Ended(7, true));
    nodes.remove(proposer);
    assertThat(nodes.values()).allMatch(node -> node.topology().equals(first));
    for (long millis = 0; millis < 20_000; millis += 100) {
      var now = new Moment(millis, millis);
      nodes.forEach((id, node) -> deliver(id, node.onTick(now), nodes, new ArrayList<>()));
    }
    assertThat(nodes.values()).allMatch(node -> node.topology().terms().maxBytesPerSecond() == 1_000);
  }

  /** The member has its vote and has not proposed anything, so it learns from the answers that the others have none. */
  @Test
  void anyMemberRecoversACouncilThatHasLostItsVotes() {
    for (long by = 1; by <= 3; by++) {
      assertThat(recoveredBy(by, council(List.of(2L, 3L)))).as("by " + by).hasSize(1)
          .hasOnlyElementsOfType(TopologyEffect.Recovered.class);
    }
  }

  @Test
  void aRecoveredCouncilGetsAllItsSeatsAgain() {
    var nodes = council(List.of(2L, 3L));
    recoveredBy(1, nodes);

    assertThat(nodes.get(new NodeId(1)).topology().council()).hasSize(3).contains(new Seat(new NodeId(2), 4713));
  }

  @Test
  void aRecoveryCountsTheSlotsOfMembersThatHaveLostTheirDisks() {
    assertThat(recoveredBy(1, council(List.of(2L, 3L)))).containsExactly(new TopologyEffect.Recovered(7, Slot.COUNT));
  }

  @Test
  void aRecoveryCountsAnOwnerThatWasRemovedBeforeAsLost() {
    var self = new NodeId(1);
    var removed = new OperatorChange.Stand(new NodeId(3), Standing.DEAD).on(council(List.of()).get(self).topology());
    var survivor = new Agreement(self, removed.orElseThrow(), AcceptorState.none(Seat.ofFounder(self).number()),
        new SplittableRandom(1));
    var loss = new ForcedTopology.Loss(List.of(new NodeId(2)), List.of(), List.of(0), true);

    assertThat(survivor.recover(7, loss, 0, new Moment(0, 0))).contains(new TopologyEffect.Recovered(7, Slot.COUNT));
  }

  @Test
  void aRecoveryThatWouldLoseWritesChangesNothingUnlessTheLossIsAccepted() {
    var self = new NodeId(1);
    var present = TopologyExamples.cluster(3, 3);
    var survivor = new Agreement(self, present, AcceptorState.none(Seat.ofFounder(self).number()),
        new SplittableRandom(1));
    var loss = new ForcedTopology.Loss(List.of(new NodeId(2), new NodeId(3)), List.of(), List.of(0), false);

    assertThat(survivor.recover(7, loss, 0, new Moment(0, 0))).contains(new TopologyEffect.Declined(7, Slot.COUNT))
        .noneMatch(TopologyEffect.Follow.class::isInstance);
    assertThat(survivor.topology()).isEqualTo(present);
  }

  @Test
  void aRecoveryThatLosesNoWriteNeedsNoAcceptance() {
    var self = new NodeId(2);
    var survivor = new Agreement(self, TopologyExamples.cluster(2, 2),
        AcceptorState.none(Seat.ofFounder(self).number()), new SplittableRandom(1));
    var loss = new ForcedTopology.Loss(List.of(new NodeId(1)), List.of(), List.of(0), false);

    assertThat(survivor.recover(7, loss, 0, new Moment(0, 0))).contains(new TopologyEffect.Recovered(7, 0));
  }

  @Test
  void aRecoveryThatNamedTooFewNodesCanBeRepeated() {
    var self = new NodeId(1);
    var survivor = new Agreement(self, TopologyExamples.cluster(5, 5),
        AcceptorState.none(Seat.ofFounder(self).number()), new SplittableRandom(1));
    survivor.recover(6, new ForcedTopology.Loss(List.of(), List.of(), List.of(0), true), 0, new Moment(0, 0));
    var loss = new ForcedTopology.Loss(LongStream.of(2, 3, 4, 5).mapToObj(NodeId::new).toList(), List.of(), List.of(0),
        true);

    assertThat(survivor.recover(7, loss, 0, new Moment(0, 0))).contains(new TopologyEffect.Recovered(7, Slot.COUNT));
  }

  @Test
  void aRollCallFindsTheMembersThatHaveLostTheirVotes() {
    assertThat(rollCall(council(List.of(2L)), 3).trouble(AgreementTest::name)).isEmpty();
    assertThat(rollCall(council(List.of(2L, 3L)), 3).trouble(AgreementTest::name)).get().asString()
        .endsWith("of its 3 members, n2, n3 have lost the votes with the disk. If the former disks still exist, start"
            + " the nodes with them. Otherwise run: torc topology recover");
    assertThat(rollCall(council(List.of(2L)), 2).trouble(AgreementTest::name)).get().asString()
        .contains("n3 is down, and n2 has lost the votes").endsWith("torc topology recover --lost n3");
  }

  /** @param up so many of the nodes, from the first one on */
  private static CouncilState rollCall(Map<NodeId, Agreement> nodes, int up) {
    var call = new RollCall(5);
    var now = new Moment(0, 0);
    for (var question : call.onTick(nodes.get(new NodeId(1)).topology(), node -> node.value() <= up, now)) {
      nodes.get(question.to()).onMessage(new NodeId(1), question.message(), now)
          .forEach(answer -> call.onMessage(question.to(), ((TopologyEffect.Send) answer).message()));
    }
    return call.state(node -> node.value() <= up);
  }

  private static String name(NodeId node) {
    return "n" + node.value();
  }

  @Test
  void aMemberThatIsDownAndOneWithoutVotesAreNoMajority() {
    var nodes = council(List.of(2L));
    nodes.remove(new NodeId(3));
    nodes.values().forEach(node -> node.onPeerDown(new NodeId(3)));
    assertThat(recoveredBy(1, nodes)).hasSize(1).hasOnlyElementsOfType(TopologyEffect.Recovered.class);
  }

  @Test
  void noMemberDecidesAloneWhileAMajorityCanVote() {
    var nodes = council(List.of(2L));
    assertThat(recoveredBy(1, nodes)).containsExactly(new TopologyEffect.Ended(7, true));
    assertThat(nodes.values()).allMatch(node -> node.topology().council().size() == 3);
  }

  /** The result of a recovery. */
  private static List<TopologyEffect> recoveredBy(long id, Map<NodeId, Agreement> nodes) {
    var node = new NodeId(id);
    var effects = new ArrayList<TopologyEffect>();
    deliver(node,
        nodes.get(node).recover(7, new ForcedTopology.Loss(List.of(), List.of(), List.of(0), true), 10_000,
            new Moment(0, 0)),
        nodes, effects);
    deliver(node, nodes.get(node).onTick(new Moment(100, 100)), nodes, effects);
    return effects.stream().filter(it -> it instanceof TopologyEffect.Ended ended && ended.change() == 7
        || it instanceof TopologyEffect.Recovered).toList();
  }

  /** Three members that know that all are up. Some have lost their votes. */
  private static TreeMap<NodeId, Agreement> council(List<Long> withoutVotes) {
    var first = Topology.first(Ring.of(
        LongStream.of(1, 2, 3).mapToObj(id -> new RingMember(new NodeId(id), (int) id - 1, 1, "", "")).toList(), 3));
    var nodes = new TreeMap<NodeId, Agreement>();
    for (var member : first.members()) {
      long id = member.id().value();
      long seat = withoutVotes.contains(id) ? 4711 + id : Seat.ofFounder(member.id()).number();
      nodes.put(member.id(), new Agreement(member.id(), first, AcceptorState.none(seat), new SplittableRandom(id)));
    }
    nodes.values().forEach(node -> nodes.keySet().forEach(node::onPeerUp));
    return nodes;
  }

  /** Delivers everything but the news that an epoch was chosen, which the proposer cannot send any more. */
  private static void deliver(NodeId from, List<TopologyEffect> effects, Map<NodeId, Agreement> nodes,
      List<TopologyEffect> others) {
    for (var effect : effects) {
      if (effect instanceof TopologyEffect.Send send && nodes.containsKey(send.to())
          && !(send.message() instanceof TopologyMessage.Chosen && nodes.size() == 3)) {
        deliver(send.to(), nodes.get(send.to()).onMessage(from, send.message(), new Moment(0, 0)), nodes, others);
      } else {
        others.add(effect);
      }
    }
  }
}
