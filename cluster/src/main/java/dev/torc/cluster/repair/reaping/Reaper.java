package dev.torc.cluster.repair.reaping;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.runtime.upkeep.BackgroundTask;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToIntFunction;

/**
 * Removes tombstones. A tombstone overrides old values that a replica or a hint may still hold. So it may be dropped
 * only when no such copy exists, and not for its age alone.
 *
 * <p>
 * Each node does this for the slots whose first replica it is. A round begins with a {@link Census}: each member
 * reports its oldest hint, and a <em>watermark</em> that stands for all tombstones that it holds now. Then one
 * {@link Pass} looks at the deletions that are older than the hints and older than a grace period. If all replicas have
 * held the identical record since a watermark that is older than any message, each drops exactly that record. The grace
 * period covers messages on their way, which are refused after their deadline, and hints that a slow write leaves.
 *
 * <p>
 * A snapshot of a member's disk is such a copy, too. So the replicas store the numbers of the disks before each pass
 * ({@link Witnessing}), and then recognise the snapshot if it returns.
 *
 * <p>
 * A member that does not answer stops the slots of which it is a {@link Ring#keepers keeper}. It stops all slots while
 * nodes join or leave, and if this node has not seen it without hints under the present ring. A change of the ring or
 * the loss of another replica ends the round. In doubt a tombstone stays. If a replica fails to drop one, anti-entropy
 * copies it back to the others, and a later round removes it. That costs a little space; a deleted value that comes
 * back would be an error.
 */
public final class Reaper implements BackgroundTask {
  private final ReapingConfig config;
  private final ToIntFunction<Key> replicasOf;
  private final Witnessing witnessing;
  /** The latest census that is old enough to begin a window, and all later ones. */
  private final List<Census> taken = new ArrayList<>();
  private final Set<NodeId> clear = new TreeSet<>();
  /** Whether some members keep only some slots. Empty until that is needed for the present ring. */
  private Optional<Boolean> isDivided = Optional.empty();
  private long ringDigest;
  private long nextRoundMillis = Long.MIN_VALUE;
  private Round round;
  /** Whether the last pass has taken less than half of the interval. */
  private boolean hasTime = true;

  /** @param replicasOf N of a key by the policy of its prefix; 0: the ring's */
  public Reaper(ReapingConfig config, ToIntFunction<Key> replicasOf) {
    this.config = config;
    this.witnessing = new Witnessing(config);
    this.replicasOf = key -> witnessing.onKey(replicasOf.applyAsInt(key));
  }

  @Override
  public boolean needsConfirmedTime() {
    return true;
  }

  @Override
  public void onTick(TaskContext context) {
    long now = context.now().steadyMillis();
    if (round != null && round.pass != null) {
      hasTime = now - round.beganMillis < config.intervalMillis() / 2;
      round.pass.list(context);
    }
    if (round == null && now >= nextRoundMillis && !context.ring().firstReplicaRanges(context.self()).isEmpty()) {
      nextRoundMillis = now + config.intervalMillis();
      if (Census.canAskAll(context) || isDivided(context.ring())) {
        round = new Round(now);
        var begun = round;
        Census.take(config, context,
            (census, later) -> witnessing.begin(census, later, last -> begun.onCensus(census, last)));
      }
    }
  }

  @Override
  public void onRing(TaskContext context) {
    forget();
    isDivided = Optional.empty();
    witnessing.onRing(ringDigest != context.ring().digest());
    if (ringDigest != context.ring().digest()) {
      ringDigest = context.ring().digest();
      clear.clear();
    }
  }

  @Override
  public void onPeerDown(NodeId peer, TaskContext context) {
    if (context.ring().partners(context.self(), 0).contains(peer)) {
      forget();
    }
  }

  /** Whether a round is open. */
  public boolean isBusy() { return round != null; }

  private boolean isDivided(Ring ring) {
    if (isDivided.isEmpty()) {
      isDivided = Optional.of(!ring.isKeptByAll(0) && ring.isAtRest());
    }
    return isDivided.get();
  }

  private void forget() {
    round = null;
    taken.clear();
  }

  /** One round. Answers that arrive after its end are ignored. */
  private final class Round {
    private final long beganMillis;
    /** Null until the census has ended. */
    private Pass pass;

    private Round(long beganMillis) {
      this.beganMillis = beganMillis;
    }

    private boolean isOver() { return round != this; }

    private void onCensus(Census census, TaskContext context) {
      if (isOver()) {
        return;
      }
      if (isDivided(context.ring())) {
        census.narrow(clear);
      }
      taken.add(census);
      while (taken.size() > 1 && isOldEnough(taken.get(1))) {
        taken.removeFirst();
      }
      if (isOldEnough(taken.getFirst())) {
        pass = new Pass(config, replicasOf, new Window(taken.getFirst(), census), this::isOver, () -> round = null);
        pass.begin(hasTime, context);
      } else {
        round = null;
      }
    }

    /** A late copy may become a hint until the members are asked for their hints. So the time counts up to that. */
    private boolean isOldEnough(Census earlier) {
      return config.lateMillis() == 0 || beganMillis - earlier.endMillis() >= config.lateMillis();
    }
  }
}
