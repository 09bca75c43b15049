package dev.torc.cluster.path.order;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.ring.NodeId;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The clients of this node that wait for an element of a list, a sorted set or a stream, and the keys that clients of
 * other nodes wait for. A waiting client holds no thread and no request.
 *
 * <p>
 * For each element that comes, one client tries to remove it. That is the one that has waited longest and does not try
 * already. The first in the line may be trying without an element, because a notice can be late and each key is checked
 * once a second. So one element waits for the end of that attempt, and only further ones go to the next clients.
 *
 * <p>
 * Redis serves such a client before any other command. So a read of its keys waits for the end of that attempt.
 */
public final class BlockedClients {
  /** After this time, another node has to name a key again. */
  private static final long KNOWN_MILLIS = 3_000;
  private static final int MOST_OTHERS = 100_000;

  /** The event loops of a node share its blocked clients and their places. One loop uses them at a time. */
  public interface Shared {
    /** As {@link BlockedClients#isAwaited}, without a wait for other loops. */
    boolean isAwaited();

    <T> T ask(Function<BlockedClients, T> use);

    default void change(Consumer<BlockedClients> use) {
      ask(all -> {
        use.accept(all);
        return all;
      });
    }
  }

  /** A command that waits. Its methods are called on any thread. */
  public interface Command {
    /** These keys may have an element. {@link Place#onNothing} or {@link Place#leave} must follow. */
    void onElements(List<Key> some);

    /** Ends the command with this error. Without one, it ends as after its time. */
    void end(Optional<RespValue> error);

    /** The commands of a key that name the same group compete for each element. Empty if it competes with none. */
    default Optional<Bytes> group() {
      return Optional.of(Bytes.EMPTY);
    }
  }

  /** The lines of each key, by {@link Place#line}. */
  private final Map<Key, Map<Object, Set<Place>>> waiting = new LinkedHashMap<>();
  private final Map<Long, Place> clients = new LinkedHashMap<>();
  /** Until when another node has clients that wait for the key, in steady time. */
  private final Map<Key, Map<NodeId, Long>> others = new LinkedHashMap<>();
  /** The commands that have waited and now try again, by each key that they may change. */
  private final Map<Key, Set<Place>> woken = new LinkedHashMap<>();

  /** A command in the lines of its keys. */
  public final class Place {
    private final long client;
    private final List<Key> keys;
    private final List<Key> changedKeys;
    private final Command command;
    /** Its group; else the place itself. */
    private final Object line;
    private List<Action> afterAttempt = new ArrayList<>(0);
    /** Whether it is trying to remove an element. */
    private boolean isTrying = true;
    /** Whether it has found nothing once. Only then does its client count as blocked. */
    private boolean hasWaited;
    /** The keys of the elements that came before it began to try, and of those that came since. */
    private List<Key> tried = new ArrayList<>();
    private List<Key> missed = new ArrayList<>();

    private Place(long client, List<Key> keys, List<Key> changedKeys, Command command) {
      this.changedKeys = changedKeys;
      this.client = client;
      this.keys = keys;
      this.command = command;
      this.line = command.group().<Object>map(name -> name).orElse(this);
    }

    /** The command has found no element. Returns the keys to try again; empty if it has to wait. */
    public List<Key> onNothing() {
      hasWaited = true;
      tried = missed;
      missed = new ArrayList<>();
      endAttempt();
      if (!tried.isEmpty()) {
        beginAttempt();
      }
      return List.copyOf(new LinkedHashSet<>(tried));
    }

    private void beginAttempt() {
      isTrying = true;
      changedKeys.forEach(key -> woken.computeIfAbsent(key, unknown -> new LinkedHashSet<>()).add(this));
    }

    private void endAttempt() {
      isTrying = false;
      changedKeys.forEach(key -> removeFrom(woken, key));
      var steps = afterAttempt;
      afterAttempt = new ArrayList<>(0);
      steps.forEach(Action::run);
    }

    private <N> void removeFrom(Map<N, Set<Place>> lines, N name) {
      var places = lines.get(name);
      if (places != null && places.remove(this) && places.isEmpty()) {
        lines.remove(name);
      }
    }

    private void passOn(Key key) {
      var rivals = waiting.getOrDefault(key, Collections.emptyMap()).get(line);
      if (rivals != null) {
        wakeOne(rivals, key);
      }
    }

    /**
     * The command has ended. Other clients get the elements that came for it.
     *
     * @param taken the key of the element that it has removed; empty if there is none
     */
    public void leave(Optional<Key> taken) {
      for (var key : keys) {
        waiting.computeIfPresent(key, (same, lines) -> {
          removeFrom(lines, line);
          return lines.isEmpty() ? null : lines;
        });
      }
      endAttempt();
      clients.remove(client, this);
      taken.ifPresent(tried::remove);
      tried.forEach(this::passOn);
      missed.forEach(this::passOn);
    }
  }

  /**
   * @param keys without duplicates. The command is trying them now
   * @param changedKeys all that it may change
   */
  public Place enter(long client, List<Key> keys, List<Key> changedKeys, Command command) {
    var place = new Place(client, keys, changedKeys, command);
    keys.forEach(key -> waiting.computeIfAbsent(key, unknown -> new LinkedHashMap<>(2))
        .computeIfAbsent(place.line, unknown -> new LinkedHashSet<>()).add(place));
    clients.put(client, place);
    return place;
  }

  /** Whether a client of any node waits. */
  public boolean isAwaited() {
    return !waiting.isEmpty() || !others.isEmpty();
  }

  /** The key has got an element, through any node. */
  public void onElement(Key key) {
    waiting.getOrDefault(key, Collections.emptyMap()).values().forEach(line -> wakeOne(line, key));
  }

  private static void wakeOne(Set<Place> line, Key key) {
    var first = line.iterator().next();
    if (first.isTrying && !first.missed.contains(key)) {
      first.missed.add(key);
      return;
    }
    for (var place : line) {
      if (!place.isTrying) {
        place.beginAttempt();
        place.tried.add(key);
        place.command.onElements(List.of(key));
        return;
      }
    }
    if (Collections.frequency(first.missed, key) < line.size()) {
      first.missed.add(key);
    }
  }

  /**
   * Whether a command that has waited now tries to change one of these keys.
   *
   * @param step then follows the end of that attempt, on any thread. It must only hand work over
   */
  public boolean afterAttemptOn(List<Key> keys, Action step) {
    for (int i = 0; i < keys.size() && !woken.isEmpty(); i++) {
      var places = woken.get(keys.get(i));
      if (places != null) {
        return places.iterator().next().afterAttempt.add(step);
      }
    }
    return false;
  }

  /** The nodes with clients that wait for the key. */
  public List<NodeId> nodes(Key key) {
    var nodes = others.get(key);
    return nodes == null ? List.of() : List.copyOf(nodes.keySet());
  }

  /** Clients of another node wait for these keys. */
  public void onOthers(NodeId node, List<Key> keys, long nowMillis) {
    for (var key : keys) {
      if (others.size() < MOST_OTHERS || others.containsKey(key)) {
        others.computeIfAbsent(key, unknown -> new LinkedHashMap<>(2)).put(node, nowMillis + KNOWN_MILLIS);
      }
    }
  }

  /** Drops what other nodes have not named again, and returns the keys that clients of this node wait for. */
  public List<Key> onSecond(long nowMillis) {
    others.values().removeIf(nodes -> {
      nodes.values().removeIf(until -> until < nowMillis);
      return nodes.isEmpty();
    });
    return List.copyOf(waiting.keySet());
  }

  /** False if the client does not wait. */
  public boolean end(long client, Optional<RespValue> error) {
    var place = clients.get(client);
    if (place != null) {
      place.command.end(error);
    }
    return place != null;
  }

  public boolean isWaiting(long client) {
    return clients.containsKey(client) && clients.get(client).hasWaited;
  }

  /** The number of clients that wait. */
  public int size() {
    return (int) clients.values().stream().filter(place -> place.hasWaited).count();
  }
}
