package dev.torc.cluster.restore;

import dev.torc.cluster.restore.Coverage.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Sets of times. A set is a list of ascending ranges that do not touch. */
final class Times {
  /** Its ends leave room for sums. */
  static final Range ALL = new Range(1, Long.MAX_VALUE / 2);

  private Times() {}

  /** @param range may be empty */
  static List<Range> outside(Range range) {
    return union(List.of(List.of(new Range(ALL.fromMillis(), range.fromMillis() - 1)),
        List.of(new Range(range.toMillis() + 1, ALL.toMillis()))));
  }

  static List<Range> union(List<List<Range>> sets) {
    return inAtLeast(1, sets);
  }

  /** The times that so many of the sets contain. */
  static List<Range> inAtLeast(int count, List<List<Range>> sets) {
    var steps = new TreeMap<Long, Integer>();
    for (var set : sets) {
      for (var range : set) {
        if (range.fromMillis() <= range.toMillis()) {
          steps.merge(range.fromMillis(), 1, Integer::sum);
          steps.merge(range.toMillis() + 1, -1, Integer::sum);
        }
      }
    }
    var found = new ArrayList<Range>();
    int depth = 0;
    long from = 0;
    for (var step : steps.entrySet()) {
      boolean wasInside = depth >= count;
      depth += step.getValue();
      if (!wasInside) {
        from = step.getKey();
      } else if (depth < count) {
        found.add(new Range(from, step.getKey() - 1));
      }
    }
    return found;
  }
}
