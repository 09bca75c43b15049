package dev.torc.cluster.data.version;

/**
 * What one actor has added to a {@link Counter}. Only this actor adds to it, so of two copies the later one contains
 * the other. A deletion does not change the total. It says up to where the total is deleted, so counts that it has not
 * seen stay.
 *
 * @param actor that counts; {@link #UNSTAMPED} in an increment that no replica has performed yet
 * @param first the HLC of its first count. An actor that no longer holds its tally begins another one
 * @param last the HLC of its latest count
 * @param total all that it has added. It may wrap around, as the differences do not
 * @param deleted the value of {@code last} that a deletion has seen; 0 if there was none
 * @param deletedTotal the total at that time
 */
public record Tally(long actor, long first, long last, long total, long deleted, long deletedTotal)
    implements
      Comparable<Tally> {
  static final long UNSTAMPED = 0;

  public Tally {
    if (last < first || deleted != 0 && deleted < first || deleted > last || deleted == 0 && deletedTotal != 0) {
      throw new IllegalArgumentException("a tally from " + first + " to " + last + ", deleted up to " + deleted);
    }
  }

  /** What is left of the total. */
  long number() {
    return total - deletedTotal;
  }

  boolean isDeleted() { return deleted == last; }

  Tally plus(long by, long hlc) {
    return new Tally(actor, first, hlc, total + by, deleted, deletedTotal);
  }

  Tally delete() {
    return new Tally(actor, first, last, total, last, total);
  }

  /** Both copies together. They have the same actor and the same first count. */
  Tally join(Tally other) {
    var counted = last >= other.last ? this : other;
    var removed = deleted >= other.deleted ? this : other;
    return new Tally(actor, first, counted.last, counted.total, removed.deleted, removed.deletedTotal);
  }

  /** By actor, then by the first count. */
  @Override
  public int compareTo(Tally other) {
    int byActor = Long.compare(actor, other.actor);
    return byActor != 0 ? byActor : Long.compare(first, other.first);
  }
}
