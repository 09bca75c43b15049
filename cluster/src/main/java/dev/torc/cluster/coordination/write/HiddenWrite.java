package dev.torc.cluster.coordination.write;

import dev.torc.cluster.coordination.operation.WriteOrder;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.storage.StoreAnswer.Before;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.storage.StoreStep.Hidden.Despite;
import dev.torc.cluster.time.Hlc;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Dot;
import dev.torc.cluster.version.Sibling;
import dev.torc.cluster.version.StoredRecord;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A write that a replica holds below a greater rank. Decides what follows if the own store has replaced it, so that it
 * cannot simply be stamped again.
 *
 * <p>
 * The value that reads then return must be no older than the write. A value that was acknowledged before the write
 * began is in each quorum. So a value is no older if it is above all that one quorum held when the write arrived.
 *
 * <p>
 * Otherwise the replacement is hidden too, and its coordinator may never learn of it. So a plain {@code SET} is made
 * again. It waits instead for a later write of this coordinator, which may be of the same client ({@link WriteOrder}).
 * An increment or an element that merges may also have replaced the write, after reading the older value. Then the
 * write is made again, and replaces that one.
 *
 * <p>
 * If a batch has superseded the write, it is not made again, with one exception. If the batch's rank is still ahead of
 * this node's wall clock, that clock is slow, and the batch has read the older value instead.
 */
final class HiddenWrite {
  sealed interface Next {
    record Repeat(StoreStep.Hidden hidden) implements Next {}

    /** The present record answers for the write. */
    record Replicate() implements Next {}

    /** For a further answer, or until the replacement is stamped again. */
    record Wait() implements Next {}
  }

  private final Request.Write write;
  private final Dot dot;
  private final boolean isSet;
  private final WriteOrder.Place place;
  /** What the replicas held when the write arrived. One that has acknowledged it and is missing held nothing later. */
  private final Map<NodeId, Before> reports = new LinkedHashMap<>();

  HiddenWrite(Request.Write write, Dot dot, boolean isSet, WriteOrder.Place place) {
    this.write = write;
    this.dot = dot;
    this.isSet = isSet;
    this.place = place;
  }

  void onReport(NodeId replica, Before before) {
    reports.putIfAbsent(replica, before);
  }

  /**
   * @param present what the own store holds instead of the write
   * @param before the latest write that the first quorum held
   */
  Next after(StoredRecord present, Before before, WriteReplication replication, long wallMillis) {
    var latest = present.latest().orElse(new Sibling(dot, Content.TOMBSTONE));
    boolean hasBatch = present.siblings().stream().anyMatch(it -> it.dot().actor() == Dot.BATCHES);
    boolean isOnly = present.siblings().size() == 1 && !before.isLaterThan(latest.dot());
    // The write that hides this one has not seen it. So a read that keeps only the latest sibling has dropped this one.
    boolean wasDropped = isOnly && !hasBatch && write.causality().latestOnly() && latest.rank() == before.rank()
        && latest.dot().actor() == before.actor();
    var racing = new StoreStep.Hidden(dot, before.rank(), Despite.STRINGS);
    var merges = new StoreStep.Hidden(dot, before.rank(), Despite.MERGES);
    if (wasDropped || latest.dot().actor() == Dot.BATCHES && latest.rank() > dot.hlc() && latest.rank() <= before.rank()
        && Hlc.millis(latest.rank()) > wallMillis) {
      return new Next.Repeat(new StoreStep.Hidden(dot, before.rank(), Despite.ANYTHING));
    }
    if (merges.mayRepeatIn(present) && replacesAll(present) && !place.isBeforeSet()) {
      return new Next.Repeat(merges);
    }
    if (hasBatch || isOnly || isNoOlder(latest, before, replication)
        || place.isOvertaken(write.level(), replication.holders())) {
      return new Next.Replicate();
    }
    return place.isLast() && isSet && racing.mayRepeatIn(present) ? new Next.Repeat(racing) : new Next.Wait();
  }

  /** A later dot of the same actor was stamped after the write. */
  private boolean isNoOlder(Sibling sibling, Before before, WriteReplication replication) {
    return sibling.rank() > before.rank() || sibling.dot().actor() == dot.actor() && !before.isLaterThan(sibling.dot())
        || replication.isQuorum(
            node -> reports.containsKey(node)
                ? isBelow(reports.get(node), sibling)
                : replication.hasAcknowledged(node));
  }

  /** A batch inherits its rank. So it may have superseded a sibling with a greater one. */
  private boolean isBelow(Before held, Sibling sibling) {
    return held.actor() == Dot.BATCHES ? !held.isLaterThan(dot) : held.isEarlierThan(sibling);
  }

  /** A deletion may come before the elements that were added to a missing key. A string cannot. */
  private boolean replacesAll(StoredRecord present) {
    return write.causality().context().isEmpty() && !write.content().isCollection()
        && (!write.content().isTombstone() || present.hasCounts());
  }
}
