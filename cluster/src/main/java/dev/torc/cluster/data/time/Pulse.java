package dev.torc.cluster.data.time;

import java.util.function.BooleanSupplier;

/**
 * Calls the machines of an event loop as often as they need it. While an operation is open, that is every 10 ms,
 * because the machines check deadlines then. After a tenth of a second without one, it is a tenth as often. So an idle
 * node uses almost no CPU time.
 */
public final class Pulse {
  static final long QUICK_MILLIS = 10;
  /** Well below the pause from which a coordinator concludes that its process was suspended. */
  static final long SLOW_MILLIS = 100;
  static final int CALM_TICKS = 10;

  public interface Task {
    void run();
  }

  /** A timer of the loop. */
  public interface Timer {
    /** @return stops the timer */
    Task every(long millis, Task task);
  }

  private final Timer timer;
  private final Task tick;
  private final BooleanSupplier isBusy;
  private Task end = () -> {};
  private boolean isQuick;
  private int calm;

  /**
   * The pulse begins with the first {@link #quicken}.
   *
   * @param isBusy whether an operation is open
   */
  public Pulse(Timer timer, Task tick, BooleanSupplier isBusy) {
    this.timer = timer;
    this.tick = tick;
    this.isBusy = isBusy;
  }

  /** Called when an operation begins, or is about to begin. */
  public void quicken() {
    if (!isQuick) {
      beat(true);
    }
  }

  private void beat(boolean quickly) {
    end.run();
    isQuick = quickly;
    calm = 0;
    end = timer.every(quickly ? QUICK_MILLIS : SLOW_MILLIS, this::onTick);
  }

  private void onTick() {
    tick.run();
    calm = isBusy.getAsBoolean() ? 0 : calm + 1;
    if (calm == 0) {
      quicken();
    } else if (isQuick && calm >= CALM_TICKS) {
      beat(false);
    }
  }
}
