package dev.torc.cluster.membership.fitness;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.time.Probation;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.network.message.Fitness.Trouble;
import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Turns the troubles that a node has at each moment into its fitness. The node is unfit at once, and fit again after a
 * {@link Probation}. It then takes its anchors back quarter by quarter, because its code and its caches are cold.
 */
public final class FitnessJudge {

  static final long STABLE_MILLIS = 2_000;
  private static final long QUARTER_MILLIS = 2_000;

  /** A new process needs about a minute of work until its code is compiled. */
  static final long COLD_QUARTER_MILLIS = 15_000;

  /** A node that has just started lacks sources until it has its links, and looks for them again. */
  static final long SOURCES_MILLIS = 10_000;

  /** Of the troubles that may flap. The others end when a piece of work is complete. */
  private final Map<Trouble, Probation> probations = new EnumMap<>(Trouble.class);
  private final boolean isFounder;
  private boolean hasStarted;
  private boolean isWarm;
  private long sourcesAtMillis = Long.MAX_VALUE;
  private long troubledAtMillis = Long.MIN_VALUE / 2;

  /** @param isFounder whether the node begins a new cluster. Then it has missed nothing, and no peer is warmer */
  public FitnessJudge(boolean isFounder) {
    this.isFounder = isFounder;
    Stream.of(Trouble.DISK_FULL, Trouble.DISK_FAILING, Trouble.DISK_SLOW, Trouble.PAUSING, Trouble.CLOCK,
        Trouble.CUT_OFF, Trouble.LINK_FAILING)
        .forEach(trouble -> probations.put(trouble, new Probation(STABLE_MILLIS)));
  }

  /** A node that joins or leaves takes no anchors. It is busy with copies, and holds only a part of its keys. */
  public void onRing(Ring ring, NodeId self, Moment now) {
    if (ring.topology().flatMap(it -> it.member(self)).filter(it -> it.isJoining() || !it.isIn()).isPresent()) {
      troubledAtMillis = now.steadyMillis();
    }
  }

  /**
   * Called several times a second.
   *
   * @param lacksSources whether catching up waits for other nodes. Their start may in turn wait for this node
   */
  public Fitness judge(Fitness present, boolean lacksSources, Moment now) {
    sourcesAtMillis = lacksSources && !present.has(Trouble.STARTING)
        ? Math.min(sourcesAtMillis, now.steadyMillis())
        : now.steadyMillis();
    boolean waitsInVain = now.steadyMillis() - sourcesAtMillis >= SOURCES_MILLIS;
    boolean isBehind = present.has(Trouble.STARTING) || present.has(Trouble.AWAITING_HINTS);
    hasStarted |= !isBehind && !present.has(Trouble.CATCHING_UP);
    var fitness = hasStarted
        ? present
        : isFounder ? Fitness.FIT : present.with(Trouble.STARTING, isBehind || !waitsInVain);
    for (var it : probations.entrySet()) {
      if (present.has(it.getKey())) {
        it.getValue().onFault(now);
      }
      fitness = fitness.with(it.getKey(), it.getValue().lasts(now));
    }
    if (!fitness.isFitTo(Fitness.Duty.EXECUTE)) {
      troubledAtMillis = now.steadyMillis();
      return fitness;
    }
    long quarters = (now.steadyMillis() - troubledAtMillis) / (isWarm ? QUARTER_MILLIS : COLD_QUARTER_MILLIS);
    isWarm |= quarters >= Fitness.ALL_QUARTERS;
    return new Fitness(0, (int) Math.min(Fitness.ALL_QUARTERS, quarters));
  }
}
