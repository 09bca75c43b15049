package dev.torc.engine.growth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.HintAnswer;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.SlotAnswer;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.TreeAnswer;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.TreeNodes;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.commands.program.Program;
import dev.torc.engine.ExpiredKeys;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/** What the background tasks of a node ask of its store. Each runs to its end, in the slices of a real node. */
final class Tasks {
  static final NodeId PEER = new NodeId(2);
  private static final int SLICE = 128;
  private static final int MAX_SLICES = 20_000;

  private final Bench bench;

  Tasks(Bench bench) {
    this.bench = bench;
  }

  /** The passes that must read each tombstone until it is reaped. */
  Map<String, Runnable> overAllRecords() {
    return Map.of("reading", this::read, "copy", this::copy, "comparison", this::compare,
        "scan of elements", () -> scan(StoreStep.ELEMENTS), "scan of keys", () -> scan(0));
  }

  Map<String, Runnable> overQueues() {
    return Map.of("expiry", this::sweep, "search for old tombstones", () -> leftovers(0), "delivery", this::hints,
        "count of hints", () -> bench.perform(new HintStep.CountKept()));
  }

  /** A batch deletes the expired collections and fields, as on a node. */
  void sweep() {
    var expired = new ExpiredKeys();
    untilDone(() -> {
      int entries = bench.call(store -> store.sweepExpired(SLICE, bench.now(), expired));
      for (var next = expired.nextOverdue(); next.isPresent(); next = expired.nextOverdue()) {
        do {
          bench.run(new Program.Find(next.get().key().bytes()), Bench.Way.COMMITTED);
        } while (bench.hasRest());
      }
      return entries > 0;
    });
  }

  void read() {
    bench.call(store -> {
      store.beginCheck();
      return store;
    });
    untilDone(() -> bench.call(store -> store.readOn(SLICE)));
  }

  List<Key> tombstones() {
    return leftovers(Hlc.atMillis(bench.now().wallMillis() + 1_000));
  }

  void reap() {
    for (var key : tombstones()) {
      var held = (StoreAnswer.Held) bench.perform(new StoreStep.Fetch(key, StoreStep.Fetch.NO_LIMIT));
      bench.perform(new ReapStep.Reap(key, held.record()));
    }
  }

  List<HintAnswer.Pending> hints() {
    var all = new ArrayList<HintAnswer.Pending>();
    var after = Optional.<Key>empty();
    do {
      var page = (HintAnswer.Listed) bench.perform(new HintStep.ListKept(PEER, after, SLICE));
      all.addAll(page.hints());
      after = page.reached().map(HintAnswer.Reached::key);
    } while (after.isPresent());
    return all;
  }

  private List<Key> leftovers(long beforeHlc) {
    var keys = new ArrayList<Key>();
    pages(ScanPoint.START, from -> {
      var page = (StoreAnswer.Page) bench.perform(new StoreStep.Leftovers(SlotRange.ALL, from, beforeHlc, SLICE));
      keys.addAll(page.keys());
      return page.next();
    });
    return keys;
  }

  private void scan(int database) {
    pages(ScanPoint.START,
        from -> ((StoreAnswer.Page) bench.perform(new StoreStep.Scan(database, SlotRange.ALL, from, SLICE))).next());
  }

  private void copy() {
    pages(ScanPoint.START, from -> ((SlotAnswer.Records) bench
        .perform(new SlotStep.Records(SlotRange.ALL.getFirst(), from, Integer.MAX_VALUE))).next());
  }

  private void compare() {
    var scope = new TreeStep.Scope(PEER, 0, bench.database().slots().forest().partition(), 0);
    for (var name : List.of("h", "l", "q")) {
      int leaf = TreeNodes.leaf(Key.of(Bytes.of(name)));
      pages(TreeNodes.from(leaf),
          from -> ((TreeAnswer.Digested) bench.perform(new TreeStep.Digests(scope, leaf, from))).next());
    }
  }

  private static void pages(ScanPoint first, UnaryOperator<ScanPoint> page) {
    for (var from = first; !from.isEnd();) {
      var next = page.apply(from);
      assertThat(next).isGreaterThan(from);
      from = next;
    }
  }

  private static void untilDone(BooleanSupplier slice) {
    for (int slices = 0; slice.getAsBoolean(); slices++) {
      assertThat(slices).as("the slices of work without clients").isLessThan(MAX_SLICES);
    }
  }
}
