package dev.torc.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.batch.Verdict;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.storage.BatchAnswer;
import dev.torc.cluster.storage.BatchStep;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.engine.config.EngineHost;
import dev.torc.protocol.Bytes;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** No node is copied while a batch may be at some of its keys only. */
@Timeout(60)
class BackupHoldTest {
  private static final Key KEY = Key.of(Bytes.of("key"));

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
    assertThat(ask(prepare(1))).isEqualTo(new BatchAnswer.Yes());
  }

  @AfterEach
  void close() {
    engine.close();
  }

  @Test
  void theHoldRefusesNewBatchesAndEndsItsWaitWithTheLastLock() throws Exception {
    var held = CompletableFuture.runAsync(engine.backup()::hold);
    while (ask(prepare(2)) instanceof BatchAnswer.Conflicting) {
      Thread.onSpinWait();
    }
    assertThat(ask(prepare(2))).asString().contains("a backup is being taken");
    assertThat(held).isNotDone();
    ask(new BatchStep.End(1, Verdict.COMMITTED, Optional.empty()));
    held.get();
    engine.backup().take();
  }

  @Test
  void aLockThatStaysEndsTheHoldWithAnError() {
    stepMillis.set(100);
    assertThatThrownBy(engine.backup()::hold).hasMessageStartingWith("an ordered command was not decided within 5 s");
    assertThatThrownBy(engine.backup()::take).isInstanceOf(EngineException.class);
  }

  @Test
  void onlyACopyThatWasTakenWithinItsHoldIsFinished() {
    NodeIdentity.ofDirectory(directory, new SplittableRandom(1)).raise(directory);
    assertNothingToFinish("untaken");
    ask(new BatchStep.End(1, Verdict.COMMITTED, Optional.empty()));
    engine.backup().hold();
    // The hold ends between the two looks of the step.
    stepMillis.set(BackupSteps.HOLD_MILLIS * 3 / 5);
    assertThatThrownBy(engine.backup()::take).hasMessageStartingWith("the copy was not complete");
    stepMillis.set(0);
    assertNothingToFinish("late");
    engine.backup().hold();
    engine.backup().take();
    assertThat(engine.backup().finish("night", "id", new byte[0])).isDirectory();
    assertNothingToFinish("again");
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
