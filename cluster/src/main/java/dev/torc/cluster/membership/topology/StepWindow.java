package dev.torc.cluster.membership.topology;

import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Predicate;

/** Limits the open steps of all releases of a node. A page of small records would otherwise send thousands at once. */
final class StepWindow {
  static final int MAX_OPEN = 400;

  private final Deque<Predicate<TaskContext>> waiting = new ArrayDeque<>();
  private int open;

  /** @param sender returns whether it has sent its step. {@link #onAnswer} must then follow */
  void whenFree(Predicate<TaskContext> sender, TaskContext context) {
    waiting.add(sender);
    send(context);
  }

  void onAnswer(TaskContext context) {
    open--;
    send(context);
  }

  private void send(TaskContext context) {
    while (open < MAX_OPEN && !waiting.isEmpty()) {
      open++;
      if (!waiting.remove().test(context)) {
        open--;
      }
    }
  }
}
