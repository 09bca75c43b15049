package dev.torc.cluster.sim.mutant;

import dev.torc.cluster.commit.ledger.KeyLocks;
import dev.torc.cluster.commit.ledger.Ledger;
import dev.torc.cluster.data.batch.Batch;
import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.batch.Proposal;
import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimNode;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Replicas that break one rule of the commit of batches each. */
final class BatchMutants {
  private BatchMutants() {}

  /** Changes the answers of the ledger. */
  private abstract static class OfAnswers extends Mutant {
    abstract StoreAnswer answer(SimNode node, BatchStep step, StoreAnswer answer);

    @Override
    public List<Ledger.Answered<Effect.Store>> perform(SimNode node, Ledger<Effect.Store> ledger,
        List<Ledger.Asked<Effect.Store>> steps) {
      return super.perform(node, ledger, steps).stream().map(it -> new Ledger.Answered<>(it.to(),
          answer(node, (BatchStep) EpochStep.within(it.to().step()), it.answer()), it.needsSync())).toList();
    }
  }

  /** A step that changes nothing, and is answered with {@link BatchAnswer.Yes}. */
  private static BatchStep nothing() {
    return new BatchStep.Check(0, List.of(), false);
  }

  private static BatchStep withKeys(BatchStep step, UnaryOperator<List<KeyPart>> keys) {
    return switch (step) {
      case BatchStep.Prepare(var it, var isRepeated, var isNear, var bid) ->
        new BatchStep.Prepare(new Batch(it.header(), keys.apply(it.keys()), it.replies()), isRepeated, isNear, bid);
      case BatchStep.Check it -> new BatchStep.Check(it.epoch(), keys.apply(it.keys()), false);
      default -> step;
    };
  }

  private static long fingerprint(SimNode node, Key key) {
    var store = node.disk().store();
    return store.summary(key).fingerprint(key, store.records().getOrDefault(key, StoredRecord.EMPTY));
  }

  /** The votes of a majority commit, because the executor's proposal is stored nowhere. */
  static final class FastPathOfAMajority extends OfAnswers {
    @Override
    public BatchStep toLedger(SimNode node, BatchStep step) {
      return isOfExecutor(step) ? nothing() : step;
    }

    @Override
    StoreAnswer answer(SimNode node, BatchStep step, StoreAnswer answer) {
      return isOfExecutor(step) ? new BatchAnswer.Accepted() : answer;
    }

    private static boolean isOfExecutor(BatchStep step) {
      return step instanceof BatchStep.Accept it
          && it.proposal().equals(new Proposal(Proposal.EXECUTOR, Verdict.COMMITTED));
    }
  }

  static final class VotesBeforeTheSync extends Mutant {
    @Override
    public List<Ledger.Answered<Effect.Store>> perform(SimNode node, Ledger<Effect.Store> ledger,
        List<Ledger.Asked<Effect.Store>> steps) {
      return super.perform(node, ledger, steps).stream()
          .map(it -> new Ledger.Answered<>(it.to(), it.answer(),
              it.needsSync() && !(it.answer() instanceof BatchAnswer.Yes)))
          .toList();
    }
  }

  /** A recovery takes each vote for a no, so it aborts without evidence. */
  static final class DeniesItsVote extends OfAnswers {
    @Override
    StoreAnswer answer(SimNode node, BatchStep step, StoreAnswer answer) {
      return answer instanceof BatchAnswer.Promised it ? new BatchAnswer.Promised(false, it.accepted()) : answer;
    }
  }

  /** A recovery commits without the votes of majorities. */
  static final class FakesAVote extends OfAnswers {
    @Override
    StoreAnswer answer(SimNode node, BatchStep step, StoreAnswer answer) {
      return answer instanceof BatchAnswer.Promised it ? new BatchAnswer.Promised(true, it.accepted()) : answer;
    }
  }

  static final class HidesWhatItHasAccepted extends OfAnswers {
    @Override
    StoreAnswer answer(SimNode node, BatchStep step, StoreAnswer answer) {
      return answer instanceof BatchAnswer.Promised it
          ? new BatchAnswer.Promised(it.hasVotedYes(), Optional.empty())
          : answer;
    }
  }

  static final class TakesAnyFingerprint extends Mutant {
    @Override
    public BatchStep toLedger(SimNode node, BatchStep step) {
      return withKeys(step, keys -> keys.stream()
          .map(it -> new KeyPart(it.key(), fingerprint(node, it.key()), it.anchor(), it.writes())).toList());
    }
  }

  /** Compares a key that a batch only reads, but does not lock it. */
  static final class LocksOnlyWrittenKeys extends Mutant {
    @Override
    public BatchStep toLedger(SimNode node, BatchStep step) {
      return step instanceof BatchStep.Prepare
          ? withKeys(step,
              keys -> keys.stream().filter(it -> it.isWritten() || it.fingerprint() != fingerprint(node, it.key()))
                  .toList())
          : step;
    }
  }

  static final class ChecksPastLocks extends Mutant {
    @Override
    public BatchStep toLedger(SimNode node, BatchStep step) {
      return step instanceof BatchStep.Check
          ? withKeys(step, keys -> keys.stream().filter(it -> it.fingerprint() != fingerprint(node, it.key())).toList())
          : step;
    }
  }

  static final class KeepsNoReplies extends Mutant {
    @Override
    public BatchStep toLedger(SimNode node, BatchStep step) {
      return step instanceof BatchStep.Prepare(var it, var isRepeated, var isNear, var bid)
          ? new BatchStep.Prepare(new Batch(it.header(), it.keys(), List.of()), isRepeated, isNear, bid)
          : step;
    }
  }

  static final class NeverForgets extends Mutant {
    @Override
    public BatchStep toLedger(SimNode node, BatchStep step) {
      return step instanceof BatchStep.Forget ? nothing() : step;
    }
  }

  static final class ReadsPastLocks extends Mutant {
    @Override
    public StoreAnswer beside(KeyLocks locks, StoreStep step, StoreAnswer answer, Moment now) {
      return EpochStep.within(step) instanceof StoreStep.Fetch ? answer : super.beside(locks, step, answer, now);
    }
  }

  /** The votes cannot find a repetition that has another id. */
  static final class RepeatsUnderAnotherId extends Mutant {
    @Override
    public Request asked(SimNode node, long id, Request request) {
      return request instanceof Request.Once once
          ? new Request.Once(once.request(), once.id() + id, once.deadlineMillis(), once.sending())
          : request;
    }
  }

  /** A repetition that writes nothing must leave its reply, or the first attempt could still be applied. */
  static final class RepeatsAsAFirstAttempt extends Mutant {
    @Override
    public Request asked(SimNode node, long id, Request request) {
      return request instanceof Request.Once once
          ? new Request.Once(once.request(), once.id(), once.deadlineMillis(), Request.Sending.FIRST)
          : request;
    }
  }
}
