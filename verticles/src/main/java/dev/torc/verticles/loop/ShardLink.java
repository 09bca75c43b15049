package dev.torc.verticles.loop;

import dev.torc.cluster.data.storage.AnswerSizes;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.runtime.upkeep.StepQueues;
import dev.torc.cluster.runtime.upkeep.WorkKind;
import dev.torc.engine.ReadBatch;
import dev.torc.engine.StepBatch;
import dev.torc.engine.StorageShard;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Context;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One event loop's link to one storage shard. The steps of a turn go there as one batch, and their answers return as
 * one. Background steps go in small batches of one kind, because requests wait while the loop handles their answers.
 *
 * <p>
 * A read of a long range of a collection takes the shard milliseconds, and a pipeline may have a thousand of them. So
 * the shard has only a few at a time, and all other steps pass those that wait.
 */
final class ShardLink {
  private static final StoreAnswer BUSY = new StoreAnswer.Failed(StoreAnswer.Cause.BUSY,
      "too many storage steps are waiting (engine.queue-limit)");

  private static final int BACKGROUND_STEPS = 128;
  private static final int LONG_READS_AT_ONCE = 16;
  private static final long QUICK_NANOS = 20_000_000;
  private static final int MOST_LONG_READS = 65_536;
  /** A range of up to so many elements from one of its ends is no long read. */
  private static final int SHORT_ELEMENTS = 128;

  private record LongRead(long ticket, StoreStep step) {}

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
  private final Deque<LongRead> longReads = new ArrayDeque<>();
  /** Whether long reads are at the shard, or go there at the end of the turn. */
  private boolean readsLong;
  /** How many go next. It begins with 1, and doubles while the shard answers quickly. */
  private int longReadsAtOnce = 1;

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
    if (!isBackground && isLong(EpochStep.within(step))) {
      addLong(ticket, step);
      return;
    }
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
    if (valueBytes > ValueSizes.ABOVE_BYTES && EpochStep.within(step) instanceof StoreStep.OnKey large) {
      sizes.saw(large.key().bytes(), valueBytes);
    }
  }

  private static boolean isLong(StoreStep step) {
    return step instanceof StoreStep.FetchPage || step instanceof StoreStep.SumElements
        || step instanceof StoreStep.FetchRange fetch && !fetch.range().isWhole()
            && (fetch.range().needsSum() || fetch.range().limit() > SHORT_ELEMENTS);
  }

  private void addLong(long ticket, StoreStep step) {
    if (longReads.size() == MOST_LONG_READS) {
      context.runOnContext(nothing -> answers.accept(new long[] {ticket}, List.of(BUSY)));
      return;
    }
    longReads.add(new LongRead(ticket, step));
    if (!readsLong) {
      readsLong = true;
      turn.atEnd(this::submitLong);
    }
  }

  private void submitLong() {
    readsLong = !longReads.isEmpty();
    if (!readsLong) {
      longReadsAtOnce = 1;
      return;
    }
    long startNanos = SystemClock.nanos();
    var part = Stream.generate(longReads::poll).limit(Math.min(longReadsAtOnce, longReads.size())).toList();
    submit(part.stream().map(LongRead::step).toList(), part.stream().mapToLong(LongRead::ticket).toArray(), 0,
        (partTickets, done) -> {
          boolean isQuick = SystemClock.nanos() - startNanos < QUICK_NANOS;
          longReadsAtOnce = Math.clamp(isQuick ? 2L * longReadsAtOnce : longReadsAtOnce / 2, 1, LONG_READS_AT_ONCE);
          turn.atEnd(this::submitLong);
          answers.accept(partTickets, done);
        });
  }

  private void handOver() {
    var batch = steps;
    var batchTickets = Arrays.copyOf(tickets, batch.size());
    steps = new ArrayList<>(batch.size());
    long batchBytes = bytes;
    bytes = 0;
    if (isBackground) {
      submitInParts(batch, batchTickets);
    } else if (shard.holdsWrites()) {
      submit(batch, batchTickets, StepBatch::isReadOnly, true, 0);
      submit(batch, batchTickets, StepBatch::isReadOnly, false, batchBytes);
    } else if (shard.readsSlowly()) {
      submit(batch, batchTickets, ReadBatch::admits, false, batchBytes);
      submitReads(batch, batchTickets);
    } else {
      submit(batch, batchTickets, batchBytes);
    }
  }

  /** Each read is answered when its record is there, so it delays no other step. */
  private void submitReads(List<StoreStep> batch, long[] batchTickets) {
    var reads = new ArrayList<StoreStep>(batch.size());
    var readTickets = new long[batch.size()];
    for (int i = 0; i < batch.size(); i++) {
      if (ReadBatch.admits(batch.get(i))) {
        readTickets[reads.size()] = batchTickets[i];
        reads.add(batch.get(i));
      }
    }
    if (!reads.isEmpty()) {
      shard.submit(new ReadBatch(reads, task -> LoopTurn.later(context, task),
          (places, done) -> answer(Arrays.stream(places).mapToLong(place -> readTickets[place]).toArray(), done,
              answers)));
    }
  }

  /** The answer to a page does not wait for the steps behind it. */
  private void submitInParts(List<StoreStep> batch, long[] batchTickets) {
    for (int from = 0, to = 0; from < batch.size(); from = to) {
      var kind = WorkKind.of(batch.get(from));
      int steps = StepQueues.units(batch.get(from)) == 0 ? 1 : BACKGROUND_STEPS;
      while (to < Math.min(batch.size(), from + steps) && WorkKind.of(batch.get(to)) == kind) {
        to++;
      }
      var part = batch.subList(from, to);
      submit(part, Arrays.copyOfRange(batchTickets, from, to), part.stream().mapToLong(StoreStep::valueBytes).sum());
    }
  }

  /**
   * Submits only the reads of the batch, or only its writes. So reads do not wait for writes that wait for the disk.
   */
  private void submit(List<StoreStep> batch, long[] batchTickets, Predicate<StoreStep> isRead, boolean reads,
      long partBytes) {
    var part = new ArrayList<StoreStep>(batch.size());
    var partTickets = new long[batch.size()];
    for (int i = 0; i < batch.size(); i++) {
      if (isRead.test(batch.get(i)) == reads) {
        partTickets[part.size()] = batchTickets[i];
        part.add(batch.get(i));
      }
    }
    if (!part.isEmpty()) {
      submit(part, Arrays.copyOf(partTickets, part.size()), partBytes);
    }
  }

  private void submit(List<StoreStep> batch, long[] batchTickets, long batchBytes) {
    submit(batch, batchTickets, batchBytes, answers);
  }

  private void submit(List<StoreStep> batch, long[] batchTickets, long batchBytes, Answers to) {
    boolean taken = shard.submit(
        new StepBatch(batch, batchBytes, isBackground, done -> answer(batchTickets, done, to)));
    if (!taken) {
      // A refusal arrives like any other answer. The machine may have its next step ready, and that would be refused
      // within this call.
      context.runOnContext(nothing -> to.accept(batchTickets, batch.stream().map(step -> BUSY).toList()));
    }
  }

  /** Runs on the thread of the shard, or on this loop if the cache had all answers. */
  private void answer(long[] batchTickets, List<StoreAnswer> done, Answers to) {
    long waiting = AnswerSizes.of(done);
    if (waiting <= ByteBudget.LARGE_BYTES) {
      LoopTurn.later(context, () -> to.accept(batchTickets, done));
      return;
    }
    shard.onUndelivered(waiting);
    LoopTurn.later(context, () -> {
      shard.onUndelivered(-waiting);
      to.accept(batchTickets, done);
    });
  }
}
