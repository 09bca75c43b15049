package dev.torc.verticles.loop;

import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.engine.StepBatch;
import dev.torc.engine.StorageShard;
import io.vertx.core.Context;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;

/**
 * One event loop's link to one storage shard. The steps of a turn go there as one batch, and their answers return as
 * one. Background steps go in small batches, because a request may have to wait for one of them.
 */
final class ShardLink {
  private static final StoreAnswer BUSY = new StoreAnswer.Failed(StoreAnswer.Cause.BUSY,
      "too many storage steps are waiting");

  /** Receives the answers of a batch, on the event loop. */
  interface Answers {
    void accept(long[] tickets, List<StoreAnswer> answers);
  }

  private final StorageShard shard;
  private final Context context;
  private final LoopTurn turn;
  private final ValueSizes sizes;
  private final boolean isBackground;
  private final Answers answers;
  private long bytes;
  private List<StoreStep> steps = new ArrayList<>();
  private long[] tickets = new long[64];

  /** @param isBackground whether no request waits for the steps on this link */
  ShardLink(StorageShard shard, Context context, LoopTurn turn, ValueSizes sizes, boolean isBackground,
      Answers answers) {
    this.shard = shard;
    this.context = context;
    this.turn = turn;
    this.sizes = sizes;
    this.isBackground = isBackground;
    this.answers = answers;
  }

  void add(long ticket, StoreStep step) {
    if (steps.isEmpty()) {
      turn.atEnd(this::handOver);
    }
    if (steps.size() == tickets.length) {
      tickets = Arrays.copyOf(tickets, tickets.length * 2);
    }
    tickets[steps.size()] = ticket;
    steps.add(step);
    long valueBytes = step.valueBytes();
    bytes += valueBytes;
    if (valueBytes > ByteBudget.LARGE_BYTES && step instanceof StoreStep.OnKey large) {
      sizes.saw(large.key().bytes(), valueBytes);
    }
  }

  private void handOver() {
    var batch = steps;
    var batchTickets = Arrays.copyOf(tickets, batch.size());
    steps = new ArrayList<>(batch.size());
    long batchBytes = bytes;
    bytes = 0;
    if (shard.holdsWrites()) {
      submit(batch, batchTickets, true, 0);
      submit(batch, batchTickets, false, batchBytes);
    } else if (isBackground) {
      submitInParts(batch, batchTickets);
    } else {
      submit(batch, batchTickets, batchBytes);
    }
  }

  private void submitInParts(List<StoreStep> batch, long[] batchTickets) {
    for (int from = 0; from < batch.size(); from += StorageShard.BACKGROUND_STEPS) {
      int to = Math.min(batch.size(), from + StorageShard.BACKGROUND_STEPS);
      var part = batch.subList(from, to);
      submit(part, Arrays.copyOfRange(batchTickets, from, to), part.stream().mapToLong(StoreStep::valueBytes).sum());
    }
  }

  /**
   * Submits only the reads of the batch, or only its writes. So reads do not wait for writes that wait for the disk.
   */
  private void submit(List<StoreStep> batch, long[] batchTickets, boolean reads, long partBytes) {
    var part = new ArrayList<StoreStep>(batch.size());
    var partTickets = new long[batch.size()];
    for (int i = 0; i < batch.size(); i++) {
      if (StepBatch.isReadOnly(batch.get(i)) == reads) {
        partTickets[part.size()] = batchTickets[i];
        part.add(batch.get(i));
      }
    }
    if (!part.isEmpty()) {
      submit(part, Arrays.copyOf(partTickets, part.size()), partBytes);
    }
  }

  private void submit(List<StoreStep> batch, long[] batchTickets, long batchBytes) {
    boolean taken = shard.submit(
        new StepBatch(batch, batchBytes, isBackground, done -> answer(batchTickets, done)));
    if (!taken) {
      // A refusal arrives like any other answer. The machine may have its next step ready, and that would be refused
      // within this call.
      context.runOnContext(nothing -> answers.accept(batchTickets, batch.stream().map(step -> BUSY).toList()));
    }
  }

  /** Runs on the thread of the shard, or on this loop if the cache had all answers. */
  private void answer(long[] batchTickets, List<StoreAnswer> done) {
    try {
      context.runOnContext(nothing -> answers.accept(batchTickets, done));
    } catch (RejectedExecutionException ended) {
      // A node that stops ends its event loops first. The operations that waited for this answer have ended with them.
    }
  }
}
