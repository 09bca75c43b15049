package dev.torc.cluster.membership.copies;

import dev.torc.cluster.data.disk.Disk;
import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.Member;
import java.util.Optional;

/**
 * What a data directory says about itself. It is read before a start raises the generation.
 *
 * @param generation of the last run
 * @param known its own disk, and those of the other members as it has last heard of them
 * @param present the entry of the process that runs on the directory now. Members may know it, and it is no news
 */
public record DirectoryLabel(NodeId id, long generation, KnownDisks known, Optional<Member> present) {
  public DirectoryLabel(NodeId id, long generation, KnownDisks known) {
    this(id, generation, known, Optional.empty());
  }

  public DirectoryLabel runningAs(Member self) {
    return new DirectoryLabel(id, generation, known, Optional.of(self));
  }

  /** Whether an entry of this node comes from a later process on another directory. */
  boolean isOutlivedBy(Member entry) {
    return entry.generation() > generation
        && present.filter(self -> self.generation() == entry.generation() && !self.isOfAnotherLifeThan(entry))
            .isEmpty();
  }

  public Disk disk() {
    return known.of(id).latest();
  }
}
