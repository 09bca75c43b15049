package dev.torc.cluster.batch;

import dev.torc.cluster.key.Key;

/**
 * Why a replica has voted no for a key.
 *
 * @param anchor of the batch that has locked the key last, or a lesser one that was refused since
 */
public record Conflict(Key key, Kind kind, int anchor) {

  public enum Kind {
    /** Another batch locks the key, or the replica keeps the key for another executor. */
    BUSY,
    /** The replica holds another state than the executor has read. */
    DIFFERS,
    /** A long script claims or locks the key. From format 4 on. */
    LONG
  }

  public boolean differs() {
    return kind == Kind.DIFFERS;
  }
}
