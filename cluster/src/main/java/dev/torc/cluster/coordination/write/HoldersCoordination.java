package dev.torc.cluster.coordination.write;

import dev.torc.cluster.coordination.operation.Coordination;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.Quorum;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.PreferenceList;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.time.Backoff;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.protocol.command.option.Level;

/**
 * Finds the replicas that hold a write. All live replicas are asked. A replica that lacks the write gets the record
 * from one that holds it, and is asked again. The operation ends when enough replicas hold the write, or at its
 * timeout. Until then it asks again at growing intervals. A replica that holds the write is not asked again.
 *
 * <p>
 * An old write may be reaped, which happens only after all replicas have held its deletion. It may also be lost. So it
 * counts for all replicas only if a majority has held it, and a majority that is not catching up lacks it.
 *
 * <p>
 * This node is counted separately, because the client asks for the number of other replicas. If this node is no
 * replica, one of the holders takes its place.
 */
final class HoldersCoordination extends Coordination {
  private static final long FIRST_WAIT_MILLIS = 20;
  private static final long LONGEST_WAIT_MILLIS = 320;

  private final Request.Confirm.Acknowledged write;
  private final Request.Confirm confirm;
  private final Backoff backoff = new Backoff(FIRST_WAIT_MILLIS, LONGEST_WAIT_MILLIS);
  private PreferenceList replicas;
  private boolean hasWaited;
  /**
   * Replicas by their place, one bit each: those that hold the write, those that lack it, and those with an open
   * answer.
   */
  private long holders;
  private long lacking;
  private long asked;
  /** The replicas that lack an old write, although they are not catching up. */
  private long absent;
  private int self;

  HoldersCoordination(Request.Confirm.Acknowledged write, Request.Confirm confirm, ReplyTarget target) {
    super(target, confirm.timeoutMillis());
    this.write = write;
    this.confirm = confirm;
  }

  @Override
  public void start(EventContext context) {
    replicas = context.ring().preferenceList(write.key().slot(), write.replicas());
    self = replicas.indexOf(context.self());
    askAll(context);
    context.wakeAfter(this, backoff.nextMillis());
  }

  @Override
  public void onWake(EventContext context) {
    hasWaited = true;
    askAll(context);
    if (!concludeIfEnough(context)) {
      context.wakeAfter(this, backoff.nextMillis());
    }
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    int place = replicas.indexOf(replica);
    asked &= ~(1L << place);
    if (answer instanceof StoreAnswer.Confirmed confirmed) {
      onConfirmed(place, confirmed.holds(), context);
    } else if (answer.content() instanceof StoreAnswer.Held held) {
      if (write.formerHolders().isEmpty() || held.record().version().covers(write.version())) {
        onRecord(held.record(), context);
      } else if (!(answer instanceof StoreAnswer.CatchingUp)) {
        onAbsent(place, context);
      }
    } else if (answer instanceof StoreAnswer.Merged) {
      askWhether(place, context);
    }
    concludeIfEnough(context);
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    asked &= ~(1L << replicas.indexOf(replica));
    concludeIfEnough(context);
  }

  @Override
  public void onTimeout(EventContext context) {
    conclude(false, context);
  }

  private void askAll(EventContext context) {
    for (int i = 0; i < replicas.size(); i++) {
      if (!has(holders, i) && !has(asked, i) && context.isLive(replicas.nodes().get(i))) {
        askWhether(i, context);
      }
    }
  }

  private void askWhether(int place, EventContext context) {
    ask(place, new StoreStep.Confirm(write.key(), write.version(), confirm.synced()), context);
  }

  private void ask(int place, StoreStep step, EventContext context) {
    asked |= 1L << place;
    context.ask(this, replicas.nodes().get(place), step);
  }

  private void onConfirmed(int place, boolean holds, EventContext context) {
    if (holds) {
      holders |= 1L << place;
    } else {
      lacking |= 1L << place;
    }
    if (holders == 0 && write.formerHolders().isPresent()) {
      // Only the answer to a fetch shows whether the replica is catching up.
      ask(place, new StoreStep.Fetch(write.key(), StoreStep.Fetch.NO_LIMIT), context);
    }
    lacking &= ~holders;
    int source = Long.numberOfTrailingZeros(holders);
    if (lacking != 0 && holders != 0 && !has(asked, source)) {
      ask(source, new StoreStep.Fetch(write.key(), StoreStep.Fetch.NO_LIMIT), context);
    }
  }

  private void onAbsent(int place, EventContext context) {
    absent |= 1L << place;
    if (holders == 0 && 2 * write.formerHolders().orElseThrow() > replicas.owners()
        && Quorum.of(Level.QUORUM, replicas, context.ring()).isReachedBy(absent)) {
      holders = (1L << replicas.size()) - 1;
    }
  }

  /** The record of a collection has its version without its elements. So only hints and repairs bring such a write. */
  private void onRecord(StoredRecord record, EventContext context) {
    boolean isWhole = record.collectionType().isEmpty();
    for (int i = 0; isWhole && i < replicas.size(); i++) {
      if (has(lacking, i) && !has(asked, i) && context.isLive(replicas.nodes().get(i))) {
        ask(i, new StoreStep.Merge(write.key(), record), context);
      }
    }
    lacking = 0;
  }

  /** If no other replica is required, the first round of answers is enough. */
  private boolean concludeIfEnough(EventContext context) {
    int wanted = Math.min(confirm.replicas(), replicas.size() - 1);
    boolean enough = others() >= wanted && (isSelf() || !confirm.withSelf());
    boolean told = wanted > 0 || asked == 0 || hasWaited;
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

  private static boolean has(long places, int place) {
    return (places & 1L << place) != 0;
  }
}
