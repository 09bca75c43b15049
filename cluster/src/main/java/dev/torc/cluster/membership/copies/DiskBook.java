package dev.torc.cluster.membership.copies;

import dev.torc.cluster.data.disk.Disk;
import dev.torc.cluster.data.disk.Disks;
import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.storage.DiskStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import java.util.List;

/**
 * Performs the {@link DiskStep}s of one process, on one thread. All steps that wait share one write. A number or a
 * newly acquired slot leaves the node only after that write. What peers report never changes the node's own disk.
 */
public final class DiskBook {
  private static final StoreAnswer UNSTORED = new StoreAnswer.Failed(StoreAnswer.Cause.DISK,
      "the known disks cannot be stored");
  private static final StoreAnswer IN_DOUBT = new StoreAnswer.Failed(StoreAnswer.Cause.BUSY,
      "no member has confirmed that the data directory is the latest");
  private static final long NEVER = -1;

  /** The data directory of the node. */
  public interface Store {
    /** Changes with each write to the database. Never negative. */
    long writes();

    /** Syncs the database. False if the disk fails. */
    boolean sync();

    /** Replaces {@link #known}. It is on disk when this returns true. */
    boolean write(KnownDisks known);

    KnownDisks known();

    boolean isInDoubt();
  }

  private final Store store;
  /** {@link Store#writes} before the last raise of this process, and before the last synced one. */
  private long raisedAt = NEVER;
  private long syncedAt = NEVER;

  public DiskBook(Store store) {
    this.store = store;
  }

  /** Returns one answer for each step. */
  public List<StoreAnswer> perform(List<DiskStep> steps, NodeId self, Ring ring, long wallMillis) {
    boolean isInDoubt = store.isInDoubt();
    long writes = store.writes();
    boolean syncs = !isInDoubt && writes != syncedAt && steps.contains(new DiskStep.Raise(true));
    boolean raises = syncs || !isInDoubt && writes != raisedAt && steps.contains(new DiskStep.Raise(false));
    var known = store.known();
    Disk own = known.of(self).latest();
    for (var step : steps) {
      if (step instanceof DiskStep.Witness witness) {
        known = known.merge(witness.told());
      } else if (step instanceof DiskStep.Acquire acquire) {
        known = known.merge(acquire.learned());
        own = own.acquiring(acquire.slots());
      }
    }
    var next = known.only(member -> ring.topology().map(it -> it.hasMember(member)).orElse(true))
        .with(self, Disks.of(raises ? own.raised(wallMillis, raisedAt == NEVER) : own));
    if (syncs && !store.sync() || !next.equals(store.known()) && !store.write(next)) {
      return steps.stream().map(step -> UNSTORED).toList();
    }
    raisedAt = raises ? writes : raisedAt;
    syncedAt = syncs ? writes : syncedAt;
    return steps.stream().map(step -> switch (step) {
      case DiskStep.Witness witness -> new StoreAnswer.Witnessed(next.only(witness.told().members()::containsKey));
      case DiskStep.Raise raise when isInDoubt -> IN_DOUBT;
      default -> new StoreAnswer.Witnessed(next.only(self::equals));
    }).toList();
  }
}
