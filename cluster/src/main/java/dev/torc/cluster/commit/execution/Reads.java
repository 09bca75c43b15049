package dev.torc.cluster.commit.execution;

import dev.torc.cluster.data.batch.Spool;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.commands.keyspace.Unavailable;
import dev.torc.protocol.Bytes;
import java.util.Optional;

/** Where a keyspace gets what it does not have. */
interface Reads {

  /** The key's record. If that must be fetched, it is a guess, and the need is noted. */
  KeyCopy copy(Key key);

  /**
   * Reads a part of the key in the state of this copy. Empty if it must be fetched; the need is noted then.
   *
   * @throws Unavailable if the key has another state by now
   */
  Optional<StoreAnswer.Seen> look(KeyCopy copy, Selected selected);

  /**
   * The whole record of an element, or of the key itself. Empty if it must be fetched; the need is noted then.
   *
   * @param bytes of the value that is needed
   * @throws Unavailable if the key has another state by now
   */
  Optional<StoredRecord> whole(KeyCopy copy, Bytes id, int bytes);

  ValueBlocks blocks();

  /** The key has another state than its copy. Returns the exception that ends the run. */
  Unavailable onTorn(Key key);

  /** Whether a need of the present request was noted. */
  boolean hasGuessed();

  /** Notes a need. Returns the exception that ends the run. */
  Unavailable lack(Need need);

  /** For the request that runs now. */
  Fetched fetched();

  default Lane lane() {
    return Lane.UNLIMITED;
  }

  /** Only for a lane with pieces. */
  default Spool spool() {
    throw new IllegalStateException("this run has no spool");
  }

  /** As {@link Keyspace#checkpoint}. */
  default void checkpoint(boolean isLong) {}
}
