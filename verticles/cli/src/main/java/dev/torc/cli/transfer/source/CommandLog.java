package dev.torc.cli.transfer.source;

import dev.torc.cli.transfer.context.ImportState;
import dev.torc.verticles.transfer.TransferException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * The replication stream of one shard, in files that are named by the offset at which they begin. One thread appends,
 * and another one reads.
 */
public final class CommandLog {
  private static final long FILE_BYTES = 64 << 20;

  private final Path directory;
  private final String prefix;
  private final NavigableSet<Long> starts = new ConcurrentSkipListSet<>();
  private FileChannel last;
  private long end;
  private RuntimeException failure;

  /** @param first the offset of a log that has no file yet */
  CommandLog(Path directory, String prefix, long first) {
    this.directory = directory;
    this.prefix = prefix;
    try {
      ImportState.files(directory).stream().map(file -> file.getFileName().toString())
          .filter(name -> name.startsWith(prefix))
          .forEach(name -> starts.add(Long.parseLong(name.substring(prefix.length()))));
      begin(starts.isEmpty() ? first : starts.last());
    } catch (IOException failed) {
      throw ImportState.failure(directory, failed);
    }
  }

  private void begin(long start) throws IOException {
    last = FileChannel.open(file(start), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    starts.add(start);
    end = start + last.size();
  }

  private Path file(long start) {
    return directory.resolve(prefix + start);
  }

  /** The offset behind its last byte. */
  public synchronized long end() {
    return end;
  }

  synchronized void append(ByteBuffer bytes) {
    try {
      if (end - starts.last() >= FILE_BYTES) {
        last.force(false);
        last.close();
        begin(end);
      }
      while (bytes.hasRemaining()) {
        end += last.write(bytes);
      }
      notifyAll();
    } catch (IOException failed) {
      throw ImportState.failure(directory, failed);
    }
  }

  /** Nothing more will be appended. The reader gets this exception at the end. */
  synchronized void fail(RuntimeException why) {
    failure = why;
    notifyAll();
  }

  /** Whether the log has a byte at the offset, now or within this time. */
  @SuppressWarnings("WaitNotInLoop")
  public synchronized boolean awaitByte(long offset, long millis) {
    if (end <= offset && failure != null) {
      throw failure;
    }
    try {
      if (end <= offset && millis > 0) {
        wait(millis);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new TransferException("the import was interrupted", interrupted);
    }
    return end > offset;
  }

  /** Deletes the files that end before the offset. */
  public void dropBefore(long offset) throws IOException {
    while (starts.higher(starts.first()) instanceof Long second && second < offset) {
      Files.delete(file(starts.pollFirst()));
    }
  }

  /** A read waits for a second. If no byte has come by then, the stream ends. */
  public InputStream from(long first) {
    return new InputStream() {
      private long offset = first;

      @Override
      public int read() throws IOException {
        var one = new byte[1];
        return read(one, 0, 1) < 1 ? -1 : one[0] & 0xff;
      }

      @Override
      public int read(byte[] into, int from, int most) throws IOException {
        if (!awaitByte(offset, 1_000)) {
          return -1;
        }
        long start = starts.floor(offset);
        try (var file = FileChannel.open(file(start))) {
          int count = file.read(ByteBuffer.wrap(into, from, most), offset - start);
          offset += Math.max(0, count);
          return count;
        }
      }
    };
  }
}
