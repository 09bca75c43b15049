package dev.torc.cluster.fitness;

import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.storage.HintAnswer;
import dev.torc.cluster.storage.HintStep;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.upkeep.BackgroundTask;
import dev.torc.cluster.upkeep.TaskContext;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Finds out whether peers hold hints for this node. It asks each peer that comes up, and all peers after a time in
 * which this node took no writes. It waits for a peer only while that peer's hints become fewer.
 */
public final class AwaitedHints implements BackgroundTask {

  static final long PATIENCE_MILLIS = 10_000;
  private static final long LOOK_MILLIS = 250;
  private static final long TIMEOUT_MILLIS = 1_000;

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
  }

  private final Map<NodeId, Holder> holders = new TreeMap<>();
  private final BooleanSupplier missesWrites;
  private final Consumer<State> listener;
  private boolean hasMissed;

  /** @param missesWrites whether the disk of this node refuses writes, or takes them late */
  public AwaitedHints(BooleanSupplier missesWrites, Consumer<State> listener) {
    this.missesWrites = missesWrites;
    this.listener = listener;
  }

  @Override
  public void onPeerUp(NodeId peer, TaskContext context) {
    holders.computeIfAbsent(peer, first -> new Holder()).untilMillis = context.now().steadyMillis() + PATIENCE_MILLIS;
    report();
  }

  @Override
  public void onTick(TaskContext context) {
    boolean misses = missesWrites.getAsBoolean();
    if (hasMissed && !misses) {
      context.ring().members().forEach(member -> onPeerUp(member.id(), context));
    }
    hasMissed = misses;
    long now = context.now().steadyMillis();
    holders.entrySet().removeIf(it -> !context.isLive(it.getKey()) || now >= it.getValue().untilMillis);
    holders.forEach((peer, holder) -> {
      if (now >= holder.nextMillis) {
        holder.nextMillis = Long.MAX_VALUE;
        context.ask(peer, new HintStep.CountKept(), TIMEOUT_MILLIS, (answer, later) -> onAnswer(holder, answer, later));
      }
    });
    report();
  }

  private static void onAnswer(Holder holder, StoreAnswer answer, TaskContext context) {
    long now = context.now().steadyMillis();
    holder.nextMillis = now + LOOK_MILLIS;
    if (answer instanceof HintAnswer.Tally tally) {
      long hints = tally.owners().stream().filter(owed -> owed.owner().equals(context.self()))
          .mapToLong(HintAnswer.Owed::hints).sum();
      if (holder.hints == 0 || hints < holder.hints) {
        holder.hints = hints;
        holder.untilMillis = hints == 0 ? now : now + PATIENCE_MILLIS;
      }
    }
  }

  private void report() {
    listener.accept(holders.isEmpty()
        ? State.NONE
        : holders.values().stream().anyMatch(holder -> holder.hints > 0) ? State.ARRIVING : State.UNKNOWN);
  }
}
