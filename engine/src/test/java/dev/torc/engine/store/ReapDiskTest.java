package dev.torc.engine.store;

import static dev.torc.engine.Scratch.BOOT;
import static dev.torc.engine.Scratch.NOW;
import static dev.torc.engine.Scratch.one;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.storage.FarWrites;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.ReapAnswer;
import dev.torc.cluster.data.storage.ReapContract;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.engine.Scratch;
import dev.torc.engine.database.Database;
import dev.torc.engine.table.Table;
import dev.torc.protocol.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a store on disk reaps deletions. */
class ReapDiskTest {
  private static final Key KEY = Key.of(Bytes.of("key"));

  @TempDir
  private Path directory;

  /**
   * The other replicas drop their copies because of this answer. So the old value must not return here after a power
   * cut.
   */
  @Test
  void whatAReplicaSaysThatItHoldsOfADeletionIsOnItsDisk() {
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 1);
      var tombstone = StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(5, NOW.wallMillis() << 16),
          Content.TOMBSTONE);
      one(store, new StoreStep.Merge(KEY, tombstone));
      assertThat(isAllOnDisk(database)).isFalse();
      var inspected = store
          .perform(List.of(new ReapStep.Inspect(KEY, 1_000, ReapContract.watermark(store))), NOW.plus(2_000))
          .getFirst();
      assertThat(((ReapAnswer.Inspected) inspected).isGone()).isTrue();
      assertThat(isAllOnDisk(database)).isTrue();
    }
  }

  /** A sync on the shard's thread would delay requests. */
  @Test
  void thatItIsOnTheDiskIsSeenToByWhoeverAnswersWhereNoRequestWaits() {
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 1);
      one(store, new StoreStep.Put(KEY, Content.TOMBSTONE, Causality.BLIND, 0));
      store.performBackground(List.of(new ReapStep.Inspect(KEY, 1_000, ReapContract.watermark(store))),
          NOW.plus(2_000));
      assertThat(store.awaitsSync()).isTrue();
      assertThat(isAllOnDisk(database)).isFalse();
    }
  }

  @Test
  void aKeyIsListedOnceHoweverOftenItIsDeletedAndNotWithAValue() throws Exception {
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 1);
      var delete = new StoreStep.Put(KEY, Content.TOMBSTONE, Causality.BLIND, 0);
      one(store, delete);
      store.perform(List.of(delete), NOW.plus(5_000));
      assertThat(listed(database)).isEqualTo(1);
      store.perform(List.of(Scratch.put("key", "value")), NOW.plus(6_000));
      assertThat(listed(database)).isZero();
      store.perform(List.of(delete), NOW.plus(7_000));
      assertThat(listed(database)).isEqualTo(1);
    }
  }

  @Test
  void aWatermarkEndsWithItsOpeningAndEarlierTombstonesCountAsOld() {
    long former;
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 1);
      one(store, new StoreStep.Put(KEY, Content.TOMBSTONE, Causality.BLIND, 0));
      former = ReapContract.watermark(store);
    }
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 1);
      long present = ReapContract.watermark(store);
      assertThat(ReapContract.isGoneSince(store, "key", former)).isFalse();
      assertThat(ReapContract.isGoneSince(store, "key", present)).isTrue();
    }
  }

  @Test
  void aWatermarkDoesNotCoverACommitThatIsStillBeingWritten() {
    try (var database = Scratch.database(directory, BOOT)) {
      var watermarks = database.enter().watermarks();
      long stamp = watermarks.begin(3);
      assertThat(watermarks.isBefore(stamp, watermarks.take())).isFalse();
      watermarks.end(3);
      assertThat(watermarks.isBefore(stamp, watermarks.take())).isTrue();
      database.leave();
    }
  }

  @Test
  void aNodeThatIsNoKeeperOfASlotTakesOnlyHintsOfFarWrites() {
    var ring = Ring.of(IntStream.range(0, 8).mapToObj(i -> new RingMember(new NodeId(i + 1), i, 1, "", "")).toList(),
        3);
    var owner = ring.firstReplica(KEY.slot());
    var usual = new HintStep.Keep(owner, KEY, Scratch.foreign("v", 1));
    var far = new HintStep.Keep(owner, KEY, StoredRecord.EMPTY.update(VersionVector.EMPTY,
        new Dot(FarWrites.actor(5), 1), Content.of(Bytes.of("v"))));
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 1);
      database.onRing(ring, ring.fallbacks(KEY.slot()).get(2));
      assertThat(one(store, usual)).isInstanceOf(StoreAnswer.Failed.class);
      assertThat(one(store, far)).isInstanceOf(StoreAnswer.Merged.class);
      database.onRing(ring, ring.fallbacks(KEY.slot()).get(1));
      assertThat(one(store, usual)).isInstanceOf(StoreAnswer.Merged.class);
    }
  }

  private static boolean isAllOnDisk(Database database) {
    try {
      return database.enter().isSynced();
    } finally {
      database.leave();
    }
  }

  private static int listed(Database database) throws Exception {
    int listed = 0;
    try (var entries = database.enter().iterate(Table.LEFTOVERS)) {
      for (entries.seekToFirst(); entries.isValid(); entries.next()) {
        listed++;
      }
    } finally {
      database.leave();
    }
    return listed;
  }
}
