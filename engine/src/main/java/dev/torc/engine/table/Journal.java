package dev.torc.engine.table;

import dev.torc.cluster.data.key.Slot;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;

/**
 * Overwrites of small records that are not in {@link Table#RECORDS} yet. Most of the cost of such a write is its
 * insertion into RocksDB's memtable. So a commit writes all of them as one entry of {@link Table#JOURNAL}, which is as
 * durable as any other write. The records stay in memory, on a {@link JournalPage} for each slot. Later a
 * {@link JournalWriter} <em>writes a page back</em>: each key is inserted once, however often it was overwritten.
 *
 * <p>
 * Three rules keep readers correct:
 * <ol>
 * <li>The journal holds only keys that the table has too. So an iterator finds every key, and only asks for a later
 * record.
 * <li>A key that is on a page is written to the table only together with that page.
 * <li>The batch that writes a page back names its slot in the journal. That cancels the slot's earlier records there.
 * </ol>
 *
 * <pre>
 * entry = number (8) to count { slot } … { key, length first; record, length first } …
 * </pre>
 */
public final class Journal {
  private final Tables tables;
  private final AtomicReferenceArray<JournalPage> pages = new AtomicReferenceArray<>(Slot.COUNT);
  private final AtomicLong numbers = new AtomicLong();
  private final AtomicLong writtenBack = new AtomicLong();

  Journal(Tables tables) {
    this.tables = tables;
  }

  /** The values of one iterator, with the later records of the journal in their place. */
  public final class Values {
    private final boolean areRecords;
    private final long writtenBackBefore = writtenBack.get();

    private Values(Table table) {
      areRecords = table == Table.RECORDS;
    }

    /**
     * An iterator does not see what is written back after its creation. Then the record is read again.
     *
     * @param key at which the iterator is
     */
    public byte[] of(byte[] key, TableCursor iterator) throws RocksDBException {
      var page = areRecords ? pages.get(DiskKey.slot(key, 0)) : null;
      var later = page == null ? null : page.find(key);
      if (later == null && page != null && page.wasWrittenBackAfter(writtenBackBefore)) {
        later = tables.record(key);
      }
      return later == null ? iterator.value() : later;
    }
  }

  /** Must be called before the iterator is created. */
  public Values values(Table table) {
    return new Values(table);
  }

  /** Null if the table has the latest record of the key. */
  byte[] find(byte[] key) {
    var page = pages.get(DiskKey.slot(key, 0));
    return page == null ? null : page.find(key);
  }

  /** Null if the slot never had one. */
  JournalPage page(int slot) {
    return pages.get(slot);
  }

  /** @param bytes of a new page */
  JournalPage page(int slot, int bytes) {
    if (pages.get(slot) == null) {
      pages.set(slot, new JournalPage(bytes));
    }
    return pages.get(slot);
  }

  /** The key of the next entry. */
  byte[] next() {
    return new ByteWriter(Long.BYTES).i64(numbers.getAndIncrement()).toArray();
  }

  /** Adds the records of the slot's page to the batch. */
  void writeBack(int slot, WriteBatch batch) throws RocksDBException {
    var page = pages.get(slot);
    if (page != null) {
      page.forEach((key, record) -> tables.put(batch, Table.RECORDS, key, record));
    }
  }

  /** The table has the records of the slot's page. */
  void onWrittenBack(int slot) {
    var page = pages.get(slot);
    if (page != null) {
      page.onWrittenBack(writtenBack.incrementAndGet());
    }
  }

  /**
   * Reads the entries that an earlier process has left. Called once, before any record is read.
   *
   * @throws RocksDBException if an entry cannot be read. The records before it are there
   */
  public void load() throws RocksDBException {
    if (!tables.has(Table.JOURNAL)) {
      return;
    }
    try (var entries = tables.iterate(Table.JOURNAL)) {
      for (entries.seekToFirst(); entries.isValid(); entries.next()) {
        replay(new ByteReader(entries.value()));
      }
    } catch (MalformedException damaged) {
      var why = "an entry of the journal is damaged: " + damaged.getMessage();
      throw new RocksDBException(why, new Status(Status.Code.Corruption, Status.SubCode.None, why));
    }
  }

  private void replay(ByteReader entry) {
    for (int left = entry.count(1); left > 0; left--) {
      onWrittenBack(entry.intVarint() % Slot.COUNT);
    }
    while (entry.remaining() > 0) {
      var key = entry.bytes().array();
      var record = entry.bytes().array();
      if (key.length < Long.BYTES || key.length + record.length > JournalPage.MOST_BYTES) {
        throw new MalformedException("a key of " + key.length + " bytes with a record of " + record.length);
      }
      page(DiskKey.slot(key, 0), 0).put(key, record);
    }
  }

  /** Writes all pages back, and deletes all entries. No other thread may use the tables meanwhile. */
  public void empty() throws RocksDBException {
    if (!tables.has(Table.JOURNAL)) {
      return;
    }
    try (var batch = new WriteBatch(); var entries = tables.iterate(Table.JOURNAL)) {
      for (int slot = 0; slot < Slot.COUNT; slot++) {
        writeBack(slot, batch);
      }
      for (entries.seekToFirst(); entries.isValid(); entries.next()) {
        tables.delete(batch, Table.JOURNAL, entries.key());
      }
      tables.writeSynced(batch);
    }
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      pages.set(slot, null);
    }
  }
}
