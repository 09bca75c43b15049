package dev.torc.cluster.network.message;

import dev.torc.cluster.data.ring.NodeId;
import java.util.Objects;

/** Which state of a member's entry a node has, in about twenty bytes: the generation, the version and the heartbeat. */
public record MemberDigest(NodeId id, long generation, long version, long heartbeat) {

  public MemberDigest {
    Objects.requireNonNull(id);
    if (generation < 0 || version < 0 || heartbeat < 0) {
      throw new IllegalArgumentException("a negative counter in the digest of " + id);
    }
  }

  /** Whether this digest is of a later entry of the same member, or of the same entry with a later heartbeat. */
  public boolean isNewerThan(MemberDigest other) {
    if (generation != other.generation) {
      return generation > other.generation;
    }
    return version != other.version ? version > other.version : heartbeat > other.heartbeat;
  }

  /** Whether both digests are of one entry. Heartbeats may differ. */
  public boolean isOfSameEntryAs(MemberDigest other) {
    return generation == other.generation && version == other.version;
  }
}
