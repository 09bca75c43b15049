package dev.torc.engine.slot;

import dev.torc.cluster.data.storage.slot.TreeNodes;
import java.util.Arrays;
import java.util.TreeMap;

/** The keys of a slot, how many expire, and the hashes of its leaves, for the records that were read so far. */
public final class SlotFigures {
  private static final int LEAVES = TreeNodes.LEAVES;

  private final long[][] leaves = new long[HashForest.TREES][];
  private long keys;
  private Expiries expiries = Expiries.NONE;
  private final TreeMap<Integer, DatabaseCounts.Part> databases = new TreeMap<>();
  private boolean isEmpty = true;

  public void add(int delta, int replicas, int leaf, long difference) {
    if (leaves[replicas] == null) {
      leaves[replicas] = new long[LEAVES];
    }
    leaves[replicas][leaf % LEAVES] ^= difference;
    keys += delta;
    isEmpty = false;
  }

  /**
   * Adds to the counts of expiring keys, and to those of the database.
   *
   * @param delta the number of keys, which {@link #add(int, int, int, long)} gets as well
   */
  public void add(int database, int delta, Expiries more) {
    expiries = expiries.plus(more);
    if (database != 0) {
      databases.merge(database, new DatabaseCounts.Part(delta, more), DatabaseCounts.Part::plus);
    }
  }

  public void clear() {
    keys = 0;
    expiries = Expiries.NONE;
    databases.clear();
    for (int replicas = 0; replicas < leaves.length && !isEmpty; replicas++) {
      if (leaves[replicas] != null) {
        Arrays.fill(leaves[replicas], 0);
      }
    }
    isEmpty = true;
  }

  public boolean equals(int slot, SlotKnowledge slots) {
    var forest = slots.forest();
    boolean equal = slots.counts().of(slot) == keys;
    for (int replicas = 0; replicas < leaves.length && equal; replicas++) {
      for (int i = 0; i < LEAVES && equal; i++) {
        equal = difference(replicas, slot, i, forest) == 0;
      }
    }
    return equal;
  }

  /**
   * Replaces the slot's counts and hashes by these.
   *
   * @param isAll whether all records of the slot could be read
   */
  public void store(int slot, boolean isAll, SlotKnowledge slots) {
    var forest = slots.forest();
    slots.databases().set(slot, databases);
    slots.databases().setFirst(slot, keys);
    slots.counts().set(slot, keys);
    slots.expiries().set(slot, expiries);
    for (int replicas = 0; replicas < leaves.length; replicas++) {
      for (int i = 0; i < LEAVES && (leaves[replicas] != null || forest.find(replicas) != null); i++) {
        long difference = difference(replicas, slot, i, forest);
        if (difference != 0) {
          forest.tree(replicas).change(slot * LEAVES + i, difference);
        }
      }
    }
    forest.onBuilt(slot, isAll);
  }

  private long difference(int replicas, int slot, int i, HashForest forest) {
    var tree = forest.find(replicas);
    return (tree == null ? 0 : tree.leaf(slot * LEAVES + i)) ^ (leaves[replicas] == null ? 0 : leaves[replicas][i]);
  }
}
