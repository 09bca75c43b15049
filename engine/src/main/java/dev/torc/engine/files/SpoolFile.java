package dev.torc.engine.files;

import dev.torc.cluster.data.batch.Spool;
import dev.torc.protocol.Bytes;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The space of a {@link Spool}: a file without a name, which ends with its process at the latest. It is not synced. */
public final class SpoolFile implements Spool.Space {
  private static final Logger LOG = LoggerFactory.getLogger(SpoolFile.class);
  /** A channel copies each call through a native buffer of its size, which its thread then keeps. */
  private static final int CALL_BYTES = 64 << 10;
  /** A replica stages and merges the same bytes. A spool that leaves no room for that ends early. */
  private static final int FURTHER_COPIES = 3;

  private final FileChannel channel;
  private final FileStore disk;
  private final long reserveBytes;
  private long size;

  private SpoolFile(FileChannel channel, FileStore disk, long reserveBytes) {
    this.channel = channel;
    this.disk = disk;
    this.reserveBytes = reserveBytes;
  }

  /** @param reserveBytes the free space that it leaves to the database */
  public static SpoolFile in(Path directory, long reserveBytes) {
    try {
      var disk = Files.getFileStore(directory);
      return new SpoolFile(FileChannel.open(Files.createTempFile(directory, "spool", null), StandardOpenOption.READ,
          StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE), disk, reserveBytes);
    } catch (IOException failed) {
      throw Spool.failure(failed.toString());
    }
  }

  @Override
  public long append(Bytes bytes) {
    try {
      if (disk.getUsableSpace() - bytes.size() - FURTHER_COPIES * size < reserveBytes) {
        throw Spool.failure("the disk is nearly full after " + size + " bytes");
      }
      for (int done = 0; done < bytes.size();) {
        done += channel.write(part(bytes.array(), done, bytes.size()), size + done);
      }
    } catch (IOException failed) {
      throw Spool.failure(failed.toString());
    }
    size += bytes.size();
    return size - bytes.size();
  }

  @Override
  public Optional<Bytes> read(long position, int count) {
    var bytes = new byte[count];
    try {
      for (int done = 0; done < count;) {
        int read = channel.read(part(bytes, done, count), position + done);
        if (read < 0) {
          throw new EOFException("it ends before byte " + (position + count));
        }
        done += read;
      }
      return Optional.of(Bytes.of(bytes));
    } catch (IOException failed) {
      LOG.warn("the writes of a large command cannot be read from their file: {}", failed.toString());
      return Optional.empty();
    }
  }

  private static ByteBuffer part(byte[] bytes, int from, int end) {
    return ByteBuffer.wrap(bytes, from, Math.min(CALL_BYTES, end - from));
  }

  /** The removal of a large file takes long, and the caller is an event loop. */
  @Override
  public void free() {
    Thread.startVirtualThread(() -> {
      try {
        channel.close();
      } catch (IOException failed) {
        LOG.warn("the file of a large command cannot be closed: {}", failed.toString());
      }
    });
  }
}
