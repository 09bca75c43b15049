package dev.torc.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.ReapAnswer;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.wire.PeerCodec;
import dev.torc.cluster.repair.migration.FormerState;
import dev.torc.cluster.repair.migration.FormerStateBytes;
import dev.torc.cluster.repair.migration.Migration;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.effect.SingleEffects;
import dev.torc.cluster.runtime.upkeep.Upkeep;
import dev.torc.engine.database.Database;
import dev.torc.engine.store.RocksReplicaStore;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;

/** Three stores with what a former release has left, and their migrations. Messages arrive in a random order. */
class MigrationTest {
  private static final int NODES = 3;
  private static final Ring RING = Ring.of(
      IntStream.range(0, NODES).mapToObj(i -> new RingMember(new NodeId(i), i, 1, "", "")).toList(), NODES);
  private static final Key PRIMARY = key("primary");
  private static final Key OTHER = key("other");
  private static final StoredRecord OLD = after(StoredRecord.EMPTY, "old", new Dot(5, 10));
  private static final StoredRecord NEW = after(OLD, "new", FormerStateBytes.LOCK);

  @TempDir
  private Path directory;
  private final Database[] databases = new Database[NODES];
  private final RocksReplicaStore[] stores = new RocksReplicaStore[NODES];
  private final Upkeep[] upkeeps = new Upkeep[NODES];
  private final TreeSet<Integer> down = new TreeSet<>();
  private final List<Runnable> events = new ArrayList<>();
  private final SplittableRandom random = new SplittableRandom(1);
  private Moment now = Scratch.NOW;

  @BeforeEach
  void open() {
    IntStream.range(0, NODES).forEach(this::open);
  }

  @AfterEach
  void close() {
    Stream.of(databases).forEach(Database::close);
  }

  @Test
  void aChosenValueReachesTheRecordsAndOnlyItsKeyWaits() throws Exception {
    var settled = key("{other}settled");
    leave(OTHER, OLD, accepted(2, NEW), accepted(2, NEW), accepted(1, OLD));
    leave(settled, OLD, accepted(1, OLD), accepted(1, OLD), accepted(1, OLD));
    start();
    assertThat(waits(OTHER)).containsExactly(true, true, false);
    assertThat(waits(settled)).containsOnly(false);
    assertThat(at(0, new StoreStep.Fetch(OTHER, 100, true))).isEqualTo(StoreAnswer.Failed.UNSETTLED);
    assertThat(at(0, new StoreStep.Fetch(OTHER, 100, false))).isEqualTo(new StoreAnswer.Held(OLD));
    migrate();
    assertThat(values(OTHER)).containsOnly("new");
    assertThat(waits(OTHER)).containsOnly(false);
    assertThat(databases).allMatch(it -> it.formerStates().isEmpty());
    pass();
    assertThat(events).as("steps of a migration that is done").isEmpty();
  }

  /** The two other replicas may have voted for a batch meanwhile. */
  @Test
  void aValueThatOnlyOneReplicaAcceptedIsLeftOut() throws Exception {
    leave(OTHER, OLD, accepted(2, NEW), accepted(1, OLD), accepted(1, OLD));
    start();
    migrate();
    assertThat(values(OTHER)).containsOnly("old");
    assertThat(waits(OTHER)).containsOnly(false);
  }

  @Test
  void aKeyThatABatchHasWrittenGetsNoOlderValue() throws Exception {
    leave(OTHER, OLD, accepted(2, NEW), accepted(1, OLD), accepted(1, OLD));
    start();
    at(1, new StoreStep.Merge(OTHER, after(OLD, "batch", new Dot(Dot.BATCHES, 50))));
    setDown(2, true);
    migrate();
    assertThat(values(OTHER)).containsExactly("old", "batch", "old");
    assertThat(waits(OTHER)).containsOnly(false);
  }

  @ParameterizedTest
  @ValueSource(ints = {Format.FIRST, Format.SECOND})
  void aCommittedTransactionReachesAllItsKeysAndAnOpenOneReachesNone(int format) throws Exception {
    var lock = locked(1, OLD, PRIMARY, format);
    var commit = committed(2, NEW, OTHER, "new", format);
    leave(PRIMARY, OLD, lock, commit, commit);
    leave(OTHER, OLD, lock, lock, FormerState.NONE);
    var aborted = key("aborted");
    var open = locked(1, OLD, aborted, format);
    leave(aborted, OLD, open, open, open);
    start();
    migrate();
    assertThat(values(PRIMARY)).containsOnly("new");
    assertThat(values(OTHER)).containsOnly("new");
    assertThat(values(aborted)).containsOnly("old");
    assertThat(databases).allMatch(it -> it.formerStates().isEmpty());
  }

  @Test
  void aCollectionWaitsForItsElementsAlsoInASlotOfManyStates() throws Exception {
    for (int i = 0; i < 2_500; i++) {
      var none = accepted(1, StoredRecord.EMPTY);
      leave(key("{other}" + i), StoredRecord.EMPTY, none, none, none);
    }
    var field = OTHER.element(Element.id(ValueType.HASH, Bytes.of("field")));
    leave(field, OLD, accepted(2, NEW), accepted(2, NEW), accepted(2, NEW));
    start();
    assertThat(IntStream.range(0, 4).mapToObj(look -> waits(key("{other}0")).getFirst())).startsWith(true)
        .endsWith(false);
    assertThat(waits(OTHER)).containsOnly(true);
    migrate();
    assertThat(values(field)).containsOnly("new");
    assertThat(waits(OTHER)).containsOnly(false);
    assertThat(databases).allMatch(it -> it.formerStates().isEmpty());
  }

  @Test
  void aCommitThatOnlyAReturningNodeHoldsDoesNotUndoTheAbort() throws Exception {
    var lock = locked(1, OLD, PRIMARY, Format.SECOND);
    leave(PRIMARY, OLD, lock, lock, committed(2, NEW, OTHER, "new", Format.SECOND));
    leave(OTHER, OLD, lock, lock, lock);
    var deleted = key("deleted");
    leave(deleted, StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(5, 10), Content.TOMBSTONE));
    start();
    setDown(2, true);
    migrate();
    assertThat(waits(OTHER)).containsExactly(false, false, true);
    assertThat(isReapable(deleted)).isFalse();
    setDown(2, false);
    migrate();
    assertThat(values(PRIMARY)).containsOnly("old");
    assertThat(values(OTHER)).containsOnly("old");
    assertThat(isReapable(deleted)).isTrue();
  }

  /** A step is on disk before its answer. So a kill loses only the task and the store's memory. */
  @Test
  void eachTransactionIsWholeOrAbsentWhereverNodesAreKilledOrCutOff() throws Exception {
    int transactions = 150;
    for (int i = 0; i < transactions; i++) {
      var lock = locked(1, OLD, key("p" + i), Format.SECOND);
      var commit = committed(2, NEW, key("o" + i), "new", Format.SECOND);
      leave(key("p" + i), OLD, (i & 1) == 0 ? lock : commit, (i & 2) == 0 ? lock : commit,
          (i & 4) == 0 ? lock : commit);
      leave(key("o" + i), OLD, lock, lock, lock);
    }
    start();
    for (int turn = 0; turn < 20; turn++) {
      int node = random.nextInt(NODES);
      setDown(node, true);
      if (turn % 4 == 0) {
        restart(node);
      }
      run(300);
      setDown(node, false);
      run(300);
    }
    migrate();
    for (int i = 0; i < transactions; i++) {
      boolean isCommitted = values(key("p" + i)).contains("new");
      assertThat(Collections.frequency(values(key("o" + i)), "new")).as("transaction %d", i)
          .isIn(isCommitted ? List.of(2, 3) : List.of(0));
      assertThat(isCommitted || Integer.bitCount(i & 7) < 2).as("transaction %d was not chosen", i).isTrue();
    }
    assertThat(databases).allMatch(it -> it.formerStates().isEmpty());
  }

  @Test
  void aStateThatCannotBeReadIsCompletedFromTheOtherReplicas() throws Exception {
    leave(OTHER, OLD, FormerState.NONE, accepted(2, NEW), accepted(2, NEW));
    Scratch.leave(databases[0], Map.of(OTHER, new byte[] {1, 2, 3}));
    start();
    migrate();
    assertThat(values(OTHER)).containsOnly("new");
  }

  private static FormerState accepted(long ballot, StoredRecord value) {
    return FormerStateBytes.accepted(ballot, value);
  }

  private static FormerState locked(long ballot, StoredRecord value, Key primary, int format) {
    return FormerStateBytes.locked(ballot, value, primary, format);
  }

  private static FormerState committed(long ballot, StoredRecord value, Key other, String text, int format) {
    return FormerStateBytes.committed(ballot, value, other, text, format);
  }

  private static Key key(String name) {
    return Key.of(Bytes.of(name));
  }

  private static StoredRecord after(StoredRecord record, String value, Dot dot) {
    return record.update(record.version(), dot, Content.of(Bytes.of(value)));
  }

  private void open(int node) {
    databases[node] = Scratch.database(directory.resolve("n" + node), Scratch.BOOT);
    stores[node] = Scratch.store(databases[node], node);
  }

  /** Each node gets the record, and its state if there is one. */
  private void leave(Key key, StoredRecord record, FormerState... states) throws RocksDBException {
    for (int node = 0; node < NODES; node++) {
      at(node, new StoreStep.Merge(key, record));
      if (node < states.length && !states[node].equals(FormerState.NONE)) {
        Scratch.leave(databases[node], Map.of(key, states[node].encode().array()));
      }
    }
  }

  private void start() {
    IntStream.range(0, NODES).forEach(this::restart);
  }

  private void restart(int node) {
    stores[node].close();
    databases[node].close();
    open(node);
    var task = new Migration(databases[node].formerStates()::isEmpty, key -> 0);
    upkeeps[node] = new Upkeep(new NodeId(node), new HybridClock(0, 5_000), random.split(), List.of(task));
    upkeeps[node].onRing(RING, now);
    IntStream.range(0, NODES).filter(peer -> peer != node && !down.contains(node))
        .forEach(peer -> upkeeps[node].onPeerUp(new NodeId(peer), now));
  }

  private void setDown(int node, boolean isDown) {
    down.clear();
    if (isDown) {
      down.add(node);
    }
    for (int peer = 0; peer < NODES; peer++) {
      for (int[] link : peer == node ? new int[0][] : new int[][] {{node, peer}, {peer, node}}) {
        var upkeep = upkeeps[link[0]];
        var other = new NodeId(link[1]);
        perform(link[0], isDown ? upkeep.onPeerDown(other, now) : upkeep.onPeerUp(other, now));
      }
    }
  }

  private void migrate() {
    for (int turn = 0; turn < 10; turn++) {
      run(Integer.MAX_VALUE);
    }
  }

  private void run(int most) {
    pass();
    for (int i = 0; i < most && !events.isEmpty(); i++) {
      events.remove(random.nextInt(events.size())).run();
    }
  }

  private void pass() {
    now = now.plus(250);
    IntStream.range(0, NODES).forEach(node -> perform(node, upkeeps[node].onTick(now)));
  }

  private void perform(int node, List<Effect> effects) {
    var upkeep = upkeeps[node];
    for (var effect : SingleEffects.of(effects)) {
      events.add(() -> {
        if (upkeeps[node] == upkeep && effect instanceof Effect.Store store) {
          perform(node, upkeep.onStored(new long[] {store.ticket()}, List.of(at(node, store.step())), now));
        } else if (upkeeps[node] == upkeep && effect instanceof Effect.Send send) {
          var asked = (PeerMessage.Perform) PeerCodec.decode(PeerCodec.encode(send.message()));
          var answer = new PeerMessage.Performed(asked.id(), 0, at((int) send.to().value(), asked.step()));
          perform(node, upkeep.onPeerMessage(answer, now));
        }
      });
    }
  }

  private StoreAnswer at(int node, StoreStep step) {
    return stores[node].perform(List.of(step), now).getFirst();
  }

  private List<Boolean> waits(Key key) {
    return IntStream.range(0, NODES)
        .mapToObj(node -> at(node, new StoreStep.Look(key, Selected.NONE)).equals(StoreAnswer.Failed.UNSETTLED))
        .toList();
  }

  private List<String> values(Key key) {
    return IntStream.range(0, NODES).mapToObj(node -> (StoreAnswer.Held) at(node, new StoreStep.Fetch(key, 100)))
        .map(held -> String.join(" and ",
            held.record().siblings().stream().map(sibling -> sibling.content().value().text()).toList()))
        .toList();
  }

  private boolean isReapable(Key key) {
    return ((ReapAnswer.Inspected) at(0,
        new ReapStep.Inspect(key, 0, ((ReapAnswer.Reported) at(0, new HintStep.Report())).watermark()))).isGone();
  }
}
