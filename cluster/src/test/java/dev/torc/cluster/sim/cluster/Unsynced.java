package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.commit.ledger.LedgerStore;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.ChangeRow;
import dev.torc.cluster.data.storage.Hint;
import dev.torc.cluster.data.storage.MemoryHints;
import dev.torc.cluster.data.version.StoredRecord;
import java.util.BitSet;

/** A write that the disk accepted but may still lose: a record, a row of the ledger or of changes, or a hint. */
sealed interface Unsynced {

  record OfRecord(Key key, StoredRecord record, BitSet seen) implements Unsynced {}

  record OfRow(LedgerStore.Row row) implements Unsynced {}

  record OfChanges(ChangeRow row) implements Unsynced {}

  record OfHint(Key key, MemoryHints.Id id, Hint hint) implements Unsynced {}
}
