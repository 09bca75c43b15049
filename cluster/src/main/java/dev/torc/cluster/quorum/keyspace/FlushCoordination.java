package dev.torc.cluster.quorum.keyspace;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.CompositeCoordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.Quorum;
import dev.torc.cluster.quorum.operation.ReplicaOrder;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.cluster.quorum.requirement.Requirement;
import dev.torc.protocol.command.option.Level;
import java.util.List;

/**
 * {@code FLUSHALL} and {@code FLUSHDB}: scans the cluster page by page and deletes each key by a tombstone, at a
 * majority or at its higher level. If nothing names a level, a batch writes it, so that it tears no concurrent write.
 * Dropping the files would be faster, but a replica that is down would bring all keys back when it returns.
 */
public final class FlushCoordination extends CompositeCoordination {
  private static final int PAGE = 256;

  private final Request.Flush flush;

  private ScanPoint next = ScanPoint.START;
  private List<Key> keys = List.of();
  private int deleting;
  /** The last failure; null if there was none. */
  private Outcome trouble;
  /** Whether a key is, or may be, deleted. */
  private boolean hasDeleted;

  public FlushCoordination(Request.Flush flush, ReplyTarget target) {
    super(target);
    this.flush = flush;

  }

  @Override
  public void start(EventContext context) {

    var page = new Request.Scan(flush.database(), SlotRange.ALL, next, PAGE, flush.pattern(), listingLevel());
    context.open(new ScanCoordination(page, true, new ReplyTarget.Part(this)));
  }

  private Level listingLevel() {
    return flush.levels().weakBuckets() != 0 ? Level.ALL : flush.levels().write().orElse(Level.QUORUM);
  }

  /** @param place of the key in its page, for a read */
  @Override
  public void onPart(int place, Outcome outcome, EventContext context) {
    switch (outcome) {
      case Outcome.Found found -> delete(keys.get(place), context);
      case Outcome.Listed listed -> onPage(listed, context);
      case Outcome.Written written -> onDeleted(context);
      case Outcome.Refused refused -> onTrouble(refused, context);
      case Outcome.Uncertain uncertain -> onTrouble(uncertain, context);
      default -> throw new IllegalStateException("unexpected outcome of a part of a flush: " + outcome);
    }
  }

  private void onPage(Outcome.Listed listed, EventContext context) {
    next = listed.next();
    keys = listed.keys();
    deleting = keys.size();
    for (int place = 0; place < listed.keys().size(); place++) {
      var key = listed.keys().get(place);
      var level = withMajority(listingLevel(), key, context);
      if (Level.QUORUM.equals(level)) {
        delete(key, context);
      } else {
        // One replica may hold the key alone. A collection would stay beside a tombstone that has not seen it.
        context.open(context.requirements().read(key, level, Selected.NONE).withoutValues(),
            new ReplyTarget.Part(this, place));
      }
    }
    if (listed.keys().isEmpty()) {
      goOn(context);
    }
  }

  private void delete(Key key, EventContext context) {
    var requirement = context.requirements().of(key.bytes(), flush.levels());
    var level = requirement.isAuto() ? Level.STRONG : withMajority(requirement.write().level(), key, context);
    context.write(context.requirements().write(key, Content.TOMBSTONE, level), new ReplyTarget.Part(this));
  }

  /** A local level needs its own replicas and a majority. A majority of each data centre is both, if it is live. */
  private static Level withMajority(Level asked, Key key, EventContext context) {
    var replicas = context.place(key).nodes();
    if (asked.isLocal()) {
      var order = ReplicaOrder.of(replicas, context);
      if (Quorum.of(Level.EACH_QUORUM, order.nodes(), replicas, context.ring()).isWithin(order.live())) {
        return Level.EACH_QUORUM;
      }
    }
    return Requirement.atLeastMajority(asked, replicas.owners());
  }

  private void onDeleted(EventContext context) {
    hasDeleted = true;
    if (--deleting == 0) {
      goOn(context);
    }
  }

  private void onTrouble(Outcome outcome, EventContext context) {
    trouble = outcome;
    hasDeleted |= outcome instanceof Outcome.Uncertain;
    deleting = Math.max(0, deleting - 1);
    if (deleting == 0) {
      goOn(context);
    }
  }

  private void goOn(EventContext context) {
    if (trouble == null && !next.isEnd()) {
      start(context);
      return;
    }
    finish(trouble == null ? new Outcome.Flushed() : unfinished(), context);
  }

  /** {@code Refused} means that nothing was applied, so it is only correct if no key is deleted. */
  private Outcome unfinished() {
    if (!hasDeleted) {
      return trouble;
    }
    var detail = switch (trouble) {
      case Outcome.Refused refused -> refused.detail();
      case Outcome.Uncertain uncertain -> uncertain.detail();
      default -> trouble.toString();
    };
    return new Outcome.Uncertain("not all keys were deleted: " + detail);
  }
}
