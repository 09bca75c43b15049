package dev.torc.engine;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Threads that wait for the disk in place of the shards. A reader brings one record into the cache of its shard. Then
 * the step is submitted as any other, and usually finds its record there.
 */
final class DiskReaders {
  /** An SSD answers about so many reads at once in the time of one. */
  static final int THREADS = 32;
  private static final long IDLE_SECONDS = 10;
  private static final StoreAnswer BUSY = new StoreAnswer.Failed(StoreAnswer.Cause.BUSY,
      "too many reads are waiting for the disk");

  /** A shard, as the readers use it. */
  interface Shard {
    /** Reads the record for the cache, and ignores errors. The step meets them again. */
    void load(Key key);

    /** As {@link StorageShard#submit(StepBatch)}. */
    boolean submit(StepBatch batch);
  }

  private final BooleanSupplier isDiskSlow;
  private final ThreadPoolExecutor threads;

  DiskReaders(BooleanSupplier isDiskSlow, int mostWaiting) {
    var numbers = new AtomicInteger();
    this.isDiskSlow = isDiskSlow;
    this.threads = new ThreadPoolExecutor(THREADS, THREADS, IDLE_SECONDS, TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(mostWaiting), work -> new Thread(work, "torc-reader-" + numbers.getAndIncrement()));
    threads.allowCoreThreadTimeOut(true);
  }

  boolean areNeeded() {
    return isDiskSlow.getAsBoolean();
  }

  /** The steps with a cached record go to the shard at once, and each other one when its record was read. */
  void spread(ReadBatch batch, Predicate<Key> isCached, Shard shard) {
    var cached = IntStream.builder();
    for (int place = 0; place < batch.steps().size(); place++) {
      if (isCached.test(batch.key(place))) {
        cached.add(place);
      } else {
        read(batch, place, shard);
      }
    }
    submit(batch, cached.build().toArray(), shard);
  }

  /** Reads at least one key. A record that no reader takes is left to the step that needs it. */
  void load(List<Key> keys, Shard shard, Runnable next) {
    var left = new AtomicInteger(keys.size());
    Runnable onRead = () -> {
      if (left.decrementAndGet() == 0) {
        next.run();
      }
    };
    for (var key : keys) {
      try {
        threads.execute(() -> {
          try {
            shard.load(key);
          } finally {
            onRead.run();
          }
        });
      } catch (RejectedExecutionException full) {
        onRead.run();
      }
    }
  }

  private void read(ReadBatch batch, int place, Shard shard) {
    try {
      threads.execute(() -> {
        try {
          shard.load(batch.key(place));
        } finally {
          submit(batch, new int[] {place}, shard);
        }
      });
    } catch (RejectedExecutionException full) {
      batch.onAnswers().accept(new int[] {place}, List.of(BUSY));
    }
  }

  /** The batch's own thread performs a cached step itself, so its answer needs no further thread. */
  private static void submit(ReadBatch batch, int[] places, Shard shard) {
    if (places.length > 0) {
      batch.home().execute(() -> submitNow(batch, places, shard));
    }
  }

  private static void submitNow(ReadBatch batch, int[] places, Shard shard) {
    var steps = new ArrayList<StoreStep>(places.length);
    for (int place : places) {
      steps.add(batch.steps().get(place));
    }
    if (!shard.submit(new StepBatch(steps, 0, false, answers -> batch.onAnswers().accept(places, answers)))) {
      batch.onAnswers().accept(places, Collections.nCopies(places.length, BUSY));
    }
  }

  /** Waits until all reads are at their shards. Later ones are refused. */
  void close() throws InterruptedException {
    threads.shutdown();
    if (!threads.awaitTermination(1, TimeUnit.MINUTES)) {
      throw new InterruptedException("a read takes longer than a minute");
    }
  }
}
