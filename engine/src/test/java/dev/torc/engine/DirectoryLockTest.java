package dev.torc.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.engine.files.DirectoryLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryLockTest {
  private static final int THREADS = 8;
  private static final int ROUNDS = 500;

  /** A restore deletes its directory under the lock. The file system gives that inode to the next new file. */
  @Test
  void aDeletedLockDoesNotHoldAnotherDirectory(@TempDir Path parent) throws InterruptedException {
    try (var threads = Executors.newFixedThreadPool(THREADS)) {
      var results = threads.invokeAll(IntStream.range(0, THREADS)
          .<Callable<Path>>mapToObj(number -> () -> lockAndDelete(parent.resolve("d" + number))).toList());

      assertThat(results).allSatisfy(result -> assertThat(result.get()).isEmptyDirectory());
    }
  }

  private static Path lockAndDelete(Path directory) throws IOException {
    for (int round = 0; round < ROUNDS; round++) {
      var lock = DirectoryLock.take(directory);
      Files.delete(directory.resolve(DirectoryLock.FILE));
      lock.close();
    }
    return directory;
  }
}
