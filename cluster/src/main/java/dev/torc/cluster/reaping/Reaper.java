package dev.torc.cluster.reaping;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.storage.slot.ScanPoint;
import dev.torc.cluster.upkeep.BackgroundTask;
import dev.torc.cluster.upkeep.TaskContext;
import java.util.OptionalLong;
import java.util.function.ToIntFunction;

/**
 * Removes tombstones. A tombstone overrides old values that a replica or a hint may still hold. So it may be dropped
 * only when no such copy exists, and not for its age alone.
 *
 * <p>
 * Each node does this for the slots whose first replica it is. A round starts only while every member of the ring can
 * be reached. The node asks each member for the age of its oldest hint. Then it looks at deletions that are older than
 * all hints and older than a grace period, key by key ({@link KeyReaping}). If all replicas held the identical record
 * for longer than any message lives, each drops exactly that record. The grace period covers messages on their way,
 * which are refused after their deadline, and hints that a slow write leaves.
 *
 * <p>
 * A round has two passes. The first looks again at the deletions that the last round found equal on all replicas
 * ({@link FirstLooks}), and removes those that still are. The second notes the deletions that have become old enough.
 * It continues where the last one ran out of room, so every slot gets its turn.
 *
 * <p>
 * A change of the ring or the loss of a member ends the round. A member that never returns must be removed before
 * tombstones can be dropped again. In doubt a tombstone stays. If a replica fails to drop one, anti-entropy copies it
 * back to the others, and a later round removes it. That costs a little space; a deleted value that comes back would be
 * an error.
 */
public final class Reaper implements BackgroundTask {
  private final ReapingConfig config;
  private final ToIntFunction<Key> replicasOf;
  private FirstLooks looks = new FirstLooks(ScanPoint.START, 0);
  private long nextRoundMillis = Long.MIN_VALUE;
  private Round round;

  /** @param replicasOf N of a key by the policy of its prefix; 0: the ring's */
  public Reaper(ReapingConfig config, ToIntFunction<Key> replicasOf) {
    this.config = config;
    this.replicasOf = replicasOf;
  }

  @Override
  public void onTick(TaskContext context) {
    if (round != null) {
      round.onTick(context);
      return;
    }
    long now = context.now().steadyMillis();
    if (now >= nextRoundMillis && isTimeForSecondLooks(now) && !context.ring().isEmpty()) {
      nextRoundMillis = now + config.intervalMillis();
      if (KeptCopies.canAsk(context)) {
        round = new Round();
        new KeptCopies(config, round::onKept).ask(context);
      }
    }
  }

  @Override
  public void onRing(TaskContext context) {
    forget();
  }

  @Override
  public void onPeerDown(NodeId peer, TaskContext context) {
    forget();
  }

  /** Whether a round is open. */
  public boolean isBusy() { return round != null; }

  /**
   * A late copy may become a hint until the round starts, when the members are asked for their hints. So the time
   * counts up to that start.
   */
  private boolean isTimeForSecondLooks(long nowMillis) {
    return looks.isEmpty() || nowMillis - looks.lastMillis() >= config.lateMillis();
  }

  private void forget() {
    round = null;
    looks = new FirstLooks(looks.from(), 0);
  }

  /** One round. Answers that arrive after its end are ignored. */
  private final class Round {
    private long beforeHlc;
    private Pass pass;

    private boolean isOver() { return round != this; }

    private void onTick(TaskContext context) {
      if (pass != null) {
        pass.onTick(context);
      }
    }

    private void onKept(OptionalLong before, TaskContext context) {
      if (isOver()) {
        return;
      }
      if (before.isEmpty()) {
        round = null;
        return;
      }
      beforeHlc = before.getAsLong();
      begin(!looks.isEmpty(), context);
    }

    private void begin(boolean isSecond, TaskContext context) {
      if (!isSecond) {
        looks = new FirstLooks(looks.next(), beforeHlc);
      }
      pass = new Pass(config, replicasOf, looks, isSecond, beforeHlc, this::isOver, (isDone, later) -> {
        if (isSecond && isDone) {
          begin(false, later);
        } else {
          round = null;
        }
      });
      pass.begin(context);
    }
  }
}
