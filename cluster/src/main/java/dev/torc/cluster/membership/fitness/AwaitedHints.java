package dev.torc.cluster.membership.fitness;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.storage.HintAnswer;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.runtime.upkeep.BackgroundTask;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Finds out whether peers hold hints for this node. It asks each peer that comes up, and all peers after a sign that
 * this node has missed writes. It waits for a peer only while that peer's hints become fewer.
 */
public final class AwaitedHints implements BackgroundTask {

  static final long PATIENCE_MILLIS = 10_000;
  private static final long LOOK_MILLIS = 250;
  private static final long TIMEOUT_MILLIS = 1_000;

  /** A node that has reached a majority all the time stays fit beside so many hints. Votes repair their keys. */
  static final long FEW_HINTS = 100;

  public enum State {
    /** A peer has not answered yet. */
    UNKNOWN,
    /** Some peer delivers hints. */
    ARRIVING,
    NONE
  }

  private static final class Holder {
    /** The fewest in its answers; 0 before the first one. */
    private long hints;
    private long untilMillis;
    private long nextMillis = Long.MIN_VALUE;
    private final long ignored;

    private Holder(long ignored, Moment now) {
      this.ignored = ignored;
      this.untilMillis = now.steadyMillis() + PATIENCE_MILLIS;
    }
  }

  private final Map<NodeId, Holder> holders = new TreeMap<>();
  private final LongSupplier differences;
  private final Supplier<Fitness> disk;
  private final Consumer<State> listener;
  private long knownDifferences;
  private boolean wasStoring = true;
  private long nextSurveyMillis = Long.MIN_VALUE;
  /** Until then, a peer that comes up shows that this node returns to a majority, and not that the peer does. */
  private long returnsUntilMillis = Long.MIN_VALUE;

  /**
   * @param differences grows whenever a vote finds this node's copy of a key different from another one
   */
  public AwaitedHints(LongSupplier differences, Supplier<Fitness> disk, Consumer<State> listener) {
    this.differences = differences;
    this.disk = disk;
    this.listener = listener;
  }

  @Override
  public void onPeerUp(NodeId peer, TaskContext context) {
    long now = context.now().steadyMillis();
    long others = context.ring().members().stream().map(RingMember::id)
        .filter(node -> !node.equals(peer) && !node.equals(context.self()) && context.isLive(node)).count();
    if (context.ring().isEmpty() || 2 * (others + 1) <= context.ring().members().size()) {
      returnsUntilMillis = now + PATIENCE_MILLIS;
    }
    holders.put(peer, new Holder(now < returnsUntilMillis ? 0 : FEW_HINTS, context.now()));
    report();
  }

  @Override
  public void onTick(TaskContext context) {
    long now = context.now().steadyMillis();
    if (now >= nextSurveyMillis && takeSign()) {
      nextSurveyMillis = now + LOOK_MILLIS * context.ring().members().size();
      context.ring().members().stream().map(RingMember::id).filter(node -> !node.equals(context.self()))
          .forEach(peer -> holders.putIfAbsent(peer, new Holder(FEW_HINTS, context.now())));
    }
    holders.entrySet().removeIf(it -> !context.isLive(it.getKey()) || now >= it.getValue().untilMillis);
    holders.forEach((peer, holder) -> {
      if (now >= holder.nextMillis) {
        holder.nextMillis = Long.MAX_VALUE;
        context.ask(peer, new HintStep.CountKept(), TIMEOUT_MILLIS, (answer, later) -> onAnswer(holder, answer, later));
      }
    });
    report();
  }

  /** Whether a copy has differed since the last call, or the disk has begun or ceased to take writes. */
  private boolean takeSign() {
    long found = differences.getAsLong();
    boolean isStoring = disk.get().isFitTo(Fitness.Duty.STORE);
    boolean isSign = found != knownDifferences || isStoring != wasStoring;
    knownDifferences = found;
    wasStoring = isStoring;
    return isSign;
  }

  private static void onAnswer(Holder holder, StoreAnswer answer, TaskContext context) {
    long now = context.now().steadyMillis();
    holder.nextMillis = now + LOOK_MILLIS;
    if (answer instanceof HintAnswer.Tally tally) {
      long hints = tally.owners().stream().filter(owed -> owed.owner().equals(context.self()))
          .mapToLong(HintAnswer.Owed::hints).sum();
      if (holder.hints == 0 || hints < holder.hints) {
        holder.hints = hints;
        holder.untilMillis = hints <= holder.ignored ? now : now + PATIENCE_MILLIS;
      }
    }
  }

  private void report() {
    listener.accept(holders.isEmpty()
        ? State.NONE
        : holders.values().stream().anyMatch(holder -> holder.hints > holder.ignored) ? State.ARRIVING : State.UNKNOWN);
  }
}
