package dev.torc.protocol.command;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Condition;
import dev.torc.protocol.json.FloatType;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Commands on JSON documents. Their paths and values are parsed when they run, as in Redis. With a path that begins
 * with {@code $}, the reply has an item for each match. A legacy path has the reply for one match, or an error.
 */
public sealed interface JsonCommand extends CollectionCommand {
  /** The path of a command that names none. */
  Bytes ROOT = Bytes.of(".");

  @Override
  default Access access() {
    return this instanceof Query ? Access.READ : Access.WRITE;
  }

  /** A command about one document. */
  sealed interface OfOneKey extends JsonCommand, OneKey {}

  /** A command that only reads. */
  sealed interface Query extends JsonCommand {}

  /** A command that changes the matches of a path in a document that must exist. */
  sealed interface Change extends OfOneKey {
    Bytes path();
  }

  /** The option FORMAT of RESP3: JSON text, native types for scalars, or native types for all values. */
  enum ReplyFormat {
    STRING,
    STRINGS,
    EXPAND1,
    EXPAND
  }

  /** What JSON.GET puts before each level, behind each value, and behind each colon. */
  record Spacing(Bytes indent, Bytes newline, Bytes space) {
    public static final Spacing NONE = new Spacing(Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY);
  }

  /** JSON.GET: the text of the matches. Several paths give an object with a member for each. */
  record Get(Bytes key, List<Bytes> paths, Spacing spacing, Optional<ReplyFormat> format) implements Query, OfOneKey {}

  /** JSON.MGET: for each key the text of the matches; nil for a key without a document. */
  record MGet(List<Bytes> keys, Bytes path) implements Query {}

  /** JSON.TYPE, JSON.STRLEN, JSON.ARRLEN, JSON.OBJLEN, JSON.OBJKEYS, JSON.RESP, JSON.DEBUG MEMORY. */
  record Describe(Bytes key, Bytes path, Fact fact) implements Query, OfOneKey {
    public enum Fact {
      TYPE,
      STRLEN,
      ARRLEN,
      OBJLEN,
      OBJKEYS,
      RESP,
      MEMORY
    }
  }

  /**
   * JSON.ARRINDEX: the first index of the value, or -1.
   *
   * @param stop behind the last index that is searched; 0 for the end
   */
  record ArrIndex(Bytes key, Bytes path, Bytes value, long start, long stop) implements Query, OfOneKey {}

  /** JSON.SET: OK, or nil if nothing was set. */
  record Put(Bytes key, Bytes path, Bytes value, Condition condition, Optional<FloatType> precision)
      implements
        OfOneKey {}

  /** JSON.MSET: OK, or nil if one of the paths has set nothing. */
  record PutAll(List<Put> puts) implements JsonCommand {
    @Override
    public List<Bytes> keys() {
      return puts.stream().map(Put::key).toList();
    }
  }

  /** JSON.MERGE: applies a patch of RFC 7396. */
  record Merge(Bytes key, Bytes path, Bytes patch) implements OfOneKey {}

  /** JSON.DEL, JSON.FORGET: the number of deleted values. */
  record Del(Bytes key, Bytes path) implements OfOneKey {}

  /** JSON.CLEAR: the number of emptied containers, and of numbers that became 0. */
  record Clear(Bytes key, Bytes path) implements Change {}

  /** JSON.TOGGLE: the new truth value. */
  record Toggle(Bytes key, Bytes path) implements Change {}

  /** JSON.NUMINCRBY, JSON.NUMMULTBY, JSON.NUMPOWBY: the new number. */
  record Compute(Bytes key, Bytes path, Operator operator, Bytes operand) implements Change {
    public enum Operator {
      INCR,
      MULT,
      POW
    }
  }

  /** JSON.STRAPPEND: the new length in bytes. */
  record StrAppend(Bytes key, Bytes path, Bytes value) implements Change {}

  /**
   * JSON.ARRINSERT, JSON.ARRAPPEND: the new length.
   *
   * @param index empty to append
   */
  record ArrInsert(Bytes key, Bytes path, OptionalLong index, List<Bytes> values) implements Change {}

  /** JSON.ARRPOP: the item that is nearest to the index; nil if the array is empty. */
  record ArrPop(Bytes key, Bytes path, long index, Optional<ReplyFormat> format) implements Change {}

  /** JSON.ARRTRIM: the new length. Both indexes are included. */
  record ArrTrim(Bytes key, Bytes path, long start, long stop) implements Change {}
}
