package dev.torc.cluster.path.order;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.port.Loop;
import java.util.List;

/**
 * Holds a read back while waiting clients of this node take what was added to its keys. So the read finds what it would
 * find in Redis, which serves these clients within the command that adds the elements.
 *
 * <p>
 * The wait is bounded, because a busy queue always has such a client, and one that reads no replies does not try.
 */
final class WokenFirst {
  /** One attempt may move an element to a key that the next client waits for. */
  private static final int MOST_ATTEMPTS = 4;
  private static final long MOST_NANOS = 1_000_000_000;

  private final BlockedClients.Shared blocked;
  private final List<Key> keys;
  private final Loop loop;
  private final Action read;
  private int attempts;
  private Action cancelTimer;
  private boolean hasEnded;

  WokenFirst(BlockedClients.Shared blocked, List<Key> keys, Loop loop, Action read) {
    this.blocked = blocked;
    this.keys = keys;
    this.loop = loop;
    this.read = read;
  }

  /** If the result is true, the read runs later on the event loop. */
  boolean holdsBack() {
    boolean waits = waits();
    if (waits) {
      cancelTimer = loop.after(MOST_NANOS, this::end);
    }
    return waits;
  }

  private boolean waits() {
    return attempts++ < MOST_ATTEMPTS
        && blocked.ask(all -> all.afterAttemptOn(keys, () -> loop.later(this::onAttempt)));
  }

  private void onAttempt() {
    if (!hasEnded && !waits()) {
      cancelTimer.run();
      end();
    }
  }

  private void end() {
    hasEnded = true;
    read.run();
  }
}
