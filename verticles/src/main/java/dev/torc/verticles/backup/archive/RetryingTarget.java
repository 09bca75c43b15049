package dev.torc.verticles.backup.archive;

import dev.torc.cluster.data.time.Backoff;
import dev.torc.verticles.time.SystemClock;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Repeats each read while the target is unreachable or overloaded. It is for restores. A backup that fails is repeated
 * by the schedule.
 *
 * @param timeoutMillis for each read
 */
record RetryingTarget(BackupTarget target, long timeoutMillis, Consumer<String> warnings) implements BackupTarget {
  private <T> T perform(Supplier<T> read) {
    long endMillis = SystemClock.now().steadyMillis() + timeoutMillis;
    var backoff = new Backoff(250, 15_000);
    while (true) {
      try {
        return read.get();
      } catch (BackupException failed) {
        long leftMillis = endMillis - SystemClock.now().steadyMillis();
        if (failed.kind() != BackupException.Kind.OUTAGE || leftMillis <= 0) {
          throw failed;
        }
        warnings.accept(failed.getMessage() + ". The read is repeated for " + leftMillis / 1_000 + " s");
        pause(Math.min(leftMillis, backoff.nextMillis()), failed);
      }
    }
  }

  private static void pause(long millis, BackupException failed) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw failed;
    }
  }

  @Override
  public void list(String folder, Consumer<Listed> visitor) {
    perform(() -> {
      target.list(folder, visitor);
      return folder;
    });
  }

  @Override
  public List<String> folders(String folder) {
    return perform(() -> target.folders(folder));
  }

  @Override
  public Optional<byte[]> read(String name) {
    return perform(() -> target.read(name));
  }

  @Override
  public void write(String name, byte[] content) {
    target.write(name, content);
  }

  @Override
  public void delete(String name) {
    target.delete(name);
  }

  @Override
  public void close() {
    target.close();
  }
}
