package dev.torc.cluster.data.storage.slot;

import dev.torc.cluster.data.key.Key;

/**
 * The place of a scan. All smaller keys have been passed.
 *
 * <p>
 * As a number it is the cursor of {@code SCAN}: 14 bits of slot, the first 27 bits of the position, and 12 bits that
 * mark the form. A client in JavaScript holds a cursor exactly only if it is below 2^53. Most places have no cursor of
 * their own. Therefore a page ends at a place that has one ({@link #atCursor}).
 *
 * @param slot 0 … 16384, the latter for the end
 */
public record ScanPoint(int slot, long position) implements Comparable<ScanPoint> {
  private static final int SLOTS = 16384;
  private static final int CURSOR_BITS = 53;
  private static final int SLOT_SHIFT = 39;
  private static final int MARK_BITS = 12;
  private static final long MARK = 0x5ca;
  /** The last bits of a position, which a cursor does not hold. */
  private static final int LEFT_OUT_BITS = 21;
  private static final long LEFT_OUT = (1L << LEFT_OUT_BITS) - 1;
  /** A {@link #number} holds a whole position below the slot, and no mark. */
  private static final int UNMARKED_SLOT_SHIFT = 48;

  public static final ScanPoint START = new ScanPoint(0, 0);
  public static final ScanPoint END = new ScanPoint(SLOTS, 0);

  public ScanPoint {
    if (slot < 0 || slot > SLOTS || position < 0 || position > Key.LAST_POSITION) {
      throw new IllegalArgumentException(
          "slot " + slot + ", position " + position + " is not a place in the key space");
    }
  }

  /** The first place after all keys with this key's position. */
  public static ScanPoint after(Key key) {
    return key.position() == Key.LAST_POSITION
        ? new ScanPoint(key.slot() + 1, 0)
        : new ScanPoint(key.slot(), key.position() + 1);
  }

  /**
   * Every number is a place, as in Redis. A number without the mark is read as a {@link #number}. A number after the
   * last slot is the end.
   */
  public static ScanPoint ofCursor(long cursor) {
    if (cursor >>> CURSOR_BITS == 0 && (cursor & (1L << MARK_BITS) - 1) == MARK) {
      return new ScanPoint((int) (cursor >>> SLOT_SHIFT),
          (cursor & (1L << SLOT_SHIFT) - 1) >>> MARK_BITS << LEFT_OUT_BITS);
    }
    long slot = cursor >>> UNMARKED_SLOT_SHIFT;
    return slot >= SLOTS ? END : new ScanPoint((int) slot, cursor & Key.LAST_POSITION);
  }

  /** The cursor of {@link #atCursor}: below 2^53, and 0 for the start and for the end, as in Redis. */
  public long cursor() {
    return isEnd() || atCursor().equals(START)
        ? 0
        : (long) slot << SLOT_SHIFT | position >>> LEFT_OUT_BITS << MARK_BITS | MARK;
  }

  /** The last place up to this one that has a cursor. */
  public ScanPoint atCursor() {
    return new ScanPoint(slot, position & ~LEFT_OUT);
  }

  /** The place of a key. */
  public static ScanPoint of(Key key) {
    return new ScanPoint(key.slot(), key.position());
  }

  /** The place with this {@link #number}. */
  public static ScanPoint ofNumber(long number) {
    return new ScanPoint((int) (number >>> UNMARKED_SLOT_SHIFT), number & Key.LAST_POSITION);
  }

  /** How many places lie before this one. */
  public long number() {
    return (long) slot << UNMARKED_SLOT_SHIFT | position;
  }

  public boolean isEnd() { return slot == SLOTS; }

  public boolean isBehind(Key key) {
    return key.slot() < slot || key.slot() == slot && key.position() < position;
  }

  @Override
  public int compareTo(ScanPoint other) {
    int bySlot = Integer.compare(slot, other.slot);
    return bySlot != 0 ? bySlot : Long.compare(position, other.position);
  }
}
