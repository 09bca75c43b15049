package dev.torc.cluster.membership.fitness;

import dev.torc.cluster.network.message.Fitness;
import java.util.List;

/**
 * Decides how many executors share the requests of a node. One executor makes the largest batches, so further ones work
 * only while the present ones are saturated. The node first doubles its own, up to one for each event loop. Then it
 * leaves the last quarter of its anchors to the next replica, and later a second one.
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

  /** The same with half of the executors. */
  private static final double CALM_FOR_HALF = 0.3;
  /** Of three replicas, one executes two quarters in any case. */
  private static final int FEWEST_QUARTERS = 2;
  private static final double LEAST_SHARE = 0.1;
  private static final double MOST_SHARE = 0.6;

  private final int loops;
  private int executors = 1;
  private int quarters = Fitness.ALL_QUARTERS;
  private int saturatedSeconds;
  private int calmSeconds;

  public Saturation(int loops) {
    this.loops = loops;
  }

  /** Those of the first event loops are in use. */
  public int executors() {
    return executors;
  }

  /**
   * @param busy the part of the last second in which the executors in use have used their cores, from 0 to 1
   * @param requests how many have arrived in that second, for each quarter of the anchors
   */
  public void onSecond(double busy, List<Long> requests) {
    saturatedSeconds = busy >= SATURATED ? saturatedSeconds + 1 : 0;
    calmSeconds = busy < (quarters < Fitness.ALL_QUARTERS ? CALM : CALM_FOR_HALF) ? calmSeconds + 1 : 0;
    double share = requests.get(quarters - 1) / Math.max(1.0, requests.stream().mapToLong(Long::longValue).sum());
    if (saturatedSeconds > 0 && executors < loops) {
      executors = Math.min(loops, 2 * executors);
      saturatedSeconds = 0;
    } else if (saturatedSeconds >= SATURATED_SECONDS && quarters > FEWEST_QUARTERS && share >= LEAST_SHARE
        && share <= MOST_SHARE) {
      quarters--;
      saturatedSeconds = 0;
    } else if (calmSeconds >= CALM_SECONDS) {
      executors = quarters < Fitness.ALL_QUARTERS ? executors : Math.ceilDiv(executors, 2);
      quarters = Math.min(Fitness.ALL_QUARTERS, quarters + 1);
      calmSeconds = 0;
    }
  }

  /** The same fitness with no more quarters than the load allows. */
  public Fitness limit(Fitness fitness) {
    return fitness.quarters() <= quarters ? fitness : new Fitness(fitness.bits(), quarters);
  }
}
