package dev.torc.cluster.network.message;

import java.util.List;
import java.util.stream.LongStream;

/**
 * The parts of a request's time that the nodes have measured. The rest is the wait for other replicas.
 *
 * @param queueMillis at the executor, behind other requests
 * @param executionMillis of the rounds that have run it
 * @param diskMillis for which the coordinator or the executor has waited for its own store
 * @param retryMillis of the attempts before the last one, with their pauses
 */
public record Spent(long queueMillis, long executionMillis, long diskMillis, long retryMillis, long retries) {
  public static final Spent NOTHING = new Spent(0, 0, 0, 0, 0);
  /** A plain request waits only for the disk. With these, it allocates nothing unless it is slow. */
  private static final List<Spent> SHORT_ON_DISK = LongStream.range(0, 256)
      .mapToObj(millis -> new Spent(0, 0, millis, 0, 0)).toList();

  public static Spent inQueue(long millis) {
    return millis == 0 ? NOTHING : new Spent(millis, 0, 0, 0, 0);
  }

  public static Spent executing(long millis) {
    return millis == 0 ? NOTHING : new Spent(0, millis, 0, 0, 0);
  }

  public static Spent onDisk(long millis) {
    return millis < SHORT_ON_DISK.size() ? SHORT_ON_DISK.get((int) millis) : new Spent(0, 0, millis, 0, 0);
  }

  public static Spent retrying(long millis, long retries) {
    return new Spent(0, 0, 0, millis, retries);
  }

  public boolean isNothing() { return (queueMillis | executionMillis | diskMillis | retryMillis | retries) == 0; }

  /** For steps that follow each other. */
  public Spent plus(Spent later) {
    if (later.isNothing()) {
      return this;
    }
    return isNothing()
        ? later
        : new Spent(queueMillis + later.queueMillis, executionMillis + later.executionMillis,
            diskMillis + later.diskMillis, retryMillis + later.retryMillis, retries + later.retries);
  }

  /** For requests that run at the same time. */
  public Spent max(Spent other) {
    return isNothing()
        ? other
        : new Spent(Math.max(queueMillis, other.queueMillis), Math.max(executionMillis, other.executionMillis),
            Math.max(diskMillis, other.diskMillis), Math.max(retryMillis, other.retryMillis),
            Math.max(retries, other.retries));
  }
}
