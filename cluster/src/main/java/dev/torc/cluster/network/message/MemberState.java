package dev.torc.cluster.network.message;

/** The state of a member in the cluster. The order is part of the wire format. */
public enum MemberState {
  /** It waits until all founders know each other, and serves no requests. */
  FOUNDING,
  /** It is in the ring. It may be up or down. */
  NORMAL,
  /** It has left for good. Its id is never used again. */
  LEFT
}
