package dev.torc.commands.run;

import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.keyspace.SortPosition;

/**
 * Counts the elements between two positions. In a large collection it walks inside and outside of the range in turns,
 * and stops when one side is complete. So the cost follows the smaller side.
 */
record RangeCount(Keyspace keyspace, KeyName key) {
  private static final int FIRST_STEP = 256;

  /** The elements from one position to before another, of which the first ones have been counted. */
  private final class Walk {
    private SortPosition from;
    private final SortPosition to;
    private int counted;
    private boolean isComplete;

    private Walk(SortPosition from, SortPosition to) {
      this.from = from;
      this.to = to;
      isComplete = from.compareTo(to) >= 0;
    }

    private boolean completesWithin(int step) {
      if (isComplete) {
        return true;
      }
      var reached = keyspace.inOrder(key, from, false, step).findFirst().map(KeyElement::position)
          .filter(position -> position.compareTo(to) < 0);
      isComplete = reached.isEmpty();
      counted += isComplete ? keyspace.countBetween(key, from, to) : step;
      from = reached.orElse(to);
      return isComplete;
    }
  }

  int between(SortPosition from, SortPosition to) {
    int all = keyspace.count(key);
    if (all <= 2 * FIRST_STEP) {
      return from.compareTo(to) < 0 ? keyspace.countBetween(key, from, to) : 0;
    }
    var inside = new Walk(from, to);
    var before = new Walk(SortPosition.FIRST, from);
    var behind = new Walk(to, SortPosition.END);
    for (int step = FIRST_STEP; !inside.completesWithin(step); step += step / 4) {
      if (before.completesWithin(step) && behind.completesWithin(step)) {
        return all - before.counted - behind.counted;
      }
    }
    return inside.counted;
  }
}
