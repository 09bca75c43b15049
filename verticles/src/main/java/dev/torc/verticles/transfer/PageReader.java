package dev.torc.verticles.transfer;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.Scores;
import dev.torc.protocol.collection.StoredScore;
import dev.torc.protocol.collection.StreamEntry;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.rdb.DumpPayload;
import dev.torc.protocol.rdb.DumpedElement;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.DumpedStream;
import dev.torc.protocol.rdb.KeySink;
import dev.torc.protocol.rdb.PartCutter;
import dev.torc.protocol.rdb.RdbFile;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.time.SystemClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads one large key page by page. If clients change it meanwhile, the result mixes its states. */
final class PageReader {
  private static final long PAGE_BYTES = 4 << 20;
  /** The memory of an element in a reply, beside its strings. */
  private static final long ELEMENT_BYTES = 150;
  private static final int MOST_ELEMENTS = 5_000;
  /** A server skips the items before each page of a list. So these pages are as large as the memory allows. */
  private static final int MOST_ITEMS = 50_000;
  private static final int UNKNOWN_ELEMENTS = 100;

  private final KeyServer server;
  private final DumpedPart.Head head;
  private final int maxBytes;
  private final KeySink sink;
  private final PartCutter parts;

  /** Ends the reading of a key that cannot be passed on. */
  private static final class Unfit extends RuntimeException {
    private static final long serialVersionUID = 1;

    private Unfit(String why) {
      super(why, null, false, false);
    }
  }

  PageReader(KeyServer server, DumpedPart.Head head, int maxBytes, KeySink sink) {
    this.server = server;
    this.head = head;
    this.maxBytes = maxBytes;
    this.sink = sink;
    this.parts = new PartCutter(head, sink);
  }

  /** @param bytes the memory that the key takes; negative if that is not known */
  void read(long bytes) {
    try {
      var type = Answers.text(ask("TYPE", head.name()));
      switch (type) {
        case "none" -> {
        }
        case "string" -> readString();
        case "list" -> readList(page("LLEN", bytes, MOST_ITEMS));
        case "set" -> readMembers(ValueType.SET, "SSCAN", page("SCARD", bytes, MOST_ELEMENTS));
        case "zset" -> readMembers(ValueType.SORTED_SET, "ZSCAN", page("ZCARD", bytes, MOST_ELEMENTS));
        case "hash" -> readMembers(ValueType.HASH, "HSCAN", page("HLEN", bytes, MOST_ELEMENTS));
        case "stream" -> readStream(page("XLEN", bytes, MOST_ELEMENTS));
        default -> throw new Unfit("Torc lacks the type " + type);
      }
    } catch (Unfit unfit) {
      sink.onUnfit(head, unfit.getMessage());
    }
  }

  private RespValue ask(Object... words) {
    var reply = server.askOne(head.database(), words);
    if (Answers.isError(reply, "WRONGTYPE") || Answers.isError(reply, "NOGROUP")
        || Answers.isError(reply, "ERR no such key")) {
      throw new Unfit("it was replaced or deleted while it was read");
    }
    return reply;
  }

  private Bytes string(RespValue reply) {
    long size = Math.max(RespInput.excess(reply), reply instanceof RespValue.Bulk bulk ? bulk.bytes().size() : 0);
    if (size > maxBytes) {
      throw new Unfit(RdbFile.tooLong(size, maxBytes));
    }
    return Answers.bytes(reply);
  }

  /** The number of elements in a page. */
  private long page(String countCommand, long bytes, int most) {
    long count = Math.max(1, Answers.number(ask(countCommand, head.name())));
    return bytes < 0 ? UNKNOWN_ELEMENTS : Math.clamp(PAGE_BYTES / (bytes / count + ELEMENT_BYTES), 1, most);
  }

  private void readString() {
    var value = ask("GET", head.name());
    if (!value.equals(RespValue.NIL)) {
      sink.onPart(new DumpedPart(head, new DumpPayload.Content.Value(string(value)), true, true));
    }
  }

  private void readList(long page) {
    List<RespValue> items;
    long from = 0;
    do {
      items = Answers.items(ask("LRANGE", head.name(), from, from + page - 1));
      items.forEach(item -> parts.add(ValueType.LIST, new DumpedElement(Bytes.EMPTY, string(item))));
      from += page;
    } while (items.size() == page);
    parts.end();
  }

  private void readMembers(ValueType type, String command, long page) {
    var cursor = KeyScanner.START;
    do {
      var reply = Answers.items(ask(command, head.name(), cursor, "COUNT", page));
      cursor = Answers.text(reply.getFirst());
      var strings = Answers.items(reply.getLast()).stream().map(this::string).toList();
      switch (type) {
        case SET -> strings.forEach(member -> parts.add(type, new DumpedElement(member, Bytes.EMPTY)));
        case HASH -> addFields(strings);
        default -> IntStream.range(0, strings.size() / 2).forEach(i -> parts.add(type, new DumpedElement(
            strings.get(2 * i), StoredScore.of(Scores.parse(strings.get(2 * i + 1)).orElseThrow()))));
      }
    } while (!cursor.equals(KeyScanner.START));
    parts.end();
  }

  /** A server that lacks HPEXPIRETIME has no fields that expire. */
  private void addFields(List<Bytes> pairs) {
    int count = pairs.size() / 2;
    var names = IntStream.range(0, count).mapToObj(i -> pairs.get(2 * i));
    var reply = ask(Stream.concat(Stream.of("HPEXPIRETIME", head.name(), "FIELDS", count), names).toArray());
    for (int i = 0; i < count; i++) {
      long millis = Answers.isError(reply, "ERR unknown") ? -1 : Answers.number(Answers.items(reply).get(i));
      if (millis >= -1) {
        parts.add(ValueType.HASH, new DumpedElement(pairs.get(2 * i), pairs.get(2 * i + 1), Math.max(0, millis)));
      }
    }
  }

  // ---- streams

  /** The state comes last, so its ids are not below those of the entries. */
  private void readStream(long page) {
    long length = eachRow(page, from -> ask("XRANGE", head.name(), from, "+", "COUNT", page), row -> parts
        .add(new StreamEntry(id(row.getFirst()), Answers.items(row.getLast()).stream().map(this::string).toList())));
    var groups = Answers.items(ask("XINFO", "GROUPS", head.name())).stream().map(this::group).toList();
    var info = ask("XINFO", "STREAM", head.name());
    var deleted = Answers.field(info, "max-deleted-entry-id");
    parts.end(new DumpedStream(List.of(), id(Answers.field(info, "last-generated-id")),
        deleted.equals(RespValue.NIL) ? StreamId.ZERO : id(deleted),
        Math.max(length, numberOr(Answers.field(info, "entries-added"), 0)), groups));
  }

  private DumpedStream.Group group(RespValue info) {
    var name = string(Answers.field(info, "name"));
    long nowMillis = SystemClock.wallMillis();
    var pending = new ArrayList<DumpedStream.Pending>();
    var consumers = new TreeMap<Bytes, DumpedStream.Consumer>();
    eachRow(MOST_ELEMENTS, from -> ask("XPENDING", head.name(), name, from, "+", MOST_ELEMENTS), row -> {
      var consumer = string(row.get(1));
      consumers.put(consumer, new DumpedStream.Consumer(consumer, nowMillis));
      pending
          .add(new DumpedStream.Pending(id(row.get(0)), consumer, nowMillis - Math.max(0, Answers.number(row.get(2))),
              Answers.number(row.get(3))));
    });
    for (var it : Answers.items(ask("XINFO", "CONSUMERS", head.name(), name))) {
      var consumer = string(Answers.field(it, "name"));
      consumers.put(consumer,
          new DumpedStream.Consumer(consumer, nowMillis - Answers.number(Answers.field(it, "idle"))));
    }
    return new DumpedStream.Group(name, id(Answers.field(info, "last-delivered-id")),
        numberOr(Answers.field(info, "entries-read"), -1), List.copyOf(consumers.values()), pending);
  }

  /** Passes all rows of a range that is ordered by the ids with which they begin. Returns their number. */
  private static long eachRow(long page, Function<StreamId, RespValue> pageFrom, Consumer<List<RespValue>> rows) {
    long count = 0;
    for (var from = Optional.of(StreamId.ZERO); from.isPresent();) {
      var found = Answers.items(pageFrom.apply(from.get()));
      found.forEach(row -> rows.accept(Answers.items(row)));
      count += found.size();
      from = found.size() < page ? Optional.empty() : id(Answers.items(found.getLast()).getFirst()).next();
    }
    return count;
  }

  private static long numberOr(RespValue reply, long otherwise) {
    return reply.equals(RespValue.NIL) ? otherwise : Answers.number(reply);
  }

  private static StreamId id(RespValue reply) {
    var halves = Answers.text(reply).split("-", 2);
    return new StreamId(Long.parseUnsignedLong(halves[0]), Long.parseUnsignedLong(halves[1]));
  }
}
