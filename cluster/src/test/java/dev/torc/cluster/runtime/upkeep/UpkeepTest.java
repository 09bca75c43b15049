package dev.torc.cluster.runtime.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.link.LinkWatch;
import dev.torc.cluster.network.link.PeerEstimates;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.wire.PeerCodec;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UpkeepTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId PEER = new NodeId(2);
  private static final StoreStep STEP = new StoreStep.Count(0, List.of());
  private static final StoreAnswer ANSWER = new StoreAnswer.Counted(7);
  private static final StoreAnswer LATE = lost("no answer came in time");

  private final List<StoreAnswer> answers = new ArrayList<>();
  private final List<String> told = new ArrayList<>();
  private final PeerEstimates estimates = new PeerEstimates(SELF, 50, 2_000);
  private NodeId asked = PEER;
  private StoreStep step = STEP;

  private final class Asking implements BackgroundTask {
    @Override
    public void onTick(TaskContext context) {
      if (asked != null) {
        context.ask(asked, step, 100, (answer, later) -> answers.add(answer));
        asked = null;
      }
    }

    @Override
    public void onPeerUp(NodeId peer, TaskContext context) {
      told.add("up " + context.isLive(peer));
    }

    @Override
    public void onPeerDown(NodeId peer, TaskContext context) {
      told.add("down " + context.isLive(peer) + " " + answers.size());
    }

    @Override
    public void onRing(TaskContext context) {
      told.add("ring of " + context.ring().members().size());
    }
  }

  private final Upkeep upkeep = new Upkeep(SELF, new HybridClock(0, 5_000), new SplittableRandom(1),
      List.of(new Asking()));

  @Test
  void aRequestToAPeerHasADeadlineAndIsAnsweredOnce() {
    var ask = (PeerMessage.Perform) sent(upkeep.onTick(at(0)));
    assertThat(ask.step()).isEqualTo(STEP);
    assertThat(ask.deadlineMillis()).isEqualTo(at(0).wallMillis() + 100);

    var answer = new PeerMessage.Performed(ask.id(), 0, ANSWER);
    upkeep.onPeerMessage(answer, at(10));
    upkeep.onPeerMessage(answer, at(11));
    upkeep.onTick(at(200));
    assertThat(answers).containsExactly(ANSWER);
    assertThat(upkeep.open()).isZero();
  }

  @Test
  void aRequestToThisNodeGoesToItsStore() {
    asked = SELF;
    var store = (Effect.Store) upkeep.onTick(at(0)).getFirst();
    upkeep.onStored(new long[] {store.ticket() + 1, store.ticket()}, List.of(LATE, ANSWER), at(1));
    assertThat(answers).containsExactly(ANSWER);
  }

  @Test
  void aStepThatRequestsUseTooIsBackgroundWorkHereAndAtAPeer() {
    var ask = (PeerMessage.Perform) sent(upkeep.onTick(at(0)));
    assertThat(ask.isOfTask()).isTrue();
    assertThat(PeerCodec.decode(PeerCodec.encode(ask))).isEqualTo(ask);
    asked = SELF;
    assertThat(((Effect.Store) upkeep.onTick(at(0)).getFirst()).isBackground()).isTrue();
  }

  @Test
  void aRequestWithoutAnAnswerIsLostAtItsDeadline() {
    var ask = sent(upkeep.onTick(at(0)));
    upkeep.onTick(at(99));
    assertThat(answers).isEmpty();
    upkeep.onTick(at(120));
    upkeep.onPeerMessage(new PeerMessage.Performed(ask.id(), 0, ANSWER), at(121));
    assertThat(answers).containsExactly(LATE);
  }

  @Test
  void aLargeStepGetsTheTimeOfAllOpenOnesUpToTheLongestTimeout() {
    upkeep.follow(estimates, 2_500);
    var large = new StoreStep.Merge(Key.of(Bytes.of("k")),
        StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(1, 1), Content.of(Bytes.of(new byte[1_000_000]))));
    assertThat(Stream.of(large, STEP, large, large).map(it -> timeoutOf(it, 0)))
        .containsExactly(1_100L, 100L, 2_100L, 2_500L);
    upkeep.onTick(at(1_099));
    assertThat(upkeep.open()).isEqualTo(3);
    assertThat(timeoutOf(large, 2_520)).isEqualTo(1_100);
  }

  @Test
  void aRequestWaitsWhileALargeAnswerArrivesUpToTheLongestTimeout() {
    upkeep.follow(estimates, 2_500);
    var link = new LinkWatch(PEER, estimates, 0);
    link.onReceiving(50_000);
    timeoutOf(STEP, 0);
    timeoutOf(STEP, 2_490);
    assertThat(answers).isEmpty();
    upkeep.onTick(at(2_520));
    upkeep.onTick(at(3_000));
    assertThat(answers).containsExactly(LATE);
    link.onReceiving(0);
    upkeep.onTick(at(3_120));
    assertThat(answers).containsExactly(LATE, LATE);
  }

  @Test
  void aStepOfTheLedgerDoesNotWaitForLargeAnswers() {
    upkeep.follow(estimates, 2_500);
    new LinkWatch(PEER, estimates, 0).onReceiving(50_000);
    timeoutOf(new BatchStep.AskWatermark(), 0);
    upkeep.onTick(at(120));
    assertThat(answers).containsExactly(LATE);
  }

  @Test
  void whatDoesNotLeaveIsLostAtOnce() {
    upkeep.onUndelivered(sent(upkeep.onTick(at(0))).id(), at(0));
    assertThat(answers).containsExactly(lost("it did not leave this node"));
  }

  @Test
  void requestsToALostPeerAreAnsweredBeforeTheTasksHearOfTheLoss() {
    upkeep.onPeerUp(PEER, at(0));
    upkeep.onPeerUp(PEER, at(0));
    upkeep.onTick(at(0));
    upkeep.onPeerDown(PEER, at(1));
    upkeep.onPeerDown(PEER, at(1));
    assertThat(answers).containsExactly(lost("the connection broke"));
    assertThat(told).containsExactly("up true", "down false 1");
  }

  @Test
  void answersToOthersAreIgnored() {
    var ask = sent(upkeep.onTick(at(0)));
    upkeep.onPeerMessage(new PeerMessage.Performed(ask.id() + 1, 0, ANSWER), at(1));
    upkeep.onPeerMessage(new PeerMessage.Perform(ask.id(), 0, 0, STEP), at(1));
    assertThat(answers).isEmpty();
    assertThat(upkeep.open()).isOne();
  }

  @Test
  void tasksHearOfTheRing() {
    upkeep.onRing(Ring.of(List.of(new RingMember(SELF, 0, 1, "", "")), 3), at(0));
    assertThat(told).containsExactly("ring of 1");
  }

  /** Sends the step at this time. */
  private long timeoutOf(StoreStep next, long millis) {
    step = next;
    asked = PEER;
    return ((PeerMessage.Perform) sent(upkeep.onTick(at(millis)))).deadlineMillis() - at(millis).wallMillis();
  }

  private static PeerMessage.Single sent(List<Effect> effects) {
    assertThat(effects).hasSize(1);
    return (PeerMessage.Single) ((Effect.Send) effects.getFirst()).message();
  }

  private static Moment at(long millis) {
    return new Moment(1_000 + millis, 1_700_000_000_000L + millis);
  }

  private static StoreAnswer lost(String reason) {
    return new StoreAnswer.Failed(StoreAnswer.Cause.LOST, reason);
  }
}
