package dev.torc.cluster.data.time;

/**
 * The current time, passed to the core with each event.
 *
 * @param steadyMillis a clock that only moves forward, for timeouts and durations; its zero has no meaning
 * @param wallMillis the time of day in milliseconds since 1970; it may jump in both directions
 * @param isConfirmed whether that is a {@link ConfirmedTime}. Otherwise nothing may be destroyed for its age
 */
public record Moment(long steadyMillis, long wallMillis, boolean isConfirmed) {

  public Moment(long steadyMillis, long wallMillis) {
    this(steadyMillis, wallMillis, true);
  }

  public Moment plus(long millis) {
    return new Moment(steadyMillis + millis, wallMillis + millis, isConfirmed);
  }
}
