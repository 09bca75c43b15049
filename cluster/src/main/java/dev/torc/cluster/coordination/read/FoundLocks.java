package dev.torc.cluster.coordination.read;

import dev.torc.cluster.change.KeyLock;
import dev.torc.cluster.change.LockResult;
import dev.torc.cluster.change.Register;
import dev.torc.cluster.coordination.operation.Coordination;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.ring.PreferenceList;
import dev.torc.cluster.storage.Unsettled;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.protocol.command.Level;
import java.util.List;
import java.util.stream.Stream;

/**
 * The locks of transactions that the replicas of a key have reported to an ordinary read. Each lock was accepted by a
 * majority. So a read that asks a majority finds the lock or the write of every transaction that had happened before
 * the read began.
 *
 * <ol>
 * <li>The read asks whether the transactions still hold their primary keys. It does not wait for those that do: no
 * client has seen a part of them.
 * <li>The others have ended, and their coordinators are writing to their keys. The read asks the replicas again, with
 * pauses, until the answer contains the write, or no replica reports the lock any more.
 * <li>If a lock stays, its coordinator may have died. Then the read has the transaction finished.
 * </ol>
 *
 * <p>
 * Locks that are first reported later do not matter. Those transactions were decided after the read began. This does
 * not hold if fallbacks completed the first answers, because they report no locks. Then the answer has no known age.
 */
final class FoundLocks {
  private static final int IGNORES_LOCKS = 0;
  private static final int FIRST = 1;
  private static final int FINISHES = 5;
  private static final long PAUSE_MILLIS = 5;

  enum Next {
    WAIT,
    ANSWER,
    READ_AGAIN,
    /** It is unknown whether the answer lacks a write. */
    FAIL
  }

  private final Request.Read read;
  /** How often the replicas have been asked, with this time. */
  private final int round;
  private final int answeredBefore;
  /** Whether fewer than a majority of the replicas have answered in the first round. */
  private final boolean mayLackLocks;
  /** The locks of transactions that have ended before this round. */
  private final List<KeyLock> ended;
  private List<KeyLock> found = List.of();
  /** Those of the found locks whose transactions do not hold their primary keys any more. */
  private List<KeyLock> released = List.of();
  private int outstanding;
  private boolean isChecking;
  private boolean isChecked;
  private boolean hasFailed;

  private FoundLocks(Request.Read read, int round, int answeredBefore, boolean mayLackLocks, List<KeyLock> ended) {
    this.mayLackLocks = mayLackLocks;
    this.answeredBefore = answeredBefore;
    this.read = read;
    this.round = round;
    this.ended = ended;
  }

  /** A read at a level without a majority may see a part of a transaction. */
  static FoundLocks of(Request.Read read, PreferenceList replicas, EventContext context) {
    boolean isMajority = !read.level().isLocal()
        && read.level().required(replicas.owners()) >= Level.QUORUM.required(replicas.owners());
    boolean mayMatter = isMajority && !read.bound().isUnderLock() && context.format() > Unsettled.FORMAT;
    return new FoundLocks(read, mayMatter ? FIRST : IGNORES_LOCKS, 0, false, List.of());
  }

  /**
   * For the read that begins again after so many answers.
   *
   * @param isMajority whether a majority of the replicas is among them
   */
  FoundLocks next(int answered, boolean isMajority) {
    boolean mayLack = mayLackLocks || round == FIRST && !isMajority;
    return round == FINISHES
        ? new FoundLocks(read, IGNORES_LOCKS, answered, mayLack, List.of())
        : new FoundLocks(read, round + 1, answered, mayLack, round == FIRST ? released : ended);
  }

  /** For the same round at other replicas. */
  FoundLocks same(int answered) {
    return new FoundLocks(read, round, answered, mayLackLocks, ended);
  }

  /** Whether replicas are to report locks. */
  boolean matter() {
    return round != IGNORES_LOCKS;
  }

  void add(Unsettled reported) {
    if (!isChecking) {
      found = Stream.concat(found.stream(), reported.locks().stream())
          .filter(lock -> round == FIRST || ended.contains(lock)).distinct().toList();
    }
  }

  /** Whether the read waits for {@link Coordination#onPart} or {@link Coordination#onWake}. */
  boolean isChecking() {
    return isChecking;
  }

  /** Whether the replicas are to be asked again at the next {@link Coordination#onWake}. */
  boolean isPause() {
    return isChecking && round > FIRST && round < FINISHES;
  }

  /**
   * A majority has answered. Returns whether the read may answer, too.
   *
   * @param millis how long a check may take
   */
  boolean allow(StoredRecord merged, long millis, Coordination reader, EventContext context) {
    if (isChecked || found.isEmpty()) {
      return true;
    }
    found = found.stream().filter(lock -> !merged.version().covers(lock.dot().orElseThrow())).toList();
    if (found.isEmpty()) {
      return true;
    }
    isChecking = true;
    if (isPause()) {
      context.wakeAfter(reader, PAUSE_MILLIS << round);
      return false;
    }
    outstanding = found.size();
    var register = new Register(read.key(), read.terms().replicas());
    for (int i = 0; i < found.size(); i++) {
      context.open(round == FIRST
          ? new Request.AskLock(found.get(i), Math.max(1, millis))
          : new Request.Settle(register, found.get(i), Math.max(1, millis)), new ReplyTarget.Part(reader, i));
    }
    return false;
  }

  /** @param place of the lock that has been checked */
  Next onChecked(int place, Outcome outcome) {
    var result = outcome instanceof Outcome.Changed changed ? changed.result() : null;
    if (!(result instanceof LockResult.Pending)) {
      released = Stream.concat(released.stream(), Stream.of(found.get(place))).toList();
      hasFailed |= round == FINISHES && !(result instanceof LockResult.Settled);
    }
    if (--outstanding > 0) {
      return Next.WAIT;
    }
    isChecking = false;
    isChecked = true;
    return hasFailed ? Next.FAIL : released.isEmpty() ? Next.ANSWER : Next.READ_AGAIN;
  }

  /** Whether a majority has answered, and only locks have kept the read from answering, too. */
  boolean delay() {
    return isChecking || answeredBefore > 0;
  }

  /** How many replicas answered before the read began again. */
  int answeredBefore() {
    return answeredBefore;
  }

  /** Whether the answer may lack the write of a transaction that had happened before the read began. */
  boolean mayLackWrite() {
    return hasFailed || mayLackLocks;
  }
}
