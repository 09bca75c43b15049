package dev.torc.engine.slot;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.storage.slot.TreeNodes;
import dev.torc.engine.table.MetaKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * The hash trees that a clean stop saves in {@link Table#META}, in pieces of 256 slots. A piece holds for each slot one
 * bit per leaf, and the hashes of the leaves that are not empty. The next start reads and removes them. After an
 * unclean stop there are none.
 */
final class ForestFile {
  private static final int SLOTS = 256;
  private static final int PIECES = Slot.COUNT / SLOTS;

  private ForestFile() {}

  static void save(HashForest forest, Tables tables, WriteBatch batch) throws RocksDBException {
    for (int replicas = 0; replicas < HashForest.TREES; replicas++) {
      var tree = forest.find(replicas);
      for (int piece = 0; tree != null && piece < PIECES; piece++) {
        var out = new ByteWriter(SLOTS * Long.BYTES);
        if (write(tree, piece, out)) {
          tables.put(batch, Table.META, key(replicas, piece), out.toArray());
        }
      }
    }
    tables.put(batch, Table.META, MetaKey.TREES.bytes(), Incarnation.number(forest.partition()));
  }

  /** False if there are no saved trees that fit the current partition. */
  static boolean load(HashForest forest, Tables tables) throws RocksDBException {
    if (tables.meta(MetaKey.TREES.bytes()) == null
        || tables.metaNumber(MetaKey.TREES.bytes(), 0) != forest.partition()) {
      return false;
    }
    for (int replicas = 0; replicas < HashForest.TREES; replicas++) {
      for (int piece = 0; piece < PIECES; piece++) {
        var found = tables.meta(key(replicas, piece));
        if (found != null) {
          read(forest.tree(replicas), piece, new ByteReader(found));
        }
      }
    }
    return true;
  }

  static void remove(Tables tables, WriteBatch batch) throws RocksDBException {
    if (tables.meta(MetaKey.TREES.bytes()) == null) {
      return;
    }
    tables.delete(batch, Table.META, MetaKey.TREES.bytes());
    for (int replicas = 0; replicas < HashForest.TREES; replicas++) {
      for (int piece = 0; piece < PIECES; piece++) {
        tables.delete(batch, Table.META, key(replicas, piece));
      }
    }
  }

  private static byte[] key(int replicas, int piece) {
    return MetaKey.numbered(MetaKey.TREE.bytes(), replicas * PIECES + piece);
  }

  /** Whether the piece has a leaf that is not empty. */
  private static boolean write(HashTree tree, int piece, ByteWriter out) {
    boolean any = false;
    for (int slot = piece * SLOTS; slot < (piece + 1) * SLOTS; slot++) {
      int first = slot * TreeNodes.LEAVES;
      long present = 0;
      for (int i = 0; i < TreeNodes.LEAVES; i++) {
        present |= tree.leaf(first + i) == 0 ? 0 : 1L << i;
      }
      out.i64(present);
      for (long rest = present; rest != 0; rest &= rest - 1) {
        out.i64(tree.leaf(first + Long.numberOfTrailingZeros(rest)));
      }
      any |= present != 0;
    }
    return any;
  }

  private static void read(HashTree tree, int piece, ByteReader in) {
    for (int slot = piece * SLOTS; slot < (piece + 1) * SLOTS; slot++) {
      for (long rest = in.i64(); rest != 0; rest &= rest - 1) {
        tree.change(slot * TreeNodes.LEAVES + Long.numberOfTrailingZeros(rest), in.i64());
      }
    }
    in.end();
  }
}
