package dev.torc.verticles.client.script;

import dev.torc.verticles.loop.Scopes;

/** Does several things on an event loop, one after the other. Each may end at once or later. */
final class InTurn {
  /** One of the things. */
  interface Step {
    /** @param next called once at the end of the step */
    void run(int place, Runnable next);
  }

  private enum State {
    RUNNING,
    ENDED,
    WAITING
  }

  private InTurn() {}

  static void run(int count, Step step, Runnable end) {
    run(0, count, step, end);
  }

  /** Most steps end at once. If each called the next one, thousands of them would need a deep stack. */
  private static void run(int first, int count, Step step, Runnable end) {
    for (int place = first; place < count; place++) {
      int following = place + 1;
      State[] state = {State.RUNNING};
      int current = place;
      Scopes.current().resume(() -> step.run(current, () -> {
        if (state[0] == State.WAITING) {
          run(following, count, step, end);
        }
        state[0] = State.ENDED;
      }));
      if (state[0] == State.RUNNING) {
        state[0] = State.WAITING;
        return;
      }
    }
    end.run();
  }
}
