package dev.torc.cluster.commit.ordered;

import dev.torc.cluster.batch.Place;
import dev.torc.cluster.coordination.operation.CompositeCoordination;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.coordination.operation.WriteQueue;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.requirement.Requirement;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.time.Moment;
import dev.torc.protocol.command.option.Level;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Plain writes of a key can change it so often that no batch finds the state that it has read. The replicas then say so
 * in their answers, and for some seconds the plain writes of that key are sent as ordered requests.
 *
 * <p>
 * A client may send several writes without waiting, and their order must hold. So they wait in a {@link WriteQueue},
 * and a quorum read first brings the earlier writes of this replica to a majority.
 */
public final class ContendedWrites {
  private static final int MOST_KEYS = 4_096;

  /** Until when, in steady time. */
  private final SequencedMap<Key, Long> contended = new LinkedHashMap<>();
  private final Map<Key, WriteQueue> queues = new LinkedHashMap<>();

  public void onContended(Key key, Moment now) {
    contended.putLast(key, now.steadyMillis() + StoreAnswer.Locked.CONTENDED_MILLIS);
    if (contended.size() > MOST_KEYS) {
      contended.pollFirstEntry();
    }
  }

  public boolean contains(Key key, Moment now) {
    return !contended.isEmpty() && contended.getOrDefault(key, Long.MIN_VALUE) > now.steadyMillis();
  }

  /** Whether the write must be {@linkplain #add added}. While a slot moves, a batch may have to wait for its copy. */
  public boolean takes(Request.Write write, EventContext context) {
    while (!contended.isEmpty() && contended.firstEntry().getValue() <= context.now().steadyMillis()) {
      contended.pollFirstEntry();
    }
    if (contended.isEmpty() && queues.isEmpty() || !write.isPlain()) {
      return false;
    }
    var replicas = context.replicas(write.key(), write.terms());
    return queues.containsKey(write.key()) || contended.containsKey(write.key())
        && (write.level() == Level.QUORUM || write.level() == Level.SLOPPY)
        && !replicas.isMoving() && new Place(write.key().slot(), 0, replicas).hasMajority(context::isLive);
  }

  public void add(Request.Write write, ReplyTarget target, EventContext context) {
    var queue = queues.get(write.key());
    (queue == null ? new OrderedQueue(write) : queue).add(write, target, context);
  }

  /** The batch is on a majority. A write with a higher level is answered when a read has brought it there. */
  private static void answer(WriteQueue.Waiting it, Outcome outcome, EventContext context) {
    var level = it.write().level();
    int owners = context.replicas(it.write().key(), it.write().terms()).owners();
    if (outcome instanceof Outcome.Written written
        && (level.isLocal() || !Level.QUORUM.equals(Requirement.atLeastMajority(level, owners)))) {
      context.open(new AtLevel(it, written));
    } else {
      context.reply(it.target(), outcome);
    }
  }

  private static final class AtLevel extends CompositeCoordination {
    private final Request.Write write;
    private final Outcome.Written written;

    private AtLevel(WriteQueue.Waiting waiting, Outcome.Written written) {
      super(waiting.target());
      this.write = waiting.write();
      this.written = written;
    }

    @Override
    public void start(EventContext context) {
      var read = write.readAt(write.level());
      context.open(read.with(read.bound().covering(written.context(), 0)), new ReplyTarget.Part(this));
    }

    @Override
    public void onPart(Outcome outcome, EventContext context) {
      finish(outcome instanceof Outcome.Found found
          ? new Outcome.Written(written.dot(), written.existed(), written.context(), found.replicas())
          : new Outcome.Uncertain(
              "the write is applied on a majority, but level " + write.level() + " was not reached"),
          context);
    }
  }

  private final class OrderedQueue extends WriteQueue {
    private final Request.Read read;

    private OrderedQueue(Request.Write first) {
      super(first, queues);
      this.read = first.readAt(Level.QUORUM);
    }

    @Override
    public void start(EventContext context) {
      context.open(read, new ReplyTarget.Part(this));
    }

    /** A batch may have to wait for the copy of a moving slot. So the writes that are not applied are plain again. */
    @Override
    public void onPart(Outcome outcome, EventContext context) {
      boolean isMoving = context.replicas(read.key(), read.terms()).isMoving();
      if (isMoving && outcome instanceof Outcome.Refused) {
        putBack(0);
      }
      running.forEach(it -> answer(it, outcome, context));
      running.clear();
      if (isMoving || later.isEmpty()) {
        close(context);
        later.forEach(it -> context.openHere(it.write(), it.target()));
      } else {
        context.open(runPlain(any -> true, context).ordered(), new ReplyTarget.Part(this));
      }
    }
  }
}
