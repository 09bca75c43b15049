package dev.torc.cluster.network.wire.record;

import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Counter;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.Past;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.Format;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.Payload;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.List;

/**
 * The binary form of a record and of a version vector, on disk and between nodes.
 *
 * <pre>
 * record  = 1 vector count(siblings) sibling…              the first byte is the form
 *
 *         | 2 record count(elements) { id, length first, record } …   with elements; only between nodes
 *
 *         | 3 vector count(siblings) { sibling change } …    from format 7 on, if a batch has changed an expiry
 *
 * change  = 0 if there was none; else 1 + the vector's hlc of batches - the hlc of that batch
 *
 * vector  = count { actor (8) hlc (8) } …            actors ascending
 *
 * sibling = flags (1) index of the actor in the vector [hlc (8)] [expiry ms] [state] [counter] [value, length first]
 *           [rank]
 *           flags: 1 tombstone, 2 has an expiry, 4 the hlc is not the vector's own, 8 the vector has no entry for the
 *           actor, which stands in place of its index, 16 has a state, 32 has a counter, 64 has a rank that is not its
 *           hlc, 128 (never in a stored record) has only the length of its value
 *
 * rank    = the hlc minus the rank, zigzag
 *
 * state   = type (1) vector vector ms               what the value says of the elements of its key
 * counter = see {@link CounterCodec}                 a count has no value of its own
 * </pre>
 *
 * Counts, lengths and the expiry are variable-length. A record of one actor takes 22 bytes in addition to its key and
 * value, or 28 with an expiry.
 */
public final class RecordCodec {
  private static final int FORMAT = 1;
  private static final int WITH_ELEMENTS = 2;
  private static final int WITH_EXPIRY_CHANGES = 3;
  private static final int TOMBSTONE = 1;
  private static final int EXPIRES = 2;
  private static final int OLDER = 4;
  private static final int UNLISTED = 8;
  private static final int HAS_STATE = 16;
  private static final int HAS_COUNTER = 32;
  private static final int HAS_RANK = 64;
  private static final int OMITTED = 128;
  /** A flag beside the type of a collection. */
  private static final int HAS_ORIGIN = 64;
  private static final ValueType[] TYPES = ValueType.values();

  private RecordCodec() {}

  public static byte[] encode(StoredRecord record) {
    var out = new ByteWriter((int) Math.min(1 << 30, 40 + 24L * record.version().size() + record.valueBytes()));
    return write(record, out).toArray();
  }

  /** @throws MalformedException if the bytes are not exactly one record */
  public static StoredRecord decode(byte[] bytes) {
    var in = new ByteReader(bytes);
    var record = read(in);
    in.end();
    return record;
  }

  /** The form in which a store keeps an outline beside its record. */
  public static byte[] encodeOutline(StoredRecord record) {
    var out = new ByteWriter(64).inFormat(Format.CURRENT);
    return write(Outlines.of(record, Outlines.SMALL_BYTES), out).toArray();
  }

  public static StoredRecord readOutline(ByteReader in) {
    return read(in.inFormat(Format.CURRENT));
  }

  public static ByteWriter write(StoredRecord record, ByteWriter out) {
    if (record.elements().isEmpty()) {
      writeOne(record, out);
    } else {
      writeBeforeElements(record, out);
      writeElements(record.elements(), out);
    }
    return out;
  }

  private static void writeOne(StoredRecord record, ByteWriter out) {
    var version = record.version();
    boolean hasChanges = hasExpiryChanges(record);
    writeVersion(version, out.u8(hasChanges ? WITH_EXPIRY_CHANGES : FORMAT));
    out.varint(record.siblings().size());
    for (int i = 0; i < record.siblings().size(); i++) {
      var sibling = record.siblings().get(i);
      writeSibling(sibling, version, out);
      if (hasChanges) {
        out.varint(
            sibling.expiryHlc() == Sibling.AS_WRITTEN ? 0 : 1 + version.hlcOf(Dot.BATCHES) - sibling.expiryHlc());
      }
    }
  }

  private static boolean hasExpiryChanges(StoredRecord record) {
    for (int i = 0; i < record.siblings().size(); i++) {
      if (record.siblings().get(i).expiryHlc() != Sibling.AS_WRITTEN) {
        return true;
      }
    }
    return false;
  }

  public static StoredRecord read(ByteReader in) {
    return in.peek() == WITH_ELEMENTS ? readWithElements(in) : readOne(in);
  }

  private static StoredRecord readWithElements(ByteReader in) {
    in.u8();
    var record = readOne(in);
    var elements = readElements(in);
    try {
      return record.withElements(elements);
    } catch (IllegalArgumentException broken) {
      throw new MalformedException(broken.getMessage());
    }
  }

  /** {@link #writeElements} must follow, with at least one element. */
  public static void writeBeforeElements(StoredRecord record, ByteWriter out) {
    writeOne(record, out.u8(WITH_ELEMENTS));
  }

  public static void writeElements(List<Element> elements, ByteWriter out) {
    out.varint(elements.size());
    for (int i = 0; i < elements.size(); i++) {
      writeOne(elements.get(i).record(), out.bytes(elements.get(i).id()));
    }
  }

  public static List<Element> readElements(ByteReader in) {
    int count = in.count(3);
    var elements = new ArrayList<Element>(count);
    for (int i = 0; i < count; i++) {
      elements.add(new Element(in.bytes(), readOne(in)));
    }
    return elements;
  }

  private static StoredRecord readOne(ByteReader in) {
    int format = in.u8();
    if (format != FORMAT && format != WITH_EXPIRY_CHANGES) {
      throw new MalformedException("a record of format " + format);
    }
    var version = readVersion(in);
    int count = in.count(2);
    boolean hasChanges = format == WITH_EXPIRY_CHANGES;
    var siblings = count == 1 ? List.of(readSibling(version, hasChanges, in)) : new ArrayList<Sibling>(count);
    while (siblings.size() < count) {
      siblings.add(readSibling(version, hasChanges, in));
    }
    if (hasChanges && siblings.stream().allMatch(it -> it.expiryHlc() == Sibling.AS_WRITTEN)) {
      throw new MalformedException("a record of format " + format + " without a change of an expiry");
    }
    try {
      return version.size() == 0 && count == 0 ? StoredRecord.EMPTY : new StoredRecord(version, siblings);
    } catch (IllegalArgumentException broken) {
      throw new MalformedException(broken.getMessage());
    }
  }

  public static ByteWriter writeVersion(VersionVector version, ByteWriter out) {
    out.varint(version.size());
    for (int i = 0; i < version.size(); i++) {
      out.i64(version.actorAt(i)).i64(version.hlcAt(i));
    }
    return out;
  }

  public static VersionVector readVersion(ByteReader in) {
    int count = in.count(16);
    if (count == 0) {
      return VersionVector.EMPTY;
    }
    var actors = new long[count];
    var hlcs = new long[count];
    for (int i = 0; i < count; i++) {
      actors[i] = in.i64();
      hlcs[i] = in.i64();
    }
    try {
      return VersionVector.ofSorted(actors, hlcs);
    } catch (IllegalArgumentException broken) {
      throw new MalformedException(broken.getMessage());
    }
  }

  public static void writeContent(Content content, ByteWriter out) {
    out.u8(flags(content));
    writeBody(content, flags(content), out);
  }

  public static Content readContent(ByteReader in) {
    return readBody(flags(in, TOMBSTONE | EXPIRES | HAS_STATE | HAS_COUNTER), in);
  }

  private static void writeSibling(Sibling sibling, VersionVector version, ByteWriter out) {
    var dot = sibling.dot();
    int index = version.indexOf(dot.actor());
    long below = dot.hlc() - sibling.rank();
    int flags = flags(sibling.content()) | (below != 0 ? HAS_RANK : 0)
        | (Outlines.isOmitted(sibling) && mayOmit(out.format()) ? OMITTED : 0);
    if (index < 0) {
      out.u8(flags | UNLISTED).i64(dot.actor()).i64(dot.hlc());
    } else if (version.hlcAt(index) != dot.hlc()) {
      out.u8(flags | OLDER).varint(index).i64(dot.hlc());
    } else {
      out.u8(flags).varint(index);
    }
    writeBody(sibling.content(), flags, out);
    if (below != 0) {
      out.varint(below << 1 ^ below >> 63);
    }
  }

  /** Stored records name no format, and have all their values. Only messages and outlines omit some. */
  private static boolean mayOmit(int format) {
    return format != Format.FIRST;
  }

  private static Sibling readSibling(VersionVector version, boolean hasChange, ByteReader in) {
    int flags = flags(in, TOMBSTONE | EXPIRES | OLDER | UNLISTED | HAS_STATE | HAS_COUNTER | HAS_RANK
        | (mayOmit(in.format()) ? OMITTED : 0));
    var dot = (flags & UNLISTED) != 0 ? readUnlisted(flags, version, in) : readListed(flags, version, in);
    var content = readBody(flags, in);
    long zigzag = (flags & HAS_RANK) != 0 ? in.varint() : 0;
    if ((flags & HAS_RANK) != 0 && zigzag == 0) {
      throw new MalformedException("a rank that is the sibling's hlc");
    }
    return new Sibling(dot, content, dot.hlc() - (zigzag >>> 1 ^ -(zigzag & 1)),
        hasChange ? readExpiryHlc(version, in) : Sibling.AS_WRITTEN);
  }

  private static long readExpiryHlc(VersionVector version, ByteReader in) {
    long change = in.varint();
    if (change < 0 || change > version.hlcOf(Dot.BATCHES)) {
      throw new MalformedException("a change of an expiry outside the version vector");
    }
    return change == 0 ? Sibling.AS_WRITTEN : 1 + version.hlcOf(Dot.BATCHES) - change;
  }

  private static Dot readListed(int flags, VersionVector version, ByteReader in) {
    long index = in.varint();
    if (index < 0 || index >= version.size()) {
      throw new MalformedException("a sibling of an actor outside the version vector");
    }
    long own = version.hlcAt((int) index);
    long hlc = (flags & OLDER) != 0 ? in.i64() : own;
    if (hlc <= 0 || hlc == own && (flags & OLDER) != 0) {
      throw new MalformedException("a sibling's hlc of " + hlc);
    }
    return new Dot(version.actorAt((int) index), hlc);
  }

  /** The dot of a sibling that only the baseline covers. */
  private static Dot readUnlisted(int flags, VersionVector version, ByteReader in) {
    long actor = in.i64();
    long hlc = in.i64();
    if ((flags & OLDER) != 0 || hlc <= 0 || version.indexOf(actor) >= 0) {
      throw new MalformedException("a sibling of an actor that the version vector lists");
    }
    return new Dot(actor, hlc);
  }

  public static void write(Past past, ByteWriter out) {
    writeVersion(past.version(), out);
    out.all(past.siblings(), CausalityCodec::writeDot);
  }

  public static Past readPast(ByteReader in) {
    var version = readVersion(in);
    return new Past(version, in.all(16, RecordCodec::readDot));
  }

  public static Dot readDot(ByteReader in) {
    long actor = in.i64();
    long hlc = in.i64();
    if (hlc <= 0) {
      throw new MalformedException("a dot with the hlc " + hlc);
    }
    return new Dot(actor, hlc);
  }

  private static int flags(Content content) {
    return (content.isTombstone() ? TOMBSTONE : 0) | (content.expiresAtMillis() != Content.NEVER ? EXPIRES : 0)
        | (content.collection() != CollectionState.NOTHING ? HAS_STATE : 0)
        | (content.counter() != Counter.NONE ? HAS_COUNTER : 0);
  }

  private static int flags(ByteReader in, int allowed) {
    int flags = in.u8();
    if ((flags & ~allowed) != 0) {
      throw new MalformedException("flags of " + flags);
    }
    return flags;
  }

  private static void writeBody(Content content, int flags, ByteWriter out) {
    if (content.expiresAtMillis() != Content.NEVER) {
      out.varint(content.expiresAtMillis());
    }
    if (content.collection() != CollectionState.NOTHING) {
      writeState(content.collection(), out);
    }
    if (content.counter() != Counter.NONE) {
      CounterCodec.write(content.counter(), out);
    }
    if ((flags & OMITTED) != 0) {
      out.varint(content.payload().size());
    } else if (!content.isTombstone() && !content.isCount()) {
      out.bytes(content.value());
    }
  }

  private static Content readBody(int flags, ByteReader in) {
    long expiresAtMillis = (flags & EXPIRES) != 0 ? in.varint() : Content.NEVER;
    if (expiresAtMillis < 0 || (flags & EXPIRES) != 0 && expiresAtMillis == Content.NEVER) {
      throw new MalformedException("an expiry of " + expiresAtMillis);
    }
    var state = (flags & HAS_STATE) != 0 ? readState(in) : CollectionState.NOTHING;
    var counter = (flags & HAS_COUNTER) != 0 ? CounterCodec.read(in) : Counter.NONE;
    boolean tombstone = (flags & TOMBSTONE) != 0;
    try {
      return new Content(tombstone, readPayload(flags, !tombstone && !counter.isCount(), in), expiresAtMillis, state,
          counter);
    } catch (IllegalArgumentException broken) {
      throw new MalformedException(broken.getMessage());
    }
  }

  private static Payload readPayload(int flags, boolean hasValue, ByteReader in) {
    if ((flags & OMITTED) == 0) {
      return hasValue ? in.bytes() : Bytes.EMPTY;
    }
    int size = in.intVarint();
    if (!hasValue || size == 0) {
      throw new MalformedException("an omitted value of " + size + " bytes, with flags of " + flags);
    }
    return new Payload.Omitted(size);
  }

  private static void writeState(CollectionState state, ByteWriter out) {
    boolean hasOrigin = !state.origin().equals(CollectionState.NO_ORIGIN);
    out.u8(state.type().ordinal() | (hasOrigin ? HAS_ORIGIN : 0));
    writeVersion(state.deleted(), out);
    writeVersion(state.strong(), out);
    out.varint(state.expirySetMillis());
    if (hasOrigin) {
      out.i64(state.origin().actor()).i64(state.origin().hlc());
    }
  }

  private static CollectionState readState(ByteReader in) {
    int kind = in.u8();
    int type = kind & ~HAS_ORIGIN;
    if (type >= TYPES.length) {
      throw new MalformedException("a collection of type " + type);
    }
    var deleted = readVersion(in);
    var strong = readVersion(in);
    long expirySetMillis = in.varint();
    if (expirySetMillis < 0) {
      throw new MalformedException("an expiry that was set at " + expirySetMillis);
    }
    var origin = (kind & HAS_ORIGIN) != 0 ? new Dot(in.i64(), in.i64()) : CollectionState.NO_ORIGIN;
    if ((kind & HAS_ORIGIN) != 0 && origin.hlc() <= 0) {
      throw new MalformedException("a collection that was replaced by " + origin);
    }
    return new CollectionState(TYPES[type], deleted, strong, expirySetMillis, origin);
  }
}
