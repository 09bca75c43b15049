package dev.torc.cluster.data.batch;

import dev.torc.cluster.data.ring.NodeId;
import java.util.List;

/** What any thread may ask about a ledger. The answer may be out of date. */
public interface LedgerState {

  /** The steady time from which a lock may be overdue; {@link Long#MAX_VALUE} without a lock. */
  long overdueAtMillis();

  /** Whether the ledger keeps any batch. */
  boolean hasEntries();

  /** Whether it merges the pieces of a large batch. The replicas differ until each has merged all. */
  boolean isMerging();

  /** The voters whose watermarks are overdue. */
  List<NodeId> unsettled();

  default boolean hasLocks() {
    return overdueAtMillis() != Long.MAX_VALUE;
  }
}
