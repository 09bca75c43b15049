package dev.torc.cluster.commit.ledger;

import static dev.torc.cluster.commit.ledger.LedgerAnswers.CONFIRMED;
import static dev.torc.cluster.commit.ledger.LedgerAnswers.INCOMPLETE;
import static dev.torc.cluster.commit.ledger.LedgerAnswers.LATE;
import static dev.torc.cluster.commit.ledger.LedgerAnswers.UNREADABLE;
import static dev.torc.cluster.commit.ledger.LedgerAnswers.busy;

import dev.torc.cluster.data.batch.Batch;
import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.batch.Bid;
import dev.torc.cluster.data.batch.Conflict;
import dev.torc.cluster.data.batch.KeptReply;
import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.wire.BatchCodec;
import dev.torc.protocol.binary.MalformedException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The votes of a {@link Ledger}. It locks the keys of a batch, and their shards then read the fingerprints. Other steps
 * pass meanwhile. So the ledger looks for objections again before it votes yes.
 */
final class Voting {
  private static final int MOST_CONFLICTS = 64;
  /** All keys of a pipeline's request. Each attempt repairs only the keys that its votes name. */
  private static final int MAX_DIFFERENCES = 1_024;
  private static final int MAX_REFUSED = 4_096;
  private static final long NO_BATCH = 0;
  private static final StoreAnswer YES = new BatchAnswer.Yes();
  private static final StoreAnswer UNSTAGED = busy("the replica lacks pieces of the batch, or takes no more");
  private static final StoreAnswer CLOSED = busy("the batch has arrived after its commit time was closed");

  private final LedgerStore store;
  private final KeyLocks locks;
  private final long maxSkewMillis;
  private final Entries entries;
  private final StagedPieces staged;
  private final RecordTasks tasks;
  private final Forgetting forgetting;
  private final DiskRoom room;
  private final ClosedTime closed;
  private final KeyAnchors anchors = new KeyAnchors();
  private final Leases leases = new Leases();
  private final Claims claims = new Claims();

  /** The batches that lock keys while the shards read their fingerprints. */
  private final Set<Long> tested = new LinkedHashSet<>();
  /** The latest batches that the disk has refused. A full disk cannot store that. */
  private final SequencedMap<Long, StoreAnswer> refused = new LinkedHashMap<>();
  private long differences;

  Voting(LedgerStore store, KeyLocks locks, long maxSkewMillis, Entries entries, StagedPieces staged, RecordTasks tasks,
      Forgetting forgetting) {
    this.store = store;
    this.locks = locks;
    this.maxSkewMillis = maxSkewMillis;
    this.entries = entries;
    this.staged = staged;
    this.tasks = tasks;
    this.forgetting = forgetting;
    this.room = new DiskRoom(store, staged);
    this.closed = new ClosedTime(entries);
  }

  ClosedTime closed() {
    return closed;
  }

  Set<Long> tested() {
    return tested;
  }

  Leases leases() {
    return leases;
  }

  /** How many keys had another fingerprint than their batches. */
  long differences() {
    return differences;
  }

  /** The executor may abort the batch without this replica. So a repeated {@code Prepare} gets no yes either. */
  void onRefused(long batch, StoreAnswer refusal) {
    refused.put(batch, refusal);
    if (refused.size() > MAX_REFUSED) {
      refused.pollFirstEntry();
    }
  }

  void claim(BatchStep.Claim claim, Moment now) {
    claims.put(claim, Conflict.Kind.BUSY, now);
  }

  StoreAnswer claimForLong(BatchStep.Claim claim, Moment now) {
    claims.put(claim, Conflict.Kind.LONG, now);
    var conflicts = new ArrayList<Conflict>(0);
    for (var key : claim.keys()) {
      locks.onContended(key, now);
      if (!locks.wideBatches(key).isEmpty() || claims.objection(claim.executor(), key, now).isPresent()) {
        conflicts.add(new Conflict(key, Conflict.Kind.LONG, key.slot()));
      } else if (locks.isLockedForWrite(key)) {
        conflicts.add(new Conflict(key, Conflict.Kind.BUSY, key.slot()));
      }
    }
    return conflicts.isEmpty()
        ? CONFIRMED
        : new BatchAnswer.Conflicting(conflicts.stream()
            .sorted(Comparator.comparing(it -> it.kind() != Conflict.Kind.LONG)).limit(MOST_CONFLICTS).toList());
  }

  void vote(BatchStep.Prepare prepare, int pieces, Consumer<StoreAnswer> reply, Moment now) {
    var batch = prepare.batch();
    long id = batch.header().id();
    var objection = objection(batch, now);
    objection = objection.isPresent() ? objection : lockedByOthers(batch.keys(), id, prepare.bid(), now);
    if (objection.isPresent()) {
      reply.accept(refuse(prepare, objection.get(), now));
      return;
    }
    locks.lock(id, batch.keys());
    tested.add(id);
    tasks.add(new RecordTask(batch.keys(), (seen, later) -> conclude(prepare, pieces, seen, later), reply), now);
    tasks.run(now);
  }

  private StoreAnswer conclude(BatchStep.Prepare prepare, int pieces, List<StoreAnswer> seen, Moment now) {
    var batch = prepare.batch();
    long id = batch.header().id();
    tested.remove(id);
    var objection = objection(batch, now);
    if (objection.isEmpty()) {
      objection = staged.count(id, now) == pieces
          ? difference(batch.keys(), seen, prepare.isRepeated(), now)
          : Optional.of(UNSTAGED);
    }
    if (objection.isPresent()) {
      locks.unlock(id, batch.keys());
      return refuse(prepare, objection.get(), now);
    }
    entries.put(Entry.voted(batch, prepare.isNear()), now);
    for (var part : batch.keys()) {
      anchors.note(part, now);
    }
    prepare.bid().ifPresent(bid -> leases.onVoted(id, bid, now));
    return forgetting.yes();
  }

  private StoreAnswer refuse(BatchStep.Prepare prepare, StoreAnswer objection, Moment now) {
    if (prepare.bid().isPresent() && objection instanceof BatchAnswer.Conflicting(var conflicts)) {
      leases.onRefused(conflicts, now);
    }
    return objection;
  }

  /** The answer, if it depends neither on the locks nor on the records of the batch's keys. */
  private Optional<StoreAnswer> objection(Batch batch, Moment now) {
    var known = entries.find(batch.header().id());
    if (known != null) {
      return Optional.of(known.isLocking()
          ? forgetting.yes()
          : known.verdict.<StoreAnswer>map(BatchAnswer.Decided::new).orElse(BatchAnswer.DECIDING));
    }
    if (!refused.isEmpty() && refused.containsKey(batch.header().id())) {
      return Optional.of(refused.get(batch.header().id()));
    }
    var refusal = refusal(batch, now);
    return refusal.isPresent() ? refusal : duplicate(batch);
  }

  /** The vote repeats the tests of the slots, and its sync covers the piece. */
  StoreAnswer stage(BatchStep.Stage piece, Moment now) {
    List<KeyPart> parts;
    try {
      parts = BatchCodec.readPiece(piece.parts());
    } catch (MalformedException damaged) {
      return UNSTAGED;
    }
    if (!staged.admits(piece.batch(), now)) {
      return UNSTAGED;
    }
    var objection = unfit(parts, piece.epoch(), store).or(() -> room.refusalOfPiece(parts))
        .or(() -> lockedByOthers(parts, piece.batch(), Optional.empty(), now));
    if (objection.filter(DiskRoom::isRefusal).isPresent()) {
      // Its room is needed at once, by the first part of the command.
      staged.abandon(piece.batch());
    }
    if (objection.isPresent() || parts.isEmpty()) {
      return objection.orElse(CONFIRMED);
    }
    staged.lock(piece.batch(), parts);
    var seen = store.perform(RecordTask.looks(parts));
    return difference(parts, seen, piece.isRepeated(), now).or(() -> staged.write(piece, parts)).orElse(CONFIRMED);
  }

  /**
   * A batch that was committed before the check has its lock or its writes here when the locks are tested. So it is
   * enough that the fingerprints are equal at a later moment.
   */
  void check(BatchStep.Check check, Consumer<StoreAnswer> reply, Moment now) {
    var objection = unfit(check.keys(), check.epoch(), store)
        .or(() -> lockedByOthers(check.keys(), NO_BATCH, Optional.empty(), now));
    if (objection.isPresent()) {
      reply.accept(objection.get());
      return;
    }
    tasks.add(new RecordTask(check.keys(),
        (seen, later) -> unfit(check.keys(), check.epoch(), store)
            .or(() -> difference(check.keys(), seen, check.isRepeated(), later)).orElse(YES),
        reply), now);
    tasks.run(now);
  }

  /**
   * A stamp that is further ahead than clocks may differ is refused. So a replica that has lost its rows knows a bound
   * for the stamps of its former votes.
   */
  private Optional<StoreAnswer> refusal(Batch batch, Moment now) {
    var header = batch.header();
    if (now.wallMillis() > header.deadlineMillis() + maxSkewMillis
        || header.stampMillis() > now.wallMillis() + maxSkewMillis) {
      return Optional.of(LATE);
    }
    long fence = entries.fenceMillis();
    int[] slots = staged.has(header.id())
        ? IntStream.concat(IntStream.of(slots(batch.keys())), staged.slots(header.id())).toArray()
        : slots(batch.keys());
    for (int slot : slots) {
      fence = Math.max(fence, entries.copiedUpToMillis(slot));
    }
    if (header.stampMillis() <= fence) {
      return Optional.of(new BatchAnswer.Fenced(fence));
    }
    if (closed.refuses(batch, now)) {
      return Optional.of(CLOSED);
    }
    if (store.holdsVotes()) {
      return Optional.of(BatchAnswer.HELD_BACK);
    }
    if (entries.bytes() > store.budgetBytes()) {
      return Optional.of(overBudget(store));
    }
    var unfit = unfit(slots, header.epoch(), store);
    return unfit.isPresent() ? unfit : room.refusal(batch.keys());
  }

  static StoreAnswer overBudget(LedgerStore store) {
    return busy("the ledger of a replica has more than " + store.budgetBytes() + " bytes (engine.queue-limit)");
  }

  private static int[] slots(List<KeyPart> parts) {
    var slots = new int[parts.size()];
    for (int i = 0; i < slots.length; i++) {
      slots[i] = parts.get(i).key().slot();
    }
    return slots;
  }

  static Optional<StoreAnswer> unfit(List<KeyPart> parts, long epoch, LedgerStore store) {
    return unfit(slots(parts), epoch, store);
  }

  private static Optional<StoreAnswer> unfit(int[] slots, long epoch, LedgerStore store) {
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
    long commitMillis = BatchHeader.NO_COMMIT_TIME;
    for (var reply : batch.replies()) {
      var other = entries.findByRequest(reply.request());
      if (other != null && other.isLocking()) {
        if (isPassedOver(other, batch.header())) {
          entries.hasten(other.id);
        }
        return Optional.of(BatchAnswer.DECIDING);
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
        commitMillis = Math.max(commitMillis, committed.orElseThrow().header().commitMillis());
      }
    }
    return done.isEmpty()
        ? Optional.empty()
        : Optional.of(new BatchAnswer.Done(done, List.copyOf(places), commitMillis));
  }

  /** Whether another executor has taken over a request of a small batch. */
  private boolean isPassedOver(Entries.Kept locking, BatchHeader repeating) {
    return locking.stampMillis < repeating.stampMillis() && !staged.has(locking.id)
        && BatchHeader.executor(locking.id) != BatchHeader.executor(repeating.id());
  }

  private Optional<StoreAnswer> lockedByOthers(List<KeyPart> parts, long batch, Optional<Bid> bid, Moment now) {
    var conflicts = new ArrayList<Conflict>(0);
    int executor = BatchHeader.executor(batch);
    for (int i = 0; i < parts.size() && conflicts.size() < MOST_CONFLICTS; i++) {
      var part = parts.get(i);
      var wide = locks.wideBatches(part.key());
      var claimed = part.isWritten() ? claims.objection(executor, part.key(), now) : Optional.<Conflict.Kind>empty();
      if (wide.size() > (wide.contains(batch) ? 1 : 0) || claimed.filter(Conflict.Kind.LONG::equals).isPresent()) {
        conflicts.add(new Conflict(part.key(), Conflict.Kind.LONG, part.anchor()));
      } else if (!locks.isFreeFor(part) || claimed.isPresent()
          || (bid.isPresent() && leases.refuses(bid.get(), part.anchor(), now))) {
        conflicts.add(conflict(part, Conflict.Kind.BUSY, now));
      }
    }
    return conflicts.isEmpty() ? Optional.empty() : Optional.of(new BatchAnswer.Conflicting(conflicts));
  }

  private Conflict conflict(KeyPart part, Conflict.Kind kind, Moment now) {
    int anchor = anchors.refuse(part, now);
    return new Conflict(part.key(), kind, anchor, leases.holder(anchor, now));
  }

  /** Fingerprints must be equal. So all that a batch has read is on a majority. */
  private Optional<StoreAnswer> difference(List<KeyPart> parts, List<StoreAnswer> answers, boolean isRepeated,
      Moment now) {
    var conflicts = new ArrayList<Conflict>(0);
    for (int i = 0; i < parts.size() && conflicts.size() < MAX_DIFFERENCES; i++) {
      var part = parts.get(i);
      if (answers.get(i) instanceof StoreAnswer.Seen seen) {
        if (seen.summary().fingerprint(part.key(), seen.record()) != part.fingerprint()) {
          differences++;
          conflicts.add(conflict(part, Conflict.Kind.DIFFERS, now));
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
}
