package dev.torc.engine;

import dev.torc.engine.database.Database;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Answers background batches after their writes are on disk. The sync has its own thread, so the shard continues, and
 * no request waits for a sync that it does not need.
 */
final class LateAnswers {
  private record Waiting(int opening, Consumer<Boolean> callback) {}

  private final ConcurrentLinkedQueue<Waiting> waiting = new ConcurrentLinkedQueue<>();
  private final Database database;
  private final ExecutorService syncing = Executors.newSingleThreadExecutor(work -> new Thread(work, "torc-sync"));

  LateAnswers(Database database) {
    this.database = database;
  }

  /**
   * @param callback called on another thread with whether all writes until now are on disk. It gets false if the
   *   database was opened again meanwhile, because earlier writes may be lost then
   */
  void whenOnDisk(Consumer<Boolean> callback) {
    waiting.add(new Waiting(database.opening(), callback));
    syncing.execute(this::syncOnce);
  }

  /** Under load there are always new writes, so a sync for each batch would limit their rate. */
  private void syncOnce() {
    var covered = Stream.generate(waiting::poll).takeWhile(Objects::nonNull).toList();
    boolean isOnDisk = !covered.isEmpty() && database.sync();
    covered.forEach(it -> it.callback.accept(isOnDisk && database.opening() == it.opening));
  }

  /** Waits until all callbacks have run. */
  void close() throws InterruptedException {
    syncing.shutdown();
    if (!syncing.awaitTermination(1, TimeUnit.MINUTES)) {
      throw new InterruptedException("a sync takes longer than a minute");
    }
  }
}
