package dev.torc.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.wire.ChangeCodec;
import dev.torc.engine.config.EngineHost;
import dev.torc.engine.files.DirectoryTree;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.engine.table.Tuning;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

@Timeout(60)
class ChangeLogTest {
  private static final long NOW = Scratch.NOW.wallMillis();
  private static final long SKEW = 5_000;
  private static final long MAX_BACKLOG = 10_000;
  private static final String TARGET = "/backups";

  private final SplittableRandom ids = new SplittableRandom(1);

  @TempDir
  private Path directory;
  private volatile Moment now = Scratch.NOW;
  private RocksEngine engine;
  private ChangeLog log;

  private void open(String boot, int shards) {
    if (engine != null) {
      engine.close();
    }
    engine = RocksEngine.open(Scratch.config(directory).withShards(shards),
        new EngineHost(() -> now, ids.split(), Scratch.boot(boot), broken -> {
          throw new AssertionError(broken);
        }));
    Scratch.stopUpkeep(engine);
    engine.onRing(Scratch.ALONE, Scratch.SELF);
    log = engine.changes();
  }

  private void start(String target) {
    open(Scratch.BOOT, 1);
    enable(target, Format.CURRENT);
  }

  private void enable(String target, int format) {
    log.enable(target, MAX_BACKLOG, false);
    engine.onFormat(format);
  }

  @AfterEach
  void close() {
    engine.close();
  }

  private void put(String key, String value) {
    engine.shardOf(Key.of(Bytes.of(key)).slot()).performNow(List.of(Scratch.put(key, value)));
  }

  private Object vote(long id, String key) {
    return LedgerSteps.ask(engine.ledger(), LedgerSteps.creating(id, Key.of(Bytes.of(key))));
  }

  /** Returns the key of each change. */
  private List<String> upload(long pageBytes) {
    var cut = log.close(false);
    var keys = new ArrayList<String>();
    for (boolean isLast = false; !isLast;) {
      var page = log.read(cut, pageBytes).orElseThrow();
      page.rows().forEach(row -> ChangeCodec.readRow(new ByteReader(row.array())).changes()
          .forEach(change -> keys.add(change.key().bytes().text())));
      assertThat(log.onUploaded(cut, page, Bytes.of("position"))).isTrue();
      isLast = page.isLast();
    }
    return keys;
  }

  @Test
  void beforeFormat7TheDatabaseGetsNoTableAndLaterItsStreamBeginsWithAHole() throws RocksDBException {
    open(Scratch.BOOT, 1);
    enable(TARGET, Format.SIXTH);
    put("key-1", "v");
    assertThat(log.isOn()).isFalse();
    assertThat(Tuning.tables(directory.resolve(Tables.DIRECTORY))).doesNotContain(Table.CHANGES);

    engine.onFormat(Format.CURRENT);
    put("key-2", "v");

    assertThat(log.close(false).stream().beginMillis()).isEqualTo(NOW + SKEW);
    assertThat(upload(1)).containsExactly("key-2");
  }

  @Test
  void rowsAndTheirStreamOutlastARestartWithOtherShardsUntilTheyAreUploaded() {
    open(Scratch.BOOT, 4);
    enable(TARGET, Format.CURRENT);
    put("key-0", "v");
    assertThat(upload(1)).containsExactly("key-0");
    List.of("key-1", "key-2", "key-3").forEach(key -> put(key, "v"));
    var first = log.close(false);
    assertThat(log.read(first, 1).orElseThrow().rows()).hasSize(1);

    open(Scratch.BOOT, 1);
    put("key-4", "before the format is known");
    enable(TARGET, Format.CURRENT);

    assertThat(log.close(false).stream()).isEqualTo(first.stream()).extracting(ChangeLog.Stream::beginMillis)
        .isEqualTo(0L);
    assertThat(upload(1)).containsExactlyInAnyOrder("key-1", "key-2", "key-3", "key-4");
    assertThat(upload(1)).isEmpty();
  }

  @Test
  void aNewMergeAndAHintAreLoggedButNoRepetitionAndNoCopy() {
    start(TARGET);
    var merge = new StoreStep.Merge(Key.of(Bytes.of("merged")), Scratch.foreign("v", 1));
    var copied = new StoreStep.Merge(Key.of(Bytes.of("copied")), Scratch.foreign("v", 2));
    var hinted = new HintStep.Keep(new NodeId(2), Key.of(Bytes.of("hinted")), Scratch.foreign("v", 3));

    engine.shards().getFirst().performNow(List.of(merge, new SlotStep.Fill(List.of(copied)), merge, hinted));

    assertThat(upload(1)).containsExactly("merged", "hinted");
  }

  @Test
  void aTimeIsClosedOnlyWithItsBatchesAndGetsNoVoteAfterARestart() {
    start(TARGET);
    assertThat(vote(1, "key-1")).isEqualTo(LedgerSteps.YES);
    now = Scratch.NOW.plus(SKEW + 10);
    assertThat(log.close(false).closedMillis()).isLessThan(NOW);

    LedgerSteps.ask(engine.ledger(), LedgerSteps.end(1, Verdict.COMMITTED));

    assertThat(log.close(false).closedMillis()).isEqualTo(NOW + 10);
    assertThat(upload(1)).containsExactly("key-1");
    now = Scratch.NOW;
    start(TARGET);
    assertThat(vote(2, "key-2")).isNotEqualTo(LedgerSteps.YES);
  }

  @Test
  void anUnconfirmedClockClosesNothingAndOneThatIsSetBackOpensItsTimesAgain() {
    start(TARGET);
    now = new Moment(1_000, NOW + 86_400_000, false);
    assertThatThrownBy(() -> log.close(false)).hasMessageContaining("clock");
    now = new Moment(1_000, NOW + 86_400_000);
    log.close(false);

    now = Scratch.NOW;
    Scratch.onSecond(engine);

    assertThat(vote(1, "key-1")).isEqualTo(LedgerSteps.YES);
    assertThat(log.close(false).stream().reason()).isEqualTo("the clock was set back");
  }

  @Test
  void aBacklogAboveItsLimitIsDroppedAlsoDuringAnUpload() {
    start(TARGET);
    put("key-1", "v".repeat((int) MAX_BACKLOG));
    var cut = log.close(false);
    var page = log.read(cut, 1).orElseThrow();

    Scratch.onSecond(engine);
    put("key-2", "v");

    assertThat(log.onUploaded(cut, page, Bytes.of("position"))).isFalse();
    start(TARGET);
    assertNewStream(cut, "max-backlog");
    assertThat(upload(1)).containsExactly("key-2");
  }

  @Test
  void anotherTargetAndAPauseOfTheLogEachBeginAStream() {
    start(TARGET);
    var cut = log.close(false);
    start("/other");
    cut = assertNewStream(cut, "the target has changed");
    put("key-1", "v");

    open(Scratch.BOOT, 1);
    log.disable();
    engine.onFormat(Format.CURRENT);
    put("key-2", "v");
    start("/other");

    assertNewStream(cut, "the log was off");
    assertThat(upload(1)).isEmpty();
  }

  @Test
  void aNodeThatMayHaveLostWritesBeginsAStream() throws IOException {
    start(TARGET);
    var cut = log.close(false);
    engine.close();
    engine = null;
    Files.delete(directory.resolve("torc.boot"));

    open("another-boot", 1);
    enable(TARGET, Format.CURRENT);

    assertNewStream(cut, "may have lost writes");
  }

  @Test
  void aLostDatabaseIsNoNewNode() throws IOException {
    start(TARGET);
    var cut = log.close(false);
    engine.close();
    engine = null;
    DirectoryTree.delete(directory.resolve(Tables.DIRECTORY));

    start(TARGET);

    assertNewStream(cut, "may have lost writes");
  }

  @Test
  void aClockThatIsSetBackByLessThanTwoSkewsRefusesNoBatch() {
    start(TARGET);
    now = Scratch.NOW.plus(9_000);
    log.close(false);
    now = Scratch.NOW;
    Scratch.onSecond(engine);
    assertThat(vote(1, "key-1")).isEqualTo(LedgerSteps.YES);
  }

  @Test
  void aCopyHasNoFileOfUploadedRows() throws IOException {
    start(TARGET);
    NodeIdentity.ofDirectory(directory, new SplittableRandom(1)).raise(directory);
    put("key-1", "an-old-value");
    engine.backup().prepare("night");
    put("key-1", "new");
    upload(1);
    long before = tableFiles();

    engine.backup().prepare("night");

    assertThat(before).isOne();
    assertThat(tableFiles()).isZero();
  }

  /** Those of the table of changes. A file has the name of its table among its properties. */
  private long tableFiles() throws IOException {
    try (var files = Files.list(directory.resolve(Tables.DIRECTORY))) {
      long count = 0;
      for (var file : files.filter(it -> it.toString().endsWith(".sst")).toList()) {
        try (var options = new Options(); var reader = new SstFileReader(options)) {
          reader.open(file.toString());
          count += Arrays.equals(reader.getTableProperties().getColumnFamilyName(),
              Table.CHANGES.familyName()) ? 1 : 0;
        } catch (RocksDBException justDeleted) {
          // It does not count.
        }
      }
      return count;
    }
  }

  private ChangeLog.Cut assertNewStream(ChangeLog.Cut before, String reason) {
    var cut = log.close(false);
    assertThat(cut.stream().id()).isNotEqualTo(before.stream().id());
    assertThat(cut.stream().beginMillis()).isEqualTo(NOW + SKEW);
    assertThat(cut.stream().reason()).contains(reason);
    assertThat(cut.stream().position()).isEqualTo(Bytes.EMPTY);
    return cut;
  }
}
