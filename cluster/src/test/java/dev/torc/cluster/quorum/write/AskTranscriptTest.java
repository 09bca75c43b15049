package dev.torc.cluster.quorum.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.FarWrites;
import dev.torc.cluster.data.storage.LoanStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ProofState;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Outcome.Reason;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.node.coordinator.Transcript;
import dev.torc.cluster.quorum.operation.Refusals;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.effect.SingleEffects;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The first step of a write. The ids 0 and 1 are those of its operations, and the replicas are asked from 2 on. */
class AskTranscriptTest extends Transcript {
  private static final long HLC = 5 << 16;
  private static final StoredRecord MINE = record("v", 9, HLC);
  private static final StoredRecord OLD = record("old", 8, HLC - 1);
  private static final StoreAnswer FULL = failed(StoreAnswer.Cause.DISK, "full");

  @Test
  void wReplicasLendAndThenAllMergeAtOnce() {
    says(ask(overwrite("v", Level.QUORUM)), store(2, lend()), send(others(0), 3, lend()));
    says(stores(2, lent(MINE)));
    says(answers(3, lent(MINE)), store(5, merge(MINE)), send(others(0), 6, HLC, merge(MINE)),
        send(others(1), 7, HLC, merge(MINE)));
    says(answers(6, merged()));
    says(answers(7, merged()), reply(written(MINE)));
    says(stores(5, merged()));
    nothingIsOpen();
  }

  @Test
  void theDotOfAReplicaThatIsBehindIsNotUsed() {
    var above = then(OLD, "v", 7, HLC);
    ask(overwrite("v", Level.QUORUM));
    stores(2, lent(record("v", 9, HLC - 5)));

    assertThat(answers(3, new StoreAnswer.Lent(new Dot(7, HLC), OLD.version()))).contains(store(5, merge(above)));
  }

  @Test
  void aWriteWhoseClientLearnsItsVersionSupersedesEachAnswer() {
    ask(overwrite("v", Level.QUORUM));
    stores(2, new StoreAnswer.Lent(new Dot(9, HLC), record("rival", 7, 1).version()));

    assertThat(steps(answers(3, new StoreAnswer.Lent(new Dot(6, HLC), OLD.version())))).hasSize(2)
        .allMatch(LoanStep.Take.class::isInstance);
  }

  @Test
  void withoutWAnswersTheWriteIsRefused() {
    ask(overwrite("v", Level.QUORUM));
    stores(2, lent(MINE));

    assertThat(steps(afterMillis(LATE + 8))).containsExactly(lend());
    afterSilence(TIMEOUT / 2);
    says(timeOut(),
        reply(new Outcome.Refused(Reason.WRITE_LEVEL, "write level quorum needs 2 replicas, 1 answered in 1000 ms")));
    nothingIsOpen();
  }

  @Test
  void aSloppyWriteGoesOnWithoutSilentReplicas() {
    ask(overwrite("v", Level.SLOPPY));
    stores(2, lent(MINE));
    afterMillis(LATE + 8);

    assertThat(steps(afterSilence(TIMEOUT / 2 + 8))).contains(merge(MINE));
  }

  @Test
  void aReplicaThatCatchesUpCountsOnlyIfNoOtherIsLeft() {
    ask(overwrite("v", Level.QUORUM));
    stores(2, lent(MINE));

    says(answers(3, new StoreAnswer.CatchingUp(lent(OLD))), send(others(1), 4, lend()));
    assertThat(steps(undelivered(4))).contains(merge(MINE));
  }

  @Test
  void aReplicaThatHasLostItsDataIsPartOfNoMajority() {
    coordinator = coordinator(THREE, 100, B);
    ask(overwrite("v", Level.QUORUM));
    stores(2, lent(MINE));

    assertThat(answers(3, new StoreAnswer.CatchingUp(lent(OLD), true))).singleElement().asString()
        .contains("Refused", "part of no majority");
    nothingIsOpen();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplicaThatHasLostItsDataLendsAnActorOnlyWithProof(boolean isProven) {
    var state = new ProofState(SlotSet.NONE, 0, List.of(), isProven ? SlotSet.ALL : SlotSet.NONE);
    coordinator.onProof(slot -> true, () -> state);
    var take = new LoanStep.Take(KEY, 1, List.of());

    assertThat(steps(coordinator.onPeerMessage(4, new PeerMessage.Perform(9, now.wallMillis(), 0, take), now)))
        .containsExactly(isProven ? take : take.withoutActor());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void atOneSuchAnActorIsEnough(boolean isLent) {
    var ring = ringWhereSelfIs(-1);
    coordinator = coordinator(ring, 100, ring.preferenceList(KEY.slot()).nodes().getFirst());
    ask(overwrite("v", Level.ONE));
    assertThat(steps(answers(2, new StoreAnswer.CatchingUp(lent(OLD), true)))).singleElement()
        .isInstanceOf(LoanStep.Take.class);

    var effects = answers(4, new StoreAnswer.CatchingUp(isLent ? new StoreAnswer.LentActor(7, OLD) : held(OLD), true));
    assertThat(merges(effects)).hasSize(isLent ? 1 : 0);
    assertThat(effects.contains(reply(Refusals.NOT_PROVEN_YET))).isEqualTo(!isLent);
  }

  @Test
  void aStoreThatCatchesUpStampsOnlyIfNoOtherReplicaIsLive() {
    coordinator.onSlots(slot -> slot == KEY.slot());
    assertThat(steps(ask(write("v", Level.ONE)))).singleElement().isInstanceOf(LoanStep.Take.class);

    coordinator = coordinator(THREE, 100);
    coordinator.onSlots(slot -> slot == KEY.slot());
    says(ask(write("v", Level.ONE)), store(1, put("v")));
  }

  @Test
  void afterTheOwnDiskHasRefusedAnotherReplicaLends() {
    ask(write("v", Level.ONE));
    stores(1, FULL);

    assertThat(steps(stores(4, FULL))).singleElement().isInstanceOf(LoanStep.Take.class);
    assertThat(steps(answers(5, new StoreAnswer.LentActor(7, NOTHING))))
        .filteredOn(StoreStep.Merge.class::isInstance).hasSize(3);
  }

  @Test
  void disksThatLendNothingStillTakeADeletion() {
    coordinator = coordinator(THREE, 100, B);
    ask(Asked.write(KEY, Content.TOMBSTONE, Level.QUORUM));
    stores(2, FULL);
    answers(3, FULL);
    stores(4, held(OLD));

    var deleted = merges(answers(5, held(NOTHING))).getFirst();
    assertThat(deleted.hasValue()).isFalse();
    assertThat(deleted.version().covers(OLD.version())).isTrue();
  }

  @Test
  void theExpiryThatIsKeptIsThatOfAQuorumAlsoAtOne() {
    long expiry = now.wallMillis() + 60_000;
    var old = NOTHING.update(NOTHING.version(), new Dot(8, HLC), Content.of(Bytes.of("o"), expiry));
    ask(new Request.Write(KEY, Content.of(Bytes.of("v")), true, Causality.BLIND, Asked.terms(Level.ONE)));
    says(stores(2, new StoreAnswer.LentActor(7, NOTHING)));

    assertThat(merges(answers(3, held(old))).getFirst().siblings()).extracting(Sibling::content)
        .containsExactly(Content.of(Bytes.of("v"), expiry));
  }

  /** Each loan asks two replicas. The first write is late, and five loans would take all that wait for it. */
  @Test
  void theWritesOfAHotKeyBeginFourLoansTogether() {
    coordinator = coordinator(THREE, 10_000, B, C);
    var write = new Request.Write(KEY, Content.of(Bytes.of("v")), true, Causality.BLIND, Asked.terms(Level.QUORUM));
    ask(write);
    IntStream.range(0, 5 * 256).forEach(i -> says(ask(write)));
    afterMillis(LATE + 8);

    assertThat(steps(afterMillis(LATE + 8))).hasSize(4 * 2).allMatch(LoanStep.Take.class::isInstance);
  }

  /** Of seven nodes, only one replica and the two that keep no hints of the key are live. */
  @Test
  void aLoanMarksAFarWrite() {
    var ring = ring(3, LongStream.rangeClosed(1, 7).mapToObj(NodeId::new).toArray(NodeId[]::new));
    var key = IntStream.range(0, 100).mapToObj(i -> Key.of(Bytes.of("k" + i)))
        .filter(it -> ring.preferenceList(it.slot()).contains(SELF)).findFirst().orElseThrow();
    coordinator = coordinator(ring, 100, ring.members().stream().map(RingMember::id)
        .filter(node -> !ring.keepers(key.slot(), 3).contains(node)).toArray(NodeId[]::new));
    ask(Asked.write(key, Content.of(Bytes.of("v")), Level.SLOPPY));

    var effects = stores(2, new StoreAnswer.LentActor(7, NOTHING));
    assertThat(merges(effects)).singleElement().matches(FarWrites::isAllOf);
    assertThat(effects).filteredOn(Effect.Send.class::isInstance).hasSize(2);
  }

  @Test
  void theWritesThatANodeOfFormat6ForwardsKeepTheirOrder() {
    says(forward(9, overwrite("v", Level.QUORUM)), store(2, lend()), send(others(0), 3, lend()));
    says(forward(10, overwrite("w", Level.ONE)));
    stores(2, lent(MINE));
    answers(3, lent(MINE));
    stores(5, merged());

    var effects = answers(6, merged());
    assertThat(effects).contains(new Effect.Answer(4, new PeerMessage.Forwarded(9, HLC, written(MINE))));
    assertThat(steps(effects)).singleElement().isInstanceOf(StoreStep.Put.class);
  }

  private List<Effect> forward(long id, Request.Write write) {
    return coordinator.onPeerMessage(4, new PeerMessage.Forward(id, now.wallMillis() + TIMEOUT, 0, write), now);
  }

  private static List<StoredRecord> merges(List<Effect> effects) {
    return steps(effects).stream().filter(StoreStep.Merge.class::isInstance).map(StoreStep.Merge.class::cast)
        .map(StoreStep.Merge::incoming).toList();
  }

  private static List<StoreStep> steps(List<Effect> effects) {
    return SingleEffects.of(effects).stream().flatMap(it -> SimNode.stepOf(it).stream()).toList();
  }
}
