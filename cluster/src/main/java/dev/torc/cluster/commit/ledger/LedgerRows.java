package dev.torc.cluster.commit.ledger;

import dev.torc.cluster.data.batch.Batch;
import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.batch.Proposal;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.network.wire.BatchCodec;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Combines the rows that one replica has written into two databases, or before and behind a torn part of its log. */
public final class LedgerRows {
  private LedgerRows() {}

  /**
   * The row that keeps each vote and each promise of both.
   *
   * @param held in the database that the replica uses
   * @throws dev.torc.protocol.binary.MalformedException if a row is damaged
   */
  public static Bytes merge(Bytes name, Optional<Bytes> held, Bytes found) {
    if (StagedPieces.isRow(name)) {
      BatchCodec.readPiece(found);
      return held.orElse(found);
    }
    if (!Entries.isBatch(name)) {
      long stampMillis = new ByteReader(found.array()).i64();
      return held.filter(it -> new ByteReader(it.array()).i64() > stampMillis).orElse(found);
    }
    var entry = Entry.decode(found);
    return held.map(it -> merge(Entry.decode(it), entry).encoded(new ByteWriter(0))).orElse(found);
  }

  /**
   * A row of a former disk, without the keys of other slots. Its vote still decides the batch. But those keys may have
   * been deleted and reaped since, so their writes must not be merged.
   *
   * @throws dev.torc.protocol.binary.MalformedException if the row is damaged
   */
  public static Bytes within(SlotSet slots, Bytes name, Bytes row) {
    var out = new ByteWriter(0);
    if (StagedPieces.isRow(name)) {
      within(slots, BatchCodec.readPiece(row)).forEach(part -> BatchCodec.write(part, out));
      return out.finish();
    }
    if (!Entries.isBatch(name)) {
      return row;
    }
    var entry = Entry.decode(row);
    var batch = new Batch(entry.header(), within(slots, entry.batch().keys()), entry.batch().replies());
    return new Entry(batch, entry.hasVotedYes(), entry.promised(), entry.accepted(), entry.verdict()).encoded(out);
  }

  private static List<KeyPart> within(SlotSet slots, List<KeyPart> parts) {
    return parts.stream().filter(part -> slots.contains(part.key().slot())).toList();
  }

  /** A lock stays although the other row has its outcome, because the merge of its writes may be lost. */
  private static Entry merge(Entry held, Entry found) {
    if (held.verdict().isPresent() || found.verdict().isPresent()) {
      return held.verdict().isPresent() || held.isLocking() ? held : found;
    }
    var accepted = Stream.concat(held.accepted().stream(), found.accepted().stream())
        .max(Comparator.comparingLong(Proposal::ballot));
    var voted = held.hasVotedYes() ? held : found;
    return new Entry(voted.batch(), voted.hasVotedYes(), Math.max(held.promised(), found.promised()), accepted,
        Optional.empty());
  }
}
