package dev.torc.cli.transfer.load;

import dev.torc.cli.transfer.context.ClusterAccess;
import dev.torc.cli.transfer.context.ImportState;
import dev.torc.cli.transfer.context.TransferReport;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.DumpedStream;
import dev.torc.protocol.rdb.KeySink;
import dev.torc.verticles.time.SystemClock;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyScanner;
import dev.torc.verticles.transfer.KeyServer;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * Writes keys into the cluster, through a {@link SmallKeyLoad} or a {@link LargeKeyLoad}, and saves its progress. A key
 * that exists and may not be replaced is compared, so an import can be repeated.
 */
public final class KeyLoader implements KeySink {
  private static final String EXISTS = "it exists with another value or expiry; use --replace";

  private final ClusterAccess cluster;
  private final TransferReport report;
  private final Counts counts;
  private final Rules rules;
  private final ImportState state;
  private final String name;
  private final KeyServer server;
  private final SmallKeyLoad small;
  private String place;
  /** What takes the further parts of a large key. Both are null if these are dropped. */
  private LargeKeyLoad large;
  private KeyDigest compared;

  /**
   * The keys that were written, that the cluster had with the same value, and that had expired.
   *
   * @param progress of the source, from which the loader subtracts the keys that it holds back
   * @param countsElements whether the unit of the progress is an element, or else a key
   */
  public record Counts(LongAdder written, LongAdder present, LongAdder expired, AtomicLong progress,
      boolean countsElements) {
    public Counts(AtomicLong progress, boolean countsElements) {
      this(new LongAdder(), new LongAdder(), new LongAdder(), progress, countsElements);
    }

    int progressOf(SmallKey key) {
      return countsElements ? key.count() : 1;
    }
  }

  /**
   * @param setsPlainly whether strings are written without transactions, which replaces their keys
   * @param runBytes the memory of a {@link SortedRun}. A loader has two at a time
   * @param yields whether the import must leave time for other clients now
   * @param change is applied to each part before it is written
   */
  public record Rules(boolean replaces, boolean replacesLibraries, boolean setsPlainly, long runBytes,
      BooleanSupplier yields,
      UnaryOperator<DumpedPart> change) {}

  /** @param name under which the state has the progress of this loader */
  public KeyLoader(ClusterAccess cluster, TransferReport report, Counts counts, Rules rules, ImportState state,
      String name) {
    this.cluster = cluster;
    this.report = report;
    this.counts = counts;
    this.rules = rules;
    this.state = state;
    this.name = name;
    this.server = cluster.connect();
    this.small = new SmallKeyLoad(cluster, report, counts, rules);
    this.place = savedPlace();
  }

  public Counts counts() {
    return counts;
  }

  /** The cluster has all keys before this place of the source; empty for the start. */
  public String savedPlace() {
    return state.get(name + ".place");
  }

  /** All keys before this place have been passed. */
  public void onPlace(String newPlace) {
    place = newPlace;
  }

  @Override
  public void onPart(DumpedPart original) {
    var part = fitted(rules.change.apply(original));
    if (!part.isFirst()) {
      onFurther(part);
    } else if (part.head().hasExpired(SystemClock.wallMillis())) {
      counts.expired.increment();
    } else if (cluster.refusal(part.head()).isPresent()) {
      report.skip(part.head(), cluster.refusal(part.head()).get());
    } else if (part.isWhole() && fitsOneCommand(part)) {
      add(part);
    } else {
      beginLarge(part);
      onFurther(part);
    }
  }

  private DumpedPart fitted(DumpedPart part) {
    return part.content() instanceof DumpedStream stream
        ? new DumpedPart(part.head(), cluster.fitted(part.head(), stream, report), part.isFirst(), part.isLast())
        : part;
  }

  private boolean fitsOneCommand(DumpedPart key) {
    long pending = SmallKey.pending(key);
    return key.type().isWhole()
        || (pending < SortedRun.BATCH_RECORDS && key.bytes() + 64 * (key.count() + pending) < cluster.maxBytes() / 2);
  }

  @Override
  public void onUnfit(DumpedPart.Head head, String why) {
    if (large != null) {
      large.delete();
    }
    large = null;
    compared = null;
    report.skip(head, why);
  }

  @Override
  public void onLeftOut(String what) {
    report.warn("left out: " + what);
  }

  @Override
  public void onLibrary(Bytes text) {
    new SourceLibraries(server, state, report, rules.replacesLibraries).load(text);
  }

  /** Returns when the cluster has all keys that were passed. */
  public void flush() {
    small.flush();
  }

  private void save(String reached) {
    if (!reached.isEmpty()) {
      state.put(name + ".place", reached);
    }
  }

  private void add(DumpedPart key) {
    if (small.isFull()) {
      var reached = place;
      small.startWriting(() -> save(reached));
    }
    small.add(key);
  }

  /** Counts the keys that the cluster has with the same content, and skips the others. */
  static void compare(List<KeyDigest> existing, KeyServer server, Counts counts, TransferReport report) {
    KeyDigest.compare(existing, new KeyScanner(server, Integer.MAX_VALUE), millis -> millis, (head, difference) -> {
      if (difference.isEmpty()) {
        counts.present.increment();
      } else {
        report.skip(head, EXISTS);
      }
    });
  }

  // ---- large keys

  /** The state names the key that is being written. So a later run knows that it may replace this one. */
  private void beginLarge(DumpedPart first) {
    flush();
    var head = first.head();
    var mark = head.database() + " " + HexFormat.of().formatHex(head.name().array());
    if (rules.replaces || state.get(name + ".large").equals(mark)
        || Answers.text(server.askOne(head.database(), "TYPE", head.name())).equals("none")) {
      if (!rules.replaces) {
        state.put(name + ".large", mark);
      }
      large = new LargeKeyLoad(cluster.client(head.database()), head, report);
      large.delete();
    } else {
      compared = new KeyDigest(head, first.type());
    }
  }

  private void onFurther(DumpedPart part) {
    if (large != null) {
      long startNanos = SystemClock.nanos();
      boolean yields = rules.yields.getAsBoolean();
      large.add(part);
      if (part.isLast() || yields) {
        large.await();
      }
      LockSupport.parkNanos(yields ? SystemClock.nanos() - startNanos : 0);
      counts.written.add(part.isLast() ? 1 : 0);
      if (part.isLast()) {
        save(place);
      }
    } else if (compared != null) {
      compared.add(part);
      compare(part.isLast() ? List.of(compared) : List.of(), server, counts, report);
    }
    if (part.isLast()) {
      large = null;
      compared = null;
    }
  }
}
