package dev.torc.protocol.command;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.IndexRange;
import dev.torc.protocol.collection.PositionSearch;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.OptionalLong;

/** Commands on lists. */
public sealed interface ListCommand extends CollectionCommand {
  @Override
  default Access access() {
    return Access.WRITE;
  }

  /** A command about one list. */
  sealed interface OfOneKey extends ListCommand, OneKey {}

  /** An end of a list. */
  enum Side {
    LEFT,
    RIGHT
  }

  // ---- reads

  /** A command that only reads. */
  sealed interface Read extends OfOneKey {
    @Override
    default Access access() {
      return Access.READ;
    }
  }

  /** LRANGE: the elements in the range. */
  record Range(Bytes key, IndexRange range) implements Read {}

  /**
   * LINDEX: the element, or nil.
   *
   * @param index a negative number counts from the end, so -1 is the last element
   */
  record Index(Bytes key, long index) implements Read {}

  /**
   * LPOS: the positions of an element.
   *
   * @param isArray whether COUNT is given. Otherwise the reply is one number or nil
   */
  record Position(Bytes key, PositionSearch search, boolean isArray) implements Read {}

  /**
   * KV.LRANGE: the id and the value of each item between two ids. An item keeps its id while others come and go.
   *
   * @param after empty for the head
   * @param before empty for the tail
   */
  record Between(Bytes key, Bytes after, Bytes before, long count) implements Read {}

  /** LLEN: the number of elements. */
  record Len(Bytes key) implements Read {}

  // ---- writes

  /**
   * LPUSH, RPUSH, LPUSHX, RPUSHX: the new length.
   *
   * @param elements in the order in which they are pushed. So the last one of LPUSH becomes the first of the list
   * @param onlyIfExists whether nothing is pushed, and the reply is 0, if the key does not exist
   */
  record Push(Bytes key, Side side, List<Bytes> elements, boolean onlyIfExists) implements OfOneKey {}

  /**
   * LINSERT: the new length. 0 if the key does not exist, -1 if the pivot does not exist.
   *
   * @param isBefore whether the element is inserted to the left of the pivot
   */
  record Insert(Bytes key, boolean isBefore, Bytes pivot, Bytes element) implements OfOneKey {}

  /**
   * LSET: OK. {@link dev.torc.protocol.command.error.Errors#NO_SUCH_KEY} if the key does not exist,
   * {@link dev.torc.protocol.command.error.Errors#INDEX} if there is no such element.
   *
   * @param index a negative number counts from the end, so -1 is the last element
   */
  record Set(Bytes key, long index, Bytes element) implements OfOneKey {}

  /** LTRIM: OK. Removes all elements outside of the range. */
  record Trim(Bytes key, IndexRange kept) implements OfOneKey {}

  /** LREM: the number of removed elements. */
  record Rem(Bytes key, PositionSearch search) implements OfOneKey {}

  // ---- pops

  /**
   * LPOP, RPOP: removes elements and returns them.
   *
   * @param count at least 0. Empty: the reply is one element or nil, not an array
   */
  record Pop(Bytes key, Side side, OptionalLong count) implements OfOneKey {
    /** @param removed empty if the key does not exist, or if the count is 0 */
    public RespValue reply(List<Bytes> removed, boolean existed) {
      if (count.isPresent()) {
        return existed ? RespValue.bulks(removed) : RespValue.NIL_ARRAY;
      }
      return existed ? RespValue.bulk(removed.getFirst()) : RespValue.NIL;
    }
  }

  /**
   * LMPOP, BLMPOP: removes elements of the first list that is not empty.
   *
   * @param waitMillis how long to wait for an element; 0 without a limit. Empty: the command does not wait
   */
  record MPop(List<Bytes> keys, Side side, long count, OptionalLong waitMillis)
      implements
        ListCommand,
        BlockingCommand {
    /** The reply if all keys are empty, and the time is over. */
    public static final RespValue NOTHING = RespValue.NIL_ARRAY;

    public RespValue reply(Bytes key, List<Bytes> removed) {
      return RespValue.array(RespValue.bulk(key), RespValue.bulks(removed));
    }
  }

  /**
   * BLPOP, BRPOP: removes an element of the first list that is not empty.
   *
   * @param timeoutMillis how long to wait for an element; 0 without a limit
   */
  record BlockingPop(List<Bytes> keys, Side side, long timeoutMillis) implements ListCommand, BlockingCommand {
    /** The reply if the time is over. */
    public static final RespValue NOTHING = RespValue.NIL_ARRAY;

    @Override
    public OptionalLong waitMillis() {
      return OptionalLong.of(timeoutMillis);
    }

    public RespValue reply(Bytes key, Bytes removed) {
      return RespValue.array(RespValue.bulk(key), RespValue.bulk(removed));
    }
  }

  /**
   * LMOVE, RPOPLPUSH, BLMOVE, BRPOPLPUSH: moves an element from one list to another, or within one list, and returns
   * it.
   *
   * @param waitMillis how long to wait for an element; 0 without a limit. Empty: the command does not wait
   */
  record Move(Bytes source, Bytes destination, Side from, Side to, OptionalLong waitMillis)
      implements
        ListCommand,
        BlockingCommand {
    @Override
    public List<Bytes> keys() {
      return List.of(source, destination);
    }

    /** The reply if the source is empty, and the time is over. */
    public RespValue nothing() {
      return waitMillis.isPresent() ? RespValue.NIL_ARRAY : RespValue.NIL;
    }
  }
}
