package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import java.util.List;
import java.util.stream.Stream;

/** The answers to a {@link StoreStep}. */
public sealed interface StoreAnswer permits StoreAnswer.Held, StoreAnswer.HeldVersion,
    StoreAnswer.HeldPage, StoreAnswer.HeldPageSum, StoreAnswer.HeldRange,
    StoreAnswer.Seen, StoreAnswer.ElementSums, StoreAnswer.Stored, StoreAnswer.Lent, StoreAnswer.LentActor,
    StoreAnswer.Merged, StoreAnswer.Page,
    StoreAnswer.Counted, StoreAnswer.Counts, StoreAnswer.Confirmed, StoreAnswer.Failed,
    StoreAnswer.CatchingUp, StoreAnswer.Locked, StoreAnswer.Moved, StoreAnswer.Witnessed, BatchAnswer, MigrationAnswer,
    HintAnswer, SlotAnswer,
    ReapAnswer, TreeAnswer {
  /** Answers a {@link DiskStep} with some of the disks that the node has stored. */
  record Witnessed(KnownDisks known) implements StoreAnswer {}

  /** Answers a fetch with the record; empty if there is none. */
  record Held(StoredRecord record) implements StoreAnswer {}

  /**
   * Answers a fetch if the values are larger than its limit: the version without the values.
   *
   * @param siblings how many there are; where only the latest is kept, two replicas with the same version may hold
   *   different numbers
   */
  record HeldVersion(VersionVector version, int siblings) implements StoreAnswer {}

  /**
   * Answers a fetch of a page with the record and these elements.
   *
   * @param lastPlace where the page ends; {@link Key#LAST_PLACE} if it is the last one
   */
  record HeldPage(StoredRecord record, int lastPlace) implements StoreAnswer {}

  /**
   * Answers a fetch of a page that has more elements than its limit: the record without them.
   *
   * @param sum of the elements ({@link dev.torc.cluster.data.version.RecordHash#of(List)})
   */
  record HeldPageSum(StoredRecord record, int lastPlace, long sum) implements StoreAnswer {}

  /**
   * Answers a fetch of a range with the record and the elements that were asked for by their ids.
   *
   * @param others what the replica holds of all other elements
   */
  record HeldRange(StoredRecord record, Survey others) implements StoreAnswer {}

  /**
   * Answers a {@link StoreStep.Look}.
   *
   * @param record with the elements that were asked for by id, also absent ones, or with the live elements of a page
   * @param lastPlace where a page ends; otherwise {@link Key#LAST_PLACE}
   * @param survey of a range, without sum and changed ids; otherwise {@link Survey#NONE}
   */
  record Seen(StoredRecord record, Summary summary, int lastPlace, Survey survey) implements StoreAnswer {
    public Seen(StoredRecord record, Summary summary) {
      this(record, summary, Key.LAST_PLACE, Survey.NONE);
    }
  }

  /**
   * Answers a put: the write's dot, the whole new record, and what was there before.
   *
   * @param unseen how many siblings the write superseded without having seen them, because only the latest is kept
   */
  record Stored(Dot dot, StoredRecord record, Before before, int unseen) implements StoreAnswer {
    public Stored(Dot dot, StoredRecord record, Before before) {
      this(dot, record, before, 0);
    }
  }

  /**
   * Answers a merge.
   *
   * @param counts the record afterwards, if it contains more than the incoming one and that has a count. So an
   *   increment can return the number that a quorum has. Also if a later value hides the incoming write of a key that
   *   batches write, so that its coordinator learns whether a batch has read it. Otherwise {@link StoredRecord#EMPTY}
   */
  record Merged(Before before, StoredRecord counts) implements StoreAnswer {
    public Merged(Before before) {
      this(before, StoredRecord.EMPTY);
    }
  }

  /**
   * Answers a scan: keys with a live value, in order, and where the next page starts. That is {@link ScanPoint#END} if
   * nothing is left in the ranges.
   */
  record Page(List<Key> keys, ScanPoint next) implements StoreAnswer {}

  /** Answers a {@link StoreStep.SumElements}. A part that ends behind {@code lastPlace} is incomplete. */
  record ElementSums(List<Part> parts, int lastPlace) implements StoreAnswer {
    public record Part(int count, long bytes, long checksum) {}
  }

  /** Answers a {@link LendStep} with a dot above the version of the record. */
  record Lent(Dot dot, VersionVector past) implements StoreAnswer {}

  /** Answers a {@link LoanStep.Take}. The record contains all earlier writes of the actor to this key. */
  record LentActor(long actor, StoredRecord record) implements StoreAnswer {}

  record Counted(long keys) implements StoreAnswer {}

  /** Answers a {@link CountWithHashes}, with a part for each range. */
  record Counts(List<Part> parts) implements StoreAnswer {
    public record Part(long keys, List<Long> hashes) {
      /** The replica may lack writes of the range. */
      public static final Part UNKNOWN = new Part(0, List.of());
    }
  }

  record Confirmed(boolean holds) implements StoreAnswer {}

  /**
   * The answer of a replica that is catching up. Its content is correct but may lack acknowledged writes, so it does
   * not count towards a quorum.
   *
   * @param hasLostSynced whether the replica may have lost synced writes, too. Such an answer counts at no level, and
   *   is no proof for catching up
   */
  record CatchingUp(StoreAnswer content, boolean hasLostSynced) implements StoreAnswer {
    public CatchingUp {
      if (content instanceof CatchingUp) {
        throw new IllegalArgumentException("an answer is marked as catching up twice");
      }
    }

    public CatchingUp(StoreAnswer content) {
      this(content, false);
    }

    public static StoreAnswer unless(int slot, StepContext context, StoreAnswer content) {
      return context.wholeness(slot).isCatchingUp()
          ? new CatchingUp(content.content(), context.hasLostSynced(slot))
          : content;
    }

    /** @param lacking the states of those slots of the answer that lack records */
    public static StoreAnswer ifAny(Stream<Wholeness> lacking, StoreAnswer content) {
      return lacking.map(Wholeness::lacksPromises).reduce(Boolean::logicalOr)
          .<StoreAnswer>map(hasLostSynced -> new CatchingUp(content, hasLostSynced)).orElse(content);
    }
  }

  /**
   * The answer to a plain step on a key that batches lock. It counts only after these batches have ended.
   *
   * @param isContended whether plain writes of the key make batches fail
   */
  record Locked(StoreAnswer answer, List<Long> batches, boolean isContended) implements StoreAnswer {
    /** How long a key counts as contended, at its replica and at a coordinator. */
    public static final long CONTENDED_MILLIS = 3_000;

    @Override
    public StoreAnswer content() {
      return answer.content();
    }
  }

  /** The answer itself, without a mark that the replica is catching up. */
  default StoreAnswer content() {
    return this;
  }

  /** The same answer to a merge, from a replica that has lost synced writes of the slot. */
  default StoreAnswer withLoss() {
    return switch (this) {
      case Merged merged -> new CatchingUp(merged, true);
      case Locked it -> new Locked(it.answer().withLoss(), it.batches(), it.isContended());
      default -> this;
    };
  }

  /** The reverse of {@link #withLoss}. It is the same object if there is no such mark. */
  @SuppressWarnings("ReferenceEquality")
  default StoreAnswer withoutLoss() {
    return switch (this) {
      case CatchingUp it when it.content() instanceof Merged -> it.content();
      case Locked it when it.answer().withoutLoss() != it.answer() ->
        new Locked(it.answer().content(), it.batches(), it.isContended());
      default -> this;
    };
  }

  /** As {@link CatchingUp#hasLostSynced}. */
  default boolean hasLostSynced() {
    return false;
  }

  /** The step was not performed, or not reliably. This never means "not found". */
  record Failed(Cause cause, String reason) implements StoreAnswer {
    /** The answer to a read of a key that {@linkplain StepContext#isUnsettled is unsettled}. */
    public static final Failed UNSETTLED = new Failed(Cause.COUNTING,
        "an operation of the former release on this key is being completed; this needs a majority of its replicas");

    /** Begins the reason of each refusal that takes the place of a large answer. */
    public static final String NO_ROOM = "too many large answers are waiting";

    /** @param limit the setting whose memory the earlier answers fill */
    public static Failed withoutRoom(String limit) {
      return new Failed(Cause.BUSY, NO_ROOM + " (" + limit + ")");
    }

    public boolean isOfDisk() { return cause == Cause.DISK || cause == Cause.COMMIT; }
  }

  /**
   * The slot has other owners by now than the sender knew. The step was not performed.
   *
   * @param epoch of the topology that the replica follows
   */
  record Moved(long epoch) implements StoreAnswer {}

  enum Cause {
    /** The disk is full or failing, and the step was not tried. Reads may still work. */
    DISK,
    /** The step failed while it was written. It is gone from memory, but may reappear after the next start. */
    COMMIT,
    LATE,
    /** A client's context contains a time that is not possible. */
    BAD_CONTEXT,
    /** The replica has not seen a write that this one must follow. */
    BEHIND,
    /** The key has as many concurrent values as allowed. */
    SIBLINGS,
    BUSY,
    /** The answer needs background work that has begun, such as a count. A later step will have it. */
    COUNTING,
    /** No answer came, so the step may have been performed. The node that asked creates this answer itself. */
    LOST,
    /** The key holds another type of value than the write needs. */
    WRONG_TYPE
  }

  /**
   * The latest sibling before a step. With it, a delete can report whether there was a value, without a read.
   *
   * @param rank 0 if there was none
   * @param isUnseen whether there was a collection or a count that the write does not delete, because its coordinator
   *   had not seen it. Only a coordinator of format 6 uses it, and makes the write again
   * @param batchHlc the time of its dot if a batch has written it, otherwise 0. A batch inherits a rank. So only this
   *   time shows which of two replicas with equal ranks is ahead
   */
  record Before(long rank, long actor, boolean isLive, boolean isUnseen, long batchHlc) {
    public static final Before NOTHING = new Before(0, 0, false);

    public Before(long rank, long actor, boolean isLive) {
      this(rank, actor, isLive, false);
    }

    public Before(long rank, long actor, boolean isLive, boolean isUnseen) {
      this(rank, actor, isLive, isUnseen, 0);
    }

    static Before of(StoredRecord record, long wallMillis) {
      return of(record, record, wallMillis);
    }

    /**
     * Writes of elements are made after a quorum was read. So nothing can hide them, and this is not needed.
     *
     * @param incoming the record that a replica merges
     */
    static Before of(StoredRecord record, StoredRecord incoming, long wallMillis) {
      if (record.siblings().isEmpty() || !incoming.elements().isEmpty()) {
        return NOTHING;
      }
      var latest = record.ranked().getLast();
      return new Before(latest.rank(), latest.dot().actor(), record.isLive(wallMillis),
          hasUnseen(record, incoming), latest.dot().actor() == Dot.BATCHES ? latest.dot().hlc() : 0);
    }

    /** A write that a batch may have read is not made again, unless the batch may have added older counts to it. */
    private static boolean hasUnseen(StoredRecord record, StoredRecord incoming) {
      if (!incoming.siblings().isEmpty() && record.mayHaveBatchAfter(incoming.siblings().getLast().dot())) {
        return !incoming.hasCounts() && record.siblings().stream()
            .anyMatch(it -> it.dot().actor() == Dot.BATCHES && incoming.knowsFewerCountsThan(it));
      }
      for (var sibling : record.siblings()) {
        if (sibling.content().isCount() && !incoming.version().covers(sibling.dot()) && !incoming.hasCounts()) {
          return true;
        }
        if (sibling.content().isCollection() && !sibling.content().isTombstone()
            && incoming.latest().filter(it -> !it.content().isCollection()
                && !it.content().collection().deleted().covers(sibling.dot())).isPresent()) {
          return true;
        }
        // That deletion may never reach the other replicas, which still hold what it has deleted.
        if (incoming.deletesLessThan(sibling)) {
          return true;
        }
      }
      return false;
    }

    public boolean isLaterThan(Dot write) {
      return new Dot(actor, rank).compareTo(write) > 0;
    }

    public Before or(Before other) {
      var later = new Dot(actor, rank).compareTo(new Dot(other.actor, other.rank)) >= 0 ? this : other;
      var ofLaterBatch = batchHlc > other.batchHlc ? this : other;
      var newest = rank == other.rank && batchHlc != other.batchHlc ? ofLaterBatch : later;
      return new Before(later.rank, later.actor, newest.isLive, isUnseen || other.isUnseen, newest.batchHlc);
    }
  }
}
