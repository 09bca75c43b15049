package dev.torc.cluster.coordination.strong;

import dev.torc.cluster.change.Age;
import dev.torc.cluster.change.Change;
import dev.torc.cluster.change.ChangeBatch;
import dev.torc.cluster.change.KeyLock;
import dev.torc.cluster.change.LockChange;
import dev.torc.cluster.change.LockResult;
import dev.torc.cluster.change.Register;
import dev.torc.cluster.coordination.operation.Coordination;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.Quorum.Verdict;
import dev.torc.cluster.coordination.operation.Refusals;
import dev.torc.cluster.coordination.operation.ReplicaOrder;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.effect.Effect.Event;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Outcome.Reason;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.paxos.Ballot;
import dev.torc.cluster.paxos.Epoch;
import dev.torc.cluster.ring.Key;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.PreferenceList;
import dev.torc.cluster.storage.AcceptorAnswer;
import dev.torc.cluster.storage.AcceptorStep;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Level;
import java.util.List;

/**
 * A strong operation at the replica that proposes it. The algorithm is CASPaxos (Rystsov, 2018): a Paxos register whose
 * next value is a function of the last one. Ordinary writes of the same key are possible at any time.
 *
 * <p>
 * <b>A round</b> has three steps. Each needs a majority of the replicas:
 * <ol>
 * <li>Prepare. The replicas promise the ballot, and return their last accepted value and their record.
 * <li>Accept. The change is applied to the latest accepted value, merged with the records. The replicas accept the
 * result.
 * <li>Commit. The result is merged into the records, at this node first. Then the client gets its answer. So a later
 * quorum read returns the result.
 * </ol>
 *
 * <p>
 * <b>A cached ballot</b> saves the first step. With each acceptance the replicas also promise the proposer's next
 * ballot. Two rules keep that safe, and they are only sufficient for three replicas. An acceptor refuses a cached
 * ballot if it holds an ordinary write that the proposer has not seen. And this node's own acceptor accepts last, after
 * another one. Alone, it could accept a value that a later round never sees.
 *
 * <p>
 * <b>A round without a majority</b> may still be completed by another proposer that finds its value. So each operation
 * has an id, and its result is stored with the accepted value. Another attempt, at any replica, finds the result there.
 * That value may never have been chosen, so it is accepted again before the client gets the result. A ballot is never
 * used for a second value.
 *
 * <p>
 * <b>Several operations</b> on one key share a round ({@link Batch}). The first one in the queue holds it.
 */
public final class StrongCoordination extends Coordination {
  private static final int CACHING_REPLICAS = 3;
  private static final long FIRST_BACKOFF_MILLIS = 4;
  private static final long LONGEST_BACKOFF_MILLIS = 250;

  private enum Place {
    OUTSIDE,
    WAITING,
    /** The round of the first operation in the queue decides this one, too. */
    JOINED,
    FIRST
  }

  private final Request.Propose asked;
  private final Key key;
  private final Proposer proposer;
  private PreferenceList replicas;
  private int required;
  private boolean maySucceed;
  /** The same before the present round. */
  private boolean mayHaveSucceeded;
  private int attempts;
  private Ballot obstacle = Ballot.NONE;
  /** The last answer of a replica whose disk takes no writes; null if there was none. */
  private StoreAnswer.Failed disk;
  /** How many replicas refused for their disk in this round. */
  private int fullDisks;
  private Place standing = Place.OUTSIDE;
  private long arrival;
  /** When this operation first met a transaction; null if it has met none. */
  private Age age;
  /** Null between attempts. */
  private Round round;
  /** What the change has done in the latest round. */
  private ChangeBatch.Applied done;

  public StrongCoordination(Request.Propose asked, PreferenceList replicas, Proposer proposer, ReplyTarget target) {
    super(target, asked.terms().timeoutMillis());
    this.asked = asked;
    this.key = asked.key();
    this.proposer = proposer;
    this.replicas = replicas;
    this.required = Level.STRONG.required(replicas.owners());
  }

  @Override
  public void start(EventContext context) {
    int live = ReplicaOrder.live(replicas, context);
    if (live < required) {
      context.reply(this, Refusals.writeLevel(Level.STRONG, required, live, replicas.size()));
      context.end(this);
    } else {
      enter(context);
    }
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    int place = replicas.indexOf(replica);
    if (answer instanceof AcceptorAnswer.Abstained) {
      onAbstained(replica, place, context);
    } else if (answer instanceof StoreAnswer.Failed failed && isEndedBy(replica, failed, context)) {
      conclude(maySucceed ? unconfirmed(context) : Refusals.of(failed), context);
      return;
    } else {
      round.onAnswer(place, answer);
    }
    if (answer instanceof StoreAnswer.Held held) {
      allow(held.record().valueBytes(), context);
    }
    advance(context);
    if (round != null && round.isRefused()) {
      context.wakeAfter(this, context.config().speculateAfterMillis());
    }
  }

  /**
   * Whether the failure ends the operation. It does if this node cannot read its own record. It also does if nothing
   * has been accepted yet and too many disks take no promise. This node's own disk is enough for that, because another
   * replica can propose instead.
   */
  private boolean isEndedBy(NodeId replica, StoreAnswer.Failed failed, EventContext context) {
    boolean isOwn = replica.equals(context.self());
    if (failed.isOfDisk()) {
      disk = failed;
      fullDisks++;
    }
    return isOwn && round.own == null || !maySucceed && failed.isOfDisk() && round.phase == Round.Phase.PREPARING
        && (isOwn || ReplicaOrder.live(replicas, context) - fullDisks < required);
  }

  private Outcome unconfirmed(EventContext context) {
    return Refusals.unconfirmed(within(context), disk);
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    if (round.own == null && replica.equals(context.self())) {
      again(context);
      return;
    }
    round.onFailure(replicas.indexOf(replica));
    advance(context);
  }

  /** The next round is held among the new owners. */
  @Override
  public void onMoved(NodeId replica, EventContext context) {
    replicas = context.ring().preferenceList(key.slot(), asked.terms().replicas());
    required = Level.STRONG.required(replicas.owners());
    choosesAgain(context);
    if (round != null) {
      again(context);
    }
  }

  @Override
  public void onWake(EventContext context) {
    if (round == null && standing == Place.FIRST) {
      begin(null, context);
    } else if (round != null && round.hangs(context)) {
      again(context);
    }
  }

  @Override
  public void onTimeout(EventContext context) {
    conclude(maySucceed
        ? unconfirmed(context)
        : standing == Place.FIRST ? unreached(context) : Refusals.contention(within(context)), context);
  }

  /** Such a round promises no next ballot. */
  private boolean acceptsAgain() {
    return asked.change() instanceof Change.AcceptAgain;
  }

  /** @param cached null for a round with its own promises */
  private void begin(Proposer.Cached cached, EventContext context) {
    context.announce(++attempts == 1 ? Event.STRONG : Event.STRONG_AGAIN);
    fullDisks = 0;
    mayHaveSucceeded = maySucceed;
    var usable = replicas.size() == CACHING_REPLICAS && !replicas.isMoving() && !acceptsAgain() && cached != null
        && cached.since() == context.ring().since(key.slot()) ? cached : null;
    var ballot = usable == null ? proposer.newBallot(obstacle, context.now()) : usable.ballot();
    round = new Round(key, ballot, usable, replicas, proposer, context.now());
    context.ask(this, context.self(), new StoreStep.Fetch(key, StoreStep.Fetch.NO_LIMIT));
    if (usable == null) {
      ask(new AcceptorStep.Prepare(key, epoch(context), ballot), true, context);
      advance(context);
    }
  }

  /** Asks the live replicas and counts the others as failed. */
  private void ask(StoreStep step, boolean andSelf, EventContext context) {
    for (int i = 0; i < replicas.size(); i++) {
      var replica = replicas.nodes().get(i);
      if (!context.isLive(replica)) {
        round.onFailure(i);
      } else if (andSelf || !replica.equals(context.self())) {
        ask(replica, step, context);
      }
    }
  }

  private void ask(NodeId replica, StoreStep step, EventContext context) {
    if (step instanceof AcceptorStep.Accept) {
      round.onAskedToAccept();
    }
    context.ask(this, replica, step);
  }

  /** Extends this operation and the client's operation by the time for a value of this size. */
  void allow(long bytes, EventContext context) {
    allowFor(bytes, context.config());
    if (target() instanceof ReplyTarget.Part part) {
      part.whole().onBytes(bytes, context);
    }
  }

  private void onAbstained(NodeId replica, int place, EventContext context) {
    round.onFailure(place);
    if (replica.equals(context.self())) {
      RejoinCoordination.open(key, epoch(context), proposer, context);
    }
  }

  private void advance(EventContext context) {
    switch (round.phase) {
      case PREPARING -> {
        if (round.promised.verdict() == Verdict.IMPOSSIBLE) {
          again(context);
        } else if (round.own != null && (round.isCached() || round.promised.verdict() == Verdict.REACHED)) {
          decide(context);
        }
      }
      case RUNNING -> {
        // Later promises do not change the value that the program has got.
      }
      case ACCEPTING -> advanceAcceptance(context);
      case COMMITTING_HERE, COMMITTING -> advanceCommit(context);
    }
  }

  /** Applies the change, unless an earlier attempt did, and the changes of operations that wait. */
  private void decide(EventContext context) {
    round.gather(context.now().wallMillis());
    if (asked.change() instanceof LockChange step) {
      decide(step, context);
      return;
    }
    boolean isDone = round.results.find(asked.id()).isPresent();
    if (!isDone && (round.results.isOver(asked.id()) || round.results.size() >= Round.MAX_RESULTS)) {
      // An earlier round may have been accepted by a replica that did not promise now.
      boolean mayBeDone = maySucceed || round.results.isOver(asked.id());
      conclude(mayBeDone ? unconfirmed(context) : Refusals.contention(within(context)), context);
      return;
    }
    if (!isDone && round.lock().isPresent()) {
      var lock = round.lock().get();
      round = null;
      stepAside(lock, context);
      return;
    }
    var changes = round.batch.gather(this, round, context);
    if (changes.hasPrograms()) {
      round.phase = Round.Phase.RUNNING;
      context.run(this, attempts, changes);
    } else {
      onApplied(changes.apply(), context);
    }
  }

  @Override
  public List<Bytes> repeatedPrograms() {
    return round.batch.repeatedPrograms();
  }

  /** The result of an earlier round belongs to a value that may have changed. */
  @Override
  public void onRun(int attempt, List<ChangeBatch.Applied> applied, EventContext context) {
    if (round != null && round.phase == Round.Phase.RUNNING && attempt == attempts) {
      onApplied(applied, context);
    }
  }

  private void onApplied(List<ChangeBatch.Applied> applied, EventContext context) {
    round.batch.onApplied(applied, round, context);
    acceptUnlessStable(context);
  }

  private void decide(LockChange step, EventContext context) {
    boolean mayBeDone = maySucceed || asked.isAgain();
    done = round.change(step, context);
    maySucceed |= round.hasChange();
    if (step instanceof LockChange.Lock && round.results.size() >= Round.MAX_RESULTS) {
      conclude(Refusals.contention(within(context)), context);
    } else if (done.result() instanceof LockResult.Blocked) {
      succeed(context);
    } else if (mayBeDone && step instanceof LockChange.Conclude conclude
        && done.result() instanceof LockResult.Aborted && !conclude.isAbsentFrom(round.current)) {
      conclude(new Outcome.Uncertain("another operation has ended the transaction; it may be applied"), context);
    } else {
      acceptUnlessStable(context);
    }
  }

  private void acceptUnlessStable(EventContext context) {
    if (!acceptsAgain() && !replicas.isMoving() && round.isStable(context.now().wallMillis())) {
      succeed(context);
    } else {
      accept(context);
    }
  }

  private void accept(EventContext context) {
    round.phase = Round.Phase.ACCEPTING;
    allow(round.value.valueBytes(), context);
    round.batch.allow(round.value.valueBytes(), context);
    round.next = acceptsAgain() || replicas.isMoving() ? Ballot.NONE : proposer.newBallot(round.ballot, context.now());
    proposer.watch().onAccept(key, asked.terms().replicas(), round.results.locks(), context);
    ask(acceptance(context), !round.isCached(), context);
    advanceAcceptance(context);
  }

  private AcceptorStep acceptance(EventContext context) {
    return new AcceptorStep.Accept(key, epoch(context), round.ballot, round.value, round.results, round.next,
        round.isCached());
  }

  private void advanceAcceptance(EventContext context) {
    boolean here = round.accepted.hasSucceeded(replicas.indexOf(context.self()));
    if (round.accepted.verdict() == Verdict.IMPOSSIBLE || round.isCached() && round.accepted.hasFailed(self(context))) {
      again(context);
    } else if (round.isCached() && !here && !round.ownAsked) {
      if (round.accepted.nodes() > 0) {
        round.ownAsked = true;
        ask(context.self(), acceptance(context), context);
      }
    } else if (round.accepted.verdict() == Verdict.REACHED && (here || !round.isCached())) {
      proposer.watch().onAccepted(key, round.results.locks());
      if (asked.change() instanceof LockChange.Lock) {
        // The next step of the transaction at this key commits what the key holds now.
        finish(context);
        return;
      }
      round.phase = Round.Phase.COMMITTING_HERE;
      context.dropCalls(this);
      context.ask(this, context.self(), new StoreStep.Merge(key, round.value));
    }
  }

  private int self(EventContext context) {
    return replicas.indexOf(context.self());
  }

  private void advanceCommit(EventContext context) {
    if (round.committed.verdict() == Verdict.IMPOSSIBLE || round.committed.hasFailed(self(context))) {
      again(context);
      return;
    }
    if (round.phase == Round.Phase.COMMITTING_HERE && round.committed.hasSucceeded(self(context))) {
      round.phase = Round.Phase.COMMITTING;
      ask(new StoreStep.Merge(key, round.value), false, context);
    }
    if (round.committed.verdict() == Verdict.REACHED) {
      finish(context);
    } else if (round.committed.verdict() == Verdict.IMPOSSIBLE) {
      again(context);
    }
  }

  private void finish(EventContext context) {
    proposer.keep(key, new Proposer.Cached(round.next, round.value, round.results, context.ring().since(key.slot())));
    succeed(context);
  }

  private void succeed(EventContext context) {
    round.batch.answer(round, context);
    conclude(outcome(round), context);
  }

  /** A read returns the new value, as if it had come last. */
  private Outcome outcome(Round decided) {
    return asked.change() instanceof Change.Look
        ? new Outcome.Found(decided.value, decided.committed.required(), 0)
        : new Outcome.Changed(done.result(), done.record().version(), decided.committed.required());
  }

  /**
   * Starts another round with a new ballot. The proposer that was in conflict gets some time first. After a stale
   * cached ballot there is no conflict, so the next round starts at once.
   */
  private void again(EventContext context) {
    boolean atOnce = round.isCached();
    maySucceed = round.isRefusedByAll() ? mayHaveSucceeded : maySucceed;
    obstacle = Ballot.max(obstacle, round.obstacle);
    round.batch.putBack();
    round = null;
    context.dropCalls(this);
    if (atOnce) {
      begin(null, context);
      return;
    }
    long most = Math.min(LONGEST_BACKOFF_MILLIS, FIRST_BACKOFF_MILLIS << Math.min(attempts, 10));
    context.wakeAfter(this, proposer.jitter(most));
  }

  private void conclude(Outcome outcome, EventContext context) {
    context.reply(this, outcome);
    context.end(this);
    leave(context);
  }

  private Outcome unreached(EventContext context) {
    return obstacle.isNone()
        ? Refusals.strongUnanswered(asked.change() instanceof Change.Look ? Reason.READ_LEVEL : Reason.WRITE_LEVEL,
            required, replicas.size(), within(context))
        : Refusals.contention(within(context));
  }

  /** The set of acceptors. */
  private Epoch epoch(EventContext context) {
    return new Epoch(context.ring().cluster(), asked.terms().replicas());
  }

  Request.Propose asked() {
    return asked;
  }

  /** Whether this operation is not waiting: a round decides it now or soon. */
  boolean isInRound() {
    return standing == Place.FIRST || standing == Place.JOINED;
  }

  long arrival() {
    return arrival;
  }

  boolean hasEnded() {
    return standing == Place.OUTSIDE;
  }

  /**
   * Whether this operation's round may decide the other one. Steps of transactions change locks, which others must see.
   */
  boolean accepts(StrongCoordination other) {
    return !acceptsAgain() && !other.acceptsAgain() && !(other.asked.change() instanceof LockChange)
        && other.asked.terms().replicas() == asked.terms().replicas();
  }

  /**
   * The change is part of a round. False if this operation holds that round.
   *
   * @param hasEffect whether the round changes anything for this operation
   */
  boolean join(ChangeBatch.Applied applied, boolean hasEffect, EventContext context) {
    done = applied;
    maySucceed |= hasEffect;
    if (standing == Place.FIRST) {
      return false;
    }
    proposer.giveUp(key, this);
    standing = Place.JOINED;
    if (++attempts == 1) {
      context.announce(Event.STRONG);
    }
    return true;
  }

  /** The round of the first operation has succeeded. */
  void onDecided(Round decided, EventContext context) {
    if (standing == Place.JOINED) {
      context.announce(Event.STRONG_JOINED);
      conclude(outcome(decided), context);
    }
  }

  /** The round of the first operation has failed. False if this operation has timed out meanwhile. */
  boolean waitsAgain() {
    boolean isOpen = standing == Place.JOINED;
    standing = isOpen ? Place.WAITING : standing;
    return isOpen;
  }

  private void enter(EventContext context) {
    arrival = proposer.nextArrival();
    if (proposer.enter(key, this)) {
      onFirst(context);
    } else {
      standing = Place.WAITING;
    }
  }

  /** All earlier operations in the queue have ended. */
  private void onFirst(EventContext context) {
    standing = Place.FIRST;
    begin(proposer.take(key), context);
  }

  /** Leaves the queue, whether this operation was first or waiting. */
  private void leave(EventContext context) {
    var left = standing;
    standing = Place.OUTSIDE;
    switch (left) {
      case OUTSIDE, JOINED -> {
      }
      case WAITING -> proposer.giveUp(key, this);
      case FIRST -> {
        if (round != null) {
          round.batch.putBack();
        }
        var next = proposer.leave(key);
        if (next != null) {
          next.onFirst(context);
        }
      }
    }
  }

  /**
   * Another transaction holds the key. It is finished first, if necessary by this node. Then this operation starts
   * again.
   */
  private void stepAside(KeyLock lock, EventContext context) {
    context.dropCalls(this);
    leave(context);
    age = age == null ? proposer.newAge(context.now()) : age;
    context.open(new SettleCoordination(new Register(key, asked.terms().replicas()), lock, false, age,
        asked.terms().timeoutMillis(), proposer, new ReplyTarget.Part(this)));
  }

  /** The other transaction has ended, or the attempt to finish it has timed out. */
  @Override
  public void onPart(Outcome outcome, EventContext context) {
    enter(context);
  }
}
