package dev.torc.cluster.data.storage.slot;

import dev.torc.cluster.data.ring.SlotRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Parts of the key space.
 *
 * @param bounds strictly ascending: the first place of each part, and the first place behind it
 */
public record ScanRanges(List<ScanPoint> bounds) {
  public static final ScanRanges ALL = new ScanRanges(List.of(ScanPoint.START, ScanPoint.END));

  public ScanRanges {
    bounds = List.copyOf(bounds);
    if (bounds.size() % 2 != 0) {
      throw new IllegalArgumentException("the range from " + bounds.getLast() + " has no end");
    }
    for (int i = 1; i < bounds.size(); i++) {
      if (bounds.get(i - 1).compareTo(bounds.get(i)) >= 0) {
        throw new IllegalArgumentException(bounds.get(i) + " is not behind " + bounds.get(i - 1));
      }
    }
  }

  public static ScanRanges of(SlotRange slots) {
    return new ScanRanges(List.of(new ScanPoint(slots.from(), 0), new ScanPoint(slots.to() + 1, 0)));
  }

  public boolean isEmpty() { return bounds.isEmpty(); }

  /** {@link ScanPoint#END} if there is no part. */
  public ScanPoint first() {
    return isEmpty() ? ScanPoint.END : bounds.getFirst();
  }

  /** The first place behind all parts. */
  public ScanPoint end() {
    return isEmpty() ? ScanPoint.END : bounds.getLast();
  }

  public boolean contains(ScanPoint point) {
    return boundsUpTo(point) % 2 == 1;
  }

  /** The first place in a part from this one on; {@link ScanPoint#END} if there is none. */
  public ScanPoint ceiling(ScanPoint point) {
    int passed = boundsUpTo(point);
    return passed % 2 == 1 ? point : passed < bounds.size() ? bounds.get(passed) : ScanPoint.END;
  }

  public ScanRanges from(ScanPoint point) {
    var rest = new ArrayList<>(bounds.subList(boundsUpTo(point), bounds.size()));
    if (rest.size() % 2 == 1) {
      rest.addFirst(point);
    }
    return new ScanRanges(rest);
  }

  public ScanRanges before(ScanPoint point) {
    int found = Collections.binarySearch(bounds, point);
    var head = new ArrayList<>(bounds.subList(0, found < 0 ? -found - 1 : found));
    if (head.size() % 2 == 1) {
      head.add(point);
    }
    return new ScanRanges(head);
  }

  private int boundsUpTo(ScanPoint point) {
    return Math.abs(Collections.binarySearch(bounds, point) + 1);
  }
}
