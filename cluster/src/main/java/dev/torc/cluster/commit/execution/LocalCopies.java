package dev.torc.cluster.commit.execution;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads the copies of one round from the own store. That store answers at once, so the copies keep little. They never
 * have a large value. Beyond one piece, further keys are outlines, and the pages of all keys are dropped.
 */
final class LocalCopies {
  /** Called before each further step of a read for which the store counts many elements. It may end the run. */
  interface LongRead {
    void onStep();
  }

  private final Function<StoreStep.Look, StoreAnswer> store;
  private final LongRead longRead;
  private final List<KeyCopy> withParts = new ArrayList<>();
  private long rootBytes;
  private long partBytes;

  // The last whole record that no copy has. A command asks for its value several times.
  private KeyCopy lastCopy;
  private Bytes lastId;
  private StoredRecord last;

  LocalCopies(Function<StoreStep.Look, StoreAnswer> store, LongRead longRead) {
    this.store = store;
    this.longRead = longRead;
  }

  /** Empty if the store cannot answer for the key. */
  Optional<KeyCopy> copy(Key key) {
    if (!(store.apply(new StoreStep.Look(key, Selected.NONE, Outlines.LARGE_BYTES)) instanceof StoreAnswer.Seen seen)) {
      return Optional.empty();
    }
    boolean hasRoom = rootBytes < Outlines.PIECE_BYTES;
    var copy = new KeyCopy(key, KeyCopy.Origin.LOCAL,
        hasRoom ? seen.record() : Outlines.of(seen.record(), Outlines.SMALL_BYTES), seen.summary());
    rootBytes += copy.root.heldBytes();
    if (!hasRoom && !Outlines.isWhole(copy.root) && Outlines.isWhole(seen.record())) {
      keep(copy, KeyCopy.OWN, seen.record());
    }
    return Optional.of(copy);
  }

  /** Empty if the key has another state by now. */
  Optional<StoreAnswer.Seen> part(KeyCopy copy, Selected selected) {
    var seen = read(copy, selected, Outlines.LARGE_BYTES);
    if (seen.isPresent()) {
      if (partBytes > Outlines.PIECE_BYTES) {
        withParts.forEach(KeyCopy::dropParts);
        withParts.clear();
        partBytes = 0;
      }
      copy.add(selected, seen.get());
      withParts.add(copy);
      partBytes += KeyCopy.bytes(selected, seen.get());
    }
    return seen;
  }

  /** As {@link Reads#whole}. Empty if the key has another state by now. */
  Optional<StoredRecord> whole(KeyCopy copy, Bytes id) {
    if (copy != lastCopy || !id.equals(lastId)) {
      keep(copy, id, null);
      last = read(copy, Need.Look.ofValue(copy.key, id, 0).selected(), Outlines.WHOLE)
          .map(seen -> id.equals(KeyCopy.OWN) ? seen.record() : seen.record().element(id)).orElse(null);
    }
    return Optional.ofNullable(last);
  }

  private void keep(KeyCopy copy, Bytes id, StoredRecord whole) {
    lastCopy = copy;
    lastId = id;
    last = whole;
  }

  private Optional<StoreAnswer.Seen> read(KeyCopy copy, Selected selected, int aboveBytes) {
    var look = new StoreStep.Look(copy.key, selected, aboveBytes);
    var answer = store.apply(look);
    while (answer instanceof StoreAnswer.Failed failed && failed.cause() == StoreAnswer.Cause.COUNTING) {
      longRead.onStep();
      answer = store.apply(look);
    }
    return answer instanceof StoreAnswer.Seen seen && copy.fits(seen) ? Optional.of(seen) : Optional.empty();
  }
}
