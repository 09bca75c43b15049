package dev.torc.protocol.resp;

import java.util.Arrays;

/**
 * Sends replies in the order of their requests, even if the operations finish in another order.
 *
 * <p>
 * Each request gets a ticket when it is read, and its reply waits in the ticket's place. Replies are written up to the
 * first place that is not ready. The places are a ring of arrays that doubles in size up to a limit, so a reply needs
 * no object of its own.
 *
 * <p>
 * HELLO changes the version in the middle of a pipeline. So each ticket has its own version, and HELLO's ticket has the
 * new one. With CLIENT REPLY OFF and SKIP, a place is completed without bytes.
 */
public final class ReplyPipeline {
  private static final int FIRST_PLACES = 16;
  /** Each flush looks at these replies again. Those of a longer transaction leave at once. */
  private static final int MOST_HELD = 32;
  private static final RespValue SKIPPED = new RespValue.Simple("");

  private final int bound;
  private RespValue[] replies = new RespValue[FIRST_PLACES];
  private RespVersion[] versions = new RespVersion[FIRST_PLACES];
  private long head;
  private long tail;

  /** @param bound the maximum number of requests in flight; the connection stops reading there */
  public ReplyPipeline(int bound) {
    if (bound < 1) {
      throw new IllegalArgumentException("bound = " + bound + ", allowed is 1 and more");
    }
    this.bound = bound;
  }

  /**
   * Opens a ticket for the next request.
   *
   * @param version of its reply
   * @throws IllegalStateException if {@link #isFull()}
   */
  public long open(RespVersion version) {
    if (isFull()) {
      throw new IllegalStateException("more than " + bound + " requests in flight");
    }
    if (tail - head == replies.length) {
      grow();
    }
    versions[place(tail)] = version;
    return tail++;
  }

  /** Sets the reply of a ticket. Called once for each ticket. */
  public void complete(long ticket, RespValue reply) {
    if (ticket < head || ticket >= tail || replies[place(ticket)] != null) {
      throw new IllegalStateException("ticket " + ticket + " is not waiting for a reply");
    }
    replies[place(ticket)] = reply;
  }

  /** Completes the ticket without a reply, because the client asked for none. */
  public void skip(long ticket) {
    complete(ticket, SKIPPED);
  }

  /** The ticket of the latest request; -1 before the first one. */
  public long lastTicket() {
    return tail - 1;
  }

  /** Whether the reply of a ticket has left the pipeline. */
  public boolean isWritten(long ticket) {
    return ticket < head;
  }

  /** Whether a request before this one has no reply yet. */
  public boolean awaitsEarlier(long ticket) {
    for (long earlier = head; earlier < ticket; earlier++) {
      if (replies[place(earlier)] == null) {
        return true;
      }
    }
    return false;
  }

  /** The number of requests whose replies are not written yet. */
  public int inFlight() {
    return (int) (tail - head);
  }

  public boolean isEmpty() { return head == tail; }

  public boolean isFull() { return tail - head >= bound; }

  /** Writes the replies that are ready, until the buffer has enough or the last ticket is written. True if any was. */
  public boolean drainTo(RespBuffer out, int enoughBytes, long lastTicket) {
    long before = head;
    while (head < tail && head <= lastTicket && out.wholeSize() < enoughBytes) {
      int place = place(head);
      var reply = replies[place];
      if (reply == null || (lastTicket >= tail && beginsOpenTransaction())) {
        break;
      }
      if (reply != SKIPPED) {
        RespEncoder.encode(reply, versions[place], out);
      }
      replies[place] = null;
      head++;
    }
    return head != before;
  }

  /**
   * Whether the next replies are those of MULTI and its commands, and the client has sent more. They then leave with
   * the reply to EXEC, in one packet as from Redis.
   */
  @SuppressWarnings("ReferenceEquality")
  private boolean beginsOpenTransaction() {
    if (replies[place(head)] != RespValue.OK) {
      return false;
    }
    long next = head + 1;
    while (next < Math.min(tail, head + MOST_HELD) && replies[place(next)] == RespValue.QUEUED) {
      next++;
    }
    return next > head + 1 && next < tail && replies[place(next)] == null;
  }

  private int place(long ticket) {
    return (int) ticket & replies.length - 1;
  }

  private void grow() {
    var oldReplies = replies;
    var oldVersions = versions;
    replies = Arrays.copyOf(replies, replies.length * 2);
    versions = Arrays.copyOf(versions, versions.length * 2);
    Arrays.fill(replies, null);
    for (long ticket = head; ticket < tail; ticket++) {
      int old = (int) ticket & oldReplies.length - 1;
      replies[place(ticket)] = oldReplies[old];
      versions[place(ticket)] = oldVersions[old];
    }
  }
}
