package dev.torc.cluster.path.order;

import dev.torc.cluster.data.time.ByteTime;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.port.Loop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Limits the requests that the clients of one event loop have in flight. A connection without room waits for its turn,
 * and the time of its request has not begun. So overload makes clients wait, and causes no error.
 *
 * <p>
 * Each {@link Kind} of work has a window, which follows the latency as in FAST TCP (Wei et al., 2006). The target is
 * two round trips to the farthest peer, plus a part of the timeout. In each round trip, a window that is in use is
 * multiplied by target / latency, and at most by two. So distance does not narrow it, and a queue at any node does.
 *
 * <p>
 * An answer counts by its latency in relation to that of the oldest open request. Otherwise quick answers would widen
 * the window while all clients gather at one slow executor.
 */
public final class Admission {

  /** The requests in flight stay below this number also with those that wait for locks, unless more are configured. */
  public static final int MIN_HELD = 20_000;

  /** So many bytes take as much of a window as one request. */
  private static final int BYTES_OF_A_REQUEST = 4 << 10;
  private static final int LARGE_BYTES = 16 << 10;
  private static final int LARGE_REQUESTS = 256;
  /** For {@link Kind#SCRIPT_WITH_TEXT}, with the requests that wait for locks. The last one may exceed it. */
  private static final long MAX_TEXT_BYTES = 8 << 20;
  /** After so many timeouts, a window gives up the room that it has not used. */
  private static final int TIMEOUTS_OF_USE = 5;
  /** A window doubles no faster, so that a queue shows before the window is wide. */
  private static final int DOUBLINGS_OF_A_TIMEOUT = 20;
  private static final long NANOS_OF_MILLI = 1_000_000;

  /** Their costs differ so much that the answers to one kind say nothing about the others. */
  public enum Kind {
    PLAIN(1_024, 8),
    ORDERED(64, 4),
    SCRIPT(8, 4),
    /** Large values, or many keys. They have their own window, so that small requests pass them. */
    LARGE(256, 8),
    /** Each holds its own copy of the code that it calls. No budget of a client counts that copy. */
    SCRIPT_WITH_TEXT(8, 4);

    /** What a cold node completes in time. A window keeps at least a quarter of it. */
    private final int firstWindow;
    /** Its requests may queue for this part of the timeout. A plain write that takes a quarter leaves hints. */
    private final int queuesOfATimeout;

    Kind(int firstWindow, int queuesOfATimeout) {
      this.firstWindow = firstWindow;
      this.queuesOfATimeout = queuesOfATimeout;
    }
  }

  private final Loop loop;
  private final int maxRequests;
  private final long timeoutNanos;
  private final LongSupplier farthestMillis;
  private final List<Window> windows;
  private double networkNanos;
  private long measuredNanos;
  /** Those that count. */
  private int requests;
  /** The same with those that wait for locks. */
  private int held;
  private int waiting;
  /** Null unless a connection has its turn now. */
  private Window inTurn;
  /** The windows take turns for the limit that they share. */
  private int nextWindow;
  private boolean areTurnsDue;
  private boolean isTimerSet;

  /**
   * @param maxRequests that count, over all windows. The last request may exceed it
   * @param farthestMillis the round trip to the farthest peer that is up
   */
  public Admission(Loop loop, int maxRequests, long timeoutMillis, LongSupplier farthestMillis) {
    this.farthestMillis = farthestMillis;
    this.measuredNanos = loop.nanos() - timeoutMillis * NANOS_OF_MILLI;
    this.loop = loop;
    this.maxRequests = maxRequests;
    this.timeoutNanos = timeoutMillis * NANOS_OF_MILLI;
    this.windows = Stream.of(Kind.values()).map(Window::new).toList();
  }

  /**
   * Admits work, or returns null. In that case {@code turn} runs once when there is room, and must ask again at once.
   *
   * @param count the requests of the work
   * @param bytes that it writes, or is known to read
   */
  public Ticket admit(Kind kind, int count, long bytes, Action turn) {
    return admit(kind, count, 1, bytes, turn);
  }

  /**
   * The same for one of several requests that a connection sends to different executors. A window protects the slowest
   * executor, which gets only a part of them.
   *
   * @param spread so many of these requests count as one
   */
  public Ticket admit(Kind kind, int count, int spread, long bytes, Action turn) {
    boolean isLarge = kind != Kind.SCRIPT && kind != Kind.SCRIPT_WITH_TEXT
        && (bytes > LARGE_BYTES || count > LARGE_REQUESTS);
    var window = windows.get((isLarge ? Kind.LARGE : kind).ordinal());
    boolean isNext = window.equals(inTurn) || (window.turns.isEmpty() && requests + waiting < maxRequests);
    if (isNext && hasRoom(window)) {
      return new Ticket(window, count, spread, bytes);
    }
    waiting += window.turns.add(turn) ? 1 : 0;
    onChange();
    return null;
  }

  /** A cluster may have many peers, so not each answer asks for their distances. */
  private double networkNanos(long now) {
    if (now - measuredNanos > timeoutNanos / DOUBLINGS_OF_A_TIMEOUT) {
      measuredNanos = now;
      networkNanos = 2.0 * NANOS_OF_MILLI * (double) farthestMillis.getAsLong();
    }
    return networkNanos;
  }

  private boolean hasRoom(Window window) {
    return window.load() < window.size && requests < maxRequests && held < Math.max(maxRequests, MIN_HELD)
        && window.heldBytes < window.maxHeldBytes;
  }

  /** No turn begins within an answer, and the room of all answers of the loop's turn is given at once. */
  private void onChange() {
    if (waiting > 0 && !areTurnsDue) {
      areTurnsDue = true;
      loop.atEnd(this::giveTurns);
    }
  }

  private void giveTurns() {
    try {
      long now = loop.nanos();
      windows.forEach(window -> window.dropOverdue(now));
      for (int passed = 0, at = nextWindow; passed < windows.size(); at = (at + 1) % windows.size()) {
        passed = giveTurn(windows.get(at)) ? 0 : passed + 1;
        nextWindow = passed == 0 ? (at + 1) % windows.size() : nextWindow;
      }
    } finally {
      inTurn = null;
      areTurnsDue = false;
      setTimer();
    }
  }

  private boolean giveTurn(Window window) {
    if (window.turns.isEmpty() || !hasRoom(window)) {
      return false;
    }
    waiting--;
    inTurn = window;
    window.turns.removeFirst().run();
    return true;
  }

  /** Requests may become overdue while no answer arrives. */
  private void setTimer() {
    if (waiting > 0 && !isTimerSet) {
      isTimerSet = true;
      loop.after(timeoutNanos / 4, () -> {
        isTimerSet = false;
        onChange();
      });
    }
  }

  /** The room of admitted work. */
  public final class Ticket {
    private final Window window;
    private final int count;
    private final long bytes;
    /** A multiple of a power of two, so that sums of weights are exact. */
    private final double weight;
    /** Later than the admission, by a quarter of the time that the request gets for its size. */
    private final long startNanos;
    private final double answeredBefore;
    private Ticket earlier;
    private Ticket later;
    private boolean counts = true;
    private boolean hasEnded;

    /** No request takes more than half of a window, so it does not stop all others. */
    private Ticket(Window window, int count, int spread, long bytes) {
      this.window = window;
      this.count = count;
      this.bytes = bytes;
      this.weight = Math.min(Math.floor(window.size / 2),
          (double) count / Integer.highestOneBit(spread) + (double) (bytes / BYTES_OF_A_REQUEST));
      this.startNanos = loop.nanos() + ByteTime.millis(bytes) * NANOS_OF_MILLI / 4;
      this.answeredBefore = window.answered;
      held += count;
      window.heldBytes += bytes;
      window.add(this);
    }

    /** The work waits for a lock. It adds no load, and gives its room up. */
    public void onWait() {
      if (counts) {
        window.setAside(this);
        onChange();
      }
    }

    /** The work has its answer. A second call does nothing. */
    public void end() {
      if (counts) {
        window.adapt(this, loop.nanos());
      }
      giveBack();
    }

    /** The same for work that continues under another ticket. Its time says nothing about the window. */
    public void giveBack() {
      if (hasEnded) {
        return;
      }
      hasEnded = true;
      held -= count;
      window.heldBytes -= bytes;
      if (counts) {
        window.remove(this);
      } else {
        window.aside -= weight;
        window.asideEndNanos = loop.nanos();
      }
      onChange();
    }

    /** At least a millisecond. Shorter times do not differ for a window. */
    private double ageNanos(long now) {
      return (double) Math.max(NANOS_OF_MILLI, now - startNanos);
    }
  }

  private final class Window {
    private final SequencedSet<Action> turns = new LinkedHashSet<>();
    private final int firstSize;
    private final int minSize;
    private final double queueNanos;
    private final long maxHeldBytes;
    private long heldBytes;
    private double size;
    private double used;
    /** The sum of the weights of all answers. */
    private double answered;
    /** The weight of the tickets that wait for locks, and when the last of those has ended. */
    private double aside;
    private long asideEndNanos = loop.nanos() - timeoutNanos;
    private double peak;
    private long peakSinceNanos = loop.nanos();
    /** The tickets that count are a list, in the order of their admission. */
    private Ticket oldest;
    private Ticket newest;

    private Window(Kind kind) {
      this.firstSize = kind.firstWindow;
      this.minSize = firstSize / 4;
      this.size = firstSize;
      this.maxHeldBytes = kind == Kind.SCRIPT_WITH_TEXT ? MAX_TEXT_BYTES : Long.MAX_VALUE;
      this.queueNanos = (double) timeoutNanos / kind.queuesOfATimeout;
    }

    /**
     * While requests that wait for locks are being answered, they are a queue like any other: long scripts on one key.
     */
    private double load() {
      return aside > 0 && (double) (loop.nanos() - asideEndNanos) < queueNanos ? used + aside : used;
    }

    private void setAside(Ticket ticket) {
      remove(ticket);
      aside += ticket.weight;
    }

    private void add(Ticket ticket) {
      ticket.earlier = newest;
      if (newest == null) {
        oldest = ticket;
      } else {
        newest.later = ticket;
      }
      newest = ticket;
      requests += ticket.count;
      used += ticket.weight;
      peak = Math.max(peak, used);
      if (ticket.startNanos - peakSinceNanos > TIMEOUTS_OF_USE * timeoutNanos) {
        forgetUnused(loop.nanos());
      }
    }

    /** The next crowd may bring slower work than the one for which the window has grown (RFC 7661). */
    private void forgetUnused(long now) {
      long periods = (now - peakSinceNanos) / (TIMEOUTS_OF_USE * timeoutNanos);
      if (periods > 0) {
        size = Math.min(size, Math.max(firstSize, periods > 1 ? 0 : 2 * peak));
        peak = used;
        peakSinceNanos = now;
      }
    }

    private void remove(Ticket ticket) {
      if (ticket.earlier == null) {
        oldest = ticket.later;
      } else {
        ticket.earlier.later = ticket.later;
      }
      if (ticket.later == null) {
        newest = ticket.earlier;
      } else {
        ticket.later.earlier = ticket.earlier;
      }
      ticket.earlier = null;
      ticket.later = null;
      ticket.counts = false;
      requests -= ticket.count;
      used -= ticket.weight;
    }

    /** A request that outlasts the timeout has got more time, for long work or for a lock. */
    private void dropOverdue(long now) {
      while (oldest != null && now - oldest.startNanos > timeoutNanos) {
        adapt(oldest, now);
        setAside(oldest);
      }
    }

    /** A window that is mostly empty has not caused a delay, and needs no more room than it had at first. */
    private void adapt(Ticket ticket, long now) {
      answered += ticket.weight;
      double nanos = ticket.ageNanos(now);
      boolean mayGrow = size < Math.max(firstSize, 2 * peak);
      if (nanos <= queueNanos && !mayGrow) {
        return;
      }
      double network = Math.min(nanos, networkNanos(now));
      double target = Math.min(queueNanos + networkNanos(now), timeoutNanos / 2.0);
      double share = ticket.weight
          * Math.min(1, nanos / Math.max(oldest.ageNanos(now), (double) timeoutNanos / DOUBLINGS_OF_A_TIMEOUT));
      if (nanos > target && size <= 2 * (used + turns.size())) {
        size = Math.max(minSize, size + share * (target / nanos - 1));
      } else if (nanos < target && mayGrow) {
        // The first answers of a burst are quick. By Little's law, their rate shows how long the last ones will take.
        double backlog = Math.max(1, used / (answered - ticket.answeredBefore));
        size += share * Math.clamp(target / (network + (nanos - network) * backlog) - 1, 0, 1);
      }
    }
  }
}
