package dev.torc.cluster.data.batch;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import java.util.Optional;

/**
 * Why a replica has voted no for a key.
 *
 * @param anchor the least of those that have used the key here of late
 * @param holder of the lease of that anchor. From format 7 on
 */
public record Conflict(Key key, Kind kind, int anchor, Optional<NodeId> holder) {

  public Conflict(Key key, Kind kind, int anchor) {
    this(key, kind, anchor, Optional.empty());
  }

  public enum Kind {
    /** Another batch locks the key, or the replica keeps the key for another executor. */
    BUSY,
    /** The replica holds another state than the executor has read. */
    DIFFERS,
    /** A long script claims or locks the key. */
    LONG
  }

  public boolean differs() {
    return kind == Kind.DIFFERS;
  }
}
