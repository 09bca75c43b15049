package dev.torc.cluster.data.version;

import java.util.Objects;
import java.util.Optional;

/**
 * The writes that a new write supersedes.
 *
 * @param context what the client has seen; empty if the write supersedes all that the coordinating replica holds
 * @param seen what else the client's session has seen of the key; it is superseded too, and is never rejected as
 *   unknown
 * @param latestOnly whether concurrent values are not kept; then the write supersedes all values, because its dot is
 *   the latest
 * @param untilMillis after this wall time the write gets no dot. Its client may have repeated it by then, and it would
 *   supersede that client's later writes
 */
public record Causality(Optional<Context> context, Context seen, boolean latestOnly, long untilMillis) {
  public static final long ANY_TIME = Long.MAX_VALUE;
  /** A plain write: it supersedes all that its coordinator holds. */
  public static final Causality BLIND = new Causality(Optional.empty(), Context.NOTHING, false);

  public Causality {
    Objects.requireNonNull(context);
    Objects.requireNonNull(seen);
  }

  public Causality(Optional<Context> context, Context seen, boolean latestOnly) {
    this(context, seen, latestOnly, ANY_TIME);
  }

  public Causality until(long wallMillis) {
    return wallMillis == untilMillis ? this : new Causality(context, seen, latestOnly, wallMillis);
  }

  public boolean isOverdue(long wallMillis) {
    return wallMillis > untilMillis;
  }

  /**
   * Whether a write with this causality supersedes {@code write}.
   *
   * @param held the version of the coordinating replica's record
   */
  public boolean supersedes(Dot write, VersionVector held) {
    return seen.covers(write) || (context.isEmpty() ? held.covers(write) : context.get().covers(write));
  }

  /**
   * The superseded writes as a version vector. The single dots are missing in it, and must be covered by {@code held}.
   */
  public VersionVector past(VersionVector held) {
    return (context.isEmpty() ? held : context.get().version()).merge(seen.version());
  }

  /**
   * Whether a replica with this version has seen the single dots. If it has not, its write would cover more than the
   * replica knows.
   */
  public boolean isWithin(VersionVector held) {
    return (seen.dot().isEmpty() || held.covers(seen.dot().get()))
        && (context.isEmpty() || context.get().dot().isEmpty() || held.covers(context.get().dot().get()));
  }

  /**
   * Whether a replica with this version has seen everything that the client names. Then the context needs no further
   * check.
   */
  public boolean isKnownTo(VersionVector held) {
    return seen.isCoveredBy(held) && (context.isEmpty() || context.get().isCoveredBy(held));
  }

  /** The single dots alone. A replica must have seen them before it can perform the write ({@link #isWithin}). */
  public Context single() {
    var dots = VersionVector.EMPTY;
    if (seen.dot().isPresent()) {
      dots = dots.with(seen.dot().get());
    }
    if (context.isPresent() && context.get().dot().isPresent()) {
      dots = dots.with(context.get().dot().get());
    }
    return Context.of(dots);
  }

  /** Whether the client names no writes, so that only those are superseded that the coordinator holds. */
  public boolean isBlind() {
    return context.isEmpty() && seen.isNothing();
  }

  /** The greatest HLC that the client names, or 0. */
  public long greatestHlc() {
    return Math.max(seen.greatestHlc(), context.isEmpty() ? 0 : context.get().greatestHlc());
  }

  public static Causality after(Context context) {
    return new Causality(Optional.of(context), Context.NOTHING, false);
  }
}
