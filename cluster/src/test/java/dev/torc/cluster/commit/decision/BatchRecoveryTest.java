package dev.torc.cluster.commit.decision;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.batch.Proposal;
import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.effect.SingleEffects;
import dev.torc.cluster.runtime.upkeep.Upkeep;
import dev.torc.cluster.sim.cluster.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The first of five nodes recovers a batch. Its home is on the first three, and another key on the last three. */
class BatchRecoveryTest {
  private static final List<NodeId> NODES = LongStream.rangeClosed(1, 5).mapToObj(NodeId::new).toList();
  private static final Ring RING = Ring
      .of(NODES.stream().map(id -> new RingMember(id, NODES.indexOf(id), 1, "", "")).toList(), 3);
  private static final BatchHeader HEADER = new BatchHeader(7, 1, 0, 1_000, 1_000, 150,
      List.of(new Place(0, 3, new PreferenceList(NODES.subList(0, 3))),
          new Place(1, 3, new PreferenceList(NODES.subList(2, 5)))),
      NODES);
  private static final Moment NOW = new Moment(0, 0);
  private static final StoreAnswer YES = new BatchAnswer.Promised(true, Optional.empty());
  private static final StoreAnswer NO = new BatchAnswer.Promised(false, Optional.empty());
  private static final StoreAnswer SILENT = new StoreAnswer.Failed(StoreAnswer.Cause.LOST, "no answer");
  private static final StoreAnswer LOST_DISK = new BatchAnswer.Outside(false);

  private int acceptors = NODES.size();

  @Test
  void aMissingVoteIsNoReasonToAbort() {
    assertThat(outcome(YES, YES, SILENT, SILENT, SILENT)).isEmpty();
    assertThat(outcome(YES, YES, SILENT, NO, SILENT)).contains(Verdict.ABORTED);
  }

  @Test
  void aCommitNeedsAMajorityOfEachKey() {
    assertThat(outcome(YES, YES, SILENT, YES, SILENT)).isEmpty();
    assertThat(outcome(YES, SILENT, YES, YES, SILENT)).contains(Verdict.COMMITTED);
  }

  @Test
  void nothingIsDecidedWithoutAMajorityOfTheHome() {
    assertThat(outcome(YES, SILENT, SILENT, NO, NO)).isEmpty();
    acceptors = 1;
    assertThat(outcome(YES, YES, YES, YES, YES)).isEmpty();
  }

  @Test
  void theAcceptedProposalWithTheGreatestBallotCounts() {
    assertThat(outcome(accepted(0, Verdict.COMMITTED), NO, SILENT, SILENT, SILENT)).contains(Verdict.COMMITTED);
    assertThat(outcome(accepted(0, Verdict.COMMITTED), accepted(1, Verdict.ABORTED), YES, YES, YES))
        .contains(Verdict.ABORTED);
  }

  @Test
  void aKnownOutcomeEndsIt() {
    assertThat(outcome(YES, SILENT, SILENT, SILENT, new BatchAnswer.Decided(Verdict.COMMITTED)))
        .contains(Verdict.COMMITTED);
  }

  @Test
  void ifAMajorityHasLostItsDisksAllOthersDecideTogether() {
    assertThat(outcome(YES, LOST_DISK, LOST_DISK, YES, SILENT)).isEmpty();
    assertThat(outcome(YES, LOST_DISK, LOST_DISK, YES, YES)).contains(Verdict.COMMITTED);
    assertThat(outcome(YES, LOST_DISK, LOST_DISK, YES, NO)).contains(Verdict.ABORTED);
  }

  @Test
  void aSalvagedYesCountsOnlyIfNoMajorityHasKeptItsPromises() {
    var salvaged = new BatchAnswer.Outside(true);
    assertThat(outcome(NO, salvaged, salvaged, YES, NO)).contains(Verdict.COMMITTED);
    assertThat(outcome(NO, salvaged, LOST_DISK, YES, YES)).contains(Verdict.ABORTED);
    assertThat(outcome(YES, NO, salvaged, YES, YES)).contains(Verdict.ABORTED);
  }

  @Test
  void aFirstRoundThatIsPreemptedIsSoonFollowedByAGreaterBallot() {
    var patient = new BatchHeader(7, 1, 0, 1_000, 1_000, 3_000, HEADER.places(), NODES);
    var upkeep = new Upkeep(NODES.getFirst(), new HybridClock(0, 500), new SplittableRandom(1),
        List.of(new Recovery(patient, new Moment(0, 0))::goOn));
    upkeep.onRing(RING, NOW);
    var first = (Effect.Store) SingleEffects.of(upkeep.onTick(NOW)).getFirst();
    upkeep.onStored(new long[] {first.ticket()}, List.of(new BatchAnswer.Preempted(5L << 32)), NOW);

    var second = (Effect.Store) SingleEffects.of(upkeep.onTick(NOW.plus(100))).getFirst();
    assertThat(((BatchStep.Recover) second.step()).ballot()).isGreaterThan(5L << 32);
  }

  @Test
  void aRoundBeginsAsSoonAsAMajorityCanBeReached() {
    var upkeep = new Upkeep(NODES.getFirst(), new HybridClock(0, 500), new SplittableRandom(1),
        List.of(new Recovery(HEADER, new Moment(0, 0))::goOn));
    upkeep.onRing(RING, NOW);
    var now = NOW;
    for (int rounds = 0; rounds < 5; rounds += SingleEffects.of(upkeep.onTick(now)).size()) {
      now = now.plus(20);
    }
    upkeep.onPeerUp(NODES.get(1), now);

    assertThat(SingleEffects.of(upkeep.onTick(now.plus(20)))).hasAtLeastOneElementOfType(Effect.Send.class);
    assertThat(upkeep.onTick(now.plus(40))).isEmpty();
  }

  private static StoreAnswer accepted(long ballot, Verdict verdict) {
    return new BatchAnswer.Promised(true, Optional.of(new Proposal(ballot, verdict)));
  }

  /** What one round decides. The promises arrive in the order of the nodes. */
  private Optional<Verdict> outcome(StoreAnswer... promises) {
    var upkeep = new Upkeep(NODES.getFirst(), new HybridClock(0, 500), new SplittableRandom(1),
        List.of(new Recovery(HEADER, new Moment(0, 0))::goOn));
    upkeep.onRing(RING, NOW);
    NODES.forEach(node -> upkeep.onPeerUp(node, NOW));
    var effects = new ArrayList<>(SingleEffects.of(upkeep.onTick(NOW)));
    while (!effects.isEmpty()) {
      var effect = effects.removeFirst();
      var step = SimNode.stepOf(effect).orElse(null);
      if (step instanceof BatchStep.End end) {
        return Optional.of(end.verdict());
      } else if (step != null) {
        int node = effect instanceof Effect.Send send ? NODES.indexOf(send.to()) : 0;
        long id = effect instanceof Effect.Send send
            ? ((PeerMessage.Perform) send.message()).id()
            : ((Effect.Store) effect).ticket();
        var answer = step instanceof BatchStep.Recover
            ? promises[node]
            : node < acceptors ? new BatchAnswer.Accepted() : SILENT;
        effects.addAll(SingleEffects.of(upkeep.onStored(new long[] {id}, List.of(answer), NOW)));
      }
    }
    return Optional.empty();
  }
}
