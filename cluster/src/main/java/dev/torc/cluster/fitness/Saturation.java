package dev.torc.cluster.fitness;

import dev.torc.cluster.message.Fitness;
import java.util.List;

/**
 * Decides how many quarters of its anchors a node executes under load. One executor for all keys makes the largest
 * batches. If that one is saturated, it leaves its last quarter to the next replica, and later a second one.
 *
 * <p>
 * Requests that share keys have one anchor. A quarter with most of the requests stays, because it would only saturate
 * the next replica.
 */
public final class Saturation {
  static final int SATURATED_SECONDS = 2;
  static final int CALM_SECONDS = 10;
  private static final double SATURATED = 0.8;
  /** With one more quarter, the load stays below {@link #SATURATED}. */
  private static final double CALM = 0.45;
  /** Of three replicas, one executes two quarters in any case. */
  private static final int FEWEST_QUARTERS = 2;
  private static final double LEAST_SHARE = 0.1;
  private static final double MOST_SHARE = 0.6;

  private int quarters = Fitness.ALL_QUARTERS;
  private int saturatedSeconds;
  private int calmSeconds;

  /**
   * @param busy the part of the last second in which the executors have used their cores, from 0 to 1
   * @param requests how many have arrived in that second, for each quarter of the anchors
   */
  public void onSecond(double busy, List<Long> requests) {
    saturatedSeconds = busy >= SATURATED ? saturatedSeconds + 1 : 0;
    calmSeconds = busy < CALM ? calmSeconds + 1 : 0;
    double share = requests.get(quarters - 1) / Math.max(1.0, requests.stream().mapToLong(Long::longValue).sum());
    if (saturatedSeconds >= SATURATED_SECONDS && quarters > FEWEST_QUARTERS && share >= LEAST_SHARE
        && share <= MOST_SHARE) {
      quarters--;
      saturatedSeconds = 0;
    } else if (calmSeconds >= CALM_SECONDS) {
      quarters = Math.min(Fitness.ALL_QUARTERS, quarters + 1);
      calmSeconds = 0;
    }
  }

  /** The same fitness with no more quarters than the load allows. */
  public Fitness limit(Fitness fitness) {
    return fitness.quarters() <= quarters ? fitness : new Fitness(fitness.bits(), quarters);
  }
}
