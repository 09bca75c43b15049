package dev.torc.cluster.commit.executor;

import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.time.Pulse;
import java.util.Arrays;
import java.util.List;

/**
 * Limits the open batches of an executor. Below the limit, a request waits for no batch with other keys. At the limit,
 * requests queue and then share a batch, which costs less than several small ones.
 *
 * <p>
 * The limit grows with the round trip to a majority. So a request waits about as long for a place at each distance.
 *
 * <p>
 * The clients of a large batch soon send again. They would miss the next batch, and all batches would be half as large.
 * So the executor <em>lingers</em> after such a batch, until they are back, and for a millisecond at most.
 *
 * <p>
 * Most of the cost of a small batch does not depend on its requests. So if several clients have lately been active at
 * once, it lingers after a small batch too. That ends when all of them wait, or after five batch times.
 */
public final class BatchWindow {
  private static final long MIN_LINGER_MILLIS = 1;
  static final long MAX_LINGER_MILLIS = 10;
  private static final int LINGER_BATCH_TIMES = 5;

  /** A batch with fewer requests is small. */
  private static final int SMALL_BELOW = 8;
  /** What each batch takes from the peak of clients, and what that of a lone request takes. */
  private static final double FADING = 1 / 16.0;
  private static final double FADING_ALONE = 1 / 4.0;
  /** Fewer requests of a batch and behind it are no queue. */
  private static final int MIN_QUEUED = 4;

  private static final int MAX_BATCHES = 256;
  private static final long BATCH_EVERY_MICROS = 500;
  /** A busy machine alone adds so much to a ping. */
  private static final long NOISE_MICROS = 1_000;
  /** So many waiting requests make a batch of a good size. */
  private static final int ENOUGH_REQUESTS = 32;

  public interface Timer {
    /** Runs the task after that time, and then asks whether a round is due. */
    void after(long millis, Pulse.Task task);
  }

  private int open;
  private long openedMillis;
  private int limit = 1;
  /** Batches may hang, so one more round begins after each tick. */
  private boolean hasTicked;
  /** The executor lingers until so many requests wait; 0 if it does not linger. */
  private int expected;
  private long lingers;
  /** The recent peak of the requests of a batch and behind it. */
  private double clients;
  private Timer timer = (millis, task) -> task.run();

  public void setTimer(Timer afterLinger) { timer = afterLinger; }

  void onOpened(List<NodeId> replicas, EventContext context) {
    var distances = new long[replicas.size()];
    Arrays.setAll(distances, i -> context.estimates().distanceMicros(replicas.get(i)));
    Arrays.sort(distances);
    onOpened(distances[distances.length / 2], context.now().steadyMillis());
  }

  void onOpened(long majorityMicros, long nowMillis) {
    limit = Math.clamp(1 + (majorityMicros - NOISE_MICROS) / BATCH_EVERY_MICROS, 1, MAX_BATCHES);
    open++;
    openedMillis = nowMillis;
    hasTicked = false;
    expected = 0;
  }

  void onEnded() {
    open--;
  }

  /** @param requests of the batch, and those that wait */
  void onCommitted(int requests, long tookMillis) {
    clients = Math.clamp(Math.max(requests, clients - (requests > 1 ? FADING : FADING_ALONE)), 0, SMALL_BELOW);
    boolean isSmall = limit == 1 && requests < SMALL_BELOW;
    int awaited = isSmall ? (int) Math.ceil(clients) : Math.min(ENOUGH_REQUESTS, requests);
    if (awaited >= MIN_QUEUED && open == 0) {
      expected = awaited;
      long millis = Math.clamp(isSmall ? LINGER_BATCH_TIMES * tookMillis : 0, MIN_LINGER_MILLIS, MAX_LINGER_MILLIS);
      long linger = ++lingers;
      timer.after(millis, () -> expected = linger == lingers ? 0 : expected);
    }
  }

  /** On a starved node they are only slow, and further batches would take their CPU time. */
  void onTick(EventContext context) {
    hasTicked = context.now().steadyMillis() - openedMillis >= Math.max(MAX_LINGER_MILLIS,
        context.estimates().slackMillis());
  }

  /** Whether a further request would have no place if each waiting one had a batch of its own. */
  boolean hasQueue(int waiting) {
    return open + waiting >= limit;
  }

  /** Whether the next round of writes must wait. */
  boolean holdsBack(int waiting) {
    return waiting < (open >= limit && !hasTicked ? ENOUGH_REQUESTS : expected);
  }
}
