package dev.torc.cluster.commit.execution;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Dot;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.Payload;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Blocks of the large values of which commands have read a part. A store reads a value only as a whole. A block is
 * never stale, because it is found by the dot of its write, and each command first reads the outline of its key.
 *
 * <p>
 * A miss also keeps the other blocks of the value, as far as there is room. They do not displace blocks that commands
 * have asked for, unless those take more than half of the room. One thread uses an instance.
 */
public final class ValueBlocks {
  static final int BLOCK_BYTES = 16 << 10;

  /** Names a value for good. */
  record Write(Key key, Bytes id, Dot dot) {}

  private record Block(Write write, int index) {}

  // In each, the block that was used last is at the end.
  private final SequencedMap<Block, Bytes> asked = new LinkedHashMap<>(0);
  private final SequencedMap<Block, Bytes> others = new LinkedHashMap<>(0);
  private final long maxBlocks;

  public ValueBlocks(long maxBytes) {
    this.maxBlocks = maxBytes / (BLOCK_BYTES + KeyCopy.EACH_BYTES);
  }

  /** Each event loop has two instances: for its executor, and for the merged path. */
  public static long shareOf(long nodeBytes, int loops) {
    return nodeBytes / loops / 2;
  }

  /** As {@link Payload#slice}. Empty if the value must be fetched first. */
  Bytes slice(Write write, Payload value, int from, int to) {
    int first = from / BLOCK_BYTES;
    int end = Math.ceilDiv(to, BLOCK_BYTES);
    boolean isKept = value.size() > BLOCK_BYTES && end - first <= maxBlocks / 2;
    if (isKept && hasAll(write, first, end)) {
      return joined(write, from, to);
    }
    var whole = value.bytes();
    if (whole.size() != value.size()) {
      return Bytes.EMPTY;
    }
    if (isKept) {
      keep(write, whole, first, end);
    }
    return to - from == whole.size() ? whole : whole.slice(from, to);
  }

  private boolean hasAll(Write write, int first, int end) {
    for (int index = first; index < end; index++) {
      var block = new Block(write, index);
      if (!asked.containsKey(block) && !others.containsKey(block)) {
        return false;
      }
    }
    return true;
  }

  private Bytes joined(Write write, int from, int to) {
    var part = new byte[to - from];
    for (int at = from, count; at < to; at += count) {
      var block = new Block(write, at / BLOCK_BYTES);
      var bytes = asked.containsKey(block) ? asked.get(block) : others.remove(block);
      asked.putLast(block, bytes);
      count = Math.min(to - at, BLOCK_BYTES - at % BLOCK_BYTES);
      System.arraycopy(bytes.array(), at % BLOCK_BYTES, part, at - from, count);
    }
    return Bytes.of(part);
  }

  /** The blocks behind the part come first, because a program often continues there. */
  private void keep(Write write, Bytes whole, int first, int end) {
    int count = Math.ceilDiv(whole.size(), BLOCK_BYTES);
    long room = end - first + maxBlocks - Math.min(maxBlocks / 2, (long) asked.size() + end - first);
    for (int i = 0; i < Math.min(count, room); i++) {
      var block = new Block(write, (first + i) % count);
      var known = asked.containsKey(block) ? asked.get(block) : others.remove(block);
      int from = block.index * BLOCK_BYTES;
      (i < end - first || asked.containsKey(block) ? asked : others).putLast(block,
          known != null ? known : whole.slice(from, Math.min(whole.size(), from + BLOCK_BYTES)));
      if (asked.size() + others.size() > maxBlocks) {
        (asked.size() > maxBlocks / 2 ? asked : others).pollFirstEntry();
      }
    }
  }

  /** The size of the blocks, if all were full. */
  long bytes() {
    return (long) BLOCK_BYTES * (asked.size() + others.size());
  }
}
