package dev.torc.cluster.quorum.read;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.ReadBound;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.Fallbacks;
import dev.torc.cluster.quorum.operation.Quorum;
import dev.torc.cluster.quorum.operation.Quorum.Verdict;
import dev.torc.cluster.quorum.operation.Refusals;
import dev.torc.cluster.quorum.operation.ReplicaCoordination;
import dev.torc.cluster.quorum.operation.ReplicaOrder;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.cluster.runtime.effect.Effect.Event;
import dev.torc.protocol.command.option.Level;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * A quorum read, from the request to the answer (Dynamo, DeCandia et al. 2007, sections 4.5 and 4.6).
 *
 * <ol>
 * <li><b>Ask.</b> R replicas get a fetch, this node first if it is a replica. Another replica is asked if one of them
 * is late or fails. {@link ReadSources} fetches the values.
 * <li><b>Merge.</b> The records of all answers are merged until R replicas have answered.
 * <li><b>Repair.</b> R replicas must hold the merged record before the client gets it. Otherwise a later read of other
 * replicas could return an older value. With R = 1 there is no second answer to compare.
 * <li><b>Answer.</b> Replicas that are still behind are repaired after the answer.
 * </ol>
 *
 * <p>
 * <b>A read of outlines</b> gets no large value. If it must repair one, an {@link OutlineRepair} does that. It repairs
 * no large value after its answer.
 *
 * <p>
 * <b>A client's context</b> can name writes that the answer must contain. If the merged record lacks one of them, all
 * replicas are asked, again and again until the timeout. Such a write is on its way to them.
 *
 * <p>
 * <b>A replica that is catching up</b> may lack writes that it acknowledged. Its answer is merged, but does not count
 * towards R. Below a majority it counts if no other replica is left, unless it may have lost synced writes.
 *
 * <p>
 * <b>Batches</b> may have locked the key. A replica then answers when they have ended. While a replica reports the key
 * as unsettled, the read begins again after a pause.
 *
 * <p>
 * <b>Fallbacks</b> replace replicas that are down or silent, if the level allows it. They count only when no other
 * replica can still answer ({@link Quorum}). A fallback returns what it holds for any replica of the key. It is never
 * repaired: a hint is only for writes that its owner has missed.
 */
public final class ReadCoordination extends ReplicaCoordination {
  private static final long ASK_AGAIN_MILLIS = 20;

  private final Request.Read read;
  private final PreferenceList replicas;
  /** The replicas that the level counts, in the order in which they are asked. */
  private final ReplicaOrder order;
  private final int majority;
  private final ReadSources sources;
  private final CollectionRead collection;
  /** The sources whose answers count. */
  private final Quorum answers;
  private StoredRecord merged = StoredRecord.EMPTY;
  private boolean isUnsettled;
  /** Where the page of elements ends, if the read asks for one. */
  private int lastPlace = Key.LAST_PLACE;
  /** Whether all sources are asked repeatedly, because the answer must contain what the client has seen. */
  private boolean asksAgain;
  /** The sources that hold the merged record; null until that record is final. */
  private Quorum upToDate;
  private boolean replied;
  private boolean onlyRepairs;

  /** The limit that a replica has named in its refusal; null if there was none. */
  private String limit;

  public ReadCoordination(Request.Read read, ReplyTarget target, EventContext context) {
    super(target, read.terms().timeoutMillis());
    this.read = read;
    this.replicas = context.replicas(read.key(), read.terms());
    this.order = read.bound().holder().isEmpty()
        ? ReplicaOrder.of(replicas, read.level(), context)
        : ReplicaOrder.of(replicas, read.level(), context).from(read.bound().holder().get());
    this.majority = Level.QUORUM.required(replicas.owners());
    track(order.nodes(), context);
    this.answers = Quorum.of(read.level(), order.nodes(), ReplicaOrder.counted(replicas, read.level(), context),
        context.ring());
    this.sources = new ReadSources(this, read, replicas, order.size());
    this.collection = new CollectionRead(read.selected(), sources);
    sources.needsLocks = ReplicaOrder.needsMajority(read.level(), replicas, context);
  }

  /** The same read after one of all elements. */
  static ReadCoordination afterWhole(Request.Read read, ReplyTarget target, EventContext context) {
    var again = new ReadCoordination(read, target, context);
    again.collection.isAfterWhole = true;
    return again;
  }

  /** A read whose answer is not used. What a batch writes later needs no repair, so the read waits for no lock. */
  static ReadCoordination onlyRepairing(Request.Read read, ReplyTarget target, EventContext context) {
    var repair = new ReadCoordination(read, target, context);
    repair.onlyRepairs = true;
    return repair;
  }

  // Step 1: ask.

  @Override
  public void start(EventContext context) {
    int required = answers.required();
    var refusal = Refusals.ofRead(read, order, context);
    if (refusal.isPresent()) {
      finish(refusal.get(), context);
      return;
    }
    if (read.bound().holder().isPresent()) {
      answers.require(0);
    }
    int missing = answers.isWithin(order.live()) ? 0 : Math.max(1, required - order.live());
    int available = missing > 0 && sources.mayAskFallbacks() ? Fallbacks.live(read.key(), replicas, context) : 0;
    if (missing > available) {
      finish(Refusals.tooFewToRead(read.level(), required, order.live(), available, order.size()), context);
      return;
    }
    for (int i = 0; i < answers.first(); i++) {
      askNext(context);
    }
    answers.onGivenUp((1L << order.size()) - (1L << order.live()));
    askFallbacks(missing, context);
  }

  @Override
  protected long live(EventContext context) {
    return (1L << order.live()) - 1;
  }

  /** The first replica sends its record whatever its size. */
  @Override
  protected void ask(int place, EventContext context) {
    sources.fetch(place, place == 0, context);
  }

  /** Asks up to {@code wanted} more fallbacks, if the level allows them. */
  private void askFallbacks(int wanted, EventContext context) {
    for (int i = 0; i < wanted && sources.askFallback(context); i++) {
      answers.grow();
      if (upToDate != null) {
        upToDate.grow();
      }
    }
  }

  @Override
  public Coordination holder(EventContext context) {
    return OutlineRepair.holder(this, context);
  }

  @Override
  public long lateAfterMillis(EventContext context) {
    return order.live() > answers.first() ? order.untilLateMillis(answers.first(), context) : 0;
  }

  @Override
  public void onLate(EventContext context) {
    if (!replied && !isUnsettled && hasMore(context)) {
      askRestIfLate(order, answers.first(), context);
    }
  }

  /** With an even N, a read of half of the replicas meets each majority. So it waits while all of them are live. */
  @Override
  public long lockPatienceMillis(EventContext context) {
    if (onlyRepairs) {
      return 0;
    }
    boolean isHalf = !read.level().isLocal() && 2 * answers.required() == replicas.owners();
    if (isHalf && order.live() == order.size()) {
      return Long.MAX_VALUE;
    }
    return read.bound().isOfWrite()
        ? lockPatienceOfWriteMillis(read.level(), replicas, context)
        : lockPatienceMillis(read.level(), replicas, context);
  }

  @Override
  public boolean keepsHints() {
    return sources.mayAskFallbacks();
  }

  /** If the replicas that are not given up are too few, each of the others gets one fallback. */
  @Override
  public void onSilence(EventContext context) {
    if (replied || isUnsettled) {
      return;
    }
    long givenUp = givenUp(order.size(), context);
    var open = upToDate == null ? answers : upToDate;
    open.onGivenUp(givenUp);
    if (givenUp != 0) {
      askRest(context);
    }
    askFallbacks(open.lacking() - sources.fallbacks(), context);
    goOn(context);
  }

  // Step 2: merge.

  @Override
  protected void onAnswer(int place, StoreAnswer answer, EventContext context) {
    sources.get(place).hasLostSynced |= answer.hasLostSynced();
    if (upToDate == null && StoreAnswer.Failed.UNSETTLED.equals(answer)) {
      onUnsettled(place, context);
      return;
    }
    var record = sources.take(place, answer.content(), collection.readsElements());
    if (record != null) {
      onRecord(place, record.merge(sources.sharePages()), context);
    } else if (answer instanceof StoreAnswer.Merged && upToDate != null) {
      onRepaired(place, context);
    } else {
      if (answer instanceof StoreAnswer.Failed failed
          && (failed.cause() == StoreAnswer.Cause.BUSY || failed.cause() == StoreAnswer.Cause.SIBLINGS)) {
        limit = failed.reason();
      }
      onFailure(place, context);
    }
  }

  /** Only a majority settles a key. Without one, a level with fallbacks takes the record as it is. */
  private void onUnsettled(int place, EventContext context) {
    if (order.live() < majority) {
      sources.needsLocks = false;
      sources.fetch(place, true, context);
    } else if (leftMillis(context) <= 2 * ASK_AGAIN_MILLIS + context.estimates().farthestMillis(order.nodes())) {
      finish(Refusals.of(StoreAnswer.Failed.UNSETTLED), context);
    } else {
      isUnsettled = true;
      context.dropCalls(this);
      context.wakeAfter(this, ASK_AGAIN_MILLIS);
    }
  }

  /** @param record empty if the source sent only a version */
  private void onRecord(int place, StoredRecord record, EventContext context) {
    if (upToDate != null) {
      onLateRecord(place, context);
      return;
    }
    merged = merged.merge(record);
    if (has(catchingUp(), place) && !answers.isOnlyNext(place)) {
      // It may have lost writes since an earlier answer, which named only their version.
      answers.onWithdrawal(place);
      replace(context);
    } else {
      answers.onSuccess(place);
      settleIfComplete(context);
    }
  }

  @Override
  protected void onFailure(int place, EventContext context) {
    var source = sources.get(place);
    if (asksAgain && upToDate == null && source.isContainedIn(merged)) {
      return;
    }
    source.withdraw();
    if (upToDate == null) {
      answers.onWithdrawal(place);
    } else {
      upToDate.onFailure(place);
    }
    replace(context);
  }

  /** The read begins again among the new owners. */
  @Override
  protected Optional<Consumer<EventContext>> restart() {
    return replied ? Optional.empty() : Optional.of(this::openAgain);
  }

  private void openAgain(EventContext context) {
    if (read.selected() instanceof Selected.Range) {
      context.open(new ReadCoordination(sameRead(context), target(), context));
    } else {
      context.open(sameRead(context), target());
    }
  }

  /** Asks another node after a failure or an answer that does not count. Refuses the read if R is out of reach. */
  private void replace(EventContext context) {
    if (replied) {
      endWhenQuiet(context);
      return;
    }
    if (!hasMore(context)) {
      askFallbacks(1, context);
    }
    if (upToDate == null ? cannotReachLevel(context) : upToDate.verdict() == Verdict.IMPOSSIBLE) {
      finish(tooFewAnswers(""), context);
    } else {
      askNext(context);
      goOn(context);
    }
  }

  private void goOn(EventContext context) {
    if (upToDate == null) {
      settleIfComplete(context);
    } else if (upToDate.verdict() == Verdict.REACHED) {
      conclude(context);
    }
  }

  private boolean cannotReachLevel(EventContext context) {
    boolean isOutOfReach = switch (answers.verdict()) {
      case REACHED -> false;
      case PENDING -> !hasMore(context) && !asksAgain && awaited() == 0;
      case IMPOSSIBLE -> true;
    };
    return isOutOfReach && !reachesLevelWithCatchingUp();
  }

  /**
   * Counts the answers of replicas that are catching up, if R is below a majority. A majority must contain every write
   * that another majority acknowledged, and such answers may lack some.
   */
  private boolean reachesLevelWithCatchingUp() {
    if (answers.required() >= majority || read.level().isLocal()) {
      return false;
    }
    for (int i = 0; i < sources.size(); i++) {
      if (has(catchingUp(), i) && !sources.get(i).hasLostSynced && sources.get(i).hasAnswered()) {
        answers.onSuccess(i);
      }
    }
    return answers.verdict() == Verdict.REACHED;
  }

  private void settleIfComplete(EventContext context) {
    if (upToDate != null || answers.verdict() != Verdict.REACHED
        || (!sources.haveAllValues(merged, context) && !read.bound().after().isCoveredBy(merged.version()))) {
      return;
    }
    if (contains(read.bound())) {
      if (!sources.oweValues(merged) || leavesOutMissing(context)) {
        settle(context);
      }
    } else if (read.level().isLocal() && read.bound().provesReaped() > order.size()) {
      // The replicas of one data centre are too few to prove that the session's write was deleted and reaped.
      var terms = sameRead(context).terms().at(Level.EACH_QUORUM);
      context.end(this);
      context.open(new ReadCoordination(read.with(terms), target(), context));
    } else {
      askAll(context);
    }
  }

  /** Refuses the read if no replica is left that could send the values. */
  private boolean leavesOutMissing(EventContext context) {
    boolean isLeftOut = sources.leaveOutMissing(merged, answers, context);
    if (!isLeftOut && openCalls() == 0) {
      askRest(context);
      if (openCalls() == 0 && !asksAgain) {
        finish(Refusals.newerValueLost(limit), context);
      }
    }
    return isLeftOut;
  }

  /**
   * Whether the merged record contains what the client has seen. If enough replicas lack a write, it has been reaped
   * and is not needed.
   */
  private boolean contains(ReadBound bound) {
    if (bound.after().isCoveredBy(merged.version())) {
      return true;
    }
    int whole = 0;
    for (int i = 0; i < order.size(); i++) {
      whole += answers.hasSucceeded(i) && !has(catchingUp(), i) ? 1 : 0;
    }
    return bound.provesReaped() > 0 && whole >= bound.provesReaped();
  }

  /** R replicas have answered, but the merged record lacks what the client has seen. */
  private void askAll(EventContext context) {
    askRest(context);
    if (!asksAgain) {
      askForHints(context);
      asksAgain = true;
      context.wakeAfter(this, ASK_AGAIN_MILLIS);
    }
  }

  /** A fallback may hold what the client has seen. While all replicas are up, the write is probably on its way. */
  private void askForHints(EventContext context) {
    if (order.live() < order.size() || ageMillis(context) >= context.config().hintAfterMillis()
        + context.estimates().farthestMillis(order.nodes())) {
      askFallbacks(2 * order.size() - sources.size(), context);
    }
  }

  @Override
  public void onWake(EventContext context) {
    if (upToDate != null) {
      return;
    }
    if (isUnsettled) {
      beginAgain(context);
      return;
    }
    for (int i = 0; i < sources.size(); i++) {
      if (!has(awaited(), i) && context.isLive(node(i))) {
        sources.fetch(i, false, context);
      }
    }
    askForHints(context);
    context.wakeAfter(this, ASK_AGAIN_MILLIS);
  }

  /** The same request, within the time that is left. */
  private Request.Read sameRead(EventContext context) {
    return read.with(read.terms().within(restMillis(read.key(), context)));
  }

  // Step 3: repair.

  /** The merged record is final. */
  private void settle(EventContext context) {
    if (read.bound().latestOnly() && merged.siblings().size() > 1) {
      merged = merged.ofLatestRank();
      context.announce(Event.LATEST_KEPT);
    }
    if (read.selected() instanceof Selected.Page) {
      lastPlace = sources.lastPlace();
      merged = merged.withElements(Selected.upTo(lastPlace, merged.elements()));
    }
    upToDate = sources.holding(merged, lastPlace, answers);
    boolean mustRepair = upToDate.verdict() != Verdict.REACHED
        && (answers.required() > 1 || read.bound().holder().isPresent());
    if (mustRepair && collection.repairHidesElements(merged)) {
      context.end(this);
      context.open(new WholeFirstCoordination(sameRead(context), merged.collectionType().orElseThrow(), target()));
    } else if (mustRepair) {
      repairBeforeAnswer(context);
    } else {
      conclude(context);
    }
  }

  private void repairBeforeAnswer(EventContext context) {
    if (Outlines.isWhole(merged)) {
      context.announce(Event.REPAIRED_BEFORE_ANSWER);
      allowFor(merged.valueBytes(), read.terms(), context.config());
      repairAllBehind(context);
      return;
    }
    var differing = sources.differing(merged);
    allowFor(differing.valueBytes() + context.values().backlogBytes(), read.terms(), context.config());
    context.open(new OutlineRepair(sameRead(context), differing, new ReplyTarget.Part(this)));
  }

  /** The {@link OutlineRepair} has ended. */
  @Override
  public void onPart(Outcome outcome, EventContext context) {
    if (replied) {
      return;
    }
    if (outcome.equals(OutlineRepair.MISSED)) {
      beginAgain(context);
    } else if (outcome instanceof Outcome.Found) {
      IntStream.range(0, sources.size()).filter(i -> sources.get(i).hasAnswered()).forEach(upToDate::onSuccess);
      conclude(context);
    } else {
      finish(outcome, context);
    }
  }

  private void beginAgain(EventContext context) {
    context.end(this);
    var again = new ReadCoordination(sameRead(context), target(), context);
    again.onlyRepairs = onlyRepairs;
    again.sources.onKnown(merged.version());
    again.collection.knownDeletion = collection.knownDeletion;
    context.open(again);
  }

  private void repairAllBehind(EventContext context) {
    for (int i = 0; i < sources.size(); i++) {
      if (sources.get(i).hasAnswered() && !upToDate.hasSucceeded(i)) {
        repair(i, context);
      }
    }
  }

  private void repair(int place, EventContext context) {
    if (Outlines.isWhole(merged)) {
      context.ask(this, node(place), new StoreStep.Merge(read.key(), merged));
    } else if (replied) {
      endWhenQuiet(context);
    }
  }

  private void onRepaired(int place, EventContext context) {
    upToDate.onSuccess(place);
    if (replied) {
      endWhenQuiet(context);
    } else {
      goOn(context);
    }
  }

  /**
   * An answer that comes after the merged record is final does not change it. The source is repaired if it is behind.
   */
  private void onLateRecord(int place, EventContext context) {
    var source = sources.get(place);
    if (source.isEqualTo(merged, lastPlace) || source.isAheadOf(merged) || sources.isFallback(place)) {
      onRepaired(place, context);
      return;
    }
    if (replied) {
      context.announce(Event.REPAIRED_BEHIND);
    }
    repair(place, context);
  }

  // Step 4: answer.

  private void conclude(EventContext context) {
    if (collection.wasReplacedMeanwhile(merged)) {
      collection.knownDeletion = merged.deleted(Source.BEGINNING);
      beginAgain(context);
      return;
    }
    replied = true;
    var shown = read.bound().latestOnly() ? merged.latestOnly() : merged;
    if (shown.siblings().size() > 1) {
      context.announce(Event.SIBLINGS);
    }
    int holders = sources.fallbacks() == 0
        ? answers.successes()
        : replicasAmong(answers) == 0 ? 0 : replicasAmong(upToDate);
    context.reply(this,
        new Outcome.Found(shown, holders, staleMillis(context), lastPlace, collection.surveys(answers, merged)));
    if (upToDate.nodes() < Long.bitCount(sources.where(Source::hasAnswered))) {
      context.announce(Event.REPAIRED_BEHIND);
      repairAllBehind(context);
    }
    endWhenQuiet(context);
  }

  /**
   * 0 if a majority of the replicas has answered. Any two majorities share a replica, so the answer contains each write
   * that a majority had acknowledged when this read began.
   */
  private long staleMillis(EventContext context) {
    return isMajority() ? 0 : context.stalenessBounds().staleMillis(read.key(), startedMillis(), merged.version());
  }

  private boolean isMajority() {
    return answers.required() >= majority && (sources.fallbacks() == 0 || replicasAmong(answers) >= majority);
  }

  @Override
  public void onTimeout(EventContext context) {
    if (replied) {
      context.end(this);
    } else if (getsTimeForValues(context) || allowForStarvation(order.nodes(), context)) {
      askRest(context);
    } else if (upToDate == null && asksAgain) {
      finish(Refusals.notSeen(within(context)), context);
    } else {
      finish(tooFewAnswers(within(context)), context);
    }
  }

  /** The size of a value is not known before it arrives. So the part that has arrived counts. */
  private boolean getsTimeForValues(EventContext context) {
    allowFor(merged.valueBytes() + receivingBytes(context), read.terms(), context.config());
    return endsAtMillis() > context.now().steadyMillis();
  }

  private Outcome tooFewAnswers(String within) {
    int count = Long.bitCount(catchingUp());
    var catchingUp = count == 0 ? "" : ", " + count + (count == 1 ? " is catching up" : " are catching up");
    return Refusals.readAnswers(read.level(), answers.required(), answers.successes(),
        catchingUp + within + (limit == null ? "" : "; " + limit));
  }

  /** How many of the successes are replicas and not fallbacks. */
  private int replicasAmong(Quorum quorum) {
    return quorum.successes(order.size());
  }
}
