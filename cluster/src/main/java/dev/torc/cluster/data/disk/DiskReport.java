package dev.torc.cluster.data.disk;

import dev.torc.cluster.data.ring.NodeId;

/** What one member has stored of the disks of all members. */
public record DiskReport(NodeId from, KnownDisks known) {
  /** The disk on which the member runs. */
  public Disk own() {
    return known.of(from).latest();
  }
}
