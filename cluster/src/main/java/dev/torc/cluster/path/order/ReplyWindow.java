package dev.torc.cluster.path.order;

import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.port.Loop;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Limits how many lines of one cluster client have a write in flight that returns values, such as a pop or a script.
 * The size of such a reply is not known before, and the write cannot run again. So the connection has room for a value
 * of the largest size from each of them. Otherwise the client could lose elements with its connection.
 */
final class ReplyWindow {
  private final Loop loop;
  private final SequencedSet<Action> waiting = new LinkedHashSet<>(0);
  private final int size;
  private int open;
  private int lines;

  ReplyWindow(Loop loop, int size) {
    this.loop = loop;
    this.size = size;
  }

  /** How many slots of the connection have commands. */
  int lines() {
    return lines;
  }

  void onLineAdded() {
    lines++;
  }

  /** Returns whether it was the last line. */
  boolean onLineDropped() {
    return --lines == 0;
  }

  /** If there is no room, {@code retry} runs when there is, and must ask again at once. */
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
    if (!waiting.isEmpty()) {
      loop.atEnd(this::giveTurns);
    }
  }

  private void giveTurns() {
    while (open < size && !waiting.isEmpty()) {
      waiting.removeFirst().run();
    }
  }
}
