package dev.torc.engine.store;

/**
 * Decides whether a run syncs its writes itself. While syncs are deferred, the caller syncs later and delays the
 * answers until then. So requests do not wait for the sync of background work.
 */
public final class OwedSync {
  private boolean isDeferred;
  private boolean isOwed;
  private boolean isInLog;

  /** Sets whether the next runs only merge writes that the log has already, in synced votes. */
  void onlyMergesVoted(boolean newIsInLog) {
    isInLog = newIsInLog;
  }

  /** Whether a commit needs no sync under any setting. */
  boolean isInLog() { return isInLog; }

  /** Starts or ends the deferral. */
  void defer(boolean newIsDeferred) {
    isDeferred = newIsDeferred;
    isOwed &= !newIsDeferred;
  }

  /** Whether the caller must sync before it answers. */
  boolean isOwed() { return isOwed; }

  /**
   * Whether the run must sync now.
   *
   * @param isSynced whether a step must be on disk before it is answered
   */
  boolean isDue(boolean isSynced) {
    isOwed |= isSynced && isDeferred;
    return isSynced && !isDeferred;
  }
}
