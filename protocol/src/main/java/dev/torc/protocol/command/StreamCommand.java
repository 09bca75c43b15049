package dev.torc.protocol.command;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.References;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.collection.Trimming;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Commands on streams and their consumer groups. A stream exists also without entries. */
public sealed interface StreamCommand extends CollectionCommand {
  /** How many entries a group has read, if that is not known. */
  long UNKNOWN = -1;
  /** A count without a limit. */
  long ALL = Long.MAX_VALUE;

  @Override
  default Access access() {
    return this instanceof Query ? Access.READ : Access.WRITE;
  }

  /** A command about one stream. */
  sealed interface OfOneKey extends StreamCommand, OneKey {}

  /** A command that only reads. */
  sealed interface Query extends OfOneKey {}

  /** A command about one group of a stream. */
  sealed interface OfGroup extends OfOneKey {
    Bytes group();
  }

  // ---- entries

  /**
   * XADD: the id of the new entry; nil if the key does not exist and must not be created.
   *
   * @param millis of the id; empty for the present time
   * @param sequence of the id; empty for the next one
   * @param producer if the stream remembers its message, nothing is added, and the reply is the earlier id
   */
  record Add(Bytes key, OptionalLong millis, OptionalLong sequence, List<Bytes> fields, Trimming trimming,
      boolean creates, Optional<Producer> producer) implements OfOneKey {}

  /** @param message the producer's own id of the entry; empty if it follows from the fields */
  record Producer(Bytes name, Optional<Bytes> message) {}

  /** XCFGSET: OK. A change makes the stream forget the messages of all producers. */
  record Configure(Bytes key, OptionalLong durationSeconds, OptionalLong maxMessages) implements OfOneKey {}

  /** XIDMPRECORD: OK. The stream remembers that a message of a producer is this entry. */
  record Remember(Bytes key, Bytes producer, Bytes message, StreamId id) implements OfOneKey {}

  /** XTRIM: the number of removed entries. */
  record Trim(Bytes key, Trimming trimming) implements OfOneKey {}

  /** XDEL: the number of entries that existed. */
  record Del(Bytes key, List<StreamId> ids) implements OfOneKey {}

  /**
   * XDELEX, XACKDEL: for each id, 1 if the entry is deleted, 2 if a group still needs it, and -1 if it was not found.
   *
   * @param group the group of XACKDEL, in which the entries must be pending
   */
  record DelEach(Bytes key, Optional<Bytes> group, References references, List<StreamId> ids) implements OfOneKey {
    public static final RespValue NOT_FOUND = RespValue.integer(-1);
  }

  /**
   * XSETID: OK.
   *
   * @param maxDeletedId {@link StreamId#ZERO} to keep it
   */
  record SetId(Bytes key, StreamId lastId, OptionalLong added, StreamId maxDeletedId) implements OfOneKey {}

  /** XLEN: the number of entries. */
  record Len(Bytes key) implements Query {}

  /** XRANGE, XREVRANGE: the entries between two ids, both included. */
  record Range(Bytes key, StreamId first, StreamId last, boolean isReversed, long count) implements Query {}

  /**
   * The consumer of XREADGROUP.
   *
   * @param claimIdleMillis before new entries, it gets the pending ones that have been idle for so long
   */
  record Reader(Bytes group, Bytes consumer, boolean acknowledges, OptionalLong claimIdleMillis) {}

  /** Where XREAD or XREADGROUP begins in one stream. */
  sealed interface Start {
    /** A consumer that names an id gets its own pending entries. */
    record After(StreamId id) implements Start {}

    /** After the last id of the stream, or of the reader's group. */
    record AtNew() implements Start {}

    record AtLastEntry() implements Start {}
  }

  /**
   * XREAD, XREADGROUP: for each stream that has any, the entries from a start on.
   *
   * @param starts one for each key
   */
  record Read(List<Bytes> keys, List<Start> starts, long count, Optional<Reader> reader,
      OptionalLong waitMillis) implements StreamCommand, BlockingCommand {
    @Override
    public Access access() {
      return reader.isPresent() ? Access.WRITE : Access.READ;
    }
  }

  // ---- groups

  /**
   * XGROUP CREATE: OK.
   *
   * @param lastId empty for that of the stream
   * @param creates whether a stream is created if the key does not exist
   */
  record CreateGroup(Bytes key, Bytes group, Optional<StreamId> lastId, long entriesRead, boolean creates)
      implements
        OfGroup {}

  /** XGROUP SETID: OK. */
  record SetGroupId(Bytes key, Bytes group, Optional<StreamId> lastId, long entriesRead) implements OfGroup {}

  /** XGROUP DESTROY: 1 if the group existed, else 0. */
  record DestroyGroup(Bytes key, Bytes group) implements OfGroup {}

  /** XGROUP CREATECONSUMER: 1 if the consumer is new, else 0. */
  record CreateConsumer(Bytes key, Bytes group, Bytes consumer) implements OfGroup {}

  /** XGROUP DELCONSUMER: the number of its pending entries, which are dropped. */
  record DelConsumer(Bytes key, Bytes group, Bytes consumer) implements OfGroup {}

  /** XACK: the number of entries that were pending. */
  record Ack(Bytes key, Bytes group, List<StreamId> ids) implements OfGroup {}

  /**
   * XNACK: the number of entries that now belong to no consumer, so that any consumer can claim them at once.
   *
   * @param deliveries replaces their number of deliveries, whatever the mode is
   * @param forces whether entries are released that are not pending
   */
  record Release(Bytes key, Bytes group, Mode mode, List<StreamId> ids, OptionalLong deliveries, boolean forces)
      implements
        OfGroup {
    /** The last delivery does not count, it counts, or the number of deliveries becomes the greatest one. */
    public enum Mode {
      SILENT,
      FAIL,
      FATAL
    }
  }

  /** Which pending entries a consumer takes over, and whether the reply has only their ids. */
  record Claimant(Bytes consumer, long leastIdleMillis, boolean onlyIds) {}

  /**
   * XCLAIM: the entries that the consumer has taken over.
   *
   * @param deliveredMillis of their last delivery: a time, or a duration before now if {@code isRelative}
   * @param deliveries replaces their number of deliveries, unless it is negative
   * @param forces whether entries are claimed that are not pending
   * @param lastId raises that of the group
   */
  record Claim(Bytes key, Bytes group, Claimant claimant, List<StreamId> ids, long deliveredMillis, boolean isRelative,
      long deliveries, boolean forces, StreamId lastId) implements OfGroup {}

  /** XAUTOCLAIM: the next id, the entries that the consumer has taken over, and the ids of deleted ones. */
  record AutoClaim(Bytes key, Bytes group, Claimant claimant, StreamId first, long count) implements OfGroup {}

  /** XPENDING without a range: the number of pending entries, the first and the last id, and their consumers. */
  record PendingSummary(Bytes key, Bytes group) implements Query, OfGroup {}

  /** XPENDING with a range: for each entry its id, consumer, idle time and number of deliveries. */
  record PendingRange(Bytes key, Bytes group, StreamId first, StreamId last, long count, long leastIdleMillis,
      Optional<Bytes> consumer) implements Query, OfGroup {}

  /** A command with a wrong argument that Redis finds only after it has looked the group up. */
  record ByGroup(Bytes key, Bytes group, RespValue withoutKey, RespValue withoutGroup, RespValue present)
      implements
        Query,
        OfGroup {}

  // ---- XINFO

  /** @param fullCount how many entries of each kind FULL lists; empty without FULL */
  record StreamInfo(Bytes key, OptionalLong fullCount) implements Query {}

  record GroupsInfo(Bytes key) implements Query {}

  record ConsumersInfo(Bytes key, Bytes group) implements Query {}
}
