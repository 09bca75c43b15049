package dev.torc.cluster.quorum.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.SiblingLimits;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.link.LinkWatch;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Outcome.Reason;
import dev.torc.cluster.network.message.ReadBound;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.cluster.node.coordinator.Coordinator;
import dev.torc.cluster.node.coordinator.Transcript;
import dev.torc.cluster.quorum.operation.CoordinatorConfig;
import dev.torc.cluster.quorum.operation.Refusals;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.effect.Effect.Event;
import dev.torc.cluster.runtime.effect.SingleEffects;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Fallbacks, and how they count. Five nodes, three replicas. This node is the first replica, or no replica where a test
 * says so.
 */
class SloppyTranscriptTest extends Transcript {
  private static final long HLC = 5 << 16;
  private static final StoredRecord MINE = record("v", 9, HLC);
  private static final StoredRecord OLD = record("old", 8, 1);
  private static final Ring RING = ringWhereSelfIs(0);
  private static final NodeId SECOND = RING.preferenceList(KEY.slot()).nodes().get(1);
  private static final NodeId THIRD = RING.preferenceList(KEY.slot()).nodes().get(2);
  private static final NodeId FOURTH = RING.fallbacks(KEY.slot()).get(0);
  private static final NodeId FIFTH = RING.fallbacks(KEY.slot()).get(1);

  @Test
  void withAllReplicasUpASloppyQuorumEqualsAQuorum() {
    for (var level : List.of(Level.QUORUM, Level.SLOPPY)) {
      live(SECOND, THIRD, FOURTH, FIFTH);
      says(ask(write("v", level)), store(1, put("v")));
      says(stores(1, stored(MINE)), send(SECOND, 2, HLC, merge(MINE)), send(THIRD, 3, HLC, merge(MINE)));
      says(answers(3, merged()), reply(written(MINE)));
      says(answers(2, merged()));
      nothingIsOpen();
      says(ask(read(level)), store(5, fetch()), send(SECOND, 6, HLC, fetchIfSmall()));
      says(stores(5, held(MINE)));
      says(answers(6, held(MINE)), reply(found(MINE)));
      nothingIsOpen();
    }
  }

  @Test
  void aHintDoesNotCountWhileALiveReplicaCanAnswer() {
    live(SECOND, FOURTH, FIFTH);
    ask(write("v", Level.SLOPPY));
    says(stores(1, stored(MINE)), send(SECOND, 2, HLC, merge(MINE)), send(FOURTH, 3, HLC, keep(THIRD, MINE)));
    says(answers(3, merged()));
    says(answers(2, merged()), reply(written(MINE, 2)));
    nothingIsOpen();

    live(SECOND, FOURTH, FIFTH);
    ask(write("v", Level.QUORUM));
    stores(1, stored(MINE));
    says(answers(3, merged()));
    says(answers(2, merged()), reply(written(MINE, 2)));
    nothingIsOpen();
  }

  /** The hedge would come too late, because {@code speculate-after} is the timeout. */
  @Test
  void aReadAsksTheThirdReplicaWhenItGivesUpTheSecond() {
    var config = new CoordinatorConfig(TIMEOUT, TIMEOUT, LARGE, 100, SKEW);
    coordinator = new Coordinator(SELF, config, new HybridClock(0, SKEW), RING, () -> FIRST);
    List.of(SECOND, THIRD, FOURTH, FIFTH).forEach(coordinator::onPeerUp);
    ask(read(Level.SLOPPY));
    stores(1, held(MINE));
    assertThat(afterSilence(508)).anyMatch(it -> it instanceof Effect.Send send && send.to().equals(THIRD));
  }

  @Test
  void aReadGetsTimeForTheValueThatIsArriving() {
    var config = new CoordinatorConfig(TIMEOUT, 50, LARGE, 100, SKEW, SiblingLimits.NONE, 500, 60_000);
    coordinator = new Coordinator(SELF, config, new HybridClock(0, SKEW), RING, () -> FIRST);
    coordinator.onPeerUp(SECOND);
    ask(read(Level.QUORUM));
    stores(1, held(MINE));
    new LinkWatch(SECOND, coordinator.estimates(), 0).onReceiving(500_000);
    assertThat(afterMillis(TIMEOUT + 100)).noneMatch(Effect.Reply.class::isInstance);
    assertThat(afterMillis(500)).anyMatch(Effect.Reply.class::isInstance);
  }

  @Test
  void aWriteThatPausesForBatchesDoesNotStartAfterItsNodeWasFrozen() {
    live(SECOND, THIRD);
    ask(write("v", Level.ONE));
    stores(1, new StoreAnswer.Locked(stored(record("v", 9, 5 << 16)), List.of(), true));
    assertThat(ask(write("old", Level.ONE))).isEmpty();
    assertThat(afterMillis(60_000)).anyMatch(Effect.Reply.class::isInstance)
        .noneMatch(it -> it instanceof Effect.Store store && store.step() instanceof StoreStep.Put);
  }

  @Test
  void withAMajorityOfReplicasDownSloppyIsReachedAndQuorumIsNot() {
    live(FOURTH, FIFTH);
    says(ask(write("v", Level.QUORUM)), reply(new Outcome.Refused(Reason.WRITE_LEVEL,
        "write level quorum needs 2 of the key's 3 replicas, 1 can be reached")));
    says(ask(write("v", Level.SLOPPY)), store(2, put("v")));
    says(stores(2, stored(MINE)), send(FOURTH, 3, HLC, keep(SECOND, MINE)), send(FIFTH, 4, HLC, keep(THIRD, MINE)));
    says(answers(4, merged()), reply(written(MINE, 1)));
    says(answers(3, merged()));
    nothingIsOpen();
  }

  @Test
  void aRefusalNamesTheLiveReplicasAndFallbacks() {
    live();
    says(ask(write("v", Level.SLOPPY)), reply(new Outcome.Refused(Reason.WRITE_LEVEL,
        "write level sloppy needs 2 nodes for the key's 3 replicas, 1 of these and 0 fallbacks can be reached")));
    says(ask(read(Level.SLOPPY)), reply(new Outcome.Refused(Reason.READ_LEVEL,
        "read level sloppy needs 2 nodes for the key's 3 replicas, 1 of these and 0 fallbacks can be reached")));
    says(ask(write("v", Level.ANY)), store(3, put("v")));
    says(stores(3, stored(MINE)), store(4, keep(SECOND, MINE)), store(5, keep(THIRD, MINE)), reply(written(MINE, 1)));
    stores(4, merged());
    stores(5, merged());
    nothingIsOpen();
  }

  @Test
  void aSilentReplicaGetsAFallbackAndItsLateAnswerCounts() {
    live(SECOND, THIRD, FOURTH, FIFTH);
    ask(write("v", Level.SLOPPY));
    stores(1, stored(MINE));
    says(afterSilence(490));
    says(afterSilence(18), sendAt(FOURTH, 4, keep(SECOND, MINE)), sendAt(FIFTH, 5, keep(THIRD, MINE)));
    says(answers(3, merged()), reply(written(MINE)));
    says(answers(5, merged()));
    says(answers(4, merged()));
    nothingIsOpen();
  }

  @Test
  void aReplicaAndItsFallbackCountOnce() {
    live(SECOND, THIRD, FOURTH);
    ask(new Request.Write(KEY, Content.of(Bytes.of("v")), false, AFTER_NOTHING,
        new Terms(Level.SLOPPY, 5, 0)));
    stores(1, stored(MINE));
    says(answers(2, merged()));
    says(answers(3, merged()), reply(written(MINE, 3)));
    live(THIRD, FOURTH);
    ask(new Request.Write(KEY, Content.of(Bytes.of("v")), false, AFTER_NOTHING,
        new Terms(Level.SLOPPY, 4, 0)));
    says(stores(1, stored(MINE)), store(2, keep(SECOND, MINE)), send(THIRD, 3, HLC, merge(MINE)),
        send(FOURTH, 4, HLC, merge(MINE)));
    says(answers(3, merged()));
    says(stores(2, merged()));
    says(answers(4, merged()), reply(written(MINE, 3)));
    nothingIsOpen();
  }

  @Test
  void afterTheLastFallbackTheCoordinatorHoldsTheHintAndItDoesNotCount() {
    live(FOURTH, FIFTH, SECOND);
    ask(write("v", Level.SLOPPY));
    stores(1, stored(MINE));
    says(answers(3, failed(StoreAnswer.Cause.DISK, "full")), sendAt(FIFTH, 4, keep(THIRD, MINE)));
    says(undelivered(4), store(5, keep(THIRD, MINE)));
    says(stores(5, merged()));
    says(answers(2, failed(StoreAnswer.Cause.DISK, "full")), store(6, keep(SECOND, MINE)),
        reply(new Outcome.Uncertain(
            "1 of 2 acknowledged, the write may be applied; the disk of a replica takes no writes: full")));
    stores(6, merged());
    nothingIsOpen();
  }

  @Test
  void withoutALiveReplicaAFallbackCoordinatesSloppyWritesOnly() {
    coordinator = outsider();
    says(ask(write("v", Level.ONE)), reply(new Outcome.Refused(Reason.WRITE_LEVEL,
        "write level one needs 1 of the key's 3 replicas, 0 can be reached")));
    var replicas = OUTSIDE.preferenceList(KEY.slot()).nodes();
    var other = OUTSIDE.fallbacks(KEY.slot()).stream().filter(node -> !node.equals(SELF)).findFirst().orElseThrow();
    says(ask(write("v", Level.SLOPPY)), store(5, new HintStep.PutKept(replicas, (StoreStep.Put) put("v"))));
    says(stores(5, stored(MINE)), send(other, 6, HLC, keep(replicas.get(1), MINE)),
        store(7, keep(replicas.get(2), MINE)));
    says(answers(6, merged()), reply(written(MINE, 0)));
    stores(7, merged());
    nothingIsOpen();

    assertThat(ask(write("v", Level.ANY))).singleElement().asString().contains("PutKept");
  }

  @Test
  void aReadReplacesMissingReplicasByFallbacksAndRepairsNoFallback() {
    live(FOURTH, FIFTH);
    says(ask(read(Level.SLOPPY)), store(1, fetch()), send(FOURTH, 2, fetchKept(LARGE)));
    stores(1, held(OLD));
    var both = OLD.merge(MINE);
    says(answers(2, held(MINE)), announce(Event.REPAIRED_BEFORE_ANSWER), store(3, merge(both)));
    says(stores(3, merged()), announce(Event.SIBLINGS),
        reply(new Outcome.Found(both, 1, Outcome.Found.UNKNOWN_AGE)));
    nothingIsOpen();
    ask(read(Level.SLOPPY));
    stores(5, held(MINE));
    says(answers(6, held(NOTHING)), reply(new Outcome.Found(MINE, 1, Outcome.Found.UNKNOWN_AGE)));
    nothingIsOpen();
  }

  @Test
  void aReadReplacesAFailedOrSilentReplicaByAFallback() {
    live(SECOND, FOURTH, FIFTH);
    says(ask(read(Level.SLOPPY)), store(1, fetch()), send(SECOND, 2, fetchIfSmall()));
    stores(1, held(MINE));
    says(answers(2, failed(StoreAnswer.Cause.DISK, "unreadable")), send(FOURTH, 3, fetchKept(LARGE)));
    says(afterSilence(508), sendAt(FIFTH, 4, fetchKept(LARGE)));
    says(answers(4, held(NOTHING)), reply(new Outcome.Found(MINE, 1, Outcome.Found.UNKNOWN_AGE)));
  }

  @Test
  void theCoordinatorOfAReadCanBeAFallbackItself() {
    var replicas = OUTSIDE.preferenceList(KEY.slot()).nodes();
    coordinator = coordinator(OUTSIDE, 100, replicas.get(1));
    says(ask(read(Level.SLOPPY)), send(replicas.get(1), 1, fetch()), store(2, fetchKept(replicas, LARGE)));
    says(answers(1, held(NOTHING)));
    says(stores(2, held(MINE)), announce(Event.REPAIRED_BEFORE_ANSWER), send(replicas.get(1), 3, merge(MINE)));
    says(answers(3, merged()), reply(new Outcome.Found(MINE, 1, Outcome.Found.UNKNOWN_AGE)));
    nothingIsOpen();
    says(ask(read(Level.QUORUM)), reply(new Outcome.Refused(Reason.READ_LEVEL,
        "read level quorum needs 2 of the key's 3 replicas, 1 can be reached")));
  }

  @Test
  void withoutALiveReplicaFallbacksAnswerASloppyRead() {
    var replicas = OUTSIDE.preferenceList(KEY.slot()).nodes();
    var behind = OUTSIDE.fallbacks(KEY.slot());
    coordinator = outsider();
    var asked = new ArrayList<Effect>();
    for (int i = 0; i < 2; i++) {
      asked.add(behind.get(i).equals(SELF)
          ? store(i + 1, fetchKept(replicas, LARGE))
          : send(behind.get(i), i + 1, fetchKept(replicas, LARGE)));
    }
    assertThat(ask(read(Level.SLOPPY))).isEqualTo(asked);
    int own = behind.indexOf(SELF) + 1;
    says(stores(own, held(MINE)));
    says(answers(3 - own, held(NOTHING)), reply(new Outcome.Found(MINE, 0, Outcome.Found.UNKNOWN_AGE)));
    nothingIsOpen();
  }

  @Test
  void oneLiveNodeIsNoSloppyQuorum() {
    coordinator = coordinator(OUTSIDE, 100);
    says(ask(read(Level.SLOPPY)), reply(new Outcome.Refused(Reason.READ_LEVEL,
        "read level sloppy needs 2 nodes for the key's 3 replicas, 0 of these and 1 fallbacks can be reached")));
    says(ask(write("v", Level.SLOPPY)), reply(new Outcome.Refused(Reason.WRITE_LEVEL,
        "write level sloppy needs 2 nodes for the key's 3 replicas, 0 of these and 1 fallbacks can be reached")));
  }

  @Test
  void whileAllReplicasAreUpASessionFirstWaitsForItsWrite() {
    live(SECOND, THIRD, FOURTH, FIFTH);
    var bound = new ReadBound(Context.of(MINE.version()), ReadBound.ANY_AGE, false);
    ask(new Request.Read(KEY, Asked.terms(Level.SLOPPY), bound));
    stores(1, held(NOTHING));
    says(answers(2, held(NOTHING)), send(THIRD, 3, fetchIfSmall()));
    now = now.plus(500);
    assertThat(SingleEffects.of(coordinator.onTick(now))).anyMatch(effect -> effect instanceof Effect.Send it
        && it.to().equals(FOURTH));
  }

  @Test
  void aSessionFindsItsWriteAtAFallback() {
    live(SECOND, FOURTH, FIFTH);
    var bound = new ReadBound(Context.of(MINE.version()), ReadBound.ANY_AGE, false);
    ask(new Request.Read(KEY, Asked.terms(Level.SLOPPY), bound));
    stores(1, held(NOTHING));
    says(answers(2, held(NOTHING)), send(FOURTH, 3, fetchKept(LARGE)), send(FIFTH, 4, fetchKept(LARGE)));
    says(answers(4, held(MINE)), announce(Event.REPAIRED_BEFORE_ANSWER), store(5, merge(MINE)),
        send(SECOND, 6, merge(MINE)));
    assertThat(coordinator.open()).isOne();
  }

  @Test
  void aHintForAReplicaThatAnswersPingsIsWrittenAndDoesNotCount() {
    live(SECOND, FOURTH, FIFTH);
    ask(write("v", Level.SLOPPY));
    stores(1, stored(MINE));
    answers(3, merged());
    says(afterPings(508, SECOND), sendAt(FIFTH, 4, keep(SECOND, MINE)));
    says(answers(4, merged()));
    says(answers(2, merged()), reply(written(MINE, 2)));
  }

  @Test
  void aHintCountsOnceTheLastLiveReplicaFallsSilent() {
    live(SECOND, FOURTH);
    ask(write("v", Level.SLOPPY));
    stores(1, stored(MINE));
    answers(3, merged());
    afterPings(200, SECOND);
    says(afterSilence(308), store(4, keep(SECOND, MINE)));
    says(afterSilence(200), reply(written(MINE, 1)));
  }

  @Test
  void aHintCountsForAnOverdueReplicaWhoseDiskTakesNoWrites() {
    live(SECOND, FOURTH);
    coordinator.onFitness(SECOND, Fitness.of(Fitness.Trouble.DISK_FAILING));
    ask(write("v", Level.SLOPPY));
    stores(1, stored(MINE));
    says(answers(3, merged()));
    says(afterPings(508, SECOND), store(4, keep(SECOND, MINE)), reply(written(MINE, 1)));
  }

  @Test
  void theTimeOfAHintCountsFromTheSendAndBeyondTheRoundTrip() {
    live(SECOND, THIRD, FOURTH, FIFTH);
    isAway(THIRD, 200);
    ask(write("v", Level.SLOPPY));
    afterSilence(100);
    stores(1, stored(MINE));
    answers(2, merged());
    says(afterSilence(690));
    says(afterSilence(50), sendAt(FOURTH, 4, keep(THIRD, MINE)));
  }

  @Test
  void aReadAsksNoFallbackWhileBytesOfItsReplicasArrive() {
    live(SECOND, FOURTH, FIFTH);
    ask(read(Level.SLOPPY));
    stores(1, held(NOTHING));
    says(afterPings(508, SECOND));
    says(afterPings(300, SECOND));
    says(answers(2, held(MINE)), announce(Event.REPAIRED_BEFORE_ANSWER), store(3, merge(MINE)));
    says(stores(3, merged()), reply(found(MINE)));
  }

  @Test
  void twoFallbacksDoNotEndAReadWhileTheLastReplicaCanAnswer() {
    live(SECOND, FOURTH, FIFTH);
    ask(read(Level.SLOPPY));
    says(stores(1, failed(StoreAnswer.Cause.DISK, "unreadable")), send(FOURTH, 3, fetchKept(LARGE)));
    says(answers(3, held(NOTHING)));
    says(afterPings(508, SECOND), sendAt(FIFTH, 4, fetchKept(LARGE)));
    says(answers(4, held(NOTHING)));
    says(answers(2, held(MINE)), reply(new Outcome.Found(MINE, 1, Outcome.Found.UNKNOWN_AGE)));
  }

  @Test
  void besideOneDeadNodeNoFallbackReplacesAReplicaThatWaitsForALock() {
    live(SECOND, FOURTH, FIFTH);
    ask(read(Level.SLOPPY));
    stores(1, held(NOTHING));
    answers(2, new StoreAnswer.Locked(held(NOTHING), List.of(7L), false));
    says(afterPings(800, SECOND));
  }

  @Test
  void noFallbackDisprovesANewerVersion() {
    live(SECOND, FOURTH, FIFTH);
    ask(read(Level.SLOPPY));
    stores(1, held(OLD));
    says(answers(2, new StoreAnswer.HeldVersion(OLD.merge(MINE).version(), 2)), send(SECOND, 3, fetch()));
    says(coordinator.onPeerDown(SECOND, now), send(FOURTH, 4, fetchKept(LARGE)));
    says(answers(4, held(NOTHING)), reply(Refusals.newerValueLost(null)));
    nothingIsOpen();
  }

  @Test
  void aReplicaThatLackedANewerVersionEarlierIsAskedAgain() {
    live(SECOND, THIRD, FOURTH, FIFTH);
    ask(read(Level.SLOPPY));
    stores(1, held(NOTHING));
    answers(2, new StoreAnswer.HeldVersion(MINE.version(), 1));
    says(coordinator.onPeerDown(SECOND, now), send(THIRD, 4, fetchIfSmall()));
    says(answers(4, held(NOTHING)), store(5, fetchIfSmall()));
    says(stores(5, held(MINE)), announce(Event.REPAIRED_BEFORE_ANSWER), send(THIRD, 6, merge(MINE)));
    says(answers(6, merged()), reply(found(MINE)));
  }

  @Test
  void aSessionsFallbackDoesNotReplaceTheRepairOfALiveReplica() {
    live(SECOND, FOURTH, FIFTH);
    ask(new Request.Read(KEY, Asked.terms(Level.SLOPPY),
        new ReadBound(Context.of(MINE.version()), ReadBound.ANY_AGE, false)));
    stores(1, held(NOTHING));
    answers(2, held(NOTHING));
    answers(4, held(MINE));
    says(stores(5, merged()));
    says(answers(6, merged()), reply(found(MINE)));
  }

  private void live(NodeId... peers) {
    now = new Moment(10_000, 1_000_000);
    coordinator = coordinator(RING, 100, peers);
  }

  private static final Ring OUTSIDE = ringWhereSelfIs(-1);

  /** This node is no replica, all replicas are down, and one other node is live. */
  private Coordinator outsider() {
    return coordinator(OUTSIDE, 100,
        OUTSIDE.fallbacks(KEY.slot()).stream().filter(node -> !node.equals(SELF)).findFirst().orElseThrow());
  }

  /** Sent now. The coordinator's clock has seen the write, if there was one. */
  private Effect sendAt(NodeId to, long id, StoreStep step) {
    return send(to, id, step instanceof HintStep.Keep ? HLC : 0, step);
  }

  private static StoreStep fetchKept(int limit) {
    return fetchKept(RING.preferenceList(KEY.slot()).nodes(), limit);
  }

  private static StoreStep fetchKept(List<NodeId> replicas, int limit) {
    return new HintStep.FetchKept(KEY, replicas, limit, List.of());
  }
}
