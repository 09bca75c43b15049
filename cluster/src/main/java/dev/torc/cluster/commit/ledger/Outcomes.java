package dev.torc.cluster.commit.ledger;

import static dev.torc.cluster.commit.ledger.LedgerAnswers.CONFIRMED;
import static dev.torc.cluster.commit.ledger.LedgerAnswers.busy;

import dev.torc.cluster.data.batch.Batch;
import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.time.Moment;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Consumer;

/**
 * Ends the batches of a {@link Ledger}. A batch keeps its locks until the shards have merged all its writes.
 *
 * <p>
 * A majority may commit a batch while this replica still votes, or before the batch has arrived. Such an <em>early</em>
 * outcome brings no writes, so it waits for the vote.
 */
final class Outcomes {
  private static final StoreAnswer MERGING = busy("the pieces of the batch are being merged");
  /** No vote follows the outcome of a batch that was refused or lost. So the oldest ones are dropped. */
  private static final int MAX_EARLY = 4_096;

  private final Entries entries;
  private final StagedPieces staged;
  private final RecordTasks tasks;
  private final DiskRoom room;

  /** The outcomes of locking batches that have met a write stall, or have further pieces. */
  private final Map<Long, BatchStep.End> stalled = new LinkedHashMap<>();

  /** The committed batches whose outcomes are early. */
  private final SequencedSet<Long> early = new LinkedHashSet<>();

  /** Those whose rows are not written yet. */
  private final List<BatchStep.End> unwritten = new ArrayList<>();

  Outcomes(LedgerStore store, Entries entries, StagedPieces staged, RecordTasks tasks) {
    this.entries = entries;
    this.staged = staged;
    this.tasks = tasks;
    this.room = new DiskRoom(store, staged);
  }

  boolean hasStalled() {
    return !stalled.isEmpty();
  }

  /** The number of ended locks whose rows are not written yet. */
  int unwritten() {
    return unwritten.size();
  }

  /** Whether the next piece of a batch can be merged. */
  boolean hasPieces() {
    return !stalled.isEmpty() && stalled.keySet().stream().anyMatch(staged::isMerging);
  }

  void retryStalled(Moment now) {
    if (!stalled.isEmpty()) {
      var ends = List.copyOf(stalled.values());
      stalled.clear();
      ends.forEach(end -> begin(end, unasked -> {}, now));
    }
  }

  /** The writes go to the shards with the next run of the tasks. */
  void begin(BatchStep.End end, Consumer<StoreAnswer> reply, Moment now) {
    if (end.verdict() != Verdict.COMMITTED) {
      reply.accept(end(end, now));
      return;
    }
    boolean hasVoted = entries.isLocking(end.id());
    if (!hasVoted && end.batch().isEmpty()) {
      keepEarly(end.id());
      staged.abandon(end.id());
    }
    var keys = hasVoted ? entries.lockedKeys(end.id()) : end.batch().map(Batch::keys).orElse(List.of());
    // A full disk takes the writes only if it has voted for them, or would.
    var unfinished = hasVoted
        ? mergePiece(end.id())
        : keys.isEmpty() ? Optional.<StoreAnswer>empty() : room.refusal(keys);
    if (unfinished.isPresent()) {
      reply.accept(onFailed(end, unfinished.get()));
      return;
    }
    var written = new ArrayList<KeyPart>(keys.size());
    for (var part : keys) {
      if (part.isWritten()) {
        written.add(part);
      }
    }
    var header = hasVoted ? entries.find(end.id()).open.header() : end.batch().map(Batch::header).orElse(null);
    tasks.add(new RecordTask(hasVoted ? RecordTask.Kind.MERGE_VOTED : RecordTask.Kind.MERGE, header, written,
        (answers, later) -> onMerged(end, answers, later), reply), now);
  }

  private void keepEarly(long id) {
    var known = entries.find(id);
    if ((known == null || known.verdict.isEmpty()) && early.add(id) && early.size() > MAX_EARLY) {
      early.removeFirst();
    }
  }

  boolean isEarly(long id) {
    return !early.isEmpty() && early.contains(id);
  }

  /** The batch has come after its early outcome, so it needs no vote. */
  void beginEarly(Batch batch, Consumer<StoreAnswer> reply, Moment now) {
    early.remove(batch.header().id());
    begin(new BatchStep.End(batch.header().id(), Verdict.COMMITTED, Optional.of(batch)), reply, now);
  }

  /** Begins the early outcome of the batch, if it has one and has got its yes. Returns whether it has. */
  boolean onVoted(long id, Moment now) {
    boolean begins = !early.isEmpty() && early.remove(id) && entries.isLocking(id);
    if (begins) {
      begin(new BatchStep.End(id, Verdict.COMMITTED, Optional.empty()), unasked -> {}, now);
    }
    return begins;
  }

  /** Empty if no piece is left. */
  private Optional<StoreAnswer> mergePiece(long id) {
    return staged.hasUnmerged(id)
        ? staged.mergeNext(id).or(() -> Optional.of(MERGING).filter(it -> staged.hasUnmerged(id)))
        : Optional.empty();
  }

  private StoreAnswer onMerged(BatchStep.End end, List<StoreAnswer> answers, Moment now) {
    for (var answer : answers) {
      if (answer instanceof StoreAnswer.Failed) {
        return onFailed(end, answer);
      }
    }
    // The replica may have voted since the merge began. The outcome has brought no pieces then.
    return entries.isLocking(end.id()) && staged.hasUnmerged(end.id()) ? onFailed(end, MERGING) : end(end, now);
  }

  private StoreAnswer onFailed(BatchStep.End end, StoreAnswer failure) {
    if (failure instanceof StoreAnswer.Failed it && it.cause() == StoreAnswer.Cause.BUSY
        && entries.isLocking(end.id())) {
      stalled.put(end.id(), end);
    }
    return failure;
  }

  private StoreAnswer end(BatchStep.End end, Moment now) {
    var known = entries.find(end.id());
    if (known != null && known.isLocking()) {
      entries.put(known.open.ended(end.verdict()), now);
      unwritten.add(end);
    } else if (end.batch().isPresent() && (known == null || known.verdict.isEmpty())) {
      entries.put(Entry.of(end.batch().get()).ended(end.verdict()), now);
    }
    return CONFIRMED;
  }

  /** @param failure why the rows were not written. Their batches hold their locks again */
  void onWritten(Optional<StoreAnswer.Failed> failure) {
    if (failure.isPresent()) {
      unwritten.forEach(end -> onFailed(end, failure.get()));
    }
    unwritten.clear();
  }
}
