package dev.torc.verticles.client.connection;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Access;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.Expiry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/**
 * Decides which commands of one connection may run at the same time. Commands on different keys may. A read waits for
 * earlier writes of its key, and a write for earlier reads, so that a pipelined GET sees the SET before it.
 *
 * <p>
 * Writes of one key do not wait for each other's answers. They take the same path to the same replica, which applies
 * them in order. There are three exceptions:
 *
 * <ul>
 * <li>large writes, because other messages may pass between their pieces
 * <li>writes that keep the TTL, because they read it first
 * <li>writes of several keys, because a later write could pass them while they wait for another key
 * </ul>
 *
 * <p>
 * A command on any key waits for all earlier commands, and all later commands wait for it.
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

  /** The place of one command in the order. {@link #done} is called once its reply is known. */
  public final class Claim {
    private final List<Bytes> keys;
    private final Mode mode;
    private final boolean barrier;
    private final Runnable start;
    private int blockedOn;

    private Claim(Command command, boolean waits, Runnable start) {
      var named = command.keys();
      this.keys = named.size() > 1 ? List.copyOf(new LinkedHashSet<>(named)) : named;
      this.mode = mode(command, waits);
      this.barrier = command.access() == Access.BARRIER;
      this.start = start;
    }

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
    private Deque<Claim> waiting;

    private boolean isAwaited() { return waiting != null && !waiting.isEmpty(); }
  }

  private final Map<Bytes, KeyState> states = new HashMap<>();
  private final Deque<Claim> behindBarrier = new ArrayDeque<>();
  private final Deque<Claim> ready = new ArrayDeque<>();
  private boolean starting;
  private int running;
  private boolean barrierRuns;

  /**
   * Adds a command to the order.
   *
   * @param waits whether a write waits for the answers to earlier writes, because it depends on them
   * @param start runs when it is the command's turn
   */
  public Claim claim(Command command, boolean waits, Runnable start) {
    return new Claim(command, waits, start);
  }

  /** Runs the command now, or when it is its turn. */
  public void submit(Claim claim) {
    if (!behindBarrier.isEmpty() || barrierRuns || claim.barrier && running > 0) {
      behindBarrier.add(claim);
    } else {
      enter(claim);
      startReady();
    }
  }

  private static Mode mode(Command command, boolean waits) {
    if (command.access() != Access.WRITE || waits) {
      return command.access() == Access.WRITE ? Mode.ALONE : Mode.READ;
    }
    return switch (command) {
      case DataCommand.Set set when set.value().size() <= LARGE_BYTES && !(set.expiry() instanceof Expiry.KeepTtl) ->
        Mode.WRITE;
      case DataCommand.Del del when del.keys().size() == 1 -> Mode.WRITE;
      default -> Mode.ALONE;
    };
  }

  private void enter(Claim claim) {
    running++;
    barrierRuns = claim.barrier;
    for (int i = 0; i < claim.keys.size(); i++) {
      var state = states.computeIfAbsent(claim.keys.get(i), absent -> new KeyState());
      if (!state.isAwaited() && isFree(state, claim.mode)) {
        state.active = claim.mode;
        state.count++;
      } else {
        state.waiting = state.waiting == null ? new ArrayDeque<>() : state.waiting;
        state.waiting.add(claim);
        claim.blockedOn++;
      }
    }
    if (claim.blockedOn == 0) {
      ready.add(claim);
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
        ready.poll().start.run();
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
    if (running == 0) {
      barrierRuns = false;
    }
    while (!behindBarrier.isEmpty() && !barrierRuns && (running == 0 || !behindBarrier.peek().barrier)) {
      enter(behindBarrier.poll());
    }
  }
}
