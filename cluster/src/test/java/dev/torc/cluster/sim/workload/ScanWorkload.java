package dev.torc.cluster.sim.workload;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.history.WriteNumbers;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** Scans, and the keys that they must find. These keys are written now and then, and never deleted. */
public final class ScanWorkload {
  private static final int KEYS = 5;
  private static final int MOST_TRIES = 12;

  private final SimCluster cluster;
  private final List<Key> keys = new ArrayList<>();
  private final List<SlotRange> ranges = new ArrayList<>();
  /** The keys that exist, each with the number of its first acknowledged write. */
  private final TreeMap<Key, Integer> there = new TreeMap<>();

  public ScanWorkload(SimCluster cluster) {
    this.cluster = cluster;
    for (int i = 0; i < KEYS; i++) {
      keys.add(Key.of(i % 2, Bytes.of("there" + i)));
    }
    keys.sort(null);
    for (var key : keys) {
      int from = Math.max(key.slot() - 20, ranges.isEmpty() ? 0 : ranges.getLast().to() + 1);
      ranges.add(new SlotRange(from, Math.min(key.slot() + 20, Slot.COUNT - 1)));
    }
  }

  public List<Key> keys() {
    return keys;
  }

  public List<SlotRange> ranges() {
    return ranges;
  }

  void refresh(RandomStream random, int node, Runnable then) {
    long number = cluster.clients().nextWrite();
    var key = random.oneOf(keys);
    var content = Content.of(WriteNumbers.value(number, 0));
    var write = Asked.write(key, content, Level.QUORUM);
    cluster.clients().ask(node, write, number, false, outcome -> {
      if (outcome instanceof Outcome.Written written) {
        there.putIfAbsent(key, cluster.oracle().of(key).number(written.dot()));
      }
      then.run();
    });
  }

  void scan(int node, Runnable then) {
    page(node, new TreeSet<>(there.keySet()), ScanPoint.START, 0, then);
  }

  private void page(int node, TreeSet<Key> missing, ScanPoint from, int tries, Runnable then) {
    if (tries == MOST_TRIES || !cluster.node(node).isUp()) {
      then.run();
      return;
    }
    cluster.clients().ask(node, new Request.Scan(StoreStep.EVERY_DATABASE, ranges, from, 2,
        Optional.empty(), Level.QUORUM), -1, false, outcome -> {
          if (outcome instanceof Outcome.Listed listed) {
            listed.keys().forEach(key -> missing.remove(key));
            if (listed.next().isEnd()) {
              checkNothingIs(missing);
              then.run();
            } else {
              page(node, missing, ScanPoint.ofCursor(listed.next().cursor()), tries + 1, then);
            }
          } else {
            page(node, missing, from, tries + 1, then);
          }
        });
  }

  private void checkNothingIs(TreeSet<Key> missing) {
    for (var key : missing) {
      boolean excused = cluster.clients().oracle().lost(key).get(there.get(key));
      cluster.violations().check(excused, Invariant.SCANS_FIND_ALL, () -> "missed " + key.bytes());
    }
  }
}
