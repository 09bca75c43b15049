package dev.torc.cluster.coordination.write;

import dev.torc.cluster.coordination.operation.Coordination;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.Fallbacks;
import dev.torc.cluster.coordination.operation.Quorum;
import dev.torc.cluster.coordination.operation.Refusals;
import dev.torc.cluster.coordination.operation.ReplicaOrder;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.coordination.operation.WriteOrder;
import dev.torc.cluster.effect.Effect.Event;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Outcome.Reason;
import dev.torc.cluster.message.ReadBound;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.PreferenceList;
import dev.torc.cluster.storage.AnswerSizes;
import dev.torc.cluster.storage.HintStep;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreAnswer.Before;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Context;
import dev.torc.cluster.version.Dot;
import dev.torc.cluster.version.Sibling;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.resp.Decimal;
import java.util.Optional;

/**
 * A quorum write (Dynamo, DeCandia et al. 2007, sections 4.5 and 4.6).
 *
 * <p>
 * Only a replica creates dots, so this node's own store comes first. It stamps the write and returns the whole record.
 * The record goes to all other replicas as a merge. The client gets its answer after W acknowledgements, including this
 * node's own.
 *
 * <p>
 * <b>A context</b> can name a single write that this replica lacks. Then a quorum is read, its record is merged here,
 * and the write starts again, once.
 *
 * <p>
 * <b>If W is not reached</b>, the outcome depends on the first step. Before it, the request is refused. After it, the
 * write exists and another client may have read it. So the outcome is {@code Uncertain}. An undo would be one more
 * concurrent write.
 *
 * <p>
 * <b>A slow clock</b> can stamp the write below an earlier write that this store lacks. Reads would then still return
 * the older value. The acknowledgements report its rank, and the coordinator writes the value once more above it. Only
 * what a quorum held before this write matters, so there is no third attempt. If a later plain write of the key is
 * waiting, that one is made instead, and replaces this one ({@link CoalescedWrites}).
 *
 * <p>
 * Another client may have replaced the write in this store by then. {@link HiddenWrite} decides what follows.
 *
 * <p>
 * <b>A batch</b> may have read the write and superseded it. A second write would then apply it twice. So for a key that
 * batches write, the own store first merges the record that hides the write, and waits for its locks. Afterwards no
 * batch reads the write any more.
 *
 * <p>
 * <b>A collection</b> that this store had not seen stays beside the write. Then the write is made again
 * ({@link CoverCoordination}).
 *
 * <p>
 * <b>An increment</b> of a counter that merges ({@link dev.torc.cluster.version.Counter}) is never made again after it
 * was stamped, because it would count twice. Only a text can hide it. Its answer contains the counts that the
 * acknowledging replicas held.
 *
 * <p>
 * <b>Replicas that are down or silent</b> get hints ({@link WriteReplication}). So the operation can stay open after
 * the answer. If no replica is live and the level counts fallbacks, a fallback coordinates the write. It stamps the
 * write under an actor that it has for this key only.
 */
public final class WriteCoordination extends Coordination {
  private enum Phase {
    /** The reply depends on the value. So the write waits for the batches that lock its key in the own store. */
    WAITING,
    PUTTING,
    READING,
    CATCHING_UP,
    PUTTING_AGAIN,
    /** The own store has stamped the write, and the other replicas merge it. */
    REPLICATING,
    /** An older write hides this one. The own store stamps it again, above the older one. */
    PUTTING_ABOVE,
    /** Another write has replaced this one, and is hidden too. Its own coordinator may stamp it again. */
    REPLACED,
    REPLICATING_ABOVE
  }

  private final Request.Write write;
  private PreferenceList replicas;
  /**
   * The replicas whose acknowledgement counts. A local level counts those in this data centre. The write goes to all.
   */
  private PreferenceList counting;
  private WriteReplication replication;
  private WriteOrder.Place place;
  private Phase phase = Phase.PUTTING;
  /** Whether the record goes to other owners than those of the beginning. */
  private boolean hasMoved;

  /** Whether it is made for a plain {@code SET}. The second write of a cover is, although it has a context. */
  private boolean isSet;

  /** Whether it begins with {@link Phase#WAITING}. */
  private boolean awaitsLocks;

  /** Whether the own store has not seen the record. */
  private boolean isLent;
  /** Null unless its lender has yet to acknowledge the record. */
  private Loan loan;
  private boolean timedOut;
  private boolean replied;
  private Dot dot;
  private StoredRecord record = StoredRecord.EMPTY;
  /** What acknowledging replicas hold: the counts beside an increment, or the values that hide the write. */
  private StoredRecord counts = StoredRecord.EMPTY;
  private Context writtenContext = Context.NOTHING;
  private Before before = Before.NOTHING;
  /** Null until a replica reports a write that hides this one. */
  private HiddenWrite hiddenWrite;
  /** The last answer of another replica whose disk takes no writes; null if there was none. */
  private StoreAnswer.Failed disk;

  public WriteCoordination(Request.Write write, ReplyTarget target, EventContext context) {
    super(target, write.terms().timeoutMillis());
    this.write = write;
    this.isSet = write.onlySets();
    this.awaitsLocks = write.content().isIncrement() || deletesValueOfBatch(write);
    this.replicas = context.replicas(write.key(), write.terms());
    this.counting = ReplicaOrder.counted(replicas, write.level(), context);
    this.replication = newReplication(context);
    allowFor(write.valueBytes(), write.terms(), context.config());
  }

  /** That batch may have answered its client before this store has merged it. */
  private static boolean deletesValueOfBatch(Request.Write write) {
    return write.content().isTombstone()
        && write.causality().context().filter(it -> it.version().indexOf(Dot.BATCHES) >= 0).isPresent();
  }

  /**
   * Only replicates the record. Its dot is above all that a quorum holds, so the write is never made again.
   *
   * @param loan null if only the dot is borrowed
   */
  static WriteCoordination ofStamped(Request.Write write, StoreAnswer.Stored stamped, Loan loan, ReplyTarget target,
      EventContext context) {
    var made = new WriteCoordination(write, target, context);
    made.phase = Phase.REPLICATING_ABOVE;
    made.isLent = true;
    made.loan = loan;
    made.record = stamped.record();
    made.dot = stamped.dot();
    made.before = stamped.before();
    made.writtenContext = made.contextAfter(stamped);
    announce(stamped, context);
    return made;
  }

  /** The second write of a {@link CoverCoordination}. It may be made again where the first one may. */
  static WriteCoordination ofCover(Request.Write first, Request.Write second, ReplyTarget target,
      EventContext context) {
    var made = new WriteCoordination(second, target, context);
    made.isSet = first.onlySets();
    made.awaitsLocks = false;
    return made;
  }

  private WriteReplication newReplication(EventContext context) {
    var made = new WriteReplication(this, write.key(), write.level(), replicas, counting, context.ring());
    if (context.needsProof(write.key().slot()) && needsProof()) {
      made.onLostSynced(context.self());
    }
    return made;
  }

  /** Keys of a prefix with N 1 go with their disk. */
  private boolean needsProof() {
    return write.terms().replicas() != 1;
  }

  @Override
  public void onLostSynced(NodeId replica) {
    if (needsProof()) {
      replication.onLostSynced(replica);
    }
  }

  @Override
  public void start(EventContext context) {
    place = context.writeOrder().enter(write.key(), isSet);
    long live = Quorum.places(counting.nodes(), context::isLive);
    var refusal = Refusals.badLevel(write.terms(), false, context);
    if (refusal.isPresent()) {
      finish(refusal.get(), context);
    } else if (!replication.quorum().isReachedBy(live) && !hasEnoughFallbacks(Long.bitCount(live), context)) {
      finish(refusal(Long.bitCount(live), context), context);
    } else if (dot != null) {
      send(context);
    } else if (awaitsLocks && replicas.contains(context.self())) {
      phase = Phase.WAITING;
      context.ask(this, context.self(), new StoreStep.Fetch(write.key(), 0));
    } else {
      put(context);
    }
  }

  @Override
  public void onClosed() {
    if (place != null) {
      place.leave();
    }
  }

  /** Among this coordinator's writes of the key; null before the start. */
  WriteOrder.Place place() {
    return place;
  }

  /** Whether there are enough live fallbacks. */
  private boolean hasEnoughFallbacks(int live, EventContext context) {
    return write.level().countsHints() && !replicas.isMoving()
        && live + fallbacks(context) >= replication.quorum().required();
  }

  private int fallbacks(EventContext context) {
    return Fallbacks.live(write.key(), replicas, context);
  }

  private Outcome refusal(int live, EventContext context) {
    return write.level().countsHints()
        ? Refusals.levelWithFallbacks(false, write.level(), replication.quorum().required(), live, fallbacks(context),
            replicas.size())
        : Refusals.writeLevel(write.level(), replication.quorum().required(), live, counting.size());
  }

  private void put(EventContext context) {
    put(newPut(context), context);
  }

  private StoreStep.Put newPut(EventContext context) {
    var put = new StoreStep.Put(write.key(), write.content(), write.causality(), context.seenHlc(),
        context.config().siblings(), write.elements());
    return write.level().countsHints()
        && Fallbacks.areFar(write.key(), replicas, replication.quorum().required(), context) ? put.far() : put;
  }

  private void put(StoreStep.Put put, EventContext context) {
    context.ask(this, context.self(),
        replicas.contains(context.self()) ? put : new HintStep.PutKept(replicas.nodes(), put, record));
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    if (phase == Phase.WAITING) {
      phase = Phase.PUTTING;
      put(context);
      return;
    }
    if (isForHiddenDot(replica, context)) {
      if (answer instanceof StoreAnswer.Merged merged) {
        onLateMerge(replica, merged.before(), context);
      }
      return;
    }
    switch (answer) {
      case StoreAnswer.Stored stored when dot == null && !context.values().takes(this, AnswerSizes.of(stored)) ->
        finish(new Outcome.Uncertain("the write is on one replica; its siblings do not fit beside those of the other "
            + "open writes (client.reply-limit)"), context);
      case StoreAnswer.Stored stored -> onStored(stored, context);
      case StoreAnswer.Merged caughtUp when phase == Phase.CATCHING_UP -> {
        phase = Phase.PUTTING_AGAIN;
        put(context);
      }
      case StoreAnswer.Merged hiding when phase == Phase.PUTTING_ABOVE -> {
        counts = StoredRecord.EMPTY;
        putAbove(context);
      }
      case StoreAnswer.Merged merged -> {
        counts = counts.merge(merged.counts());
        onTaken(replica, merged.before(), context);
      }
      case StoreAnswer.Failed failed -> onRefusal(replica, failed, context);
      case StoreAnswer.Held present when phase == Phase.PUTTING_ABOVE -> onReplaced(present.record(), context);
      default -> onFailure(replica, Failure.LOST, context);
    }
  }

  /** Whether the node answers for the first dot, which is known to be hidden. */
  private boolean isForHiddenDot(NodeId node, EventContext context) {
    return (phase == Phase.PUTTING_ABOVE || phase == Phase.REPLACED) && !node.equals(context.self());
  }

  private void onLateMerge(NodeId replica, Before heldBefore, EventContext context) {
    hiddenWrite().onReport(replica, heldBefore);
    if (phase == Phase.REPLACED) {
      putAbove(context);
    }
  }

  private HiddenWrite hiddenWrite() {
    if (hiddenWrite == null) {
      hiddenWrite = new HiddenWrite(write, dot, isSet, place);
    }
    return hiddenWrite;
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    if (isForHiddenDot(replica, context)) {
      return;
    }
    if (phase == Phase.PUTTING_ABOVE) {
      onNotPutAbove("", context);
      return;
    }
    replication.onFailed(replica, context);
    conclude(context);
  }

  /** Before the write is stamped, it begins again. Afterwards the same record goes to the new owners. */
  @Override
  public void onMoved(NodeId replica, EventContext context) {
    if (isForHiddenDot(replica, context)) {
      return;
    }
    if (dot == null) {
      context.end(this);
      context.open(write.within(restMillis(write.key(), context)), target());
    } else if (replied) {
      onFailure(replica, Failure.LOST, context);
    } else {
      hasMoved = true;
      context.dropCalls(this);
      choosesAgain(context);
      replicas = context.replicas(write.key(), write.terms());
      counting = ReplicaOrder.counted(replicas, write.level(), context);
      if (phase == Phase.PUTTING_ABOVE) {
        putAbove(context);
      } else {
        replication = newReplication(context);
        send(context);
      }
    }
  }

  @Override
  public long lockPatienceMillis(EventContext context) {
    return write.content().isIncrement()
        ? lockPatienceMillis(write.level(), replicas, context)
        : lockPatienceOfWriteMillis(write.level(), replicas, context);
  }

  @Override
  public void onLocked(NodeId replica) {
    replication.onLocked(replica);
  }

  @Override
  public boolean mayUncoverCollection() {
    var content = write.content();
    return (content.isTombstone() || content.expiresAtMillis() != Content.NEVER) && !content.isCollection()
        && write.causality().context().isEmpty();
  }

  @Override
  public boolean keepsHints() {
    return true;
  }

  @Override
  public void onSilence(EventContext context) {
    if (dot != null && phase != Phase.PUTTING_ABOVE && phase != Phase.REPLACED) {
      replication.onSilence(context);
      conclude(context);
    }
  }

  @Override
  public void onLate(EventContext context) {
    if (phase == Phase.REPLICATING || phase == Phase.REPLICATING_ABOVE) {
      replication.onLate(context);
    } else if (phase == Phase.REPLACED) {
      putAbove(context);
    }
  }

  @Override
  public void onTimeout(EventContext context) {
    if (allowForStarvation(replicas.nodes(), context)) {
      return;
    }
    timedOut = true;
    if (dot != null) {
      replication.keepRest(context);
    }
    if (replied) {
      context.end(this);
      return;
    }
    switch (phase) {
      case WAITING, PUTTING, PUTTING_AGAIN, REPLICATING, REPLICATING_ABOVE ->
        finish(uncertain(within(context)), context);
      case PUTTING_ABOVE, REPLACED -> finish(hidden(within(context)), context);
      case CATCHING_UP -> finish(Refusals.notSeen(within(context)), context);
      case READING -> {
        // The read has the same timeout, and its outcome ends the write.
      }
    }
  }

  /** The read for the write that the context names has ended. */
  @Override
  public void onPart(Outcome outcome, EventContext context) {
    if (timedOut) {
      finish(Refusals.notSeen(within(context)), context);
    } else if (outcome instanceof Outcome.Found found) {
      phase = Phase.CATCHING_UP;
      context.ask(this, context.self(), replicas.contains(context.self())
          ? new StoreStep.Merge(write.key(), found.record())
          : new HintStep.Keep(replicas.firstReplica(), write.key(), found.record()));
    } else {
      finish(outcome, context);
    }
  }

  private void lookFor(Context named, EventContext context) {
    phase = Phase.READING;
    var read = new Request.Read(write.key(),
        write.terms().at(write.level().countsHints() ? Level.SLOPPY : Level.QUORUM),
        new ReadBound(named, ReadBound.ANY_AGE, false));
    context.open(read, new ReplyTarget.Part(this));
  }

  private void onStored(StoreAnswer.Stored stored, EventContext context) {
    dot = stored.dot();
    if (phase == Phase.PUTTING_ABOVE) {
      before = before.orUnseen(stored.before().isUnseen() && mayUncoverCollection());
      writtenContext = contextAbove(stored);
    } else {
      before = stored.before();
      writtenContext = contextAfter(stored);
    }
    announce(stored, context);
    replicate(stored.record(), context);
  }

  /** Sends the record to the other replicas. */
  private void replicate(StoredRecord stamped, EventContext context) {
    if (phase == Phase.PUTTING_ABOVE) {
      context.dropCalls(this);
      replication = newReplication(context);
      phase = Phase.REPLICATING_ABOVE;
    } else {
      phase = Phase.REPLICATING;
    }
    record = stamped;
    send(context);
  }

  private void send(EventContext context) {
    if (isLent) {
      replication.beginLent(record, context);
    } else if (hasMoved) {
      replication.beginAgain(record, context);
    } else {
      replication.begin(record, context);
    }
    conclude(context);
  }

  /** A quorum has the write, but an older one with a later rank hides it. */
  private void putAbove(EventContext context) {
    phase = Phase.PUTTING_ABOVE;
    if (!counts.isEmpty() && replicas.contains(context.self())) {
      context.ask(this, context.self(), new StoreStep.Merge(write.key(), counts));
    } else {
      put(newPut(context).above(new StoreStep.Hidden(dot, before.rank())), context);
    }
  }

  /** @param present what the own store holds instead of this write */
  private void onReplaced(StoredRecord present, EventContext context) {
    switch (hiddenWrite().after(present, before, replication, context.now().wallMillis())) {
      case HiddenWrite.Next.Repeat repeat -> put(newPut(context).above(repeat.hidden()), context);
      case HiddenWrite.Next.Replicate replicate -> replicate(present, context);
      case HiddenWrite.Next.Wait wait -> {
        phase = Phase.REPLACED;
        context.lateAfter(this, hedgeMillis(replicas.nodes(), 0, context));
      }
    }
  }

  private static void announce(StoreAnswer.Stored stored, EventContext context) {
    if (stored.record().siblings().size() >= context.config().siblings().warn()) {
      context.announce(Event.MANY_SIBLINGS);
    }
    if (stored.unseen() > 0) {
      context.announce(Event.LATEST_KEPT);
    }
  }

  /** If siblings are left that the writer has not seen, its context only grows by its own write. */
  private Context contextAfter(StoreAnswer.Stored stored) {
    var causality = write.causality();
    if (stored.record().siblings().size() == 1 || causality.context().isEmpty()) {
      return Context.of(stored.record().version());
    }
    var past = causality.context().get().version().merge(causality.seen().version());
    return past.covers(dot) ? Context.of(past) : new Context(past, Optional.of(dot));
  }

  /** The second dot replaces the first one in the writer's context. */
  private Context contextAbove(StoreAnswer.Stored stored) {
    return stored.record().siblings().size() == 1
        ? Context.of(stored.record().version())
        : new Context(writtenContext.version(), Optional.of(dot));
  }

  private void onTaken(NodeId node, Before heldBefore, EventContext context) {
    // A hint or a repair may have brought this write first. It then says nothing about the value that it replaces.
    boolean isItself = dot != null && heldBefore.rank() == dot.hlc() && heldBefore.actor() == dot.actor();
    var earlier = isItself ? new Before(0, 0, false, heldBefore.isUnseen()) : heldBefore;
    before = phase == Phase.REPLICATING_ABOVE
        ? before.orUnseen(earlier.isUnseen() && mayUncoverCollection())
        : before.or(earlier);
    if (phase == Phase.REPLICATING && earlier.isLaterThan(dot)) {
      hiddenWrite().onReport(node, earlier);
    }
    replication.onTaken(node, context);
    if (loan != null && replication.hasAcknowledged(loan.lender())) {
      loan.endUse(context);
      loan = null;
    }
    conclude(context);
  }

  private void onRefusal(NodeId replica, StoreAnswer.Failed failed, EventContext context) {
    if (dot == null) {
      onOwnRefusal(failed, context);
      return;
    }
    disk = failed.isOfDisk() ? failed : disk;
    if (phase == Phase.PUTTING_ABOVE) {
      onNotPutAbove(": " + failed.reason(), context);
      return;
    }
    onFailure(replica, Failure.LOST, context);
  }

  /** The other replicas get the record with the first dot. */
  private void onNotPutAbove(String why, EventContext context) {
    replied = true;
    context.reply(this, hidden(why));
    replicate(record, context);
  }

  private void onOwnRefusal(StoreAnswer.Failed failed, EventContext context) {
    boolean behind = failed.cause() == StoreAnswer.Cause.BEHIND;
    boolean isNoNumber = failed.cause() == StoreAnswer.Cause.WRONG_TYPE && write.content().isIncrement();
    if ((behind || isNoNumber) && phase == Phase.PUTTING) {
      lookFor(write.content().isIncrement() ? write.causality().seen() : write.causality().single(), context);
    } else if (isNoNumber) {
      finish(new Outcome.NotIncremented(failed.reason()), context);
    } else if (behind) {
      finish(new Outcome.Refused(Reason.BAD_CONTEXT, "no replica has the write that the context names"), context);
    } else if (failed.cause() == StoreAnswer.Cause.DISK && target() instanceof ReplyTarget.Writer
        && context.affinity().isAlone(target())) {
      context.openElsewhere(write, target(), Refusals.of(failed));
      context.end(this);
    } else {
      boolean tried = failed.cause() == StoreAnswer.Cause.COMMIT && phase != Phase.CATCHING_UP;
      finish(tried ? halfWritten(failed) : Refusals.of(failed), context);
    }
  }

  private static Outcome halfWritten(StoreAnswer.Failed failed) {
    return new Outcome.Uncertain(
        "the disk failed during the write, which may be applied: " + failed.reason());
  }

  private void conclude(EventContext context) {
    boolean mayRepeat = !replied && !write.content().isIncrement()
        && replication.quorum().verdict() == Quorum.Verdict.REACHED;
    if (mayRepeat && before.isUnseen() && write.causality().context().isEmpty()) {
      var kept = place.share();
      context.end(this);
      context.open(new CoverCoordination(write.within(restMillis(write.key(), context)), written(), kept,
          phase == Phase.REPLICATING_ABOVE, target()));
      return;
    }
    if (mayRepeat && phase == Phase.REPLICATING && before.isLaterThan(dot)) {
      // The answers about hints on this node would look like those of the next steps.
      if (replication.awaitsOwnStore()) {
        context.dropCalls(this);
      }
      if (write.isPlain() && context.isReplacedByNext(this)) {
        return;
      }
      context.announce(Event.WRITTEN_ABOVE);
      putAbove(context);
      return;
    }
    if (!replied) {
      replied = switch (replication.quorum().verdict()) {
        case PENDING -> false;
        case REACHED -> {
          // An increment is never raised above an older value, so it answers for no other write.
          place.onAcknowledged(write.level(), write.content().isIncrement() ? 0 : replication.holders());
          place.onDone(write.level());
          context.reply(this, write.content().isIncrement() ? counted(context) : written());
          yield true;
        }
        case IMPOSSIBLE -> {
          context.reply(this, uncertain(""));
          yield true;
        }
      };
    }
    if (replied && replication.isSettled()) {
      context.end(this);
    } else if (replied && context.isCrowded()) {
      if (!replication.keepForSlow(context)) {
        context.announce(Event.WRITE_LET_GO);
      }
      context.end(this);
    }
  }

  private Outcome.Written written() {
    return new Outcome.Written(dot, before.isLive(), writtenContext, replication.holders());
  }

  /**
   * If another client has replaced or deleted the counter meanwhile, the answer is the increment alone. The value of a
   * batch contains the counts that it replaces, so it is the answer too. A text that this store had missed hides the
   * count, so the key keeps its value.
   */
  private Outcome counted(EventContext context) {
    var merged = record.merge(counts);
    var shown = merged.latestLive(context.now().wallMillis());
    if (merged.hasCounts() && shown.filter(it -> it.content().number().isEmpty()).isPresent()) {
      return new Outcome.NotIncremented(Errors.NOT_AN_INTEGER);
    }
    var whole = shown.filter(it -> it.content().isCount()
        || it.dot().actor() == Dot.BATCHES && Decimal.parse(it.content().value()).isPresent());
    var number = Decimal.parse(whole.map(Sibling::content).orElse(write.content()).value());
    return new Outcome.Incremented(number.orElseThrow(), record.version(), replication.holders());
  }

  private static Outcome hidden(String why) {
    return new Outcome.Uncertain(
        "an older value with a later time hides the write, and the write was not repeated" + why);
  }

  private Outcome uncertain(String within) {
    return new Outcome.Uncertain(
        replication.quorum().successes() + " of " + replication.quorum().required() + " acknowledged" + within
            + ", the write may be applied" + Refusals.because(disk)
            + (replication.quorum().hasLostSynced()
                ? "; a replica that has lost its data is part of no majority"
                : ""));
  }
}
