package dev.torc.cluster.commit.ledger;

import static dev.torc.cluster.commit.ledger.LedgerAnswers.CONFIRMED;
import static dev.torc.cluster.commit.ledger.LedgerAnswers.INCOMPLETE;
import static dev.torc.cluster.commit.ledger.LedgerAnswers.LATE;
import static dev.torc.cluster.commit.ledger.LedgerAnswers.UNREADABLE;
import static dev.torc.cluster.commit.ledger.LedgerAnswers.busy;

import dev.torc.cluster.data.batch.Batch;
import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.batch.LedgerState;
import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.time.Moment;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.MalformedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A replica's part in the commit of batches.
 *
 * <ol>
 * <li><b>Vote</b> ({@link Voting}). The replica votes yes if it holds exactly the state that the executor has read, and
 * no other batch locks the keys. It then stores the batch and locks its keys. No batch waits for another, so there is
 * no deadlock.
 * <li><b>Decide.</b> A batch for which all replicas have voted yes is committed. Any other outcome is chosen by Paxos
 * among the replicas of the batch's home. A replica that has heard of the decision before the batch never votes yes.
 * <li><b>End</b> ({@link Outcomes}). The replica merges the writes of a committed batch, and releases the locks. This
 * needs no sync: after a power cut the lock is back, and its recovery finds the same outcome.
 * <li><b>Forget.</b> Outcome and replies stay until no voter needs them and no request can be sent again.
 * </ol>
 *
 * <p>
 * <b>A large batch</b> arrives in pieces before its vote: {@link StagedPieces}.
 *
 * <p>
 * <b>Lost disks and moving slots.</b> A replica that copies a slot first fences its sources, waits for their locks, and
 * adopts their outcomes. So an older batch of which it knows no outcome is aborted.
 *
 * <p>
 * One thread at a time uses a ledger. The shards read and merge the records of their own keys: {@link RecordTask}.
 *
 * @param <T> tells the caller who has asked
 */
public final class Ledger<T> {
  private static final int PAGE_BYTES = 1 << 20;
  private static final int MOST_WAITING = 100_000;
  private static final long FENCE_WAIT_MILLIS = 5_000;
  /** A wait for a batch in pieces is answered so often, so that the replica does not seem silent. */
  private static final long LONG_WAIT_MILLIS = 50;
  private static final StoreAnswer LOCKED_FOR_LONG = new BatchAnswer.Conflicting(List.of());
  private static final StoreAnswer STILL_LOCKED = busy("a batch that locks the key is not decided yet");

  public record Asked<T>(T by, BatchStep step) {}

  /** @param needsSync whether the answer may leave only when all earlier writes are on disk */
  public record Answered<T>(T to, StoreAnswer answer, boolean needsSync) {}

  /** A step that waits for the end of these batches. */
  private record Waiting<T>(Asked<T> asked, List<Long> batches, long sinceMillis, long untilMillis) {
    /** Whether a third of its time has passed, and more than a usual commit takes. */
    boolean isLong(Moment now) {
      return now.steadyMillis() - sinceMillis >= Math.max(BatchHeader.LEAST_PATIENCE_MILLIS,
          (untilMillis - sinceMillis) / 3);
    }
  }

  private record Owed<T>(Asked<T> asked, StoreAnswer answer, boolean needsSync) {}

  private final LedgerStore store;
  private final KeyLocks locks;
  private final long maxSkewMillis;
  private final Entries entries;
  private final StagedPieces staged;
  private final List<Waiting<T>> waiting = new ArrayList<>();
  private final Forgetting forgetting;
  private final RecordTasks tasks;
  private final Voting voting;
  private final Outcomes outcomes;

  /** Votes and checks that {@link #mustWait}. */
  private List<Asked<T>> deferred = new ArrayList<>();
  private long deferredBytes;

  /** The batches whose votes have just ended. An early outcome may wait for one of them. */
  private final Deque<Long> voted = new ArrayDeque<>();
  private final List<Owed<T>> answered = new ArrayList<>();

  /** An empty ledger. All rows must be {@linkplain #load loaded} before the first step. */
  public Ledger(LedgerStore store, KeyLocks locks, long maxSkewMillis) {
    this.store = store;
    this.locks = locks;
    this.maxSkewMillis = maxSkewMillis;
    this.entries = new Entries(store, locks);
    this.forgetting = new Forgetting(entries, store, maxSkewMillis);
    this.staged = new StagedPieces(store, locks, entries);
    this.tasks = new RecordTasks(store);
    this.voting = new Voting(store, locks, maxSkewMillis, entries, staged, tasks, forgetting);
    this.outcomes = new Outcomes(store, entries, staged, tasks);
    locks.clear();
  }

  /** @throws dev.torc.protocol.binary.MalformedException if the row is damaged */
  public void load(Bytes name, Bytes value, Moment now) {
    if (StagedPieces.isRow(name)) {
      staged.load(name, value);
    } else {
      entries.load(name, value, now);
    }
  }

  /** As {@link LedgerState#unsettled}. */
  public List<NodeId> unsettled() {
    return forgetting.yes().unsettled();
  }

  /** As {@link LedgerState#overdueAtMillis}. */
  public long overdueAtMillis() {
    long least = Long.MAX_VALUE;
    for (var it : entries.locking()) {
      least = Math.min(least, it.suspectAtMillis());
    }
    return least;
  }

  /** Whether a step or a row waits. Then {@link #perform} must be called now and then, also without steps. */
  public boolean isAwaited() {
    return !waiting.isEmpty() || outcomes.hasStalled() || !staged.isEmpty() || entries.unwritten() > 0
        || voting.closed().isPaused();
  }

  /** Whether batches lock keys, their merges would be little work, and no step waits for them. */
  public boolean mayDelayOutcomes() {
    int records = 0;
    for (var it : entries.locking()) {
      records += RecordTask.records(entries.find(it.header().id()).open.batch().keys());
      if (records > RecordTask.FEW_RECORDS) {
        return false;
      }
    }
    return records > 0 && waiting.isEmpty() && deferred.isEmpty() && staged.isEmpty();
  }

  /** Whether {@link #perform} should be called again at once, because it merges one piece each time. */
  public boolean isMerging() {
    return outcomes.hasPieces();
  }

  /** Whether the shards have a task. When they have finished one, {@link #perform} must be called. */
  public boolean hasTasks() {
    return tasks.size() > 0;
  }

  /** The committed batches of which some pieces are merged, and others not yet. */
  public List<Long> halfMerged() {
    return staged.halfMerged();
  }

  public LedgerFigures figures() {
    return entries.figures(voting.differences());
  }

  public boolean hasEntries() {
    return !entries.isEmpty();
  }

  /**
   * Begins the outcomes first and then the other steps in their order, with at most one write of rows. Each step is
   * answered once. A step that waits for locks or for a shard is answered by a later call.
   */
  public List<Answered<T>> perform(List<Asked<T>> steps, Moment now) {
    boolean hasLeftRows = entries.unwritten() > 0;
    outcomes.retryStalled(now);
    voting.closed().dropExpired(now);
    for (var asked : steps) {
      if (asked.step() instanceof BatchStep.End end) {
        voting.leases().onEnd(end, entries.lockedKeys(end.id()), now);
        outcomes.begin(end, answer -> answer(asked, answer), now);
      }
    }
    tasks.run(now);
    resumeDeferred(now);
    for (var asked : steps) {
      begin(asked, now);
    }
    resumeDeferred(now);
    if (hasLeftRows || !mayLeaveRows()) {
      writeRows();
    }
    if (!staged.isEmpty()) {
      staged.dropUnneeded(now);
    }
    if (!waiting.isEmpty()) {
      wake(now);
    }
    return takeAnswered();
  }

  /**
   * The row of a lock that has ended may wait for the next call, which usually writes a vote. If it is lost, the lock
   * is back, as after a power cut. But a sync, a fence and the deletion of pieces must follow the row.
   */
  private boolean mayLeaveRows() {
    for (var it : answered) {
      if (it.needsSync()) {
        return false;
      }
    }
    return entries.unwritten() == outcomes.unwritten() && staged.isEmpty() && waiting.isEmpty();
  }

  private void writeRows() {
    var failure = entries.write();
    if (failure.isPresent()) {
      answered.replaceAll(it -> new Owed<>(it.asked, afterFailure(it, failure.get()), false));
    }
    outcomes.onWritten(failure);
  }

  /** Only a vote that has left no entry may get {@link StoreAnswer.Cause#DISK}, because executors rely on that. */
  private StoreAnswer afterFailure(Owed<T> owed, StoreAnswer.Failed failure) {
    var batch = batchOf(owed.asked.step());
    if (batch != null && entries.find(batch.header().id()) == null) {
      return DiskRoom.isRefusal(owed.answer) ? owed.answer : failure;
    }
    return DiskRoom.isRefusal(failure) ? new StoreAnswer.Failed(StoreAnswer.Cause.COMMIT, failure.reason()) : failure;
  }

  /**
   * Closes as much as it may up to this time, and returns the closed time, which never goes back. The store has merged
   * each committed batch up to it for which this replica has voted yes, and no further one gets a yes.
   *
   * <p>
   * The caller syncs the store and the result before it relies on them. It passes that result to a new ledger before
   * the rows are {@linkplain #load loaded}, because a lock whose end was not synced would hold the time back.
   */
  public long close(long millis) {
    return voting.closed().close(millis);
  }

  /** Takes back all closed times, after a clock that was far ahead. The caller has ended their stream. */
  public void reopenTimes() {
    voting.closed().reopen();
  }

  /** Answers all steps that wait, because this ledger is replaced. */
  public List<Answered<T>> close() {
    waiting.forEach(it -> answer(it.asked(), STILL_LOCKED));
    deferred.forEach(asked -> answer(asked, STILL_LOCKED));
    tasks.close(STILL_LOCKED);
    return takeAnswered();
  }

  private void answer(Asked<T> asked, StoreAnswer answer) {
    answered.add(new Owed<>(asked, answer, needsSync(asked.step(), answer)));
  }

  private List<Answered<T>> takeAnswered() {
    var taken = new ArrayList<Answered<T>>(answered.size());
    for (var it : answered) {
      if (DiskRoom.isRefusal(it.answer) && batchOf(it.asked.step()) instanceof Batch batch) {
        voting.onRefused(batch.header().id(), it.answer);
      }
      taken.add(new Answered<>(it.asked.by(), it.answer, it.needsSync));
    }
    answered.clear();
    return taken;
  }

  /** A step that begins may conclude the task for which an earlier one waits. */
  private void resumeDeferred(Moment now) {
    endVoted(now);
    while (!deferred.isEmpty() && deferred.stream().anyMatch(asked -> !mustWait(asked.step()))) {
      var steps = deferred;
      deferred = new ArrayList<>();
      deferredBytes = 0;
      steps.forEach(asked -> begin(asked, now));
    }
  }

  private void endVoted(Moment now) {
    while (!voted.isEmpty()) {
      if (outcomes.onVoted(voted.poll(), now)) {
        tasks.run(now);
      }
    }
  }

  /**
   * The next batch of a key follows the outcome of the last one at once. It must not meet that lock, whether the last
   * one is being merged or still voted on. A large batch waits for the end of a backup's hold, because a refusal would
   * cost it all its work.
   */
  private boolean mustWait(BatchStep step) {
    if (step instanceof BatchStep.PrepareStaged && store.holdsVotes() && staged.has(batchOf(step).header().id())) {
      return true;
    }
    if (tasks.size() == 0) {
      return false;
    }
    var batch = batchOf(step);
    if (batch != null && voting.tested().contains(batch.header().id())) {
      return true;
    }
    return !isCommitted(step) && (tasks.mergeAny(testedKeys(step))
        || (!voting.tested().isEmpty() && locks.isAnyLockedBy(this::isDecidedInVote, testedKeys(step))));
  }

  private boolean isDecidedInVote(long id) {
    return voting.tested().contains(id) && (outcomes.isEarly(id) || entries.find(id) != null);
  }

  /** Whether the step asks for a vote on a batch that is committed already. */
  private boolean isCommitted(BatchStep step) {
    return step instanceof BatchStep.Prepare it && outcomes.isEarly(it.batch().header().id());
  }

  /** Null unless the step asks for a vote. */
  private static Batch batchOf(BatchStep step) {
    return step instanceof BatchStep.Prepare it
        ? it.batch()
        : step instanceof BatchStep.PrepareStaged it ? it.prepare().batch() : null;
  }

  private static List<KeyPart> testedKeys(BatchStep step) {
    return step instanceof BatchStep.Check check
        ? check.keys()
        : batchOf(step) == null ? List.of() : batchOf(step).keys();
  }

  private void begin(Asked<T> asked, Moment now) {
    if (tasks.bytes() + deferredBytes > store.budgetBytes() && !testedKeys(asked.step()).isEmpty()) {
      answer(asked, Voting.overBudget(store));
    } else if (mustWait(asked.step())) {
      deferred.add(asked);
      deferredBytes += RecordTasks.bytes(testedKeys(asked.step()));
    } else {
      perform(asked, answer -> answer(asked, answer), now);
      endVoted(now);
    }
  }

  private static boolean needsSync(BatchStep step, StoreAnswer answer) {
    return (step instanceof BatchStep.Prepare || step instanceof BatchStep.PrepareStaged)
        && answer instanceof BatchAnswer.Yes
        || answer instanceof BatchAnswer.Promised || answer instanceof BatchAnswer.Accepted
        || answer instanceof BatchAnswer.Watermark || answer instanceof BatchAnswer.Watermarks;
  }

  private void perform(Asked<T> asked, Consumer<StoreAnswer> reply, Moment now) {
    switch (asked.step()) {
      case BatchStep.Prepare prepare -> prepare(prepare, reply, now);
      case BatchStep.End end -> {
        // It has begun before all other steps.
      }
      case BatchStep.Check check -> voting.check(check, reply, now);
      case BatchStep.PrepareStaged it -> voting.vote(it.prepare(), it.pieces(), reply, now);
      case BatchStep.Stage piece -> reply.accept(outcomes.isEarly(piece.batch()) ? LATE : voting.stage(piece, now));
      case BatchStep.LongClaim(var claim) -> reply.accept(voting.claimForLong(claim, now));
      case BatchStep.Claim claim -> {
        voting.claim(claim, now);
        reply.accept(CONFIRMED);
      }
      case BatchStep.Recover recover -> reply.accept(promise(recover, now));
      case BatchStep.Accept accept -> reply.accept(accept(accept, now));
      case BatchStep.Await await ->
        await(asked, await.batches().equals(KeyLocks.UNKNOWN) ? locking() : await.batches(), await.mostMillis(), now);
      case BatchStep.Review review -> reply.accept(review(review, now));
      case BatchStep.AskWatermark ask -> reply.accept(forgetting.answer(ask, now));
      case BatchStep.Forget forget -> {
        forgetting.forget(forget, now);
        reply.accept(CONFIRMED);
      }
      case BatchStep.Fence fence -> fence(asked, fence, now);
      case BatchStep.Adopt adopt -> reply.accept(adopt(adopt, now));
    }
  }

  private void prepare(BatchStep.Prepare prepare, Consumer<StoreAnswer> reply, Moment now) {
    if (isCommitted(prepare)) {
      outcomes.beginEarly(prepare.batch(), reply, now);
      tasks.run(now);
    } else {
      voting.vote(prepare, 0, reply.andThen(vote -> voted.add(prepare.batch().header().id())), now);
    }
  }

  // ---- Paxos on the outcome.

  private StoreAnswer promise(BatchStep.Recover recover, Moment now) {
    voting.leases().onRecovery(recover.header().id());
    return withoutPart(recover.header(), recover.untilMillis(), now).orElseGet(() -> {
      var entry = open(recover.header());
      if (recover.ballot() <= entry.promised()) {
        return new BatchAnswer.Preempted(entry.promised());
      }
      entries.put(entry.promising(recover.ballot()), now);
      return new BatchAnswer.Promised(entry.hasVotedYes(), entry.accepted());
    });
  }

  private StoreAnswer accept(BatchStep.Accept accept, Moment now) {
    return withoutPart(accept.header(), accept.untilMillis(), now).orElseGet(() -> {
      var entry = open(accept.header());
      if (accept.proposal().ballot() < entry.promised()) {
        return new BatchAnswer.Preempted(entry.promised());
      }
      entries.put(entry.accepting(accept.proposal()), now);
      return new BatchAnswer.Accepted();
    });
  }

  private Entry open(BatchHeader header) {
    var known = entries.find(header.id());
    return known == null ? Entry.of(Batch.of(header)) : known.open;
  }

  /** The answer to a step of Paxos if this node does not act as an acceptor. */
  private Optional<StoreAnswer> withoutPart(BatchHeader header, long untilMillis, Moment now) {
    var known = entries.find(header.id());
    if (known != null && known.verdict.isPresent()) {
      return Optional.of(new BatchAnswer.Decided(known.verdict.get()));
    }
    // Only the end of a salvage shows whether the rows are complete.
    boolean isUnsure = store.isInDoubt() || header.places().stream().anyMatch(it -> store.awaitsSalvage(it.slot()));
    if (isOver(untilMillis, now) || isUnsure) {
      return Optional.of(isUnsure ? INCOMPLETE : LATE);
    }
    if (untilMillis > header.keepMillis()) {
      forgetting.onRound(header.id(), untilMillis);
    }
    boolean isReplica = false;
    boolean hasLost = false;
    boolean hasRows = false;
    for (var place : header.places()) {
      boolean wasReplica = place.nodes().contains(store.self());
      boolean lacksRows = store.wholeness(place.slot()).lacksPromises();
      if (!lacksRows && hasCopiedSince(header, place, wasReplica)) {
        return Optional.of(new BatchAnswer.Decided(Verdict.ABORTED));
      }
      isReplica |= wasReplica;
      hasLost |= wasReplica && lacksRows;
      hasRows |= wasReplica && !lacksRows
          && store.ring().preferenceList(place.slot(), place.replicas()).contains(store.self());
    }
    // Lost rows concern all slots. So a replica that has the rows of one slot has all. It must take part, or a recovery
    // could commit without a majority of another slot.
    return isReplica && (hasRows || !hasLost)
        ? Optional.empty()
        : Optional.of(new BatchAnswer.Outside(known != null && known.open.standsForCommit()));
  }

  /**
   * Whether this node has copied the slot from sources that refuse the batch. It then has any outcome that they had.
   */
  private boolean hasCopiedSince(BatchHeader header, Place place, boolean wasReplica) {
    var ring = store.ring();
    return wasReplica
        ? header.stampMillis() <= entries.copiedUpToMillis(place.slot())
        : ring.since(place.slot()) > header.epoch()
            && ring.preferenceList(place.slot(), place.replicas()).isOwner(store.self());
  }

  private boolean isOver(long deadlineMillis, Moment now) {
    return now.wallMillis() > deadlineMillis + maxSkewMillis;
  }

  // ---- Waits for locks.

  private List<Long> locking() {
    return Stream.concat(entries.locking().stream().map(it -> it.header().id()), voting.tested().stream()).toList();
  }

  private void await(Asked<T> asked, List<Long> batches, long mostMillis, Moment now) {
    if (waiting.size() >= MOST_WAITING) {
      answer(asked, STILL_LOCKED);
      return;
    }
    waiting.add(new Waiting<>(asked, batches, now.steadyMillis(),
        now.steadyMillis() + (awaitsPieces(asked, batches) ? Math.min(mostMillis, LONG_WAIT_MILLIS) : mostMillis)));
  }

  private boolean awaitsPieces(Asked<T> asked, List<Long> batches) {
    return !staged.isEmpty() && asked.step() instanceof BatchStep.Await && batches.stream().anyMatch(staged::has);
  }

  private void wake(Moment now) {
    waiting.removeIf(it -> {
      boolean isFree = it.batches().stream()
          .noneMatch(id -> entries.isLocking(id) || staged.has(id) || voting.tested().contains(id));
      if (isFree && it.asked().step() instanceof BatchStep.Fence fence) {
        answered.add(new Owed<>(it.asked(), ended(fence), true));
      } else if (isFree || now.steadyMillis() >= it.untilMillis()) {
        answered.add(new Owed<>(it.asked(),
            isFree ? CONFIRMED : awaitsPieces(it.asked(), it.batches()) ? LOCKED_FOR_LONG : STILL_LOCKED, false));
      }
      return isFree || now.steadyMillis() >= it.untilMillis();
    });
  }

  // ---- Overdue locks.

  private StoreAnswer review(BatchStep.Review review, Moment now) {
    locks.dropExpired(now);
    voting.leases().dropExpired(now);
    waiting.stream().filter(it -> it.isLong(now)).flatMap(it -> it.batches().stream()).filter(id -> !staged.has(id))
        .forEach(entries::hasten);
    var overdue = entries.locking().stream()
        .filter(it -> it.overdueAtMillis() <= now.steadyMillis() && !staged.isMerging(it.header().id()))
        .map(Entries.Locking::header).toList();
    var suspect = entries.locking().stream().filter(it -> it.suspectAtMillis() <= now.steadyMillis()
        && now.steadyMillis() < it.overdueAtMillis() && !staged.has(it.header().id()))
        .map(Entries.Locking::header).toList();
    return new BatchAnswer.Reviewed(overdue, suspect, review.withVoters() ? forgetting.voters(now) : List.of());
  }

  // ---- Copies of slots.

  private void fence(Asked<T> asked, BatchStep.Fence fence, Moment now) {
    // No batch would pass the fence of a node whose clock is far ahead.
    if (fence.stampMillis() > now.wallMillis() + 2 * maxSkewMillis) {
      answer(asked, LATE);
      return;
    }
    entries.raiseFence(fence.stampMillis());
    var present = entries.locking().stream().map(it -> it.header().id())
        .filter(id -> entries.find(id).isIn(fence.slots()));
    await(asked, present.toList(), FENCE_WAIT_MILLIS, now);
  }

  private StoreAnswer ended(BatchStep.Fence fence) {
    if (entries.fenceMillis() < fence.stampMillis()) {
      return busy("the fence could not be written");
    }
    var ids = entries.all().stream().filter(kept -> kept.verdict.isPresent() && kept.isIn(fence.slots()))
        .mapToLong(kept -> kept.id).filter(id -> fence.after().isEmpty() || id > fence.after().getAsLong()).sorted()
        .toArray();
    var rows = new ArrayList<Bytes>();
    for (long bytes = 0; rows.size() < ids.length && bytes < PAGE_BYTES; bytes += rows.getLast().size()) {
      var row = entries.row(ids[rows.size()]);
      if (row.isEmpty()) {
        return UNREADABLE;
      }
      rows.add(row.get());
    }
    var page = new BatchAnswer.Ended(rows,
        rows.size() < ids.length ? OptionalLong.of(ids[rows.size() - 1]) : OptionalLong.empty());
    boolean hasLost = IntStream.rangeClosed(fence.slots().from(), fence.slots().to())
        .anyMatch(slot -> store.wholeness(slot).lacksPromises());
    return hasLost ? new StoreAnswer.CatchingUp(page) : page;
  }

  private StoreAnswer adopt(BatchStep.Adopt adopt, Moment now) {
    List<Entry> copied;
    try {
      copied = adopt.rows().stream().map(Entry::decode).filter(entry -> entry.verdict().isPresent()).toList();
    } catch (MalformedException damaged) {
      return UNREADABLE;
    }
    // An own lock ends by its recovery, which also merges its writes. It must not count as aborted before.
    if (entries.locking().stream().anyMatch(it -> it.header().stampMillis() <= adopt.stampMillis()
        && entries.find(it.header().id()).isIn(adopt.slots()))) {
      return STILL_LOCKED;
    }
    for (var entry : copied) {
      var known = entries.find(entry.header().id());
      if (known == null
          || !known.isLocking() && (known.verdict.isEmpty() || !known.hasReplies() && entry.isCommitted())) {
        entries.put(entry, now);
      }
    }
    for (int slot = adopt.slots().from(); slot <= adopt.slots().to(); slot++) {
      entries.onCopied(slot, adopt.stampMillis());
    }
    return CONFIRMED;
  }
}
