package dev.torc.cluster.sim.restore;

/** What holds for each moment. */
public enum Promise {
  /** A write is there with all its keys and elements, or not at all. */
  IS_WHOLE,
  /** No write lacks one that it has read or overwritten. */
  HAS_WHAT_IT_HAS_READ,
  /** No write lacks what its connection has written or read before. */
  FOLLOWS_ITS_CONNECTION,
  /** With clocks within d of the true time, the cut is within d + 1 s. */
  IS_ON_TIME,
  /** The backup and the streams give the same as all changes that any store has ever performed. */
  LACKS_NO_BATCH,
  /** No deleted element or value returns, and no refused write appears. */
  REVIVES_NOTHING,
  /** A moment is refused if each node has dropped its changes, and is not refused if only one node has a hole. */
  REFUSES_ONLY_GAPS
}
