package dev.torc.cluster.check;

import dev.torc.cluster.check.Verdict.DeadEnd;
import dev.torc.cluster.check.Verdict.Linearizable;
import dev.torc.cluster.check.Verdict.NotLinearizable;
import dev.torc.cluster.check.Verdict.Undecided;
import java.util.Comparator;
import java.util.List;

/**
 * Checks whether a history is linearizable (Herlihy and Wing, Linearizability, 1990). It is if some order of its calls
 * explains every answer. In this order, a call that ended before another one began must come first. So must the
 * {@link Model#predecessors} of a call.
 *
 * <p>
 * The algorithm is that of Wing and Gong with Lowe's memoisation (Testing for Linearizability, 2017). It places one of
 * the calls that may come next and continues. If that fails, it takes the call back. It never continues twice from the
 * same configuration.
 *
 * <p>
 * Calls of unknown outcome make this slow: each of them stays possible until the end, and some dozens have more orders
 * than a search can try. Four rules limit them:
 * <ul>
 * <li>Known calls are tried first. Unknown calls are tried in short sequences only, so they are used only where a known
 * call needs them.
 * <li>If no answer can distinguish two unknown calls, the earlier one is used first.
 * <li>An unknown call is not used where a later answer {@link Needs} it.
 * <li>{@link Configurations} drops a configuration if the same one was reached with fewer unknown calls.
 * </ul>
 * So the search runs in rounds, with at most one unknown call between two known ones, then two, four, and so on. If a
 * round had nothing to cut off, its negative result is final.
 *
 * <p>
 * A history belongs to one object. Several objects are linearizable together exactly if each of them is, so check each
 * key alone.
 */
public final class Linearizability {
  /** Each takes about 200 bytes, or more if the states are large. */
  private static final long CONFIGURATIONS = 500_000;
  private static final long STEPS = 50_000_000;
  /**
   * An unknown call nearly always takes effect soon, or never. So if there are too many orders, further searches try
   * only so many of the latest ones at each place. They can find an order, but cannot exclude one.
   */
  private static final List<Integer> LATEST_UNKNOWN = List.of(8, 16);

  private Linearizability() {}

  /**
   * Checks the calls of one object, in any order. If this takes longer than some seconds, the verdict is
   * {@link Undecided}.
   */
  public static <S, I, O> Verdict<I, O> check(Model<S, I, O> model, List<Call<I, O>> calls) {
    var verdict = check(model, calls, new Budget(CONFIGURATIONS, STEPS));
    for (int i = 0; i < LATEST_UNKNOWN.size() && verdict instanceof Undecided; i++) {
      var restricted = check(model, calls, LATEST_UNKNOWN.get(i), new Budget(CONFIGURATIONS, STEPS));
      verdict = restricted instanceof Linearizable ? restricted : verdict;
    }
    return verdict;
  }

  static <S, I, O> Verdict<I, O> check(Model<S, I, O> model, List<Call<I, O>> calls, Budget budget) {
    return check(model, calls, Integer.MAX_VALUE, budget);
  }

  private static <S, I, O> Verdict<I, O> check(Model<S, I, O> model, List<Call<I, O>> calls, int latest,
      Budget budget) {
    var sorted = calls.stream().sorted(Comparator.comparingLong(Call::invoked)).toList();
    DeadEnd<I, O> deepest = null;
    for (int unknownInARow = 1;; unknownInARow *= 2) {
      var search = new Search<>(model, sorted, unknownInARow, latest, budget);
      switch (search.run()) {
        case FOUND -> {
          return new Linearizable<>(search.order());
        }
        case NONE -> {
          return new NotLinearizable<>(search.deadEnd());
        }
        case SPENT -> {
          return new Undecided<>(deeper(deepest, search.deadEnd()));
        }
        case CUT_OFF -> deepest = deeper(deepest, search.deadEnd());
      }
    }
  }

  private static <I, O> DeadEnd<I, O> deeper(DeadEnd<I, O> earlier, DeadEnd<I, O> later) {
    return earlier == null || earlier.prefix().size() < later.prefix().size() ? later : earlier;
  }
}
