package dev.torc.cluster.quorum.write;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.storage.FarWrites;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.ElementWrite;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.ReadBound;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.cluster.quorum.operation.CompositeCoordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.Fallbacks;
import dev.torc.cluster.quorum.operation.Refusals;
import dev.torc.cluster.quorum.operation.ReplicaOrder;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.cluster.quorum.write.WriteQueue.Waiting;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A quorum write (Dynamo, DeCandia et al. 2007, section 4.5; Attiya, Bar-Noy and Dolev, 1995).
 *
 * <ol>
 * <li><b>Ask</b> W replicas what they hold ({@link AskLenders}). A replica skips this if W is 1, if the write has a
 * context, or if its command has just read.
 * <li><b>Stamp</b> the write with a dot above their answers. The {@link Means} say whose dot it is.
 * <li><b>Replicate</b> the record ({@link ReplicateCoordination}).
 * </ol>
 *
 * <p>
 * Before the stamp nothing is applied, so the write may begin again by other means, or be refused. After it, the write
 * is never stamped again: a client may have read it. What it has not seen is concurrent, and stays.
 *
 * <p>
 * Writes that have waited together share one operation. Of {@linkplain Request.Write#isPlain plain} ones only the last
 * is performed, and answers for all. This equals a history in which each was replaced before any client read it. Other
 * writes share a {@link Loan}, and each gets its own dot.
 */
final class WriteCoordination extends CompositeCoordination {
  /** What gives a write its dot. */
  enum Means {
    /** This node's store, as a replica or as a fallback. It commits the write before the replicas get it. */
    OWN_STORE,
    LENT_DOT,
    LENT_ACTOR,
    /** An ordered request, because plain writes of the key make batches fail. */
    BATCH
  }

  /** Of one loan. */
  private static final int MAX_WRITES = 256;

  /** The parts. The replication of a write under a loan has the index of that write. */
  private static final int ALL = -1;
  private static final int READ = -2;
  private static final int ORDERED = -3;

  private static final Outcome OVERDUE = new Outcome.Refused(Outcome.Reason.BUSY,
      "the time of the write has passed while it waited" + Refusals.NOTHING_APPLIED);

  private final WriteQueue queue;
  private final List<Waiting> members = new ArrayList<>(1);
  private final boolean isPlain;
  private long bytes;

  /** The write that is performed, or the first one under a loan. */
  private Request.Write write;
  /** Null before the start. */
  private Means means;
  private long startedMillis;

  /** What a quorum read has found; null unless the write has needed one. */
  private StoredRecord known;
  private boolean needsValues;
  /** The refusal of the own store; null if there was none. */
  private Outcome ownRefusal;

  /** Why the own store has not stamped the write before the start; null if it was not asked. */
  private StoreAnswer unstamped;

  private boolean isAwaited;
  private boolean isLate;
  private int replicating;
  /** What this operation has added to {@link WriteQueue#waiting}. */
  private int counted;

  WriteCoordination(Waiting first, WriteQueue queue) {
    super(first.target(), first.write().terms().timeoutMillis());
    this.queue = queue;
    this.write = first.write();
    this.isPlain = write.isPlain();
    add(first);
  }

  /** A write that the own store stamps at once needs this operation only if that store does not. */
  static void startAlone(Waiting it, WriteQueue queue, EventContext context) {
    if (meansOf(it, queue, context) != Means.OWN_STORE) {
      context.open(new WriteCoordination(it, queue));
      return;
    }
    context.open(ReplicateCoordination.ofOwnStore(it.write(), ReplicateCoordination.WHOLE_QUORUM, it.holder(),
        it.target(), (answer, later) -> {
          var resumed = new WriteCoordination(it, queue);
          resumed.unstamped = answer;
          later.open(resumed);
        }, context));
  }

  // ---- Choosing the means.

  static Means meansOf(Waiting it, WriteQueue queue, EventContext context) {
    var write = it.write();
    var replicas = context.replicas(write.key(), write.terms());
    boolean mayStamp = it.holder() == null ? isFit(write, replicas, context) : it.holder().equals(context.self());
    return mayStamp && !mustAsk(write, replicas, context) && replicas.contains(context.self())
        && queue.isProven(write, context) ? Means.OWN_STORE : lending(write, replicas);
  }

  /** A write of elements has just read them. Under {@code CONFLICT LATEST} the rank decides what stays. */
  private static boolean mustAsk(Request.Write write, PreferenceList replicas, EventContext context) {
    return write.keepsExpiry() || (write.dependsOnRank()
        && write.level().required(ReplicaOrder.counted(replicas, write.level(), context).owners()) > 1);
  }

  /** A store that is slow or catching up stamps a write only if no other replica is better. */
  private static boolean isFit(Request.Write write, PreferenceList replicas, EventContext context) {
    return !(context.isCatchingUp(write.key().slot()) || context.isSlow(context.self())) || replicas.nodes().stream()
        .noneMatch(node -> !node.equals(context.self()) && context.isLive(node) && !context.isSlow(node));
  }

  private static Means lending(Request.Write write, PreferenceList replicas) {
    return write.isOverwrite() && !replicas.isMoving() ? Means.LENT_DOT : Means.LENT_ACTOR;
  }

  @Override
  public void start(EventContext context) {
    startedMillis = context.now().steadyMillis();
    if (isPlain) {
      keepUpToLatestDeadline(context);
      write = members.getLast().write();
    }
    allowFor(isPlain ? write.valueBytes() : bytes, write.terms(), context.config());
    if (unstamped != null) {
      onUnstamped(unstamped, context);
    } else {
      begin(isPlain && queue.isContended(write, context) ? Means.BATCH : usualMeans(context), context);
    }
  }

  /** The last write answers for all, so it must not fail by an UNTIL that another one has not. */
  private void keepUpToLatestDeadline(EventContext context) {
    int last = 0;
    long latestMillis = context.now().wallMillis() - 1;
    for (int i = 0; i < members.size(); i++) {
      long untilMillis = Math.max(context.now().wallMillis() - 1, members.get(i).write().causality().untilMillis());
      last = untilMillis >= latestMillis ? i : last;
      latestMillis = Math.max(latestMillis, untilMillis);
    }
    putBack(last + 1);
  }

  private Means usualMeans(EventContext context) {
    return isPlain || members.size() == 1 ? meansOf(members.getFirst(), queue, context) : Means.LENT_ACTOR;
  }

  // ---- Asking.

  private void begin(Means chosen, EventContext context) {
    means = chosen == Means.LENT_DOT && isFar(write, context) ? Means.LENT_ACTOR : chosen;
    count(members.size() - 2);
    if (leftOf(members.getFirst(), context) <= 0) {
      answerAll(OVERDUE, context);
      return;
    }
    switch (means) {
      case OWN_STORE -> stampInOwnStore(ReplicateCoordination.WHOLE_QUORUM, context);
      case LENT_DOT -> context.open(new BorrowDot(timed(write, context), this, context));
      case LENT_ACTOR -> context.open(new BorrowActor(timed(write, context), isPlain ? List.of() : elementIds(),
          needsValues, this, context));
      case BATCH -> context.open(write.ordered(), new ReplyTarget.Part(this, ORDERED));
    }
  }

  private List<Bytes> elementIds() {
    return members.stream().flatMap(it -> it.write().elements().stream()).map(ElementWrite::id).distinct().sorted()
        .toList();
  }

  /** The receiver of the outcome of an operation that asks, or that performs the write for all members. */
  ReplyTarget forAll() {
    return new ReplyTarget.Part(this, ALL);
  }

  boolean isPlain() { return isPlain; }

  /** Null if any replica may acknowledge the writes. */
  NodeId holder() {
    return members.getFirst().holder();
  }

  /** The slot has other owners, and nothing is applied. */
  void onSlotMoved(EventContext context) {
    begin(ownRefusal == null && known == null ? usualMeans(context) : Means.LENT_ACTOR, context);
  }

  /** A dot alone is not enough for the write. */
  void onRecordNeeded(EventContext context) {
    begin(Means.LENT_ACTOR, context);
  }

  /** Other nodes have all actors, and return them after a round trip. Returns whether the write asks again. */
  boolean waitsForActor(EventContext context) {
    boolean waits = context.now().steadyMillis() - members.getFirst().sinceMillis() < silenceMillis(context.config())
        + context.estimates().farthestMillis(context.replicas(write.key(), write.terms()).nodes());
    if (waits) {
      context.wakeAfter(this, 1);
    }
    return waits;
  }

  @Override
  public void onWake(EventContext context) {
    begin(Means.LENT_ACTOR, context);
  }

  /**
   * No replica that has all its data has answered, and the level does without one. Returns whether the write continues
   * without the answers.
   *
   * @param hasAnswers whether replicas that are catching up have said what the write must supersede
   */
  boolean onNoWholeLender(boolean hasAnswers, EventContext context) {
    boolean mayHold = context.replicas(write.key(), write.terms()).contains(context.self())
        || (write.level().countsHints() && Fallbacks.isMember(context));
    boolean followsKnown = known != null && !known.isEmpty() && !named().isNothing();
    if (ownRefusal != null || followsKnown || !mayHold || (hasAnswers && queue.isProven(write, context))) {
      return false;
    }
    putBack(isPlain ? members.size() : 1);
    if (!queue.isProven(write, context)) {
      answerAll(Refusals.NOT_PROVEN_YET, context);
    } else if (write.keepsExpiry()) {
      read(context);
    } else {
      means = Means.OWN_STORE;
      stampInOwnStore(0, context);
    }
    return true;
  }

  /** Finds the write that a context names, or an expiry, also at fallbacks. */
  private void read(EventContext context) {
    count(members.size() - 2);
    context.open(new Request.Read(write.key(), timed(write, context).terms().at(AskLenders.readLevel(write)),
        new ReadBound(named(), ReadBound.ANY_AGE, false)), new ReplyTarget.Part(this, READ));
  }

  /** What a store must hold before it can stamp the write. */
  private Context named() {
    return write.content().isIncrement() ? write.causality().seen() : write.causality().single();
  }

  private void onRead(StoredRecord found, EventContext context) {
    known = found;
    write = write.keepsExpiry() ? write.withExpiryOf(found, context.now().wallMillis()) : write;
    begin(Means.LENT_ACTOR, context);
  }

  // ---- Stamping.

  private void stampInOwnStore(int informed, EventContext context) {
    count(members.size() - 2);
    context.open(ReplicateCoordination.ofOwnStore(timed(write, context), informed, holder(), forAll(),
        this::onUnstamped, context));
  }

  /** The own store has refused the write, or its slot has moved. */
  private void onUnstamped(StoreAnswer answer, EventContext context) {
    if (!(answer instanceof StoreAnswer.Failed failed)) {
      onSlotMoved(context);
    } else if (needsRead(write, failed) && known == null) {
      read(context);
    } else if (failed.cause() == StoreAnswer.Cause.DISK) {
      ownRefusal = Refusals.of(failed);
      begin(lending(write, context.replicas(write.key(), write.terms())), context);
    } else {
      answerAll(refusal(write, failed), context);
    }
  }

  /** @param informed as for {@link ReplicateCoordination#ofStamped} */
  void onDot(StoreAnswer.Lent lent, int informed, EventContext context) {
    if (write.causality().isOverdue(context.now().wallMillis())) {
      answerAll(Refusals.of(StoreStep.Put.OVERDUE), context);
      return;
    }
    context.onSeen(lent.dot().hlc());
    var record = new StoredRecord(lent.past().with(lent.dot()), List.of(new Sibling(lent.dot(), write.content())));
    context.open(ReplicateCoordination.ofStamped(timed(write, context),
        new StoreAnswer.Stored(lent.dot(), record, StoreAnswer.Before.NOTHING), null, informed, holder(), forAll(),
        context));
  }

  /** Stamps the writes in their order, up to one that needs more than the loan has. */
  void onLoan(Loan loan, int informed, EventContext context) {
    loan.add(known == null ? StoredRecord.EMPTY : known);
    replicating = 1;
    for (int i = 0; i < (isPlain ? 1 : members.size()); i++) {
      var next = i == 0 ? write : members.get(i).write();
      var answer = loan.isEnoughFor(next, context) ? loan.stamp(next, context) : null;
      if (answer instanceof StoreAnswer.Stored stored) {
        replicating++;
        context.open(ReplicateCoordination.ofStamped(timed(next, context), stored, loan, informed, holder(),
            new ReplyTarget.Part(this, i), context));
      } else if (answer instanceof StoreAnswer.Failed failed && isFinal(next, failed, i, context)) {
        answer(i, refusal(next, failed), context);
      } else if (i > 0) {
        putBack(i);
      } else {
        loan.endUse(context);
        askForMore(answer == null, context);
        return;
      }
    }
    loan.endUse(context);
    count(-1);
    onReplicated(context);
  }

  /** The values of all members' elements might not fit into memory. */
  private void askForMore(boolean lacksValues, EventContext context) {
    putBack(isPlain || (lacksValues && elementIds().isEmpty()) ? members.size() : 1);
    needsValues |= lacksValues;
    if (lacksValues) {
      begin(Means.LENT_ACTOR, context);
    } else {
      read(context);
    }
  }

  private boolean isFinal(Request.Write refused, StoreAnswer.Failed failed, int index, EventContext context) {
    return !needsRead(refused, failed) || (index == 0 && known != null) || (failed.cause() != StoreAnswer.Cause.BEHIND
        && ReplicaOrder.needsMajority(refused.level(), context.replicas(refused.key(), refused.terms()), context));
  }

  /** A quorum may hold the write that the context names, or a number in place of the text. */
  private static boolean needsRead(Request.Write refused, StoreAnswer.Failed failed) {
    return failed.cause() == StoreAnswer.Cause.BEHIND || isNoNumber(refused, failed);
  }

  private static boolean isNoNumber(Request.Write refused, StoreAnswer.Failed failed) {
    return failed.cause() == StoreAnswer.Cause.WRONG_TYPE && refused.content().isIncrement();
  }

  private static Outcome refusal(Request.Write refused, StoreAnswer.Failed failed) {
    return switch (failed.cause()) {
      case BEHIND -> new Outcome.Refused(Outcome.Reason.BAD_CONTEXT, "no replica has the write that the context names");
      case COMMIT ->
        new Outcome.Uncertain("the disk failed during the write, which may be applied: " + failed.reason());
      default -> isNoNumber(refused, failed) ? new Outcome.NotIncremented(failed.reason()) : Refusals.of(failed);
    };
  }

  /** Whether so few keepers of the key are live that the write must be one of the {@link FarWrites}. */
  static boolean isFar(Request.Write write, EventContext context) {
    if (!write.level().countsHints()) {
      return false;
    }
    var replicas = context.replicas(write.key(), write.terms());
    return Fallbacks.areFar(write.key(), replicas, write.level().required(replicas.owners()), context);
  }

  // ---- Answering.

  @Override
  public void onPart(int part, Outcome outcome, EventContext context) {
    if (part >= 0) {
      answer(part, outcome, context);
      onReplicated(context);
    } else if (part == READ && outcome instanceof Outcome.Found found) {
      onRead(found.record(), context);
    } else if (part == ORDERED && outcome instanceof Outcome.Refused && leftOf(members.getFirst(), context) > 1) {
      begin(usualMeans(context), context);
    } else {
      answerAll(ownRefusal != null && outcome instanceof Outcome.Refused no && no.reason() == Outcome.Reason.WRITE_LEVEL
          ? ownRefusal
          : outcome, context);
    }
  }

  /** A plain write answers for all members. */
  private void answer(int index, Outcome outcome, EventContext context) {
    for (int i = index; i < (isPlain ? members.size() : index + 1); i++) {
      if (i == 0) {
        context.reply(this, outcome);
      } else {
        context.reply(members.get(i).target(), outcome);
      }
    }
  }

  private void answerAll(Outcome outcome, EventContext context) {
    for (int i = 0; i < (isPlain ? 1 : members.size()); i++) {
      answer(i, outcome, context);
    }
    end(context);
  }

  private void onReplicated(EventContext context) {
    if (--replicating == 0) {
      end(context);
    }
  }

  private void end(EventContext context) {
    count(0);
    context.end(this);
    queue.onEnded(write.key(), this, context);
  }

  // ---- Time. It counts from the arrival of the first member.

  private long leftOf(Waiting first, EventContext context) {
    restMillis(write.key(), context);
    return endsAtMillis() - context.now().steadyMillis() - (startedMillis - first.sinceMillis());
  }

  /** After a short time, a write without a timeout of its own keeps the configured one, which may grow. */
  private Request.Write timed(Request.Write performed, EventContext context) {
    var first = members.getFirst();
    return performed.terms().timeoutMillis() == 0
        && context.now().steadyMillis() - first.sinceMillis() < context.config().speculateAfterMillis()
            ? performed
            : performed.within(Math.max(1, leftOf(first, context)));
  }

  // ---- For the queue.

  /**
   * Whether the write may share this operation, which has not started. The first member decides which replicas are
   * asked for an expiry, and when the time is over.
   */
  boolean admits(Waiting next, EventContext context) {
    var other = next.write();
    boolean fits = isPlain
        ? other.isPlain()
        : other.keepsExpiry() == write.keepsExpiry() && members.size() < MAX_WRITES;
    return fits && other.terms().equals(write.terms()) && Objects.equals(next.holder(), holder())
        && next.sinceMillis() - members.getFirst().sinceMillis() <= timeoutMillis(context.config()) / 2;
  }

  void add(Waiting next) {
    members.add(next);
    bytes += next.write().valueBytes();
  }

  private void putBack(int from) {
    while (members.size() > from) {
      queue.putBack(members.removeLast());
    }
  }

  /** Whether writes with these terms should wait for this one, and then share an operation. */
  boolean gathers(Terms terms) {
    return (!isLate || means == Means.BATCH) && terms.equals(write.terms());
  }

  /** A write waits, so it matters when this one is late. */
  void onAwaited(EventContext context) {
    if (!isAwaited && means != null) {
      isAwaited = true;
      var replicas = ReplicaOrder.counted(context.replicas(write.key(), write.terms()), write.level(), context);
      long usualMillis = means == Means.OWN_STORE
          ? context.config().speculateAfterMillis()
          : 2 * hedgeMillis(replicas.nodes(), 0, context);
      context.lateAfter(this, Math.max(1, startedMillis + usualMillis - context.now().steadyMillis()));
    }
  }

  @Override
  public void onLate(EventContext context) {
    isLate = true;
    queue.advance(write.key(), context);
  }

  private void count(int beyondOperations) {
    queue.count(beyondOperations - counted);
    counted = beyondOperations;
  }
}
