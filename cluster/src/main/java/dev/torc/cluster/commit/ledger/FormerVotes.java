package dev.torc.cluster.commit.ledger;

import dev.torc.cluster.commit.batch.Batch;
import dev.torc.cluster.commit.batch.KeyPart;
import dev.torc.cluster.ring.SlotSet;
import dev.torc.cluster.wire.BatchCodec;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import java.util.List;

/**
 * The rows of the ledger of a former disk. Its votes still decide their batches. But their writes are merged only in
 * the slots that are salvaged, because the keys of the others may have been deleted and reaped since.
 */
public final class FormerVotes {
  private FormerVotes() {}

  /**
   * The row without the keys of other slots.
   *
   * @throws MalformedException if the row is damaged
   */
  public static Bytes within(SlotSet slots, Bytes name, Bytes row) {
    if (StagedPieces.isRow(name)) {
      var out = new ByteWriter(row.size());
      within(slots, BatchCodec.readPiece(row)).forEach(part -> BatchCodec.write(part, out));
      return out.finish();
    }
    if (!Entries.isBatch(name)) {
      return row;
    }
    var entry = Entry.decode(row);
    var batch = new Batch(entry.header(), within(slots, entry.batch().keys()), entry.batch().replies());
    return new Entry(batch, entry.hasVotedYes(), entry.promised(), entry.accepted(), entry.verdict())
        .encoded(new ByteWriter(row.size()));
  }

  private static List<KeyPart> within(SlotSet slots, List<KeyPart> parts) {
    return parts.stream().filter(part -> slots.contains(part.key().slot())).toList();
  }
}
