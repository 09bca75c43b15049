package dev.torc.protocol.rdb;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StreamEntry;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.collection.Trimming;
import dev.torc.protocol.resp.Decimal;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * A stream in a payload of DUMP. Torc reads the forms of Redis 5.0 to 8.8, and writes that of Redis 7.0.
 *
 * <p>
 * The entries are in listpacks. Each begins with its numbers of live and deleted entries and a list of field names. An
 * entry has flags, its id relative to that of the listpack, and its fields. If their names are those of the list, it
 * has only the values.
 *
 * @param entries ascending
 * @param added the number of entries that the stream has ever had
 */
public record DumpedStream(List<StreamEntry> entries, StreamId lastId, StreamId maxDeletedId, long added,
    List<Group> groups) implements DumpPayload.Content {
  private static final int OF_REDIS_5 = 15;
  /** With the counters of entries. */
  private static final int OF_REDIS_7 = 19;
  /** With a second time for each consumer. */
  private static final int OF_REDIS_7_2 = 21;
  /** With the ids by which producers repeat an entry. Torc drops them. */
  private static final int OF_REDIS_8_6 = 26;
  /** With pending entries that no consumer has. Torc gives them to a consumer with an empty name. */
  private static final int OF_REDIS_8_8 = 27;
  static final int WRITTEN_FORM = OF_REDIS_7;
  private static final int DELETED = 1;
  private static final int SAME_FIELDS = 2;
  private static final int NODE_BYTES = 4_096;
  private static final long UNKNOWN = -1;

  /** @param pending ascending */
  public record Group(Bytes name, StreamId lastId, long entriesRead, List<Consumer> consumers, List<Pending> pending) {}

  public record Consumer(Bytes name, long seenMillis) {}

  /** An entry that a group has delivered, and that is not acknowledged. */
  public record Pending(StreamId id, Bytes consumer, long deliveredMillis, long deliveries) {}

  static boolean isForm(int form) {
    return form == OF_REDIS_5 || form == OF_REDIS_7 || form == OF_REDIS_7_2 || form == OF_REDIS_8_6
        || form == OF_REDIS_8_8;
  }

  DumpedStream withEntries(List<StreamEntry> others) {
    return new DumpedStream(others, lastId, maxDeletedId, added, groups);
  }

  StreamId firstId() {
    return entries.isEmpty() ? StreamId.ZERO : entries.getFirst().id();
  }

  // ---- writing

  void write(RdbWriter out) {
    var nodes = nodes();
    writeNodes(nodes, out.u8(WRITTEN_FORM).size(nodes.size()));
    writeState(entries.size(), firstId(), out);
  }

  /** The entries of each listpack. */
  List<List<StreamEntry>> nodes() {
    var nodes = new ArrayList<List<StreamEntry>>();
    long bytes = 0;
    for (var entry : entries) {
      if (nodes.isEmpty() || bytes >= NODE_BYTES || nodes.getLast().size() == Trimming.STEP) {
        nodes.add(new ArrayList<>());
        bytes = 0;
      }
      nodes.getLast().add(entry);
      bytes += entry.fields().stream().mapToLong(Bytes::size).sum();
    }
    return nodes;
  }

  static void writeNodes(List<List<StreamEntry>> nodes, RdbWriter out) {
    for (var node : nodes) {
      writeRaw(node.getFirst().id(), out.size(StreamId.BYTES)).text(PackedStrings.listpack(strings(node)));
    }
  }

  /** Writes what follows the entries, with the length and the first id of the whole stream. */
  RdbWriter writeState(long length, StreamId first, RdbWriter out) {
    write(lastId, out.size(length));
    write(first, out);
    write(maxDeletedId, out).size(added).size(groups.size());
    groups.forEach(group -> write(group, out));
    return out;
  }

  private static List<Bytes> strings(List<StreamEntry> node) {
    var first = node.getFirst();
    var names = everyOther(first.fields(), 0);
    var strings = new ArrayList<>(List.of(text(node.size()), text(0), text(names.size())));
    strings.addAll(names);
    strings.add(text(0));
    for (var entry : node) {
      int before = strings.size();
      boolean isSame = everyOther(entry.fields(), 0).equals(names);
      strings.addAll(List.of(text(isSame ? SAME_FIELDS : 0), text(entry.id().millis() - first.id().millis()),
          text(entry.id().sequence() - first.id().sequence())));
      if (!isSame) {
        strings.add(text(entry.fields().size() / 2));
      }
      strings.addAll(isSame ? everyOther(entry.fields(), 1) : entry.fields());
      strings.add(text((long) strings.size() - before));
    }
    return strings;
  }

  private static List<Bytes> everyOther(List<Bytes> fields, int first) {
    return IntStream.range(0, fields.size() / 2).mapToObj(i -> fields.get(2 * i + first)).toList();
  }

  private static Bytes text(long number) {
    return Bytes.of(Long.toString(number));
  }

  private static void write(Group group, RdbWriter out) {
    write(group.lastId, out.text(group.name)).size(group.entriesRead).size(group.pending.size());
    var byConsumer = new TreeMap<Bytes, List<StreamId>>();
    for (var pending : group.pending) {
      writeRaw(pending.id, out).little(pending.deliveredMillis, Long.BYTES).size(pending.deliveries);
      byConsumer.computeIfAbsent(pending.consumer, name -> new ArrayList<>()).add(pending.id);
    }
    out.size(group.consumers.size());
    for (var consumer : group.consumers) {
      var ids = byConsumer.getOrDefault(consumer.name, List.of());
      out.text(consumer.name).little(consumer.seenMillis, Long.BYTES).size(ids.size());
      ids.forEach(id -> writeRaw(id, out));
    }
  }

  private static RdbWriter write(StreamId id, RdbWriter out) {
    return out.size(id.millis()).size(id.sequence());
  }

  private static RdbWriter writeRaw(StreamId id, RdbWriter out) {
    return out.little(Long.reverseBytes(id.millis()), Long.BYTES).little(Long.reverseBytes(id.sequence()), Long.BYTES);
  }

  // ---- reading

  /** @throws RdbReader.Refused if the payload cannot be decoded, or contradicts itself */
  static DumpedStream read(int form, RdbReader in) {
    var entries = new ArrayList<StreamEntry>();
    var state = read(form, in, entries::add);
    in.checkEnd();
    return state.withEntries(entries);
  }

  /** Passes on the entries while it reads them, and returns the stream without them. */
  static DumpedStream read(int form, RdbReader in, Entries out) {
    var seen = new Seen(out);
    for (long left = in.size(); left > 0; left--) {
      var base = in.string();
      var strings = in.packed(PackedStrings::ofListpack);
      if (!in.hasSkipped()) {
        readNode(id(base), strings.iterator(), seen, in);
      }
    }
    RdbReader.check(in.size() == seen.count || in.hasSkipped());
    var lastId = readId(in);
    RdbReader.check(!seen.last.isAfter(lastId));
    if (form != OF_REDIS_5) {
      readId(in);
    }
    var maxDeletedId = form == OF_REDIS_5 ? StreamId.ZERO : readId(in);
    long added = form == OF_REDIS_5 ? seen.count : in.size();
    var groups = new TreeMap<Bytes, Group>();
    for (long left = in.size(); left > 0; left--) {
      var group = readGroup(form, in, id -> seen.countUpTo(id, lastId));
      RdbReader.check(groups.put(group.name, group) == null);
    }
    if (form >= OF_REDIS_8_6) {
      skipProducers(in);
    }
    return new DumpedStream(List.of(), lastId, maxDeletedId, added, List.copyOf(groups.values()));
  }

  interface Entries {
    void add(StreamEntry entry);
  }

  /** The entries that were passed on. */
  private static final class Seen {
    private final Entries out;
    private long count;
    private StreamId first = StreamId.ZERO;
    private StreamId last = StreamId.ZERO;

    private Seen(Entries out) {
      this.out = out;
    }

    private void add(StreamEntry entry) {
      RdbReader.check(!entry.fields().isEmpty() && entry.id().isAfter(last));
      first = count++ == 0 ? entry.id() : first;
      last = entry.id();
      out.add(entry);
    }

    /** How many entries are not after the id. As in Redis, that is known only at the ends of the stream. */
    private long countUpTo(StreamId id, StreamId lastId) {
      if (count == 0 || id.equals(lastId)) {
        return count;
      }
      int order = id.compareTo(first);
      return order < 0 ? 0 : order == 0 ? 1 : UNKNOWN;
    }
  }

  /** Two limits, each producer with its own ids and those of their entries, and two counters. */
  private static void skipProducers(RdbReader in) {
    in.skipNumbers(2);
    for (long producers = in.size(); producers > 0; producers--) {
      in.skipString();
      for (long ids = in.size(); ids > 0; ids--) {
        in.skipString();
        readId(in);
      }
    }
    in.skipNumbers(2);
  }

  private static void readNode(StreamId base, Iterator<Bytes> strings, Seen entries, RdbReader in) {
    long count = number(strings) + number(strings);
    var names = new ArrayList<Bytes>();
    for (long left = number(strings); left > 0; left--) {
      names.add(next(strings));
    }
    RdbReader.check(number(strings) == 0);
    for (; count > 0; count--) {
      long flags = number(strings);
      var id = new StreamId(base.millis() + number(strings), base.sequence() + number(strings));
      boolean isSame = (flags & SAME_FIELDS) != 0;
      long pairs = isSame ? names.size() : number(strings);
      var fields = new ArrayList<Bytes>();
      for (int i = 0; i < pairs; i++) {
        fields.add(isSame ? in.again(names.get(i)) : next(strings));
        fields.add(next(strings));
      }
      next(strings);
      if ((flags & DELETED) == 0) {
        entries.add(new StreamEntry(id, fields));
      }
    }
    RdbReader.check(!strings.hasNext());
  }

  private static Bytes next(Iterator<Bytes> strings) {
    RdbReader.check(strings.hasNext());
    return strings.next();
  }

  private static long number(Iterator<Bytes> strings) {
    return Decimal.parse(next(strings)).orElseThrow(RdbReader::malformed);
  }

  /**
   * Each pending entry must belong to exactly one consumer.
   *
   * @param estimate of the entries that a group with this last id has read, for a form without that number
   */
  private static Group readGroup(int form, RdbReader in, ToLongFunction<StreamId> estimate) {
    var name = in.string();
    var lastId = readId(in);
    long entriesRead = form == OF_REDIS_5 ? estimate.applyAsLong(lastId) : Math.max(UNKNOWN, in.unsigned());
    var unowned = new TreeMap<StreamId, Pending>();
    for (long left = in.size(); left > 0; left--) {
      var pending = new Pending(id(in.bytes(StreamId.BYTES)), Bytes.EMPTY, in.little(Long.BYTES), in.size());
      RdbReader.check(unowned.put(pending.id, pending) == null);
    }
    var consumers = new TreeMap<Bytes, Consumer>();
    var owned = new TreeMap<StreamId, Pending>();
    for (long left = in.size(); left > 0; left--) {
      var consumer = new Consumer(in.string(), in.little(Long.BYTES));
      RdbReader.check(consumers.put(consumer.name, consumer) == null);
      in.little(form >= OF_REDIS_7_2 ? Long.BYTES : 0);
      readOwned(consumer.name, in, unowned, owned);
    }
    if (form >= OF_REDIS_8_8 && readOwned(Bytes.EMPTY, in, unowned, owned) > 0) {
      consumers.putIfAbsent(Bytes.EMPTY, new Consumer(Bytes.EMPTY, 0));
    }
    RdbReader.check(unowned.isEmpty());
    return new Group(name, lastId, entriesRead, List.copyOf(consumers.values()), List.copyOf(owned.values()));
  }

  /** Gives the next ids to a consumer, and returns their number. */
  private static long readOwned(Bytes consumer, RdbReader in, Map<StreamId, Pending> unowned,
      Map<StreamId, Pending> owned) {
    long count = in.size();
    for (long left = count; left > 0; left--) {
      var pending = unowned.remove(id(in.bytes(StreamId.BYTES)));
      RdbReader.check(pending != null);
      owned.put(pending.id, new Pending(pending.id, in.again(consumer), pending.deliveredMillis, pending.deliveries));
    }
    return count;
  }

  private static StreamId readId(RdbReader in) {
    return new StreamId(in.unsigned(), in.unsigned());
  }

  private static StreamId id(Bytes raw) {
    RdbReader.check(raw.size() == StreamId.BYTES);
    return StreamId.read(raw, 0);
  }
}
