package dev.torc.cluster.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.policy.Policy;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Outcome.Reason;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.wire.PeerCodec;
import dev.torc.cluster.quorum.requirement.DefaultLevels;
import dev.torc.cluster.quorum.requirement.Requirements;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.option.Level;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scans, counts and flushes. */
class ScanTranscriptTest extends Transcript {
  private static final List<SlotRange> ALL = List.of(new SlotRange(0, Slot.COUNT - 1));
  private static final NodeId SECOND = others(0, 0);
  private static final NodeId THIRD = others(0, 1);
  private static final List<Key> KEYS = Stream.of("a", "b", "c", "d").map(Bytes::of).map(Key::of).sorted().toList();

  @Test
  void aPageIsTheUnionOfAQuorum() {
    says(ask(scan(ScanPoint.START, 10)), store(1, list(ScanPoint.START, 10)),
        send(SECOND, 2, list(ScanPoint.START, 10)));
    says(stores(1, page(ScanPoint.END, 0, 2)));
    says(answers(2, page(ScanPoint.END, 1, 2)), reply(listed(ScanPoint.END, 0, 1, 2)));
    nothingIsOpen();
  }

  @Test
  void aListedKeyStaysInThePageIfItsSlotMovesBeforeTheAnswerArrives() {
    var single = new Policy(Optional.empty(), Optional.empty(), Optional.empty(), OptionalInt.of(1), Optional.empty());
    var policies = PolicyTable.EMPTY.with(KEY.bytes(), Optional.of(single));
    coordinator = coordinator(ringWhereSelfIs(0), 100, B, C, D, E);
    coordinator.onPolicies(new Requirements(DefaultLevels.of(Level.SLOPPY, Level.SLOPPY), TIMEOUT, () -> policies));
    ask(new Request.Scan(0, List.of(new SlotRange(KEY.slot(), KEY.slot())), ScanPoint.START, 10,
        Optional.empty(), Level.QUORUM));
    coordinator.onRing(ringWhereSelfIs(-1), now);
    stores(1, new StoreAnswer.Page(List.of(KEY), ScanPoint.END));
    says(answers(2, page(ScanPoint.END)), reply(new Outcome.Listed(List.of(KEY), ScanPoint.END)));
  }

  @Test
  void aPageAllocatesNothingForEachSlotBehindIt() {
    var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    ask(scan(ScanPoint.START, 10));
    long before = threads.getCurrentThreadAllocatedBytes();
    ask(scan(ScanPoint.START, 10));
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(8L * Slot.COUNT);
  }

  @Test
  void aPageEndsWhereTheShortestAnswerEnds() {
    ask(scan(ScanPoint.START, 2));
    stores(1, page(before(2), 0, 1));
    says(answers(2, page(ScanPoint.END, 2, 3)), reply(listed(before(2), 0, 1)));
  }

  @ParameterizedTest
  @ValueSource(ints = {Format.SIXTH, Format.CURRENT})
  void replicasGetThePattern(int format) {
    var pattern = Optional.of(Glob.of("a*"));
    var step = new StoreStep.Scan(0, ALL, ScanPoint.START, 10, false, pattern);
    coordinator.onFormat(format);
    says(ask(new Request.Scan(0, ALL, ScanPoint.START, 10, pattern, Level.QUORUM)), store(1, step),
        send(SECOND, 2, step));

    var message = new PeerMessage.Perform(1, 2, 3, step);
    assertThat(PeerCodec.decode(PeerCodec.encode(message, format), format)).isEqualTo(message);
  }

  @Test
  void aShortPageIsContinued() {
    ask(scan(ScanPoint.START, 3));
    var between = before(2);
    stores(1, page(between, 0, 1));
    var rest = new StoreStep.Scan(0, List.of(new SlotRange(between.slot(), Slot.COUNT - 1)), between, 3);
    says(answers(2, page(ScanPoint.END, 0, 1, 2)), store(3, rest), send(others(between.slot(), 0), 4, rest));
    stores(3, page(ScanPoint.END, 2));
    says(answers(4, page(ScanPoint.END, 2)), reply(listed(ScanPoint.END, 0, 1, 2)));
    nothingIsOpen();
  }

  @Test
  void aPageEndsWhereACursorCanAndWhatIsBehindIsLeftForTheNext() {
    var crowd = keysAtOneCursor();
    var between = new ScanPoint(crowd.get(1).slot(), crowd.get(1).position());
    var end = between.atCursor();
    ask(scan(ScanPoint.START, 3));
    var listed = List.of(KEYS.get(0), KEYS.get(1), crowd.get(0));
    stores(1, new StoreAnswer.Page(listed, between));
    var effects = answers(2, new StoreAnswer.Page(listed, between));
    says(effects, reply(new Outcome.Listed(List.of(KEYS.get(0), KEYS.get(1)), end)));
    nothingIsOpen();
  }

  @Test
  void keysThatShareACursorComeInOnePageHoweverSmallItIs() {
    var crowd = keysAtOneCursor();
    var from = new ScanPoint(crowd.get(0).slot(), crowd.get(0).position()).atCursor();
    ask(scan(from, 1));
    for (int i = 0, call = 1; i < crowd.size(); i++, call += 2) {
      var next = i + 1 < crowd.size()
          ? new ScanPoint(crowd.get(i + 1).slot(), crowd.get(i + 1).position())
          : new ScanPoint(from.slot() + 1, 0);
      var page = new StoreAnswer.Page(List.of(crowd.get(i)), next);
      stores(call, page);
      var effects = answers(call + 1, page);
      if (next.slot() > from.slot()) {
        says(effects, reply(new Outcome.Listed(crowd, next)));
      }
    }
    nothingIsOpen();
  }

  /** Three keys of one slot, after {@code KEYS.get(2)}, with the same cursor. */
  private static List<Key> keysAtOneCursor() {
    return Stream.of("{scan}134199", "{scan}162930", "{scan}298423").map(Bytes::of).map(Key::of).sorted().toList();
  }

  @Test
  void whenOneIsLateOrFailsTheThirdListsItsKeys() {
    ask(scan(ScanPoint.START, 10));
    stores(1, page(ScanPoint.END, 0));
    says(afterMillis(LATE + 8), send(THIRD, 3, list(ScanPoint.START, 10)));
    says(answers(3, page(ScanPoint.END, 1)), reply(listed(ScanPoint.END, 0, 1)));
    says(answers(2, page(ScanPoint.END, 2)));
    nothingIsOpen();
  }

  @Test
  void aLateSecondGroupAsksAnotherReplicaAndATimeoutReturnsTheFirstGroup() {
    ask(scan(ScanPoint.START, 3));
    var between = before(2);
    stores(1, page(between, 0, 1));
    says(afterMillis(LATE - 8));
    answers(2, page(ScanPoint.END, 0, 1, 2));
    says(afterMillis(16));
    var rest = new StoreStep.Scan(0, List.of(new SlotRange(between.slot(), Slot.COUNT - 1)), between, 3);
    says(afterMillis(LATE), send(others(between.slot(), 1), 5, rest));
    assertThat(timeOut()).endsWith(reply(listed(between, 0, 1)));
    nothingIsOpen();
  }

  @Test
  void withoutAQuorumAScanIsRefused() {
    ask(scan(ScanPoint.START, 10));
    says(coordinator.onPeerDown(SECOND, now), send(THIRD, 3, list(ScanPoint.START, 10)));
    says(undelivered(3),
        reply(new Outcome.Refused(Reason.READ_LEVEL, "read level quorum needs 2 replicas, 0 answered")));
    nothingIsOpen();
  }

  @Test
  void aScanThatIsNotAnsweredEndsInTime() {
    ask(scan(ScanPoint.START, 10));
    assertThat(timeOut()).endsWith(
        reply(new Outcome.Refused(Reason.READ_LEVEL, "read level quorum needs 2 replicas, 0 answered in 1000 ms")));
    nothingIsOpen();
  }

  @Test
  void aLocalScanIsContinuedUntilItsPageIsFull() {
    says(ask(new Request.ScanHere(0, ALL, ScanPoint.START, 2)), store(1, list(ScanPoint.START, 2)));
    var between = before(1);
    says(stores(1, page(between, 0)), store(2, list(between, 2)));
    says(stores(2, page(ScanPoint.END, 3)), reply(listed(ScanPoint.END, 0, 3)));
  }

  @Test
  void eachSlotIsCountedByOneReplica() {
    says(ask(new Request.CountAll(0, SlotRange.ALL)), store(1, new StoreStep.Count(0, ALL)));
    says(stores(1, new StoreAnswer.Counted(7)), reply(new Outcome.Counted(7)));
    nothingIsOpen();
  }

  @Test
  void countsOfSeveralReplicasAreAddedUp() {
    coordinator = coordinator(ring(1, SELF, B), 100, B);
    var effects = ask(new Request.CountAll(0, SlotRange.ALL));
    assertThat(effects).hasSize(2);
    says(stores(1, new StoreAnswer.Counted(7)));
    says(answers(2, new StoreAnswer.Counted(5)), reply(new Outcome.Counted(12)));
  }

  @Test
  void onlyTheSlotsThatAreAskedForAreCounted() {
    var some = List.of(new SlotRange(3, 9), new SlotRange(11, 11));
    says(ask(new Request.CountAll(0, some)), store(1, new StoreStep.Count(0, some)));
    says(stores(1, new StoreAnswer.Counted(2)), reply(new Outcome.Counted(2)));
    says(ask(new Request.CountAll(0, List.of())), reply(new Outcome.Counted(0)));
    nothingIsOpen();
  }

  @Test
  void aCountIsRefusedWhileTheStoreStillCounts() {
    ask(new Request.CountHere(0, ALL));
    says(stores(1, failed(StoreAnswer.Cause.COUNTING, "counting")),
        reply(new Outcome.Refused(Reason.LOADING, "counting")));
    nothingIsOpen();
  }

  @Test
  void aFlushDeletesWhatAScanFinds() {
    ask(new Request.Flush(0, ChosenLevels.MAJORITY));
    stores(2, page(ScanPoint.END, 0, 1));
    answers(3, page(ScanPoint.END, 1));

    assertThat(delete(0, 12)).noneMatch(Effect.Reply.class::isInstance);
    assertThat(delete(1, 16)).contains(reply(new Outcome.Flushed()));
    nothingIsOpen();
  }

  @Test
  void aFlushThatLeavesAKeyIsUncertain() {
    ask(new Request.Flush(0, ChosenLevels.MAJORITY));
    stores(2, page(ScanPoint.END, 0, 1));
    answers(3, page(ScanPoint.END, 1));
    delete(0, 12);

    assertThat(refuse(1, 16)).contains(reply(new Outcome.Uncertain("not all keys were deleted: busy")));
    nothingIsOpen();
  }

  @Test
  void aFlushThatDeletesNothingIsRefused() {
    ask(new Request.Flush(0, ChosenLevels.MAJORITY));
    stores(2, page(ScanPoint.END, 0, 1));
    answers(3, page(ScanPoint.END, 1));
    refuse(0, 12);

    assertThat(refuse(1, 13)).contains(reply(new Outcome.Refused(Outcome.Reason.BUSY, "busy")));
    nothingIsOpen();
  }

  private static Request scan(ScanPoint from, int limit) {
    return new Request.Scan(0, ALL, from, limit, Optional.empty(), Level.QUORUM);
  }

  private static StoreStep list(ScanPoint from, int limit) {
    return new StoreStep.Scan(0, ALL, from, limit);
  }

  /** The last cursor before the key. */
  private static ScanPoint before(int key) {
    return new ScanPoint(KEYS.get(key).slot(), KEYS.get(key).position()).atCursor();
  }

  /** The replicas lend an actor for the deletion of a key, and merge it. */
  private List<Effect> delete(int key, long nextId) {
    stores(6 + 4L * key, new StoreAnswer.LentActor(9, NOTHING));
    answers(7 + 4L * key, held(NOTHING));
    var effects = new ArrayList<>(stores(nextId + 1, merged()));
    effects.addAll(answers(nextId + 2, merged()));
    effects.addAll(answers(nextId + 3, merged()));
    return effects;
  }

  /** The own store refuses, and so does the replica that is asked in its place. */
  private List<Effect> refuse(int key, long nextId) {
    var busy = failed(StoreAnswer.Cause.BUSY, "busy");
    stores(6 + 4L * key, busy);
    return answers(nextId, busy);
  }

  private static StoreAnswer page(ScanPoint next, int... keys) {
    return new StoreAnswer.Page(keys(keys), next);
  }

  private static Outcome listed(ScanPoint next, int... keys) {
    return new Outcome.Listed(keys(keys), next);
  }

  private static List<Key> keys(int... keys) {
    return Arrays.stream(keys).mapToObj(KEYS::get).toList();
  }

  private static NodeId others(int slot, int place) {
    return THREE.preferenceList(slot).nodes().stream().filter(node -> !node.equals(SELF)).toList().get(place);
  }
}
