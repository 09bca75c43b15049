package dev.torc.cluster.commit.ordered;

import dev.torc.cluster.commit.execution.RecordReply;
import dev.torc.cluster.commit.executor.Executor;
import dev.torc.cluster.commit.executor.StagingCoordination;
import dev.torc.cluster.commit.level.KeyLevels;
import dev.torc.cluster.commit.route.Course;
import dev.torc.cluster.commit.route.DetourCoordination;
import dev.torc.cluster.commit.route.ExecutorWatch;
import dev.torc.cluster.commit.route.Routes;
import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.batch.Work;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.ByteTime;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.SegmentedValues;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.CoordinatorConfig;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.Refusals;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.cluster.quorum.operation.Slowness;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * An ordered request at its client's node. {@link Routes} chooses its executor: a near replica, or the executor of its
 * <em>anchor</em>, which is a slot. So requests that share keys meet at one executor, and are committed together.
 *
 * <p>
 * <b>One deadline.</b> It is fixed at the start, and leaves time for a second executor. Only long work earns a later
 * one, and so does each wait for it. The request then gets a new id, because replicas keep a reply until the deadline
 * of its id. If a lost executor may still apply the old id, the node first commits {@link Work#NOTHING} under it.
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

  /** One timeout is for an executor that fails, and one for the next. */
  private static final int TIMEOUTS = 2;

  /** With more keys, a request would meet one lesser anchor after the other. So it moves to its least slot at once. */
  private static final int MANY_KEYS = 128;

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
  private KeyLevels levels;

  /** Whether a majority is enough for the declared keys. */
  private boolean isAtMajority;
  private Course course;

  private boolean isNearby;
  /** Whether {@link Routes#onSent} has counted it. */
  private boolean isCounted;
  private boolean isProlonged;
  /** Whether it is long, or waits for a long request. */
  private boolean isLong;
  private boolean hasLongestTime;
  /** Whether its sends only use up its id. */
  private boolean isVoiding;
  /** The time that it asks for afterwards. */
  private Outcome.LacksTime lacked = Outcome.LacksTime.FOR_ANY_BYTES;
  private boolean hasInquired;
  private int losses;
  private long sinceMillis;
  private Request.Sending sending = Request.Sending.FIRST;
  /** Whether an executor of its present anchor has taken it and failed. The next one then keeps it to the end. */
  private boolean hasLostExecutor;

  // Of the last send.
  private int sends;
  private long firstSentMillis;
  private NodeId executor;
  private long sentMillis;
  /** Null if the executor is on this node. */
  private ExecutorWatch watch;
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
        asked.timeoutMillis(), asked.onlyReads(), asked.wantsVersions(), outcome -> outcome, own, target);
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
      return held.filter(it -> !it.isString()).isPresent()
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
    coordination.sending = once.sending().isAgain() ? Request.Sending.AGAIN : once.sending();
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
    allowForBytes(work.bytes() + (long) KeyPart.BYTES_OF_A_KEY * keys.size(), context.config());
    takeId(context);
    sinceMillis = context.now().wallMillis();
    var noted = routes.anchor(keys, context.now());
    int anchor = noted.orElse(keys.isEmpty() ? Slot.COUNT - 1 : mainKey().slot());
    course = new Course(routes, anchor);
    // A read takes no lock and shares no batch. So it goes to an anchor only after it has met a lock.
    if (sending.isAgain()
        || (!keys.isEmpty() && (noted.isPresent()
            || (!onlyReads && (routes.usesAnchors(context.now()) || context.estimates().isStarved()
                || Routes.lags(anchor, context)))))) {
      var first = course.next(context);
      isCounted = !onlyReads;
      if (isCounted) {
        routes.onSent(first, context);
      }
      sendTo(first, context);
    } else {
      sendNearby(context);
    }
  }

  @Override
  public void onClosed() {
    if (isCounted) {
      routes.onReturned();
    }
  }

  /** A timeout of the client stays as it is. */
  private void allowForBytes(long bytes, CoordinatorConfig config) {
    if (terms.timeoutMillis() == 0) {
      long timeouts = once == null ? TIMEOUTS : 1;
      allowUpTo(Math.min(timeouts * config.timeoutMillis() + ByteTime.millis(bytes), config.maxTimeoutMillis()),
          config);
    }
  }

  /** If the nearest replica is the executor of the anchor, the request may share the batches of that anchor. */
  private void sendNearby(EventContext context) {
    var nearest = keys.isEmpty()
        ? context.self()
        : Routes.nearest(context.place(mainKey()).nodes(), course.anchor(), context);
    isNearby = nearest.equals(context.self()) || !nearest.equals(course.choice(context));
    sendTo(nearest, context);
  }

  private void takeLevels(EventContext context) {
    chosen = chosen.isMajority() ? chosen : chosen.in(context.ring().dataCenter(context.self()));
    levels = new KeyLevels(chosen, onlyReads, keys, context.requirements(), context.ring());
    isAtMajority = chosen.isMajority()
        || keys.stream().allMatch(key -> levels.read(key).isMajority() && levels.write(key).isMajority());
  }

  private void takeId(EventContext context) {
    requestId = once == null ? own.nextId() : once.id();
    deadlineMillis = once == null
        ? context.now().wallMillis() + (keys.isEmpty() ? leftMillis(context) : restMillis(mainKey(), context))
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
    for (var key : levels.areSurelyReached(keys, context) ? List.<Key>of() : keys) {
      var refusal = levels.refusal(key, context.place(key), true, context);
      if (refusal.isPresent()) {
        return Optional.of(refusal.get());
      }
    }
    return Optional.empty();
  }

  private void send(EventContext context) {
    sendTo(isNearby ? executor : course.next(context), context);
  }

  private void sendTo(NodeId next, EventContext context) {
    if (once == null && context.now().wallMillis() > untilMillis) {
      refuse(Refusals.of(StoreStep.Put.OVERDUE), context);
      return;
    }
    context.dropCalls(this);
    executor = next;
    // An executor takes a request that runs nearby for a first send, and may answer it without the kept replies.
    isNearby &= !sending.isAgain();
    long left = Math.min(leftMillis(context),
        (once == null ? untilMillis : deadlineMillis) - context.now().wallMillis());
    mayBeGivenBack = !isLong && (!hasLostExecutor || course.isOnDetour()) && isAtMajority
        && !executor.equals(context.self());
    var request = new Request.Execute(requestId, deadlineMillis, isVoiding ? voidKeys() : keys,
        isVoiding ? Work.NOTHING : work, onlyReads, wantsVersions, course.anchor(),
        isNearby ? Request.Sending.NEARBY : sending, Math.max(1, left - left / MARGIN_PARTS),
        !isProlonged && !sending.isAgain() && terms.timeoutMillis() == 0,
        chosen, mayBeGivenBack, course.steering(context), extension(context), sinceMillis);
    sentMillis = context.now().steadyMillis();
    if (sends++ == 0) {
      firstSentMillis = sentMillis;
    } else {
      onRetry(sentMillis - firstSentMillis);
    }
    watch = null;
    if (executor.equals(context.self())) {
      context.openHere(request, new ReplyTarget.Part(this, sends));
    } else {
      context.forward(this, executor, request);
      // Another executor would have to begin long work again.
      watch = new ExecutorWatch(this, request, executor,
          isLong ? StagingCoordination.SILENT_MILLIS : ExecutorWatch.SILENT_MILLIS, context);
    }
  }

  /** A key with the replicas of the first one, which keep the reply. No long request locks it. */
  private List<Key> voidKeys() {
    return keys.stream().limit(1).map(key -> Key.of(Key.LAST_DATABASE, key.bytes())).toList();
  }

  /**
   * The deadline of a client's id stays. An id is voided only at a majority, because the reply that replicas may have
   * kept says nothing about a higher level.
   */
  private Request.Extension extension(EventContext context) {
    if (terms.timeoutMillis() != 0 || isVoiding || hasLongestTime
        || sending == Request.Sending.AFTER_LOSS || (once == null ? mayBeApplied() && !chosen.isMajority() : isLong)) {
      return Request.Extension.NONE;
    }
    return isLong ? Request.Extension.FURTHER : Request.Extension.FIRST;
  }

  @Override
  public void onLate(EventContext context) {
    if (watch != null && watch.isSilent(context)) {
      passOver(Request.Sending.AGAIN, context);
    }
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    watch.onAnswer(context);
  }

  /** It is not known whether the request or only a question was lost. */
  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    boolean wasSent = failure == Failure.LOST || watch.isProbing() || openCalls() > 0;
    passOver(!wasSent ? sending : failure == Failure.LOST ? afterLoss() : Request.Sending.AGAIN, context);
  }

  /** One node may die for any reason. If a second one does, the request may be the reason. */
  private Request.Sending afterLoss() {
    return ++losses > 1 ? Request.Sending.AFTER_LOSS : Request.Sending.AGAIN;
  }

  /** If the executor has cost the request time, later requests avoid it for a while. */
  private void passOver(Request.Sending next, EventContext context) {
    hasLostExecutor = true;
    avoidExecutor(next, context);
  }

  private void avoidExecutor(Request.Sending next, EventContext context) {
    if (context.now().steadyMillis() - sentMillis >= ExecutorWatch.SILENT_MILLIS
        + context.estimates().distanceMicros(executor) / 1_000 + context.estimates().slackMillis()) {
      context.estimates().onPassedOver(executor, context.now());
    }
    course.passOver(executor);
    context.announce(Effect.Event.STRONG_HANDED_ON);
    isNearby = false;
    noteSending(next);
    send(context);
  }

  private void noteSending(Request.Sending next) {
    sending = next.compareTo(sending) > 0 ? next : sending;
  }

  private boolean hasTimeLeft(EventContext context) {
    return leftMillis(context) > timeoutMillis(context.config()) / MARGIN_PARTS;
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
    switch (outcome) {
      case Outcome.Executed it when isVoiding && it.reply().size() == 0 -> {
        isVoiding = false;
        sending = Request.Sending.FIRST;
        prolong(lacked, context);
      }
      case Outcome.Executed it -> {
        it.versions().forEach(version -> context.onSeen(version.version().greatestHlc()));
        finish(it, context);
      }
      case Outcome.Uncertain it when course.isOnDetour() && mayPassOver ->
        leaveDetour(it.equals(DetourCoordination.LOST) ? afterLoss() : Request.Sending.AGAIN, context);
      case Outcome.Refused it when course.isOnDetour() && mayPassOver && it.reason().isOfOneNode()
          && it.reason() != Outcome.Reason.DISK ->
        leaveDetour(sending, context);
      case Outcome.Uncertain it when mayBeGivenBack && (mayPassOver || onlyReads) ->
        passOver(Request.Sending.AGAIN, context);
      case Outcome.LacksTime it when mayBeApplied() && once == null -> {
        isVoiding = true;
        lacked = it;
        send(context);
      }
      case Outcome.LacksTime it -> prolong(it, context);
      case Outcome.Redirected it -> follow(it, context);
      case Outcome.Refused it when it.equals(Routes.DECLINED) && mayPassOver -> avoidExecutor(sending, context);
      case Outcome.Refused it when it.reason().isOfOneNode() && it.reason() != Outcome.Reason.DISK
          && mayPassOver ->
        passOver(sending, context);
      case Outcome.Refused it when mayBeApplied() ->
        finish(
            new Outcome.Uncertain("an executor gave no answer, and the command may be applied; the next one answered: "
                + it.detail().replace(Refusals.NOTHING_APPLIED, "")),
            context);
      default -> finish(outcome, context);
    }
  }

  /** The third node has answered, so it is not passed over. */
  private void leaveDetour(Request.Sending next, EventContext context) {
    course.leaveWay();
    noteSending(next);
    send(context);
  }

  private boolean mayBeApplied() {
    return sending.isAgain() && !onlyReads;
  }

  /**
   * Replicas keep a reply until the deadline of its id, so that never moves. No batch has the request, so it can begin
   * again under a new id. A long request goes to its anchor, where the other requests for its keys wait without
   * attempts.
   */
  private void prolong(Outcome.LacksTime lack, EventContext context) {
    isProlonged = true;
    allowForBytes(lack.bytes(), context.config());
    hasLongestTime = lack.equals(Outcome.LacksTime.FOR_SPILLED_WRITES);
    isLong = hasLongestTime || lack.equals(Outcome.LacksTime.FOR_LONG_WORK);
    if (isLong) {
      isNearby &= keys.isEmpty();
      // The third node of a detour cannot tell long work from silence.
      course.insist();
      long usedMillis = timeoutMillis(context.config()) - leftMillis(context);
      long millis = hasLongestTime ? own.longestMillis() : own.longRequestMillis();
      allowUpTo(usedMillis + Math.max(millis, context.config().maxTimeoutMillis()), context.config());
    }
    takeId(context);
    send(context);
  }

  /** The next request with the same first key probably touches the same undeclared keys. */
  private void follow(Outcome.Redirected redirected, EventContext context) {
    for (var key : redirected.keys()) {
      routes.note(keys.isEmpty() || keys.contains(key) ? key : keys.getFirst(), redirected.anchor(), context.now());
    }
    if (redirected.keys().isEmpty()) {
      routes.useAnchors(context.now());
    }
    if (redirected.mayBeApplied()) {
      noteSending(Request.Sending.AGAIN);
    }
    int anchor = keys.size() > MANY_KEYS && !redirected.keys().isEmpty()
        ? keys.stream().mapToInt(Key::slot).reduce(redirected.anchor(), Math::min)
        : redirected.anchor();
    hasLostExecutor &= course.anchor() == anchor;
    course.follow(anchor == redirected.anchor() ? redirected : new Outcome.Redirected(redirected.keys(), anchor),
        context);
    isNearby = false;
    send(context);
  }

  @Override
  public void onTimeout(EventContext context) {
    finish(onlyReads
        ? new Outcome.Refused(Outcome.Reason.READ_LEVEL, "the executor gave no answer" + within(context))
        : new Outcome.Uncertain("the executor gave no answer" + within(context) + ", the command may be applied"),
        context);
  }

  @Override
  protected void finish(Outcome outcome, EventContext context) {
    if (outcome instanceof Outcome.Uncertain && !outcome.equals(Outcome.Uncertain.REPLY_LOST) && mayInquire(context)) {
      inquire(context);
    } else {
      context.end(this);
      context.reply(this, shaped.apply(certainIfRead(outcome)));
    }
  }

  /** A node or an event loop that loses a request calls it uncertain. A read has applied nothing. */
  private Outcome certainIfRead(Outcome outcome) {
    return onlyReads && outcome instanceof Outcome.Uncertain
        ? new Outcome.Refused(Outcome.Reason.READ_LEVEL, "the executor gave no answer")
        : outcome;
  }

  private boolean mayInquire(EventContext context) {
    return !hasInquired && !isLong && once == null && terms.timeoutMillis() == 0 && chosen.isMajority() && !onlyReads
        && !keys.isEmpty() && sending != Request.Sending.AFTER_LOSS
        && context.now().steadyMillis() < endsAtMillis() + inquiryMillis(context.config()) / 2
        && Slowness.deservesTime(keys, context);
  }

  private long inquiryMillis(CoordinatorConfig config) {
    return Math.clamp(config.maxTimeoutMillis() - timeoutMillis(config), 0, config.maxSkewMillis());
  }

  /**
   * Replicas still vote on an id for {@code clock.max-skew} after its deadline. In that time an empty batch finds the
   * reply, or uses up the id so that the request can begin again.
   */
  private void inquire(EventContext context) {
    hasInquired = true;
    course.forgive();
    hasLostExecutor = false;
    isVoiding = true;
    allowUpTo(timeoutMillis(context.config()) + inquiryMillis(context.config()), context.config());
    noteSending(Request.Sending.AGAIN);
    isNearby = false;
    send(context);
  }
}
