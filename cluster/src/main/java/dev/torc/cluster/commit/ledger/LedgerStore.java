package dev.torc.cluster.commit.ledger;

import dev.torc.cluster.data.disk.Disk;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.Optional;

/** What a {@link Ledger} needs of its node: the records, and a table of rows in the same log as these. */
public interface LedgerStore {

  /** @param value empty to delete the row */
  record Row(Bytes name, Optional<Bytes> value) {}

  /** Performs {@link StoreStep.Look} and {@link StoreStep.Commit} steps, each atomically and in this order. */
  List<StoreAnswer> perform(List<StoreStep> steps);

  /** Passes the tasks to the shards of their keys. They may finish in any order, also within this call. */
  void begin(List<RecordTask> tasks);

  /** Takes a task that has finished; null if there is none. */
  RecordTask.Done nextDone();

  /**
   * Writes all rows or none, without a sync. Returns why it has failed. After {@link StoreAnswer.Cause#DISK}, no later
   * start finds the rows.
   */
  Optional<StoreAnswer.Failed> write(List<Row> rows);

  /** Empty if the row does not exist or cannot be read. */
  Optional<Bytes> read(Bytes name);

  /** Why the disk takes no writes of this kind. */
  Optional<String> refusal(boolean storesValue);

  /** Whether the disk can store records of this size above its reserve. */
  default boolean hasRoom(long bytes) {
    return true;
  }

  /** From now on, the store refuses values that would leave no room for records of this size. */
  default void keepRoom(long bytes) {}

  /** The ring by which the store refuses steps of earlier epochs. */
  Ring ring();

  NodeId self();

  /** While its entries take more memory, the ledger votes for no further batch. */
  long budgetBytes();

  Wholeness wholeness(int slot);

  /** As {@link dev.torc.cluster.data.storage.slot.SlotStates#awaitsSalvage}. */
  default boolean awaitsSalvage(int slot) {
    return false;
  }
  /** The disk on which the node runs. */
  Disk disk();

  /** Whether the rows may be those of an older copy of the disk. */
  boolean isInDoubt();

  /** Whether a backup forbids votes. Otherwise one copy could show a batch, and another copy lack a part of it. */
  boolean holdsVotes();
}
