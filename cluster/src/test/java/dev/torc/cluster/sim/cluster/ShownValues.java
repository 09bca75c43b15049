package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.sim.kernel.Invariant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks what a plain GET shows: the latest value. For this, all clients together use one register. If write A was
 * acknowledged before write B began, a read that begins after the acknowledgement of B must not show A.
 *
 * <p>
 * Version vectors cannot check this, because replicas may hold A and B as siblings.
 */
final class ShownValues {
  /**
   * An acknowledged write.
   *
   * @param begun the place of its start in the order of all events
   * @param ended the place of its acknowledgement
   * @param holders how many replicas held it then
   * @param overwrites false if it has a context, and so stays beside the writes that the context lacks
   */
  private record Done(int number, long begun, long ended, int holders, boolean overwrites) {}

  private final SimCluster cluster;
  private final TreeMap<Key, List<Done>> writes = new TreeMap<>();
  private long events;

  ShownValues(SimCluster cluster) {
    this.cluster = cluster;
  }

  /** The place of the next event in the order of all events. */
  long next() {
    return ++events;
  }

  void onAcknowledged(Key key, int number, long begun, int holders, boolean overwrites) {
    writes.computeIfAbsent(key, unknown -> new ArrayList<>()).add(new Done(number, begun, next(), holders, overwrites));
  }

  /**
   * @param begun the place of the read's start in the order of all events
   * @param replicas how many replicas the read needed
   * @param lost the writes that the read need not find
   */
  void onRead(Key key, StoredRecord found, long begun, int replicas, BitSet lost) {
    var history = cluster.oracle().of(key);
    var shown = found.latest().map(sibling -> history.number(sibling.dot())).flatMap(number -> of(key, number));
    if (shown.isEmpty() || lost.get(shown.get().number)) {
      return;
    }
    for (var later : writes.get(key)) {
      boolean isHidden = later.overwrites && shown.get().ended < later.begun && later.ended < begun
          && meet(shown.get().holders, later.holders) && meet(later.holders, replicas) && !lost.get(later.number);
      cluster.violations().check(!isHidden, Invariant.LATER_WRITE_IS_SHOWN, () -> "a read of " + key.bytes() + " shows "
          + history.dot(shown.get().number) + ", and " + history.dot(later.number) + " was written after it");
    }
  }

  private boolean meet(int some, int others) {
    return some + others > cluster.config().replicas();
  }

  private Optional<Done> of(Key key, int number) {
    return writes.getOrDefault(key, List.of()).stream().filter(done -> done.number == number).findFirst();
  }
}
