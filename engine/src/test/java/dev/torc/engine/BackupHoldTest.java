package dev.torc.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.restore.BackupHolds;
import dev.torc.engine.config.EngineHost;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.protocol.Bytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No node is copied while a batch may be at some of its keys only. */
@Timeout(60)
class BackupHoldTest {
  private static final Key KEY = Key.of(Bytes.of("key"));
  private static final Key OTHER = Key.of(Bytes.of("other"));

  @TempDir
  private Path directory;
  /** What each look at the clock adds to it. */
  private final AtomicLong stepMillis = new AtomicLong();
  private final AtomicLong millis = new AtomicLong();
  private RocksEngine engine;

  @BeforeEach
  void lock() throws Exception {
    engine = RocksEngine.open(Scratch.config(directory),
        new EngineHost(() -> Scratch.NOW.plus(millis.addAndGet(stepMillis.get())), new SplittableRandom(1),
            Scratch.boot(Scratch.BOOT), broken -> {
              throw new AssertionError(broken);
            }));
    engine.onRing(Scratch.ALONE, Scratch.SELF);
    NodeIdentity.ofDirectory(directory, new SplittableRandom(1)).raise(directory);
    assertThat(ask(prepare(1))).isEqualTo(new BatchAnswer.Yes());
  }

  @AfterEach
  void close() {
    engine.close();
  }

  @Test
  void theHoldRefusesNewBatchesAndEndsItsWaitWithTheLastLock() throws Exception {
    engine.backup().prepare("night");
    var held = CompletableFuture.runAsync(() -> engine.backup().hold(BackupHolds.SHORT_MILLIS, ""));
    while (ask(prepare(2)) instanceof BatchAnswer.Conflicting) {
      Thread.onSpinWait();
    }

    assertThat(ask(prepare(2))).isEqualTo(BatchAnswer.HELD_BACK);
    assertThat(held).isNotDone();
    commit(1);
    held.get();
    assertThat(engine.backup().take("")).isTrue();
    assertThat(ask(LedgerSteps.creating(3, OTHER))).isEqualTo(LedgerSteps.YES);
  }

  @Test
  void theCopyHasTheBatchesBeforeItsHoldAndNoneAfterIt() {
    engine.backup().prepare("night");
    commit(1);
    engine.backup().hold(BackupHolds.SHORT_MILLIS, "");
    assertThat(engine.backup().take("")).isTrue();
    ask(LedgerSteps.creating(2, OTHER));
    commit(2);

    var copy = Backup.in(engine.backup().finish("night", "id", new byte[0]));

    try (var reader = BackupReader.open(List.of(copy), 64 << 20)) {
      var keys = new ArrayList<Key>();
      reader.read((node, key) -> true, (key, found) -> keys.add(key));
      assertThat(keys).containsExactly(KEY);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aNodeWithoutFurtherOrdersVotesAgainWithinASecond(boolean namesTime) {
    engine.onFormat(Format.CURRENT);
    commit(1);
    engine.backup().prepare("night");
    if (namesTime) {
      engine.backup().hold(BackupHolds.SHORT_MILLIS, "");
    } else {
      engine.backup().hold();
    }
    assertThat(ask(LedgerSteps.creating(2, OTHER))).isEqualTo(BatchAnswer.HELD_BACK);

    millis.addAndGet(800);

    assertThat(ask(LedgerSteps.creating(3, OTHER))).isEqualTo(LedgerSteps.YES);
    assertThat(engine.backup().take("")).isFalse();
    assertNothingToFinish("night");
  }

  @Test
  void aLockThatStaysEndsTheHoldWithAnError() {
    stepMillis.set(500);

    assertThatThrownBy(engine.backup()::hold).hasMessageStartingWith("an ordered command was not decided within 5 s");
    assertThat(engine.backup().take("")).isFalse();
  }

  @Test
  void aNodeThatMayHaveRemovedRecordsSinceItWasPreparedTakesNoCopy() {
    commit(1);
    engine.backup().prepare("night");
    millis.addAndGet(BackupSteps.PREPARED_MILLIS);

    engine.backup().hold(BackupHolds.SHORT_MILLIS, "");

    assertThat(engine.backup().take("")).isFalse();
  }

  @Test
  void aHoldWithoutATimeMustLastUntilTheCopyIsFinished() {
    assertNothingToFinish("untaken");
    commit(1);
    engine.backup().hold();
    assertThat(engine.backup().take("")).isTrue();
    millis.addAndGet(BackupHolds.MAX_MILLIS);
    assertNothingToFinish("late");

    engine.backup().hold();
    assertThat(engine.backup().take("")).isTrue();
    assertThat(engine.backup().finish("night", "id", new byte[0])).isDirectory();
    assertNothingToFinish("again");
  }

  @Test
  void noBackupTakesTheCopyOfAnotherOne() {
    commit(1);
    var steps = engine.backup();
    steps.prepare("night");
    assertThatThrownBy(() -> steps.prepare("day")).hasMessage("another backup is being made");
    steps.hold(BackupHolds.SHORT_MILLIS, "first");
    assertThatThrownBy(() -> steps.hold(BackupHolds.SHORT_MILLIS, "second")).hasMessage("another backup is being made");

    steps.prepare("night");
    steps.hold(BackupHolds.SHORT_MILLIS, "second");
    assertThat(steps.take("first")).isFalse();
    assertThat(steps.take("second")).isTrue();
    assertThatThrownBy(() -> steps.finish("night", "first", new byte[0])).hasMessageContaining("another backup");
    assertThatThrownBy(() -> steps.finish("day", "second", new byte[0])).hasMessageContaining("another backup");
    assertThat(steps.finish("night", "second", new byte[0])).isDirectory();
  }

  private void commit(long id) {
    ask(new BatchStep.End(id, Verdict.COMMITTED, Optional.empty()));
  }

  private void assertNothingToFinish(String name) {
    assertThatThrownBy(() -> engine.backup().finish(name, "id", new byte[0]))
        .hasMessageStartingWith("there is no copy for the backup " + name);
  }

  private static BatchStep prepare(long id) {
    return LedgerSteps.creating(id, KEY);
  }

  private StoreAnswer ask(BatchStep step) {
    return LedgerSteps.ask(engine.ledger(), step);
  }
}
