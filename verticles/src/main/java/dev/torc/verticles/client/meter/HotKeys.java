package dev.torc.verticles.client.meter;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.User;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The keys that most requests of this node's clients use. Each event loop samples one request of {@value #ONE_IN}, and
 * all loops add their samples here.
 *
 * <p>
 * The memory is limited: a <i>space-saving</i> table (Metwally et al. 2005) has {@value #COUNTERS} counters. A key
 * without a counter takes over the lowest one with its count. Each counter also holds how much of its count it took
 * over, so the rest is certain. Only this rest is reported, so keys that are used alike do not look hot.
 *
 * <p>
 * Two tables take turns. The report is about the last {@value #WINDOW_MILLIS} to twice as many milliseconds.
 */
public final class HotKeys {
  public static final int ONE_IN = 50;
  static final int COUNTERS = 100;
  static final long WINDOW_MILLIS = 10_000;
  /** Of a longer key, this part is kept. */
  static final int LONGEST_BYTES = 256;
  private static final int MOST = 10;
  private static final double LEAST_SHARE = 0.01;

  /**
   * @param name in the database; of a long key, only the beginning
   * @param share of the requests, 0 … 1
   */
  public record HotKey(int database, Bytes name, boolean isCut, double requestsPerSecond, double share) {
    /** The beginning of a long key may match a pattern that the whole key does not match. */
    public boolean isVisibleTo(User user) {
      return isCut ? user.maySeeAll() : user.mayRead(name);
    }
  }

  private record Name(int database, Bytes key, boolean isCut) {
    static Name of(int database, Bytes key) {
      boolean isLong = key.size() > LONGEST_BYTES;
      return new Name(database, isLong ? key.slice(0, LONGEST_BYTES) : key, isLong);
    }

    /** As in INFO, three dots follow the beginning of a long key. */
    Bytes shown() {
      if (!isCut) {
        return key;
      }
      var marked = Arrays.copyOf(key.array(), LONGEST_BYTES + 3);
      Arrays.fill(marked, LONGEST_BYTES, marked.length, (byte) '.');
      return Bytes.of(marked);
    }
  }

  private static final class Counter {
    private final int tookOver;
    private int count;

    private Counter(int tookOver) {
      this.tookOver = tookOver;
      this.count = tookOver + 1;
    }
  }

  private static final class Window {
    private final long sinceMillis;
    private final Map<Name, Counter> counters = new HashMap<>();
    private long samples;

    private Window(long sinceMillis) {
      this.sinceMillis = sinceMillis;
    }

    private void add(Name name) {
      samples++;
      var counter = counters.get(name);
      if (counter != null) {
        counter.count++;
      } else if (counters.size() < COUNTERS) {
        counters.put(name, new Counter(0));
      } else {
        var lowest = lowest();
        counters.put(name, new Counter(counters.remove(lowest).count));
      }
    }

    private Name lowest() {
      Name lowest = null;
      int least = Integer.MAX_VALUE;
      for (var entry : counters.entrySet()) {
        if (entry.getValue().count < least) {
          least = entry.getValue().count;
          lowest = entry.getKey();
        }
      }
      return lowest;
    }
  }

  /** The samples from one moment on, for HOTKEYS. It counts until it is ended, or its time is over. */
  public final class Tally {
    private final Window window;
    private final long durationMillis;
    private final Predicate<Bytes> includes;

    private Tally(long nowMillis, long durationMillis, Predicate<Bytes> includes) {
      this.window = new Window(nowMillis);
      this.durationMillis = durationMillis;
      this.includes = includes;
    }

    public void end() {
      synchronized (HotKeys.this) {
        tally = tally == this ? null : tally;
      }
    }

    /** The keys with the most certain samples, and the numbers of requests that these stand for. */
    public List<Map.Entry<Bytes, Long>> busiest(int count) {
      synchronized (HotKeys.this) {
        return window.counters.entrySet().stream()
            .map(it -> Map.entry(it.getKey().shown(), (long) ONE_IN * (it.getValue().count - it.getValue().tookOver)))
            .sorted(Map.Entry.<Bytes, Long>comparingByValue().reversed().thenComparing(Map.Entry::getKey)).limit(count)
            .toList();
      }
    }
  }

  /** Null if there is none. */
  private Tally tally;

  private Window last = new Window(0);
  private Window current = new Window(0);

  /** Adds a sample. */
  public synchronized void add(int database, Bytes key, long nowMillis) {
    turn(nowMillis);
    current.add(Name.of(database, key));
    if (tally != null && nowMillis - tally.window.sinceMillis < tally.durationMillis && tally.includes.test(key)) {
      tally.window.add(Name.of(0, key));
    }
  }

  /** Ends an earlier tally. As in Redis, it tells no databases apart. */
  public synchronized Tally beginTally(long nowMillis, long durationMillis, Predicate<Bytes> includes) {
    tally = new Tally(nowMillis, durationMillis, includes);
    return tally;
  }

  private void turn(long nowMillis) {
    long age = nowMillis - current.sinceMillis;
    if (age < 0 || age >= 2 * WINDOW_MILLIS) {
      last = new Window(nowMillis);
      current = last;
    } else if (age >= WINDOW_MILLIS) {
      last = current;
      current = new Window(nowMillis);
    }
  }

  /** The keys with at least one percent of the requests, the hottest first; at most {@value #MOST}. */
  public synchronized List<HotKey> hottest(long nowMillis) {
    turn(nowMillis);
    var certain = new HashMap<Name, Integer>();
    var windows = last == current ? List.of(current) : List.of(last, current);
    windows.forEach(window -> window.counters
        .forEach((name, counter) -> certain.merge(name, counter.count - counter.tookOver, Integer::sum)));
    long samples = windows.stream().mapToLong(window -> window.samples).sum();
    double seconds = Math.max(1_000, nowMillis - last.sinceMillis) / 1_000.0;
    var hot = new ArrayList<HotKey>();
    certain.forEach((name, count) -> {
      double share = (double) count / samples;
      if (count > 1 && share >= LEAST_SHARE) {
        hot.add(new HotKey(name.database, name.key, name.isCut, count * ONE_IN / seconds, share));
      }
    });
    hot.sort(Comparator.comparingDouble(HotKey::share).reversed().thenComparing(HotKey::name)
        .thenComparing(HotKey::database));
    return hot.subList(0, Math.min(MOST, hot.size()));
  }
}
