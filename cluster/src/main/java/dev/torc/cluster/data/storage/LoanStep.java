package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.protocol.Bytes;
import java.util.List;

/**
 * Steps on a store's {@link Loans}. They change no record.
 */
public sealed interface LoanStep extends StoreStep.OnKey {

  /**
   * Reads a record and borrows an actor for it. Answered with {@link StoreAnswer.LentActor}, or with the record alone
   * if no actor is free. A replica that is catching up lends too, because its actors are newer than its loss.
   *
   * @param loan a number that the borrower uses for no other loan
   */
  record Take(Key key, long loan, List<Bytes> elements, int outlineAboveBytes) implements LoanStep, ReadStep {

    public Take {
      elements = List.copyOf(elements);
    }

    public Take(Key key, long loan, List<Bytes> elements) {
      this(key, loan, elements, Outlines.WHOLE);
    }

    /** The step that reads only the record. */
    public StoreStep.Fetch withoutActor() {
      return new StoreStep.Fetch(key, StoreStep.Fetch.NO_LIMIT, false, elements, outlineAboveBytes);
    }

    @Override
    public Take outlining(int aboveBytes) {
      return new Take(key, loan, elements, aboveBytes);
    }

    @Override
    public boolean isEnough(StoredRecord outline) {
      return Outlines.hasUpTo(outline, outlineAboveBytes);
    }

    @Override
    public boolean isEnough(Bytes id, StoredRecord outline) {
      return isEnough(outline);
    }

    @Override
    public StoreStep.Applied apply(StoredRecord current, StepContext at) {
      var told = Outlines.of(current, outlineAboveBytes);
      var actor = at.loans().lend(key, loan, at);
      return new StoreStep.Applied(current, StoreAnswer.CatchingUp.unless(key.slot(), at,
          actor.isPresent() ? new StoreAnswer.LentActor(actor.getAsLong(), told) : new StoreAnswer.Held(told)));
    }

    /** A full disk refuses the write here, where nothing is applied yet. */
    @Override
    public boolean storesValue() {
      return true;
    }
  }

  /** The borrower has not used the actor, or this store has acknowledged all writes under it. */
  record Return(Key key, long loan) implements LoanStep {

    @Override
    public StoreStep.Applied apply(StoredRecord current, StepContext at) {
      at.loans().onReturned(key, loan);
      return new StoreStep.Applied(current, new StoreAnswer.Confirmed(true));
    }

    @Override
    public boolean isEnough(StoredRecord outline) {
      return true;
    }
  }
}
