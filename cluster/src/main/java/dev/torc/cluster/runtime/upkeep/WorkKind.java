package dev.torc.cluster.runtime.upkeep;

import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.TreeStep;

/** The kinds of background work among which the {@link Scheduler} divides the time of a shard. */
public enum WorkKind {
  /** The sweep of expired values and deleted elements. A write causes one unit. */
  EXPIRY(2),
  /** The removal of tombstones. A write causes two units. */
  REAPING(3),
  /** Hints, the merges of anti-entropy, and all steps of no other kind. A missed write causes two units. */
  REPAIR(3),
  /** Trees and leaves that are compared. Their pages are long, and hints must not time out behind them. */
  COMPARISON(0),
  /** Slots that are copied, or dropped after a move. */
  COPY(0),
  /** The reading of all records, for counts and trees. */
  READING(0);

  /** The units that each written record earns. That is one more than it causes, so a backlog shrinks. */
  final int unitsForWrite;

  WorkKind(int unitsForWrite) {
    this.unitsForWrite = unitsForWrite;
  }

  public static WorkKind of(StoreStep step) {
    return switch (EpochStep.within(step)) {
      case SlotStep any -> COPY;
      case ReapStep.Release any -> COPY;
      case ReapStep any -> REAPING;
      case StoreStep.Leftovers any -> REAPING;
      case TreeStep any -> COMPARISON;
      default -> REPAIR;
    };
  }
}
