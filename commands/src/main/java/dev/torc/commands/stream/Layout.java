package dev.torc.commands.stream;

import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.keyspace.SortPosition;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StreamEntry;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.command.StreamCommand;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;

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
 * </pre>
 *
 * A group's name has its length first if more follows. The header always exists, so an empty stream has an element.
 */
final class Layout {
  private static final byte ENTRY = 0;
  private static final byte GROUP = 1;
  private static final byte CONSUMER = 2;
  private static final byte PENDING = 3;
  static final Bytes HEADER = Bytes.of(new byte[] {4});
  static final Span ENTRIES = new Span(SortPosition.FIRST, position(Keyspace.ENTRIES_END));
  static final Span GROUPS = new Span(ENTRIES.to, position(Bytes.of(new byte[] {CONSUMER})));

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
      var in = ByteBuffer.wrap(element.value().array());
      return new Header(in.getLong(), StreamId.read(in), StreamId.read(in), in.getLong(), StreamId.read(in));
    }

    KeyElement element() {
      var out = ByteBuffer.allocate(2 * Long.BYTES + 3 * StreamId.BYTES).putLong(length);
      return item(HEADER, reusedId.write(maxDeletedId.write(lastId.write(out)).putLong(added)));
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
      var in = ByteBuffer.wrap(element.value().array());
      return new Group(element.name().slice(1, element.name().size()), StreamId.read(in), in.getLong());
    }

    KeyElement element() {
      return item(group(name), lastId.write(ByteBuffer.allocate(StreamId.BYTES + Long.BYTES)).putLong(entriesRead));
    }
  }

  /** @param pending the number of its pending entries */
  record Consumer(Bytes name, long seenMillis, long pending) {
    static Consumer of(Bytes group, KeyElement element) {
      var in = ByteBuffer.wrap(element.value().array());
      return new Consumer(element.name().slice(1 + Integer.BYTES + group.size(), element.name().size()), in.getLong(),
          in.getLong());
    }

    KeyElement element(Bytes group) {
      return item(consumer(group, name), ByteBuffer.allocate(2 * Long.BYTES).putLong(seenMillis).putLong(pending));
    }
  }

  /** An entry that a group has delivered, and that is not acknowledged. */
  record Pending(StreamId id, Bytes consumer, long deliveredMillis, long deliveries) {
    static Pending of(KeyElement element) {
      var value = element.value();
      var in = ByteBuffer.wrap(value.array());
      return new Pending(idOf(element), value.slice(2 * Long.BYTES, value.size()), in.getLong(), in.getLong());
    }

    KeyElement element(Bytes group) {
      return item(pending(group, id), ByteBuffer.allocate(2 * Long.BYTES + consumer.size()).putLong(deliveredMillis)
          .putLong(deliveries).put(consumer.array()));
    }

    /** The delivery may have had another node's clock. */
    long idleMillis(long nowMillis) {
      return Math.max(0, nowMillis - deliveredMillis);
    }
  }

  // ---- entries

  static KeyElement element(StreamEntry entry) {
    var out = ByteBuffer.allocate(entry.fields().stream().mapToInt(field -> Integer.BYTES + field.size()).sum());
    entry.fields().forEach(field -> out.putInt(field.size()).put(field.array()));
    return item(entry(entry.id()), out);
  }

  static StreamEntry entryOf(KeyElement element) {
    var fields = new ArrayList<Bytes>();
    var in = ByteBuffer.wrap(element.value().array());
    while (in.hasRemaining()) {
      var field = new byte[in.getInt()];
      in.get(field);
      fields.add(Bytes.of(field));
    }
    return new StreamEntry(idOf(element), fields);
  }

  /** Of an entry, or of a pending one. */
  static StreamId idOf(KeyElement element) {
    return StreamId
        .read(ByteBuffer.wrap(element.name().array(), element.name().size() - StreamId.BYTES, StreamId.BYTES));
  }

  // ---- names

  static Bytes entry(StreamId id) {
    return Bytes.of(id.write(ByteBuffer.allocate(1 + StreamId.BYTES).put(ENTRY)).array());
  }

  static Bytes group(Bytes name) {
    return Bytes.of(ByteBuffer.allocate(1 + name.size()).put(GROUP).put(name.array()).array());
  }

  static Bytes consumer(Bytes group, Bytes name) {
    return Bytes.of(inGroup(CONSUMER, group, name.size()).put(name.array()).array());
  }

  static Bytes pending(Bytes group, StreamId id) {
    return Bytes.of(id.write(inGroup(PENDING, group, StreamId.BYTES)).array());
  }

  private static ByteBuffer inGroup(byte kind, Bytes group, int more) {
    return ByteBuffer.allocate(1 + Integer.BYTES + group.size() + more).put(kind).putInt(group.size())
        .put(group.array());
  }

  /** Both ids are included. */
  static Span entries(StreamId first, StreamId last) {
    return new Span(position(entry(first)), position(entry(last)).next());
  }

  static Span pending(Bytes group, StreamId first, StreamId last) {
    return new Span(position(pending(group, first)), position(pending(group, last)).next());
  }

  /** It ends at the least name that does not begin as those of the group's consumers. */
  static Span consumers(Bytes group) {
    var prefix = consumer(group, Bytes.EMPTY);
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

  private static KeyElement item(Bytes name, ByteBuffer value) {
    return KeyElement.item(name, Bytes.of(value.array()));
  }
}
