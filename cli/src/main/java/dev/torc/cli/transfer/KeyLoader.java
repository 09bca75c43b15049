package dev.torc.cli.transfer;

import static dev.torc.verticles.transfer.KeyServer.words;

import dev.torc.client.TorcReply;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.rdb.DumpPayload;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.DumpedStream;
import dev.torc.protocol.rdb.KeySink;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.time.SystemClock;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyScanner;
import dev.torc.verticles.transfer.KeyServer;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * Writes keys into the cluster. Small keys are written whole, many in one transaction. A {@link LargeKeyLoad} writes
 * large ones, and a {@link StringLoad} those strings that may replace a key. A key that exists and may not be replaced
 * is compared, so an import can be repeated.
 */
final class KeyLoader implements KeySink {
  private static final int BATCH_KEYS = 1_000;
  private static final int BATCH_ELEMENTS = 5_000;
  private static final long BATCH_BYTES = 1 << 20;
  private static final int BATCHES_AT_ONCE = 4;
  private static final long SAVE_NANOS = 1_000_000_000;
  private static final String EXISTS = "it exists with another value or expiry; use --replace";

  private final ClusterAccess cluster;
  private final TransferReport report;
  private final Counts counts;
  private final Rules rules;
  private final ImportState state;
  private final String name;
  private final KeyScanner present;
  private final KeyServer server;
  private final ArrayDeque<Sent> sent = new ArrayDeque<>();
  private final StringLoad strings;
  private String placeBeforeStrings;
  private List<DumpedPart> batch = new ArrayList<>();
  private long batchBytes;
  private int batchElements;
  private String place;
  private long savedNanos = SystemClock.nanos();
  /** What takes the further parts of a large key. Both are null if these are dropped. */
  private LargeKeyLoad large;
  private KeyDigest compared;

  /**
   * The keys that were written, that the cluster had with the same value, and that had expired.
   *
   * @param progress of the source, from which the loader subtracts the strings that it holds back
   */
  record Counts(LongAdder written, LongAdder present, LongAdder expired, AtomicLong progress) {
    Counts(AtomicLong progress) {
      this(new LongAdder(), new LongAdder(), new LongAdder(), progress);
    }
  }

  /**
   * @param stringBytes the memory of a {@link StringLoad}; 0 if strings are written in transactions too
   * @param yields whether the import must leave time for other clients now
   * @param change is applied to each part before it is written
   */
  record Rules(boolean replaces, boolean replacesLibraries, long stringBytes, BooleanSupplier yields,
      UnaryOperator<DumpedPart> change) {}

  /** @param place of the source behind these keys */
  private record Sent(List<DumpedPart> keys, Future<List<TorcReply>> replies, String place) {}

  /** @param name under which the state has the progress of this loader */
  KeyLoader(ClusterAccess cluster, TransferReport report, Counts counts, Rules rules, ImportState state, String name) {
    this.cluster = cluster;
    this.report = report;
    this.counts = counts;
    this.rules = rules;
    this.state = state;
    this.name = name;
    this.server = cluster.connect();
    this.present = new KeyScanner(server, Integer.MAX_VALUE);
    this.strings = new StringLoad(cluster, rules.yields, counts.progress);
    this.place = savedPlace();
  }

  Counts counts() {
    return counts;
  }

  /** The cluster has all keys before this place of the source; empty for the start. */
  String savedPlace() {
    return state.get(name + ".place");
  }

  /** All keys before this place have been passed. */
  void onPlace(String newPlace) {
    place = newPlace;
  }

  @Override
  public void onPart(DumpedPart original) {
    var part = rules.change.apply(original);
    if (!part.isFirst()) {
      onFurther(part);
    } else if (part.head().hasExpired(SystemClock.wallMillis())) {
      counts.expired.increment();
    } else if (cluster.refusal(part.head()).isPresent()) {
      report.skip(part.head(), cluster.refusal(part.head()).get());
    } else if (rules.stringBytes > 0 && part.type() == ValueType.STRING) {
      addString(part);
    } else if (part.isWhole() && fitsOneCommand(part)) {
      add(part);
    } else {
      beginLarge(part);
      onFurther(part);
    }
  }

  private boolean fitsOneCommand(DumpedPart key) {
    long pending = key.content() instanceof DumpedStream stream
        ? stream.groups().stream().mapToLong(group -> group.pending().size() + group.consumers().size()).sum()
        : 0;
    return key.type() == ValueType.STRING
        || (pending < BATCH_ELEMENTS && key.bytes() + 64 * (key.count() + pending) < cluster.maxBytes() / 2);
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
  void flush() {
    send();
    settleAll();
    counts.written.add(strings.write());
  }

  private void settleAll() {
    while (!sent.isEmpty()) {
      settle(sent.remove());
    }
  }

  private void save(String reached) {
    if (!reached.isEmpty()) {
      state.put(name + ".place", reached);
      savedNanos = SystemClock.nanos();
    }
  }

  private void addString(DumpedPart key) {
    if (strings.bytes() > rules.stringBytes) {
      flush();
      save(place);
    }
    placeBeforeStrings = strings.isEmpty() ? place : placeBeforeStrings;
    strings.add(key);
  }

  // ---- small keys

  private void add(DumpedPart key) {
    int times = rules.yields.getAsBoolean() ? ClientCourtesy.TIMES_SMALLER : 1;
    if (!batch.isEmpty() && (batch.getFirst().head().database() != key.head().database()
        || batch.size() * times >= BATCH_KEYS || batchElements * times >= BATCH_ELEMENTS
        || (batchBytes + key.bytes()) * times > BATCH_BYTES)) {
      paced(this::send);
    }
    batch.add(key);
    batchBytes += key.bytes() + key.head().name().size();
    batchElements += key.count();
  }

  /** Follows the rules of {@link ClientCourtesy}. */
  private void paced(Runnable request) {
    long startNanos = SystemClock.nanos();
    request.run();
    if (rules.yields.getAsBoolean()) {
      settleAll();
      LockSupport.parkNanos(SystemClock.nanos() - startNanos);
    }
  }

  private void send() {
    if (batch.isEmpty()) {
      return;
    }
    var commands = batch.stream().map(key -> ClusterAccess.command(command(key, rules.replaces))).toList();
    sent.add(new Sent(batch, cluster.client(batch.getFirst().head().database()).transaction(commands),
        strings.isEmpty() ? place : placeBeforeStrings));
    batch = new ArrayList<>();
    batchBytes = 0;
    batchElements = 0;
    if (sent.size() >= BATCHES_AT_ONCE) {
      settle(sent.remove());
    }
  }

  private static List<Bytes> command(DumpedPart key, boolean replaces) {
    var head = key.head();
    var command = new ArrayList<Bytes>();
    if (key.content() instanceof DumpPayload.Content.Value value) {
      command.addAll(words("SET", head.name(), value.bytes()));
      command.addAll(head.expiresAtMillis() == 0 ? List.of() : words("PXAT", head.expiresAtMillis()));
      command.addAll(replaces ? List.of() : words("NX"));
    } else {
      command.addAll(words("RESTORE", head.name(), head.expiresAtMillis(), key.payload(), "ABSTTL"));
      command.addAll(replaces ? words("REPLACE") : List.of());
    }
    return command;
  }

  private void settle(Sent done) {
    var replies = ClusterAccess.await(done.replies).iterator();
    var existing = new ArrayList<KeyDigest>();
    for (var key : done.keys) {
      var reply = ClusterAccess.value(replies.next());
      if (reply.equals(RespValue.NIL) || Answers.isError(reply, "BUSYKEY")) {
        existing.add(KeyDigest.of(key));
      } else if (reply instanceof RespValue.Error error) {
        report.skip(key.head(), error.text());
      } else {
        counts.written.increment();
      }
    }
    compare(existing);
    if (SystemClock.nanos() - savedNanos > SAVE_NANOS) {
      save(done.place);
    }
  }

  private void compare(List<KeyDigest> existing) {
    KeyDigest.compare(existing, present, millis -> millis, (head, difference) -> {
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
      paced(() -> {
        large.add(part);
        if (part.isLast() || rules.yields.getAsBoolean()) {
          large.await();
        }
      });
      counts.written.add(part.isLast() ? 1 : 0);
      if (part.isLast()) {
        save(place);
      }
    } else if (compared != null) {
      compared.add(part);
      compare(part.isLast() ? List.of(compared) : List.of());
    }
    if (part.isLast()) {
      large = null;
      compared = null;
    }
  }
}
