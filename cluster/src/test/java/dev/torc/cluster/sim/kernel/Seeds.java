package dev.torc.cluster.sim.kernel;

import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/** The seeds of a test. {@code -Dsim.seeds=N} sets their number, and {@code -Dsim.from=N} the first one. */
public final class Seeds {
  private Seeds() {}

  public static LongStream of(int usualCount) {
    return of(usualCount, seed -> true);
  }

  /** Both properties count only the seeds that fit. So the parts of a long run do not overlap. */
  public static LongStream of(int usualCount, LongPredicate fits) {
    return LongStream.iterate(1, seed -> seed + 1).filter(fits).skip(Long.getLong("sim.from", 1) - 1)
        .limit(Integer.getInteger("sim.seeds", usualCount));
  }

  /** The seeds that a search for a mutant may try. No property changes them. */
  public static LongStream ofSearch(int maxCount, LongPredicate fits) {
    return LongStream.iterate(1, seed -> seed + 1).filter(fits).limit(maxCount);
  }
}
