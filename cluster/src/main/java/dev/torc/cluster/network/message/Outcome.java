package dev.torc.cluster.network.message;

import dev.torc.cluster.data.batch.KeptReply;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.Optional;

/** The result of a {@link Request}. */
public sealed interface Outcome {
  /**
   * The merged record of the replicas that answered; empty if there is none.
   *
   * @param replicas how many replicas answered; if fallbacks answered too, how many replicas hold the record for
   *   certain
   * @param staleMillis the answer contains what a quorum had acknowledged this long before the request;
   *   {@link #UNKNOWN_AGE} if that is not known
   * @param lastPlace where the page of elements ends, if the request was for one; {@link Key#LAST_PLACE} if it is the
   *   last one. It is not sent to peers
   * @param surveys of the collection, if the request was for a range of elements. They are not sent to peers
   */
  record Found(StoredRecord record, int replicas, long staleMillis, int lastPlace, List<Survey> surveys)
      implements
        Outcome {
    public static final long UNKNOWN_AGE = -1;

    public Found {
      surveys = List.copyOf(surveys);
    }

    public Found(StoredRecord record, int replicas, long staleMillis) {
      this(record, replicas, staleMillis, Key.LAST_PLACE, List.of());
    }
  }

  /**
   * @param existed whether there was a live value before, as far as the acknowledging replicas know
   * @param context what the writer has seen now: its earlier context and its own write
   * @param replicas how many replicas have acknowledged the write; hints do not count
   */
  record Written(Dot dot, boolean existed, Context context, int replicas) implements Outcome {}

  /**
   * The result of a write of elements.
   *
   * @param before the key's record with these elements, as it was read before
   * @param written empty if there was nothing to write, because no element to delete existed
   * @param ids of the written elements, ascending
   */
  record Replaced(StoredRecord before, Optional<Written> written, List<Bytes> ids) implements Outcome {}

  /**
   * The result of an increment of a counter that merges.
   *
   * @param version the version of the key's record afterwards
   * @param replicas how many replicas have acknowledged the write
   */
  record Incremented(long number, VersionVector version, int replicas) implements Outcome {}

  /**
   * A coordinator that had missed the value has stored the count.
   *
   * @param error Redis's text with its code, for a value to which nothing can be added
   */
  record NotIncremented(String error) implements Outcome {}

  /**
   * An ordered request is committed.
   *
   * @param reply in the form of the interpreter
   * @param versions of the keys that it has written, and on request of those that it has read
   * @param isWhole false if some of them are missing
   * @param replicas so many have each of its writes on disk
   * @param spent at the executor, if that is another node
   */
  record Executed(Bytes reply, List<Version> versions, boolean isWhole, int replicas, Spent spent) implements Outcome {
    public Executed(Bytes reply, List<Version> versions, boolean isWhole, int replicas) {
      this(reply, versions, isWhole, replicas, Spent.NOTHING);
    }

    public Executed after(Spent atExecutor) {
      return new Executed(reply, versions, isWhole, replicas, atExecutor);
    }

    /** @param fingerprint of the key after the batch; 0 unless the request wants versions */
    public record Version(Key key, VersionVector version, boolean isWritten, long fingerprint) {
      public Version(Key key, VersionVector version, boolean isWritten) {
        this(key, version, isWritten, 0);
      }
    }
  }

  /**
   * The executor leaves the request to that of this anchor, which uses these keys. Only the coordinator of the request
   * gets this.
   *
   * @param holder another node that has the lease of the anchor. From format 7 on
   * @param mayBeApplied whether an undecided batch has the request. From format 7 on
   */
  record Redirected(List<Key> keys, int anchor, Optional<Holder> holder, boolean mayBeApplied) implements Outcome {
    public Redirected(List<Key> keys, int anchor) {
      this(keys, anchor, Optional.empty(), false);
    }

    /** @param witnesses the nodes that probably reach it, because they have seen its lease */
    public record Holder(NodeId node, List<NodeId> witnesses) {}
  }

  /**
   * The executor has applied nothing, because it needs the time for so many bytes more. Only the coordinator gets this.
   */
  record LacksTime(long bytes) implements Outcome {
    /** The request needs the longest time of a short one. */
    public static final LacksTime FOR_ANY_BYTES = new LacksTime(1L << 40);
    /** The request is long, or waits for a long one. */
    public static final LacksTime FOR_LONG_WORK = new LacksTime(1L << 41);
    /** The request is long, and writes too much for that time. From format 7 on. */
    public static final LacksTime FOR_SPILLED_WRITES = new LacksTime(1L << 42);
  }

  /**
   * @param held the value that the key has, if it was not swapped
   * @param context covers the key afterwards
   */
  record Swapped(boolean isDone, Optional<Bytes> held, Context context) implements Outcome {}

  /** @param held names a replica that holds all that was gathered, and its fingerprint unless it was repaired */
  record Gathered(ElementProof held) implements Outcome {}

  record Listed(List<Key> keys, ScanPoint next) implements Outcome {}

  record Counted(long keys) implements Outcome {}

  record Flushed() implements Outcome {}

  /** @param replicas all replicas of the key, in the order of its preference list */
  record Explained(List<Copy> replicas) implements Outcome {
    public Explained {
      replicas = List.copyOf(replicas);
    }

    /**
     * What one replica holds.
     *
     * @param version empty without an answer
     * @param record the version with its values; empty without an answer or if the values are large
     * @param inSync whether it holds all that the other answers contain, and nothing that one of them has superseded.
     *   Of a collection, it must also have the same elements as most replicas of its version
     * @param error why an answer is missing; otherwise empty
     * @param outline stands for a record whose values are large; otherwise empty
     */
    public record Copy(NodeId node, boolean isUp, Optional<VersionVector> version, Optional<StoredRecord> record,
        boolean inSync, String error, Optional<StoredRecord> outline) {
      public Copy(NodeId node, boolean isUp, Optional<VersionVector> version, Optional<StoredRecord> record,
          boolean inSync, String error) {
        this(node, isUp, version, record, inSync, error, Optional.empty());
      }
    }
  }

  /**
   * The lowest figures of several writes.
   *
   * @param others how many other replicas hold a write; if this node is no replica, one holder is not counted
   * @param self whether this node holds it; if this node is no replica, whether any replica does
   * @param isAll whether the requested number, or all replicas, was reached; otherwise the timeout passed
   */
  record Confirmed(int others, boolean self, boolean isAll) implements Outcome {}

  /** Nothing was applied. */
  record Refused(Reason reason, String detail) implements Outcome {}

  /** The request may have been applied, or may still be applied later. */
  record Uncertain(String detail) implements Outcome {
    /** For the repetition of a request whose reply was not kept. No further repetition learns more. */
    public static final Outcome REPLY_LOST = new Uncertain(
        "the command was applied, but its reply was lost with its executor; replicas keep " + KeptReply.MOST_BYTES
            + " bytes of a reply");
  }

  enum Reason {
    /** The read level was not reached. */
    READ_LEVEL,
    /** The write level cannot be reached. This was known before anything was sent. */
    WRITE_LEVEL,
    /** Too many requests are open. */
    BUSY,
    /** Other commands on the key prevented this one until its timeout. */
    CONTENTION,
    /** The node is starting or still counts its keys. */
    LOADING,
    /** The disk is full or failing. */
    DISK,
    BAD_CONTEXT,
    /** The key has the maximum number of siblings. */
    SIBLINGS,
    /** The level can never be reached for this key, or does not fit this kind of request. */
    BAD_LEVEL,
    /** This node's clock differs too much from its peers' clocks. Other nodes can coordinate the request. */
    CLOCK,
    /** The key holds another type of value than the request needs. */
    WRONG_TYPE,
    /** The request needs too many keys or elements at once. */
    TOO_LARGE,
    /** A member has an older release, which lacks what the request needs. */
    UPGRADING;

    /** Whether the reason concerns only the node that refused, so that another node may accept the request. */
    public boolean isOfOneNode() {
      return switch (this) {
        case BUSY, LOADING, DISK, CLOCK, READ_LEVEL, WRITE_LEVEL -> true;
        case BAD_CONTEXT, BAD_LEVEL, SIBLINGS, CONTENTION, WRONG_TYPE, TOO_LARGE, UPGRADING -> false;
      };
    }
  }
}
