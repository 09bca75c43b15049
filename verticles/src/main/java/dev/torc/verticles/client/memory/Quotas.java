package dev.torc.verticles.client.memory;

import dev.torc.cluster.quorum.session.RecentWrites;
import dev.torc.verticles.loop.ByteBudget;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory of one connection for which it cannot wait. Of each kind, a small part is free. For more, all connections
 * of the node share a limit. Without room, a connection is closed, or keeps less about its writes.
 */
public final class Quotas {
  private static final long FREE_BYTES = 2 << 10;
  private static final long STRANGER_BYTES = 4 << 20;

  private final Quota stranger;
  private final Quota smallInput;
  private final Quota recentWrites;
  private final Quota weakWrites;

  /** The bytes of all connections of a node. */
  public static final class Shared {
    private final AtomicLong stranger = new AtomicLong();
    private final AtomicLong smallInput = new AtomicLong();
    private final AtomicLong recentWrites = new AtomicLong();
    private final AtomicLong weakWrites = new AtomicLong();
  }

  public Quotas(Shared shared, long inputLimitBytes) {
    stranger = new Quota(shared.stranger, FREE_BYTES / 2, STRANGER_BYTES);
    smallInput = new Quota(shared.smallInput, FREE_BYTES, inputLimitBytes);
    recentWrites = new Quota(shared.recentWrites, FREE_BYTES, inputLimitBytes / 2);
    weakWrites = new Quota(shared.weakWrites, FREE_BYTES, inputLimitBytes / 2);
  }

  /** @param bytes of incomplete commands and unread replies; 0 once the client has logged in */
  public boolean fitsStranger(long bytes) {
    return stranger.fits(bytes, 0);
  }

  /** Large input waits for memory, so only its beginning counts here. */
  public boolean fitsInput(long partialBytes, long backlogBytes) {
    return smallInput
        .fits(Math.min(ByteBudget.LARGE_BYTES, partialBytes) + Math.min(ByteBudget.LARGE_BYTES, backlogBytes), 0);
  }

  /** Many writes for WAIT must leave as much room as they take. So the connection with the most gives way first. */
  public void fit(RecentWrites writes) {
    if (!recentWrites.fits(writes.bytes(), writes.bytes())) {
      writes.shrink();
      if (!recentWrites.fits(writes.bytes(), 0)) {
        writes.drop();
        recentWrites.release();
      }
    }
    if (!weakWrites.fits(writes.weak().bytes(), 0)) {
      writes.weak().summarize();
      weakWrites.release();
    }
  }

  public void close() {
    List.of(stranger, smallInput, recentWrites, weakWrites).forEach(Quota::release);
  }

  private static final class Quota {
    private final AtomicLong shared;
    private final long freeBytes;
    private final long limitBytes;
    private long countedBytes;

    private Quota(AtomicLong shared, long freeBytes, long limitBytes) {
      this.shared = shared;
      this.freeBytes = freeBytes;
      this.limitBytes = limitBytes;
    }

    /** Counts what the connection holds now, unless that has grown and leaves less than the spare bytes. */
    private boolean fits(long bytes, long spareBytes) {
      long more = Math.max(0, bytes - freeBytes) - countedBytes;
      if (more != 0 && shared.addAndGet(more) + spareBytes > limitBytes && more > 0) {
        shared.addAndGet(-more);
        return false;
      }
      countedBytes += more;
      return true;
    }

    private void release() {
      fits(0, 0);
    }
  }
}
