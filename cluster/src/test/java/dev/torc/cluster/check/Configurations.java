package dev.torc.cluster.check;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The configurations that a search has visited (Lowe's memoisation): the known calls that were placed, and the state
 * after them. The order of these calls no longer matters.
 *
 * <p>
 * The set of used calls of unknown outcome matters too. Whatever can follow after a set can also follow after each of
 * its subsets. So only the smallest sets are kept for each search state, and the search does not continue from a larger
 * one.
 */
final class Configurations<S> {
  /**
   * All calls before {@code base} are placed. {@code window} holds the placed calls after it, so its size does not
   * depend on the length of the history.
   */
  private record SearchState<S>(int base, BitSet window, S state) {}

  private final Map<SearchState<S>, List<CallSet>> seen = new HashMap<>();
  private final Budget budget;

  Configurations(Budget budget) {
    this.budget = budget;
  }

  /**
   * Adds a configuration, unless the same search state was visited with the same unknown calls or a subset of them.
   * Returns whether it was added.
   */
  boolean add(int base, BitSet placed, S state, CallSet used) {
    var smallest = seen.computeIfAbsent(searchState(base, placed, state), absent -> new ArrayList<>(1));
    if (covers(smallest, used)) {
      return false;
    }
    smallest.removeIf(used::isWithin);
    smallest.add(used);
    budget.configuration();
    return true;
  }

  /** Whether {@link #add} would add the configuration. */
  boolean isNew(int base, BitSet placed, S state, CallSet used) {
    return !covers(seen.getOrDefault(searchState(base, placed, state), List.of()), used);
  }

  private boolean covers(List<CallSet> smallest, CallSet used) {
    for (var other : smallest) {
      budget.step();
      if (other.isWithin(used)) {
        return true;
      }
    }
    return false;
  }

  private static <S> SearchState<S> searchState(int base, BitSet placed, S state) {
    return new SearchState<>(base, placed.get(base, Math.max(base, placed.length())), state);
  }
}
