package dev.torc.cluster.quorum.write;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Backoff;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.Quorum;
import dev.torc.cluster.quorum.operation.ReplicaCoordination;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.cluster.quorum.repair.RepairCoordination;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.Set;

/**
 * Finds the replicas that hold a write. All live replicas are asked. A replica that lacks the write gets the record
 * from one that holds it, and is asked again. The operation ends when enough replicas hold the write, or at its
 * timeout. Until then it asks again at growing intervals.
 *
 * <p>
 * A replica may have the version of a collection without its elements. So it must have the write in the record of each
 * written element. If their ids are not known, {@link HolderFingerprints} decide, and differences are repaired.
 *
 * <p>
 * An old write may be reaped, which happens only after all replicas have held its deletion. It may also be lost. So it
 * counts for all replicas only if a majority has held it, and a majority that is not catching up lacks it.
 *
 * <p>
 * This node is counted separately, because the client asks for the number of other replicas. If this node is no
 * replica, one of the holders takes its place.
 */
final class HoldersCoordination extends ReplicaCoordination {
  private static final long FIRST_WAIT_MILLIS = 20;
  private static final long LONGEST_WAIT_MILLIS = 320;

  private final Request.Confirm.Acknowledged write;
  private final Request.Confirm confirm;
  private final Backoff backoff = new Backoff(FIRST_WAIT_MILLIS, LONGEST_WAIT_MILLIS);
  private PreferenceList replicas;
  private boolean hasWaited;
  /** Replicas by their place, one bit each: those that hold the write, and those that lack it. */
  private long holders;
  private long lacking;
  /** The replicas that lack an old write, although they are not catching up. */
  private long absent;
  /** The replicas that hold the elements. They are holders once they have synced, if that is required. */
  private long proven;
  /** The replicas whose open answer is the record with its values. */
  private long fetching;
  private int self;
  private boolean mayRepair;
  /** Null if the elements of the write are known. */
  private HolderFingerprints fingerprints;

  /** @param mayRepair false if another operation repairs the same key */
  HoldersCoordination(Request.Confirm.Acknowledged write, Request.Confirm confirm, boolean mayRepair,
      ReplyTarget target) {
    super(target, confirm.timeoutMillis());
    this.write = write;
    this.confirm = confirm;
    this.mayRepair = mayRepair;
  }

  @Override
  public void start(EventContext context) {
    replicas = context.ring().preferenceList(write.key().slot(), write.replicas());
    track(replicas.nodes(), context);
    self = placeOf(context.self());
    fingerprints = write.elements().isEmpty() ? new HolderFingerprints(write, replicas) : null;
    askAll(context);
    context.wakeAfter(this, backoff.nextMillis());
  }

  /** After its first answer, a replica has merged the batch that it has voted for. Later locks are of other batches. */
  @Override
  public long lockPatienceMillis(EventContext context) {
    return fingerprints != null && (awaited() & ~(fingerprints.answered() | proven)) == 0 ? 0 : Long.MAX_VALUE;
  }

  @Override
  public void onWake(EventContext context) {
    hasWaited = true;
    askAll(context);
    if (!concludeIfEnough(context)) {
      context.wakeAfter(this, backoff.nextMillis());
      repair(fingerprints == null ? 0 : fingerprints.onInterval(), context);
    }
  }

  @Override
  protected void onAnswer(int place, StoreAnswer answer, EventContext context) {
    if (answer instanceof StoreAnswer.Confirmed confirmed) {
      onConfirmed(place, confirmed.holds(), context);
    } else if (answer.content() instanceof StoreAnswer.Seen seen) {
      onSeen(place, seen, answer instanceof StoreAnswer.CatchingUp, context);
    } else if (answer.content() instanceof StoreAnswer.Held held) {
      if (!has(fetching, place)) {
        // The record is not kept, and the operation may wait long for another replica.
        context.values().release(this);
        onChecked(place, hasWrite(held.record()), context);
      } else if (!write.isOld() || held.record().version().covers(write.version())) {
        onRecord(held.record(), context);
      } else if (!(answer instanceof StoreAnswer.CatchingUp)) {
        onAbsent(place, context);
      }
    } else if (answer instanceof StoreAnswer.Merged
        || (answer instanceof StoreAnswer.Failed failed && failed.cause() == StoreAnswer.Cause.COUNTING)) {
      ask(place, context);
    }
    if (!concludeIfEnough(context) && isComparing() && (awaited() & fingerprints.answered()) == 0
        && fingerprints.beginsRound()) {
      askAll(context);
    }
  }

  @Override
  protected void onFailure(int place, EventContext context) {
    proven &= holders | ~(1L << place);
    concludeIfEnough(context);
  }

  @Override
  public void onTimeout(EventContext context) {
    conclude(false, context);
  }

  /** Whether a replica needs the fingerprints of the others, also of holders. */
  private boolean isComparing() {
    return fingerprints != null && (fingerprints.answered() & ~proven) != 0;
  }

  private void askAll(EventContext context) {
    askEach(live(context) & ~awaited() & ~(isComparing() ? 0 : holders), context);
  }

  @Override
  protected void ask(int place, EventContext context) {
    fetching &= ~(1L << place);
    if (has(proven & ~holders, place) || write.elements().filter(List::isEmpty).isPresent()) {
      ask(place, new StoreStep.Confirm(write.key(), write.version(), confirm.synced()), context);
    } else {
      ask(place, fingerprints == null ? read(Outlines.SMALL_BYTES) : StoreStep.Look.atOutline(write.key()), context);
    }
  }

  private StoreStep read(int outlineAboveBytes) {
    return new StoreStep.Fetch(write.key(), StoreStep.Fetch.NO_LIMIT, false, ids(), outlineAboveBytes);
  }

  private List<Bytes> ids() {
    return write.elements().orElse(List.of());
  }

  private void fetch(int place, EventContext context) {
    ask(place, read(Outlines.WHOLE), context);
    fetching |= 1L << place;
  }

  /** A store drops the elements that the record of their key has deleted. */
  private boolean hasWrite(StoredRecord record) {
    return record.version().covers(write.version()) && (record.deletedForGood().covers(write.version())
        || ids().stream().allMatch(id -> record.element(id).version().covers(write.version())));
  }

  private void onSeen(int place, StoreAnswer.Seen seen, boolean isCatchingUp, EventContext context) {
    boolean hasVersion = seen.record().version().covers(write.version());
    if (hasVersion && seen.record().collectionType().isEmpty()) {
      fingerprints.onReplaced(place);
      onChecked(place, true, context);
      return;
    }
    onProven(fingerprints.onSeen(place, seen, isCatchingUp), context);
    if (!hasVersion && !has(awaited(), place)) {
      onConfirmed(place, false, context);
    }
  }

  private void onChecked(int place, boolean holds, EventContext context) {
    onProven(holds ? 1L << place : 0, context);
    if (!has(awaited(), place)) {
      onConfirmed(place, holds, context);
    }
  }

  /** The sync follows the proof, so that it covers the elements. */
  private void onProven(long places, EventContext context) {
    proven |= places;
    holders |= confirm.synced() ? 0 : places;
    askEach(places & ~holders & ~awaited(), context);
  }

  private void repair(long due, EventContext context) {
    var nodes = nodes(due & live(context));
    if (mayRepair && (due & ~proven) != 0 && nodes.size() > 1) {
      mayRepair = false;
      context.open(new RepairCoordination(write.key(), nodes, leftMillis(context), this::onRepaired));
    }
  }

  private void onRepaired(Set<NodeId> equal, EventContext context) {
    mayRepair = true;
    long places = where(equal::contains);
    if (context.isOpen(this) && fingerprints.includesHolder(places)) {
      onProven(places, context);
      concludeIfEnough(context);
    }
  }

  private void onConfirmed(int place, boolean holds, EventContext context) {
    if (holds) {
      holders |= 1L << place;
    } else {
      lacking |= 1L << place;
      proven &= holders | ~(1L << place);
    }
    if (holders == 0 && write.isOld()) {
      // Only the answer to a fetch shows whether the replica is catching up.
      fetch(place, context);
    }
    lacking &= ~holders;
    int source = Long.numberOfTrailingZeros(holders);
    if (lacking != 0 && holders != 0 && !has(awaited(), source)) {
      fetch(source, context);
    }
  }

  private void onAbsent(int place, EventContext context) {
    absent |= 1L << place;
    if (holders == 0 && 2 * write.holders() > replicas.owners()
        && Quorum.of(Level.QUORUM, replicas, context.ring()).isReachedBy(absent)) {
      holders = (1L << replicas.size()) - 1;
    }
  }

  /** The record of a collection travels only with the written elements. */
  private void onRecord(StoredRecord record, EventContext context) {
    boolean isWhole = record.collectionType().isEmpty() || !ids().isEmpty();
    for (int i = 0; isWhole && i < replicas.size(); i++) {
      if (has(lacking, i) && !has(awaited(), i) && context.isLive(node(i))) {
        fetching &= ~(1L << i);
        ask(i, new StoreStep.Merge(write.key(), record), context);
      }
    }
    lacking = 0;
  }

  /** If no other replica is required, the first round of answers is enough. */
  private boolean concludeIfEnough(EventContext context) {
    int wanted = Math.min(confirm.replicas(), replicas.size() - 1);
    boolean enough = others() >= wanted && (isSelf() || !confirm.withSelf());
    boolean told = wanted > 0 || (awaited() == 0 && !isComparing()) || hasWaited;
    boolean isGone = holders == 0 && Long.bitCount(absent) == replicas.size();
    if ((enough && told) || isGone) {
      conclude(true, context);
      return true;
    }
    return false;
  }

  private int others() {
    int all = Long.bitCount(holders);
    return self < 0 ? Math.max(0, all - 1) : all - (has(holders, self) ? 1 : 0);
  }

  private boolean isSelf() { return self < 0 ? holders != 0 : has(holders, self); }

  private void conclude(boolean isAll, EventContext context) {
    finish(new Outcome.Confirmed(others(), isSelf(), isAll), context);
  }
}
