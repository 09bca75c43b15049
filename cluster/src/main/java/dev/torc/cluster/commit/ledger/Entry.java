package dev.torc.cluster.commit.ledger;

import dev.torc.cluster.data.batch.Batch;
import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.batch.Proposal;
import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.network.wire.BatchCodec;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import java.util.Optional;

/**
 * What a replica stores of a batch. It is one row.
 *
 * @param batch with its keys only while it is {@link #isLocking}
 * @param promised no proposal below this ballot is accepted
 * @param verdict the outcome, once it is known here
 */
record Entry(Batch batch, boolean hasVotedYes, long promised, Optional<Proposal> accepted, Optional<Verdict> verdict) {
  private static final int FORM = 1;

  /** Of a batch for which the replica has not voted yes, and never will. */
  static Entry of(Batch batch) {
    return new Entry(batch.withoutKeys(), false, Proposal.EXECUTOR, Optional.empty(), Optional.empty());
  }

  /** Only for a batch without an entry, so it replaces no promise and no accepted proposal. */
  static Entry voted(Batch batch, boolean isNear) {
    return new Entry(batch, true, Proposal.EXECUTOR, isNear ? Optional.of(Proposal.NEAR) : Optional.empty(),
        Optional.empty());
  }

  BatchHeader header() {
    return batch.header();
  }

  boolean isLocking() { return hasVotedYes && verdict.isEmpty(); }

  /** Whether the replica has voted yes, and has accepted no abort. */
  boolean standsForCommit() {
    return hasVotedYes && accepted.stream().noneMatch(it -> it.verdict() == Verdict.ABORTED);
  }

  boolean isCommitted() { return verdict.isPresent() && verdict.get() == Verdict.COMMITTED; }

  Entry promising(long ballot) {
    return new Entry(batch, hasVotedYes, ballot, accepted, verdict);
  }

  Entry accepting(Proposal proposal) {
    return new Entry(batch, hasVotedYes, proposal.ballot(), Optional.of(proposal), verdict);
  }

  /** Only a committed batch keeps its replies. */
  Entry ended(Verdict outcome) {
    var kept = outcome == Verdict.COMMITTED ? batch.withoutKeys() : Batch.of(header());
    return new Entry(kept, hasVotedYes, promised, Optional.empty(), Optional.of(outcome));
  }

  /** @param out is used again, and is empty before and after */
  Bytes encoded(ByteWriter out) {
    BatchCodec.write(batch, out.u8(FORM)).bool(hasVotedYes).varint(promised).optional(accepted, BatchCodec::write)
        .optional(verdict, (outcome, to) -> to.u8(outcome.ordinal()));
    var row = Bytes.of(out.toArray());
    out.clear();
    return row;
  }

  /** @throws MalformedException if the bytes are no entry */
  static Entry decode(Bytes row) {
    var in = new ByteReader(row.array());
    int form = in.u8();
    if (form != FORM) {
      throw new MalformedException("an entry of form " + form);
    }
    var entry = new Entry(BatchCodec.readBatch(in), in.bool(), in.varint(), in.optional(BatchCodec::readProposal),
        in.optional(from -> from.oneOf(Verdict.values())));
    in.end();
    return entry;
  }
}
