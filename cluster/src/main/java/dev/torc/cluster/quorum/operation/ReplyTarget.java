package dev.torc.cluster.quorum.operation;

import dev.torc.cluster.network.message.Request;

/** The receiver of an operation's outcome. */
public sealed interface ReplyTarget {

  /**
   * A client of this node.
   *
   * @param request the shell's number of the request
   */
  record Client(long request) implements ReplyTarget {}

  /** A client of this node that reads. Other clients may ask for the same at the same time. */
  record Reader(long request, Request.Read read) implements ReplyTarget {}

  /**
   * A peer that forwarded the request.
   *
   * @param id the peer's id of the request
   */
  record Peer(long origin, long id) implements ReplyTarget {}

  /** The outcome is not needed. */
  record None() implements ReplyTarget {}

  /**
   * A larger operation of this coordinator, of which this one is a part.
   *
   * @param number by which the larger operation knows the part
   */
  record Part(Coordination whole, int number) implements ReplyTarget {
    public Part(Coordination whole) {
      this(whole, 0);
    }
  }
}
