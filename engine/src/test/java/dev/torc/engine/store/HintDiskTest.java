package dev.torc.engine.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.storage.HintAnswer;
import dev.torc.cluster.data.storage.HintAnswer.Listed;
import dev.torc.cluster.data.storage.HintAnswer.Missed;
import dev.torc.cluster.data.storage.HintAnswer.Owed;
import dev.torc.cluster.data.storage.HintAnswer.Tally;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.Scratch;
import dev.torc.engine.StepBatch;
import dev.torc.protocol.Bytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Hints on disk survive the process, and their counts match them. */
class HintDiskTest {
  private static final Moment NOW = new Moment(0, 1_800_000_000_000L);

  @TempDir
  private Path directory;

  @Test
  void hintsOutliveTheProcessWithTheirFigures() {
    var random = new SplittableRandom(3);
    var held = new TreeMap<Key, StoredRecord>();
    Tally before;
    try (var database = Scratch.database(directory, Scratch.BOOT)) {
      var store = Scratch.store(database, 1);
      for (int i = 0; i < 400; i++) {
        var key = Key.of(Bytes.of("k" + random.nextInt(60)));
        var record = held.getOrDefault(key, StoredRecord.EMPTY);
        if (!record.isEmpty() && random.nextInt(3) == 0) {
          one(store, new HintStep.Drop(owner(key), key, record, HintStep.Why.DELIVERED));
          held.remove(key);
        } else {
          var incoming = StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(1 + random.nextInt(3), i + 1),
              Content.of(Bytes.of("v".repeat(random.nextInt(90)))));
          one(store, new HintStep.Keep(owner(key), key, incoming));
          held.merge(key, incoming, StoredRecord::merge);
        }
      }
      before = tally(store);
    }
    try (var database = Scratch.database(directory, Scratch.BOOT)) {
      var store = Scratch.store(database, 2);
      assertThat(tally(store)).isEqualTo(before);
      long hints = before.owners().stream().mapToLong(Owed::hints).sum();
      assertThat(hints).isEqualTo(held.size());
      assertThat(all(store)).isEqualTo(held);
      held.forEach((key, record) -> one(store, new HintStep.Drop(owner(key), key, record, HintStep.Why.DELIVERED)));
      assertThat(tally(store)).isEqualTo(new Tally(List.of(), Tally.NONE));
    }
  }

  @Test
  void aboveTheSoftLimitAReplicaStoresTheWriteAndANoteButAFallbackStoresTheHint() {
    var self = new NodeId(1);
    var ring = Ring.of(List.of(new RingMember(self, 0, 1, "", "")), 1);
    try (var database = Scratch.database(directory, Scratch.BOOT)) {
      var store = Scratch.store(database, 1);
      database.onRing(ring, new NodeId(2));
      IntStream.range(0, 20).forEach(i -> one(store, keep("k" + i)));
      database.limitHints(tally(store).bytes() * 5 / 4);
      one(store, keep("at a fallback"));
      database.onRing(ring, self);

      assertThat(one(store, keep("at a replica"))).isInstanceOf(StoreAnswer.Merged.class);
      one(store, new HintStep.Keep(new NodeId(8), Key.of(Bytes.of("for a late node")), Scratch.foreign("v", 1)));
    }

    try (var database = Scratch.database(directory, Scratch.BOOT)) {
      var store = Scratch.store(database, 2);
      assertThat(tally(store).owners()).map(Owed::hints).containsExactly(21L, 1L);
      assertThat(tally(store).missed()).map(HintAnswer.Missed::owner).containsExactly(new NodeId(7));
      assertThat(held(store, "at a replica").isEmpty()).isFalse();
      assertThat(held(store, "at a fallback").isEmpty()).isTrue();
    }
  }

  @Test
  void aboveTheLimitAFallbackRefusesHintsUntilSomeAreDelivered() {
    var self = new NodeId(1);
    var ring = Ring.of(List.of(new RingMember(self, 0, 1, "", "")), 1);
    var key = Key.of(Bytes.of("stamped"));
    var stamped = new HintStep.PutKept(List.of(new NodeId(8)),
        new StoreStep.Put(key, Content.of(Bytes.of("v")), Causality.BLIND, 0));
    try (var database = Scratch.database(directory, Scratch.BOOT)) {
      var store = Scratch.store(database, 1);
      database.limitHints(1);
      database.onRing(ring, new NodeId(2));
      var first = (HintStep.Keep) keep("first");
      one(store, first);

      assertThat(store.perform(List.of(keep("second"), stamped), NOW)).allSatisfy(
          answer -> assertThat(((StoreAnswer.Failed) answer).reason()).contains("hint.max-bytes is 1;"));
      assertThat(tally(store).owners()).map(Owed::hints).containsExactly(1L);
      assertThat(tally(store).missed()).map(Missed::owner).containsExactly(new NodeId(7), new NodeId(8));
      database.onRing(ring, self);
      assertThat(one(store, new HintStep.Keep(new NodeId(8), key, first.incoming()))).as("a replica notes it")
          .isInstanceOf(StoreAnswer.Merged.class);
      one(store, new HintStep.Drop(first.owner(), first.key(), first.incoming(), HintStep.Why.DELIVERED));
      assertThat(one(store, stamped)).isInstanceOf(StoreAnswer.Stored.class);
    }
  }

  /** A store that searches for the oldest hint once a second must not pass more and more deleted entries. */
  @Test
  void theOldestHintIsFoundWithoutPassingOverThoseThatWereDelivered() throws Exception {
    try (var database = Scratch.database(directory, Scratch.BOOT)) {
      var store = Scratch.store(database, 1);
      for (int i = 0; i < 500; i++) {
        one(store, keep("k" + i));
        one(store,
            new HintStep.Drop(new NodeId(7), Key.of(Bytes.of("k" + i)), ((HintStep.Keep) keep("k" + i)).incoming(),
                HintStep.Why.DELIVERED));
      }
      assertThat(tally(store).oldestMillis()).isEqualTo(Tally.NONE);
      assertThat(passedOver(store)).isZero();
      store.perform(List.of(keep("new")), NOW.plus(100));
      assertThat(tally(store).oldestMillis()).isEqualTo(NOW.plus(100).wallMillis());
      assertThat(passedOver(store)).isZero();
      store.perform(List.of(keep("clock was set back")), NOW);
      assertThat(tally(store).oldestMillis()).isEqualTo(NOW.wallMillis());
    }
  }

  /** RocksDB counts by thread for all databases together, so another database can report the count. */
  private long passedOver(RocksReplicaStore store) throws RocksDBException {
    try (var any = RocksDB.open(directory.resolve("any").toString())) {
      any.setPerfLevel(PerfLevel.ENABLE_COUNT);
      long before = any.getPerfContext().getInternalDeleteSkippedCount();
      tally(store);
      return any.getPerfContext().getInternalDeleteSkippedCount() - before;
    }
  }

  @Test
  void figuresAddUpWhenTheShardsBecomeFewer() {
    var config = Scratch.config(directory);
    try (var engine = RocksEngine.open(config.withShards(4), Scratch.host(Scratch.BOOT, 5))) {
      for (int i = 0; i < 40; i++) {
        submit(engine, keep("k" + i));
      }
    }
    try (var engine = RocksEngine.open(config.withShards(1), Scratch.host(Scratch.BOOT, 5))) {
      var tally = (Tally) submit(engine, new HintStep.CountKept());
      assertThat(tally.owners()).extracting(Owed::hints).containsExactly(40L);
      var listed = (Listed) submit(engine, new HintStep.ListKept(new NodeId(7), Optional.empty(), 100));
      for (var pending : listed.hints()) {
        submit(engine,
            new HintStep.Drop(pending.owner(), pending.key(), pending.hint().record(), HintStep.Why.DELIVERED));
      }
      assertThat(submit(engine, new HintStep.CountKept())).isEqualTo(new Tally(List.of(), Tally.NONE));
    }
  }

  @Test
  void whoMissedSomethingIsRememberedBeyondTheProcess() {
    var config = Scratch.config(directory);
    try (var engine = RocksEngine.open(config.withShards(4), Scratch.host(Scratch.BOOT, 5))) {
      submit(engine, keep("k"));
      var record = StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(1, 1), Content.TOMBSTONE);
      submit(engine, new HintStep.Drop(new NodeId(7), Key.of(Bytes.of("k")), record, HintStep.Why.HANDED_OVER));
    }
    try (var engine = RocksEngine.open(config.withShards(2), Scratch.host(Scratch.BOOT, 5))) {
      var tally = (Tally) submit(engine, new HintStep.CountKept());
      assertThat(tally.missed()).extracting(Missed::owner).containsExactly(new NodeId(7));
      assertThat(tally.owners()).isEmpty();
    }
  }

  @Test
  void aNodeThatIsToldThatItMissedSomethingSaysSoWithItsTrees() {
    try (var engine = RocksEngine.open(Scratch.config(directory), Scratch.host(Scratch.BOOT, 5))) {
      assertThat(engine.trees().missed()).isZero();
      assertThat(submit(engine, new HintStep.ReportMissed())).isEqualTo(new StoreAnswer.Confirmed(true));
      assertThat(engine.trees().missed()).isOne();
    }
  }

  private static StoredRecord held(RocksReplicaStore store, String key) {
    return ((StoreAnswer.Held) one(store, Scratch.fetch(key)).content()).record();
  }

  private static HintStep keep(String key) {
    return new HintStep.Keep(new NodeId(7), Key.of(Bytes.of(key)),
        StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(1, 1), Content.TOMBSTONE));
  }

  private static StoreAnswer submit(RocksEngine engine, HintStep step) {
    var answer = new CompletableFuture<StoreAnswer>();
    engine.shardOf(step.slot()).submit(new StepBatch(List.of(step), answers -> answer.complete(answers.getFirst())));
    return answer.join();
  }

  private static TreeMap<Key, StoredRecord> all(RocksReplicaStore store) {
    var found = new TreeMap<Key, StoredRecord>();
    for (var owed : tally(store).owners()) {
      var all = new ArrayList<>(
          ((Listed) one(store, new HintStep.ListKept(owed.owner(), Optional.empty(), 100))).hints());
      all.forEach(pending -> found.put(pending.key(), pending.hint().record()));
    }
    return found;
  }

  private static Tally tally(RocksReplicaStore store) {
    return (Tally) one(store, new HintStep.CountKept());
  }

  private static NodeId owner(Key key) {
    return new NodeId(key.slot() % 3 - 1);
  }

  private static StoreAnswer one(RocksReplicaStore store, StoreStep step) {
    return store.perform(List.of(step), NOW).getFirst();
  }
}
