package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import java.util.Optional;

/**
 * What a store logs of one step, so that a restore can repeat it.
 *
 * @param millis a restore to this time or a later one merges the record
 * @param key may be that of an element
 * @param record with the elements that the step has written. It is no outline
 */
public record Change(long millis, Key key, StoredRecord record) {
  /**
   * What a store logs of a step that it has performed. A store does not ask for the merges of a {@link SlotStep.Fill}
   * or of a salvage.
   *
   * @param before what the step has got: the record with its elements, or that of the first owner's hint
   */
  public static Optional<Change> of(StoreStep step, StoredRecord before, StoreAnswer answer, Stamper at) {
    if (answer instanceof StoreAnswer.Stored stored) {
      var key = step instanceof HintStep.OnKey kept ? kept.key() : ((StoreStep.OnKey) step).key();
      return Optional.of(plain(key, stored.record(), at));
    }
    if (!(answer instanceof StoreAnswer.Merged)) {
      return Optional.empty();
    }
    return switch (step) {
      // A repair may have brought the writes before, and has not logged them.
      case StoreStep.Commit it -> Optional.of(new Change(it.commitMillis(), it.key(), it.incoming()));
      case StoreStep.Merge it -> ofMerge(it.key(), it.incoming(), before, at);
      case HintStep.Keep it -> ofMerge(it.key(), it.incoming(), before, at);
      default -> Optional.empty();
    };
  }

  private static Optional<Change> ofMerge(Key key, StoredRecord incoming, StoredRecord before, Stamper at) {
    boolean isNew = hasPlainWrite(incoming, before);
    for (int i = 0; i < incoming.elements().size() && !isNew; i++) {
      var element = incoming.elements().get(i);
      isNew = hasPlainWrite(element.record(), before.element(element.id()));
    }
    return isNew && !(key.isElement() && mayShowBatch(incoming))
        ? Optional.of(plain(key, incoming, at))
        : Optional.empty();
  }

  private static boolean hasPlainWrite(StoredRecord incoming, StoredRecord before) {
    for (var sibling : incoming.siblings()) {
      if (!Dot.isReserved(sibling.dot().actor()) && !before.version().covers(sibling.dot())) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether a batch may have changed or deleted this element after its plain writes. Only the record of the key has the
   * commit time, so the element alone would show a part of that batch too early.
   */
  private static boolean mayShowBatch(StoredRecord element) {
    return !element.hasValue() || element.version().greatest().actor() == Dot.BATCHES;
  }

  /**
   * A late repair counts from its arrival, because a tombstone may have replaced its value under the same dot. The time
   * of a wrong clock is not followed.
   */
  private static Change plain(Key key, StoredRecord record, Stamper at) {
    long hlc = record.version().greatestHlc();
    for (var element : record.elements()) {
      hlc = Math.max(hlc, element.record().version().greatestHlc());
    }
    long millis = at.clock().isTooFarAhead(hlc, at.now()) ? at.now().wallMillis() : Hlc.millis(hlc);
    return new Change(Math.max(millis, at.clock().earliestMillis(at.now())), key, record);
  }
}
