package dev.torc.verticles.metrics;

import dev.torc.verticles.client.command.NodeState;

/** The queues of background work that clients can fill. */
enum BackgroundQueue {
  /** Expired values, and the elements of deleted collections. */
  EXPIRY,
  /** Expired collections and fields that wait for a batch. */
  COLLECTIONS,
  /** Expired strings that wait for their notification. */
  EVENTS,
  /** Tombstones, from the end of their grace period. */
  REAPING,
  /** Hints, while all their owners are up. */
  HINTS,
  /** Batches whose locks wait for a recovery. */
  RECOVERY;

  /** For how long its oldest entry has been due; 0 if none is. */
  double overdueSeconds(NodeState node) {
    var engine = node.engine();
    long wall = engine.now().wallMillis();
    return switch (this) {
      case EXPIRY -> seconds(engine.firstSweptMillis(), wall);
      case COLLECTIONS -> seconds(engine.expired().nextOverdueMillis(), wall);
      case EVENTS -> seconds(engine.expired().nextMillis(), wall);
      case REAPING -> seconds(engine.tombstones().millis(), wall);
      case HINTS -> {
        var tally = node.hints().tally();
        boolean isDue = tally.owners().stream()
            .allMatch(owed -> node.view().member(owed.owner()).isEmpty() || node.view().isAlive(owed.owner()));
        yield isDue ? seconds(tally.oldestMillis(), wall) : 0;
      }
      case RECOVERY -> seconds(engine.ledger().overdueAtMillis(), engine.now().steadyMillis());
    };
  }

  private static double seconds(long dueMillis, long nowMillis) {
    return dueMillis < nowMillis ? (nowMillis - dueMillis) / 1e3 : 0;
  }
}
