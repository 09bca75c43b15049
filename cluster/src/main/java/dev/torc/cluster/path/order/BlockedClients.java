package dev.torc.cluster.path.order;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.port.Precedence;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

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
 * Attempts on many keys would all conflict with each other, and with each push. So a pop of many keys is
 * <em>selective</em>: after a notice it tries only the noticed keys, and the next client takes the notice of another
 * key at once. A poll tries all keys.
 *
 * <p>
 * Redis serves such a client before any other command. So the writer's reply waits for these attempts.
 *
 * <p>
 * The clients of different nodes race for an element. One that keeps losing takes a place in the lines of all nodes, by
 * the time at which it has begun to wait ({@link Precedence}).
 */
public final class BlockedClients {
  /** After this time, another node has to name a key again. */
  static final long KNOWN_MILLIS = 3_000;
  static final int MOST_OTHERS = 100_000;
  /** A pop of up to so many keys tries all of them in each attempt. So their priority never depends on notices. */
  static final int FEW_KEYS = 16;
  /** A client renews its precedence after each attempt, so at least once a second. */
  private static final long PRECEDENCE_MILLIS = 1_500;
  private static final Comparator<KeyWaiter> OLDEST_FIRST = Comparator
      .<KeyWaiter>comparingLong(waiter -> waiter.sinceMicros)
      .thenComparingLong(waiter -> waiter.number);

  /** The event loops of a node share its blocked clients and their lines. One loop uses them at a time. */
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
    /** These keys may have an element. {@link KeyWaiter#onNothing} or {@link KeyWaiter#leave} must follow. */
    void onElements(List<Key> some);

    /** Ends the command with this error. Without one, it ends as after its time. */
    void end(Optional<RespValue> error);

    /** The commands of a key that name the same group compete for each element. Empty if it competes with none. */
    default Optional<Bytes> group() {
      return Optional.of(Bytes.EMPTY);
    }

    /** Whether an attempt can be limited to some of its keys. */
    default boolean maySelect() {
      return true;
    }
  }

  /** The lines of each key, by {@link KeyWaiter#line}. */
  private final Map<Key, Map<Object, Set<KeyWaiter>>> waiting = new LinkedHashMap<>();
  private final Map<Long, KeyWaiter> clients = new LinkedHashMap<>();
  /** Until when another node has clients that wait for the key, in steady time. */
  private final Map<Key, Map<NodeId, Long>> others = new LinkedHashMap<>();
  /** The commands that have waited and now try again, by each of their keys. */
  private final Map<Key, Set<KeyWaiter>> woken = new LinkedHashMap<>();
  private final Map<RemoteClient, RemoteWaiter> remote = new LinkedHashMap<>();
  private final StreamReaders readers = new StreamReaders();
  private long latestMicros;
  private long entered;

  private record RemoteClient(NodeId node, long client) {}

  private record RemoteWaiter(KeyWaiter waiter, long untilMillis) {}

  /** A command of another node, which gets the notices of elements itself. */
  private record RemoteCommand(Optional<Bytes> group) implements Command {
    @Override
    public void onElements(List<Key> some) {}

    @Override
    public void end(Optional<RespValue> error) {}
  }

  /** A writer that waits for attempts. */
  private static final class Writer {
    private final Action next;
    private int attempts;

    private Writer(Action next) {
      this.next = next;
    }

    private void onAttempt() {
      if (--attempts == 0) {
        next.run();
      }
    }
  }

  /** A command in the lines of its keys. */
  public final class KeyWaiter {
    private final long client;
    private final List<Key> keys;
    private final long sinceMicros;
    private final long number = entered++;
    private final Command command;
    /** Its group; else the waiter itself. */
    private final Object line;
    /** Those that wait for the present attempt, and for the next one. */
    private Set<Writer> writers = new LinkedHashSet<>(0);
    private Set<Writer> laterWriters = new LinkedHashSet<>(0);
    /** The keys that the present attempt checks without a notice. */
    private final Set<Key> polled = new LinkedHashSet<>(0);
    /** Whether it is trying to remove an element. */
    private boolean isTrying = true;
    private final boolean isSelective;
    /** Whether the present attempt leaves out the polled keys. */
    private boolean isPartial;
    /** Whether it tries because another pop has left elements. */
    private boolean isForRest;
    /** Whether it has found nothing once. Only then does its client count as blocked. */
    private boolean hasWaited;
    /** The keys of the elements that came before it began to try, and of those that came since. */
    private List<Key> tried = new ArrayList<>();
    private List<Key> missed = new ArrayList<>();

    private KeyWaiter(long client, List<Key> keys, long sinceMicros, Command command) {
      this.sinceMicros = sinceMicros;
      this.client = client;
      this.keys = keys;
      this.command = command;
      this.isSelective = keys.size() > FEW_KEYS && command.maySelect();
      this.line = command.group().<Object>map(name -> name).orElse(this);
      keys.forEach(key -> waiting.computeIfAbsent(key, unknown -> new LinkedHashMap<>(2))
          .computeIfAbsent(line, unknown -> new TreeSet<>(OLDEST_FIRST)).add(this));
    }

    /** Whether an earlier command has found each of its keys empty, and no element has come since. */
    public boolean followsIdleOnes() {
      for (var key : keys) {
        var rivals = waiting.get(key).get(line);
        if (!(isSelective ? rivals.stream().anyMatch(KeyWaiter::isIdle) : rivals.iterator().next().isIdle())) {
          return false;
        }
      }
      return true;
    }

    private boolean isIdle() { return hasWaited && tried.isEmpty() && missed.isEmpty(); }

    boolean isSelective() { return isSelective; }

    /** Chooses the keys of the attempt that begins, in the order of the command. Empty if it must try all. */
    List<Key> select() {
      isPartial = isSelective && !tried.isEmpty();
      return isPartial ? keys.stream().filter(key -> tried.contains(key) || missed.contains(key)).toList() : List.of();
    }

    /** Whether an element of the key waits for the end of the present attempt, which may find nothing. */
    private boolean defers(Key key) {
      return isTrying
          && (isSelective ? missed.isEmpty() && (tried.isEmpty() || tried.contains(key)) : !missed.contains(key));
    }

    /** Whether the present attempt follows the notice of an element. */
    public boolean expectsElement() {
      return !tried.isEmpty();
    }

    public Precedence precedence(boolean waits) {
      return new Precedence(client, sinceMicros, command.group().orElseThrow(), waits ? keys : List.of());
    }

    /** The command has found no element. Returns the keys to try again; empty if it has to wait. */
    public List<Key> onNothing() {
      hasWaited = true;
      tried = missed;
      missed = new ArrayList<>();
      if (!isPartial) {
        polled.clear();
      }
      isPartial = false;
      isForRest = false;
      endAttempt();
      writers.forEach(Writer::onAttempt);
      writers = laterWriters;
      laterWriters = new LinkedHashSet<>(0);
      var next = tried.isEmpty() ? polled : new LinkedHashSet<>(tried);
      if (!next.isEmpty()) {
        beginAttempt();
      }
      return List.copyOf(next);
    }

    private void beginAttempt() {
      isTrying = true;
      keys.forEach(key -> woken.computeIfAbsent(key, unknown -> new LinkedHashSet<>()).add(this));
    }

    private void endAttempt() {
      isTrying = false;
      keys.forEach(key -> removeFrom(woken, key));
    }

    private <N> void removeFrom(Map<N, Set<KeyWaiter>> lines, N name) {
      var waiters = lines.get(name);
      if (waiters != null && waiters.remove(this) && waiters.isEmpty()) {
        lines.remove(name);
      }
    }

    private void passOn(Key key) {
      var rivals = waiting.getOrDefault(key, Collections.emptyMap()).get(line);
      if (rivals != null) {
        wakeOne(rivals, key);
      }
    }

    /** A push of many elements has one notice. So the number of woken clients doubles while they find more. */
    private void passOnRest(Key key) {
      var idle = waiting.getOrDefault(key, Collections.emptyMap()).getOrDefault(line, Collections.emptySet()).stream()
          .filter(waiter -> !waiter.isTrying && !(waiter.command instanceof RemoteCommand))
          .limit(isForRest ? 2 : 1).toList();
      for (var waiter : idle) {
        waiter.isForRest = true;
        waiter.wake(key);
      }
      if (idle.isEmpty()) {
        passOn(key);
      }
    }

    private void wake(Key key) {
      beginAttempt();
      tried.add(key);
      command.onElements(List.of(key));
    }

    /**
     * The command has ended. Other clients get the elements that came for it.
     *
     * @param taken the key of the element that it has removed; empty if there is none
     * @param hasMore whether that key has further elements
     * @param changed its writers now wait for the attempts on these keys too
     */
    public void leave(Optional<Key> taken, boolean hasMore, List<Key> changed) {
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
      taken.filter(key -> hasMore).ifPresent(isSelective ? this::passOnRest : this::passOn);
      polled.forEach(BlockedClients.this::poll);
      var awaited = new ArrayList<>(changed);
      awaited.addAll(tried);
      awaited.addAll(missed);
      taken.ifPresent(awaited::add);
      passOn(writers, awaited);
      passOn(laterWriters, awaited);
    }

    private void passOn(Set<Writer> some, List<Key> changed) {
      for (var writer : some) {
        await(writer, changed);
        writer.onAttempt();
      }
    }

    /** The same if it has left no element, and has changed no other key. */
    public void leave(Optional<Key> taken) {
      leave(taken, false, List.of());
    }
  }

  /**
   * @param keys without duplicates. The command is trying them now
   * @param nowMicros wall time
   */
  public KeyWaiter enter(long client, List<Key> keys, long nowMicros, Command command) {
    latestMicros = Math.max(latestMicros, nowMicros);
    var waiter = new KeyWaiter(client, keys, latestMicros, command);
    clients.put(client, waiter);
    return waiter;
  }

  public StreamReaders readers() {
    return readers;
  }

  /** Whether a client of any node waits. */
  public boolean isAwaited() {
    return !waiting.isEmpty() || !others.isEmpty();
  }

  /** The key has got an element, through any node. */
  public void onElement(Key key) {
    waiting.getOrDefault(key, Collections.emptyMap()).values().forEach(line -> wakeOne(line, key));
  }

  private static void wakeOne(Set<KeyWaiter> line, Key key) {
    var first = line.iterator().next();
    if (first.defers(key)) {
      first.missed.add(key);
      return;
    }
    for (var waiter : line) {
      if (!waiter.isTrying) {
        waiter.wake(key);
        return;
      }
    }
    if (Collections.frequency(first.missed, key) < line.size()) {
      first.missed.add(key);
    }
  }

  private static Optional<KeyWaiter> firstLocal(Set<KeyWaiter> line, Predicate<KeyWaiter> among) {
    return line.stream().filter(waiter -> !(waiter.command instanceof RemoteCommand)).filter(among).findFirst();
  }

  /**
   * The first command of each line checks the key, because a notice may be lost. One that tries only other keys is
   * passed over, or a steady flow of their elements would put the check off for good.
   */
  public void poll(Key key) {
    for (var line : waiting.getOrDefault(key, Collections.emptyMap()).values()) {
      firstLocal(line, waiter -> !waiter.isSelective || waiter.tried.isEmpty()).or(() -> firstLocal(line, any -> true))
          .ifPresent(first -> {
            first.polled.add(key);
            if (!first.isTrying) {
              first.beginAttempt();
              first.command.onElements(List.of(key));
            }
          });
    }
  }

  /**
   * Whether commands that have waited now try to take the elements that these keys have got.
   *
   * @param next then follows their attempts and those that they cause, on any thread. It must only hand work over
   */
  public boolean afterAttemptsOn(List<Key> keys, Action next) {
    var writer = new Writer(next);
    await(writer, keys);
    return writer.attempts > 0;
  }

  /** A command of another node may make no attempt, because an older one there takes the element. */
  private void await(Writer writer, List<Key> keys) {
    for (var key : keys) {
      for (var waiter : woken.getOrDefault(key, Collections.emptySet())) {
        if (waiter.command instanceof RemoteCommand) {
          continue;
        }
        boolean isAdded = waiter.missed.contains(key)
            ? waiter.laterWriters.add(writer)
            : waiter.tried.contains(key) && waiter.writers.add(writer);
        writer.attempts += isAdded ? 1 : 0;
      }
    }
  }

  /** Whether a command has found the key empty, and still waits. */
  public boolean hasWaiter(Key key) {
    var lines = waiting.get(key);
    return lines != null && lines.values().stream().anyMatch(line -> line.iterator().next().hasWaited);
  }

  /** A client of another node has ended an attempt. It waits on, unless it names no keys. */
  public void onPrecedence(NodeId node, Precedence precedence, long nowMillis) {
    var client = new RemoteClient(node, precedence.client());
    Optional.ofNullable(remote.remove(client)).ifPresent(earlier -> earlier.waiter.leave(Optional.empty()));
    if (!precedence.keys().isEmpty() && remote.size() < MOST_OTHERS) {
      var waiter = new KeyWaiter(client.client, precedence.keys(), precedence.sinceMicros(),
          new RemoteCommand(Optional.of(precedence.group())));
      waiter.onNothing();
      remote.put(client, new RemoteWaiter(waiter, nowMillis + PRECEDENCE_MILLIS));
    }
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
    remote.values().stream().filter(it -> it.untilMillis < nowMillis).forEach(it -> it.waiter.leave(Optional.empty()));
    remote.values().removeIf(it -> it.untilMillis < nowMillis);
    others.values().removeIf(nodes -> {
      nodes.values().removeIf(until -> until < nowMillis);
      return nodes.isEmpty();
    });
    return List.copyOf(waiting.keySet());
  }

  /** False if the client does not wait. */
  public boolean end(long client, Optional<RespValue> error) {
    var waiter = clients.get(client);
    if (waiter != null) {
      waiter.command.end(error);
    }
    return waiter != null;
  }

  public boolean isWaiting(long client) {
    return clients.containsKey(client) && clients.get(client).hasWaited;
  }

  /** The number of clients that wait. */
  public int size() {
    return (int) clients.values().stream().filter(waiter -> waiter.hasWaited).count();
  }
}
