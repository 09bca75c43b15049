package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.storage.element.Parts;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.function.Function;

/**
 * What a node holds of a key for a replica that could not be reached. There is one hint for each owner and key, with
 * all writes merged.
 *
 * @param sinceMillis wall time at which the hint began; 0 without a hint
 * @param lastMillis wall time at which something was last added
 * @param actor under which this node stamped writes of its own in the hint, because no replica could be reached; 0: it
 *   stamped none
 * @param era of the store that created the actor; in a later era the store may have lost writes of that actor
 *   ({@link StepContext#era})
 */
public record Hint(long sinceMillis, long lastMillis, long actor, long era, StoredRecord record) {
  public static final long NO_ACTOR = 0;
  public static final Hint NONE = new Hint(0, 0, NO_ACTOR, 0, StoredRecord.EMPTY);

  public boolean isNone() { return record.isEmpty(); }

  /** Adds a record. Returns this object if it holds the record already. */
  Hint with(StoredRecord incoming, StepContext at) {
    var merged = record.merge(incoming);
    return merged.equals(record) ? this : renewed(merged, actor, era, at);
  }

  /** Replaces the record after a write of this node's own. */
  Hint stamped(StoredRecord written, long by, StepContext at) {
    return renewed(written, by, at.era(), at);
  }

  /**
   * The actor for the next write of this node's own. It is the last one if no write of it can be lost, and a new one
   * otherwise.
   */
  long stamper(StepContext at) {
    return actor != NO_ACTOR && era == at.era() ? actor : at.freshActor();
  }

  /** Replaces the record only. */
  public Hint holding(StoredRecord other) {
    return new Hint(sinceMillis, lastMillis, actor, era, other);
  }

  /** The hints of a key and of elements of its collection as one. */
  public Hint withElements(List<Bytes> ids, Function<Bytes, Hint> kept) {
    return ids.isEmpty() ? this : holding(Parts.together(record, ids, id -> kept.apply(id).record()));
  }

  /** The hint of the key alone, after a step on several. */
  public Hint own(Hint before) {
    var after = record.elements().isEmpty() ? this : holding(record.withElements(List.of()));
    return after.equals(before) ? before : after;
  }

  /** The hint of one element, after a step on several. Its writes may have the dots of this hint's actor. */
  public Hint element(Bytes id, Hint before) {
    var after = record.element(id);
    return after.equals(before.record)
        ? before
        : new Hint(before.isNone() ? lastMillis : before.sinceMillis, lastMillis, before.actor, before.era, after);
  }

  private Hint renewed(StoredRecord now, long by, long inEra, StepContext at) {
    long wall = at.now().wallMillis();
    return new Hint(isNone() ? wall : sinceMillis, wall, by, inEra, now);
  }
}
