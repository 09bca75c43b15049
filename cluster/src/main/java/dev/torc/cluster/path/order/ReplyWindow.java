package dev.torc.cluster.path.order;

import dev.torc.cluster.path.port.Action;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Limits how many lines of one cluster client have a write in flight that returns values, such as a pop or a script.
 * The size of such a reply is not known before, and the write cannot run again. Without a limit, the replies of a
 * pipeline could pass {@code client.output-limit}, and the client would lose them with its connection.
 *
 * <p>
 * The window starts small, and grows sixteenfold in each round trip while the replies are small. It exists while its
 * connection has lines, so each pipeline starts anew.
 */
final class ReplyWindow {
  /** So many values of the largest default size stay below the default limit. */
  private static final int FIRST_SIZE = 4;
  private static final int GROWTH_FOR_A_REPLY = 15;
  private static final long TARGET_BYTES = 2 << 20;

  private final Set<Action> waiting = new LinkedHashSet<>(0);
  private long size = FIRST_SIZE;
  private int open;
  private int lines;

  void onLineAdded() {
    lines++;
  }

  /** Returns whether it was the last line. */
  boolean onLineDropped() {
    return --lines == 0;
  }

  /** If there is no room, {@code retry} runs when a request has ended. */
  boolean hasRoom(Action retry) {
    if (open >= size) {
      waiting.add(retry);
    }
    return open < size;
  }

  void onSent() {
    open++;
  }

  void onEnded(long replyBytes) {
    open--;
    size = Math.clamp(TARGET_BYTES / Math.max(1, replyBytes), 1, size + GROWTH_FOR_A_REPLY);
    var due = List.copyOf(waiting);
    waiting.clear();
    due.forEach(Action::run);
  }
}
