package dev.torc.cluster.commit.executor;

import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.quorum.operation.EventContext;

/**
 * Chooses the time at which a restore takes all changes of a batch, and passes it on to later requests.
 * {@code design/changes.md} has the invariants.
 */
final class CommitTimes {
  /** The dots of such a recent run give the time, so most versions reach it by themselves. */
  private static final long RECENT_MILLIS = 100;

  private CommitTimes() {}

  /**
   * The header for the votes, which begin now. The dots of a run are above the executor's clock, and above all that the
   * nodes of its clients had learned.
   */
  static BatchHeader choose(Draft draft, BatchHeader header, EventContext context) {
    if (context.format() <= Format.SIXTH) {
      return header;
    }
    long wallMillis = context.now().wallMillis();
    long millis = followed(draft.latestHlc(), context);
    if (millis < wallMillis - RECENT_MILLIS || !draft.hasWrites()) {
      millis = Math.max(millis, Math.max(wallMillis, followed(context.seenHlc(), context)));
    }
    var timed = header.withCommitTime(millis);
    draft.keys.replaceAll(key -> key.committedBy(timed));
    context.onSeen(Hlc.atMillis(millis));
    return timed;
  }

  /** One wrong clock would otherwise spread to all keys. */
  private static long followed(long hlc, EventContext context) {
    return hlc > context.furthestHlc() ? 0 : Hlc.millis(hlc);
  }

  /** A check has passed. Its outcomes carry this clock to the nodes of its clients. */
  static void onChecked(Draft draft, EventContext context) {
    if (context.format() > Format.SIXTH) {
      context.onSeen(draft.latestHlc());
    }
  }
}
