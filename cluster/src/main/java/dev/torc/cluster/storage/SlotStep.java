package dev.torc.cluster.storage;

import dev.torc.cluster.paxos.Ballot;
import dev.torc.cluster.ring.SlotRange;
import java.util.Optional;
import java.util.function.IntFunction;

/** A step on one or several slots. By these steps a replica that may have lost data gets it back from the others. */
public sealed interface SlotStep extends StoreStep {
  /**
   * The answer while a damaged database may still contain data of the slot ({@link SlotStates#awaitsSalvage}). A
   * replica that is catching up takes an answer for everything that this replica has. It would count as whole too
   * early.
   */
  StoreAnswer.Failed UNREAD = new StoreAnswer.Failed(StoreAnswer.Cause.BUSY,
      "what the replica has of the slot is still being read from a damaged database");

  @Override
  default boolean isBackground() { return true; }

  /** Lists what a store holds, page by page, in the order of the keys. */
  sealed interface Listing extends SlotStep {
    SlotRange range();

    /** Keys before this place are left out. */
    ScanPoint from();

    /**
     * The approximate size of a page. A page has at least one key if there is any. Keys with the same position are
     * always on one page.
     */
    int maxBytes();

    /** Whether a slot in this state may lack some of what is listed. */
    boolean mayLack(Wholeness wholeness);

    /**
     * Whether the page is from a slot that may lack some of it.
     *
     * @param next where the page ended
     */
    default boolean isIncomplete(IntFunction<Wholeness> wholeness, ScanPoint next) {
      for (int slot = Math.max(range().from(), from().slot()); slot <= Math.min(range().to(), next.slot()); slot++) {
        if (mayLack(wholeness.apply(slot))) {
          return true;
        }
      }
      return false;
    }
  }

  /**
   * Lists keys with their records, with tombstones. Answered with {@link SlotAnswer.Records}, as
   * {@link StoreAnswer.CatchingUp} if records may be missing.
   */
  record Records(SlotRange range, ScanPoint from, int maxBytes) implements Listing {
    @Override
    public boolean mayLack(Wholeness wholeness) {
      return wholeness.hasForgotten();
    }
  }

  /**
   * Lists keys with their acceptor state. Answered with {@link SlotAnswer.Acceptors}, as {@link StoreAnswer.CatchingUp}
   * if promises may be missing.
   */
  record Acceptors(SlotRange range, ScanPoint from, int maxBytes) implements Listing {
    @Override
    public boolean mayLack(Wholeness wholeness) {
      return wholeness.lacksPromises();
    }
  }

  /** A step that changes the state of a slot. The thread that owns the slot performs it. */
  sealed interface OnSlot extends SlotStep {
    int slot();
  }

  /** A step after which the slot takes part in no round up to a ballot. */
  sealed interface Raising extends OnSlot {

    /** The digest of the ring. The coordinator compares it before the step gets to a store. */
    long ring();

    Ballot ballot();

    @Override
    default boolean isSynced() { return true; }
  }

  /**
   * Raises the floor of the slot even if a later ballot was promised or accepted for a key; that one stays valid.
   * Answered with {@link AcceptorAnswer.Accepted}. Used before the removal of a value that was accepted in that very
   * round.
   */
  record RaiseAtLeast(int slot, long ring, Ballot ballot) implements Raising {}

  /**
   * Asks to take part in no round up to the ballot, for any key of the slot. Then promises that another replica gave
   * and lost have no effect any more.
   *
   * @param ring the digest of the ring; the coordinator compares it before the step gets to a store
   */
  record Raise(int slot, long ring, Ballot ballot) implements Raising {

    /** @param greatest the greatest ballot that was promised or accepted for a key of the slot, or its floor */
    public StoreAnswer judge(Ballot greatest, Wholeness wholeness) {
      var answer = greatest.isBelow(ballot) ? new AcceptorAnswer.Accepted() : new AcceptorAnswer.Nacked(greatest);
      return wholeness.lacksPromises() ? new StoreAnswer.CatchingUp(answer) : answer;
    }
  }

  /**
   * Marks the slot as complete: it has the records that it lacked since that era. The answer is
   * {@link StoreAnswer.Confirmed}, which does not hold if the slot has lost something since. Only for a
   * node's own store.
   *
   * <p>
   * This step needs no sync. The store has one log, so the mark survives a power cut only together with the earlier
   * records. Otherwise the slot is still catching up.
   *
   * @param promises whether the ledger has the outcomes of the sources as well
   */
  record Complete(int slot, long since, boolean promises) implements OnSlot {

    /** The new state of the slot; empty if it has lost something since. */
    public Optional<Wholeness> apply(Wholeness wholeness) {
      if (wholeness.since() != since) {
        return wholeness.isWhole() ? Optional.of(wholeness) : Optional.empty();
      }
      return Optional.of(!promises && wholeness.lacksPromises() ? new Wholeness(since, false, true) : Wholeness.WHOLE);
    }

    /**
     * The same for what an owner that stays takes from the others ({@link Gain}).
     *
     * @param wanted what it still has to take
     */
    public Optional<Wholeness> applyToStaying(Wholeness wanted) {
      if (wanted.isWhole()) {
        return Optional.of(wanted);
      }
      return wanted.since() == since && promises ? Optional.of(Wholeness.WHOLE) : Optional.empty();
    }
  }

  /**
   * Asks a next owner whether it has all that the owners held in that epoch. Answered with
   * {@link StoreAnswer.Confirmed} if it has, and otherwise with {@link StoreAnswer.Counted}: how many keys it has by
   * now.
   */
  record IsReady(int slot, long since) implements OnSlot {
    /**
     * @param gainedIn the epoch of the last {@link Gain}; 0 if there was none since the store was opened
     * @param lacking {@link SlotStates#lacking}
     */
    public StoreAnswer apply(long gainedIn, Wholeness lacking, long keys) {
      return gainedIn == since && lacking.isWhole()
          ? new StoreAnswer.Confirmed(true)
          : new StoreAnswer.Counted(Math.max(0, keys));
    }
  }

  /**
   * The node is to own the slot. Until its store has what the owners hold, a new owner counts as lacking records and
   * promises. For a node's own store.
   *
   * <p>
   * If keys get fewer replicas, an owner that stays must take what the others hold, too. Meanwhile it answers as
   * before, because it still has all that it acknowledged. So this is not written to disk: a store that is opened again
   * has no {@link SlotStates#gainedIn}, and begins again.
   *
   * @param isNew whether the node is no owner yet, so that nothing that it holds as an acceptor counts
   * @param since the epoch in which the next owners were named
   */
  record Gain(int slot, boolean isNew, long since) implements OnSlot {
    /** The new state of the slot. */
    public Wholeness apply(Wholeness wholeness, long era) {
      return isNew ? new Wholeness(era, true, true) : wholeness;
    }

    /** What an owner that stays has to take from the others. */
    public Wholeness wanted(long era) {
      return isNew ? Wholeness.WHOLE : Wholeness.WHOLE.miss(era);
    }
  }
}
