package dev.torc.protocol.rdb;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ProducerLimits;
import dev.torc.protocol.collection.StreamEntry;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.collection.Trimming;
import dev.torc.protocol.resp.Decimal;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A stream in a payload of DUMP. Torc reads the forms of Redis 5.0 to 8.8, and writes that of Redis 7.0. A payload with
 * released entries, messages of producers or limits of its own needs that of Redis 8.8. A file never has it.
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
    List<Group> groups, Producers producers) implements DumpPayload.Content {
  private static final int OF_REDIS_5 = 15;
  /** With the counters of entries. */
  private static final int OF_REDIS_7 = 19;
  /** With a second time for each consumer. */
  private static final int OF_REDIS_7_2 = 21;
  /** With the ids by which producers repeat an entry. */
  private static final int OF_REDIS_8_6 = 26;
  /** With pending entries that no consumer has. */
  private static final int OF_REDIS_8_8 = 27;
  static final int WRITTEN_FORM = OF_REDIS_7;
  private static final int DELETED = 1;
  private static final int SAME_FIELDS = 2;
  private static final int NODE_BYTES = 4_096;
  private static final long UNKNOWN = -1;

  /**
   * @param pending ascending
   * @param released those of them that have no consumer, in the order of their release
   */
  public record Group(Bytes name, StreamId lastId, long entriesRead, List<Consumer> consumers, List<Pending> pending,
      List<StreamId> released) {
    public Group(Bytes name, StreamId lastId, long entriesRead, List<Consumer> consumers, List<Pending> pending) {
      this(name, lastId, entriesRead, consumers, pending, List.of());
    }

    /** The released entries go to the consumer with the empty name. They stay idle since 1970. */
    private Group withoutReleased() {
      boolean isKnown = released.isEmpty() || consumers.stream().anyMatch(it -> it.name.size() == 0);
      return new Group(name, lastId, entriesRead,
          isKnown ? consumers : Stream.concat(Stream.of(new Consumer(Bytes.EMPTY, 0)), consumers.stream()).toList(),
          pending);
    }
  }

  /** What the stream remembers for the idempotent XADD. */
  public record Producers(ProducerLimits limits, List<Message> messages, long added, long duplicates) {
    public static final Producers NONE = new Producers(ProducerLimits.DEFAULT, List.of(), 0, 0);
  }

  /** @param name the producer's own id of the entry */
  public record Message(Bytes producer, Bytes name, StreamId id) {}

  public DumpedStream(List<StreamEntry> entries, StreamId lastId, StreamId maxDeletedId, long added,
      List<Group> groups) {
    this(entries, lastId, maxDeletedId, added, groups, Producers.NONE);
  }

  /** Whether the form of Redis 7.0 holds all of it but the counters of the producers. */
  public boolean fitsRedis7() {
    return producers.limits.equals(ProducerLimits.DEFAULT) && producers.messages.isEmpty()
        && groups.stream().allMatch(it -> it.released.isEmpty());
  }

  /** What Redis 7.0 and format 6 can hold of it. */
  public DumpedStream forRedis7() {
    return new DumpedStream(entries, lastId, maxDeletedId, added, groups.stream().map(Group::withoutReleased).toList());
  }

  public record Consumer(Bytes name, long seenMillis) {}

  /** An entry that a group has delivered, and that is not acknowledged. */
  public record Pending(StreamId id, Bytes consumer, long deliveredMillis, long deliveries) {}

  static boolean isForm(int form) {
    return form == OF_REDIS_5 || form == OF_REDIS_7 || form == OF_REDIS_7_2 || form == OF_REDIS_8_6
        || form == OF_REDIS_8_8;
  }

  DumpedStream withEntries(List<StreamEntry> others) {
    return new DumpedStream(others, lastId, maxDeletedId, added, groups, producers);
  }

  StreamId firstId() {
    return entries.isEmpty() ? StreamId.ZERO : entries.getFirst().id();
  }

  // ---- writing

  void write(RdbWriter out) {
    var nodes = nodes();
    writeNodes(nodes, out.u8(fitsRedis7() ? WRITTEN_FORM : OF_REDIS_8_8).size(nodes.size()));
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
    boolean isOfRedis8 = !fitsRedis7();
    groups.forEach(group -> write(group, isOfRedis8, out));
    return isOfRedis8 ? writeProducers(out) : out;
  }

  private RdbWriter writeProducers(RdbWriter out) {
    var byProducer = new TreeMap<Bytes, List<Message>>();
    producers.messages.forEach(it -> byProducer.computeIfAbsent(it.producer, name -> new ArrayList<>()).add(it));
    out.size(producers.limits.durationSeconds()).size(producers.limits.maxMessages()).size(byProducer.size());
    byProducer.forEach((name, messages) -> {
      out.text(name).size(messages.size());
      messages.forEach(it -> write(it.id, out.text(it.name)));
    });
    return out.size(producers.added).size(producers.duplicates);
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

  private static void write(Group group, boolean isOfRedis8, RdbWriter out) {
    var released = new TreeSet<>(group.released);
    write(group.lastId, out.text(group.name)).size(group.entriesRead).size(group.pending.size());
    var byConsumer = new TreeMap<Bytes, List<StreamId>>();
    for (var pending : group.pending) {
      writeRaw(pending.id, out).little(pending.deliveredMillis, Long.BYTES).size(pending.deliveries);
      if (!released.contains(pending.id)) {
        byConsumer.computeIfAbsent(pending.consumer, name -> new ArrayList<>()).add(pending.id);
      }
    }
    out.size(group.consumers.size());
    for (var consumer : group.consumers) {
      var ids = byConsumer.getOrDefault(consumer.name, List.of());
      out.text(consumer.name).little(consumer.seenMillis, Long.BYTES)
          .little(consumer.seenMillis, isOfRedis8 ? Long.BYTES : 0).size(ids.size());
      ids.forEach(id -> writeRaw(id, out));
    }
    if (isOfRedis8) {
      out.size(group.released.size());
      group.released.forEach(id -> writeRaw(id, out));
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
    return new DumpedStream(List.of(), lastId, maxDeletedId, added, List.copyOf(groups.values()),
        form >= OF_REDIS_8_6 ? readProducers(in) : Producers.NONE);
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
  private static Producers readProducers(RdbReader in) {
    var limits = new ProducerLimits(in.size(), in.size());
    RdbReader.check(limits.isValid());
    var messages = new ArrayList<Message>();
    var names = new TreeSet<Bytes>();
    for (long producers = in.size(); producers > 0; producers--) {
      var producer = in.string();
      RdbReader.check(names.add(producer) || in.hasSkipped());
      var own = new TreeSet<Bytes>();
      for (long left = in.size(); left > 0; left--) {
        messages.add(new Message(in.again(producer), in.string(), readId(in)));
        RdbReader.check(own.add(messages.getLast().name) || in.hasSkipped());
      }
    }
    return new Producers(limits, messages, Math.max(in.size(), messages.size()), in.size());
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
   * Each pending entry must belong to exactly one consumer, or be released.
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
    var released = form >= OF_REDIS_8_8 ? readOwned(Bytes.EMPTY, in, unowned, owned) : List.<StreamId>of();
    RdbReader.check(unowned.isEmpty());
    return new Group(name, lastId, entriesRead, List.copyOf(consumers.values()), List.copyOf(owned.values()), released);
  }

  /** Gives the next ids to a consumer, and returns them. */
  private static List<StreamId> readOwned(Bytes consumer, RdbReader in, Map<StreamId, Pending> unowned,
      Map<StreamId, Pending> owned) {
    var ids = new ArrayList<StreamId>();
    for (long left = in.size(); left > 0; left--) {
      var pending = unowned.remove(id(in.bytes(StreamId.BYTES)));
      RdbReader.check(pending != null);
      owned.put(pending.id, new Pending(pending.id, in.again(consumer), pending.deliveredMillis, pending.deliveries));
      ids.add(pending.id);
    }
    return ids;
  }

  private static StreamId readId(RdbReader in) {
    return new StreamId(in.unsigned(), in.unsigned());
  }

  private static StreamId id(Bytes raw) {
    RdbReader.check(raw.size() == StreamId.BYTES);
    return StreamId.read(raw, 0);
  }
}
