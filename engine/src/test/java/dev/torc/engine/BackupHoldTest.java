package dev.torc.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.commit.batch.Batch;
import dev.torc.cluster.commit.batch.BatchHeader;
import dev.torc.cluster.commit.batch.KeyPart;
import dev.torc.cluster.commit.batch.Place;
import dev.torc.cluster.commit.batch.Verdict;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.storage.BatchAnswer;
import dev.torc.cluster.storage.BatchStep;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.element.Summary;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Dot;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.cluster.version.VersionVector;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.config.EngineHost;
import dev.torc.protocol.Bytes;
import java.nio.file.Path;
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

  private static BatchStep prepare(long id) {
    long wall = Scratch.NOW.wallMillis();
    var place = new Place(KEY.slot(), 0, Scratch.ALONE.preferenceList(KEY.slot()));
    var header = new BatchHeader(id, Scratch.ALONE.epoch(), wall, wall + 1_000, wall + 1_000, 150, List.of(place),
        List.of(Scratch.SELF));
    var write = StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(Dot.BATCHES, id), Content.of(Bytes.of("v")));
    var part = new KeyPart(KEY, Summary.NONE.fingerprint(KEY, StoredRecord.EMPTY), 0, write);
    return new BatchStep.Prepare(new Batch(header, List.of(part), List.of()), false);
  }

  private StoreAnswer ask(BatchStep step) throws Exception {
    var answer = new CompletableFuture<StoreAnswer>();
    engine.ledger().add(step, 1, (tickets, answers) -> answer.complete(answers.getFirst()));
    engine.ledger().wake();
    return answer.get();
  }
}
