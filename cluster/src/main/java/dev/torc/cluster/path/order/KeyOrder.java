package dev.torc.cluster.path.order;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Access;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.option.Expiry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/**
 * Decides which commands of one connection may run at the same time. Commands on different keys may. A read waits for
 * earlier writes of its key, and a write for earlier reads, so that a pipelined GET sees the SET before it.
 *
 * <p>
 * Writes of one key do not wait for each other's answers. The coordinator's queue keeps their order. There are three
 * exceptions:
 *
 * <ul>
 * <li>large writes, because other messages may pass between their pieces
 * <li>writes that keep the TTL, because they read it first
 * <li>writes of several keys, because a later write could pass them while they wait for another key
 * </ul>
 *
 * <p>
 * A command on any key waits for all earlier commands, and all later commands wait for it. So does a run of PUBLISH
 * commands, whose messages keep their order.
 *
 * <p>
 * So does a run of ordered commands. They start together and in their order, which the line of the connection keeps.
 * Plain commands that wait between two ordered ones join the run. Commands that keep only the {@link SlotOrder} are in
 * other lines than the rest, so they form runs of their own. A command with an id is in no common line, so it waits
 * like a command on any key.
 */
public final class KeyOrder {
  private static final int LARGE_BYTES = 32 * 1024;

  private enum Mode {
    READ,
    WRITE,
    ALONE;

    private boolean goesWith(Mode active) {
      return this == active && this != ALONE;
    }
  }

  /** A command that waits for its turn. */
  public interface Waiting {
    /** @param asOrdered whether it is ordered, or has joined ordered commands */
    void start(boolean asOrdered);

    /** Asked only if it waits between two ordered commands. */
    default boolean mayJoin() {
      return false;
    }

    /** Whether it takes the line of its slot, if it is ordered. */
    default boolean isWithinSlot() { return false; }

    /** Whether no line keeps its place, if it is ordered. */
    default boolean runsAlone() {
      return false;
    }
  }

  /** The place of one command in the order. {@link #done} is called once its reply is known. */
  public final class OrderEntry {
    private List<Bytes> keys;
    private final Mode mode;
    private final Access access;
    private final Waiting waiting;
    private final boolean isPublish;
    private boolean isOrdered;
    private int blockedOn;

    private OrderEntry(Command command, boolean isOrdered, boolean waits, Waiting waiting) {
      var named = isOrdered ? List.<Bytes>of() : command.keys();
      this.keys = named.size() > 1 ? List.copyOf(new LinkedHashSet<>(named)) : named;
      this.mode = mode(command, waits);
      this.access = command.access();
      this.isPublish = command instanceof PubSubCommand.Publish && !isOrdered;
      this.isOrdered = isOrdered;
      this.waiting = waiting;
    }

    private boolean isBarrier() { return isOrdered ? waiting.runsAlone() : access == Access.BARRIER; }

    public void done() {
      running--;
      for (int i = 0; i < keys.size(); i++) {
        release(keys.get(i));
      }
      passBarrier();
      startReady();
    }
  }

  private static final class KeyState {
    private Mode active;
    private int count;
    /** Null until a command waits, which few do. */
    private Deque<OrderEntry> waiting;

    private boolean isAwaited() { return waiting != null && !waiting.isEmpty(); }
  }

  private final Map<Bytes, KeyState> states = new LinkedHashMap<>();
  private final Deque<OrderEntry> behindBarrier = new ArrayDeque<>();
  private final Deque<OrderEntry> ready = new ArrayDeque<>();
  private boolean starting;
  private int running;
  private boolean barrierRuns;
  private boolean publishRun;
  private boolean orderedRun;
  private boolean slotRun;

  /**
   * Adds a command to the order.
   *
   * @param waits whether a write waits for the answers to earlier writes, because it depends on them
   */
  public OrderEntry newEntry(Command command, boolean isOrdered, boolean waits, Waiting waiting) {
    return new OrderEntry(command, isOrdered, waits, waiting);
  }

  /** Runs the command now, or when it is its turn. */
  public void submit(OrderEntry entry) {
    if (behindBarrier.isEmpty() && mayEnter(entry)) {
      enter(entry);
    } else {
      if (entry.isOrdered) {
        joinLast();
      }
      behindBarrier.add(entry);
      passBarrier();
    }
    startReady();
  }

  /** Whether all commands are done. */
  public boolean isIdle() { return running == 0 && behindBarrier.isEmpty(); }

  private boolean mayEnter(OrderEntry entry) {
    if (running == 0 || barrierRuns) {
      return running == 0 || (publishRun && entry.isPublish);
    }
    return !entry.isBarrier() && (entry.access == Access.NONE
        || (entry.isOrdered == orderedRun && (!orderedRun || entry.waiting.isWithinSlot() == slotRun)));
  }

  /** The commands that wait behind the last ordered one become ordered, if all of them may. */
  private void joinLast() {
    var between = new ArrayList<OrderEntry>();
    boolean followsOrdered = orderedRun;
    for (var earlier : behindBarrier.reversed()) {
      if (earlier.isOrdered) {
        followsOrdered = true;
        break;
      }
      if (!earlier.waiting.mayJoin()) {
        return;
      }
      between.add(earlier);
    }
    if (followsOrdered) {
      for (var joined : between) {
        joined.isOrdered = true;
        joined.keys = List.of();
      }
    }
  }

  private static Mode mode(Command command, boolean waits) {
    if (command.access() != Access.WRITE || waits) {
      return command.access() == Access.WRITE ? Mode.ALONE : Mode.READ;
    }
    return switch (command) {
      case DataCommand.Set set when set.value().size() <= LARGE_BYTES && !(set.expiry() instanceof Expiry.KeepTtl) ->
        Mode.WRITE;
      default -> Mode.ALONE;
    };
  }

  private void enter(OrderEntry entry) {
    if (running++ == 0) {
      barrierRuns = entry.isBarrier();
      publishRun = entry.isPublish;
      orderedRun = entry.isOrdered;
      slotRun = entry.waiting.isWithinSlot();
    }
    for (int i = 0; i < entry.keys.size(); i++) {
      var state = states.computeIfAbsent(entry.keys.get(i), absent -> new KeyState());
      if (!state.isAwaited() && isFree(state, entry.mode)) {
        state.active = entry.mode;
        state.count++;
      } else {
        state.waiting = state.waiting == null ? new ArrayDeque<>() : state.waiting;
        state.waiting.add(entry);
        entry.blockedOn++;
      }
    }
    if (entry.blockedOn == 0) {
      ready.add(entry);
    }
  }

  /**
   * Starts ready commands in a loop. A command may end at once and make others ready, and recursion would exhaust the
   * stack.
   */
  private void startReady() {
    if (starting) {
      return;
    }
    starting = true;
    try {
      while (!ready.isEmpty()) {
        var next = ready.poll();
        next.waiting.start(next.isOrdered);
      }
    } finally {
      starting = false;
    }
  }

  private static boolean isFree(KeyState state, Mode mode) {
    return state.count == 0 || mode.goesWith(state.active);
  }

  private void release(Bytes key) {
    var state = states.get(key);
    state.count--;
    while (state.isAwaited() && isFree(state, state.waiting.peek().mode)) {
      var next = state.waiting.poll();
      state.active = next.mode;
      state.count++;
      if (--next.blockedOn == 0) {
        ready.add(next);
      }
    }
    if (state.count == 0) {
      states.remove(key, state);
    }
  }

  private void passBarrier() {
    while (!behindBarrier.isEmpty() && mayEnter(behindBarrier.peek())) {
      enter(behindBarrier.poll());
    }
  }
}
