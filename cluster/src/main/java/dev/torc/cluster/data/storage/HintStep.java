package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Steps on hints. A hint is a record that a node holds for a replica that could not be reached. Hints are stored apart
 * from the node's own records and are as durable. A hint is dropped only if it is still exactly the record that was
 * delivered or handed over. If something was added meanwhile, it stays.
 */
public sealed interface HintStep extends StoreStep {

  /** A step on one key may be part of a client's write or read, so it is not background work. */
  @Override
  default boolean isBackground() { return !(this instanceof OnKey); }

  /** The slot whose shard performs the step. Steps on the hints of all keys go to the first shard. */
  default int slot() {
    return 0;
  }

  /** A step on one key's hints. */
  sealed interface OnKey extends HintStep {
    Key key();

    /** The owners whose hints the step needs, none twice, at least one. */
    List<NodeId> owners();

    /** The ids of the elements whose hints the step needs as well, none twice. */
    default List<Bytes> elements() {
      return List.of();
    }

    /**
     * @param current the owners' hints in the same order, with {@link Hint#NONE} where there is none; with the
     *   {@link #elements()}
     */
    Applied apply(List<Hint> current, StepContext at);

    /** As {@link StoreStep.OnKey#isEnough(Bytes, StoredRecord)}, for the hint of an element. */
    default boolean isEnough(Bytes id, StoredRecord outline) {
      return false;
    }

    /** Whether a store that cannot write can perform it. */
    default boolean isReadOnly() { return false; }

    @Override
    default int slot() {
      return key().slot();
    }
  }

  /** The hints after a step, in the same order. They are the same objects if the step changed nothing. */
  record Applied(List<Hint> hints, StoreAnswer answer) {
    private Applied(Hint only, StoreAnswer answer) {
      this(List.of(only), answer);
    }
  }

  /** Keeps a record for its owner, as a hint or {@linkplain HintQuota as a note}. Answered like a merge. */
  record Keep(NodeId owner, Key key, StoredRecord incoming) implements OnKey {
    public Keep {
      Outlines.requireWhole(incoming);
    }

    @Override
    public List<Bytes> elements() {
      return merge().elements();
    }

    public StoreStep.Merge merge() {
      return new StoreStep.Merge(key, incoming);
    }

    @Override
    public boolean isEnough(Bytes id, StoredRecord outline) {
      return Outlines.allOmitted(outline, it -> incoming.element(id).hasSuperseded(it.dot()));
    }

    @Override
    public List<NodeId> owners() {
      return List.of(owner);
    }

    @Override
    public Applied apply(List<Hint> current, StepContext at) {
      if (!at.isKeeper(key) && !FarWrites.isAllOf(incoming)) {
        return new Applied(current, notKept(key));
      }
      at.clock().fold(incoming.version().greatestHlc(), at.now());
      var hint = current.getFirst();
      return new Applied(hint.with(incoming, at),
          new StoreAnswer.Merged(StoreAnswer.Before.of(hint.record(), at.now().wallMillis())));
    }

    @Override
    public boolean storesValue() {
      return !ReapStep.isDeleted(incoming);
    }

    @Override
    public long valueBytes() {
      return incoming.heldBytes();
    }
  }

  /**
   * A new write while no replica of the key can be reached, so this node must stamp it without being a replica. The
   * write supersedes what this node holds for any of the replicas, and is kept for the first. It is stamped under an
   * actor of its own, which is stored with the hint. When the hint is dropped, the actor is not used again, because
   * this node then no longer knows what it stamped.
   *
   * @param owners all replicas of the key
   */
  record PutKept(List<NodeId> owners, StoreStep.Put put) implements OnKey {
    public PutKept {
      owners = List.copyOf(owners);
    }

    @Override
    public Key key() {
      return put.key();
    }

    @Override
    public List<Bytes> elements() {
      return put.elements();
    }

    @Override
    public boolean isEnough(Bytes id, StoredRecord outline) {
      return put.isEnough(id, outline);
    }

    @Override
    public Applied apply(List<Hint> current, StepContext at) {
      var own = current.getFirst();
      long actor = own.stamper(at);
      boolean isKeeper = at.isKeeper(key());
      var applied = (isKeeper ? put : put.far()).applyAs(actor, merged(current), at);
      if (!(applied.answer() instanceof StoreAnswer.Stored)) {
        return new Applied(current, applied.answer());
      }
      if (!isKeeper && !FarWrites.isAllOf(applied.record())) {
        return new Applied(current, notKept(key()));
      }
      var hints = new ArrayList<>(current);
      hints.set(0, own.stamped(applied.record(), actor, at));
      return new Applied(hints, applied.answer());
    }

    @Override
    public boolean storesValue() {
      return put.storesValue();
    }

    @Override
    public long valueBytes() {
      return put.valueBytes();
    }
  }

  /** Reads the merged hints of a key for all its replicas. Answered like {@link StoreStep.Fetch}. */
  record FetchKept(Key key, List<NodeId> owners, int valueLimitBytes, List<Bytes> elements,
      int outlineAboveBytes) implements OnKey, ReadStep {
    public FetchKept {
      owners = List.copyOf(owners);
      elements = List.copyOf(elements);
    }

    public FetchKept(Key key, List<NodeId> owners, int valueLimitBytes, List<Bytes> elements) {
      this(key, owners, valueLimitBytes, elements, Outlines.WHOLE);
    }

    @Override
    public FetchKept outlining(int aboveBytes) {
      return new FetchKept(key, owners, valueLimitBytes, elements, aboveBytes);
    }

    @Override
    public boolean isEnough(Bytes id, StoredRecord outline) {
      return Outlines.hasUpTo(outline, outlineAboveBytes);
    }

    @Override
    public Applied apply(List<Hint> current, StepContext at) {
      var fetch = new StoreStep.Fetch(key, valueLimitBytes).outlining(outlineAboveBytes);
      return new Applied(current, fetch.apply(merged(current), at).answer().content());
    }

    @Override
    public boolean isReadOnly() { return true; }
  }

  /** Why a hint is dropped. */
  enum Why {
    /** The owner has it on disk. */
    DELIVERED,
    /** It was too old or above the soft limit, and another replica of the key has it on disk. */
    HANDED_OVER;

    /**
     * Whether the owner has missed the write. The store remembers that beyond restarts and reports it with
     * {@link HintAnswer.Tally}.
     */
    public boolean isMissed() { return this != DELIVERED; }
  }

  /**
   * Drops a hint. Answered with {@link StoreAnswer.Confirmed}: whether it is gone now.
   *
   * @param record that was delivered; if more was added since, the hint stays
   */
  record Drop(NodeId owner, Key key, StoredRecord record, Why why) implements OnKey {
    @Override
    public List<NodeId> owners() {
      return List.of(owner);
    }

    @Override
    public Applied apply(List<Hint> current, StepContext at) {
      var hint = current.getFirst();
      boolean gone = hint.isNone() || hint.record().equals(record) && !at.keepsAll();
      return new Applied(gone ? Hint.NONE : hint, new StoreAnswer.Confirmed(gone));
    }
  }

  /**
   * Lists hints of an owner in the order of their keys, as many as the store can read at once. Answered with
   * {@link HintAnswer.Listed}.
   *
   * @param after the last key of the page before; empty for the first page
   */
  record ListKept(NodeId owner, Optional<Key> after, int limit) implements HintStep {}

  /**
   * Lists the oldest hints of all owners, in the order in which they began. Answered with {@link HintAnswer.Listed}.
   *
   * @param fromMillis only hints that began at this time or later
   */
  record ListOldest(long fromMillis, int limit) implements HintStep {}

  /**
   * Reports to a node that it will not get some of the hints for it. The node then compares its records with the other
   * replicas at once. Answered with {@link StoreAnswer.Confirmed}.
   */
  record ReportMissed() implements HintStep {}

  /** Counts the hints. Answered with {@link HintAnswer.Tally}. */
  record CountKept() implements HintStep {}

  /** Counts the hints for a reaper, and takes a watermark. Answered with {@link ReapAnswer.Reported}. */
  record Report() implements HintStep {}

  private static StoreAnswer notKept(Key key) {
    return new StoreAnswer.Failed(StoreAnswer.Cause.BUSY,
        "no replica of slot " + key.slot() + " and none of its nearest fallbacks can be reached");
  }

  private static StoredRecord merged(List<Hint> hints) {
    var merged = StoredRecord.EMPTY;
    for (var hint : hints) {
      merged = merged.merge(hint.record());
    }
    return merged;
  }
}
