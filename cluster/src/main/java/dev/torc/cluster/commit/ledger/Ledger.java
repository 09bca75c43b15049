package dev.torc.cluster.commit.ledger;

import dev.torc.cluster.commit.batch.Batch;
import dev.torc.cluster.commit.batch.BatchHeader;
import dev.torc.cluster.commit.batch.Conflict;
import dev.torc.cluster.commit.batch.KeptReply;
import dev.torc.cluster.commit.batch.KeyPart;
import dev.torc.cluster.commit.batch.LedgerState;
import dev.torc.cluster.commit.batch.Place;
import dev.torc.cluster.commit.batch.Verdict;
import dev.torc.cluster.storage.BatchAnswer;
import dev.torc.cluster.storage.BatchStep;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.storage.element.Selected;
import dev.torc.cluster.time.Moment;
import dev.torc.cluster.wire.BatchCodec;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.MalformedException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * A replica's part in the commit of batches.
 *
 * <ol>
 * <li><b>Vote.</b> The replica votes yes if it holds exactly the state that the executor has read, and no other batch
 * locks the keys. It then stores the batch and locks its keys. No batch waits for another, so there is no deadlock.
 * <li><b>Decide.</b> A batch for which all replicas have voted yes is committed. Any other outcome is chosen by Paxos
 * among the replicas of the batch's home. A replica that has heard of the decision before the batch never votes yes.
 * <li><b>End.</b> The replica merges the writes of a committed batch, and releases the locks. This needs no sync: after
 * a power cut the lock is back, and its recovery finds the same outcome.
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
 * One thread at a time uses a ledger.
 *
 * @param <T> tells the caller who has asked
 */
public final class Ledger<T> {
  private static final int MOST_CONFLICTS = 64;
  private static final long NO_BATCH = 0;
  private static final int PAGE_BYTES = 1 << 20;
  private static final int MOST_WAITING = 100_000;
  private static final long FENCE_WAIT_MILLIS = 5_000;
  /** A wait for a batch in pieces is answered so often, so that the replica does not seem silent. */
  private static final long LONG_WAIT_MILLIS = 50;
  private static final StoreAnswer LOCKED_FOR_LONG = new BatchAnswer.Conflicting(List.of());
  private static final StoreAnswer YES = new BatchAnswer.Yes();
  private static final StoreAnswer CONFIRMED = new StoreAnswer.Confirmed(true);
  private static final StoreAnswer LATE = new StoreAnswer.Failed(StoreAnswer.Cause.LATE,
      "the batch arrived after its deadline, or the clocks differ too much");
  private static final StoreAnswer DECIDING = busy("the batch, or another one with its request, is being decided");
  private static final StoreAnswer INCOMPLETE = busy("the replica is catching up");
  private static final StoreAnswer UNSTAGED = busy("the replica lacks pieces of the batch, or takes no more");
  private static final StoreAnswer MERGING = busy("the pieces of the batch are being merged");
  private static final StoreAnswer HELD_BACK = busy("a backup is being taken");
  private static final StoreAnswer UNREADABLE = busy("the replica cannot read the outcome of a batch");
  private static final StoreAnswer STILL_LOCKED = busy("a batch that locks the key is not decided yet");

  public record Asked<T>(T by, BatchStep step) {}

  /** @param needsSync whether the answer may leave only when all earlier writes are on disk */
  public record Answered<T>(T to, StoreAnswer answer, boolean needsSync) {}

  /** A step that waits for the end of these batches. */
  private record Waiting<T>(Asked<T> asked, List<Long> batches, long untilMillis) {}

  private final LedgerStore store;
  private final KeyLocks locks;
  private final long maxSkewMillis;
  private final Entries entries;
  private final KeyAnchors anchors = new KeyAnchors();
  private final Claims claims = new Claims();
  private final Claims longClaims = new Claims();
  private final StagedPieces staged;
  private final List<Waiting<T>> waiting = new ArrayList<>();

  private final Forgetting forgetting;
  private final DiskRoom room;
  private long differences;

  /** The outcomes of locking batches that have met a write stall. Each call tries them again. */
  private final Map<Long, BatchStep.End> stalled = new LinkedHashMap<>();

  /** An empty ledger. All rows must be {@linkplain #load loaded} before the first step. */
  public Ledger(LedgerStore store, KeyLocks locks, long maxSkewMillis) {
    this.store = store;
    this.locks = locks;
    this.maxSkewMillis = maxSkewMillis;
    this.entries = new Entries(store, locks);
    this.forgetting = new Forgetting(entries, store, maxSkewMillis);
    this.staged = new StagedPieces(store, locks, entries);
    this.room = new DiskRoom(store);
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

  /** As {@link LedgerState#overdueAtMillis}. */
  public long overdueAtMillis() {
    long least = Long.MAX_VALUE;
    for (var it : entries.locking()) {
      least = Math.min(least, it.suspectAtMillis());
    }
    return least;
  }

  /** Whether a step waits. Then {@link #perform} must be called now and then, also without steps. */
  public boolean isAwaited() {
    return !waiting.isEmpty() || !stalled.isEmpty() || !staged.isEmpty();
  }

  /** Whether {@link #perform} should be called again at once, because it merges one piece each time. */
  public boolean isMerging() {
    return stalled.keySet().stream().anyMatch(staged::isMerging);
  }

  public LedgerFigures figures() {
    return entries.figures(differences);
  }

  public boolean hasEntries() {
    return !entries.isEmpty();
  }

  /**
   * Performs the outcomes first and then the other steps in their order, with one write of rows. Each step is answered
   * once. A step that waits for locks is answered by a later call.
   */
  public List<Answered<T>> perform(List<Asked<T>> steps, Moment now) {
    var answered = new ArrayList<Answered<T>>(steps.size());
    var ends = new ArrayList<>(stalled.values());
    for (var asked : steps) {
      if (asked.step() instanceof BatchStep.End end) {
        ends.add(end);
      }
    }
    var unmerged = mergeWrites(ends);
    ends.stream().filter(end -> !unmerged.containsKey(end.id())).forEach(end -> end(end, now));
    for (var asked : steps) {
      if (asked.step() instanceof BatchStep.End end) {
        answered.add(new Answered<>(asked.by(), unmerged.getOrDefault(end.id(), CONFIRMED), false));
      }
    }
    for (var asked : steps) {
      var answer = answer(asked, now);
      if (answer != null) {
        answered.add(new Answered<>(asked.by(), answer, needsSync(asked.step(), answer)));
      }
    }
    var unwritten = entries.write();
    unwritten.ifPresent(failure -> answered.replaceAll(it -> new Answered<>(it.to(), failure, false)));
    stalled.clear();
    for (var end : ends) {
      if (unmerged.getOrDefault(end.id(), unwritten.orElse(null)) instanceof StoreAnswer.Failed failed
          && failed.cause() == StoreAnswer.Cause.BUSY && entries.isLocking(end.id())) {
        stalled.put(end.id(), end);
      }
    }
    if (!staged.isEmpty()) {
      staged.dropUnneeded(now);
    }
    wake(answered, now);
    return answered;
  }

  /** Answers all steps that wait, because this ledger is replaced. */
  public List<Answered<T>> close() {
    return waiting.stream().map(it -> new Answered<>(it.asked().by(), STILL_LOCKED, false)).toList();
  }

  private static boolean needsSync(BatchStep step, StoreAnswer answer) {
    return (step instanceof BatchStep.Prepare || step instanceof BatchStep.PrepareStaged)
        && answer instanceof BatchAnswer.Yes
        || answer instanceof BatchAnswer.Promised || answer instanceof BatchAnswer.Accepted
        || answer instanceof BatchAnswer.Watermark;
  }

  /** Null if the step waits, or is answered already. */
  private StoreAnswer answer(Asked<T> asked, Moment now) {
    return switch (asked.step()) {
      case BatchStep.Prepare prepare -> vote(prepare, 0, now);
      case BatchStep.PrepareStaged it -> vote(it.prepare(), it.pieces(), now);
      case BatchStep.Stage piece -> stage(piece, now);
      case BatchStep.LongClaim(var claim) -> {
        longClaims.put(claim, now);
        claim.keys().forEach(key -> locks.onContended(key, now));
        yield CONFIRMED;
      }
      case BatchStep.Check check -> check(check, now);
      case BatchStep.Claim claim -> {
        claims.put(claim, now);
        yield CONFIRMED;
      }
      case BatchStep.Recover recover -> promise(recover, now);
      case BatchStep.Accept accept -> accept(accept, now);
      case BatchStep.End end -> null;
      case BatchStep.Await await -> await(asked, await.batches().equals(KeyLocks.UNKNOWN)
          ? entries.locking().stream().map(it -> it.header().id()).toList()
          : await.batches(), await.mostMillis(), now);
      case BatchStep.Review review -> review(review, now);
      case BatchStep.AskWatermark ask -> forgetting.watermark(now);
      case BatchStep.Forget forget -> {
        forgetting.forget(forget, now);
        yield CONFIRMED;
      }
      case BatchStep.Fence fence -> fence(asked, fence, now);
      case BatchStep.Adopt adopt -> adopt(adopt, now);
    };
  }

  // ---- Step 1: vote.

  private StoreAnswer vote(BatchStep.Prepare prepare, int pieces, Moment now) {
    var batch = prepare.batch();
    long id = batch.header().id();
    var known = entries.find(id);
    if (known != null) {
      return known.isLocking()
          ? forgetting.yes()
          : known.verdict.<StoreAnswer>map(BatchAnswer.Decided::new).orElse(DECIDING);
    }
    var objection = refusal(batch, now).or(() -> duplicate(batch)).or(() -> lockedByOthers(batch.keys(), id, now))
        .or(() -> staged.count(id, now) == pieces ? Optional.empty() : Optional.of(UNSTAGED));
    if (objection.isPresent()) {
      return objection.get();
    }
    locks.lock(id, batch.keys());
    var difference = difference(batch.keys(), prepare.isRepeated(), now);
    if (difference.isPresent()) {
      locks.unlock(id, batch.keys());
      return difference.get();
    }
    entries.put(Entry.voted(batch), now);
    batch.keys().forEach(part -> anchors.note(part, now));
    return forgetting.yes();
  }

  /** The vote repeats the tests of the slots, and its sync covers the piece. */
  private StoreAnswer stage(BatchStep.Stage piece, Moment now) {
    List<KeyPart> parts;
    try {
      parts = BatchCodec.readPiece(piece.parts());
    } catch (MalformedException damaged) {
      return UNSTAGED;
    }
    if (!staged.admits(piece.batch(), now)) {
      return UNSTAGED;
    }
    var objection = unfit(slots(parts).toArray(), piece.epoch()).or(() -> room.refusal(parts))
        .or(() -> lockedByOthers(parts, piece.batch(), now));
    if (objection.isPresent() || parts.isEmpty()) {
      return objection.orElse(CONFIRMED);
    }
    staged.lock(piece.batch(), parts);
    return difference(parts, piece.isRepeated(), now).or(() -> staged.write(piece)).orElse(CONFIRMED);
  }

  private static IntStream slots(List<KeyPart> parts) {
    return parts.stream().mapToInt(part -> part.key().slot());
  }

  private StoreAnswer check(BatchStep.Check check, Moment now) {
    return unfit(slots(check.keys()).toArray(), check.epoch()).or(() -> lockedByOthers(check.keys(), NO_BATCH, now))
        .or(() -> difference(check.keys(), check.isRepeated(), now)).orElse(YES);
  }

  /**
   * A stamp that is further ahead than clocks may differ is refused. So a replica that has lost its rows knows a bound
   * for the stamps of its former votes.
   */
  private Optional<StoreAnswer> refusal(Batch batch, Moment now) {
    var header = batch.header();
    if (isOver(header.deadlineMillis(), now) || header.stampMillis() > now.wallMillis() + maxSkewMillis) {
      return Optional.of(LATE);
    }
    long fence = entries.fenceMillis();
    int[] slots = (staged.has(header.id())
        ? IntStream.concat(slots(batch.keys()), staged.slots(header.id()))
        : slots(batch.keys())).toArray();
    for (int slot : slots) {
      fence = Math.max(fence, entries.copiedUpToMillis(slot));
    }
    if (header.stampMillis() <= fence) {
      return Optional.of(new BatchAnswer.Fenced(fence));
    }
    if (store.keepsAll()) {
      return Optional.of(HELD_BACK);
    }
    if (figures().bytes() > store.budgetBytes()) {
      return Optional
          .of(busy("the ledger of a replica has more than " + store.budgetBytes() + " bytes (engine.queue-limit)"));
    }
    return unfit(slots, header.epoch()).or(() -> room.refusal(batch.keys()));
  }

  private Optional<StoreAnswer> unfit(int[] slots, long epoch) {
    var ring = store.ring();
    for (int slot : slots) {
      if (ring.since(slot) > epoch) {
        return Optional.of(new StoreAnswer.Moved(ring.epoch()));
      }
      if (!store.wholeness(slot).isWhole()) {
        return Optional.of(new StoreAnswer.CatchingUp(INCOMPLETE));
      }
    }
    return Optional.empty();
  }

  private Optional<StoreAnswer> duplicate(Batch batch) {
    var done = new ArrayList<KeptReply>(0);
    var places = new LinkedHashSet<Place>(0);
    for (var reply : batch.replies()) {
      var other = entries.findByRequest(reply.request());
      if (other != null && other.isLocking()) {
        return Optional.of(DECIDING);
      }
      if (other != null) {
        var committed = entries.row(other.id).map(Entry::decode);
        var kept = committed.flatMap(entry -> entry.batch().replies().stream()
            .filter(it -> it.request() == reply.request()).findFirst());
        if (kept.isEmpty()) {
          return Optional.of(UNREADABLE);
        }
        done.add(kept.get());
        places.addAll(committed.orElseThrow().header().places());
      }
    }
    return done.isEmpty() ? Optional.empty() : Optional.of(new BatchAnswer.Done(done, List.copyOf(places)));
  }

  private Optional<StoreAnswer> lockedByOthers(List<KeyPart> parts, long batch, Moment now) {
    var conflicts = new ArrayList<Conflict>(0);
    int executor = BatchHeader.executor(batch);
    for (int i = 0; i < parts.size() && conflicts.size() < MOST_CONFLICTS; i++) {
      var part = parts.get(i);
      var wide = locks.wideBatches(part.key());
      if (wide.size() > (wide.contains(batch) ? 1 : 0)
          || (part.isWritten() && longClaims.keepFrom(executor, part.key(), now))) {
        conflicts.add(new Conflict(part.key(), Conflict.Kind.LONG, part.anchor()));
      } else if (!locks.isFreeFor(part) || (part.isWritten() && claims.keepFrom(executor, part.key(), now)
          && !longClaims.hasAny(executor, part.key(), now))) {
        conflicts.add(anchors.refuse(part, Conflict.Kind.BUSY, now));
      }
    }
    return conflicts.isEmpty() ? Optional.empty() : Optional.of(new BatchAnswer.Conflicting(conflicts));
  }

  /** Fingerprints must be equal. So all that a batch has read is on a majority. */
  private Optional<StoreAnswer> difference(List<KeyPart> parts, boolean isRepeated, Moment now) {
    var looks = new ArrayList<StoreStep>(parts.size());
    parts.forEach(part -> looks.add(new StoreStep.Look(part.key(), Selected.NONE)));
    var answers = store.perform(looks);
    var conflicts = new ArrayList<Conflict>(0);
    for (int i = 0; i < parts.size() && conflicts.size() < MOST_CONFLICTS; i++) {
      var part = parts.get(i);
      if (answers.get(i) instanceof StoreAnswer.Seen seen) {
        if (seen.summary().fingerprint(part.key(), seen.record()) != part.fingerprint()) {
          differences++;
          conflicts.add(anchors.refuse(part, Conflict.Kind.DIFFERS, now));
          if (isRepeated) {
            locks.onContended(part.key(), now);
          }
        }
      } else if (answers.get(i) instanceof StoreAnswer.Failed failed && failed.cause() == StoreAnswer.Cause.COUNTING) {
        // The repair of the key completes the count.
        conflicts.add(new Conflict(part.key(), Conflict.Kind.DIFFERS, part.anchor()));
      } else {
        return Optional.of(answers.get(i) instanceof StoreAnswer.Failed failed ? failed : INCOMPLETE);
      }
    }
    return conflicts.isEmpty() ? Optional.empty() : Optional.of(new BatchAnswer.Conflicting(conflicts));
  }

  // ---- Step 2: decide.

  private StoreAnswer promise(BatchStep.Recover recover, Moment now) {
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
    if (isOver(untilMillis, now) || store.isInDoubt()) {
      return Optional.of(store.isInDoubt() ? INCOMPLETE : LATE);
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
    // A lost disk concerns all slots. So a replica that has the rows of one of them only copies the others as their
    // next
    // owner. It must take part, or a recovery could commit without a majority of that slot.
    return isReplica && (hasRows || !hasLost) ? Optional.empty() : Optional.of(new BatchAnswer.Outside());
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

  // ---- Step 3: end.

  /**
   * Merges the writes of all committed batches at once. Returns the failures by batch. Those keep their locks. A full
   * disk takes the writes only if it has voted for them, or would.
   */
  private Map<Long, StoreAnswer> mergeWrites(List<BatchStep.End> ends) {
    var commits = new ArrayList<StoreStep>();
    var owners = new ArrayList<BatchStep.End>();
    var failures = new LinkedHashMap<Long, StoreAnswer>(0);
    for (var end : ends) {
      if (end.verdict() == Verdict.COMMITTED && !entries.isLocking(end.id()) && !keys(end).isEmpty()) {
        room.refusal(keys(end)).ifPresent(full -> failures.put(end.id(), full));
      }
      if (end.verdict() == Verdict.COMMITTED && entries.isLocking(end.id()) && staged.hasUnmerged(end.id())) {
        staged.mergeNext(end.id()).or(() -> Optional.of(MERGING).filter(it -> staged.hasUnmerged(end.id())))
            .ifPresent(unfinished -> failures.put(end.id(), unfinished));
      }
      if (end.verdict() == Verdict.COMMITTED && !failures.containsKey(end.id())) {
        for (var part : keys(end)) {
          if (part.isWritten()) {
            commits.add(new StoreStep.Commit(part.key(), part.writes()));
            owners.add(end);
          }
        }
      }
    }
    var answers = commits.isEmpty() ? List.<StoreAnswer>of() : store.perform(commits);
    for (int i = 0; i < answers.size(); i++) {
      if (answers.get(i) instanceof StoreAnswer.Failed failed) {
        failures.put(owners.get(i).id(), failed);
      }
    }
    return failures;
  }

  private List<KeyPart> keys(BatchStep.End end) {
    var known = entries.find(end.id());
    return known != null && known.isLocking()
        ? known.open.batch().keys()
        : end.batch().map(Batch::keys).orElse(List.of());
  }

  private void end(BatchStep.End end, Moment now) {
    var known = entries.find(end.id());
    if (known != null && known.isLocking()) {
      entries.put(known.open.ended(end.verdict()), now);
    } else if (end.batch().isPresent() && (known == null || known.verdict.isEmpty())) {
      entries.put(Entry.of(end.batch().get()).ended(end.verdict()), now);
    }
  }

  private StoreAnswer await(Asked<T> asked, List<Long> batches, long mostMillis, Moment now) {
    if (waiting.size() >= MOST_WAITING) {
      return STILL_LOCKED;
    }
    waiting.add(new Waiting<>(asked, batches,
        now.steadyMillis() + (awaitsPieces(asked, batches) ? Math.min(mostMillis, LONG_WAIT_MILLIS) : mostMillis)));
    return null;
  }

  private boolean awaitsPieces(Asked<T> asked, List<Long> batches) {
    return !staged.isEmpty() && asked.step() instanceof BatchStep.Await && batches.stream().anyMatch(staged::has);
  }

  private void wake(List<Answered<T>> answered, Moment now) {
    waiting.removeIf(it -> {
      boolean isFree = it.batches().stream().noneMatch(id -> entries.isLocking(id) || staged.has(id));
      if (isFree && it.asked().step() instanceof BatchStep.Fence fence) {
        answered.add(new Answered<>(it.asked().by(), ended(fence), true));
      } else if (isFree || now.steadyMillis() >= it.untilMillis()) {
        answered.add(new Answered<>(it.asked().by(),
            isFree ? CONFIRMED : awaitsPieces(it.asked(), it.batches()) ? LOCKED_FOR_LONG : STILL_LOCKED, false));
      }
      return isFree || now.steadyMillis() >= it.untilMillis();
    });
  }

  // ---- Step 4: forget.

  private StoreAnswer review(BatchStep.Review review, Moment now) {
    locks.dropExpired(now);
    var overdue = entries.locking().stream()
        .filter(it -> it.overdueAtMillis() <= now.steadyMillis() && !staged.isMerging(it.header().id()))
        .map(Entries.Locking::header).toList();
    var suspect = entries.locking().stream().filter(it -> it.suspectAtMillis() <= now.steadyMillis()
        && now.steadyMillis() < it.overdueAtMillis() && !staged.has(it.header().id()))
        .map(Entries.Locking::header).toList();
    return new BatchAnswer.Reviewed(overdue, suspect, review.withVoters() ? forgetting.voters(now) : List.of());
  }

  // ---- Copies of slots.

  private StoreAnswer fence(Asked<T> asked, BatchStep.Fence fence, Moment now) {
    // No batch would pass the fence of a node whose clock is far ahead.
    if (fence.stampMillis() > now.wallMillis() + 2 * maxSkewMillis) {
      return LATE;
    }
    entries.raiseFence(fence.stampMillis());
    var present = entries.locking().stream().map(it -> it.header().id())
        .filter(id -> entries.find(id).isIn(fence.slots()));
    return await(asked, present.toList(), FENCE_WAIT_MILLIS, now);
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

  private static StoreAnswer busy(String reason) {
    return new StoreAnswer.Failed(StoreAnswer.Cause.BUSY, reason);
  }
}
