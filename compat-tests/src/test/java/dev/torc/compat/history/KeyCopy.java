package dev.torc.compat.history;

import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.VersionVector;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The copy of a key at one replica, from KV.EXPLAIN.
 *
 * @param node 0, 1, …
 * @param siblings by dot; an empty value is a deletion
 */
public record KeyCopy(int node, VersionVector version, Map<Dot, Optional<String>> siblings) {
  public KeyCopy {
    siblings = new TreeMap<>(siblings);
  }

  boolean isSameAs(KeyCopy other) {
    return version.equals(other.version) && siblings.equals(other.siblings);
  }
}
