package dev.torc.verticles.client.meter;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.ShownCommand;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * The latest commands of this node's clients that took long, from being read to being answered. The slowest ones of the
 * last minutes are kept apart, so that many later commands do not replace them. Any thread may use it.
 */
public final class SlowLog {
  public static final int MOST_ENTRIES = 10_000;
  private static final int MOST_WORDS = 32;
  private static final int MOST_WORD_BYTES = 128;
  /** Of the words of all entries. */
  private static final long MOST_BYTES = 4 << 20;
  private static final int DEFAULT_ENTRIES = 128;
  private static final long PERIOD_NANOS = 100_000_000;
  private static final int MAX_SLOWEST = 10;
  private static final long SLOWEST_MILLIS = 15 * 60_000;

  public enum Order {
    LATEST(SlowCommand::endedAtMillis),
    SLOWEST(entry -> entry.times().micros());

    private final Comparator<SlowCommand> comparator;

    Order(ToLongFunction<SlowCommand> rank) {
      this.comparator = Comparator.comparingLong(rank).reversed();
    }

    public Comparator<SlowCommand> comparator() {
      return comparator;
    }
  }

  private final Deque<SlowCommand> entries = new ArrayDeque<>();
  /** The slowest first. */
  private final List<SlowCommand> slowest = new ArrayList<>();
  /** A command that takes longer gets an entry also in a period that has filled the log. */
  private volatile long outstandingMicros;
  private volatile long thresholdMicros = 10_000;
  private int mostEntries = DEFAULT_ENTRIES;
  private long bytes;
  private long nextId;
  private long period;
  private int addedInPeriod;
  private volatile long fullPeriod = Long.MIN_VALUE;

  /**
   * Whether a command gets an entry. On an overloaded node each command is slow, and an entry would be replaced before
   * a client can read it. So the log is filled at most once in each period, unless it has to take all commands. A
   * command that stands out among the slowest ones always gets an entry.
   */
  public boolean takes(long nanos, long endNanos) {
    long threshold = thresholdMicros;
    long micros = nanos / 1_000;
    return threshold == 0 || (threshold > 0 && micros >= threshold
        && (endNanos / PERIOD_NANOS != fullPeriod || micros > outstandingMicros));
  }

  /** @param name of the command in the table */
  public void add(String name, List<Bytes> words, SlowCommand.Times times, String address, Bytes clientName,
      long nowMillis, long endNanos) {
    var shown = ShownCommand.of(name, words, MOST_WORDS, MOST_WORD_BYTES);
    synchronized (this) {
      entries.addFirst(new SlowCommand(nextId++, nowMillis, times, shown, address, clientName));
      bytes += shown.bytes();
      rank(entries.getFirst());
      trim();
      addedInPeriod = endNanos / PERIOD_NANOS == period ? addedInPeriod + 1 : 1;
      period = endNanos / PERIOD_NANOS;
      if (addedInPeriod >= Math.max(mostEntries, DEFAULT_ENTRIES)) {
        fullPeriod = period;
      }
    }
  }

  private void rank(SlowCommand entry) {
    slowest.removeIf(it -> isOld(it, entry.endedAtMillis()));
    if (slowest.size() < MAX_SLOWEST || entry.times().micros() > slowest.getLast().times().micros()) {
      slowest.add(entry);
      slowest.sort(Order.SLOWEST.comparator);
      slowest.subList(Math.min(MAX_SLOWEST, slowest.size()), slowest.size()).clear();
    }
    outstandingMicros = 2 * slowest.getLast().times().micros();
  }

  private static boolean isOld(SlowCommand entry, long nowMillis) {
    return nowMillis - entry.endedAtMillis() > SLOWEST_MILLIS;
  }

  private void trim() {
    while (entries.size() > mostEntries || bytes > MOST_BYTES) {
      bytes -= entries.removeLast().command().bytes();
    }
  }

  /** The latest first. */
  public synchronized List<SlowCommand> latest(long count) {
    return entries.stream().limit(count).toList();
  }

  /** Of the last 15 minutes, the slowest first. A log that is limited to no entries shows none here either. */
  public synchronized List<SlowCommand> slowest(int count, long nowMillis) {
    return slowest.stream().filter(it -> mostEntries > 0 && !isOld(it, nowMillis)).limit(count).toList();
  }

  public synchronized int size() {
    return entries.size();
  }

  public synchronized void clear() {
    entries.clear();
    slowest.clear();
    bytes = 0;
  }

  public long thresholdMicros() {
    return thresholdMicros;
  }

  /** @param micros negative to log nothing */
  public void thresholdMicros(long micros) {
    thresholdMicros = micros;
  }

  public synchronized int mostEntries() {
    return mostEntries;
  }

  public synchronized void limitTo(int count) {
    mostEntries = count;
    trim();
  }
}
