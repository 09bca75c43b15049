package dev.torc.cluster.repair.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.policy.Policy;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.SlotAnswer;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.TreeNodes;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.runtime.upkeep.ByteRate;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which records travel between three stores, and what the receiver holds when its slots become whole. */
@Tag("system")
class CopiedRecordsTest extends CopyRig {
  private static final int RECORDS = 600;
  private static final String LARGE = "v".repeat(70_000);
  private static final List<Integer> SLOTS = List.of(0, 1, 2, 700, Slot.COUNT - 1);
  private static final CatchUpConfig CONFIG = new CatchUpConfig(4, 60, 10_000, 500, 0, 0, ByteRate.UNLIMITED,
      ByteRate.UNLIMITED);

  private final TreeMap<NodeId, MemoryReplicaStore> stores = new TreeMap<>();
  private final TreeMap<Key, StoredRecord> expected = new TreeMap<>();
  private final List<Key> keys = new ArrayList<>();
  private SplittableRandom random;
  private double faults;
  private long writes;
  private int sent;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void eachRecordTravelsOnceAndADifferingKeyCostsOnlyItsLeaf(boolean hasTrees) {
    load(1, ReplicaCounts.UNIFORM);
    own().trees().setRead(hasTrees);
    var key = keys.get(1);
    write(key, SOURCES.subList(0, 1));
    finish();
    assertThat(sent - RECORDS).isEqualTo(keys.stream().filter(it -> TreeNodes.leaf(it) == TreeNodes.leaf(key)).count())
        .isLessThan(10);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 20})
  void aDifferingElementDoesNotSendItsWholeCollection(int distanceMillis) {
    roundTripMillis = distanceMillis;
    load(1, ReplicaCounts.UNIFORM);
    expected.forEach((key, record) -> own().perform(List.of(new StoreStep.Merge(key, record)), context.now()));
    for (int i = 0; i < 5_000; i++) {
      write(new Key(Bytes.of("element" + i), 1, 3_000L * i, 0), i == 2_500 || i == 4_999 ? SOURCES : stores.keySet());
    }
    own().trees().setRead(true);

    finish();

    assertThat(sent).isLessThan(200);
  }

  @Test
  void keysWithDifferentNumbersOfReplicasTravelOnceToo() {
    load(1, twoCounts(5));
    finish();
    assertThat(sent).isEqualTo(RECORDS);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void beforeTheFirstMoveAKeyIsCopiedOnlyBetweenItsReplicas(int n) {
    var counts = twoCounts(n);
    load(1, counts);
    expected.keySet().removeIf(it -> counts.of(it) == 1
        || !context.ring().preferenceList(it.slot(), counts.of(it)).contains(SELF));
    finish();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4})
  void outsideAMoveOnlyAKeeperStoresACopiedKey(int shift) {
    var members = IntStream.rangeClosed(1, 5)
        .mapToObj(id -> new RingMember(new NodeId(id), (id + shift) % 5, 1, "zone", "center")).toList();
    var first = Topology.first(Ring.of(members, 1));
    ring = Ring.of(first.withTerms(first.terms()), Ring.empty());
    var counts = twoCounts(5);
    factors = counts.inUse();
    load(1, counts);
    expected.keySet().removeIf(it -> !ring.isKeeper(SELF, it.slot(), counts.of(it)));
    finish();
  }

  @Test
  void aCopyThatWasInterruptedGoesOnWhereItWas() {
    load(1, ReplicaCounts.UNIFORM);
    while (own().records().size() < RECORDS * 3 / 4) {
      pass(TICK_MILLIS);
    }
    sent = 0;
    start(CONFIG, own(), own().trees());
    finish();
    assertThat(sent).isLessThan(RECORDS / 3);
  }

  @Test
  void underRefusalsLossesRestartsAndWritesTheReceiverGetsAllThatAnySourceHolds() {
    for (int seed = 1; seed <= 40; seed++) {
      load(seed, seed % 3 == 0 ? twoCounts(5) : ReplicaCounts.UNIFORM);
      own().trees().setRead(random.nextBoolean());
      for (int i = 0; i < 20; i++) {
        write(random.nextBoolean() ? newKey() : keys.get(random.nextInt(RECORDS)), List.of(SOURCES.get(i % 2)));
      }
      faults = random.nextDouble(0.2);
      for (int i = 0; i < 100 && own().isCatchingUp(); i++) {
        pass(50);
        write(keys.get(random.nextInt(RECORDS)), random.nextBoolean() ? List.of(SELF) : stores.keySet());
        if (random.nextInt(60) == 0) {
          start(CONFIG, own(), own().trees());
        }
      }
      faults = 0;
      finish();
    }
  }

  private static ReplicaCounts twoCounts(int n) {
    var policy = new Policy(Optional.empty(), Optional.empty(), Optional.empty(), OptionalInt.of(n), Optional.empty());
    return ReplicaCounts.of(PolicyTable.EMPTY.with(Bytes.of("k1"), Optional.of(policy)));
  }

  private void load(long seed, ReplicaCounts counts) {
    random = new SplittableRandom(seed);
    keys.clear();
    expected.clear();
    for (var member : context.ring().members()) {
      stores.put(member.id(), new MemoryReplicaStore(new HybridClock(0, 0), random));
      stores.get(member.id()).trees().partitionBy(counts);
    }
    while (keys.size() < RECORDS - 4) {
      write(newKey(), SOURCES);
    }
    var name = keys.get(random.nextInt(keys.size()));
    for (int database = 1; database <= 4; database++) {
      keys.add(new Key(name.bytes(), name.slot(), name.position(), database));
      write(keys.getLast(), SOURCES);
    }
    own().concern(SLOTS);
    own().forget(false);
    start(CONFIG, own(), own().trees());
  }

  /** A third of the keys are as close to each other as the elements of a collection. */
  private Key newKey() {
    var name = Bytes.of("k" + keys.size());
    keys.add(keys.size() % 3 == 0
        ? new Key(name, 0, random.nextLong(500), 0)
        : new Key(name, SLOTS.get(random.nextInt(SLOTS.size())), random.nextLong(Key.LAST_POSITION), 0));
    return keys.getLast();
  }

  /** Each write is concurrent with all others, so none may be lost. Keys outside database 0 begin large. */
  private void write(Key key, Collection<NodeId> nodes) {
    var record = RecoveryTranscript.record(key.database() > 0 && !expected.containsKey(key) ? LARGE : "v", ++writes);
    expected.merge(key, record, StoredRecord::merge);
    nodes.forEach(node -> stores.get(node).perform(List.of(new StoreStep.Merge(key, record)), context.now()));
  }

  private void finish() {
    for (int i = 0; i < 6_000 && own().isCatchingUp(); i++) {
      pass(TICK_MILLIS);
    }
    assertThat(own().isCatchingUp()).isFalse();
    assertThat(own().records()).containsExactlyEntriesOf(expected);
  }

  private MemoryReplicaStore own() {
    return stores.get(SELF);
  }

  @Override
  long delayMillis(NodeId node, StoreStep step) {
    return random.nextDouble() < faults / 20 ? 2 * CONFIG.timeoutMillis() : random.nextLong(20);
  }

  @Override
  StoreAnswer answer(NodeId node, StoreStep step) {
    if (random.nextDouble() < faults) {
      return new StoreAnswer.Failed(random.nextInt(20) == 0 ? StoreAnswer.Cause.DISK : StoreAnswer.Cause.BUSY, "");
    }
    var received = switch (step) {
      case TreeStep.Compare compare -> compare.among(SlotSet.ALL);
      default -> step;
    };
    var answer = stores.get(node).perform(List.of(received), context.now()).getFirst();
    if (answer instanceof SlotAnswer.Records page) {
      assertThat(page.bytes()).isLessThan(2L * LARGE.length());
    }
    sent += answer instanceof SlotAnswer.Records page ? page.records().size() : 0;
    return answer;
  }
}
