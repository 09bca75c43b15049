package dev.torc.cluster.quorum.operation;

import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.version.Outlines;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * The stored data that the operations of one event loop hold. The coordinator charges each answer of a store to its
 * operation, until that ends. Beyond the limit it replaces large answers by a refusal.
 *
 * <p>
 * An operation that knows the sizes from outlines reserves the memory first. It then waits for its turn, and is not
 * refused. The oldest holder may exceed both limits, so that one operation always makes progress.
 */
public final class HeldValues {
  /** A smaller answer is not charged. */
  private static final long FREE_BYTES = 4 << 10;

  /** Reservations share this part of the limit. Their values also pass the smaller queues between the nodes. */
  private static final int PART_FOR_RESERVATIONS = 4;

  private static final class Shares {
    private final SequencedMap<Coordination, Long> bytes = new LinkedHashMap<>();
    private long total;

    private long of(Coordination holder) {
      return bytes.getOrDefault(holder, 0L);
    }

    private boolean fits(Coordination holder, long more, long limit) {
      return total + more <= limit || bytes.isEmpty() || bytes.firstEntry().getKey().equals(holder);
    }

    private void add(Coordination holder, long more) {
      bytes.merge(holder, more, Long::sum);
      total += more;
    }

    private boolean remove(Coordination holder) {
      var held = bytes.isEmpty() ? null : bytes.remove(holder);
      total -= held == null ? 0 : held;
      return held != null;
    }
  }

  private final Shares received = new Shares();
  private final Shares reserved = new Shares();
  private final Shares waiting = new Shares();
  private long limitBytes = 64 << 20;
  private boolean hasReleased;

  public void limitTo(long bytes) {
    limitBytes = bytes;
  }

  /** Returns the answer, or a refusal in its place. */
  public StoreAnswer admit(Coordination holder, StoreAnswer answer, long bytes) {
    return takes(holder, bytes) ? answer : StoreAnswer.Failed.withoutRoom("client.reply-limit");
  }

  /** Charges the bytes if they fit. Otherwise the operation must not keep them. */
  public boolean takes(Coordination holder, long bytes) {
    if (bytes <= FREE_BYTES) {
      return true;
    }
    boolean fits = reserved.of(holder) > 0 || received.fits(holder, bytes, limitBytes);
    if (fits) {
      received.add(holder, bytes);
    }
    return fits;
  }

  /**
   * Raises the reservation of the operation's {@link Coordination#holder} to so many bytes.
   *
   * @return false if the operation must wait for {@link Coordination#onRoom}, and then ask again
   */
  public boolean reserve(Coordination operation, long bytes, EventContext context) {
    var holder = operation.holder(context);
    if (bytes <= Outlines.LARGE_BYTES || bytes <= reserved.of(holder)) {
      return true;
    }
    boolean isInTurn = waiting.bytes.isEmpty() || reserved.of(holder) > 0;
    if (isInTurn && raise(holder, bytes)) {
      return true;
    }
    waiting.add(operation, bytes - waiting.of(operation));
    return false;
  }

  private boolean raise(Coordination holder, long bytes) {
    long more = Math.max(0, bytes - reserved.of(holder));
    boolean fits = reserved.fits(holder, more, limitBytes / PART_FOR_RESERVATIONS);
    if (fits) {
      reserved.add(holder, more);
    }
    return fits;
  }

  public boolean hasWaiters() {
    return !waiting.bytes.isEmpty();
  }

  /** The bytes that must be read before a further reservation has its turn. */
  public long backlogBytes() {
    return reserved.total + waiting.total;
  }

  /** The operation has dropped its answers, and keeps its reservation. */
  public void releaseAnswers(Coordination operation) {
    received.remove(operation);
  }

  /** The operation holds no value any more, and waits for none. */
  public void release(Coordination operation) {
    received.remove(operation);
    hasReleased |= reserved.remove(operation);
    hasReleased |= waiting.remove(operation);
  }

  /** Called at the end of each event. A holder does not wait behind newcomers, because they wait for its memory. */
  public void grant(EventContext context) {
    while (hasReleased) {
      hasReleased = false;
      boolean newcomersWait = false;
      for (var operation : List.copyOf(waiting.bytes.keySet())) {
        var holder = operation.holder(context);
        boolean isNew = reserved.of(holder) == 0;
        if (waiting.of(operation) > 0 && !(isNew && newcomersWait)) {
          if (raise(holder, waiting.of(operation))) {
            waiting.remove(operation);
            operation.onRoom(context);
          } else {
            newcomersWait |= isNew;
          }
        }
      }
    }
  }
}
