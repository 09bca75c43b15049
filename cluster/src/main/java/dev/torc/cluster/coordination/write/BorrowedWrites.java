package dev.torc.cluster.coordination.write;

import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.Refusals;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.coordination.operation.WriteQueue;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.ring.PreferenceList;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.version.SegmentedValues;
import dev.torc.protocol.command.option.Level;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiPredicate;

/**
 * The writes that this node's store does not stamp, because it is no replica of their key, is slow or is catching up
 * ({@link AskLenders}). Two writes may borrow from different replicas. So they wait in a {@link WriteQueue}.
 * Consecutive writes that are not plain share a {@link Loan}.
 *
 * <p>
 * A write is forwarded if too few replicas lend, or if its level is above a quorum. One whose context covers segments
 * needs a batch, and borrows nothing.
 */
public final class BorrowedWrites {

  /** Of one loan. */
  private static final int MOST_WRITES = 64;
  private static final long MOST_BYTES = 64 << 10;

  private final BiPredicate<Request.Write, EventContext> isContended;
  private final Map<Key, WriteQueue> queues = new LinkedHashMap<>();
  private int waiting;

  /**
   * @param isContended whether a write must be an ordered request, because plain writes of its key make batches fail
   */
  public BorrowedWrites(BiPredicate<Request.Write, EventContext> isContended) {
    this.isContended = isContended;
  }

  /** What to add to the open operations, so that each write counts once. A queue and its write are two of them. */
  public int waiting() {
    return waiting - 2 * queues.size();
  }

  /** Whether the write is performed from here. Otherwise the caller performs it now. */
  public boolean takes(Request.Write write, ReplyTarget target, EventContext context) {
    var present = queues.isEmpty() ? null : queues.get(write.key());
    if (present == null && !mayBorrow(write, context)) {
      return false;
    }
    waiting++;
    (present == null ? new KeyQueue(write) : present).add(write, target, context);
    return true;
  }

  private static boolean mayBorrow(Request.Write write, EventContext context) {
    var replicas = replicas(write, context);
    return wouldForward(write, replicas, context)
        && write.level().required(replicas.owners()) <= Level.QUORUM.required(replicas.owners())
        && !Level.STRONG.equals(write.level()) && !Level.EACH_QUORUM.equals(write.level())
        && !SegmentedValues.areSeenBy(write.causality()) && context.affinity().coordinator(write) == null;
  }

  private static PreferenceList replicas(Request.Write write, EventContext context) {
    return context.replicas(write.key(), write.terms());
  }

  /** A replica reads a quorum before it refuses a write for these reasons. */
  private static boolean needsQuorum(Request.Write write, StoreAnswer.Failed failed) {
    return failed.cause() == StoreAnswer.Cause.BEHIND || write.content().isIncrement();
  }

  private static boolean wouldForward(Request.Write write, PreferenceList replicas, EventContext context) {
    return !replicas.contains(context.self())
        || ((context.isCatchingUp(write.key().slot()) || context.isSlow(context.self())) && replicas.nodes().stream()
            .anyMatch(node -> !node.equals(context.self()) && context.isLive(node) && !context.isSlow(node)));
  }

  private final class KeyQueue extends WriteQueue {

    /** The part that answers for all running writes. Under a loan, each write is the part of its index plus 1. */
    private static final int ALL = 0;

    private int replicating;
    private boolean needsValues;

    private KeyQueue(Request.Write first) {
      super(first, queues);
    }

    @Override
    public void start(EventContext context) {
      while (!later.isEmpty() && !mayBorrow(later.peek().write(), context)) {
        forward(later.poll(), context);
      }
      if (later.isEmpty()) {
        close(context);
      } else if (later.peek().write().isPlain() && !replicas(later.peek().write(), context).isMoving()) {
        borrowDot(context);
      } else {
        borrowActor(context);
      }
    }

    @Override
    public void onWake(EventContext context) {
      start(context);
    }

    private boolean joins(Waiting next, EventContext context) {
      return next != null && next.write().terms().equals(running.getFirst().write().terms())
          && mayBorrow(next.write(), context);
    }

    private void borrowDot(EventContext context) {
      var replacing = runPlain(next -> joins(next, context), context);
      var last = running.getFirst().within(replacing, context);
      if (isContended.test(replacing, context)) {
        context.open(last.ordered(), new ReplyTarget.Part(this, ALL));
      } else {
        context.open(new BorrowDot(last, new ReplyTarget.Part(this, ALL), context));
      }
    }

    private void borrowActor(EventContext context) {
      long bytes = 0;
      do {
        bytes += later.peek().write().valueBytes();
        running.add(later.poll());
      } while (joins(later.peek(), context) && !later.peek().write().keepsExpiry() && running.size() < MOST_WRITES
          && bytes + later.peek().write().valueBytes() <= MOST_BYTES);
      context.open(
          new BorrowActor(running.stream().map(it -> it.within(it.write(), context)).toList(), needsValues,
              this::onLoan,
              new ReplyTarget.Part(this, ALL), context));
    }

    private void onLoan(Loan loan, EventContext context) {
      replicating = 1;
      // The operation that has borrowed has ended, and each write becomes one of its own.
      waiting++;
      for (int i = 0; i < running.size(); i++) {
        var it = running.get(i);
        needsValues = !loan.isEnoughFor(it.write(), context);
        if (needsValues) {
          putBack(i);
          break;
        }
        var answer = loan.stamp(it.write(), context);
        if (answer instanceof StoreAnswer.Stored stored) {
          replicating++;
          waiting--;
          context.open(WriteCoordination.ofStamped(it.within(it.write(), context), stored, loan,
              new ReplyTarget.Part(this, i + 1), context));
        } else if (answer instanceof StoreAnswer.Failed failed && !needsQuorum(it.write(), failed)) {
          waiting--;
          context.reply(it.target(), Refusals.of(failed));
        } else if (i == 0) {
          putBack(1);
          forward(it, context);
        } else {
          putBack(i);
        }
      }
      loan.endUse(context);
      onReplicated(context);
    }

    private void onReplicated(EventContext context) {
      if (--replicating == 0) {
        waiting--;
        running.clear();
        start(context);
      }
    }

    @Override
    public void onPart(int part, Outcome outcome, EventContext context) {
      if (part != ALL) {
        context.reply(running.get(part - 1).target(), outcome);
        onReplicated(context);
      } else if (outcome.equals(BorrowDot.NEEDS_RECORD)) {
        putBack(0);
        borrowActor(context);
      } else if (outcome.equals(AskLenders.ALL_LENT) && mayWaitForActor(running.getFirst(), context)) {
        putBack(0);
        context.wakeAfter(this, 1);
      } else {
        onOutcomeOfAll(outcome, context);
        running.clear();
        start(context);
      }
    }

    /** The other nodes return their actors after a round trip to the lender. */
    private static boolean mayWaitForActor(Waiting first, EventContext context) {
      return context.now().steadyMillis() - first.sinceMillis() < context.config().hintAfterMillis()
          + context.estimates().farthestMillis(replicas(first.write(), context).nodes());
    }

    /** After a refusal nothing is applied, and the writes that wait would meet the same. */
    private void onOutcomeOfAll(Outcome outcome, EventContext context) {
      if (outcome.equals(AskLenders.MOVED)) {
        putBack(0);
      } else if (outcome instanceof Outcome.Refused) {
        putBack(0);
        while (!later.isEmpty()) {
          forward(later.poll(), context);
        }
      } else {
        waiting -= running.size();
        running.forEach(it -> context.reply(it.target(), outcome));
      }
    }

    private void forward(Waiting it, EventContext context) {
      waiting--;
      context.open(it.within(it.write(), context), it.target());
    }
  }
}
