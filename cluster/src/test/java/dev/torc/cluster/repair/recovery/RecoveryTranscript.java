package dev.torc.cluster.repair.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.MemoryTrees;
import dev.torc.cluster.data.storage.SlotAnswer;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.TreeAnswer;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.SlotStates;
import dev.torc.cluster.data.storage.slot.TreeNodes;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.upkeep.Upkeep;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A node that catches up. The test sends it events and checks each of its requests, which are numbered from
 * {@link #FIRST}. Time passes only when the test says so.
 */
abstract class RecoveryTranscript {
  static final NodeId SELF = new NodeId(1);
  static final NodeId B = new NodeId(2);
  static final NodeId C = new NodeId(3);
  static final NodeId D = new NodeId(4);
  static final NodeId E = new NodeId(5);
  static final Ring TWO = ring(3, SELF, B);
  static final Ring THREE = ring(3, SELF, B, C);
  static final Ring FIVE = ring(5, SELF, B, C, D, E);
  static final Key KEY = Key.of(Bytes.of("key"));
  static final int SLOT = KEY.slot();
  static final SlotRange RANGE = new SlotRange(SLOT, SLOT);
  static final ScanPoint FROM = new ScanPoint(SLOT, 0);
  static final ScanPoint BEHIND_KEY = new ScanPoint(SLOT, Key.LAST_POSITION);
  static final long FIRST = 1_000;
  static final long TIMEOUT = 500;
  static final long REQUEST = 2_000;
  static final long SKEW = 5_000;
  static final long SETTLED = REQUEST + SKEW;
  static final long AGAIN = 1_000;
  static final long NOON = 1_700_000_000_000L;
  static final int PAGE = 100;
  static final Wholeness LACKS_RECORDS = new Wholeness(2, true, false);
  static final Wholeness WAS_AWAY = Wholeness.WHOLE.miss(2);
  static final Wholeness LACKS_PROMISES = new Wholeness(2, false, true);

  /** The state of the slots in the node's own store. Slots that are missing here are whole. */
  final TreeMap<Integer, Wholeness> slots = new TreeMap<>();
  /** The slots whose data may still be in a damaged database. */
  final TreeSet<Integer> awaiting = new TreeSet<>();
  /** The slots whose loss the operator has accepted. */
  final TreeSet<Integer> accepted = new TreeSet<>();
  final MemoryTrees trees = new MemoryTrees();
  final List<CatchUpState> told = new ArrayList<>();
  List<Integer> replicas = List.of(0);
  Upkeep upkeep;
  private long millis;

  private final class Slots implements SlotStates {
    @Override
    public Wholeness wholeness(int slot) {
      return slots.getOrDefault(slot, Wholeness.WHOLE);
    }

    @Override
    public boolean awaitsSalvage(int slot) {
      return awaiting.contains(slot);
    }

    @Override
    public boolean isLossAccepted(int slot) {
      return accepted.contains(slot);
    }

    @Override
    public boolean isCatchingUp() { return !slots.isEmpty(); }
  }

  static Ring ring(int replicas, NodeId... nodes) {
    return Ring.of(List.of(nodes).stream().map(id -> new RingMember(id, (int) id.value() - 1, 1, "", "")).toList(),
        replicas);
  }

  /** Starts a process that can reach these peers. */
  void start(Ring ring, NodeId... live) {
    var config = new CatchUpConfig(2, PAGE, 32 * PAGE, TIMEOUT, REQUEST, SKEW, 1L << 40, 1L << 40);
    var task = new CatchUp(config, new Slots(), trees, () -> replicas, () -> KnownDisks.NONE, told::add);
    upkeep = new Upkeep(SELF, new HybridClock(0, SKEW), () -> FIRST, List.of(task));
    says(upkeep.onRing(ring, now()));
    for (var peer : live) {
      says(upkeep.onPeerUp(peer, now()));
    }
  }

  /** Starts a process whose disk has a slot that is not whole. All peers can be reached. */
  void start(Ring ring, Wholeness wholeness) {
    slots.put(SLOT, wholeness);
    start(ring, ring.members().stream().map(RingMember::id).filter(id -> !id.equals(SELF)).toArray(NodeId[]::new));
  }

  Moment now() {
    return new Moment(10_000 + millis, NOON + millis);
  }

  List<Effect> tick() {
    return upkeep.onTick(now());
  }

  List<Effect> tickAfter(long passed) {
    millis += passed;
    return tick();
  }

  void pass(long passed) {
    millis += passed;
  }

  List<Effect> answers(int n, StoreAnswer answer) {
    return upkeep.onPeerMessage(new PeerMessage.Performed(FIRST + n, 0, answer), now());
  }

  /** The answer of the node's own store. */
  List<Effect> stores(int n, StoreAnswer answer) {
    return upkeep.onStored(new long[] {FIRST + n}, List.of(answer), now());
  }

  static void says(List<Effect> actual, Effect... expected) {
    assertThat(actual).containsExactly(expected);
  }

  Effect asks(NodeId to, int n, StoreStep step) {
    return new Effect.Send(to, new PeerMessage.Perform(FIRST + n, now().wallMillis() + TIMEOUT, 0, step));
  }

  static Effect store(int n, StoreStep step) {
    return new Effect.Store(FIRST + n, step, true);
  }

  static StoreStep records(ScanPoint from) {
    return new SlotStep.Records(RANGE, from, PAGE);
  }

  static StoreAnswer page(ScanPoint next, StoredRecord... records) {
    return new SlotAnswer.Records(
        List.of(records).stream().map(record -> new SlotAnswer.Kept(KEY, Bytes.of(RecordCodec.encode(record))))
            .toList(),
        next);
  }

  static StoreAnswer last(StoredRecord... records) {
    return page(ScanPoint.END, records);
  }

  static StoreAnswer catchingUp(StoreAnswer answer) {
    return new StoreAnswer.CatchingUp(answer);
  }

  /** The request to a replica that compares its records with another replica's copy. */
  StoreStep compare(Ring ring, StoredRecord... told) {
    var sums = new SlotSums(RANGE);
    List.of(told).forEach(record -> sums.add(KEY, record));
    return new TreeStep.Compare(new TreeStep.Scope(SELF, ring.digest(), trees.partition(), 0), SlotSet.NONE,
        sums.shown());
  }

  static StoreAnswer same() {
    return new TreeAnswer.Compared(List.of());
  }

  /** An answer: the tree differs in each leaf of the slot. */
  static StoreAnswer other() {
    return new TreeAnswer.Compared(TreeNodes.parts(SLOT).stream()
        .map(node -> new TreeAnswer.Differing(node, Collections.nCopies(TreeNodes.FAN_OUT, 1L))).toList());
  }

  static StoreStep fill(StoredRecord record) {
    return new SlotStep.Fill(List.of(new StoreStep.Merge(KEY, record)));
  }

  static StoreAnswer accepted() {
    return new StoreAnswer.Confirmed(true);
  }

  static StoreAnswer failed() {
    return new StoreAnswer.Failed(StoreAnswer.Cause.DISK, "broken");
  }

  /** The step that marks the slot as whole in the node's own store. */
  static StoreStep complete(boolean promises) {
    return new SlotStep.Complete(SLOT, 2, promises);
  }

  static StoredRecord record(String value, long actor) {
    return StoredRecord.EMPTY.update(StoredRecord.EMPTY.version(), new Dot(actor, actor), Content.of(Bytes.of(value)));
  }
}
