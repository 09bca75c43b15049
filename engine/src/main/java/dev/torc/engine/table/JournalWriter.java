package dev.torc.engine.table;

import dev.torc.cluster.data.key.Slot;
import dev.torc.engine.config.EngineConfig;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Writes the records of one shard: to their table, or to the {@link Journal}. A commit adds its records, calls
 * {@link #write}, then {@link #onWritten} if the batch was written, and always {@link #end}. Readers see a change of a
 * page only after the commit.
 *
 * <p>
 * A page is written back when it is full, or when one of its keys is written to the table. If the journal is too long,
 * the pages with records of its oldest entry are written back too.
 */
public final class JournalWriter {
  private static final int LARGEST_PAGE_BYTES = 2 << 10;
  /** The pages take at most this part of the memory for hot records, in addition to it. */
  private static final int PART_OF_HOT_RECORDS = 2;
  /** With fewer records on a page, a write back would cost as much as their insertions. */
  private static final int LEAST_ON_PAGE = 4;
  /** The memory of an {@link Entry} counts as well. */
  private static final int ENTRY_BYTES = 1 << 10;

  private record Item(int slot, byte[] key, byte[] record) {}

  /** @param slots whose pages were empty before this entry */
  private record Entry(byte[] key, long bytes, int[] slots) {}

  private final Tables tables;
  private final Journal journal;
  private final int pageBytes;
  private final long mostBytes;
  /** The entries of this shard in the table, the oldest first. */
  private final ArrayDeque<Entry> entries = new ArrayDeque<>();
  /** For each slot, the key of the first entry that its page needs; null if the page is empty. */
  private final byte[][] needed = new byte[Slot.COUNT][];
  /** For each slot, the bytes on its page after the present commit, at most. To ask the page takes longer. */
  private final int[] filled = new int[Slot.COUNT];
  private long bytes;

  // The present commit.
  private final List<Item> items = new ArrayList<>();
  private final BitSet leaving = new BitSet();
  private final ByteWriter out = new ByteWriter(0);
  private byte[] written;
  private int deleted;

  /** @param tables whose journal is empty for this shard */
  public JournalWriter(Tables tables, EngineConfig config) {
    this.tables = tables;
    this.journal = tables.journal();
    this.pageBytes = (int) Math.min(LARGEST_PAGE_BYTES, config.hotRecordsBytes() / PART_OF_HOT_RECORDS / Slot.COUNT);
    this.mostBytes = config.memtableBytes() / config.shards();
  }

  /** Whether a value of this size may be on a page. */
  public boolean isSmall(long valueBytes) {
    return valueBytes < pageBytes / LEAST_ON_PAGE;
  }

  /**
   * Each key comes at most once in a commit.
   *
   * @param record null deletes it
   * @param mayWait whether the table has the key, and may keep its present record for some time
   */
  public void add(WriteBatch batch, byte[] key, byte[] record, boolean mayWait) throws RocksDBException {
    int slot = DiskKey.slot(key, 0);
    if (mayWait && record != null && isSmall(key.length + record.length)) {
      items.add(new Item(slot, key, record));
      int bytesOfItem = key.length + record.length;
      filled[slot] += filled[slot] + bytesOfItem > pageBytes ? growth(slot, key, record) : bytesOfItem;
      if (filled[slot] > pageBytes) {
        writeBack(slot, batch);
      }
      return;
    }
    if (needed[slot] != null && journal.page(slot).contains(key)) {
      writeBack(slot, batch);
    }
    if (record == null) {
      tables.delete(batch, Table.RECORDS, key);
    } else {
      tables.put(batch, Table.RECORDS, key, record);
    }
  }

  /** Adds the entry of this commit to the batch. */
  public void write(WriteBatch batch) throws RocksDBException {
    if (items.isEmpty() && leaving.isEmpty()) {
      return;
    }
    shorten(batch);
    out.clear();
    out.varint(leaving.cardinality());
    for (int slot = leaving.nextSetBit(0); slot >= 0; slot = leaving.nextSetBit(slot + 1)) {
      out.varint(slot);
    }
    for (var item : items) {
      if (leaving.get(item.slot)) {
        tables.put(batch, Table.RECORDS, item.key, item.record);
      } else {
        out.bytes(Bytes.of(item.key)).bytes(Bytes.of(item.record));
      }
    }
    written = journal.next();
    tables.put(batch, Table.JOURNAL, written, out.toArray());
  }

  public void onWritten() {
    if (written == null) {
      return;
    }
    for (int slot = leaving.nextSetBit(0); slot >= 0; slot = leaving.nextSetBit(slot + 1)) {
      journal.onWrittenBack(slot);
      needed[slot] = null;
      filled[slot] = 0;
    }
    var begun = new int[items.size()];
    int count = 0;
    for (var item : items) {
      if (!leaving.get(item.slot)) {
        journal.page(item.slot, pageBytes).put(item.key, item.record);
        if (needed[item.slot] == null) {
          needed[item.slot] = written;
          begun[count++] = item.slot;
        }
      }
    }
    for (; deleted > 0; deleted--) {
      bytes -= entries.removeFirst().bytes;
    }
    entries.add(new Entry(written, Math.max(ENTRY_BYTES, out.size()), Arrays.copyOf(begun, count)));
    bytes += entries.getLast().bytes;
  }

  /** Ends the commit. Without {@link #onWritten}, no page changes. */
  public void end() {
    for (var item : items) {
      var page = journal.page(item.slot);
      filled[item.slot] = page == null ? 0 : page.used();
    }
    items.clear();
    leaving.clear();
    written = null;
    deleted = 0;
  }

  private int growth(int slot, byte[] key, byte[] record) {
    return journal.page(slot, pageBytes).growth(key, record);
  }

  /** Earlier records of the page come before those of this commit in the batch. */
  private void writeBack(int slot, WriteBatch batch) throws RocksDBException {
    if (!leaving.get(slot)) {
      leaving.set(slot);
      journal.writeBack(slot, batch);
    }
  }

  /**
   * Deletes the oldest entries while the journal is too long. A commit writes back one page more than it can begin. So
   * the journal stays limited, and no commit has much more work than the others.
   */
  private void shorten(WriteBatch batch) throws RocksDBException {
    long left = bytes;
    int pages = items.size() + 1;
    for (var entry : entries) {
      if (left <= mostBytes) {
        return;
      }
      for (int slot : entry.slots) {
        if (needed[slot] == entry.key && !leaving.get(slot)) {
          if (pages-- == 0) {
            return;
          }
          writeBack(slot, batch);
        }
      }
      tables.delete(batch, Table.JOURNAL, entry.key);
      left -= entry.bytes;
      deleted++;
    }
  }
}
