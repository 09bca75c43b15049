package dev.torc.cluster.copies;

import dev.torc.cluster.disk.Disk;
import dev.torc.cluster.disk.KnownDisks;
import dev.torc.cluster.ring.NodeId;

/**
 * What a data directory says about itself. It is read before a start raises the generation.
 *
 * @param generation of the last run
 * @param known its own disk, and those of the other members as it has last heard of them
 */
public record DirectoryLabel(NodeId id, long generation, KnownDisks known) {
  public Disk disk() {
    return known.of(id).latest();
  }
}
