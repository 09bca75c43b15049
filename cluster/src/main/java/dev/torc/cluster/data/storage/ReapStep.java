package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Past;
import dev.torc.cluster.data.version.StoredRecord;

/**
 * A step that removes what is not needed any more: a deleted key, or entries of a version vector.
 */
public sealed interface ReapStep extends StoreStep {
  @Override
  default boolean isBackground() { return true; }

  Key key();

  /** @param current the key's record */
  Applied apply(StoredRecord current, StepContext context);

  /**
   * Reads what is left of a key, and answers when that is on disk. The replicas drop the tombstone when all have
   * answered. If one of them then lost it in a power cut, it would have the old value again, and no other replica could
   * correct it.
   *
   * @param graceMillis how old the deletion must be by this replica's own clock; so one clock that is ahead removes
   *   nothing too early
   * @param watermark of this replica ({@link ReapAnswer.Reported}); a record that has changed after it is not gone
   */
  record Inspect(Key key, long graceMillis, long watermark) implements ReapStep {
    @Override
    public Applied apply(StoredRecord current, StepContext context) {
      boolean gone = isDeleted(current)
          && isComplete(key, context) && !isNeeded(key, current, context)
          && current.version().greatestHlc() < Hlc.atMillis(context.now().wallMillis() - graceMillis)
          && (current.isEmpty() || context.hasHeldSince(key, current, watermark));
      var left = gone ? current : StoredRecord.EMPTY;
      return new Applied(current,
          new ReapAnswer.Inspected(gone, left));
    }

    @Override
    public boolean isSynced() { return true; }
  }

  /**
   * Drops the key if it is still exactly this.
   *
   * @param record as all replicas hold it
   */
  record Reap(Key key, StoredRecord record) implements ReapStep {
    @Override
    public Applied apply(StoredRecord current, StepContext context) {
      boolean same = isComplete(key, context) && isDeleted(current)
          && !isNeeded(key, current, context)
          && current.equals(record)
          && !context.keepsAll();
      return same
          ? new Applied(StoredRecord.EMPTY, new ReapAnswer.Reaped(true))
          : new Applied(current, new ReapAnswer.Reaped(false));
    }
  }

  /**
   * Drops a key that this node no longer owns, if it is still exactly this. All owners have it on disk. For a node's
   * own store.
   */
  record Release(Key key, StoredRecord record) implements ReapStep {
    @Override
    public Applied apply(StoredRecord current, StepContext context) {
      if (!current.equals(record) || context.keepsAll()) {
        return new Applied(current, new ReapAnswer.Reaped(false));
      }
      context.retireActor(key.slot(), current.version());
      context.loans().retire(key.slot(), current.version());
      return new Applied(StoredRecord.EMPTY, new ReapAnswer.Reaped(true));
    }
  }

  /**
   * Asks what a replica has seen of a key up to an HLC. If all replicas give the same answer, none of them lacks a
   * write of that time, and {@link Settle} may shorten their version vectors.
   *
   * @param graceMillis how long ago the HLC must be by this replica's own clock
   */
  record Review(Key key, long hlc, long graceMillis) implements ReapStep {
    @Override
    public Applied apply(StoredRecord current, StepContext context) {
      boolean isSettled = hlc < Hlc.atMillis(context.now().wallMillis() - graceMillis)
          && isComplete(key, context) && !current.isEmpty();
      return new Applied(current,
          new ReapAnswer.Reviewed(isSettled, isSettled ? current.past(hlc) : Past.NOTHING));
    }

    @Override
    public boolean isSynced() { return true; }
  }

  /**
   * Raises the baseline of a key's version vector, if the replica has still seen exactly this up to there.
   *
   * @param past as all replicas have answered
   */
  record Settle(Key key, long hlc, Past past) implements ReapStep {
    @Override
    public Applied apply(StoredRecord current, StepContext context) {
      boolean isSame = isComplete(key, context) && !current.isEmpty() && current.past(hlc).equals(past);
      return new Applied(isSame ? current.withBaseline(hlc) : current, new ReapAnswer.Settled(isSame));
    }
  }

  /** Whether the replica has all that it acknowledged, and no migration could still bring a write. */
  private static boolean isComplete(Key key, StepContext context) {
    return context.wholeness(key.slot()).isWhole() && !context.hasFormerStates();
  }

  /**
   * Whether the record says which elements are deleted, and the store still has elements. They would come back without
   * it.
   */
  private static boolean isNeeded(Key key, StoredRecord current, StepContext context) {
    for (var sibling : current.siblings()) {
      if (sibling.content().collection() != CollectionState.NOTHING) {
        return context.hasElements(key);
      }
    }
    return false;
  }

  /** Whether all siblings are tombstones. An expired value counts as a value until the sweep has replaced it. */
  static boolean isDeleted(StoredRecord record) {
    return !record.hasValue();
  }

  /** Whether the replica holds only what can be removed one day. */
  static boolean isLeftover(StoredRecord record) {
    return !record.isEmpty() && isDeleted(record);
  }
}
