package dev.torc.cluster.quorum.write;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.storage.AnswerSizes;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreAnswer.Before;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.Fallbacks;
import dev.torc.cluster.quorum.operation.Quorum;
import dev.torc.cluster.quorum.operation.Refusals;
import dev.torc.cluster.quorum.operation.ReplicaOrder;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.cluster.runtime.effect.Effect.Event;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.resp.Decimal;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * The last step of a write. Its record goes to all replicas as a merge, and the client gets its answer after W
 * acknowledgements. If the write has no dot yet, the own store first stamps and commits it.
 *
 * <p>
 * After the stamp, a client may have read the write. So each failure is {@code Uncertain}. An undo would be one more
 * concurrent write.
 *
 * <p>
 * Replicas that are down or silent get hints ({@link WriteReplication}). So the operation can stay open after the
 * answer.
 */
public final class ReplicateCoordination extends Coordination {
  /** The write follows all that its level promises. */
  static final int WHOLE_QUORUM = Integer.MAX_VALUE;

  private static final Outcome BEHIND_BATCH = new Outcome.Uncertain(
      "the write has taken longer than request.timeout, and an ordered command of that time may hide it");

  private final Request.Write write;
  private final int informed;
  /** The replica that must acknowledge the write; null if any may. */
  private final NodeId holder;
  /** Gets the answer of the own store if it has not stamped the write; null if the dot is lent. */
  private final BiConsumer<StoreAnswer, EventContext> otherwise;

  private PreferenceList replicas;
  private WriteReplication replication;

  /** Null until the write is stamped. */
  private StoreAnswer.Stored stamped;
  /** Null unless its lender has yet to acknowledge the record. */
  private Loan loan;

  private boolean awaitsLocks;
  /** Whether the record goes to other owners than those of the beginning. */
  private boolean hasMoved;
  private boolean replied;

  /** The latest write that the acknowledging replicas held before. */
  private Before before = Before.NOTHING;
  /** What they hold beside an increment, or beside a write that a later rank hides in a key of batches. */
  private StoredRecord beside = StoredRecord.EMPTY;

  /** The last answer of a replica whose disk takes no writes; null if there was none. */
  private StoreAnswer.Failed disk;

  private ReplicateCoordination(Request.Write write, int informed, NodeId holder,
      BiConsumer<StoreAnswer, EventContext> otherwise,
      ReplyTarget target, EventContext context) {
    super(target, write.terms().timeoutMillis());
    this.write = write;
    this.informed = informed;
    this.holder = holder;
    this.otherwise = otherwise;
    chooseReplicas(context);
    allowFor(write.valueBytes(), write.terms(), context.config());
  }

  /** A node that is no replica stamps the write as a fallback, under an actor that it has for this key only. */
  static ReplicateCoordination ofOwnStore(Request.Write write, int informed, NodeId holder, ReplyTarget target,
      BiConsumer<StoreAnswer, EventContext> otherwise,
      EventContext context) {
    return new ReplicateCoordination(write, informed, holder, otherwise, target, context);
  }

  /**
   * @param loan null if only the dot is borrowed
   * @param informed how many replicas have said what they hold, or {@link #WHOLE_QUORUM}
   */
  static ReplicateCoordination ofStamped(Request.Write write, StoreAnswer.Stored stamped, Loan loan, int informed,
      NodeId holder, ReplyTarget target, EventContext context) {
    var made = new ReplicateCoordination(write, informed, holder, null, target, context);
    made.stamped = stamped;
    made.loan = loan;
    return made;
  }

  static StoreStep.Put put(Request.Write write, EventContext context) {
    var put = new StoreStep.Put(write.key(), write.content(), write.causality(), context.seenHlc(),
        context.config().siblings(), write.elements());
    return WriteCoordination.isFar(write, context) ? put.far() : put;
  }

  /** Why the live nodes cannot reach the level; empty if they can. */
  static Optional<Outcome> refusal(Request.Write write, NodeId holder, EventContext context) {
    var level = write.level();
    var replicas = context.replicas(write.key(), write.terms());
    var counting = ReplicaOrder.counted(replicas, level, context);
    if (counting.size() == 0) {
      return Optional.of(Refusals.nothingLocal(Outcome.Reason.WRITE_LEVEL, context));
    }
    if (holder != null && !(context.isLive(holder) && replicas.contains(holder))) {
      return Optional.of(Refusals.noHolder());
    }
    var quorum = Quorum.of(level, counting, context.ring());
    long places = Quorum.places(counting.nodes(), context::isLive);
    int live = Long.bitCount(places);
    if (quorum.isReachedBy(places)) {
      return Optional.empty();
    }
    if (!level.countsHints()) {
      return Optional.of(Refusals.writeLevel(level, quorum.required(), live, counting.size()));
    }
    int fallbacks = Fallbacks.live(write.key(), replicas, context);
    return !replicas.isMoving() && live + fallbacks >= quorum.required()
        ? Optional.empty()
        : Optional.of(Refusals.levelWithFallbacks(false, level, quorum.required(), live, fallbacks, replicas.size()));
  }

  private void chooseReplicas(EventContext context) {
    replicas = context.replicas(write.key(), write.terms());
    replication = new WriteReplication(this, write.key(), write.level(), replicas,
        ReplicaOrder.counted(replicas, write.level(), context), context.ring());
    if (context.needsProof(write.key().slot())) {
      onLostSynced(context.self());
    }
  }

  /** Keys of a prefix with N 1 go with their disk. */
  @Override
  public void onLostSynced(NodeId replica) {
    if (write.terms().replicas() != 1) {
      replication.onLostSynced(replica);
    }
  }

  @Override
  public void start(EventContext context) {
    var refusal = Refusals.badLevel(write.terms(), false, context).or(() -> refusal(write, holder, context));
    if (refusal.isPresent()) {
      if (loan != null) {
        loan.endUse(context);
      }
      finish(refusal.get(), context);
    } else if (stamped != null) {
      onStamped(context);
    } else if (dependsOnBatch() && replicas.contains(context.self())) {
      awaitsLocks = true;
      context.ask(this, context.self(), new StoreStep.Fetch(write.key(), 0));
    } else {
      askOwnStore(context);
    }
  }

  /** Whether the reply depends on a batch that may have answered its client before this store has merged it. */
  private boolean dependsOnBatch() {
    return write.content().isIncrement() || (write.content().isTombstone()
        && write.causality().context().filter(it -> it.version().indexOf(Dot.BATCHES) >= 0).isPresent());
  }

  private void askOwnStore(EventContext context) {
    var put = put(write, context);
    context.ask(this, context.self(),
        replicas.contains(context.self()) ? put : new HintStep.PutKept(replicas.nodes(), put));
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    if (awaitsLocks) {
      awaitsLocks = false;
      askOwnStore(context);
      return;
    }
    switch (answer) {
      case StoreAnswer.Stored stored when !context.values().takes(this, AnswerSizes.of(stored)) ->
        finish(new Outcome.Uncertain("the write is on one replica; its siblings do not fit beside those of the other "
            + "open writes (client.reply-limit)"), context);
      case StoreAnswer.Stored stored -> {
        stamped = stored;
        onStamped(context);
      }
      case StoreAnswer.Merged merged -> onMerged(replica, merged, context);
      case StoreAnswer.Failed failed when stamped == null -> {
        context.end(this);
        otherwise.accept(failed, context);
      }
      default -> {
        disk = answer instanceof StoreAnswer.Failed failed && failed.isOfDisk() ? failed : disk;
        onFailure(replica, Failure.LOST, context);
      }
    }
  }

  private void onStamped(EventContext context) {
    before = stamped.before();
    if (stamped.record().siblings().size() >= context.config().siblings().warn()) {
      context.announce(Event.MANY_SIBLINGS);
    }
    if (stamped.unseen() > 0) {
      context.announce(Event.LATEST_KEPT);
    }
    send(context);
  }

  private void send(EventContext context) {
    if (otherwise == null) {
      replication.beginLent(stamped.record(), context);
    } else if (hasMoved) {
      replication.beginAgain(stamped.record(), context);
    } else {
      replication.begin(stamped.record(), context);
    }
    conclude(context);
  }

  private void onMerged(NodeId node, StoreAnswer.Merged merged, EventContext context) {
    // A hint or a repair may have brought this write first. It then says nothing about the value that it replaces.
    boolean isItself = merged.before().rank() == stamped.dot().hlc()
        && merged.before().actor() == stamped.dot().actor();
    before = isItself ? before : before.or(merged.before());
    beside = beside.merge(merged.counts());
    replication.onTaken(node, context);
    if (loan != null && loan.isSettledBy(replication)) {
      loan.endUse(context);
      loan = null;
    }
    conclude(context);
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    replication.onFailed(replica, context);
    conclude(context);
  }

  /** Before the write is stamped, it begins again. Afterwards the same record goes to the new owners. */
  @Override
  public void onMoved(NodeId replica, EventContext context) {
    if (stamped == null) {
      context.end(this);
      otherwise.accept(new StoreAnswer.Moved(context.ring().epoch()), context);
    } else if (replied) {
      onFailure(replica, Failure.LOST, context);
    } else {
      hasMoved = true;
      context.dropCalls(this);
      choosesAgain(context);
      chooseReplicas(context);
      send(context);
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
  public boolean keepsHints() {
    return true;
  }

  @Override
  public void onSilence(EventContext context) {
    if (stamped != null) {
      replication.onSilence(context);
      conclude(context);
    }
  }

  @Override
  public void onLate(EventContext context) {
    replication.onLate(context);
  }

  @Override
  public void onTimeout(EventContext context) {
    if (allowForStarvation(replicas.nodes(), context)) {
      return;
    }
    if (stamped != null) {
      replication.keepRest(context);
    }
    if (replied) {
      context.end(this);
    } else {
      finish(uncertain(within(context)), context);
    }
  }

  private void conclude(EventContext context) {
    var verdict = replication.quorum().verdict();
    if (!replied && verdict != Quorum.Verdict.PENDING
        && (holder == null || !replication.awaits(holder) || verdict == Quorum.Verdict.IMPOSSIBLE)) {
      replied = true;
      boolean isHeld = verdict == Quorum.Verdict.REACHED && (holder == null || replication.hasAcknowledged(holder));
      context.reply(this, isHeld ? acknowledged(context) : uncertain(""));
    }
    if (!replied || (loan != null && loan.isAwaitedBy(replication, context))) {
      return;
    }
    if (replication.isSettled()) {
      context.end(this);
    } else if (context.isCrowded()) {
      if (!replication.keepForSlow(context)) {
        context.announce(Event.WRITE_LET_GO);
      }
      context.end(this);
    }
  }

  private Outcome acknowledged(EventContext context) {
    if (write.content().isIncrement()) {
      return counted(context);
    }
    boolean isHidden = write.dependsOnRank() && before.isLaterThan(stamped.dot());
    if (isHidden && mayRankBelowBatch(context)) {
      return BEHIND_BATCH;
    }
    // A value that hides the write is concurrent, unless too few replicas were asked. It then counts as a weaker write.
    return new Outcome.Written(stamped.dot(), (otherwise == null ? stamped.before() : before).isLive(),
        writtenContext(),
        isHidden && write.level().countsHints() ? Math.min(informed, replication.holders()) : replication.holders());
  }

  /** A batch that has missed the write ranks below it, unless the batch is later by more than its rank may lag. */
  private boolean mayRankBelowBatch(EventContext context) {
    return beside.knowsBatches() && beside.version().hlcOf(Dot.BATCHES)
        - Hlc.atMillis(context.config().rankLagMillis()) >= stamped.dot().hlc();
  }

  /** If siblings are left that the writer has not seen, its context only grows by its own write. */
  private Context writtenContext() {
    var causality = write.causality();
    if (stamped.record().siblings().size() == 1 || causality.context().isEmpty()) {
      return Context.of(stamped.record().version());
    }
    var past = causality.context().get().version().merge(causality.seen().version());
    return past.covers(stamped.dot()) ? Context.of(past) : new Context(past, Optional.of(stamped.dot()));
  }

  /**
   * If another client has replaced or deleted the counter meanwhile, the answer is the increment alone. The value of a
   * batch contains the counts that it replaces, so it is the answer too. A concurrent text hides the count, so the key
   * keeps its value.
   */
  private Outcome counted(EventContext context) {
    var merged = stamped.record().merge(beside);
    var shown = merged.latestLive(context.now().wallMillis());
    if (merged.hasCounts() && shown.filter(it -> it.content().number().isEmpty()).isPresent()) {
      return new Outcome.NotIncremented(Errors.NOT_AN_INTEGER);
    }
    var whole = shown.filter(it -> it.content().isCount()
        || it.dot().actor() == Dot.BATCHES && Decimal.parse(it.content().value()).isPresent());
    var number = Decimal.parse(whole.map(Sibling::content).orElse(write.content()).value());
    return new Outcome.Incremented(number.orElseThrow(), stamped.record().version(), replication.holders());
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
