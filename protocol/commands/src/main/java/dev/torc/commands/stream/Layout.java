package dev.torc.commands.stream;

import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.SortPosition;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.collection.ProducerLimits;
import dev.torc.protocol.collection.StreamEntry;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.command.StreamCommand;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The elements of a stream, sorted by their names.
 *
 * <pre>
 * name             value
 * 0 id             the fields, each with its length first
 * 1 group          {@link Group}
 * 2 group consumer {@link Consumer}
 * 3 group id       {@link Pending}
 * 4                {@link Header}
 * 5 group consumer id   empty: the index of a consumer's pending entries
 * 6                {@link Deduplication}; this and all further ones from format 7 on
 * 7 producer       {@link Producer}
 * 8 producer message      the id of its entry
 * 9 producer id message   empty: the messages of a producer, the oldest first
 * 10 id producer message  empty: the messages of all producers, the oldest first
 * </pre>
 *
 * The name of a group, a consumer or a producer has its length first if more follows. The header always exists, so an
 * empty stream has an element.
 */
final class Layout {
  private static final Bytes ENTRY = Bytes.of(new byte[] {0});
  private static final Bytes GROUP = Bytes.of(new byte[] {1});
  private static final Bytes CONSUMER = Bytes.of(new byte[] {2});
  private static final Bytes PENDING = Bytes.of(new byte[] {3});
  static final Bytes HEADER = Bytes.of(new byte[] {4});
  private static final Bytes OWNED = Bytes.of(new byte[] {5});
  static final Bytes DEDUPLICATION = Bytes.of(new byte[] {6});
  private static final Bytes PRODUCER = Bytes.of(new byte[] {7});
  private static final Bytes MESSAGE = Bytes.of(new byte[] {8});
  private static final Bytes BY_PRODUCER = Bytes.of(new byte[] {9});
  private static final Bytes BY_AGE = Bytes.of(new byte[] {10});

  static final Span PRODUCERS = withPrefix(PRODUCER);
  static final Span OF_PRODUCERS = new Span(PRODUCERS.from, withPrefix(BY_AGE).to);
  static final Span ENTRIES = new Span(SortPosition.FIRST, position(StreamEntry.NAMES_END));
  static final Span GROUPS = new Span(ENTRIES.to, position(CONSUMER));

  private Layout() {}

  /** From the first position to before the second one. */
  record Span(SortPosition from, SortPosition to) {}

  /**
   * @param added the number of entries that the stream has ever had
   * @param reusedId the greatest last id that XSETID has taken back. Entries up to it may have been added out of order
   * @param hasProducers whether the stream may have a {@link Message}. From format 7 on, and stored only if true
   */
  record Header(long length, StreamId lastId, StreamId maxDeletedId, long added, StreamId reusedId,
      boolean hasProducers) {
    static final Header EMPTY = new Header(0, StreamId.ZERO, StreamId.ZERO, 0, StreamId.ZERO, false);

    static Header of(KeyElement element) {
      var in = reader(element);
      return new Header(in.i64(), readId(in), readId(in), in.i64(), readId(in), in.remaining() > 0 && in.u8() == 1);
    }

    KeyElement element() {
      return item(HEADER, BigEndian.of(length), lastId.bytes(), maxDeletedId.bytes(), BigEndian.of(added),
          reusedId.bytes(), hasProducers ? Bytes.of(new byte[] {1}) : Bytes.EMPTY);
    }

    Header adding(StreamId id) {
      return new Header(length + 1, id, maxDeletedId, added + 1, reusedId, hasProducers);
    }

    Header withProducers() {
      return new Header(length, lastId, maxDeletedId, added, reusedId, true);
    }

    /** @param deletedId {@link StreamId#ZERO} if the entries are trimmed */
    Header removing(long count, StreamId deletedId) {
      return new Header(length - count, lastId, maxDeletedId.max(deletedId), added, reusedId, hasProducers);
    }
  }

  /**
   * @param entriesRead how many of all entries ever added are not after the last id, or {@link StreamCommand#UNKNOWN}
   * @param released the number of its pending entries without a consumer
   * @param earliestMillis no pending entry is released, or was delivered before this time; 0 if that is not known. The
   *   last two fields are from format 7 on, and are not stored if both are 0
   */
  record Group(Bytes name, StreamId lastId, long entriesRead, long released, long earliestMillis) {
    static Group of(KeyElement element) {
      var in = reader(element);
      return new Group(element.name().slice(1, element.name().size()), readId(in), in.i64(),
          in.remaining() > 0 ? in.i64() : 0, in.remaining() > 0 ? in.i64() : 0);
    }

    KeyElement element() {
      return item(group(name), lastId.bytes(), BigEndian.of(entriesRead),
          released == 0 && earliestMillis == 0
              ? Bytes.EMPTY
              : joined(BigEndian.of(released), BigEndian.of(earliestMillis)));
    }
  }

  /**
   * @param pending the number of its pending entries
   * @param activeMillis when it last got entries. A consumer that format 3 has stored lacks these bytes
   * @param isIndexed whether the index has all its pending entries. A consumer that format 3 has stored lacks this
   *   mark. The mark returns when none is left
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

  /**
   * An entry that a group has delivered, and that is not acknowledged.
   *
   * @param deliveredMillis negative after XNACK, and then ascending in the order of the releases
   */
  record Pending(StreamId id, Bytes consumer, long deliveredMillis, long deliveries) {
    /** @param number above those of the entries that were released before */
    static Pending released(StreamId id, long number, long deliveries) {
      return new Pending(id, Bytes.EMPTY, Long.MIN_VALUE + number, deliveries);
    }

    boolean isReleased() { return deliveredMillis < 0 && consumer.size() == 0; }

    /** The same after another delivery. */
    Pending deliveredTo(Bytes other, long nowMillis, boolean counts) {
      return new Pending(id, other, nowMillis, counts && deliveries < Long.MAX_VALUE ? deliveries + 1 : deliveries);
    }

    /** As in Redis, 0 for a released entry. */
    long shownMillis() {
      return Math.max(0, deliveredMillis);
    }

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
      return Math.max(0, nowMillis - shownMillis());
    }

    boolean isIdle(long minMillis, long nowMillis) {
      return isReleased() || idleMillis(nowMillis) >= minMillis;
    }
  }

  /** The settings and the counts of the idempotent XADD. A stream lacks the element until they change. */
  record Deduplication(ProducerLimits limits, long added, long duplicates) {
    static final Deduplication DEFAULT = new Deduplication(ProducerLimits.DEFAULT, 0, 0);

    static Deduplication of(KeyElement element) {
      var in = reader(element);
      return new Deduplication(new ProducerLimits(in.i64(), in.i64()), in.i64(), in.i64());
    }

    KeyElement element() {
      return item(DEDUPLICATION, BigEndian.of(limits.durationSeconds()), BigEndian.of(limits.maxMessages()),
          BigEndian.of(added), BigEndian.of(duplicates));
    }
  }

  /** @param lastId the greatest id of the entries of its messages */
  record Producer(long messages, StreamId lastId) {
    static final Producer NONE = new Producer(0, StreamId.ZERO);

    static Producer of(KeyElement element) {
      var in = reader(element);
      return new Producer(in.i64(), readId(in));
    }

    KeyElement element(Bytes name) {
      return item(producer(name), BigEndian.of(messages), lastId.bytes());
    }
  }

  /** A message of an idempotent producer, and the id of its entry. */
  record Message(Bytes producer, Bytes name, StreamId id) {
    /** From an element of either index. */
    static Message of(KeyElement indexed) {
      var in = new ByteReader(indexed.name().array());
      var early = in.u8() == BY_AGE.at(0) ? readId(in) : null;
      var producer = in.raw(in.i32());
      var id = early == null ? readId(in) : early;
      return new Message(producer, in.raw(in.remaining()), id);
    }

    List<KeyElement> elements() {
      var size = BigEndian.of(producer.size());
      return List.of(item(message(producer, name), id.bytes()),
          item(joined(BY_PRODUCER, size, producer, id.bytes(), name)),
          item(joined(BY_AGE, id.bytes(), size, producer, name)));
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

  static Bytes producer(Bytes name) {
    return joined(PRODUCER, name);
  }

  static Bytes message(Bytes producer, Bytes name) {
    return joined(MESSAGE, BigEndian.of(producer.size()), producer, name);
  }

  static Span messagesOf(Bytes producer) {
    return withPrefix(joined(BY_PRODUCER, BigEndian.of(producer.size()), producer));
  }

  static Span messagesBefore(StreamId id) {
    return new Span(position(BY_AGE), position(joined(BY_AGE, id.bytes())));
  }

  static Span messagesFrom(StreamId id) {
    return new Span(position(joined(BY_AGE, id.bytes())), OF_PRODUCERS.to);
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
