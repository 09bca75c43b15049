package dev.torc.verticles.gossip;

import dev.torc.cluster.data.time.Moment;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps clients waiting while a node starts. The node may have missed a change of the users while it was down. So a
 * majority of the council names the latest epoch first, but clients do not wait long for that.
 */
final class LatestUsers {
  private static final Logger LOG = LoggerFactory.getLogger(LatestUsers.class);
  static final long LONGEST_MILLIS = 5_000;

  private final Runnable onCurrent;
  private boolean isCurrent;
  private boolean hasAsked;
  private long endsAtMillis;

  /** @param onCurrent called once, when clients may be served */
  LatestUsers(Runnable onCurrent) {
    this.onCurrent = onCurrent;
  }

  /** @param isFirstStart whether the node has no users that could be outdated */
  void onTick(boolean isFirstStart, Moment now) {
    endsAtMillis = endsAtMillis == 0 ? now.steadyMillis() + LONGEST_MILLIS : endsAtMillis;
    if (isFirstStart) {
      become();
    } else if (!isCurrent && now.steadyMillis() >= endsAtMillis) {
      LOG.warn("no majority of the council has answered in {} ms, so this node serves clients with the users that it "
          + "knew at its last stop", LONGEST_MILLIS);
      become();
    }
  }

  /**
   * Asks once.
   *
   * @param question calls back with whether a majority has answered
   */
  void ask(Consumer<Consumer<Boolean>> question) {
    if (!isCurrent && !hasAsked) {
      hasAsked = true;
      question.accept(isAnswered -> {
        if (isAnswered) {
          become();
        }
      });
    }
  }

  private void become() {
    if (!isCurrent) {
      isCurrent = true;
      onCurrent.run();
    }
  }
}
