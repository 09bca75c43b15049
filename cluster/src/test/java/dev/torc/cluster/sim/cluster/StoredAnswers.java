package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.runtime.effect.Effect;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Collects the answers that a store passes to a coordinator in one event. */
final class StoredAnswers {
  private final List<StoreAnswer> answers = new ArrayList<>();
  private long[] tickets = new long[2];

  /** Leaves out the answer to a step that wants none. */
  void add(long ticket, StoreAnswer answer) {
    if (ticket == Effect.Store.UNANSWERED) {
      return;
    }
    if (answers.size() == tickets.length) {
      tickets = Arrays.copyOf(tickets, 2 * tickets.length);
    }
    tickets[answers.size()] = ticket;
    answers.add(answer);
  }

  long[] tickets() {
    return Arrays.copyOf(tickets, answers.size());
  }

  List<StoreAnswer> answers() {
    return answers;
  }
}
