package dev.torc.commands.stream;

import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.SortPosition;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.collection.StreamEntry;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.command.StreamCommand;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The elements of a stream, sorted by their names. They are a part of format 3.
 *
 * <pre>
 * name             value
 * 0 id             the fields, each with its length first
 * 1 group          {@link Group}
 * 2 group consumer {@link Consumer}
 * 3 group id       {@link Pending}
 * 4                {@link Header}
 * 5 group consumer id   empty: the index of a consumer's pending entries, from format 4 on
 * </pre>
 *
 * The name of a group or a consumer has its length first if more follows. The header always exists, so an empty stream
 * has an element.
 */
final class Layout {
  private static final Bytes ENTRY = Bytes.of(new byte[] {0});
  private static final Bytes GROUP = Bytes.of(new byte[] {1});
  private static final Bytes CONSUMER = Bytes.of(new byte[] {2});
  private static final Bytes PENDING = Bytes.of(new byte[] {3});
  static final Bytes HEADER = Bytes.of(new byte[] {4});
  private static final Bytes OWNED = Bytes.of(new byte[] {5});
  static final Span ENTRIES = new Span(SortPosition.FIRST, position(StreamEntry.NAMES_END));
  static final Span GROUPS = new Span(ENTRIES.to, position(CONSUMER));

  private Layout() {}

  /** From the first position to before the second one. */
  record Span(SortPosition from, SortPosition to) {}

  /**
   * @param added the number of entries that the stream has ever had
   * @param reusedId the greatest last id that XSETID has taken back. Entries up to it may have been added out of order
   */
  record Header(long length, StreamId lastId, StreamId maxDeletedId, long added, StreamId reusedId) {
    static final Header EMPTY = new Header(0, StreamId.ZERO, StreamId.ZERO, 0, StreamId.ZERO);

    static Header of(KeyElement element) {
      var in = reader(element);
      return new Header(in.i64(), readId(in), readId(in), in.i64(), readId(in));
    }

    KeyElement element() {
      return item(HEADER, BigEndian.of(length), lastId.bytes(), maxDeletedId.bytes(), BigEndian.of(added),
          reusedId.bytes());
    }

    Header adding(StreamId id) {
      return new Header(length + 1, id, maxDeletedId, added + 1, reusedId);
    }

    /** @param deletedId {@link StreamId#ZERO} if the entries are trimmed */
    Header removing(long count, StreamId deletedId) {
      return new Header(length - count, lastId, maxDeletedId.max(deletedId), added, reusedId);
    }
  }

  /**
   * @param entriesRead how many of all entries ever added are not after the last id, or {@link StreamCommand#UNKNOWN}
   */
  record Group(Bytes name, StreamId lastId, long entriesRead) {
    static Group of(KeyElement element) {
      var in = reader(element);
      return new Group(element.name().slice(1, element.name().size()), readId(in), in.i64());
    }

    KeyElement element() {
      return item(group(name), lastId.bytes(), BigEndian.of(entriesRead));
    }
  }

  /**
   * @param pending the number of its pending entries
   * @param activeMillis when it last got entries. From format 4 on. Format 3 skips these bytes, and writes none
   * @param isIndexed whether the index has all its pending entries. Format 3 keeps no index, and drops this mark with
   *   each change of them. The mark returns when none is left
   */
  record Consumer(Bytes name, long seenMillis, long pending, long activeMillis, boolean isIndexed) {
    static final long NEVER = -1;

    Consumer at(long newSeenMillis, long newActiveMillis) {
      return new Consumer(name, newSeenMillis, pending, newActiveMillis, isIndexed);
    }

    Consumer adding(int more) {
      return new Consumer(name, seenMillis, pending + more, activeMillis, isIndexed || pending == 0);
    }

    static Consumer of(Bytes group, KeyElement element) {
      var in = reader(element);
      long seenMillis = in.i64();
      return new Consumer(element.name().slice(1 + Integer.BYTES + group.size(), element.name().size()), seenMillis,
          in.i64(), in.remaining() > 0 ? in.i64() : seenMillis, in.remaining() > 0 && in.i64() == 1);
    }

    KeyElement element(Bytes group) {
      return item(consumer(group, name), BigEndian.of(seenMillis), BigEndian.of(pending), BigEndian.of(activeMillis),
          BigEndian.of(isIndexed ? 1L : 0L));
    }
  }

  /** An entry that a group has delivered, and that is not acknowledged. */
  record Pending(StreamId id, Bytes consumer, long deliveredMillis, long deliveries) {
    static Pending of(KeyElement element) {
      var value = element.value();
      var in = reader(element);
      return new Pending(idOf(element), value.slice(2 * Long.BYTES, value.size()), in.i64(), in.i64());
    }

    KeyElement element(Bytes group) {
      return item(pending(group, id), BigEndian.of(deliveredMillis), BigEndian.of(deliveries), consumer);
    }

    KeyElement indexElement(Bytes group) {
      return item(owned(group, consumer, id));
    }

    /** The delivery may have had another node's clock. */
    long idleMillis(long nowMillis) {
      return Math.max(0, nowMillis - deliveredMillis);
    }
  }

  // ---- entries

  static KeyElement element(StreamEntry entry) {
    var parts = new Bytes[2 * entry.fields().size()];
    for (int i = 0; i < parts.length; i += 2) {
      parts[i + 1] = entry.fields().get(i / 2);
      parts[i] = BigEndian.of(parts[i + 1].size());
    }
    return item(entry(entry.id()), parts);
  }

  static StreamEntry entryOf(KeyElement element) {
    var fields = new ArrayList<Bytes>();
    var in = reader(element);
    while (in.remaining() > 0) {
      fields.add(in.raw(in.i32()));
    }
    return new StreamEntry(idOf(element), fields);
  }

  /** Of an entry, or of a pending one. */
  static StreamId idOf(KeyElement element) {
    return StreamId.read(element.name(), element.name().size() - StreamId.BYTES);
  }

  private static ByteReader reader(KeyElement element) {
    return new ByteReader(element.value().array());
  }

  static StreamId readId(ByteReader in) {
    return new StreamId(in.i64(), in.i64());
  }

  // ---- names

  static Bytes entry(StreamId id) {
    return joined(ENTRY, id.bytes());
  }

  static Bytes group(Bytes name) {
    return joined(GROUP, name);
  }

  static Bytes consumer(Bytes group, Bytes name) {
    return joined(CONSUMER, BigEndian.of(group.size()), group, name);
  }

  static Bytes pending(Bytes group, StreamId id) {
    return joined(PENDING, BigEndian.of(group.size()), group, id.bytes());
  }

  private static Bytes owned(Bytes group, Bytes consumer, StreamId id) {
    return joined(OWNED, BigEndian.of(group.size()), group, BigEndian.of(consumer.size()), consumer, id.bytes());
  }

  static Span owned(Bytes group, Bytes consumer, StreamId first, StreamId last) {
    return new Span(position(owned(group, consumer, first)), position(owned(group, consumer, last)).next());
  }

  /** Both ids are included. */
  static Span entries(StreamId first, StreamId last) {
    return new Span(position(entry(first)), position(entry(last)).next());
  }

  static Span pending(Bytes group, StreamId first, StreamId last) {
    return new Span(position(pending(group, first)), position(pending(group, last)).next());
  }

  static Span consumers(Bytes group) {
    return withPrefix(consumer(group, Bytes.EMPTY));
  }

  /** The consumers of a group, its pending entries, and their index. */
  static List<Span> contentsOf(Bytes group) {
    return Stream.of(CONSUMER, PENDING, OWNED).map(kind -> withPrefix(joined(kind, BigEndian.of(group.size()), group)))
        .toList();
  }

  /** It ends at the least name that does not begin so. */
  private static Span withPrefix(Bytes prefix) {
    int size = prefix.size();
    while (prefix.at(size - 1) == -1) {
      size--;
    }
    var behind = Arrays.copyOf(prefix.array(), size);
    behind[size - 1]++;
    return new Span(position(prefix), position(Bytes.of(behind)));
  }

  static SortPosition position(Bytes name) {
    return new SortPosition(Bytes.EMPTY, name);
  }

  private static KeyElement item(Bytes name, Bytes... value) {
    return KeyElement.item(name, joined(value));
  }

  private static Bytes joined(Bytes... parts) {
    int size = 0;
    for (var part : parts) {
      size += part.size();
    }
    var all = new byte[size];
    int at = 0;
    for (var part : parts) {
      System.arraycopy(part.array(), 0, all, at, part.size());
      at += part.size();
    }
    return Bytes.of(all);
  }
}
