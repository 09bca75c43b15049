package dev.torc.engine;

import dev.torc.cluster.commit.ledger.RecordTask;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** The steps of the ledger that wait for one shard. Any thread adds them, and the one that has the store takes them. */
final class LedgerQueue {
  private static final int ENOUGH_STEPS = 1_024;
  private static final StoreAnswer STOPPED = new StoreAnswer.Failed(StoreAnswer.Cause.BUSY, "the store has stopped");

  /**
   * The part of a {@link RecordTask} for one shard.
   *
   * @param onAnswers called once, on any thread. It must not block
   */
  record Share(RecordTask.Kind kind, List<StoreStep> steps, Consumer<List<StoreAnswer>> onAnswers) {}

  private final ConcurrentLinkedQueue<Share> waiting = new ConcurrentLinkedQueue<>();

  void add(Share share) {
    waiting.add(share);
  }

  boolean isEmpty() { return waiting.isEmpty(); }

  /** Consecutive merges of one kind share a commit. Looks do not, because the size of a call's answers is limited. */
  void perform(BiFunction<RecordTask.Kind, List<StoreStep>, List<StoreAnswer>> store) {
    var taken = new ArrayList<Share>();
    var steps = new ArrayList<StoreStep>();
    for (var share = waiting.poll(); share != null;) {
      taken.add(share);
      steps.addAll(share.steps);
      var next = waiting.poll();
      if (next == null || next.kind != share.kind || share.kind == RecordTask.Kind.LOOK
          || steps.size() > ENOUGH_STEPS) {
        answer(taken, store.apply(share.kind, steps));
        taken.clear();
        steps = new ArrayList<>();
      }
      share = next;
    }
  }

  private static void answer(List<Share> shares, List<StoreAnswer> answers) {
    int from = 0;
    for (var share : shares) {
      share.onAnswers.accept(answers.subList(from, from + share.steps.size()));
      from += share.steps.size();
    }
  }

  /** For a store that has stopped. */
  void refuse() {
    perform((kind, steps) -> refusals(steps));
  }

  static List<StoreAnswer> refusals(List<StoreStep> steps) {
    return Collections.nCopies(steps.size(), STOPPED);
  }
}
