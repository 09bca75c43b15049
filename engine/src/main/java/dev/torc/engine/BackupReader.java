package dev.torc.engine;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.wire.HintCodec;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.cluster.repair.migration.FormerState;
import dev.torc.cluster.restore.KeyCopies;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.files.NativeLibrary;
import dev.torc.engine.slot.SlotBook;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.HintKey;
import dev.torc.engine.table.HintOwners;
import dev.torc.engine.table.Journal;
import dev.torc.engine.table.MetaKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.TableCursor;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.binary.MalformedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.rocksdb.RocksDBException;

/**
 * The databases of several nodes, as a backup has them. They are read together, in the order of the keys, so the memory
 * that this takes does not depend on their size.
 */
public final class BackupReader implements AutoCloseable {
  /** The order of {@link #readBySlot}, for keys as on disk. */
  public static final Comparator<byte[]> BY_SLOT = Comparator.<byte[]>comparingInt(key -> DiskKey.slot(key, 0))
      .thenComparing(Arrays::compareUnsigned);
  private static final byte[] NOTHING = {};

  /** The keys of a table that a cursor passes. */
  private enum Part {
    ALL,
    DATABASE_ZERO,
    /** Elements are among these. */
    OTHERS;

    private byte[] start(byte[] prefix) {
      var start = Arrays.copyOf(prefix, prefix.length + (this == OTHERS ? 1 : 0));
      Arrays.fill(start, prefix.length, start.length, Byte.MIN_VALUE);
      return start;
    }
  }

  private final List<Copy> copies = new ArrayList<>();
  private Optional<SortedChanges> changes = Optional.empty();

  /** @param slots which of them lack data of their own */
  private record Copy(Backup backup, Tables tables, SlotBook slots, Set<NodeId> hintOwners) {
    /** @param value of the key in the table; null if it has none */
    private void addTo(KeyCopies found, Key key, BiPredicate<NodeId, Key> isReplica, Table table, byte[] value) {
      if (value == null || table == Table.ACCEPTORS && !isReplica.test(backup.node(), key)) {
        return;
      }
      switch (table) {
        case RECORDS -> found.add(RecordCodec.decode(value));
        case ACCEPTORS -> found.add(FormerState.decode(value));
        case HINTS -> found.add(HintCodec.decode(value).record());
        default -> throw new IllegalStateException("it holds no records: " + table);
      }
    }
  }

  /**
   * @param memoryBytes that all databases may use together
   * @throws EngineException if one of them cannot be opened
   */
  public static BackupReader open(List<Backup> backups, long memoryBytes) {
    NativeLibrary.load(backups.getFirst().directory());
    var reader = new BackupReader();
    for (var backup : backups) {
      try {
        var tables = Tables.openForReading(backup.database(),
            EngineConfig.of(backup.directory(), memoryBytes / backups.size()));
        var slots = new SlotBook();
        reader.copies.add(new Copy(backup, tables, slots, new TreeSet<>()));
        tables.verify();
        slots.load(tables, true);
        tables.journal().load();
        reader.copies.getLast().hintOwners.addAll(HintOwners.inWhole(tables));
      } catch (RocksDBException damaged) {
        reader.close();
        throw unreadable(backup, damaged);
      }
    }
    return reader;
  }

  /** From now on, {@link #read} and {@link #find} replay these changes too. */
  public void replay(SortedChanges later) {
    changes = Optional.of(later);
  }

  /** The values that the nodes stored under the name ({@link RocksEngine#save}). */
  public List<byte[]> metadata(String name) {
    var found = new ArrayList<byte[]>();
    for (var copy : copies) {
      try {
        var value = copy.tables.meta(MetaKey.blob(name));
        if (value != null) {
          found.add(value);
        }
      } catch (RocksDBException damaged) {
        throw unreadable(copy.backup, damaged);
      }
    }
    return found;
  }

  /** The policies that applied at each node. */
  public List<byte[]> policies() {
    return copies.stream().map(copy -> copy.backup.policies()).toList();
  }

  /** Whether there is a copy of the node that has all writes to the slot that the node acknowledged. */
  public boolean hasAll(NodeId node, int slot) {
    return copies.stream().anyMatch(copy -> copy.backup.node().equals(node)
        && !copy.slots.wholeness(slot).hasForgotten());
  }

  /**
   * Passes what the copies hold of each key.
   *
   * @param isReplica whether the acceptor state of this node counts for the key
   */
  public void read(BiPredicate<NodeId, Key> isReplica, BiConsumer<Key, KeyCopies> visitor) {
    if (changes.isEmpty()) {
      read(isReplica, visitor, false, List.of(Part.ALL));
      return;
    }
    try (var changed = changes.get().new Cursor()) {
      read(isReplica, (key, found) -> {
        var disk = DiskKey.of(key);
        passNewKeys(changed, next -> Arrays.compareUnsigned(next, disk) < 0, visitor);
        if (Arrays.equals(changed.key(), disk)) {
          changed.replay(key, found);
        }
        visitor.accept(key, found);
      }, false, List.of(Part.ALL));
      passNewKeys(changed, _ -> true, visitor);
    }
  }

  /** Passes the next keys that only the changes have. */
  private static void passNewKeys(SortedChanges.Cursor changed, Predicate<byte[]> isDue,
      BiConsumer<Key, KeyCopies> visitor) {
    while (changed.key() != null && isDue.test(changed.key())) {
      var key = DiskKey.parse(changed.key(), 0);
      var found = new KeyCopies();
      changed.replay(key, found);
      visitor.accept(key, found);
    }
  }

  /** As {@link #read}, but all keys and elements of a slot follow each other. No acceptor state counts. */
  public void readBySlot(BiConsumer<Key, KeyCopies> visitor) {
    read((node, key) -> false, visitor, false, List.of(Part.DATABASE_ZERO, Part.OTHERS));
  }

  /** As {@link #read}, but passes only acceptors' states, and only keys that have one. */
  public void readAcceptors(BiPredicate<NodeId, Key> isReplica, BiConsumer<Key, KeyCopies> visitor) {
    read(isReplica, visitor, true, List.of(Part.ALL));
  }

  private void read(BiPredicate<NodeId, Key> isReplica, BiConsumer<Key, KeyCopies> visitor, boolean acceptorsOnly,
      List<Part> parts) {
    var opened = new ArrayList<Cursor>();
    try {
      for (var copy : copies) {
        for (var part : parts) {
          opened.add(new Cursor(copy, Table.ACCEPTORS, NOTHING, part));
          if (!acceptorsOnly) {
            opened.add(new Cursor(copy, Table.RECORDS, NOTHING, part));
            copy.hintOwners.forEach(owner -> opened.add(new Cursor(copy, Table.HINTS, HintKey.of(owner), part)));
          }
        }
      }
      var cursors = new PriorityQueue<>(opened.stream().filter(Cursor::begin).toList());
      while (!cursors.isEmpty()) {
        var disk = cursors.peek().key;
        var key = DiskKey.parse(disk, 0);
        var found = new KeyCopies();
        byte[] merged = null;
        while (!cursors.isEmpty() && Arrays.equals(cursors.peek().key, disk)) {
          var cursor = cursors.remove();
          merged = cursor.addTo(found, key, isReplica, merged);
          if (cursor.next()) {
            cursors.add(cursor);
          }
        }
        visitor.accept(key, found);
      }
    } finally {
      opened.forEach(cursor -> cursor.entries.close());
    }
  }

  /** What {@link #read} passes for one key. */
  public KeyCopies find(BiPredicate<NodeId, Key> isReplica, Key key) {
    var found = new KeyCopies();
    var disk = DiskKey.of(key);
    for (var copy : copies) {
      try {
        copy.addTo(found, key, isReplica, Table.RECORDS, copy.tables.record(disk));
        copy.addTo(found, key, isReplica, Table.ACCEPTORS, copy.tables.acceptor(disk));
        for (var owner : copy.hintOwners) {
          copy.addTo(found, key, isReplica, Table.HINTS, copy.tables.hint(HintKey.of(owner, key)));
        }
      } catch (MalformedException | RocksDBException damaged) {
        throw unreadable(copy.backup, damaged);
      }
    }
    changes.ifPresent(it -> it.replay(key, found));
    return found;
  }

  /** One table of one copy; of the hints, those for one owner. */
  private static final class Cursor implements Comparable<Cursor> {
    private final Copy copy;
    private final Table table;
    /** The bytes before the {@link DiskKey}. */
    private final byte[] prefix;
    private final Part part;
    private final Journal.Values values;
    private final TableCursor entries;
    private byte[] key;

    private Cursor(Copy copy, Table table, byte[] prefix, Part part) {
      this.part = part;
      this.copy = copy;
      this.table = table;
      this.prefix = prefix;
      this.values = copy.tables.journal().values(table);
      this.entries = copy.tables.iterate(table);
    }

    private boolean begin() {
      return move(true);
    }

    private boolean next() {
      return move(false);
    }

    private boolean move(boolean toFirst) {
      try {
        if (toFirst) {
          entries.seek(part.start(prefix));
        } else {
          entries.next();
        }
      } catch (RocksDBException damaged) {
        throw unreadable(copy.backup, damaged);
      }
      var entry = entries.isValid() ? entries.key() : null;
      boolean isWithin = entry != null && MetaKey.startsWith(entry, prefix)
          && (part != Part.DATABASE_ZERO || !DiskKey.isOutside(entry, prefix.length));
      key = isWithin ? Arrays.copyOfRange(entry, prefix.length, entry.length) : null;
      return isWithin;
    }

    /**
     * Most replicas hold the same bytes, and these are decoded once.
     *
     * @param merged the record of the key that was added last, or null. The result is the next such value
     */
    private byte[] addTo(KeyCopies found, Key of, BiPredicate<NodeId, Key> isReplica, byte[] merged) {
      try {
        var value = values.of(key, entries);
        if (table != Table.RECORDS || !Arrays.equals(value, merged)) {
          copy.addTo(found, of, isReplica, table, value);
        }
        return table == Table.RECORDS ? value : merged;
      } catch (MalformedException | RocksDBException damaged) {
        throw unreadable(copy.backup, damaged);
      }
    }

    @Override
    public int compareTo(Cursor other) {
      return part == Part.ALL ? Arrays.compareUnsigned(key, other.key) : BY_SLOT.compare(key, other.key);
    }
  }

  private static EngineException unreadable(Backup backup, Exception damaged) {
    return new EngineException(backup.directory() + " cannot be read: " + EngineException.line(damaged)
        + ". The copies of the other nodes may be enough without it", damaged);
  }

  @Override
  public void close() {
    copies.forEach(copy -> copy.tables.close());
  }
}
