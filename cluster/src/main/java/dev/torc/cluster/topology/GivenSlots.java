package dev.torc.cluster.topology;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.key.Slot;
import dev.torc.cluster.ring.Topology;
import dev.torc.cluster.storage.slot.Strays;
import dev.torc.cluster.storage.slot.Trees;
import dev.torc.cluster.upkeep.BackgroundTask;
import dev.torc.cluster.upkeep.Pace;
import dev.torc.cluster.upkeep.TaskContext;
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
  /** More slots would drop their records at the same moment, and requests would wait for that. */
  private static final int BEGUN_IN_A_TICK = 4;
  private static final long LOOK_MILLIS = 1_000;
  /** While slots are open, further ones are looked for after this time. Each look visits all slots. */
  private static final long SOON_MILLIS = 200;

  private final Trees trees;
  private final ToIntFunction<Key> replicasOf;
  private final Pace pace;
  private final List<Release> open = new ArrayList<>();
  /** For each N, the slot at which the present look continues. */
  private final TreeMap<Integer, Integer> cursors = new TreeMap<>();
  private long nextLookMillis;

  /** @param replicasOf N of a key by the policy of its prefix; 0: the ring's */
  public GivenSlots(Trees trees, ToIntFunction<Key> replicasOf, long maxBytesPerSecond) {
    this.trees = trees;
    this.replicasOf = replicasOf;
    this.pace = new Pace(maxBytesPerSecond);
  }

  /** A release asks the owners of its slot. If there are others now, it ends, and its answers are ignored. */
  @Override
  public void onRing(TaskContext context) {
    open.removeIf(release -> {
      boolean isOutdated = release.isOutdated(context.ring());
      if (isOutdated) {
        release.giveUp();
      }
      return isOutdated;
    });
    context.ring().topology().ifPresent(it -> pace.limitTo(it.terms().maxBytesPerSecond()));
    nextLookMillis = 0;
  }

  @Override
  public void onTick(TaskContext context) {
    long now = context.now().steadyMillis();
    List.copyOf(open).forEach(release -> release.onTick(context));
    if (context.ring().epoch() == Topology.FIRST_EPOCH || !trees.isComplete() || now < nextLookMillis) {
      return;
    }
    int begun = 0;
    for (int replicas : trees.inUse()) {
      int from = cursors.getOrDefault(replicas, 0);
      for (int slot = next(from, replicas, context); slot >= 0; slot = next(slot + 1, replicas, context)) {
        if (begun == BEGUN_IN_A_TICK || open.size() >= AT_ONCE || !pace.mayAsk(now)) {
          cursors.put(replicas, slot);
          return;
        }
        begun += begin(slot, replicas, context) ? 1 : 0;
      }
      cursors.put(replicas, Slot.COUNT);
    }
    cursors.clear();
    nextLookMillis = now + (open.isEmpty() ? LOOK_MILLIS : SOON_MILLIS);
  }

  private int next(int from, int replicas, TaskContext context) {
    return Strays.next(from, replicas, context.ring(), context.self(), trees);
  }

  /** Returns false if the slot is open already, or if one of its owners is down. */
  private boolean begin(int slot, int replicas, TaskContext context) {
    if (open.stream().anyMatch(release -> release.isOf(slot, replicas))) {
      return false;
    }
    var release = new Release(slot, replicas, trees, replicasOf, pace, open::remove);
    open.add(release);
    release.begin(context);
    return open.contains(release);
  }
}
