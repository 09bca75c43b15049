package dev.torc.verticles.client.memory;

import dev.torc.cluster.path.port.CommandMemory;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.verticles.loop.ByteBudget;
import dev.torc.verticles.loop.NodeMemory;

/**
 * Memory that is counted against a budget while it grows, and that never waits. The code that needs memory only charges
 * it. The owner gives everything back at once: a command at its reply, a connection at its end, a program when it has
 * run. So no branch of a command has to release anything. Only one thread may use a reservation.
 */
public final class Reservation implements CommandMemory, AutoCloseable {
  /** Each connection may keep this much without a charge, in each of its reservations. */
  private static final long FREE_KEPT_BYTES = 2 << 10;

  private enum Use {
    WORK("the command", "client.reply-limit"),
    TRANSACTION("the transaction or blocking command", "client.input-limit"),
    CHANNELS("the list of this connection's channels", "client.input-limit"),
    WATCHES("the list of this connection's watched keys", "client.input-limit");

    private final String subject;
    private final String key;

    Use(String subject, String key) {
      this.subject = subject;
      this.key = key;
    }
  }

  private final ByteBudget budget;
  private final long mostBytes;
  private final Use use;
  /** Null while nothing was charged to the budget. */
  private ByteBudget.Share share;
  private long bytes;
  private boolean isClosed;

  private Reservation(ByteBudget budget, long mostBytes, Use use) {
    this.budget = budget;
    this.mostBytes = mostBytes;
    this.use = use;
  }

  /** For what a running command or program reads or makes. */
  public static Reservation forWork(NodeMemory memory) {
    return forWork(memory, Long.MAX_VALUE);
  }

  /** @param mostBytes holds if it is below the budget */
  public static Reservation forWork(NodeMemory memory, long mostBytes) {
    return new Reservation(memory.elements(), Math.min(mostBytes, memory.elements().limitBytes()), Use.WORK);
  }

  /** For the commands behind MULTI, or a command that waits for an element. */
  public static Reservation forTransaction(NodeMemory memory) {
    return new Reservation(memory.kept(), largeCeiling(memory.kept()), Use.TRANSACTION);
  }

  public static Reservation forChannels(NodeMemory memory) {
    return new Reservation(memory.kept(), memory.kept().limitBytes() / 2, Use.CHANNELS);
  }

  public static Reservation forWatches(NodeMemory memory) {
    return new Reservation(memory.kept(), memory.kept().limitBytes() / 4, Use.WATCHES);
  }

  /** A connection may keep its memory for days. So large reservations leave an eighth of the budget to small ones. */
  private static long largeCeiling(ByteBudget kept) {
    return kept.limitBytes() / 8 * 7;
  }

  /**
   * Counts memory before it is allocated.
   *
   * @throws NoRoomException if it does not fit, or the owner has ended. The reservation then stays as it was
   */
  @Override
  public void charge(long more) {
    if (exceeds(more)) {
      throw new NoRoomException(ErrorCode.ERR.text(use.subject + " needs more than the " + mostBytes
          + " bytes of memory that " + use.key + " leaves for it"));
    }
    if (!takes(more)) {
      throw new NoRoomException(
          ErrorCode.BUSY.text("other commands take all the memory of " + use.key + ", try again later"));
    }
  }

  @Override
  public boolean takes(long more) {
    boolean fits = !exceeds(more) && !isClosed && raise(bytes + more);
    bytes += fits ? more : 0;
    return fits;
  }

  @Override
  public void onDropped(long fewer) {
    resize(Math.max(0, bytes - fewer));
  }

  private boolean exceeds(long more) {
    return more > mostBytes - bytes;
  }

  private boolean raise(long total) {
    if (total <= freeBytes()) {
      return true;
    }
    share = share == null ? budget.share(() -> {}) : share;
    return share.raiseWithin(total,
        use == Use.WORK || total <= ByteBudget.LARGE_BYTES ? budget.limitBytes() : largeCeiling(budget));
  }

  private long freeBytes() {
    return use == Use.WORK ? ByteBudget.LARGE_BYTES : FREE_KEPT_BYTES;
  }

  /**
   * Makes the reservation smaller or larger.
   *
   * @throws NoRoomException as {@link #charge} does
   */
  public void resize(long total) {
    if (total > bytes) {
      charge(total - bytes);
    } else if (total < bytes) {
      bytes = total;
      if (share != null) {
        share.become(total <= freeBytes() ? 0 : total);
      }
    }
  }

  public long bytes() {
    return bytes;
  }

  @Override
  public void close() {
    closeExcept(0);
  }

  /** Takes no further charge. The owner gives the remaining bytes back with {@link #resize}. */
  public void closeExcept(long remainingBytes) {
    isClosed = true;
    resize(Math.min(bytes, remainingBytes));
  }
}
