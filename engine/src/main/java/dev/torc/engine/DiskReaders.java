package dev.torc.engine;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.engine.database.Database;
import dev.torc.engine.table.ReadTimes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.rocksdb.RocksDBException;

/**
 * Threads that wait for the disk in place of the shards. A reader only brings the block of a record into the block
 * cache. Then the shard performs the step as any other, so no answer depends on what a reader has seen.
 */
final class DiskReaders {
  /** An SSD answers about so many reads at once in the time of one. */
  static final int THREADS = 32;
  private static final long IDLE_SECONDS = 10;
  private static final StoreAnswer BUSY = new StoreAnswer.Failed(StoreAnswer.Cause.BUSY,
      "too many reads are waiting for the disk");

  /** The database, as the readers use it. */
  interface Disk {
    boolean isSlow();

    /** Reads the record, and ignores errors. The step meets them again. */
    void load(Key key);
  }

  private final Disk disk;
  private final ThreadPoolExecutor threads;

  DiskReaders(Disk disk, int mostWaiting) {
    var numbers = new AtomicInteger();
    this.disk = disk;
    this.threads = new ThreadPoolExecutor(THREADS, THREADS, IDLE_SECONDS, TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(mostWaiting), work -> new Thread(work, "torc-reader-" + numbers.getAndIncrement()));
    threads.allowCoreThreadTimeOut(true);
  }

  static DiskReaders of(Database database, ReadTimes reads) {
    return new DiskReaders(new Disk() {
      @Override
      public boolean isSlow() { return reads.areSlow(); }

      @Override
      public void load(Key key) {
        var tables = database.enter();
        try {
          if (tables != null) {
            reads.record(tables, key);
          }
        } catch (RocksDBException unread) {
          // The shard reads the record again, and reports the damage.
        } finally {
          database.leave();
        }
      }
    }, database.config().maxQueuedSteps());
  }

  boolean areNeeded() {
    return disk.isSlow();
  }

  /** The steps with a cached record go to the shard at once, and each other one when its record was read. */
  void spread(ReadBatch batch, Predicate<Key> isCached, Predicate<StepBatch> shard) {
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

  private void read(ReadBatch batch, int place, Predicate<StepBatch> shard) {
    try {
      threads.execute(() -> {
        try {
          disk.load(batch.key(place));
        } finally {
          submit(batch, new int[] {place}, shard);
        }
      });
    } catch (RejectedExecutionException full) {
      batch.onAnswers().accept(new int[] {place}, List.of(BUSY));
    }
  }

  private static void submit(ReadBatch batch, int[] places, Predicate<StepBatch> shard) {
    var steps = new ArrayList<StoreStep>(places.length);
    for (int place : places) {
      steps.add(batch.steps().get(place));
    }
    if (!steps.isEmpty()
        && !shard.test(new StepBatch(steps, 0, false, answers -> batch.onAnswers().accept(places, answers)))) {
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
