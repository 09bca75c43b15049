package dev.torc.cluster.commit.ledger;

import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * Which batches a disk takes. One that is nearly full takes those that free more than they store.
 *
 * <p>
 * The reserve of a disk covers the merge of a small batch. That of a large one takes many writes, and must not stop
 * between them. So no piece and no batch is taken unless room remains for the merge of all staged pieces.
 */
record DiskRoom(LedgerStore store, StagedPieces staged) {
  /** The name of an element is in its record, in the order of its collection, and in the queue of expiry or reaping. */
  private static final int COPIES_OF_A_NAME = 3;
  /** What these rows take apart from names and value. */
  private static final int ROWS_BYTES = 128;

  /** What a record takes apart from its name and its value. */
  private static final int RECORD_BYTES = 32;

  /** So many elements show the size of those that a deletion of the whole key removes. */
  private static final int SAMPLE = 16;

  Optional<StoreAnswer> refusal(List<KeyPart> parts) {
    return refusal(parts, staged.unmergedBytes());
  }

  Optional<StoreAnswer> refusalOfPiece(List<KeyPart> parts) {
    return refusal(parts, staged.unmergedBytes() + mergeBytes(parts));
  }

  private Optional<StoreAnswer> refusal(List<KeyPart> parts, long neededBytes) {
    return store.refusal(true).flatMap(why -> frees(parts) ? store.refusal(false) : Optional.of(why))
        .<StoreAnswer>map(why -> new StoreAnswer.Failed(StoreAnswer.Cause.DISK, why))
        .or(() -> neededBytes == 0 || store.hasRoom(neededBytes) ? Optional.empty() : Optional.of(BatchAnswer.NO_ROOM));
  }

  /** A generous estimate of what their merge adds to the tables. Removed data frees its space only later. */
  static long mergeBytes(List<KeyPart> parts) {
    long bytes = 0;
    for (var part : parts) {
      if (part.isWritten()) {
        long keyBytes = part.key().bytes().size();
        bytes += ROWS_BYTES + COPIES_OF_A_NAME * keyBytes + part.writes().valueBytes();
        for (var element : part.writes().elements()) {
          bytes += ROWS_BYTES + keyBytes + (long) COPIES_OF_A_NAME * element.id().size();
        }
      }
    }
    return bytes;
  }

  static boolean isRefusal(StoreAnswer answer) {
    return answer instanceof StoreAnswer.Failed failed && failed.cause() == StoreAnswer.Cause.DISK;
  }

  private boolean frees(List<KeyPart> parts) {
    return parts.stream().noneMatch(KeyPart::addsValues)
        || parts.stream().filter(KeyPart::isWritten).mapToLong(this::growthBytes).sum() < 0;
  }

  /** An estimate. It is negative if the writes free space. */
  private long growthBytes(KeyPart part) {
    var writes = part.writes();
    if (!(look(part,
        new Selected.Ids(writes.elements().stream().map(Element::id).toList())) instanceof StoreAnswer.Seen seen)) {
      return part.bytes();
    }
    var before = seen.record();
    var after = before.merge(writes);
    long growth = growthBytes(part.key().bytes(), before, after);
    for (var element : after.elements()) {
      growth += growthBytes(element.id(), before.element(element.id()), element.record());
    }
    if (seen.summary().count() > 0 && !after.deleted(0).equals(before.deleted(0))
        && look(part, new Selected.Page(Summary.typeOf(before), 0, SAMPLE)) instanceof StoreAnswer.Seen page) {
      var sample = page.record().elements();
      long removed = sample.stream().filter(it -> it.live(after.deleted(0), 0).isEmpty())
          .mapToLong(it -> bytes(it.id(), it.record())).sum();
      // A short trim of a stream may miss the sample.
      // Among many removed elements, the sample may be empty.
      long count = seen.summary().count();
      growth -= Math.max(RECORD_BYTES, sample.isEmpty() ? RECORD_BYTES * count : removed * count / sample.size());
    }
    return growth;
  }

  /** An earlier expiry frees the space sooner. */
  private static long growthBytes(Bytes name, StoredRecord before, StoredRecord after) {
    return bytes(name, after) - bytes(name, before) - (expiry(after) < expiry(before) ? 1 : 0);
  }

  private static long expiry(StoredRecord record) {
    return Summary.expiry(record, VersionVector.EMPTY);
  }

  private static long bytes(Bytes name, StoredRecord record) {
    return record.siblings().stream().map(Sibling::content).filter(it -> !it.isTombstone())
        .mapToLong(it -> RECORD_BYTES + name.size() + it.payload().size()).sum();
  }

  private StoreAnswer look(KeyPart part, Selected selected) {
    return store.perform(List.of(new StoreStep.Look(part.key(), selected, Outlines.SMALL_BYTES))).getFirst().content();
  }
}
