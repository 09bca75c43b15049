package dev.torc.cluster.sim.kernel;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The invariants that did not hold, each with its first case. */
public final class Violations {
  /** Ends a run at the violation that it seeks. It is an error, because a simulated node catches exceptions. */
  public static final class Sought extends Error {
    private static final long serialVersionUID = 1L;
  }

  private final SimKernel kernel;
  private final Optional<Invariant> sought;
  private final Map<Invariant, String> found = new EnumMap<>(Invariant.class);
  private final Set<Invariant> excused = EnumSet.noneOf(Invariant.class);

  public Violations(SimKernel kernel, Optional<Invariant> sought) {
    this.kernel = kernel;
    this.sought = sought;
  }

  /** The faults of this run may break the invariant. */
  public void excuse(Invariant invariant) {
    excused.add(invariant);
  }

  public void report(Invariant broken, String what) {
    if (excused.contains(broken)) {
      return;
    }
    kernel.trace(() -> "VIOLATION " + broken + ": " + what);
    found.putIfAbsent(broken, "at " + kernel.now() + " ms: " + what);
    if (sought.equals(Optional.of(broken))) {
      throw new Sought();
    }
  }

  /**
   * @param what describes the case. It is called only if the invariant does not hold, because a run makes hundreds of
   *   thousands of checks
   */
  public void check(boolean holds, Invariant invariant, Supplier<String> what) {
    if (!holds) {
      report(invariant, what.get());
    }
  }

  public Map<Invariant, String> found() {
    return found;
  }
}
