package dev.torc.cluster.path.port;

import java.util.random.RandomGenerator;

/** The event loop on which commands run, with the clocks and the random numbers of its node. */
public interface Loop {
  /** Steady time. */
  long nanos();

  long wallMillis();

  long wallMicros();

  RandomGenerator random();

  /** Knows the command whose step the loop runs now. */
  CommandScope.Current scopes();

  /** Runs the action when the events of this turn are handled. */
  void atEnd(Action action);

  /** Runs the action in a later turn. Any thread may call this. */
  void later(Action action);

  /** Runs an action that is too long for the loop on another thread. */
  void aside(Action action);

  /** Runs the action after this time. The result cancels it. */
  Action after(long nanos, Action action);
}
