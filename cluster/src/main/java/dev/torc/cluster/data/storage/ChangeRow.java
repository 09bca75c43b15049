package dev.torc.cluster.data.storage;

import java.util.List;

/**
 * The changes that a store logs with one of its commits.
 *
 * @param storedMillis the node's wall time at that commit
 */
public record ChangeRow(long storedMillis, List<Change> changes) {
  public ChangeRow {
    changes = List.copyOf(changes);
  }
}
