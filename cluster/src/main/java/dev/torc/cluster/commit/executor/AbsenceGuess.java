package dev.torc.cluster.commit.executor;

/**
 * Whether an executor takes the undeclared keys of other nodes for absent, without a fetch. The votes check that.
 * Queues make a new key for each job, so the guess saves them a round trip and a second run. A wrong one costs a batch.
 */
final class AbsenceGuess {
  /** So many fetches in a row must have found nothing. */
  private static final int ENOUGH = 16;
  private static final int AFTER_FAILURE = 256;

  private int missing = ENOUGH;

  boolean isWorthIt() { return missing == 0; }

  void onFetched(boolean isAbsent) {
    missing = isAbsent ? Math.max(0, missing - 1) : Math.max(ENOUGH, missing);
  }

  /** A key that was taken for absent exists. */
  void onWrong() {
    missing = AFTER_FAILURE;
  }
}
