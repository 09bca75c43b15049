package dev.torc.cluster.data.time;

import java.util.function.BooleanSupplier;

/**
 * Selects the ticks of a {@link Pulse} that background work gets. Requests of clients quicken the pulse of the loop.
 * Background work follows it only while it has requests too.
 */
public final class BackgroundTicks {
  private final Pulse.Task tick;
  private final BooleanSupplier isBusy;
  private long tickedMillis = Long.MIN_VALUE / 2;
  private long busyMillis = Long.MIN_VALUE / 2;

  /** @param isBusy whether background work has an open request, or is due */
  public BackgroundTicks(Pulse.Task tick, BooleanSupplier isBusy) {
    this.tick = tick;
    this.isBusy = isBusy;
  }

  /** A request that a tick begins may be answered before the next one. So it is also looked for after the tick. */
  public void onTick(long nowMillis) {
    noteWork(nowMillis);
    // The timer of a loop that is behind makes up for each missed tick. Requests would wait for all of them.
    if (nowMillis - tickedMillis < Pulse.QUICK_MILLIS / 2) {
      return;
    }
    if (nowMillis - busyMillis <= Pulse.SLOW_MILLIS
        || nowMillis - tickedMillis >= Pulse.SLOW_MILLIS - Pulse.QUICK_MILLIS) {
      tickedMillis = nowMillis;
      tick.run();
      noteWork(nowMillis);
    }
  }

  private void noteWork(long nowMillis) {
    busyMillis = isBusy.getAsBoolean() ? nowMillis : busyMillis;
  }
}
