package dev.torc.cluster.data.batch;

import dev.torc.commands.keyspace.SpillFailed;
import dev.torc.protocol.Bytes;
import java.util.Optional;

/**
 * Keeps the {@link Piece}s of one batch outside the memory of its executor. The thread of a round appends them, and its
 * event loop then reads them. The round is the first user, and the last user frees the space.
 */
public final class Spool {

  /** What the node has for one spool. */
  public interface Space {
    /** Returns the position of the bytes. If they are not stored, it throws a {@link Spool#failure}. */
    long append(Bytes bytes);

    /** Empty if the disk fails. */
    Optional<Bytes> read(long position, int size);

    void free();
  }

  /** Bytes in a spool. */
  public record Part(Spool spool, long position, int size) {
    Optional<Bytes> read() {
      return spool.space.read(position, size);
    }
  }

  private final Space space;
  private int users = 1;

  public Spool(Space space) {
    this.space = space;
  }

  /** The exception that ends a command whose writes cannot be stored. */
  public static RuntimeException failure(String reason) {
    return new SpillFailed("the writes of the command cannot be stored: " + reason);
  }

  public Part append(Bytes bytes) {
    return new Part(this, space.append(bytes), bytes.size());
  }

  public void retain() {
    users++;
  }

  public void release() {
    if (--users == 0) {
      space.free();
    }
  }
}
