package dev.torc.verticles.client.connection;

import dev.torc.cluster.version.Dot;
import dev.torc.cluster.version.Sibling;
import dev.torc.cluster.version.StoredRecord;
import java.util.List;
import java.util.OptionalLong;

/**
 * What WATCH has seen of a key.
 *
 * @param dots of its live values
 * @param sum of its elements; empty unless it is a collection. A pop changes no dot of the key, but it changes the sum
 */
public record WatchedKey(List<Dot> dots, OptionalLong sum) {
  /** An expired value counts as none. So its removal is no change. */
  public static List<Dot> dots(StoredRecord record, long wallMillis) {
    return record.siblings().stream().filter(sibling -> sibling.content().isLive(wallMillis)).map(Sibling::dot)
        .toList();
  }
}
