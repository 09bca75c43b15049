package dev.torc.cluster.runtime.upkeep;

import dev.torc.cluster.data.storage.StoreAnswer;

/** Handles the answer to a task's request. It is called exactly once for each request. */
public interface AnswerHandler {

  /**
   * @param answer {@link StoreAnswer.Failed} with cause {@code LOST} if no answer came. The step may still have been
   *   performed.
   */
  void on(StoreAnswer answer, TaskContext context);
}
