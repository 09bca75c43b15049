package dev.torc.cluster.commit.ordered;

import dev.torc.cluster.commit.batch.Work;
import dev.torc.cluster.commit.execution.RecordReply;
import dev.torc.cluster.coordination.operation.Coordination;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.Refusals;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.key.Slot;
import dev.torc.cluster.message.ChosenLevels;
import dev.torc.cluster.message.Format;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.message.Terms;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.storage.BatchStep;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.time.ByteTime;
import dev.torc.cluster.version.Causality;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Context;
import dev.torc.cluster.version.SegmentedValues;
import dev.torc.cluster.version.Sibling;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * An ordered request at its client's node. It goes to the executor of its <em>anchor</em>, which is a slot. So requests
 * that share keys meet at one executor, and are committed together.
 *
 * <p>
 * <b>Exactly once.</b> If the executor is lost or silent, the request goes to the next replica under the same id. The
 * replicas of its first key keep the reply of a committed batch, so the votes find a duplicate. The first executor may
 * still commit it. So from then on only a committed batch answers, and no error says that nothing was applied. A client
 * that gives the id itself continues this through another node: {@link Request.Once}.
 */
public final class OrderedCoordination extends Coordination {
  /** The executor ends earlier by this part of the time, so that its answer arrives. */
  private static final int MARGIN_PARTS = 10;

  /** A request behind so many others may queue at its executor. So it gets several timeouts. */
  private static final int CROWD = 16;
  private static final int CROWD_TIMEOUTS = 5;

  private final List<Key> keys;
  private final Work work;
  private final Terms terms;
  private ChosenLevels chosen;
  private final boolean onlyReads;
  private final boolean wantsVersions;
  private final UnaryOperator<Outcome> shaped;
  private final Executor own;
  private final Routes routes;
  /** Null unless the client gives id and deadline. */
  private Request.Once once;
  /** Without the client's id, a write is not executed after this wall time. */
  private long untilMillis = Causality.ANY_TIME;
  private long requestId;
  private long deadlineMillis;
  /**
   * The deadline is so much later than the timeout. The request gets this time if an executor fails it, or others delay
   * it.
   */
  private long spareMillis;
  /**
   * The deadline is later by this time too, for a crowd that may follow. Replicas keep the reply until the deadline, so
   * only a cold node allows for that.
   */
  private long reserveMillis;
  private KeyLevels levels;

  /** Whether a majority is enough for the declared keys. */
  private boolean isAtMajority;
  private int anchor;
  private boolean hasBegun;
  private boolean isNearby;
  private boolean isProlonged;
  /** Whether a node that answers has failed it. Then it is not passed on, because it could come back to that node. */
  private boolean wasGivenBack;
  /** Whether it runs a long script, or waits for one. */
  private boolean isLong;
  private Request.Sending sending = Request.Sending.FIRST;
  private final List<NodeId> passedOver = new ArrayList<>(0);

  // Of the last send.
  private int sends;
  private long firstAskedMillis;
  private NodeId executor;
  private long sentMillis;
  private long askedMillis;
  private boolean isProbing;
  private boolean mayBeGivenBack;

  private OrderedCoordination(List<Key> keys, Work work, ChosenLevels chosen, long timeoutMillis, boolean onlyReads,
      boolean wantsVersions,
      UnaryOperator<Outcome> shaped, Executor own, ReplyTarget target) {
    super(target, timeoutMillis);
    this.keys = keys;
    this.work = work;
    this.terms = new Terms(Level.STRONG, 0, timeoutMillis);
    this.chosen = chosen;
    this.onlyReads = onlyReads;
    this.wantsVersions = wantsVersions;
    this.shaped = shaped;
    this.own = own;
    this.routes = own.routes();
  }

  public static OrderedCoordination of(Request.Ordered asked, Executor own, ReplyTarget target) {
    return new OrderedCoordination(asked.keys(), new Work.Program(asked.program()), asked.levels(),
        asked.timeoutMillis(), asked.onlyReads(),
        asked.wantsVersions(), outcome -> outcome, own, target);
  }

  public static Coordination of(Request.Read read, Executor own, ReplyTarget target) {
    return onRecord(read.key(), Work.OnRecord.READ, ChosenLevels.MAJORITY, read.terms().timeoutMillis(), own, target,
        (reply, replicas) -> new Outcome.Found(
            read.bound().latestOnly() ? reply.record().latestOnly() : reply.record(), replicas, 0));
  }

  public static OrderedCoordination of(Request.Write write, Executor own, ReplyTarget target) {
    return of(write, Optional.empty(), own, target);
  }

  /** @param expected if present, the write is refused unless the key holds exactly that */
  static OrderedCoordination of(Request.Write write, Optional<Context> expected, Executor own, ReplyTarget target) {
    var work = new Work.OnRecord(expected, Optional.of(write.content()), write.keepsExpiry());
    var chosen = ChosenLevels.MAJORITY.withWrite(Level.STRONG.equals(write.level()) ? Level.QUORUM : write.level());
    var coordination = onRecord(write.key(), work, chosen, write.terms().timeoutMillis(), own, target,
        (reply, replicas) -> {
          var version = reply.record().version();
          return reply.isWritten()
              ? new Outcome.Written(version.greatest(), reply.existed(), Context.of(version), replicas)
              : new Outcome.Refused(Outcome.Reason.CONTENTION, "the key has changed");
        });
    coordination.untilMillis = write.causality().untilMillis();
    return coordination;
  }

  public static OrderedCoordination of(Request.Swap swap, Executor own, ReplyTarget target, long nowMillis) {
    var work = new Work.OnRecord(Optional.of(swap.expected()), Optional.of(swap.content()), swap.keepsExpiry());
    return onRecord(swap.key(), work, swap.levels(), 0, own, target, (reply, replicas) -> {
      var held = reply.record().latestLive(nowMillis).map(Sibling::content);
      return held.filter(Content::isCollection).isPresent()
          ? Refusals.wrongType()
          : new Outcome.Swapped(reply.isWritten(), held.map(Content::value), SegmentedValues.contextOf(reply.record()));
    });
  }

  public static Coordination of(Request.Once once, Executor own, ReplyTarget target, long nowMillis) {
    var coordination = switch (once.request()) {
      case Request.Ordered it -> of(it, own, target);
      case Request.Swap it -> of(it, own, target, nowMillis);
      case Request.Write it -> of(it, own, target);
      default -> throw new IllegalArgumentException("it is not ordered: " + once.request());
    };
    coordination.once = once;
    coordination.sending = once.sending();
    return coordination;
  }

  /** @param changed the outcome if a source has changed */
  static Coordination of(Key to, Work.Publish work, ChosenLevels chosen, Executor own, ReplyTarget target,
      Outcome changed,
      EventContext context) {
    var keys = Stream.concat(Stream.of(to), work.sources().stream().map(Work.Publish.Source::key)).distinct().toList();
    return new OrderedCoordination(keys, work, chosen, context.config().maxTimeoutMillis(), false, false, outcome -> {
      if (!(outcome instanceof Outcome.Executed executed)) {
        return outcome;
      }
      var reply = RecordReply.decode(executed.reply());
      return reply.isWritten() || reply.existed()
          ? new Outcome.Swapped(reply.isWritten(), Optional.empty(), Context.of(reply.record().version()))
          : changed;
    }, own, target);
  }

  private static OrderedCoordination onRecord(Key key, Work.OnRecord work, ChosenLevels chosen, long timeoutMillis,
      Executor own,
      ReplyTarget target,
      BiFunction<RecordReply, Integer, Outcome> shaped) {
    return new OrderedCoordination(List.of(key), work, chosen, timeoutMillis, work.content().isEmpty(), false,
        outcome -> outcome instanceof Outcome.Executed it
            ? shaped.apply(RecordReply.decode(it.reply()), it.replicas())
            : outcome,
        own, target);
  }

  @Override
  public void start(EventContext context) {
    takeLevels(context);
    var refusal = refusal(context);
    if (refusal.isPresent()) {
      refuse(refusal.get(), context);
      return;
    }
    allowFor(work.bytes() + (long) Executor.BYTES_OF_A_KEY * keys.size(), terms, context.config());
    if (routes.open() >= CROWD && terms.timeoutMillis() == 0 && once == null) {
      allowUpTo(crowdMillis(context), context.config());
    }
    takeId(context);
    var noted = routes.anchor(keys, context.now());
    anchor = noted.orElse(keys.isEmpty() ? Slot.COUNT - 1 : mainKey().slot());
    routes.onBegun(this, context.now());
    hasBegun = true;
    // Another node's executor costs a round trip. A read takes no lock, and a write that is alone shares no batch. So
    // they stay here, unless they meet the locks of another executor.
    isNearby = !sending.isAgain() && (keys.isEmpty() || noted.isEmpty() && (onlyReads || routes.isAlone(context.now()))
        && own.place(mainKey(), context).nodes().isOwner(context.self()) && !Routes.hasFitter(anchor, context));
    send(context);
  }

  /** An executor of format 4 has one level for all writes of a request. */
  private void takeLevels(EventContext context) {
    chosen = chosen.isMajority() ? chosen : chosen.in(context.ring().dataCenter(context.self()));
    levels = new KeyLevels(chosen, onlyReads, keys, context.requirements(), context.ring());
    isAtMajority = chosen.isMajority()
        || keys.stream().allMatch(key -> levels.read(key).isMajority() && levels.write(key).isMajority());
    if (context.format() <= Format.FOURTH && !chosen.isMajority()) {
      var strictest = keys.stream().map(levels::write).reduce(CommitLevel.MAJORITY, CommitLevel::and);
      chosen = chosen.withWrite(strictest.isMajority() ? Level.QUORUM : strictest.level());
    }
  }

  private static long crowdMillis(EventContext context) {
    return Math.min(CROWD_TIMEOUTS * context.config().timeoutMillis(), context.config().maxTimeoutMillis());
  }

  private void takeId(EventContext context) {
    var config = context.config();
    boolean mayTakeLonger = once == null && terms.timeoutMillis() == 0;
    spareMillis = mayTakeLonger
        ? Math.clamp(config.maxTimeoutMillis() - leftMillis(context), 0, config.timeoutMillis())
        : 0;
    reserveMillis = mayTakeLonger && routes.isCold()
        ? Math.max(0, crowdMillis(context) - timeoutMillis(config) - spareMillis)
        : 0;
    requestId = once == null ? own.nextId() : once.id();
    deadlineMillis = deadlineMillis(context);
  }

  private long deadlineMillis(EventContext context) {
    return once == null
        ? context.now().wallMillis() + leftMillis(context) + spareMillis + reserveMillis
        : once.deadlineMillis();
  }

  /** This node cannot know what has become of an earlier attempt of the client. */
  private void refuse(Outcome refusal, EventContext context) {
    finish(refusal instanceof Outcome.Refused it && mayBeApplied()
        ? new Outcome.Uncertain("an earlier attempt may be applied; this one was refused: " + it.detail())
        : refusal, context);
  }

  /** A publication may have to read all of its source, so it runs at a replica of that. */
  private Key mainKey() {
    return work instanceof Work.Publish ? keys.getLast() : keys.getFirst();
  }

  private Optional<Outcome> refusal(EventContext context) {
    if (once != null && once.deadlineMillis() <= context.now().wallMillis()) {
      return Optional.of(new Outcome.Refused(Outcome.Reason.BUSY, "the deadline has passed by this node's clock"));
    }
    for (var key : keys) {
      var refusal = levels.refusal(key, own.place(key, context), true, context);
      if (refusal.isPresent()) {
        return Optional.of(refusal.get());
      }
    }
    return Optional.empty();
  }

  private void send(EventContext context) {
    // An executor of format 3 would ignore the level.
    boolean staysHere = isNearby || (!isAtMajority && context.format() <= Format.THIRD);
    sendTo(staysHere ? context.self() : routes.choose(anchor, passedOver, context), context);
  }

  private void sendTo(NodeId next, EventContext context) {
    if (once == null && context.now().wallMillis() > untilMillis) {
      refuse(Refusals.of(StoreStep.Put.OVERDUE), context);
      return;
    }
    context.dropCalls(this);
    executor = next;
    long left = Math.min(leftMillis(context),
        (once == null ? untilMillis : deadlineMillis) - context.now().wallMillis());
    mayBeGivenBack = !isLong && passedOver.isEmpty() && isAtMajority && !executor.equals(context.self());
    var request = new Request.Execute(requestId, deadlineMillis, keys, work, onlyReads, wantsVersions, anchor,
        isNearby ? Request.Sending.NEARBY : sending, Math.max(1, left - left / MARGIN_PARTS),
        !isProlonged && !sending.isAgain() && terms.timeoutMillis() == 0, chosen, mayBeGivenBack, passing(context));
    askedMillis = context.now().steadyMillis();
    sentMillis = askedMillis;
    if (sends++ == 0) {
      firstAskedMillis = askedMillis;
    } else {
      onRetry(askedMillis - firstAskedMillis);
    }
    isProbing = false;
    if (executor.equals(context.self())) {
      context.openHere(request, new ReplyTarget.Part(this, sends));
    } else {
      context.forward(this, executor, request);
      context.lateAfter(this, Routes.PROBE_MILLIS + ByteTime.millis(work.bytes()));
    }
  }

  /** A node that passes a request on has little patience, and cannot tell long work from silence. */
  private Request.Passing passing(EventContext context) {
    return isNearby || isProlonged || wasGivenBack || !isAtMajority || context.format() <= Format.THIRD
        ? Request.Passing.NEVER
        : Request.Passing.ALLOWED;
  }

  /** A request may take long because it is large. So only a node that answers nothing counts as silent. */
  @Override
  public void onLate(EventContext context) {
    long now = context.now().steadyMillis();
    if (executor.equals(context.self()) || now - askedMillis < Routes.PROBE_MILLIS) {
      return;
    }
    if (isProbing && isLong && now - askedMillis < StagingCoordination.SILENT_MILLIS) {
      // Another executor would have to begin the long work again.
      context.lateAfter(this, Routes.PROBE_MILLIS);
      return;
    }
    if (isProbing && (isLong || routes.silentMillis(executor, context.now()) > 0)) {
      passOver(Request.Sending.AGAIN, context);
      return;
    }
    isProbing = true;
    if (!isLong) {
      routes.onLate(executor, now - Routes.PROBE_MILLIS);
    }
    askedMillis = now;
    context.ask(this, executor, new BatchStep.Await(List.of(), 0));
    context.lateAfter(this, Routes.PROBE_MILLIS);
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    isProbing = false;
  }

  /** It is not known whether the request or only a question was lost. */
  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    boolean wasSent = failure == Failure.LOST || isProbing || openCalls() > 0;
    passOver(!wasSent ? sending : failure == Failure.LOST ? Request.Sending.AFTER_LOSS : Request.Sending.AGAIN,
        context);
  }

  /** If the executor has cost the request time, later requests avoid it for a while. */
  private void passOver(Request.Sending next, EventContext context) {
    if (context.now().steadyMillis() - sentMillis >= Routes.SILENT_MILLIS) {
      routes.onFailed(executor, context.now());
      takeSpareTime(context);
    }
    passedOver.add(executor);
    context.announce(Effect.Event.STRONG_HANDED_ON);
    sendAgain(next, context);
  }

  private void takeSpareTime(EventContext context) {
    allowUpTo(timeoutMillis(context.config()) + spareMillis, context.config());
    spareMillis = 0;
  }

  private void sendAgain(Request.Sending next, EventContext context) {
    noteSending(next);
    send(context);
  }

  private void noteSending(Request.Sending next) {
    sending = next.compareTo(sending) > 0 ? next : sending;
    isNearby &= !sending.isAgain();
  }

  /**
   * Whether its time is over for a reason that passes. A crowd also delays the requests that came before it. And while
   * a majority answers, the request waits for other batches, such as those of a slow executor.
   */
  private boolean isOnlyDelayed(EventContext context) {
    return spareMillis + reserveMillis > 0 && !hasTimeLeft(context) && (routes.open() >= CROWD || keys.stream()
        .allMatch(key -> isAnswered(key, context)));
  }

  private boolean isAnswered(Key key, EventContext context) {
    var place = own.place(key, context);
    Predicate<NodeId> answering = node -> answers(node, context);
    return place.hasMajority(answering)
        && (isAtMajority
            || LevelCheck.isReached(levels.read(key).and(levels.write(key)), place, answering, context.ring()));
  }

  private static boolean answers(NodeId node, EventContext context) {
    return node.equals(context.self())
        || (context.isLive(node) && context.silentMillis(node) <= context.config().timeoutMillis() / 2);
  }

  private boolean hasTimeLeft(EventContext context) {
    return leftMillis(context) > timeoutMillis(context.config()) / MARGIN_PARTS;
  }

  /** If no batch has the request, it can begin again under a new id, with the time of a crowd. */
  private void tryLonger(Request.Sending next, EventContext context) {
    if (!next.isAgain() && timeoutMillis(context.config()) < crowdMillis(context)) {
      allowUpTo(crowdMillis(context), context.config());
      takeId(context);
    } else {
      spareMillis += reserveMillis;
      reserveMillis = 0;
      takeSpareTime(context);
    }
    sendAgain(next, context);
  }

  @Override
  public void onPart(int number, Outcome outcome, EventContext context) {
    if (number == sends) {
      onForwarded(outcome, context);
    }
  }

  @Override
  public void onForwarded(Outcome outcome, EventContext context) {
    boolean mayPassOver = !executor.equals(context.self()) && hasTimeLeft(context);
    wasGivenBack |= outcome instanceof Outcome.Uncertain || outcome instanceof Outcome.Refused;
    switch (outcome) {
      case Outcome.Executed it -> {
        it.versions().forEach(version -> context.onSeen(version.version().greatestHlc()));
        finish(it, context);
      }
      case Outcome.Uncertain it when it.equals(HandOverCoordination.FAILED) || it.equals(HandOverCoordination.LOST) -> {
        takeSpareTime(context);
        noteSending(it.equals(HandOverCoordination.LOST) ? Request.Sending.AFTER_LOSS : Request.Sending.AGAIN);
        // A new choice could be the node that has just failed.
        sendTo(executor, context);
      }
      case Outcome.Uncertain it when isOnlyDelayed(context) -> tryLonger(Request.Sending.AGAIN, context);
      case Outcome.Refused it when isOnlyDelayed(context) -> tryLonger(sending, context);
      case Outcome.Uncertain it when mayBeGivenBack && (mayPassOver || onlyReads) ->
        passOver(Request.Sending.AGAIN, context);
      case Outcome.LacksTime it -> prolong(it, context);
      case Outcome.Redirected it -> follow(it, context);
      case Outcome.Refused it when it.reason().isOfOneNode() && it.reason() != Outcome.Reason.DISK
          && mayPassOver ->
        passOver(sending, context);
      case Outcome.Refused it when mayBeApplied() ->
        finish(
            new Outcome.Uncertain("an executor gave no answer, and the command may be applied; the next one answered: "
                + it.detail().replace(Executor.NOTHING_APPLIED, "")),
            context);
      default -> finish(outcome, context);
    }
  }

  private boolean mayBeApplied() {
    return sending.isAgain() && !onlyReads;
  }

  /**
   * Replicas keep a reply until the deadline of its id, so that never moves. No batch has the request, so it can begin
   * again under a new id. A script goes to its anchor, where the other requests for its keys wait without attempts.
   */
  private void prolong(Outcome.LacksTime lack, EventContext context) {
    requestId = once == null ? own.nextId() : requestId;
    isProlonged = true;
    allowFor(lack.bytes(), context.config());
    isLong = lack.equals(Outcome.LacksTime.FOR_SCRIPT);
    if (isLong) {
      isNearby &= keys.isEmpty();
      allowUpTo(own.scriptRequestMillis(), context.config());
    }
    spareMillis = 0;
    reserveMillis = 0;
    deadlineMillis = deadlineMillis(context);
    send(context);
  }

  /** The next request with the same first key probably touches the same undeclared keys. */
  private void follow(Outcome.Redirected redirected, EventContext context) {
    for (var key : redirected.keys()) {
      routes.note(keys.isEmpty() || keys.contains(key) ? key : keys.getFirst(), redirected.anchor(), context.now());
    }
    anchor = redirected.anchor();
    isNearby = false;
    send(context);
  }

  @Override
  public void onTimeout(EventContext context) {
    if (isOnlyDelayed(context)) {
      tryLonger(Request.Sending.AGAIN, context);
      return;
    }
    finish(onlyReads
        ? new Outcome.Refused(Outcome.Reason.READ_LEVEL, "the executor gave no answer" + within(context))
        : new Outcome.Uncertain("the executor gave no answer" + within(context) + ", the command may be applied"),
        context);
  }

  @Override
  protected void finish(Outcome outcome, EventContext context) {
    if (hasBegun) {
      routes.onEnded(this);
    }
    context.end(this);
    context.reply(this, shaped.apply(outcome));
  }
}
