package dev.torc.cluster.path.order;

import dev.torc.cluster.path.port.Action;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Limits how many lines of one cluster client have a write in flight that returns values, such as a pop or a script.
 * The size of such a reply is not known before, and the write cannot run again. So the connection has room for a value
 * of the largest size from each of them. Otherwise the client could lose elements with its connection.
 */
final class ReplyWindow {
  private final Set<Action> waiting = new LinkedHashSet<>(0);
  private final int size;
  private int open;
  private int lines;

  ReplyWindow(int size) {
    this.size = size;
  }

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

  void onEnded() {
    open--;
    var due = List.copyOf(waiting);
    waiting.clear();
    due.forEach(Action::run);
  }
}
