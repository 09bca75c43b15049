package dev.torc.cluster.commit.ledger;

import dev.torc.cluster.data.storage.StoreAnswer;

/** The answers that several parts of a ledger give. */
final class LedgerAnswers {
  static final StoreAnswer CONFIRMED = new StoreAnswer.Confirmed(true);
  static final StoreAnswer LATE = new StoreAnswer.Failed(StoreAnswer.Cause.LATE,
      "the batch arrived after its deadline, or the clocks differ too much");
  static final StoreAnswer INCOMPLETE = busy("the replica is catching up");
  static final StoreAnswer UNREADABLE = busy("the replica cannot read the outcome of a batch");

  private LedgerAnswers() {}

  static StoreAnswer busy(String reason) {
    return new StoreAnswer.Failed(StoreAnswer.Cause.BUSY, reason);
  }
}
