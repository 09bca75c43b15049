package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.batch.Conflict;
import dev.torc.cluster.data.batch.KeptReply;
import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.batch.Proposal;
import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** The answers to a {@link BatchStep}. */
public sealed interface BatchAnswer extends StoreAnswer {
  /** A vote against the batch that ends as a lock does: with an outcome. */
  StoreAnswer DECIDING = new Failed(Cause.BUSY, "the batch, or another one with its request, is being decided");
  StoreAnswer HELD_BACK = new Failed(Cause.BUSY, "a backup is being taken");
  /** Unlike a disk that fails, this one may take smaller batches. */
  StoreAnswer NO_ROOM = new StoreAnswer.Failed(StoreAnswer.Cause.DISK,
      "the disk has no room for the writes of a large command");

  /** @param unsettled the voters whose watermarks are overdue at this ledger */
  record Yes(List<NodeId> unsettled) implements BatchAnswer {
    public Yes() {
      this(List.of());
    }
  }

  /** A vote against the batch, for some of its keys. */
  record Conflicting(List<Conflict> conflicts) implements BatchAnswer {}

  /**
   * A vote against the batch, because a committed batch had these of its requests.
   *
   * @param places of the committed batches
   * @param commitMillis the latest of their commit times, or {@link BatchHeader#NO_COMMIT_TIME}. From format 7 on
   */
  record Done(List<KeptReply> replies, List<Place> places, long commitMillis) implements BatchAnswer {
    public Optional<KeptReply> replyOf(long request) {
      return replies.stream().filter(kept -> kept.request() == request).findFirst();
    }
  }

  /** A vote against the batch, because its stamp is not above this one. */
  record Fenced(long stampMillis) implements BatchAnswer {}

  /** @param accepted the proposal with the greatest ballot that the replica has accepted */
  record Promised(boolean hasVotedYes, Optional<Proposal> accepted) implements BatchAnswer {}

  record Accepted() implements BatchAnswer {}

  /** The replica has promised this greater ballot. */
  record Preempted(long ballot) implements BatchAnswer {}

  /** The replica knows the outcome. */
  record Decided(Verdict verdict) implements BatchAnswer {}

  /**
   * The node takes no part in the decision: it has lost what it has promised, or was no replica.
   *
   * @param hasVotedYes whether it can still read its yes
   */
  record Outside(boolean hasVotedYes) implements BatchAnswer {}

  /**
   * @param overdue the batches whose locks are older than their patience
   * @param suspect the other batches without pieces whose locks are older than the least patience
   */
  record Reviewed(List<BatchHeader> overdue, List<BatchHeader> suspect, List<NodeId> voters) implements BatchAnswer {}

  /**
   * The replica has settled each batch that is kept until before this time, but for the exceptions. It holds no lock of
   * such a batch, will take none, and is in no round of its recovery.
   *
   * @param formerMillis a batch up to this stamp is not settled, because a former disk may return with its vote; 0 if
   *   none can
   */
  record Watermark(long beforeMillis, List<Long> exceptions, long formerMillis) implements BatchAnswer {}

  /** @param relayed the last watermarks that the replica has got of the silent voters */
  record Watermarks(Watermark own, Map<NodeId, Watermark> relayed) implements BatchAnswer {}

  /**
   * A page of the outcomes and replies that a replica keeps.
   *
   * @param last where the next page follows; empty after the last page
   */
  record Ended(List<Bytes> rows, OptionalLong last) implements BatchAnswer {}
}
