package dev.torc.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.disk.Disk;
import dev.torc.cluster.data.disk.Disks;
import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.policy.Policy;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.DiskStep;
import dev.torc.cluster.data.storage.HintAnswer;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ProofState;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.membership.copies.DiskVerdict;
import dev.torc.cluster.network.message.Format;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.WriteSync;
import dev.torc.engine.database.Database;
import dev.torc.engine.files.DatabaseFiles;
import dev.torc.engine.files.DiskSpace;
import dev.torc.engine.files.DisksFile;
import dev.torc.engine.files.MetadataBackup;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.protocol.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The directory has a record, a hint and a key of an open vote in each of two slots. Another disk has acquired the
 * second slot.
 */
@Timeout(180)
class OutdatedDatabaseTest {
  private static final Key KEPT = key("{a}record");
  private static final Key KEPT_VOTED = key("{a}voted");
  private static final Key SUPERSEDED = key("{b}record");
  private static final Key SUPERSEDED_VOTED = key("{b}voted");
  private static final SlotSet NOT_ACQUIRED = SlotSet.where(slot -> slot != SUPERSEDED.slot());
  private static final long BATCH = 1;
  private static final ProofState PROVEN = new ProofState(SlotSet.NONE, 0, List.of(), SlotSet.ALL);

  @TempDir
  Path directory;
  private long actor;
  private int openings;

  @BeforeEach
  void fill() {
    NodeIdentity.comeBack(directory, Scratch.SELF, 1, "members", new byte[1]);
    try (var engine = open()) {
      for (var key : List.of(KEPT, SUPERSEDED)) {
        perform(engine, key, new SlotStep.Complete(key.slot(), engine.slots().wholeness(key.slot()).since(), true));
        perform(engine, key, new HintStep.Keep(new NodeId(9), key, Scratch.foreign("hint", 1)));
      }
      actor = put(engine, KEPT);
      put(engine, SUPERSEDED);
      assertThat(LedgerSteps.ask(engine.ledger(), LedgerSteps.creating(BATCH, KEPT_VOTED, SUPERSEDED_VOTED)))
          .isEqualTo(LedgerSteps.YES);
      ask(engine, new DiskStep.Raise(true));
    }
  }

  @Test
  void aFormerDiskKeepsItsWritesAndVotesOnlyWhereNoOtherDiskBecameWhole() {
    follow(DiskVerdict.Kind.FORMER_DISK, NOT_ACQUIRED);
    assertSalvaged();
  }

  @Test
  void aFormerDiskLeavesItsActorsAndItsHintsBehind() {
    follow(DiskVerdict.Kind.FORMER_DISK, NOT_ACQUIRED);
    try (var engine = open()) {
      assertThat(put(engine, KEPT)).isNotEqualTo(actor);
      assertThat(((HintAnswer.Listed) perform(engine, KEPT, new HintStep.ListOldest(KEPT.slot(), 10))).hints())
          .isEmpty();
    }
  }

  @Test
  void aFormerDiskNeedsNoRoomForACopy() {
    var large = new byte[4 << 20];
    new SplittableRandom(1).nextBytes(large);
    var key = key("{a}large");
    try (var engine = open()) {
      perform(engine, key, new StoreStep.Merge(key, Scratch.foreign(Base64.getEncoder().encodeToString(large), 1)));
    }
    long before = new DiskSpace(directory).usedBytes();
    follow(DiskVerdict.Kind.FORMER_DISK, NOT_ACQUIRED);
    try (var engine = open()) {
      assertThat(holds(engine, key)).isTrue();
      assertThat(engine.figures().salvagedRecords()).isZero();
    }
    assertThat(new DiskSpace(directory).usedBytes()).isLessThan(before * 100 / 70);
  }

  @Test
  void recordsThatCannotBeSharedAreCopied() throws IOException {
    follow(DiskVerdict.Kind.FORMER_DISK, NOT_ACQUIRED);
    Files.delete(directory.resolve("rocksdb.former-then/CURRENT"));
    assertSalvaged();
  }

  @Test
  void aFullDiskLosesAnOutdatedDatabaseOnlyIfOtherReplicasHaveItsSlots() {
    follow(DiskVerdict.Kind.FORMER_DISK, NOT_ACQUIRED);
    try (var engine = open()) {
      while (engine.slots().awaitsSalvage(Slot.COUNT - 1)) {
        holds(engine, KEPT);
      }
    }
    var proven = new ProofState(SlotSet.NONE, 0, List.of(), SlotSet.ALL);
    assertThat(staysWith(0, proven)).isTrue();
    assertThat(staysWith(1L << 50, ProofState.NONE)).isTrue();
    assertThat(staysWith(1L << 50, proven)).isFalse();
    assertSalvaged();
  }

  /** Compactions may fill the disk first. The outdated database gives room only after the salvage. */
  @Test
  void aSalvageThatCopiesNoRecordEndsOnADiskThatIsNearlyFull() throws IOException {
    follow(DiskVerdict.Kind.FORMER_DISK, NOT_ACQUIRED);
    var config = withLowSpace(new DiskSpace(directory).usableBytes() * 2);
    try (var engine = RocksEngine.open(config, Scratch.host(Scratch.BOOT, ++openings))) {
      engine.onFormat(Format.CURRENT);
      while (engine.slots().awaitsSalvage(Slot.COUNT - 1) && !Thread.interrupted()) {
        holds(engine, KEPT);
      }
      assertThat(perform(engine, KEPT, Scratch.put("{a}record", "v")).toString()).contains("nearly full");
    }
  }

  private EngineConfig withLowSpace(long lowSpaceBytes) {
    return new EngineConfig(directory, 1, 8 << 20, 4 << 20, 1 << 20, WriteSync.EVERYSEC, 10_000, 1 << 30, 5_000,
        lowSpaceBytes).withMaxAbsenceMillis(Long.MAX_VALUE);
  }

  private boolean staysWith(long lowSpaceBytes, ProofState proof) {
    try (var database = Database.open(withLowSpace(lowSpaceBytes), Scratch.host(Scratch.BOOT, ++openings))) {
      database.onRing(Scratch.ALONE, Scratch.SELF);
      database.onProof(proof);
      database.onSecond();
      database.onSecond();
    }
    return Files.exists(directory.resolve("rocksdb.former-then"));
  }

  /** The label changes last, so the verdict comes again. A start in doubt may come between. */
  @Test
  void aSalvageThatWasInterruptedBeforeItsSlotsWereNotedIsRepeated() throws IOException {
    var before = DisksFile.read(directory);
    follow(DiskVerdict.Kind.FORMER_DISK, NOT_ACQUIRED);
    Files.delete(directory.resolve("rocksdb.former-then/torc.current"));
    DisksFile.write(directory, before);
    follow(DiskVerdict.Kind.FORMER_DISK, NOT_ACQUIRED);
    assertThat(RocksEngine.label(directory).disk().id()).isPositive();
    open().close();
    follow(DiskVerdict.Kind.FORMER_DISK, SlotSet.ALL);
    assertSalvaged();
  }

  @Test
  void aSlotThatOneOfSeveralEmptyDisksHasAcquiredStaysSuperseded() {
    follow(DiskVerdict.Kind.FORMER_DISK, NOT_ACQUIRED);
    follow(DiskVerdict.Kind.FORMER_DISK, SlotSet.ALL);
    assertSalvaged();
  }

  @Test
  void anOlderCopyIsUsedOnlyInASlotWhoseLossIsAccepted() {
    follow(DiskVerdict.Kind.OLDER_COPY, SlotSet.NONE);
    open().close();
    try (var engine = open()) {
      assertThat(List.of(KEPT, SUPERSEDED))
          .allMatch(key -> !holds(engine, key) && engine.slots().wholeness(key.slot()).lacksPromises());
      perform(engine, KEPT, new SlotStep.AcceptLoss(List.of(new SlotRange(KEPT.slot(), KEPT.slot()))));
      awaitSalvage(engine);
      LedgerSteps.ask(engine.ledger(), LedgerSteps.end(BATCH, Verdict.COMMITTED));
      assertThat(holds(engine, KEPT)).isTrue();
      assertThat(List.of(SUPERSEDED, KEPT_VOTED, SUPERSEDED_VOTED)).noneMatch(key -> holds(engine, key));
    }
  }

  @Test
  void aFormerDiskKeepsItsSeatInTheCouncilAndAnOlderCopyLosesIt() {
    try (var engine = open()) {
      engine.save(MetadataBackup.VOTES, new byte[1]);
    }
    follow(DiskVerdict.Kind.FORMER_DISK, NOT_ACQUIRED);
    try (var engine = open()) {
      assertThat(engine.load(MetadataBackup.VOTES)).isPresent();
    }
    follow(DiskVerdict.Kind.OLDER_COPY, SlotSet.NONE);
    try (var engine = open()) {
      assertThat(engine.load(MetadataBackup.VOTES)).isEmpty();
    }
  }

  @Test
  void ifTheListOfItsSlotsIsDamagedAFormerDiskCountsNowhere() throws IOException {
    follow(DiskVerdict.Kind.FORMER_DISK, NOT_ACQUIRED);
    Files.write(directory.resolve("rocksdb.former-then/torc.current"), new byte[9]);
    try (var engine = open()) {
      assertThat(List.of(KEPT, SUPERSEDED)).noneMatch(key -> holds(engine, key));
    }
  }

  @Test
  void aNumberIsInTheFileBeforeItsAnswerAndNoPeerChangesIt() {
    try (var engine = open()) {
      long before = RocksEngine.label(directory).disk().number();
      put(engine, KEPT);
      var raised = ask(engine, new DiskStep.Raise(false)).of(Scratch.SELF).latest();
      assertThat(RocksEngine.label(directory).disk()).isEqualTo(raised).extracting(Disk::number).isEqualTo(before + 1);
      ask(engine, new DiskStep.Witness(KnownDisks.NONE.with(Scratch.SELF, Disks.of(raised.raised(0, false)))));
      assertThat(RocksEngine.label(directory).disk()).isEqualTo(raised);
    }
  }

  private void assertSalvaged() {
    try (var engine = open()) {
      var kept = engine.slots().wholeness(KEPT.slot());
      assertThat(kept).isEqualTo(new Wholeness(kept.since(), true, false));
      assertThat(engine.slots().wholeness(SUPERSEDED.slot()).lacksPromises()).isTrue();
      LedgerSteps.ask(engine.ledger(), LedgerSteps.end(BATCH, Verdict.COMMITTED));
      assertThat(List.of(KEPT, KEPT_VOTED)).allMatch(key -> holds(engine, key));
      assertThat(List.of(SUPERSEDED, SUPERSEDED_VOTED)).noneMatch(key -> holds(engine, key));
    }
  }

  private void follow(DiskVerdict.Kind kind, SlotSet salvaged) {
    RocksEngine.follow(new DiskVerdict(kind, 7, Disks.of(RocksEngine.label(directory).disk()), salvaged), directory, 0,
        "then");
  }

  private RocksEngine open() {
    var engine = RocksEngine.open(Scratch.config(directory), Scratch.host(Scratch.BOOT, ++openings));
    engine.onRing(Scratch.ALONE, Scratch.SELF);
    engine.onFormat(Format.CURRENT);
    awaitSalvage(engine);
    return engine;
  }

  /** A shard salvages between its batches. */
  private static void awaitSalvage(RocksEngine engine) {
    while (engine.slots().awaitsSalvage(KEPT.slot()) || engine.slots().awaitsSalvage(SUPERSEDED.slot())) {
      holds(engine, KEPT);
    }
  }

  /** Returns the actor of the write. */
  private static long put(RocksEngine engine, Key key) {
    return ((StoreAnswer.Stored) perform(engine, key, Scratch.put(key.bytes().text(), "v"))).dot().actor();
  }

  private static boolean holds(RocksEngine engine, Key key) {
    return ((StoreAnswer.Held) perform(engine, key, Scratch.fetch(key.bytes().text())).content()).record().hasValue();
  }

  private static StoreAnswer perform(RocksEngine engine, Key key, StoreStep step) {
    var answer = new CompletableFuture<StoreAnswer>();
    engine.shardOf(key.slot()).submit(new StepBatch(List.of(step), answers -> answer.complete(answers.getFirst())));
    return answer.orTimeout(1, TimeUnit.MINUTES).join();
  }

  private static KnownDisks ask(RocksEngine engine, DiskStep step) {
    var answer = new CompletableFuture<StoreAnswer>();
    engine.disks().submit(step, answer::complete);
    return ((StoreAnswer.Witnessed) answer.orTimeout(1, TimeUnit.MINUTES).join()).known();
  }

  private static Key key(String name) {
    return Key.of(Bytes.of(name));
  }

  private Path salvagedFormerDisk() {
    follow(DiskVerdict.Kind.FORMER_DISK, NOT_ACQUIRED);
    try (var engine = open()) {
      while (engine.slots().awaitsSalvage(Slot.COUNT - 1)) {
        holds(engine, KEPT);
      }
    }
    return directory.resolve("rocksdb.former-then");
  }

  /** A former database that is put back as rocksdb brings its mark along. Only the mark is moved here. */
  @Test
  void theRunningDatabaseIsNeverSpare() throws IOException {
    Files.move(salvagedFormerDisk().resolve("torc.spare"), directory.resolve("rocksdb/torc.spare"));
    staysWith(1L << 50, PROVEN);
    assertThat(directory.resolve("rocksdb/CURRENT")).exists();
  }

  @Test
  void aDatabaseThatWasMovedToAnotherDiskStays(@TempDir Path other) throws IOException {
    var former = salvagedFormerDisk();
    var files = new DatabaseFiles(Files.move(former, other.resolve("kept")));
    Files.createSymbolicLink(former, files.place());
    var before = files.tables();
    assertThat(before).isNotEmpty();
    staysWith(1L << 50, PROVEN);
    assertThat(before).allMatch(Files::exists);
  }

  @Test
  void aDatabaseWithUnreadKeysOfOneReplicaStays() throws IOException {
    follow(DiskVerdict.Kind.OLDER_COPY, SlotSet.NONE);
    var none = Policy.NONE;
    var counts = ReplicaCounts.of(PolicyTable.EMPTY.with(Bytes.of("{a}"),
        Optional.of(new Policy(none.conflict(), none.read(), none.write(),
            OptionalInt.of(1), none.mode()))));
    var older = directory.resolve("rocksdb.older-then");
    Database.open(Scratch.config(directory), Scratch.host(Scratch.BOOT, ++openings)).close();
    // Stands for a passing fault while the views are built, such as ENOSPC or EMFILE. All table files are intact.
    Files.createFile(older.resolve("torc.views"));
    try (var engine = RocksEngine.open(Scratch.config(directory),
        Scratch.host(Scratch.BOOT, ++openings).with(saved -> counts))) {
      engine.onRing(Scratch.ALONE, Scratch.SELF);
      while (engine.slots().awaitsSalvage(Slot.COUNT - 1)) {
        holds(engine, KEPT);
      }
      assertThat(holds(engine, KEPT)).as("precondition").isFalse();
    }
    staysWith(1L << 50, PROVEN);
    assertThat(older).exists();
  }
}
