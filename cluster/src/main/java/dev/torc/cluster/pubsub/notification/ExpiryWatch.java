package dev.torc.cluster.pubsub.notification;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.Expired;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.runtime.upkeep.BackgroundTask;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * Decides which node sends that a key has expired. Each replica finds the expired value in its own store. The first
 * live replica sends the event, and the others see it. If they see none within a second, the next one sends it. So a
 * replica that dies at that moment does not suppress the event.
 *
 * <p>
 * Before a replica sends the event, it asks a majority for the version of the key. If one of them has a later write,
 * this replica has missed it, and the key has not expired.
 *
 * <p>
 * A replica that was down or paused finds values that expired meanwhile. It ignores them, because the other replicas
 * have sent the events.
 */
public final class ExpiryWatch implements BackgroundTask {
  /** How long a replica waits for each live replica before it. */
  private static final long TURN_MILLIS = 1_000;
  /** How long an event is remembered that arrives before the own store has found the expired value. */
  private static final long REMEMBERED_MILLIS = 10_000;
  /** After a longer time without a tick, the process was paused. */
  private static final long PAUSE_MILLIS = 1_000;
  private static final long ANSWER_MILLIS = 1_000;
  private static final int MOST_CHECKS = 1_000;
  private static final int MOST_WAITING = 50_000;

  private final Supplier<Optional<Expired>> expired;
  private final Supplier<Optional<Expired>> sentByOthers;
  private final ToIntFunction<Key> replicasOf;
  private final Consumer<KeyEvent> send;
  /** Keys for which another replica is to send the event, the eldest first. */
  private final LinkedHashMap<Key, Turn> waiting = new LinkedHashMap<>();
  /** The events that were not expected yet, the eldest first. */
  private final LinkedHashMap<Key, Early> early = new LinkedHashMap<>();
  private int checks;
  private long lastTickMillis = Long.MIN_VALUE;
  private long upSinceWallMillis;

  /** @param sentMillis by the sender's wall clock. A value that expires later needs an event of its own */
  private record Early(long arrivedMillis, long sentMillis) {}

  /** @param before the number of live replicas whose turn comes first */
  private record Turn(long endMillis, int before) {}

  /**
   * @param expired the next value that has expired in the node's store. It is not called while too many keys wait, so
   *   the caller needs a limit, too
   * @param sentByOthers the next key for which another node has sent the event, with that node's wall time
   * @param replicasOf N of a key by the policy of its prefix; 0: the ring's
   * @param send receives each event that this node is to send
   */
  public ExpiryWatch(Supplier<Optional<Expired>> expired, Supplier<Optional<Expired>> sentByOthers,
      ToIntFunction<Key> replicasOf, Consumer<KeyEvent> send) {
    this.expired = expired;
    this.sentByOthers = sentByOthers;
    this.replicasOf = replicasOf;
    this.send = send;
  }

  @Override
  public void onTick(TaskContext context) {
    long now = context.now().steadyMillis();
    if (lastTickMillis == Long.MIN_VALUE || now - lastTickMillis > PAUSE_MILLIS) {
      upSinceWallMillis = context.now().wallMillis();
    }
    lastTickMillis = now;
    for (var sent = sentByOthers.get(); sent.isPresent(); sent = sentByOthers.get()) {
      onSent(sent.get(), now);
    }
    while (!early.isEmpty() && early.firstEntry().getValue().arrivedMillis + REMEMBERED_MILLIS <= now) {
      early.pollFirstEntry();
    }
    while (!waiting.isEmpty() && waiting.firstEntry().getValue().endMillis <= now) {
      var next = waiting.pollFirstEntry();
      take(next.getKey(), next.getValue().before - 1, context);
    }
    while (checks < MOST_CHECKS && waiting.size() < MOST_WAITING) {
      var next = expired.get();
      if (next.isEmpty()) {
        return;
      }
      onExpired(next.get(), context);
    }
  }

  private void onSent(Expired event, long now) {
    if (waiting.remove(event.key()) == null) {
      early.putLast(event.key(), new Early(now, event.atMillis()));
      if (early.size() > MOST_WAITING) {
        early.pollFirstEntry();
      }
    }
  }

  private void onExpired(Expired value, TaskContext context) {
    var owners = owners(value.key(), context);
    int place = owners.indexOf(context.self());
    boolean isKnownToOthers = owners.size() > 1 && value.atMillis() < upSinceWallMillis;
    var event = early.remove(value.key());
    if ((event == null || event.sentMillis < value.atMillis()) && place >= 0 && !isKnownToOthers) {
      take(value.key(), (int) owners.subList(0, place).stream().filter(context::isLive).count(), context);
    }
  }

  private List<NodeId> owners(Key key, TaskContext context) {
    return context.ring().preferenceList(key.slot(), replicasOf.applyAsInt(key)).owned().nodes();
  }

  private void take(Key key, int before, TaskContext context) {
    if (before > 0) {
      waiting.putLast(key, new Turn(context.now().steadyMillis() + TURN_MILLIS, before));
    } else {
      new Check(key, context).begin(context);
    }
  }

  /** Asks the node's own store first, then other replicas until a majority has answered or none is left. */
  private final class Check {
    private final Key key;
    private final List<NodeId> others;
    private int missing;

    private Check(Key key, TaskContext context) {
      this.key = key;
      var owners = owners(key, context);
      this.missing = Level.QUORUM.required(owners.size()) - 1;
      this.others = new ArrayList<>(owners);
      others.removeIf(node -> node.equals(context.self()) || !context.isLive(node));
    }

    private void begin(TaskContext context) {
      checks++;
      // An earlier sibling may still have its value.
      var outline = new StoreStep.Fetch(key, StoreStep.Fetch.NO_LIMIT).outlining(Outlines.SMALL_BYTES);
      context.ask(context.self(), outline, ANSWER_MILLIS, (answer, later) -> {
        if (answer.content() instanceof StoreAnswer.Held held && held.record().latestLive(
            later.now().wallMillis()).isEmpty()) {
          askNext(held.record().version(), later);
        } else {
          checks--;
        }
      });
    }

    private void askNext(VersionVector own, TaskContext context) {
      if (missing == 0 || others.isEmpty()) {
        checks--;
        send.accept(new KeyEvent(KeyEvent.Kind.EXPIRED, key));
        return;
      }
      context.ask(others.removeFirst(), new StoreStep.Fetch(key, 0), ANSWER_MILLIS, (answer, later) -> {
        var version = switch (answer.content()) {
          case StoreAnswer.Held held -> Optional.of(held.record().version());
          case StoreAnswer.HeldVersion held -> Optional.of(held.version());
          default -> Optional.<VersionVector>empty();
        };
        missing -= version.isPresent() ? 1 : 0;
        if (version.filter(seen -> !own.covers(seen)).isPresent()) {
          checks--;
        } else {
          askNext(own, later);
        }
      });
    }
  }
}
