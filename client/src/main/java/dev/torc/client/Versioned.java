package dev.torc.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What a read has found in a key.
 *
 * @param <V> the type of the values
 */
public final class Versioned<V> {
  private final Optional<V> value;
  private final List<V> siblings;
  private final CausalContext context;
  private final Optional<Duration> timeToLive;

  Versioned(Optional<V> value, List<V> siblings, CausalContext context, Optional<Duration> timeToLive) {
    this.value = value;
    this.siblings = List.copyOf(siblings);
    this.context = context;
    this.timeToLive = timeToLive;
  }

  /** What the resolver makes of the siblings. Without a resolver, the latest write decides, which may be a deletion. */
  public Optional<V> value() {
    return value;
  }

  /** The different values of concurrent writes, the latest first. Usually there is one, or none. */
  public List<V> siblings() {
    return siblings;
  }

  /** Covers all siblings. */
  public CausalContext context() {
    return context;
  }

  /** The time that the latest sibling had left; empty if it does not expire. */
  public Optional<Duration> timeToLive() {
    return timeToLive;
  }

  @Override
  public String toString() {
    return "Versioned" + siblings;
  }
}
