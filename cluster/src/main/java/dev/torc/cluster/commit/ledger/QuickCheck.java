package dev.torc.cluster.commit.ledger;

import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import java.util.function.Function;

/**
 * Passes a {@link BatchStep.Check} without the {@link Ledger}, on any thread. It makes the ledger's tests in the same
 * order. If one of them fails, the ledger must answer.
 */
public final class QuickCheck {

  private QuickCheck() {}

  /** @param cached answers a look; null if that would have to wait */
  public static boolean passes(BatchStep.Check check, KeyLocks locks, LedgerStore store,
      Function<StoreStep.Look, StoreAnswer> cached) {
    if (Voting.unfit(check.keys(), check.epoch(), store).isPresent()) {
      return false;
    }
    for (var part : check.keys()) {
      if (part.isWritten() || locks.isLocked(part.key())) {
        return false;
      }
    }
    for (var part : check.keys()) {
      if (!(cached.apply(StoreStep.Look.atOutline(part.key())) instanceof StoreAnswer.Seen seen)
          || seen.summary().fingerprint(part.key(), seen.record()) != part.fingerprint()) {
        return false;
      }
    }
    return Voting.unfit(check.keys(), check.epoch(), store).isEmpty();
  }
}
