package dev.torc.engine.database;

import dev.torc.cluster.commit.ledger.LedgerRows;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.engine.table.TornRange;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.MalformedException;
import java.util.Optional;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the rows of a ledger into the current database, before its ledger is loaded. An open vote may hold an
 * acknowledged write that no record has yet. A copy may be repeated.
 */
public final class SalvagedVotes {
  private static final Logger LOG = LoggerFactory.getLogger(SalvagedVotes.class);

  private static final int AT_ONCE = 1_000;

  private SalvagedVotes() {}

  /**
   * Copies each readable row. Returns whether the database has lost none that was synced. The votes of an older copy
   * are not copied, because the other voters may have forgotten their outcomes.
   */
  static boolean copy(AsideDatabase from, Tables into) throws RocksDBException {
    var slots = from.current().orElse(SlotSet.ALL);
    if (slots.isEmpty()) {
      return false;
    }
    for (var view : AsideDatabase.View.values()) {
      var tables = from.tables(view, Table.LEDGER);
      if (tables.isPresent() && copy(tables.get(), into, slots)) {
        var behind = from.hasLogBehind() ? from.tables(AsideDatabase.View.REBUILT, Table.LEDGER) : tables;
        if (behind.isPresent() && !behind.equals(tables)) {
          copy(behind.get(), into, slots);
        }
        if (view == AsideDatabase.View.CERTAIN) {
          return true;
        }
        break;
      }
    }
    LOG.warn("{} may have lost votes on ordered commands. Its readable votes are kept", from.place());
    return false;
  }

  /** Returns whether all rows could be read. They are on disk then. */
  public static boolean copy(Tables from, Tables into) throws RocksDBException {
    return copy(from, into, SlotSet.ALL);
  }

  private static boolean copy(Tables from, Tables into, SlotSet slots) throws RocksDBException {
    if (!from.has(Table.LEDGER)) {
      return true;
    }
    var rows = TornRange.ofLedger();
    while (!rows.isDone()) {
      try (var batch = new WriteBatch()) {
        for (var row : rows.read(from, AT_ONCE)) {
          try {
            var held = Optional.ofNullable(into.ledger(row.key())).map(Bytes::of);
            var name = Bytes.of(row.key());
            var found = LedgerRows.within(slots, name, Bytes.of(row.value()));
            into.put(batch, Table.LEDGER, row.key(), LedgerRows.merge(name, held, found).array());
          } catch (MalformedException damaged) {
            rows.onTorn();
          }
        }
        into.writeSynced(batch);
      }
    }
    return !rows.isTorn();
  }
}
