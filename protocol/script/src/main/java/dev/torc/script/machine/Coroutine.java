package dev.torc.script.machine;

import dev.torc.script.value.Identified;
import dev.torc.script.value.LiveValues;
import dev.torc.script.value.Memory;
import java.util.Locale;

/** A function of the script that can pause. Its calls wait in {@link Frame}s, so it needs no thread. */
public final class Coroutine extends Identified {
  private static final int OVERHEAD = 64;

  /** What a coroutine does. */
  public enum State {
    SUSPENDED,
    RUNNING,
    /** It waits for another coroutine. */
    NORMAL,
    DEAD;

    /** The word of Lua. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  final Closure function;
  State state = State.SUSPENDED;
  /** The last call, while the coroutine does not run. Null before its start. */
  Frame frame;
  /** The coroutine that waits for this one. */
  Coroutine waiting;
  /** The last call before this coroutine began to run. */
  Frame waitingFrame;
  /** The nested calls of the machine when this coroutine began to run. */
  int depth;

  Coroutine(Closure function, Memory memory) {
    super(memory);
    memory.charge(OVERHEAD);
    this.function = function;
  }

  public State state() {
    return state;
  }

  @Override
  protected long footprint() {
    return OVERHEAD;
  }

  @Override
  protected void reach(LiveValues live) {
    live.add(function);
    live.add(waiting);
    live.add(frame);
    live.add(waitingFrame);
  }
}
