package dev.torc.cluster.topology;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.key.Slot;
import dev.torc.cluster.ring.Topology;
import dev.torc.cluster.storage.slot.Strays;
import dev.torc.cluster.storage.slot.Trees;
import dev.torc.cluster.upkeep.BackgroundTask;
import dev.torc.cluster.upkeep.ByteRate;
import dev.torc.cluster.upkeep.TaskContext;
import dev.torc.cluster.version.Outlines;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/**
 * Removes the records of slots that this node has given away. A record may be the only copy of a write at a low level.
 * So it is dropped only when all owners have it on disk ({@link Release}).
 */
public final class GivenSlots implements BackgroundTask {
  /** A slot mostly waits for the disks of its new owners, and they sync once for many slots. */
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

  /** A release asks the owners of its slot. If there are others now, it ends, and its answers are ignored. */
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
      for (int slot = next(from, replicas, context); slot >= 0; slot = next(slot + 1, replicas, context)) {
        if (open.size() >= AT_ONCE || !rate.hasRoom(now)) {
          cursors.put(replicas, slot);
          return;
        }
        begin(slot, replicas, context);
      }
      cursors.put(replicas, Slot.COUNT);
    }
    cursors.clear();
    nextLookMillis = now + (open.isEmpty() ? LOOK_MILLIS : SOON_MILLIS);
  }

  private int next(int from, int replicas, TaskContext context) {
    return Strays.next(from, replicas, context.ring(), context.self(), trees);
  }

  private void begin(int slot, int replicas, TaskContext context) {
    if (open.stream().noneMatch(release -> release.isOf(slot, replicas))) {
      var release = new Release(slot, replicas, trees, replicasOf, rate, this::readPages);
      if (release.begin(context)) {
        open.add(release);
      }
    }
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
