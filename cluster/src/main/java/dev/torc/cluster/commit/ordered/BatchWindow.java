package dev.torc.cluster.commit.ordered;

import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.ring.NodeId;
import java.util.Arrays;
import java.util.List;

/**
 * Limits the open batches of an executor. Below the limit, a request waits for no batch with other keys. At the limit,
 * requests queue and then share a batch, which costs less than several small ones.
 *
 * <p>
 * The limit grows with the round trip to a majority. So a request waits about as long for a place at each distance.
 */
final class BatchWindow {
  private static final int MIN_BATCHES = 1;
  private static final int MAX_BATCHES = 256;
  private static final long BATCH_EVERY_MICROS = 500;
  /** So many waiting requests make a batch of a good size. */
  private static final int ENOUGH_REQUESTS = 32;

  private int open;
  private int limit = MIN_BATCHES;
  /** Batches may hang, so one more round begins after each tick. */
  private boolean hasTicked;

  void onOpened(List<NodeId> replicas, EventContext context) {
    var distances = new long[replicas.size()];
    Arrays.setAll(distances, i -> context.estimates().distanceMicros(replicas.get(i)));
    Arrays.sort(distances);
    limit = (int) Math.min(MAX_BATCHES, MIN_BATCHES + distances[distances.length / 2] / BATCH_EVERY_MICROS);
    open++;
    hasTicked = false;
  }

  void onEnded() {
    open--;
  }

  void onTick() {
    hasTicked = true;
  }

  boolean isFull() { return open >= limit; }

  /** Whether the next round of writes must wait. */
  boolean holdsBack(int waiting) {
    return isFull() && !hasTicked && waiting < ENOUGH_REQUESTS;
  }
}
