package dev.torc.cluster.commit.execution;

import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.commands.keyspace.Unavailable;
import dev.torc.protocol.Bytes;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Notes the omitted values that one run asks for. After a guess, the run may ask for values that it does not need. So
 * it notes only one piece.
 *
 * <p>
 * A command such as PFCOUNT ends at its first guess. So the values of medium size in further copies are fetched too, up
 * to twice what the run has used. That keeps the number of runs logarithmic.
 */
final class LackedValues {
  private final Collection<KeyCopy> copies;
  private final Consumer<Need> note;
  private long lackedBytes;
  private long usedBytes;

  // A command asks for a value several times.
  private KeyCopy lastCopy;
  private Bytes lastId;

  /** @param copies all that were fetched for the request */
  LackedValues(Collection<KeyCopy> copies, Consumer<Need> note) {
    this.copies = copies;
    this.note = note;
  }

  /** As {@link Reads#whole}. */
  Optional<StoredRecord> whole(KeyCopy copy, Bytes id, int bytes) {
    var whole = copy.whole(id);
    if (whole.isPresent()) {
      usedBytes += copy == lastCopy && id.equals(lastId) ? 0 : bytes;
      lastCopy = copy;
      lastId = id;
      return whole;
    }
    if (lackedBytes >= Outlines.PIECE_BYTES) {
      throw new Unavailable();
    }
    note.accept(Need.Look.ofValue(copy.key, id, bytes));
    if (lackedBytes == 0 && usedBytes > 0) {
      readAhead();
    }
    lackedBytes += bytes;
    return whole;
  }

  private void readAhead() {
    long room = Math.min(Outlines.PIECE_BYTES, 2 * usedBytes - copies.stream().mapToLong(KeyCopy::valueBytes).sum());
    for (var each = copies.iterator(); each.hasNext() && room > 0;) {
      for (var need : each.next().unfetched(Outlines.LARGE_BYTES)) {
        if (room > 0) {
          note.accept(need);
        }
        room -= need.valueBytes();
      }
    }
  }
}
