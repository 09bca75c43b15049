package dev.torc.cluster.data.storage.slot;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The shape of a tree over all keys. It has 2^20 leaves, 64 for each slot, by the first six bits of a key's position.
 * Each inner node has sixteen children, and the root is five levels above the leaves. Nodes are numbered as in a heap:
 * the root is 1, and the children of {@code n} are {@code 16n … 16n + 15}.
 */
public final class TreeNodes {
  public static final int ROOT = 1;
  public static final int FAN_OUT = 16;
  /** The leaves of one slot. */
  public static final int LEAVES = 64;
  private static final int FIRST_LEAF = 1 << 20;
  private static final int FAN_OUT_BITS = 4;
  private static final int LEAF_BITS = 6;
  private static final int POSITION_BITS = 42;

  private TreeNodes() {}

  public static int leaf(Key key) {
    return leaf(key.slot(), key.position());
  }

  public static int leaf(int slot, long position) {
    return FIRST_LEAF + (slot << LEAF_BITS) + (int) (position >>> POSITION_BITS);
  }

  public static boolean isNode(int node) {
    return node >= ROOT && node < 2 * FIRST_LEAF && (31 - Integer.numberOfLeadingZeros(node)) % FAN_OUT_BITS == 0;
  }

  public static boolean isLeaf(int node) {
    return node >= FIRST_LEAF;
  }

  public static int child(int node, int index) {
    return node * FAN_OUT + index;
  }

  public static int parent(int node) {
    return node / FAN_OUT;
  }

  /** The number of the first leaf below a node, counted from 0. */
  public static int firstLeaf(int node) {
    return (node << below(node)) - FIRST_LEAF;
  }

  /** The node of the leaf with this number, counted from 0. */
  public static int leafNode(int leaf) {
    return leaf + FIRST_LEAF;
  }

  /** How many leaves are below a node; 1 for a leaf. */
  public static int leaves(int node) {
    return 1 << below(node);
  }

  /** The highest nodes that belong to one slot: a quarter of its leaves is below each. */
  public static List<Integer> parts(int slot) {
    int first = parent(leafNode(slot * LEAVES));
    return IntStream.range(first, first + LEAVES / FAN_OUT).boxed().toList();
  }

  /** Whether all keys below the node belong to one slot. */
  public static boolean isWithinSlot(int node) {
    return leaves(node) <= LEAVES;
  }

  /** The slot of the first leaf below a node. */
  public static int firstSlot(int node) {
    return firstLeaf(node) / LEAVES;
  }

  /** The slot of a leaf. */
  public static int slot(int leaf) {
    return leaf - FIRST_LEAF >> LEAF_BITS;
  }

  /** The first place of a leaf. */
  public static ScanPoint from(int leaf) {
    return new ScanPoint(slot(leaf), (long) (leaf & LEAVES - 1) << POSITION_BITS);
  }

  /** The first place after a leaf. */
  public static ScanPoint to(int leaf) {
    if ((leaf & LEAVES - 1) < LEAVES - 1) {
      return from(leaf + 1);
    }
    return slot(leaf) + 1 == Slot.COUNT ? ScanPoint.END : new ScanPoint(slot(leaf) + 1, 0);
  }

  private static int below(int node) {
    return Integer.numberOfLeadingZeros(node) - Integer.numberOfLeadingZeros(FIRST_LEAF);
  }
}
