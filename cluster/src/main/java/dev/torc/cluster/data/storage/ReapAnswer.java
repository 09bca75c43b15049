package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.version.Past;
import dev.torc.cluster.data.version.StoredRecord;

/** The answers to a {@link ReapStep}. */
public sealed interface ReapAnswer extends StoreAnswer {
  /**
   * What is left of a key.
   *
   * @param isGone whether the record has had no value for long enough
   * @param record the tombstones, if it is gone; otherwise empty
   */
  record Inspected(boolean isGone, StoredRecord record) implements ReapAnswer {}

  /** @param isReaped false if the key had changed; then it stays */
  record Reaped(boolean isReaped) implements ReapAnswer {}

  /** @param isSettled whether the replica lacks nothing that it acknowledged; otherwise it tells nothing */
  record Reviewed(boolean isSettled, Past past) implements ReapAnswer {}

  /** @param isDone false if the replica has seen something else by now */
  record Settled(boolean isDone) implements ReapAnswer {}

  /**
   * The answer to {@link HintStep.Report}.
   *
   * @param epoch of the ring by which the store refuses hints of other nodes' slots; {@link #NO_EPOCH} if it does not,
   *   or if it has hints that the tally does not name
   * @param watermark stands for the tombstones that the store holds now; {@link #NO_WATERMARK} during a migration
   */
  record Reported(HintAnswer.Tally tally, long epoch, long watermark) implements ReapAnswer {
    public static final long NO_EPOCH = 0;
    public static final long NO_WATERMARK = 0;
  }
}
