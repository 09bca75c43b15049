package dev.torc.engine;

import static dev.torc.engine.Scratch.BOOT;
import static dev.torc.engine.Scratch.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.ReplicaStore;
import dev.torc.cluster.data.storage.SlotAnswer;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.WriteSync;
import dev.torc.engine.database.Database;
import dev.torc.engine.scan.StoreMeters;
import dev.torc.engine.store.RocksReplicaStore;
import dev.torc.engine.table.Budget;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.JournalWriter;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.MalformedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** A record that only the journal has is found by every reader, and survives what a record in its table survives. */
class JournalTest {
  private static final int KEYS = 8;
  private static final long MEMTABLE_BYTES = 1 << 20;

  @TempDir
  private Path directory;

  /** The keys share few slots, so pages overflow. Some values fit on no page. The journal reaches its limit. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void theStoreAnswersAsTheOneInMemoryAlsoAfterAKill(long seed) {
    var random = new SplittableRandom(seed);
    var memory = new MemoryReplicaStore(new HybridClock(0, 5_000), new SplittableRandom(seed));
    var actorIds = new SplittableRandom(seed);
    var now = NOW;
    for (int batches : List.of(30, 1_500, 30, 1)) {
      try (var database = open(BOOT)) {
        var store = new RocksReplicaStore(database, 0, actorIds, new StoreMeters());
        now = now.plus(2_000);
        assertThat(everything(store, now)).isEqualTo(everything(memory, now));
        for (int i = 0; i < batches; i++) {
          var steps = IntStream.range(0, random.nextInt(1, 20)).mapToObj(any -> step(random)).toList();
          assertThat(store.perform(steps, now)).as("batch %d", i).isEqualTo(memory.perform(steps, now));
        }
      }
    }
  }

  private static StoreStep step(SplittableRandom random) {
    int tag = random.nextInt(random.nextBoolean() ? 3 : 300);
    var key = Key.of(random.nextInt(2), Bytes.of("{" + tag + "}" + random.nextInt(tag < 3 ? 12 : 2)));
    return switch (random.nextInt(40)) {
      case 0 -> new SlotStep.Records(new SlotRange(key.slot(), key.slot()), new ScanPoint(key.slot(), 0), 1 << 20);
      case 1 -> put(key, Content.of(Bytes.of(new byte[600])));
      case 2 -> put(key, Content.TOMBSTONE);
      default -> put(key, Content.of(Bytes.of(new byte[40 * random.nextInt(4)])));
    };
  }

  private static StoreStep put(Key key, Content content) {
    return new StoreStep.Put(key, content, Causality.BLIND, 0);
  }

  private static List<SlotAnswer.Kept> everything(ReplicaStore store, Moment now) {
    var all = new ArrayList<SlotAnswer.Kept>();
    var listing = new SlotStep.Records(SlotRange.ALL.getFirst(), ScanPoint.START, 1 << 20);
    while (!listing.from().isEnd()) {
      var page = (SlotAnswer.Records) store.perform(List.of(listing), now).getFirst();
      all.addAll(page.records());
      listing = listing.following(page);
    }
    return all;
  }

  @Test
  void onlyOverwritesWaitInTheJournal() throws Exception {
    try (var database = open(BOOT)) {
      var store = Scratch.store(database, 1);
      writeAll(store, "first");
      assertThat(journalBytes(database)).isZero();
      writeAll(store, "second");
      assertThat(inTable(database, "k1")).isEqualTo("first");
      assertThat(Scratch.read(store, "k1")).isEqualTo("second");
    }
  }

  @Test
  void aClusterOfTheFirstFormatHasNoJournal() throws Exception {
    try (var database = Database.open(config(), Scratch.host(BOOT, 1))) {
      overwrite(database);
      assertThat(inTable(database, "k1")).isEqualTo("second");
      assertThat(database.enter().has(Table.JOURNAL)).isFalse();
      database.leave();
    }
  }

  @Test
  void theJournalStaysLimitedAndAPageThatIsNotUsedIsWrittenBack() throws Exception {
    try (var database = open(BOOT)) {
      var store = overwrite(database);
      var others = IntStream.range(0, 20).mapToObj(i -> Scratch.put("other" + i, "v".repeat(300))).toList();
      for (int i = 0; i < 500; i++) {
        store.perform(others, NOW);
      }
      assertThat(journalBytes(database)).isBetween(MEMTABLE_BYTES / 2, MEMTABLE_BYTES + 20_000);
      assertThat(inTable(database, "k1")).isEqualTo("second");
    }
  }

  @Test
  void aCleanStopLeavesNoEntry() throws Exception {
    var database = open(BOOT);
    database.close(new long[] {overwrite(database).clock().last()});
    try (var tables = Tables.openForReading(directory.resolve(Tables.DIRECTORY), config())) {
      assertThat(journalBytes(tables)).isZero();
      assertThat(text(tables.record(disk("k1")))).isEqualTo("second");
    }
  }

  @Test
  void aPowerCutLosesNoSyncedOverwrite() {
    try (var database = withTopology(config().withWriteSync(WriteSync.ALWAYS), BOOT)) {
      overwrite(database);
    }
    try (var database = open("next-boot")) {
      assertThat(Scratch.read(Scratch.store(database, 2), "k1")).isEqualTo("second");
      assertThat(database.book().isCatchingUp()).isFalse();
    }
  }

  /** The cursor stands for the scan of another shard. */
  @Test
  void aCursorFindsWhatIsWrittenBackAfterItsCreation() throws Exception {
    try (var database = open(BOOT)) {
      var store = overwrite(database);
      var key = Key.of(Bytes.of("k1"));
      var neighbours = IntStream.range(0, 20).mapToObj(i -> Scratch.put("{k1}" + i, "v".repeat(300))).toList();
      try (var cursor = database.enter().keys(Table.RECORDS, ScanPoint.END, new Budget(Long.MAX_VALUE))) {
        store.perform(neighbours, NOW);
        store.perform(neighbours, NOW);
        assertThat(inTable(database, "k1")).isEqualTo("second");
        cursor.seek(new ScanPoint(key.slot(), key.position()));
        assertThat(text(cursor.value())).isEqualTo("second");
      } finally {
        database.leave();
      }
    }
  }

  @Test
  void aCommitThatIsNotWrittenChangesNoPage() throws Exception {
    try (var database = open(BOOT); var batch = new WriteBatch()) {
      overwrite(database);
      var tables = database.enter();
      try {
        var writer = new JournalWriter(tables, config());
        var before = tables.record(disk("k1"));
        writer.add(batch, disk("k1"), tables.record(disk("k2")), true);
        writer.write(batch);
        writer.end();
        assertThat(tables.record(disk("k1"))).isEqualTo(before);
      } finally {
        database.leave();
      }
    }
  }

  @Test
  void aSalvageTakesTheRecordsOfTheJournal() {
    try (var database = open(BOOT)) {
      overwrite(database);
    }
    RocksEngine.setAside(directory, "then");
    try (var database = open(BOOT)) {
      var store = Scratch.store(database, 2);
      database.onSecond();
      Rot.readAll(store);
      assertThat(Scratch.read(store, "k1")).isEqualTo("second");
    }
  }

  @Test
  void aDatabaseWithADamagedEntryIsNotTrusted() throws Exception {
    try (var database = open(BOOT)) {
      overwrite(database);
      database.write(tables -> {
        try (var batch = new WriteBatch()) {
          tables.put(batch, Table.JOURNAL, new byte[] {1}, new byte[] {0, 99});
          tables.write(batch);
        }
      });
      database.damage().note("a record", new MalformedException("rot"));
      database.onSecond();
      database.onSecond();
      assertThat(database.salvage().databases().getFirst().book()).isEmpty();
    }
  }

  @Test
  void aDatabaseIsNotUsedWithoutAnEntry() throws Exception {
    try (var database = open(BOOT)) {
      overwrite(database);
      database.write(Tables::flush);
    }
    try (var files = Files.newDirectoryStream(directory.resolve(Tables.DIRECTORY), "*.blob")) {
      var file = files.iterator().next();
      var bytes = Files.readAllBytes(file);
      bytes[bytes.length / 2] ^= 1;
      Files.write(file, bytes);
    }
    try (var database = open(BOOT)) {
      assertThat(database.salvage().databases().getFirst().book()).isEmpty();
    }
  }

  @Test
  void aBackupHasTheRecordsOfTheJournal() throws Exception {
    var copy = directory.resolve("copy");
    try (var database = open(BOOT)) {
      overwrite(database);
      Files.createDirectories(copy);
      try {
        database.enter().copyTo(copy.resolve(Backup.DATABASE), () -> {});
      } finally {
        database.leave();
      }
    }
    var found = new TreeMap<String, String>();
    try (var reader = BackupReader.open(List.of(new Backup(copy, new NodeId(1), 0, "", "")), 64 << 20)) {
      reader.read((node, key) -> true,
          (key, copies) -> found.put(key.bytes().text(), text(RecordCodec.encode(copies.record()))));
    }
    assertThat(found).hasSize(KEYS).containsEntry("k1", "second");
  }

  private EngineConfig config() {
    return Scratch.config(directory).withHotRecordsBytes(64 << 20).withMemtableBytes(MEMTABLE_BYTES);
  }

  /** Its {@link Database#close()} is like a kill. */
  private Database open(String boot) {
    return withTopology(config(), boot);
  }

  private static Database withTopology(EngineConfig config, String boot) {
    var database = Database.open(config, Scratch.host(boot, 1));
    database.onRing(Scratch.ALONE, Scratch.SELF);
    return database;
  }

  private static RocksReplicaStore overwrite(Database database) {
    var store = Scratch.store(database, 1);
    writeAll(store, "first");
    writeAll(store, "second");
    return store;
  }

  private static void writeAll(RocksReplicaStore store, String value) {
    store.perform(IntStream.range(0, KEYS).mapToObj(i -> Scratch.put("k" + i, value)).toList(), NOW);
  }

  private static String inTable(Database database, String key) {
    try (var records = database.enter().iterate(Table.RECORDS)) {
      records.seek(disk(key));
      return text(records.value());
    } catch (RocksDBException unreadable) {
      throw new AssertionError(unreadable);
    } finally {
      database.leave();
    }
  }

  private static long journalBytes(Database database) throws RocksDBException {
    try {
      return journalBytes(database.enter());
    } finally {
      database.leave();
    }
  }

  private static long journalBytes(Tables tables) throws RocksDBException {
    if (!tables.has(Table.JOURNAL)) {
      return 0;
    }
    long bytes = 0;
    try (var entries = tables.iterate(Table.JOURNAL)) {
      for (entries.seekToFirst(); entries.isValid(); entries.next()) {
        bytes += entries.value().length;
      }
    }
    return bytes;
  }

  private static byte[] disk(String key) {
    return DiskKey.of(Key.of(Bytes.of(key)));
  }

  private static String text(byte[] record) {
    return RecordCodec.decode(record).latest().orElseThrow().content().value().text();
  }
}
