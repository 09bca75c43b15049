package dev.torc.engine;

import static dev.torc.engine.Scratch.fetch;
import static dev.torc.engine.Scratch.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.engine.config.EngineHost;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Background batches beside requests. */
@Timeout(180)
class BackgroundTest {
  @TempDir
  private Path directory;
  private final AtomicLong millis = new AtomicLong(1_000);
  private final EngineHost host = new EngineHost(() -> new Moment(millis.get(), Scratch.NOW.wallMillis()),
      new SecureRandom(), Scratch.boot(Scratch.BOOT), broken -> {}).withNanos(() -> millis.get() * 1_000_000);
  private final Queue<String> done = new ConcurrentLinkedQueue<>();

  @Test
  void requestsGoBeforeItAndWaitForOneBatchOfItAtMost() throws Exception {
    try (var engine = RocksEngine.open(Scratch.config(directory), host)) {
      var shard = engine.shards().getFirst();
      var blocked = new CountDownLatch(1);
      var entered = new CountDownLatch(1);
      // It writes, because the calling thread may answer a read itself.
      shard.submit(new StepBatch(List.of(put("b", "1")), answers -> {
        entered.countDown();
        await(blocked);
      }));
      await(entered);
      var last = new CompletableFuture<Void>();
      shard.submit(background(() -> {
        done.add("background 1");
        shard.submit(request(() -> done.add("request 3")));
      }));
      shard.submit(background(() -> {
        done.add("background 2");
        last.complete(null);
      }));
      shard.submit(request(() -> done.add("request 1")));
      shard.submit(request(() -> done.add("request 2")));
      blocked.countDown();
      last.get(60, TimeUnit.SECONDS);
    }
    assertThat(done).containsExactly("request 1", "request 2", "background 1", "request 3", "background 2");
  }

  @Test
  void requestsWithoutEndDoNotStarveIt() throws Exception {
    try (var engine = RocksEngine.open(Scratch.config(directory), host)) {
      var shard = engine.shards().getFirst();
      var over = new CompletableFuture<Void>();
      shard.submit(new StepBatch(List.of(put("b", "1")), answers -> requestOnAndOn(shard, over)));
      for (int i = 0; i < 20; i++) {
        shard.submit(background(() -> done.add("background")));
      }
      shard.submit(background(() -> over.complete(null)));
      over.get(60, TimeUnit.SECONDS);
    }
    assertThat(done).hasSize(20);
  }

  @Test
  void aBatchOfManySlicesIsAnsweredWholeAndInItsOrder() throws Exception {
    var steps = IntStream.range(0, 3_000).mapToObj(i -> put("k" + i, "" + i)).toList();
    try (var engine = RocksEngine.open(Scratch.config(directory), host)) {
      var answers = new CompletableFuture<List<StoreAnswer>>();
      engine.shards().getFirst().submit(new StepBatch(steps, 1, true, answers::complete));
      assertThat(answers.get(60, TimeUnit.SECONDS))
          .map(answer -> ((StoreAnswer.Stored) answer).record().siblings().getFirst().content())
          .isEqualTo(steps.stream().map(step -> ((StoreStep.Put) step).content()).toList());
    }
  }

  private void requestOnAndOn(StorageShard shard, CompletableFuture<Void> over) {
    millis.incrementAndGet();
    if (!over.isDone()) {
      shard.submit(request(() -> requestOnAndOn(shard, over)));
    }
  }

  private static StepBatch request(Runnable then) {
    return new StepBatch(List.of(fetch("a")), answers -> then.run());
  }

  private static StepBatch background(Runnable then) {
    List<StoreStep> steps = List.of(put("a", "1"));
    return new StepBatch(steps, 1, true, answers -> then.run());
  }

  private static void await(CountDownLatch latch) {
    try {
      assertThat(latch.await(60, TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException hurried) {
      throw new AssertionError(hurried);
    }
  }
}
