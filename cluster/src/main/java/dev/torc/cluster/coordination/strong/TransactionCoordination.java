package dev.torc.cluster.coordination.strong;

import dev.torc.cluster.change.Age;
import dev.torc.cluster.change.Change;
import dev.torc.cluster.change.KeptResult;
import dev.torc.cluster.change.KeyLock;
import dev.torc.cluster.change.LockChange;
import dev.torc.cluster.change.LockResult;
import dev.torc.cluster.change.OperationId;
import dev.torc.cluster.change.Register;
import dev.torc.cluster.change.TransactionChange;
import dev.torc.cluster.change.TransactionId;
import dev.torc.cluster.coordination.operation.Coordination;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.Refusals;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.ProgramResult;
import dev.torc.cluster.message.ReadBound;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.message.Terms;
import dev.torc.cluster.ring.Key;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.version.Sibling;
import dev.torc.cluster.version.VersionVector;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * A strong operation on several keys, coordinated by a replica of the first one, the primary. It is a two-phase commit
 * in which each step is a strong operation on one key. So no step is lost if this node dies.
 * <ol>
 * <li>Lock the primary key, then the others. While all are locked, their values are one state.
 * <li>Compute what the transaction makes of them.
 * <li>Commit at the primary key. This step decides: from then on the transaction has happened. It fails if another node
 * has aborted the transaction. A transaction without writes needs the step too, because it proves that the locks were
 * held all the time.
 * <li>Write to the other keys, and answer the client.
 * </ol>
 *
 * <p>
 * <b>Two transactions</b> can need the same key. The older one continues. It aborts the younger one, unless that has
 * been committed already. The younger one releases its locks, waits for the end of the older one, and starts again
 * under a new id. So no transaction waits for another while it holds a lock, and the oldest one always ends. The old id
 * is not used again, because another node may have aborted it.
 *
 * <p>
 * <b>Transactions of this node</b> that use the same key take turns ({@link TransactionLines}). One attempt also
 * decides programs that wait for it: it locks their keys, too, and runs them one after the other. So many clients that
 * use the same keys wait for a few attempts, not for one another.
 *
 * <p>
 * <b>If this node dies</b> after the decision, the next operation on one of the keys finishes the transaction
 * ({@link SettleCoordination}). The result is stored with the decision, at the first key of the operation. So the next
 * attempt, at this node or another one, finds it there. Before it looks, it ends the earlier attempt.
 */
public final class TransactionCoordination extends Coordination implements TransactionLines.Member {
  private static final long FIRST_BACKOFF_MILLIS = 8;
  private static final long LONGEST_BACKOFF_MILLIS = 128;
  private static final int MOST_KEYS = 10_000;
  /** How many transactions, with how many keys, one attempt decides together. */
  private static final int MOST_TOGETHER = 128;
  private static final int MOST_KEYS_TOGETHER = 100;
  /** From this run on, an attempt that always needs more becomes smaller. */
  private static final int MANY_RUNS = 4;

  private enum Phase {
    /** Another transaction of this node uses one of the keys. */
    IN_LINE,
    /** Another transaction has locked the keys and decides this one, too. */
    JOINED,
    LOCKING,
    /** Parts of collections are read that the program needs. */
    READING,
    /** Younger transactions that hold a key are being aborted, or finished. */
    CLEARING,
    /** The shell runs the program of the transaction. */
    RUNNING,
    DECIDING,
    /** The transaction is committed or has no writes. The other keys get their values and are unlocked. */
    SETTLING,
    /** The transaction is not committed. Its locks are released. */
    RELEASING,
    /** An older transaction holds a key. */
    WAITING,
    RESTING
  }

  private final Request.StrongAll asked;
  private final Proposer proposer;
  /** The place in the lines of this node. */
  private Age age;
  /** The same for other nodes. It decides which of two transactions continues. */
  private Age rank;
  private TransactionId transaction;
  /** An earlier attempt that may have been decided; null if there is none. */
  private TransactionId doubtful;
  /** Whether that attempt may have written for this operation. */
  private boolean mayHaveWritten;
  private Phase phase;
  private int outstanding;
  private int attempts;
  private long giveUpSteadyMillis;
  /** The answer if this attempt is not to be committed: a refusal, or the result of an earlier attempt. */
  private Optional<Outcome> early = Optional.empty();
  private boolean hasFailed;
  private TransactionParts parts;
  /** The transactions that this attempt also decides. */
  private List<TransactionCoordination> others = List.of();
  /** Whether the attempt has locked keys of others. */
  private boolean isShared;
  /** Whether the next attempts decide no others, because an attempt with others has failed. */
  private boolean isAlone;
  /** What the program has done; null if it has not run, or must run again. */
  private ProgramResult.Done done;
  /** What this attempt writes; null before its programs have run. */
  private Decision decision;
  private Outcome.Changed answer;
  /** Tells the results of several runs apart. */
  private int runs;
  private int runsOfAttempt;
  private boolean isInLine;
  /** Whether this one is the first in all its lines. */
  private boolean leads;
  private boolean isStarting;
  private boolean isWaitingForElements;
  private boolean hasEnded;

  public TransactionCoordination(Request.StrongAll asked, Proposer proposer, ReplyTarget target) {
    super(target, asked.terms().timeoutMillis());
    this.asked = asked;
    this.proposer = proposer;
    this.parts = new TransactionParts(asked.registers());
  }

  @Override
  public void start(EventContext context) {
    giveUpSteadyMillis = context.now().steadyMillis() + timeoutMillis(context.config());
    age = proposer.newAge(context.now());
    rank = isAgain() ? age.handedOn() : age;
    if (context.format() < Change.Run.FORMAT) {
      begin(context);
      return;
    }
    phase = Phase.IN_LINE;
    isInLine = true;
    leads = proposer.transactions().enter(this);
    if (leads) {
      lead(context);
    }
  }

  /** Whether another replica has begun the operation and may still decide it. */
  private boolean isAgain() {
    return asked.attempt().filter(Request.Attempt::isAgain).isPresent();
  }

  /** Whether it no longer waits for other transactions of this node. */
  boolean hasBegun() {
    return phase != Phase.IN_LINE && phase != Phase.JOINED;
  }

  @Override
  public List<Key> keys() {
    return asked.registers().stream().map(Register::key).toList();
  }

  @Override
  public Age age() {
    return age;
  }

  /** All earlier transactions that use one of the keys have ended. */
  private void lead(EventContext context) {
    isStarting = true;
    begin(context);
    isStarting = false;
  }

  /** Ends this transaction. Those that waited for it begin. If this one failed at once, they begin later. */
  private void end(EventContext context) {
    hasEnded = true;
    context.end(this);
    if (!isInLine) {
      return;
    }
    for (var next : proposer.transactions().leave(this)) {
      next.leads = true;
      if (next.phase == Phase.IN_LINE && isStarting) {
        context.wakeAfter(next, 0);
      } else if (next.phase == Phase.IN_LINE) {
        next.lead(context);
      }
    }
  }

  private void begin(EventContext context) {
    attempts++;
    transaction = proposer.newTransaction();
    hasFailed = false;
    runsOfAttempt = 0;
    parts = isShared ? new TransactionParts(asked.registers()) : parts.anew();
    isShared = false;
    if (leads && !isAlone && asked.transaction() instanceof TransactionChange.Run) {
      others = proposer.transactions().behind(this, MOST_TOGETHER - 1,
          other -> other.asked.transaction() instanceof TransactionChange.Run
              && parts.join(other.asked.registers(), MOST_KEYS_TOGETHER));
      others.forEach(other -> other.phase = Phase.JOINED);
      isShared = !others.isEmpty();
    }
    lock(context);
  }

  /**
   * Locks the primary, then the other keys together. The locks last for half of the remaining time. So another
   * operation that waits for a dead coordinator has time left.
   */
  private void lock(EventContext context) {
    phase = Phase.LOCKING;
    if (parts.areElementsTooLarge()) {
      onRefused(new Outcome.Refused(Outcome.Reason.TOO_LARGE, "the elements of a transaction or a script may have "
          + TransactionParts.MOST_ELEMENT_BYTES + " bytes together"));
      release(context);
      return;
    }
    var missing = parts.nextToLock();
    if (missing.isEmpty()) {
      onHeld(context);
      return;
    }
    outstanding = missing.size();
    long deadline = context.now().wallMillis() + millisLeft(context) / 2;
    for (int place : missing) {
      parts.get(place).isTaken = true;
      parts.get(place).blocker = null;
      var operations = operationsAt(parts.get(place).key()).flatMap(it -> it.asked.attempt().stream())
          .map(Request.Attempt::id).toList();
      propose(place, new LockChange.Lock(transaction, rank, parts.primary().register, deadline, operations), context);
    }
  }

  /** The transactions of this attempt that have this key as their first one. */
  private Stream<TransactionCoordination> operationsAt(Key key) {
    return Stream.concat(Stream.of(this), others.stream()).filter(it -> it.asked.key().equals(key));
  }

  /**
   * What the key keeps of this attempt. An operation that has changed nothing can be repeated, so it leaves nothing.
   */
  private List<KeptResult> resultsAt(Key key) {
    return operationsAt(key).filter(it -> it.done.writes() || it.isAgain()).flatMap(it -> it.asked.attempt().stream()
        .map(attempt -> new KeptResult(attempt.id(), attempt.lowestOpen(), it.done.result()))).toList();
  }

  @Override
  public void onPart(int number, Outcome outcome, EventContext context) {
    switch (phase) {
      case LOCKING -> {
        onLocked(parts.get(number), outcome);
        if (--outstanding == 0) {
          onAllLocked(context);
        }
      }
      case READING -> {
        onRead(number, outcome);
        if (--outstanding == 0) {
          goOn(context);
        }
      }
      case CLEARING -> {
        hasFailed |= !(outcome instanceof Outcome.Changed);
        if (--outstanding == 0) {
          goOn(context);
        }
      }
      case DECIDING -> onDecided(outcome, context);
      case SETTLING -> {
        parts.get(number).isTaken &= !(outcome instanceof Outcome.Changed) && leavesSomething();
        if (--outstanding == 0) {
          onSettled(context);
        }
      }
      case RELEASING -> {
        if (--outstanding == 0) {
          onReleased(context);
        }
      }
      case WAITING -> rest(context);
      case IN_LINE, JOINED, RUNNING, RESTING -> {
      }
    }
  }

  private void onLocked(TransactionParts.Part part, Outcome outcome) {
    switch (outcome) {
      case Outcome.Changed changed when changed.result() instanceof LockResult.Locked locked -> part.locked = locked;
      case Outcome.Changed changed when changed.result() instanceof LockResult.Blocked blocked -> {
        part.blocker = blocked.by();
        part.isTaken = false;
      }
      case Outcome.Refused refused -> onRefused(refused);
      default -> hasFailed = true;
    }
  }

  /** The reason may be a key of another transaction. Then this one tries again without that. */
  private void onRefused(Outcome refused) {
    hasFailed = true;
    early = others.isEmpty() ? Optional.of(refused) : Optional.empty();
  }

  private void onAllLocked(EventContext context) {
    var blocked = parts.placesOf(part -> part.blocker != null);
    if (hasFailed || blocked.stream().anyMatch(place -> !mayEnd(parts.get(place).blocker))) {
      release(context);
    } else if (blocked.isEmpty()) {
      lock(context);
    } else {
      phase = Phase.CLEARING;
      outstanding = blocked.size();
      blocked.forEach(place -> finish(parts.get(place).blocker, place, context));
    }
  }

  private boolean mayEnd(KeyLock blocker) {
    return blocker.isOf(doubtful) || rank.isOlderThan(blocker.age());
  }

  private void goOn(EventContext context) {
    if (hasFailed) {
      release(context);
    } else {
      lock(context);
    }
  }

  /** Ends the transaction that has locked this key. */
  private void finish(KeyLock blocker, int place, EventContext context) {
    context.open(new SettleCoordination(parts.get(place).register, blocker, false,
        blocker.isOf(doubtful) ? Age.OLDEST : rank, millisLeft(context), proposer, new ReplyTarget.Part(this, place)));
  }

  /** All keys are locked. No earlier attempt can be decided any more, and all that they have written is there. */
  private void onHeld(EventContext context) {
    for (var part : parts.earlier()) {
      for (var earlier : part.locked.earlier()) {
        operationsAt(part.key()).filter(it -> it.isAttempt(earlier.id())).toList()
            .forEach(it -> it.onEarlier(earlier, part.locked.held().version(), context));
      }
    }
    mayHaveWritten = false;
    if (early.isPresent()) {
      release(context);
    } else {
      read(context);
    }
  }

  private boolean isAttempt(OperationId id) {
    return asked.attempt().filter(attempt -> attempt.id().equals(id)).isPresent();
  }

  /** If the operation shares the attempt of another one, it ends at once. Otherwise it first releases its locks. */
  private void onEarlier(KeptResult.Earlier earlier, VersionVector version, EventContext context) {
    var outcome = switch (earlier) {
      case KeptResult.Earlier.Found found -> new Outcome.Changed(found.result(), version, 0);
      case KeptResult.Earlier.Over over -> unconfirmed(context);
    };
    if (phase == Phase.JOINED) {
      conclude(outcome, context);
    } else {
      early = Optional.of(outcome);
    }
  }

  /**
   * Reads the parts of collections that the programs need. No other transaction changes them, because it would lock
   * their keys, too.
   */
  private void read(EventContext context) {
    var missing = parts.unread();
    if (missing.isEmpty()) {
      run(context);
      return;
    }
    phase = Phase.READING;
    outstanding = missing.size();
    for (int place : missing) {
      var part = parts.reading(place);
      var terms = new Terms(Level.QUORUM, parts.replicas(part.key()), millisLeft(context));
      context.open(new Request.Read(part.key(), terms, ReadBound.UNDER_LOCK, part.selected()),
          new ReplyTarget.Part(this, place));
    }
  }

  private void onRead(int place, Outcome outcome) {
    if (outcome instanceof Outcome.Found found) {
      parts.onRead(place, found);
    } else {
      hasFailed = true;
    }
  }

  /** Those that have timed out meanwhile got their answer, and must not happen any more. */
  private void run(EventContext context) {
    others = others.stream().filter(other -> !other.hasEnded).toList();
    phase = Phase.RUNNING;
    runs++;
    runsOfAttempt++;
    if (asked.transaction() instanceof TransactionChange.Run program) {
      var programs = new ArrayList<>(List.of(program.program()));
      others.forEach(other -> programs.add(((TransactionChange.Run) other.asked.transaction()).program()));
      context.runOnKeys(this, runs, programs, parts.input());
    } else {
      long wallMillis = context.now().wallMillis();
      var applied = asked.transaction().apply(parts.locked().stream()
          .map(locked -> locked.held().latestLive(wallMillis).map(Sibling::content)).toList());
      take(new ProgramResult.Ran(applied.contents(),
          List.of(new ProgramResult.Done(applied.result(), applied.writes()))), context);
    }
  }

  @Override
  public List<Bytes> repeatedPrograms() {
    return Stream.concat(Stream.of(this), others.stream()).filter(TransactionCoordination::isAgain)
        .map(it -> ((TransactionChange.Run) it.asked.transaction()).program()).toList();
  }

  /** The result of an earlier attempt belongs to values that may have changed. */
  @Override
  public void onRunOnKeys(int run, ProgramResult result, EventContext context) {
    if (phase != Phase.RUNNING || run != runs) {
      return;
    }
    if (others.stream().anyMatch(other -> other.hasEnded)) {
      run(context);
      return;
    }
    switch (result) {
      case ProgramResult.Ran ran -> take(ran, context);
      case ProgramResult.Lacks lacks -> getMore(lacks, context);
    }
  }

  /** The programs run again with more keys and more of the collections. The locks stay. */
  private void getMore(ProgramResult.Lacks lacks, EventContext context) {
    if (runsOfAttempt >= MANY_RUNS) {
      keepOthers(others.size() / 2, context);
    }
    parts.add(lacks);
    if (parts.size() > MOST_KEYS) {
      onRefused(Refusals.tooManyElements(MOST_KEYS));
      release(context);
    } else {
      lock(context);
    }
  }

  private void keepOthers(int count, EventContext context) {
    waitAgain(others.subList(count, others.size()), context);
    others = others.subList(0, count);
  }

  private static void waitAgain(List<TransactionCoordination> transactions, EventContext context) {
    for (var transaction : transactions) {
      transaction.phase = Phase.IN_LINE;
      transaction.done = null;
      if (transaction.leads && !transaction.hasEnded) {
        context.wakeAfter(transaction, 0);
      }
    }
  }

  private void take(ProgramResult.Ran ran, EventContext context) {
    keepOthers(ran.done().size() - 1, context);
    done = ran.done().getFirst();
    for (int i = 0; i < others.size(); i++) {
      others.get(i).done = ran.done().get(i + 1);
    }
    var made = Decision.of(transaction, parts, ran.contents(), this::resultsAt, context.now().wallMillis());
    if (made.isEmpty()) {
      release(context);
      return;
    }
    decision = made.get();
    phase = Phase.DECIDING;
    propose(0, decision.conclude(), context);
  }

  /** Whether the keys must keep something of this attempt. */
  private boolean leavesSomething() {
    return decision.writes() || isAgain() || others.stream().anyMatch(TransactionCoordination::isAgain);
  }

  /** The decision is known, or will not be known. */
  private void conclude(Outcome outcome, EventContext context) {
    if (!hasEnded) {
      context.reply(this, outcome);
      end(context);
    }
  }

  /** Nobody knows whether the decision was made. The next attempt of each operation ends this one and finds out. */
  private void leaveInDoubt(EventContext context) {
    Stream.concat(Stream.of(this), others.stream()).forEach(it -> {
      it.doubtful = transaction;
      it.mayHaveWritten |= it.done.writes();
    });
    isAlone = true;
    // Only an abort at the primary may release the locks of this attempt.
    parts = parts.anew();
    keepOthers(0, context);
  }

  private void onDecided(Outcome outcome, EventContext context) {
    if (outcome instanceof Outcome.Changed changed && changed.result() instanceof LockResult.Committed) {
      answer = new Outcome.Changed(done.result(), changed.version(), changed.replicas());
      parts.primary().isTaken = decision.writesElements();
      settle(context);
    } else if (outcome instanceof Outcome.Uncertain && decision.writes()) {
      leaveInDoubt(context);
      if (asked.attempt().isPresent()) {
        rest(context);
      } else {
        conclude(outcome, context);
      }
    } else {
      if (outcome instanceof Outcome.Refused) {
        onRefused(outcome);
      }
      release(context);
    }
  }

  /**
   * Elements are written before the keys of their collections. So a reader that finds such a key without a lock finds
   * all elements as well.
   */
  private void settle(EventContext context) {
    phase = Phase.SETTLING;
    var elements = parts.placesOf(part -> part.isTaken && part.isElement());
    var next = elements.isEmpty() ? parts.placesOf(part -> part.isTaken) : elements;
    isWaitingForElements = !elements.isEmpty();
    if (!next.isEmpty()) {
      giveBack(next, decision::settle, context);
    } else {
      onSettled(context);
    }
  }

  private void onSettled(EventContext context) {
    if (isWaitingForElements && !parts.any(part -> part.isTaken && part.isElement())) {
      settle(context);
      return;
    }
    if (parts.any(part -> part.isTaken)) {
      context.wakeAfter(this, proposer.jitter(FIRST_BACKOFF_MILLIS));
      return;
    }
    for (var other : others) {
      other.conclude(new Outcome.Changed(other.done.result(), answer.version(), answer.replicas()), context);
    }
    conclude(answer, context);
    if (decision.writes()) {
      SettleCoordination.propose(parts.primary().register, new LockChange.Forget(transaction),
          asked.terms().timeoutMillis(), new ReplyTarget.None(), context);
    }
  }

  private void release(EventContext context) {
    isAlone |= hasFailed;
    keepOthers(0, context);
    done = null;
    phase = Phase.RELEASING;
    var taken = parts.placesOf(part -> part.isTaken);
    if (!taken.isEmpty()) {
      giveBack(taken, place -> LockChange.Settle.release(transaction), context);
    } else {
      onReleased(context);
    }
  }

  private void giveBack(List<Integer> taken, IntFunction<LockChange> step, EventContext context) {
    outstanding = taken.size();
    taken.forEach(place -> propose(place, step.apply(place), context));
  }

  private void onReleased(EventContext context) {
    if (early.isPresent()) {
      conclude(mayHaveWritten ? unconfirmed(context) : early.get(), context);
      return;
    }
    var oldest = parts.placesOf(part -> part.blocker != null).stream()
        .min(Comparator.comparing(place -> parts.get(place).blocker.age()));
    if (oldest.isPresent()) {
      phase = Phase.WAITING;
      finish(parts.get(oldest.get()).blocker, oldest.get(), context);
    } else {
      rest(context);
    }
  }

  private void rest(EventContext context) {
    phase = Phase.RESTING;
    long most = Math.min(LONGEST_BACKOFF_MILLIS, FIRST_BACKOFF_MILLIS << Math.min(attempts, 10));
    context.wakeAfter(this, proposer.jitter(most));
  }

  @Override
  public void onWake(EventContext context) {
    switch (phase) {
      case RESTING -> begin(context);
      case SETTLING -> settle(context);
      case IN_LINE -> {
        if (leads) {
          lead(context);
        }
      }
      case JOINED, LOCKING, READING, CLEARING, RUNNING, DECIDING, RELEASING, WAITING -> {
      }
    }
  }

  @Override
  public void onTimeout(EventContext context) {
    if (phase == Phase.IN_LINE || phase == Phase.JOINED) {
      conclude(undone(context), context);
      return;
    }
    if ((phase == Phase.DECIDING || phase == Phase.SETTLING) && decision.writes()) {
      leaveInDoubt(context);
      conclude(unconfirmed(context), context);
      return;
    }
    var taken = parts.placesOf(part -> part.isTaken);
    keepOthers(0, context);
    conclude(undone(context), context);
    taken.forEach(place -> SettleCoordination.propose(parts.get(place).register,
        LockChange.Settle.release(transaction), asked.terms().timeoutMillis(), new ReplyTarget.None(), context));
  }

  /** If this attempt has found the result of an earlier one, that stays the answer. */
  private Outcome undone(EventContext context) {
    if (early.isPresent() && !(early.get() instanceof Outcome.Refused)) {
      return early.get();
    }
    return mayHaveWritten || done != null && done.writes()
        ? unconfirmed(context)
        : Refusals.contention(within(context));
  }

  private Outcome unconfirmed(EventContext context) {
    return new Outcome.Uncertain("not all keys were confirmed" + within(context) + ", the operation may be applied");
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {}

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {}

  private void propose(int place, LockChange change, EventContext context) {
    SettleCoordination.propose(parts.get(place).register, change, millisLeft(context),
        new ReplyTarget.Part(this, place), context);
  }

  private long millisLeft(EventContext context) {
    return Math.max(1, giveUpSteadyMillis - context.now().steadyMillis());
  }
}
