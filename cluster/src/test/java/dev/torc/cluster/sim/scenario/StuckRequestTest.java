package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.commit.route.ExecutorWatch;
import dev.torc.cluster.commit.route.Routes;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.network.link.Remoteness;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An ordered request gets past one sick replica, also if the other two are far apart or unfit. */
class StuckRequestTest {
  private static final Fitness REMOTE = Fitness.FIT.withRemoteness(3);
  private static final long FETCHED_BYTES = 64 << 20;

  private final Schedule schedule = new Schedule().begin(3, false, "a").withQuickDisks();
  private final int[] nodes = schedule.replicas("a");

  @AfterEach
  void noInvariantIsBroken() {
    assertThat(schedule.cluster.violations().found()).isEmpty();
  }

  @Test
  void aFarVoteIsAwaitedIfANearLockNeverEnds() {
    makeFar(nodes[2], 100);
    schedule.hold(StoreStep.class, nodes[0], nodes[1], nodes[2]);
    schedule.sendAlone(nodes[0], "INCR a");
    schedule.pass(50);
    publish(nodes[0], Fitness.of(Fitness.Trouble.LINK_FAILING));

    var sent = schedule.send(nodes[1], "INCR a");
    schedule.pass(1_000);
    assertThat(sent.isAnswered()).isTrue();
    assertThat(sent.reply()).isEqualTo(":1");
  }

  @Test
  void aFarVoteIsAwaitedAfterOneSlowAttempt() {
    makeFar(nodes[2], 40);
    schedule.hold(StoreStep.class, nodes[0], nodes[1], nodes[2]);
    schedule.sendAlone(nodes[0], "INCR a");
    schedule.pass(50);
    publish(nodes[0], Fitness.of(Fitness.Trouble.LINK_FAILING));
    var abort = schedule.hold(BatchStep.Accept.class, nodes[1]);

    var sent = schedule.send(nodes[1], "INCR a");
    abort.awaitOne();
    schedule.pass(130);
    abort.release();
    assertThat(sent.reply()).isEqualTo(":1");
    assertThat(schedule.count(Effect.Event.BATCH_ABORTED_LOCKED)).isOne();
  }

  @Test
  void noFarVoteIsAwaitedIfANearReplicaHasTheRequestInAnUndecidedBatch() {
    makeFar(nodes[2], 300);
    schedule.prefer(nodes[2], nodes[2]);
    schedule.hold(BatchStep.Prepare.class, nodes[2], nodes[1]);
    long deadlineMillis = schedule.cluster.node(nodes[1]).moment().wallMillis() + schedule.timeoutMillis;
    var increment = new Request.Once(SimPrograms.request("INCR a"), 7, deadlineMillis, Request.Sending.AGAIN);
    schedule.send(nodes[2], increment);
    schedule.pass(170);

    schedule.prefer(nodes[1], nodes[1]);
    var again = schedule.send(nodes[1], increment);
    schedule.pass(100);
    assertThat(schedule.count(Effect.Event.BATCH_ABORTED_UNANSWERED)).isPositive();
    assertThat(again.reply()).isEqualTo(":1");
  }

  @Test
  void noVoteIsAwaitedIfAReplicaHasCommittedTheRequest() {
    schedule.hold(StoreStep.class, nodes[0], nodes[1]);
    schedule.hold(StoreStep.class, nodes[1], nodes[0]);
    schedule.prefer(nodes[0], nodes[0]);
    schedule.prefer(nodes[1], nodes[1]);
    long deadlineMillis = schedule.cluster.node(nodes[1]).moment().wallMillis() + schedule.timeoutMillis;
    var increment = new Request.Once(SimPrograms.request("INCR a"), 7, deadlineMillis, Request.Sending.AGAIN);
    assertThat(schedule.send(nodes[0], increment).reply()).isEqualTo(":1");
    schedule.pass(10);

    var again = schedule.send(nodes[1], increment);
    schedule.pass(50);
    assertThat(again.isAnswered()).isTrue();
    assertThat(again.reply()).isEqualTo(":1");
  }

  @Test
  void noVoteIsAwaitedOverALinkThatHasJustBecomeLong() {
    var merge = schedule.hold(StoreStep.Merge.class, nodes[0], nodes[1]);
    schedule.send(nodes[0], new Request.Write(Schedule.key("a"), Content.of(Bytes.of("5")), false,
        Causality.after(Context.NOTHING), Asked.terms(Level.QUORUM))).outcome();
    merge.drop();
    makeFarJustNow(nodes[2], 300);

    var sent = schedule.sendAlone(nodes[0], "INCR a");
    schedule.pass(60);
    assertThat(schedule.count(Effect.Event.BATCH_ABORTED_DIFFERING)).isPositive();
    assertThat(sent.reply()).isEqualTo(":6");
  }

  @Test
  void theFirstRepairAfterSeveralLocksDoesNotWaitForAFarReplica() {
    makeFar(nodes[2], 300);
    var looks = looksAt(nodes[2]);
    claimAt(List.of(Schedule.key("a")), nodes[0], nodes[1]);
    var sent = schedule.send(nodes[0], "INCR a");
    schedule.passUntil(() -> schedule.count(Effect.Event.BATCH_ABORTED_LOCKED) == 2);
    var votes = schedule.hold(BatchStep.Prepare.class, nodes[0], nodes[0], nodes[1]);
    votes.awaitOne();
    claimAt(List.of(), nodes[0], nodes[1]);
    schedule.set(nodes[1], "a", "5").outcome();
    votes.release();

    assertThat(sent.reply()).isEqualTo(":6");
    assertThat(schedule.count(Effect.Event.BATCH_ABORTED_DIFFERING)).isPositive();
    assertThat(looks).isEmpty();
  }

  @Test
  void theNextAttemptDoesNotWaitForTheFarReplicaOfARepair() {
    makeFar(nodes[2], 300);
    var looks = looksAt(nodes[2]);
    var sent = schedule.send(nodes[0], "INCR a");
    for (int attempt : List.of(1, 2, 3)) {
      var votes = schedule.hold(BatchStep.Prepare.class, nodes[0]);
      votes.awaitOne();
      schedule.set(nodes[1], "a", String.valueOf(attempt)).outcome();
      // The timer of the pause before this attempt must not end the next one.
      schedule.pass(70);
      votes.release();
      schedule.passUntil(() -> schedule.count(Effect.Event.BATCH_ABORTED_DIFFERING) == attempt);
    }

    schedule.pass(200);
    assertThat(looks).isNotEmpty();
    assertThat(sent.isAnswered()).isTrue();
    assertThat(sent.reply()).isEqualTo(":4");
  }

  @Test
  void aRepairWithADeadReplicaGivesWayToOneWithAnUnfitVoter() {
    schedule.hold(StoreStep.class, nodes[0], nodes[2]);
    assertThat(schedule.send(nodes[0], "RPUSH a x").reply()).isEqualTo(":1");
    schedule.pass(20);
    publish(nodes[2], Fitness.of(Fitness.Trouble.AWAITING_HINTS));
    publish(nodes[0], REMOTE);
    schedule.cluster.node(nodes[0]).pause();

    var sent = schedule.send(nodes[1], "RPUSH a y");
    schedule.pass(500);
    assertThat(sent.isAnswered()).isTrue();
    assertThat(sent.reply()).isEqualTo(":2");
  }

  @Test
  void aRequestDoesNotWaitForTheEndOfALongRepairIfAMajorityHasBecomeEqual() {
    var missed = schedule.hold(StoreStep.class, Schedule.ANY, nodes[1]);
    assertThat(schedule.send(nodes[0], "SADD a one").reply()).isEqualTo(":1");
    schedule.pass(100);
    missed.drop();
    schedule.cluster.node(nodes[2]).stop(false);
    schedule.hold(StoreStep.Look.class, nodes[0], nodes[1]);
    var hints = schedule.hold(StoreStep.Merge.class, Schedule.ANY, nodes[1]);

    var sent = schedule.send(nodes[0], "SADD a two");
    schedule.pass(schedule.timeoutMillis / 4 + 500);
    assertThat(sent.isAnswered()).isFalse();
    hints.release();
    schedule.pass(schedule.timeoutMillis / 8);
    assertThat(sent.isAnswered()).isTrue();
    assertThat(sent.reply()).isEqualTo(":1");
  }

  @Test
  void aRepairDoesNotWaitForAFarReplica() {
    makeFar(nodes[2], 300);
    var votes = schedule.hold(BatchStep.Prepare.class, nodes[0]);
    var sent = schedule.send(nodes[0], "INCR a");
    votes.awaitOne();
    schedule.set(nodes[1], "a", "5").outcome();
    var looks = looksAt(nodes[2]);
    votes.release();

    assertThat(sent.reply()).isEqualTo(":6");
    assertThat(schedule.count(Effect.Event.BATCH_ABORTED_DIFFERING)).isPositive();
    assertThat(looks).isEmpty();
  }

  @Test
  void aThirdReplicaThatDiffersStartsNoRepairWhileAMajorityIsLocked() {
    var missed = schedule.hold(StoreStep.class, Schedule.ANY, nodes[2]);
    assertThat(schedule.send(nodes[0], "INCR a").reply()).isEqualTo(":1");
    schedule.pass(20);
    missed.drop();
    schedule.hold(BatchStep.End.class, Schedule.ANY, nodes[2]);
    schedule.hold(StoreStep.Merge.class, Schedule.ANY, nodes[2]);
    claimAt(List.of(Schedule.key("a")), nodes[0], nodes[1]);
    var looks = looksAt(nodes[2]);

    var sent = schedule.send(nodes[0], "INCR a");
    schedule.passUntil(() -> schedule.count(Effect.Event.BATCH_ABORTED_LOCKED) == 3);
    assertThat(looks).isEmpty();
    claimAt(List.of(), nodes[0], nodes[1]);
    assertThat(sent.reply()).isEqualTo(":2");
  }

  @Test
  void anExecutorThatBecomesUnfitGivesBackTheRequestsOfARoundThatHangs() {
    var round = schedule.hold((node, effect) -> node.index() == nodes[0] && effect instanceof Effect.Execute);
    var running = schedule.send(nodes[1], "INCR a");
    round.awaitOne();
    var waiting = schedule.send(nodes[2], "INCR a");
    publish(nodes[0], Fitness.of(Fitness.Trouble.DISK_SLOW));

    schedule.pass(ExecutorWatch.SILENT_MILLIS);
    assertThat(List.of(running, waiting)).allMatch(Schedule.Sent::isAnswered).map(Schedule.Sent::reply)
        .containsExactlyInAnyOrder(":1", ":2");
    round.release();
    schedule.pass(100);
    assertThat(schedule.send(nodes[1], "INCR a").reply()).isEqualTo(":3");
  }

  @Test
  void anUnfitThirdNodePassesADetourOn() {
    var forwards = forwardsTo(nodes[0]);
    schedule.send(nodes[1], "GET a", "INCR a").reply();
    publish(nodes[2], Fitness.of(Fitness.Trouble.DISK_SLOW));
    var first = forwarded(forwards.getFirst());
    forwards.clear();

    schedule.cluster.node(nodes[1]).perform(new Effect.Send(schedule.cluster.node(nodes[2]).id(),
        schedule.onDetour(first, nodes[0])));
    schedule.pass(20);
    assertThat(forwards).hasSize(1);
  }

  @Test
  void theExecutorAfterOneThatHasDeclinedMayGiveTheRequestBack() {
    var first = schedule.cluster.node(nodes[0]);
    first.coordinators().forEach(loop -> loop.onFitness(first.id(), Fitness.of(Fitness.Trouble.DISK_SLOW)));
    var forwards = forwardsTo(nodes[1]);

    assertThat(schedule.send(nodes[2], "INCR a").reply()).isEqualTo(":1");
    assertThat(forwards).extracting(it -> request(forwarded(it))).singleElement()
        .matches(Request.Execute::mayBeGivenBack);
  }

  @Test
  void noRequestGoesToAnExecutorThatHasBecomeFarBeforeGossipSaysSo() {
    makeFar(nodes[0], 300);
    publish(nodes[0], Fitness.FIT);
    var forwards = forwardsTo(nodes[0]);
    schedule.useAnchors(nodes[1]);

    assertThat(schedule.send(nodes[1], "INCR a").reply()).isEqualTo(":1");
    assertThat(forwards).isEmpty();
  }

  /** Otherwise two event loops of one node abort each other's batches. */
  @Test
  void aRepeatedRequestFollowsItsAnchorToAnotherEventLoopAfterAConflict() {
    schedule.cluster.node(nodes[0]).pause();
    var votes = schedule.hold(BatchStep.Prepare.class, nodes[1]);
    var redirected = schedule.watch((node, effect) -> effect instanceof Effect.Answer it
        && it.message() instanceof PeerMessage.Forwarded answer && answer.outcome() instanceof Outcome.Redirected);
    var sent = schedule.send(nodes[2], "INCR a");
    votes.awaitOne();
    schedule.set(nodes[2], "a", "5").outcome();
    var executor = schedule.cluster.node(nodes[1]).coordinator().executor();
    executor.share((Schedule.key("a").slot() + 1) % 2, 2, () -> 2, FETCHED_BYTES);
    votes.release();

    schedule.passUntil(() -> !redirected.isEmpty());
    executor.share(0, 1, () -> 1, FETCHED_BYTES);
    assertThat(sent.reply()).isEqualTo(":6");
  }

  @Test
  void aNodeThatLagsDeclinesARequestWhichItCouldNotGiveBackLater() {
    makeFar(nodes[0], 300);
    publish(nodes[0], Fitness.FIT);
    schedule.prefer(nodes[1], nodes[0]);
    var forwards = forwardsTo(nodes[0]);
    var declined = schedule.watch((node, effect) -> effect instanceof Effect.Answer it
        && it.message() instanceof PeerMessage.Forwarded answer && answer.outcome().equals(Routes.DECLINED));
    var increment = SimPrograms.request("INCR a");
    schedule.useAnchors(nodes[1]);

    assertThat(schedule.send(nodes[1], new Request.Ordered(increment.keys(), increment.program(),
        ChosenLevels.MAJORITY.withWrite(Level.ALL), 0, false, false)).reply()).isEqualTo(":1");
    assertThat(request(forwarded(forwards.getFirst())).mayBeGivenBack()).isFalse();
    assertThat(declined).isNotEmpty();
  }

  /** Its lock would hold up the next executor. The request has arrived before the node has noticed its delay. */
  @Test
  void aNodeThatLagsBeginsNoBatchForAWaitingRequest() {
    var first = schedule.hold(BatchStep.Prepare.class, nodes[0], nodes[1], nodes[2]);
    var earlier = schedule.send(nodes[1], "INCR a");
    first.awaitOne();
    var later = schedule.send(nodes[1], "INCR a");
    schedule.pass(10);
    Stream.of(nodes[1], nodes[2]).forEach(node -> schedule.cluster.network().setDistance(nodes[0], node, 300, 0));
    first.release();
    var prepares = schedule.watch((node, effect) -> node.index() == nodes[0] && effect instanceof Effect.Send
        && SimNode.stepOf(effect).filter(BatchStep.Prepare.class::isInstance).isPresent());

    assertThat(List.of(earlier.reply(), later.reply())).containsExactlyInAnyOrder(":1", ":2");
    schedule.pass(1_000);
    assertThat(prepares).isEmpty();
  }

  @Test
  void aNodeThatHasBecomeUnfitBeginsNoBatchForAWaitingRequest() {
    var first = schedule.hold(BatchStep.Prepare.class, nodes[0], nodes[1], nodes[2]);
    var earlier = schedule.send(nodes[1], "INCR a");
    first.awaitOne();
    var later = schedule.send(nodes[1], "INCR a");
    schedule.pass(120);
    publish(nodes[0], Fitness.of(Fitness.Trouble.PAUSING));
    first.release();
    var prepares = schedule.watch((node, effect) -> node.index() == nodes[0] && effect instanceof Effect.Send
        && SimNode.stepOf(effect).filter(BatchStep.Prepare.class::isInstance).isPresent());

    assertThat(List.of(earlier.reply(), later.reply())).containsExactly(":1", ":2");
    assertThat(prepares).isEmpty();
  }

  /** Otherwise the reply of the next executor would pass through it. */
  @Test
  void aNodeThatHasBecomeUnfitGivesARequestBackAfterAConflict() {
    var votes = schedule.hold(BatchStep.Prepare.class, nodes[0]);
    var sent = schedule.send(nodes[1], "INCR a");
    votes.awaitOne();
    schedule.set(nodes[1], "a", "5").outcome();
    publish(nodes[0], Fitness.of(Fitness.Trouble.PAUSING));
    var forwards = schedule.watch((node, effect) -> node.index() == nodes[0] && effect instanceof Effect.Send send
        && send.message() instanceof PeerMessage.Forward);
    votes.release();

    assertThat(sent.reply()).isEqualTo(":6");
    assertThat(forwards).isEmpty();
  }

  /** The other ledgers would keep each of these batches until the hung one answers. */
  @Test
  void aBatchThatKeepsFailingLeavesOutAVoterThatAMajorityHasNamed() {
    schedule.cluster.node(nodes[2]).disk().take(Integer.MAX_VALUE);
    schedule.sendAlone(nodes[0], "INCR a").reply();
    schedule.pass(4 * schedule.timeoutMillis);
    schedule.sendAlone(nodes[0], "INCR a").reply();
    var prepares = schedule.watch((node, effect) -> isFor(nodes[2], effect)
        && SimNode.stepOf(effect).filter(BatchStep.Prepare.class::isInstance).isPresent());
    claimAt(List.of(Schedule.key("a")), nodes[1]);

    assertThat(schedule.sendAlone(nodes[0], "INCR a").reply()).isEqualTo(":3");
    assertThat(schedule.count(Effect.Event.BATCH_ABORTED_LOCKED)).isGreaterThan(3);
    assertThat(prepares).isEmpty();
  }

  @Test
  void aFarOwnerDoesNotExecuteThoughItsDataCentreHasTheMajority() {
    var split = new Schedule().begin(SimConfig.calm(3, SimConfig.Sync.ALWAYS, 400).withCenters(2), false, "a");
    var ring = split.cluster.ring();
    var byCentre = Routes.executors(ring.preferenceList(Schedule.key("a").slot())).stream()
        .collect(Collectors.groupingBy(ring::dataCenter)).values().stream()
        .sorted(Comparator.comparing(List::size)).toList();
    var alone = split.cluster.node(split.cluster.indexOf(byCentre.getFirst().getFirst()));
    var far = byCentre.getLast().getFirst();
    alone.coordinators().forEach(loop -> {
      loop.onFitness(far, Fitness.FIT.withRemoteness(Remoteness.MAX_STEP - 1));
      loop.onFitness(byCentre.getLast().getLast(), Fitness.of(Fitness.Trouble.LINK_FAILING));
      loop.onFitness(alone.id(), Fitness.FIT.withRemoteness(0));
      loop.executor().routes().useAnchors(alone.moment());
    });
    var sent = split.watch((node, effect) -> node.equals(alone) && effect instanceof Effect.Send send
        && send.message() instanceof PeerMessage.Forward);

    var request = split.send(alone.index(), "INCR a");
    split.passUntil(request::isAnswered);
    assertThat(sent).isEmpty();
  }

  private void makeFar(int far, long roundTripMillis) {
    setDistance(far, roundTripMillis);
    schedule.pass(10_000);
  }

  /** The peers have had a late ping, but their estimates of the distance have not changed. */
  private void makeFarJustNow(int far, long roundTripMillis) {
    setDistance(far, roundTripMillis);
    var id = schedule.cluster.node(far).id();
    schedule.passUntil(() -> IntStream.of(nodes).filter(node -> node != far).mapToObj(schedule.cluster::node)
        .allMatch(node -> node.coordinator().estimates().latestMillis(id, node.moment()) >= roundTripMillis));
    schedule.pass(roundTripMillis);
  }

  private void setDistance(int far, long roundTripMillis) {
    for (int node : nodes) {
      if (node != far) {
        schedule.cluster.network().setDistance(far, node, roundTripMillis, 0);
      }
    }
  }

  /** Another executor claims the keys for 300 ms, instead of those that it has claimed before. */
  private void claimAt(List<Key> keys, int... replicas) {
    for (int replica : replicas) {
      schedule.cluster.node(replica).perform(new Effect.Store(0, new BatchStep.Claim(1, 1, 1, keys, 300), false));
    }
  }

  private void publish(int of, Fitness fitness) {
    var id = schedule.cluster.node(of).id();
    schedule.cluster.nodes().forEach(node -> node.coordinators().forEach(loop -> loop.onFitness(id, fitness)));
  }

  private List<Effect> forwardsTo(int to) {
    return schedule
        .watch((node, effect) -> isFor(to, effect) && ((Effect.Send) effect).message() instanceof PeerMessage.Forward);
  }

  private List<Effect> looksAt(int replica) {
    return schedule.watch((node, effect) -> isFor(replica, effect)
        && SimNode.stepOf(effect).filter(StoreStep.Look.class::isInstance).isPresent());
  }

  private boolean isFor(int to, Effect effect) {
    return effect instanceof Effect.Send send && schedule.cluster.indexOf(send.to()) == to;
  }

  private static PeerMessage.Forward forwarded(Effect send) {
    return (PeerMessage.Forward) ((Effect.Send) send).message();
  }

  private static Request.Execute request(PeerMessage.Forward forward) {
    return (Request.Execute) forward.request();
  }
}
