package dev.torc.cluster.commit.executor;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.quorum.operation.EventContext;
import java.util.List;

/**
 * Limits the open batches of an executor. Below the limit, a request waits for no batch with other keys. At the limit,
 * requests queue and then share a batch, which costs less than several small ones.
 *
 * <p>
 * The limit grows with the round trip to a majority. So a request waits about as long for a place at each distance.
 */
final class BatchWindow {
  /** A batch that is open for so long may hang. */
  private static final long HANGS_AFTER_MILLIS = 10;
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

  void onOpened(List<NodeId> replicas, EventContext context) {
    onOpened(Voters.majorityMicros(replicas, context), context.now().steadyMillis());
  }

  void onOpened(long majorityMicros, long nowMillis) {
    limit = Math.clamp(1 + (majorityMicros - NOISE_MICROS) / BATCH_EVERY_MICROS, 1, MAX_BATCHES);
    open++;
    openedMillis = nowMillis;
    hasTicked = false;
  }

  void onEnded() {
    open--;
  }

  /** On a starved node they are only slow, and further batches would take their CPU time. */
  void onTick(EventContext context) {
    hasTicked = context.now().steadyMillis() - openedMillis >= Math.max(HANGS_AFTER_MILLIS,
        context.estimates().slackMillis());
  }

  /** Whether a further request would have no place if each waiting one had a batch of its own. */
  boolean hasQueue(int waiting) {
    return open + waiting >= limit;
  }

  /** Whether the next round of writes must wait. */
  boolean holdsBack(int waiting) {
    return open >= limit && !hasTicked && waiting < ENOUGH_REQUESTS;
  }
}
