package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.batch.Batch;
import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.batch.Bid;
import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.batch.Proposal;
import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** A step for a node's ledger, which holds its locks and votes, and the outcomes of batches. */
public sealed interface BatchStep extends StoreStep {

  /**
   * Asks for a vote. The answer is {@link BatchAnswer.Yes} after the batch is on disk and its keys are locked. If the
   * replica knows by an {@link End} that the batch is committed, it merges the writes without a vote. The answer is
   * then {@link StoreAnswer.Confirmed}.
   *
   * @param isRepeated whether earlier batches of these requests have found the keys changed
   * @param isNear whether the executor has synced its own yes, and one more is a majority of each key. A yes then also
   *   accepts {@link Proposal#NEAR}
   * @param bid empty if the batch passes all leases, and asks for none
   */
  record Prepare(Batch batch, boolean isRepeated, boolean isNear, Optional<Bid> bid) implements BatchStep {
    public Prepare(Batch batch, boolean isRepeated) {
      this(batch, isRepeated, false, Optional.empty());
    }

    @Override
    public long valueBytes() {
      return batch.bytes();
    }
  }

  /**
   * Passes a {@link Piece} before its batch. The replica tests and locks its keys as for a vote, and stores it without
   * a sync. The answer is {@link StoreAnswer.Confirmed}, and promises nothing.
   *
   * @param parts empty to show only that the executor is alive
   */
  record Stage(long batch, long epoch, int number, Bytes parts, boolean isRepeated) implements BatchStep {
    @Override
    public long valueBytes() {
      return parts.size();
    }
  }

  /** Asks for the vote on a batch with so many pieces for this replica. */
  record PrepareStaged(Prepare prepare, int pieces) implements BatchStep {
    @Override
    public long valueBytes() {
      return prepare.valueBytes();
    }
  }

  /**
   * The claim of a long request. It comes before the claims of short requests. The answer is
   * {@link BatchAnswer.Conflicting} while an earlier claim or a write is in the way. The claim is kept all the same.
   */
  record LongClaim(Claim claim) implements BatchStep {}

  /**
   * The tests of {@link Prepare} for a batch without writes. It takes no lock and stores nothing.
   *
   * @param isRepeated whether several earlier checks of these requests have found the keys changed
   */
  record Check(long epoch, List<KeyPart> keys, boolean isRepeated) implements BatchStep {}

  /**
   * Keeps keys for the executor of a request that other batches have overtaken. Of two claims, that with the earlier
   * deadline counts. It replaces an earlier claim of the request.
   *
   * @param executor as {@link BatchHeader#executor}
   * @param keys empty to end the claim
   */
  record Claim(long request, long deadlineMillis, int executor, List<Key> keys, long millis) implements BatchStep {}

  /**
   * The first phase of Paxos. From now on the replica does not vote yes.
   *
   * @param untilMillis the wall time at which the round ends
   */
  record Recover(BatchHeader header, long ballot, long untilMillis) implements BatchStep {}

  /** The second phase of Paxos. */
  record Accept(BatchHeader header, Proposal proposal, long untilMillis) implements BatchStep {}

  /**
   * The outcome. The replica merges the writes of a committed batch, and releases the locks.
   *
   * @param batch for a replica that may not have stored it. Without it, a commit waits for the replica's vote. The
   *   answer then says nothing about the writes, unless the replica had voted yes
   */
  record End(long id, Verdict verdict, Optional<Batch> batch) implements BatchStep {
    @Override
    public long valueBytes() {
      return batch.isPresent() ? batch.get().bytes() : 0;
    }
  }

  /**
   * Answered with {@link StoreAnswer.Confirmed} once these batches hold no lock here, or after this time. While a batch
   * in pieces holds one, {@link BatchAnswer.Conflicting} comes early and invites the question again.
   */
  record Await(List<Long> batches, long mostMillis) implements BatchStep {}

  /**
   * Asks the own ledger which locks are overdue. Answered with {@link BatchAnswer.Reviewed}.
   *
   * @param withVoters whether the answer names the voters of the batches that are old enough to be forgotten
   */
  record Review(boolean withVoters) implements BatchStep {}

  /**
   * Asks which old batches the replica still needs. Answered with {@link BatchAnswer.Watermark}, after a sync.
   *
   * @param silent voters that do not answer the sender. If there are any, the answer is {@link BatchAnswer.Watermarks}
   */
  record AskWatermark(List<NodeId> silent) implements BatchStep {
    public AskWatermark() {
      this(List.of());
    }
  }

  /** Drops the batches that none of their voters needs, by their answers. For the own ledger. */
  record Forget(Map<NodeId, BatchAnswer.Watermark> watermarks) implements BatchStep {}

  /**
   * Comes before a replica copies slots of which it has no rows. The source refuses batches up to the stamp from now
   * on, as it refuses those of an earlier epoch. It answers with {@link BatchAnswer.Ended} when its present locks in
   * the slots have ended. The answer is marked {@link StoreAnswer.CatchingUp} if the source has lost rows itself.
   *
   * @param after empty for the first page, then {@link BatchAnswer.Ended#last}
   */
  record Fence(SlotRange slots, long stampMillis, OptionalLong after) implements BatchStep {}

  /**
   * Takes over the rows of a {@link Fence}. The replica takes no part in batches of these slots up to the stamp. For
   * the own ledger, before the slots are marked as whole. Answered with {@link StoreAnswer.Confirmed}.
   */
  record Adopt(SlotRange slots, long stampMillis, List<Bytes> rows) implements BatchStep {}
}
