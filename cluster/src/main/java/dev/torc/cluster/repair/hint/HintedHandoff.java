package dev.torc.cluster.repair.hint;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.HintAnswer.Missed;
import dev.torc.cluster.data.storage.HintAnswer.Owed;
import dev.torc.cluster.data.storage.HintAnswer.Tally;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.runtime.upkeep.BackgroundTask;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/**
 * Delivers hints to their owners as soon as these can be reached. Every second it asks the store how many hints there
 * are. Each owner gets its hints by a {@link Delivery} of its own, independent of the others.
 *
 * <p>
 * Hints that are too old or too many move to other replicas ({@link Bounds}). This node then reports to the owner that
 * it missed writes, once for each time in this process. The owner compares its records with the other replicas at once.
 *
 * <p>
 * A hint may be the only copy of an acknowledged write. So it is dropped only after the owner has confirmed that it has
 * the write on disk. Delivering a hint twice does no harm (Dynamo, DeCandia et al. 2007, section 4.6).
 */
public final class HintedHandoff implements BackgroundTask {
  private static final long LOOK_EVERY_MILLIS = 1_000;
  /** For a step on the hints of all owners. */
  static final long TIMEOUT_MILLIS = 2_000;
  /** The shortest time between two such reports to an owner. */
  private static final long REPORT_EVERY_MILLIS = 30_000;

  private final TreeMap<NodeId, Delivery> deliveries = new TreeMap<>();
  private final TreeMap<NodeId, Report> reports = new TreeMap<>();
  private final HintLimits limits;
  private final Replicas replicas;
  private final Bounds bounds;
  private final Consumer<Tally> listener;
  private boolean isLooking;
  private long looksAt = Long.MIN_VALUE;

  /** What was reported to an owner about the hints that it missed. */
  private static final class Report {
    private long knownMillis;
    private long nextAt = Long.MIN_VALUE;
  }

  /**
   * @param replicasOf N of a key by the policy of its prefix; 0: the ring's
   * @param listener gets the number of hints each time they are counted
   */
  public HintedHandoff(HintLimits limits, ToIntFunction<Key> replicasOf, Consumer<Tally> listener) {
    this.limits = limits;
    this.replicas = new Replicas(replicasOf);
    this.bounds = new Bounds(limits, replicas);
    this.listener = listener;
  }

  @Override
  public void onTick(TaskContext context) {
    if (!isLooking && context.now().steadyMillis() >= looksAt) {
      isLooking = true;
      context.ask(context.self(), new HintStep.CountKept(), TIMEOUT_MILLIS, this::onTally);
    }
    deliveries.values().removeIf(Delivery::isDone);
    deliveries.values().forEach(delivery -> delivery.onTick(context));
    bounds.onTick(context);
  }

  @Override
  public void onPeerUp(NodeId peer, TaskContext context) {
    bounds.onPeerUp();
    var delivery = deliveries.get(peer);
    if (delivery != null) {
      delivery.onUp();
    } else {
      // A hint that is younger than the last count may be the only copy of a write for which a read waits.
      looksAt = Long.MIN_VALUE;
    }
  }

  private void onTally(StoreAnswer answer, TaskContext context) {
    isLooking = false;
    looksAt = context.now().steadyMillis() + LOOK_EVERY_MILLIS;
    if (answer instanceof Tally tally) {
      listener.accept(tally);
      for (Owed owed : tally.owners()) {
        deliveries.computeIfAbsent(owed.owner(), owner -> new Delivery(owner, replicas, limits)).begin(owed.hints());
      }
      bounds.onTally(tally, context);
      tally.missed().forEach(missed -> report(missed, context));
    }
  }

  /** This process reports each loss of hints to an owner once. */
  private void report(Missed missed, TaskContext context) {
    var report = reports.computeIfAbsent(missed.owner(), unknown -> new Report());
    long now = context.now().steadyMillis();
    if (report.knownMillis == missed.lastMillis() || now < report.nextAt || !context.isLive(missed.owner())) {
      return;
    }
    report.nextAt = now + REPORT_EVERY_MILLIS;
    context.ask(missed.owner(), new HintStep.ReportMissed(), Transfer.TIMEOUT_MILLIS, (answer, then) -> {
      if (answer instanceof StoreAnswer.Confirmed) {
        report.knownMillis = missed.lastMillis();
      } else {
        report.nextAt = then.now().steadyMillis();
      }
    });
  }
}
