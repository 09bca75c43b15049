package dev.torc.cluster.data.version;

import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.ListCommand.Side;
import java.util.Arrays;

/**
 * The names of the items of a list. An item is an element of a collection, and the order of the names is that of the
 * list.
 *
 * <p>
 * An item that is pushed to the right is named by a time, then a random number, then its place in the command. The time
 * is above every write that the list had before, and the write gets a later one. So the next push has a greater name,
 * whatever the clocks of the nodes say. A name on the left has the complement of these bytes.
 */
public final class ItemName {
  private static final int PUSHED_BYTES = 20;
  private static final int MIDDLE = 0x80;

  private ItemName() {}

  /**
   * The name of an item that is pushed.
   *
   * @param after the greatest time of all writes to the list before; 0 if there was none
   * @param random tells pushes apart that are made at once
   * @param place in the command: the first item has 0
   */
  public static Bytes pushed(Side side, long after, long random, int place) {
    var name = new byte[PUSHED_BYTES];
    BigEndian.put(after + 1 ^ Long.MIN_VALUE, name, 0);
    BigEndian.put(random, name, Long.BYTES);
    BigEndian.put(place, name, 2 * Long.BYTES);
    if (side == Side.LEFT) {
      for (int i = 0; i < name.length; i++) {
        name[i] = (byte) ~name[i];
      }
    }
    return Bytes.of(name);
  }

  /**
   * A name between those of two neighbours. It is as short as their difference allows, so repeated inserts at one place
   * make it longer by one byte for six of them.
   *
   * @param random tells items apart that are inserted at once
   */
  public static Bytes between(Bytes left, Bytes right, long random) {
    if (left.compareTo(right) >= 0) {
      throw new IllegalArgumentException("neighbours in the wrong order");
    }
    var digits = new byte[Math.max(left.size(), right.size()) + 1];
    boolean isBelowRight = false;
    int size = 0;
    while (true) {
      int low = size < left.size() ? left.at(size) & 0xff : 0;
      int high = isBelowRight || size >= right.size() ? 0x100 : right.at(size) & 0xff;
      if (high - low > 1) {
        digits[size++] = (byte) (low + high >>> 1);
        break;
      }
      isBelowRight |= low < high;
      digits[size++] = (byte) low;
    }
    var name = Arrays.copyOf(digits, size + Long.BYTES + 1);
    BigEndian.put(random, name, size);
    name[name.length - 1] = (byte) MIDDLE;
    return Bytes.of(name);
  }
}
