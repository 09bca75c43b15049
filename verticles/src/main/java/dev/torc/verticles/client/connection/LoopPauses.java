package dev.torc.verticles.client.connection;

import dev.torc.verticles.time.SystemClock;

/**
 * The pauses of one event loop, as its clients notice them. During a pause, a client may give up, close its connection
 * and go on at another node. Its old commands would then undo newer ones.
 *
 * <p>
 * The end of a connection arrives behind its commands. So after a pause the loop is <em>waking</em>: it reads its
 * sockets, and starts no command. Then it drops the commands of those clients that have left. A node that is the only
 * member drops none, because its clients cannot have gone on elsewhere.
 */
final class LoopPauses {
  /** So much time without an event is a pause. */
  private static final long PAUSE_NANOS = 1_000_000_000L;
  /**
   * After such a pause, Sentinels may have named another master. Its clients need not have closed their connections.
   */
  private static final long FAILOVER_NANOS = 2_500_000_000L;
  /** The loop reads what its sockets hold within this time. */
  private static final long WAKING_MILLIS = 200;

  private final ClientLoop loop;
  private long beatNanos = SystemClock.nanos();
  /** When commands were last held. */
  private long heldNanos = beatNanos;
  private long pauses;
  private boolean isWaking;
  private boolean holds;
  private boolean wasMaster;

  LoopPauses(ClientLoop loop) {
    this.loop = loop;
  }

  /** Called several times a second. */
  void onBeat(long nanos) {
    long gapNanos = nanos - beatNanos;
    beatNanos = nanos;
    if (gapNanos > PAUSE_NANOS) {
      isWaking = true;
      holds = loop.hasPeers();
      heldNanos = holds ? nanos : heldNanos;
      wasMaster |= gapNanos > FAILOVER_NANOS && loop.isNamed();
      long pause = ++pauses;
      loop.run(() -> loop.forEach(ClientConnection::readOn));
      loop.later(WAKING_MILLIS, () -> onWakingEnd(pause));
    }
  }

  private void onWakingEnd(long pause) {
    onBeat(SystemClock.nanos());
    if (pause == pauses) {
      boolean hasHeld = holds;
      isWaking = false;
      holds = false;
      wasMaster = false;
      if (hasHeld) {
        heldNanos = beatNanos;
        loop.forEach(ClientConnection::onAwake);
      }
    }
  }

  /** Whether a pause has just ended. Any event may be the first one after it. */
  boolean isWaking(long nanos) {
    onBeat(nanos);
    return isWaking;
  }

  boolean isWakingMaster(long nanos) {
    return isWaking(nanos) && wasMaster;
  }

  boolean holdsCommands(long nanos) {
    return isWaking(nanos) && holds;
  }

  /** The same, as of the last event that has read the clock. */
  boolean holdsCommands() {
    return holds;
  }

  boolean hasHeldSince(long nanos) {
    return holdsCommands(SystemClock.nanos()) || heldNanos - nanos > 0;
  }
}
