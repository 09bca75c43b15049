package dev.torc.engine.scan;

import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Cuts the index of a large collection into segments, and knows how many live elements lie before each cut. It finds
 * the segment of an order or of a rank in logarithmic time. {@link Ranks} walks the rest in the index, and makes the
 * cuts. Each write changes the size of one segment. All of this is only in memory.
 *
 * <p>
 * Neighbouring cuts form a block, and a Fenwick tree sums up the blocks. In a block, each cut stores only the bytes
 * that follow its common prefix with the cut before. So long members need little more memory than short ones.
 */
final class Positions {
  /** A walk makes a cut after so many live elements. */
  static final int SIZE = 48;
  /** Writes that bring a segment to this size have it cut. */
  private static final int OVERGROWN = 3 * SIZE;
  private static final int MAX_BLOCK_CUTS = 64;
  private static final int CUT_BYTES = 56;
  private static final int BLOCK_BYTES = 128;

  /**
   * @param to null for the end of the collection
   * @param before the number of live elements before it
   */
  record Segment(Bytes from, Bytes to, long before, long size) {}

  private final List<Block> blocks = new ArrayList<>();
  /** An order in each segment that writes have made too large. */
  private final List<Bytes> overgrown = new ArrayList<>(0);
  /** The Fenwick tree of the sizes of the blocks, from index 1. */
  private long[] sums;
  private long bytes;

  /** One segment with all elements. Its cut is the least order. */
  Positions(long count) {
    append(new byte[0], new byte[0], count);
    sumBlocks();
  }

  long memoryBytes() {
    return bytes + (long) BLOCK_BYTES * blocks.size();
  }

  long count() {
    return before(blocks.size());
  }

  /** The segment in which this order lies. */
  Segment at(Bytes order) {
    int block = blockOf(order.array());
    return segment(block, blocks.get(block).floor(order.array()));
  }

  /** The segment of the element with this rank, which is below {@link #count}. */
  Segment atRank(long rank) {
    int block = 0;
    long left = rank;
    for (int step = Integer.highestOneBit(blocks.size()); step > 0; step >>= 1) {
      if (block + step < sums.length && sums[block + step] <= left) {
        block += step;
        left -= sums[block];
      }
    }
    var cuts = blocks.get(block).cuts;
    int index = 0;
    while (cuts.get(index).size <= left) {
      left -= cuts.get(index++).size;
    }
    return segment(block, index);
  }

  private Segment segment(int number, int index) {
    var block = blocks.get(number);
    long before = before(number);
    for (int i = 0; i < index; i++) {
      before += block.cuts.get(i).size;
    }
    var to = index + 1 < block.cuts.size()
        ? block.order(index + 1)
        : number + 1 < blocks.size() ? blocks.get(number + 1).first() : null;
    return new Segment(Bytes.of(block.order(index)), to == null ? null : Bytes.of(to), before,
        block.cuts.get(index).size);
  }

  // ---- Changes.

  /** A live element was added (1) or removed (-1). Small neighbours are joined. */
  void add(Bytes order, int elements) {
    int number = blockOf(order.array());
    var block = blocks.get(number);
    int index = block.floor(order.array());
    var cut = block.cuts.get(index);
    cut.size += elements;
    block.size += elements;
    for (int i = number + 1; i < sums.length; i += i & -i) {
      sums[i] += elements;
    }
    if (elements > 0) {
      if (cut.size == OVERGROWN) {
        overgrown.add(order);
      }
    } else if (block.size == 0 && number > 0) {
      blocks.remove(number).cuts.forEach(each -> bytes -= each.bytes());
      sumBlocks();
    } else if (index > 0 && block.cuts.get(index - 1).size + cut.size <= SIZE) {
      block.join(index);
    } else if (index + 1 < block.cuts.size() && cut.size + block.cuts.get(index + 1).size <= SIZE) {
      block.join(index + 1);
    }
  }

  boolean hasOvergrown() {
    return !overgrown.isEmpty();
  }

  /** An order in each segment that writes have made too large since the last call. */
  List<Bytes> takeOvergrown() {
    var taken = List.copyOf(overgrown);
    overgrown.clear();
    return taken;
  }

  /**
   * Cuts a segment between two neighbouring entries of the index.
   *
   * @param below how many live elements of the segment lie before the higher entry
   */
  void cut(Bytes lower, Bytes higher, long below) {
    cutAt(higher.slice(0, shared(lower.array(), higher.array()) + 1), below);
  }

  /** As {@link #cut}, at an order that lies inside a segment. */
  void cutAt(Bytes at, long below) {
    var order = at.array();
    int number = blockOf(order);
    var block = blocks.get(number);
    block.insert(block.floor(order), order, below);
    if (block.cuts.size() > MAX_BLOCK_CUTS) {
      blocks.add(number + 1, block.split());
      sumBlocks();
    }
  }

  /**
   * Joins the smallest segments, so that at most two thirds of them are left. Later walks cut them again where they are
   * needed. False if there are too few for that.
   */
  boolean coarsen() {
    if (blocks.size() == 1) {
      return false;
    }
    var former = List.copyOf(blocks);
    long maxSize = 3 * count() / former.stream().mapToLong(block -> block.cuts.size()).sum();
    blocks.clear();
    bytes = 0;
    var last = new byte[0];
    append(last, last, 0);
    for (var block : former) {
      for (int i = 0; i < block.cuts.size(); i++) {
        long size = block.cuts.get(i).size;
        var open = blocks.getLast().cuts.getLast();
        if (open.size == 0 || open.size + size <= maxSize) {
          open.size += size;
          blocks.getLast().size += size;
        } else {
          var order = block.order(i);
          append(last, order, size);
          last = order;
        }
      }
    }
    sumBlocks();
    return true;
  }

  private void append(byte[] previous, byte[] order, long size) {
    boolean isFirst = blocks.isEmpty() || blocks.getLast().cuts.size() == MAX_BLOCK_CUTS;
    if (isFirst) {
      blocks.add(new Block());
    }
    var cut = new Cut(isFirst ? 0 : shared(previous, order), order, size);
    blocks.getLast().cuts.add(cut);
    blocks.getLast().size += size;
    bytes += cut.bytes();
  }

  // ---- Blocks.

  private int blockOf(byte[] order) {
    int low = 0;
    int high = blocks.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (Arrays.compareUnsigned(blocks.get(middle).first(), order) <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /** The number of elements in the blocks before this one. */
  private long before(int block) {
    long sum = 0;
    for (int i = block; i > 0; i -= i & -i) {
      sum += sums[i];
    }
    return sum;
  }

  private void sumBlocks() {
    sums = new long[blocks.size() + 1];
    for (int i = 1; i < sums.length; i++) {
      sums[i] += blocks.get(i - 1).size;
      int parent = i + (i & -i);
      if (parent < sums.length) {
        sums[parent] += sums[i];
      }
    }
  }

  /** The length of the common prefix. */
  private static int shared(byte[] one, byte[] other) {
    int differing = Arrays.mismatch(one, other);
    return differing < 0 ? one.length : differing;
  }

  /** The least order of a segment, and the number of its live elements. */
  private static final class Cut {
    /** The length of its common prefix with the cut before; 0 for the first cut of a block. */
    private final int shared;
    private final byte[] rest;
    private long size;

    private Cut(int shared, byte[] order, long size) {
      this.shared = shared;
      this.rest = Arrays.copyOfRange(order, shared, order.length);
      this.size = size;
    }

    private long bytes() {
      return (long) CUT_BYTES + rest.length;
    }
  }

  private final class Block {
    private final List<Cut> cuts = new ArrayList<>();
    private long size;

    private byte[] first() {
      return cuts.getFirst().rest;
    }

    private byte[] order(int index) {
      int lacking = cuts.get(index).shared + cuts.get(index).rest.length;
      var order = new byte[lacking];
      for (int i = index; lacking > 0; i--) {
        var cut = cuts.get(i);
        if (cut.shared < lacking) {
          System.arraycopy(cut.rest, 0, order, cut.shared, lacking - cut.shared);
          lacking = cut.shared;
        }
      }
      return order;
    }

    /**
     * The last cut that is not behind the order. A cut that shares more with the cut before than the order does is
     * before the order too. One that shares less is behind it.
     */
    private int floor(byte[] order) {
      int matched = 0;
      for (int i = 0; i < cuts.size(); i++) {
        var cut = cuts.get(i);
        if (cut.shared < matched) {
          return i - 1;
        }
        if (cut.shared == matched) {
          int side = Arrays.compareUnsigned(cut.rest, 0, cut.rest.length, order, matched, order.length);
          if (side >= 0) {
            return side == 0 ? i : i - 1;
          }
          matched += Arrays.mismatch(cut.rest, 0, cut.rest.length, order, matched, order.length);
        }
      }
      return cuts.size() - 1;
    }

    /** Adds a cut in the segment with this index, which keeps so many elements. */
    private void insert(int index, byte[] order, long kept) {
      if (index + 1 < cuts.size()) {
        follow(order, index + 1);
      }
      var cut = new Cut(shared(order(index), order), order, cuts.get(index).size - kept);
      cuts.get(index).size = kept;
      cuts.add(index + 1, cut);
      bytes += cut.bytes();
    }

    /** Joins a segment with the one before. */
    private void join(int index) {
      if (index + 1 < cuts.size()) {
        follow(order(index - 1), index + 1);
      }
      var removed = cuts.remove(index);
      cuts.get(index - 1).size += removed.size;
      bytes -= removed.bytes();
    }

    /** Returns a block with the second half of the cuts. */
    private Block split() {
      var moved = cuts.subList(cuts.size() / 2, cuts.size());
      follow(new byte[0], cuts.size() / 2);
      var next = new Block();
      next.cuts.addAll(moved);
      moved.clear();
      next.size = next.cuts.stream().mapToLong(cut -> cut.size).sum();
      size -= next.size;
      return next;
    }

    /** Another order is about to precede the cut with this index. */
    private void follow(byte[] previous, int index) {
      var order = order(index);
      var cut = new Cut(shared(previous, order), order, cuts.get(index).size);
      bytes += cut.bytes() - cuts.set(index, cut).bytes();
    }
  }
}
