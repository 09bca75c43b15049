package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.ScanRanges;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.data.version.Outlines;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** A step on one or several slots. By these steps a replica that may have lost data gets it back from the others. */
public sealed interface SlotStep extends StoreStep {
  /**
   * The answer while a damaged database may still contain data of the slot
   * ({@link dev.torc.cluster.data.storage.slot.SlotStates#awaitsSalvage}). A replica that is catching up takes an
   * answer for everything that this replica has. It would count as whole too early.
   */
  StoreAnswer.Failed UNREAD = new StoreAnswer.Failed(StoreAnswer.Cause.BUSY,
      "what the replica has of the slot is still being read from a damaged database");

  @Override
  default boolean isBackground() { return true; }

  /**
   * Lists keys with their records, with tombstones, in the order of the keys. Answered with {@link SlotAnswer.Records},
   * as {@link StoreAnswer.CatchingUp} if records may be missing.
   *
   * @param from keys before this place are left out
   * @param maxBytes the approximate size of a page. Its last record may exceed that
   * @param within other keys are left out
   * @param after this key and all before it are left out; see {@link SlotAnswer.Records#cutAfter}
   */
  record Records(SlotRange range, ScanPoint from, int maxBytes, ScanRanges within,
      Optional<Key> after) implements SlotStep {
    public Records(SlotRange range, ScanPoint from, int maxBytes, ScanRanges within) {
      this(range, from, maxBytes, within, Optional.empty());
    }

    public Records(SlotRange range, ScanPoint from, int maxBytes) {
      this(range, from, maxBytes, ScanRanges.ALL);
    }

    /** The first page of these parts of the range. */
    public static Records of(SlotRange range, ScanRanges parts, int maxBytes) {
      var rest = new Records(range, parts.first(), maxBytes);
      return rest.wanted().equals(parts) ? rest : new Records(range, parts.first(), maxBytes, parts);
    }

    public Records behind(Optional<Key> key) {
      return new Records(range, from, maxBytes, within, key);
    }

    /** The step for the page that follows this answer. */
    public Records following(SlotAnswer.Records page) {
      return new Records(range, page.next(), maxBytes, within, page.cutAfter());
    }

    public boolean hasPassed(Key key) {
      return after.isPresent() && key.compareTo(after.get()) <= 0;
    }

    /** Whether a full page of this size ends even between two keys of one position. */
    public boolean cutsAt(long pageBytes) {
      return pageBytes > Outlines.LARGE_BYTES;
    }

    /** The name of an element may be as large as a value. */
    @Override
    public long valueBytes() {
      return after.map(key -> key.bytes().size()).orElse(0);
    }

    /** The places whose keys are listed. */
    public ScanRanges wanted() {
      var slots = ScanRanges.of(range);
      return within.from(slots.first()).from(from).before(slots.end());
    }

    /** The page, marked as partial if one of its slots may have lost records. */
    public StoreAnswer marked(SlotAnswer.Records page, IntFunction<Wholeness> wholeness) {
      return StoreAnswer.CatchingUp.ifAny(
          IntStream.rangeClosed(Math.max(range.from(), from.slot()), Math.min(range.to(), page.next().slot()))
              .mapToObj(wholeness).filter(Wholeness::hasForgotten),
          page);
    }
  }

  /**
   * Asks for the slots that {@linkplain dev.torc.cluster.data.storage.slot.SlotStates#needsProof need proof}. Answered
   * with {@link SlotAnswer.Lost}.
   */
  record ReportLoss() implements SlotStep {}

  /**
   * The operator accepts what these slots have lost so far. They then catch up without proof. The store holds this in
   * memory, until a slot is whole or loses data again. Answered with {@link StoreAnswer.Confirmed}.
   */
  record AcceptLoss(List<SlotRange> ranges) implements SlotStep {
    public IntStream slots() {
      return ranges.stream().flatMapToInt(range -> IntStream.rangeClosed(range.from(), range.to()));
    }
  }

  /** A step that changes one slot. The thread that owns the slot performs it. */
  sealed interface OnSlot extends SlotStep {
    int slot();
  }

  /**
   * Merges copied records, with the same result as the single steps. They are neighbours, so a store finds out at once
   * which of them it lacks. Answered with {@link StoreAnswer.Confirmed}, or with the first failure. Some records may be
   * stored then. Only for a node's own store.
   *
   * @param merges at least one; of one slot, in the order of their positions
   * @param valueBytes of the keys and values
   */
  record Fill(List<StoreStep.Merge> merges, long valueBytes) implements OnSlot {
    public Fill {
      merges = List.copyOf(merges);
      var last = merges.getFirst().key();
      for (var merge : merges) {
        if (!mayFollow(last, merge.key())) {
          throw new IllegalArgumentException(ScanPoint.of(merge.key()) + " cannot follow " + ScanPoint.of(last));
        }
        last = merge.key();
      }
    }

    public Fill(List<StoreStep.Merge> merges) {
      this(merges, bytesOf(merges));
    }

    public static boolean mayFollow(Key last, Key next) {
      return next.slot() == last.slot() && next.position() >= last.position();
    }

    /** @param merged the answers to the single steps */
    public static StoreAnswer answer(List<StoreAnswer> merged) {
      for (var answer : merged) {
        if (!(answer instanceof StoreAnswer.Merged)) {
          return answer;
        }
      }
      return new StoreAnswer.Confirmed(true);
    }

    @Override
    public int slot() {
      return merges.getFirst().key().slot();
    }

    private static long bytesOf(List<StoreStep.Merge> merges) {
      long bytes = 0;
      for (var merge : merges) {
        bytes += merge.key().bytes().size() + merge.valueBytes();
      }
      return bytes;
    }
  }

  /**
   * Marks the slot as complete: it has the records that it lacked since that era. The answer is
   * {@link StoreAnswer.Confirmed}, which does not hold if the slot has lost something since. Only for a node's own
   * store.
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
   * {@link StoreAnswer.Confirmed} if it has, and otherwise with {@link StoreAnswer.Counted}: a number that rises while
   * it copies the slot.
   */
  record IsReady(int slot, long since) implements OnSlot {
    /**
     * @param gainedIn {@link dev.torc.cluster.data.storage.slot.SlotStates#gainedIn}
     * @param lacking {@link dev.torc.cluster.data.storage.slot.SlotStates#lacking}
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
   * has no {@link dev.torc.cluster.data.storage.slot.SlotStates#gainedIn}, and begins again.
   *
   * @param isNew whether the node is no owner yet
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
