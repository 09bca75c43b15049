package dev.torc.cluster.runtime.effect;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;

/** What the core asks the shell to do. The shell performs effects in order and makes no decisions. */
public sealed interface Effect {
  /**
   * A message to a peer, on this coordinator's own connection. If the message cannot leave the node, the shell reports
   * it with {@code onUndelivered}.
   */
  record Send(NodeId to, PeerMessage message) implements Effect {}

  /** A message on the connection that the request came by. It is dropped if that connection is closed. */
  record Answer(long origin, PeerMessage message) implements Effect {}

  /**
   * A step for this node's own store. The answer comes back under the ticket.
   *
   * @param isBackground whether the step waits for a slice of background work
   */
  record Store(long ticket, StoreStep step, boolean isBackground) implements Effect {
    /** The ticket, or the id of a message, for a step whose answer is not needed. */
    public static final long UNANSWERED = 0;

    public Store(long ticket, StoreStep step) {
      this(ticket, step, step.isBackground());
    }
  }

  /**
   * Work for the executor's thread. Its end is an event of the coordinator. The commit protocol's {@code Round} is the
   * only implementation.
   */
  non-sealed interface Execute extends Effect {}

  /** The outcome of a client's request. */
  record Reply(long request, Outcome outcome) implements Effect {}

  /** A request for this node's coordinator, as from a client. The ticket names it when it has ended. */
  record Begin(Request request, long ticket) implements Effect {}

  /** An event for the metrics. */
  record Announce(Event event) implements Effect {}

  enum Event {
    /** A script was too long for the executor's own thread. */
    SCRIPT_ASIDE,
    /** So was a request without a script. */
    COMMAND_ASIDE,
    /** A script has reached a limit of time or memory, or was killed. */
    SCRIPT_STOPPED,
    /** A long script was not committed before the deadline of its request. */
    SCRIPT_OVERDUE,
    /** A replica was behind and was repaired before the read was answered. */
    REPAIRED_BEFORE_ANSWER,
    /** A replica was behind and is repaired after the read was answered. */
    REPAIRED_BEHIND,
    /** Two replicas found different records of a key when they compared their trees. */
    REPAIRED_BY_COMPARISON,
    /** A replica was late, so more replicas were asked. */
    ASKED_MORE,
    /** A peer's message came after its deadline. */
    REFUSED_LATE,
    /** A peer's clock is further ahead than clocks may differ. */
    CLOCK_TOO_FAR_AHEAD,
    /** A read found concurrent values. */
    SIBLINGS,
    /** A write left a key with at least as many siblings as the warning limit. */
    MANY_SIBLINGS,
    /** Siblings were dropped, because only the latest is kept for the key. */
    LATEST_KEPT,
    /** A slow replica was moved behind the others. */
    SLOW_PASSED_OVER,
    /** An ordered request went to another executor, because the first one was lost or silent. */
    STRONG_HANDED_ON,
    /** An executor of this node has taken an ordered request. It counts when the request leaves it. */
    STRONG,
    /** A batch or a check has failed, and its requests run again. */
    STRONG_AGAIN,
    /** An ordered request shares the batch of another one. */
    STRONG_JOINED,
    /** An ordered request has failed because of other commands on its keys. */
    STRONG_CONTENTION,
    /** A linearizable read was answered after one round trip. */
    STRONG_READ_AT_ONCE,
    /** An executor has repaired a key whose replicas differed. */
    STRONG_REJOIN,
    /** A replica has decided a batch whose executor was silent. */
    BATCH_RECOVERED,
    /** A batch was committed in one round trip, because all replicas voted yes. */
    BATCH_FAST,
    /** A batch was committed in one round trip, by its executor and the nearest other replica. */
    BATCH_NEAR,
    /** A batch was committed by a majority, in two round trips. */
    BATCH_SLOW,
    /** A batch was aborted, because another one locked a key. */
    BATCH_ABORTED_LOCKED,
    /** A batch was aborted, because replicas held another state than the executor had read. */
    BATCH_ABORTED_DIFFERING,
    /** A batch was aborted, because a committed one had one of its requests. */
    BATCH_ABORTED_DUPLICATE,
    /** A batch was aborted, because disks took no writes. */
    BATCH_ABORTED_DISK,
    /** A batch was aborted, because replicas were silent, busy or catching up. */
    BATCH_ABORTED_UNANSWERED,
    /** This node left an ordered request to another executor. */
    EXECUTION_DECLINED,
    /** A command at SLOPPY merged, because no majority of its replicas could be reached. It was not atomic. */
    MERGED_WITHOUT_MAJORITY,
    /** All replicas of a key were asked to remove the rest of its deletion. */
    REAPED,
    /**
     * A write ended under load before one of its replicas had answered. Its level was reached, and the replica was not
     * late.
     */
    WRITE_LET_GO,
    /** A replica got the writes that were held for it. */
    HINT_REPLAYED,
    /** A hint was too old or over the limit, and went to another replica of the key. */
    HINT_HANDED_OVER
  }
}
