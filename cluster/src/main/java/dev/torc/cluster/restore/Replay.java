package dev.torc.cluster.restore;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.StoredRecord;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Which changes a restore merges into a backup. The caller passes those of each key to {@link KeyCopies#replay}, in the
 * order of their times.
 *
 * @param beganMillis as in {@link Coverage.Base}
 * @param skewMillis {@code clock.max-skew}
 * @param atMillis the moment that is restored
 */
public record Replay(long beganMillis, long skewMillis, long atMillis) {
  /**
   * The backup has what earlier rows hold, or what has replaced it. They must not be merged: the tombstone of such a
   * value may have been reaped.
   */
  public long storedFromMillis() {
    return beganMillis - skewMillis;
  }

  /**
   * @param storedMillis of the change's row, by the clock of its node
   * @param changeMillis the time of the change
   */
  public boolean takes(long storedMillis, long changeMillis) {
    return storedMillis >= storedFromMillis() && changeMillis <= atMillis;
  }

  /** Passes the record of the key and those of its elements, as a store keeps them. */
  public static void split(Key key, StoredRecord change, BiConsumer<Key, StoredRecord> records) {
    var root = change.withElements(List.of());
    if (!root.isEmpty()) {
      records.accept(key, root);
    }
    change.elements().forEach(element -> records.accept(key.element(element.id()), element.record()));
  }
}
