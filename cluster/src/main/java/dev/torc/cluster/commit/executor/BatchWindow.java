package dev.torc.cluster.commit.executor;

import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.time.Pulse;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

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
 */
public final class BatchWindow {
  public static final long LINGER_MILLIS = 1;
  /** Fewer requests of a batch and behind it are no queue. */
  private static final int MIN_QUEUED = 4;

  private static final int MAX_BATCHES = 256;
  private static final long BATCH_EVERY_MICROS = 500;
  /** A busy machine alone adds so much to a ping. */
  private static final long NOISE_MICROS = 1_000;
  /** So many waiting requests make a batch of a good size. */
  private static final int ENOUGH_REQUESTS = 32;

  private int open;
  private long openedMillis;
  private int limit = 1;
  /** Batches may hang, so one more round begins after each tick. */
  private boolean hasTicked;
  /** The executor lingers until so many requests wait; 0 if it does not linger. */
  private int expected;
  private long lingers;
  private Consumer<Pulse.Task> timer = Pulse.Task::run;

  /** @param afterLinger runs a task after {@link #LINGER_MILLIS}, and then asks whether a round is due */
  public void setTimer(Consumer<Pulse.Task> afterLinger) {
    timer = afterLinger;
  }

  void onOpened(List<NodeId> replicas, EventContext context) {
    var distances = new long[replicas.size()];
    Arrays.setAll(distances, i -> context.estimates().distanceMicros(replicas.get(i)));
    Arrays.sort(distances);
    limit = Math.clamp(1 + (distances[distances.length / 2] - NOISE_MICROS) / BATCH_EVERY_MICROS, 1, MAX_BATCHES);
    open++;
    openedMillis = context.now().steadyMillis();
    hasTicked = false;
    expected = 0;
  }

  void onEnded() {
    open--;
  }

  /** @param requests of the batch, and those that wait */
  void onCommitted(int requests) {
    if (requests >= MIN_QUEUED && open == 0) {
      expected = Math.min(ENOUGH_REQUESTS, requests);
      long linger = ++lingers;
      timer.accept(() -> expected = linger == lingers ? 0 : expected);
    }
  }

  /** On a starved node they are only slow, and further batches would take their CPU time. */
  void onTick(EventContext context) {
    hasTicked = context.now().steadyMillis() - openedMillis >= context.estimates().slackMillis();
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
