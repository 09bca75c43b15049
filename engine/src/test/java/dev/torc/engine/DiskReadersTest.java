package dev.torc.engine;

import static dev.torc.engine.Scratch.fetch;
import static dev.torc.engine.Scratch.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.version.StoredRecord;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class DiskReadersTest {
  private static final StoreAnswer HELD = new StoreAnswer.Held(StoredRecord.EMPTY);

  private final CountDownLatch allWait = new CountDownLatch(DiskReaders.THREADS);
  private final Semaphore disk = new Semaphore(0);
  private final BlockingQueue<Map.Entry<Integer, StoreAnswer>> answers = new LinkedBlockingQueue<>();
  private final DiskReaders readers = new DiskReaders(() -> true, 1);
  private final DiskReaders.Shard slowShard = new DiskReaders.Shard() {
    @Override
    public void load(Key key) {
      allWait.countDown();
      disk.acquireUninterruptibly();
    }

    @Override
    public boolean submit(StepBatch steps) {
      steps.onAnswers().accept(Collections.nCopies(steps.steps().size(), HELD));
      return true;
    }
  };

  @Test
  void manyReadsWaitAtOnceAndACachedOneWaitsForNone() throws InterruptedException {
    int cached = DiskReaders.THREADS + 2;
    var batch = reads(cached + 1);

    readers.spread(batch, batch.key(cached)::equals, slowShard);
    allWait.await();
    var beyondTheQueue = answers.take();
    assertThat(beyondTheQueue.getKey()).isEqualTo(cached - 1);
    assertThat(((StoreAnswer.Failed) beyondTheQueue.getValue()).cause()).isEqualTo(StoreAnswer.Cause.BUSY);
    assertThat(answers.take()).isEqualTo(Map.entry(cached, HELD));
    assertThat(answers).isEmpty();
    disk.release(cached);
    readers.close();
    assertThat(answers).containsExactlyInAnyOrderElementsOf(
        IntStream.range(0, cached - 1).mapToObj(place -> Map.entry(place, HELD)).toList());
  }

  @Test
  void eachReadOfAnEngineHasTheLatestRecordAndOneAnswer(@TempDir Path directory) throws InterruptedException {
    int keys = 500;
    var engine = RocksEngine.open(Scratch.config(directory), Scratch.host(Scratch.BOOT, 1));
    var shard = engine.shards().getFirst();
    try (engine) {
      shard.performNow(IntStream.range(0, keys).mapToObj(i -> put("k" + i, i + "x".repeat(i % 2 * 20_000))).toList());

      shard.submit(reads(keys));

      for (int i = 0; i < keys; i++) {
        var answer = answers.take();
        var value = ((StoreAnswer.Held) answer.getValue()).record().latest().orElseThrow().content().value();
        assertThat(value.text().replace("x", "")).isEqualTo(answer.getKey().toString());
      }
      shard.submit(reads(keys));
    }
    assertThat(answers).hasSize(keys);
    shard.submit(reads(1));
    assertThat(answers).hasSize(keys + 1);
  }

  private ReadBatch reads(int count) {
    return new ReadBatch(IntStream.range(0, count).mapToObj(i -> fetch("k" + i)).toList(), Runnable::run,
        (places, given) -> {
          for (int i = 0; i < places.length; i++) {
            answers.add(Map.entry(places[i], given.get(i)));
          }
        });
  }
}
