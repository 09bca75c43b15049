package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.Strays;
import dev.torc.cluster.data.storage.slot.Trees;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.runtime.upkeep.BackgroundTask;
import dev.torc.cluster.runtime.upkeep.ByteRate;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/**
 * Removes the records of slots that this node has given away. A record may be the only copy of a write at a low level.
 * So it is dropped only when all owners have it on disk ({@link Release}).
 */
public final class GivenSlots implements BackgroundTask {
  /** A release mostly waits for the disks of the new owners, and they sync once for many releases. */
  private static final int AT_ONCE = 64;
  /** The size of a page is known only when it is read, and one record may have megabytes. */
  private static final int MAX_READING = 4;
  /** No further page is read while those in memory have so many records, or so many bytes. */
  private static final int MAX_RECORDS = 2_048;
  private static final long MAX_BYTES = Outlines.PIECE_BYTES;
  private static final long LOOK_MILLIS = 1_000;
  /** While slots are open, further ones are looked for after this time. Each look visits all slots. */
  private static final long SOON_MILLIS = 200;

  private final Trees trees;
  private final ToIntFunction<Key> replicasOf;
  private final ByteRate rate;
  private final StepWindow window = new StepWindow();
  private final List<Release> open = new ArrayList<>();
  /** For each N, the slot at which the present look continues. */
  private final TreeMap<Integer, Integer> cursors = new TreeMap<>();
  private long nextLookMillis;

  /** @param replicasOf N of a key by the policy of its prefix; 0: the ring's */
  public GivenSlots(Trees trees, ToIntFunction<Key> replicasOf, long maxBytesPerSecond) {
    this.trees = trees;
    this.replicasOf = replicasOf;
    this.rate = new ByteRate(maxBytesPerSecond);
  }

  /** A release asks the owners of its slots. If there are others now, it ends, and its answers are ignored. */
  @Override
  public void onRing(TaskContext context) {
    open.removeIf(release -> {
      boolean isOutdated = release.isOutdated(context.ring());
      if (isOutdated) {
        release.end();
      }
      return isOutdated;
    });
    context.ring().topology().ifPresent(it -> rate.limitTo(it.terms().maxBytesPerSecond()));
    nextLookMillis = 0;
  }

  @Override
  public void onTick(TaskContext context) {
    long now = context.now().steadyMillis();
    readPages(context);
    if (context.ring().epoch() == Topology.FIRST_EPOCH || !trees.isComplete() || now < nextLookMillis) {
      return;
    }
    for (int replicas : trees.inUse()) {
      int from = cursors.getOrDefault(replicas, 0);
      for (int slot = next(from, replicas, context), last; slot >= 0; slot = next(last + 1, replicas, context)) {
        var owners = context.ring().preferenceList(slot, replicas).nodes();
        if (open.size() >= context.atOnce(AT_ONCE, owners) || !rate.hasRoom(now)) {
          cursors.put(replicas, slot);
          return;
        }
        last = isOpen(slot, replicas) ? slot : begin(slot, replicas, context);
      }
      cursors.put(replicas, Slot.COUNT);
    }
    cursors.clear();
    nextLookMillis = now + (open.isEmpty() ? LOOK_MILLIS : SOON_MILLIS);
  }

  private int next(int from, int replicas, TaskContext context) {
    return Strays.next(from, replicas, context.ring(), context.self(), trees);
  }

  private boolean isOpen(int slot, int replicas) {
    return open.stream().anyMatch(release -> release.covers(slot, replicas));
  }

  /** Returns the last slot of the release. It has as many slots with the same owners as one comparison can show. */
  private int begin(int first, int replicas, TaskContext context) {
    int end = Math.min(first + TreeStep.Compare.MAX_SLOTS, context.ring().endOfRun(first));
    int last = first;
    for (int slot = first; slot >= 0 && slot < end && !isOpen(slot, replicas);) {
      last = slot;
      slot = slot + 1 < end ? trees.nextSlot(replicas, slot + 1) : -1;
    }
    var release = new Release(new SlotRange(first, last), replicas, trees, replicasOf, rate, window, this::readPages);
    if (release.begin(context)) {
      open.add(release);
    }
    return last;
  }

  private void readPages(TaskContext context) {
    open.removeIf(Release::isOver);
    int reading = 0;
    int records = 0;
    long bytes = 0;
    for (var release : open) {
      reading += release.isReading() ? 1 : 0;
      records += release.heldRecords();
      bytes += release.heldBytes();
    }
    for (int i = 0; i < open.size() && reading < MAX_READING && records < MAX_RECORDS && bytes < MAX_BYTES; i++) {
      if (open.get(i).awaitsPage() && rate.hasRoom(context.now().steadyMillis())) {
        open.get(i).readPage(context);
        reading++;
      }
    }
  }
}
