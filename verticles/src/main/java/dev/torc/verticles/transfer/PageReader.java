package dev.torc.verticles.transfer;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ProducerLimits;
import dev.torc.protocol.collection.Scores;
import dev.torc.protocol.collection.StoredScore;
import dev.torc.protocol.collection.StreamEntry;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.json.JsonException;
import dev.torc.protocol.rdb.DumpPayload;
import dev.torc.protocol.rdb.DumpedDocument;
import dev.torc.protocol.rdb.DumpedElement;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.DumpedStream;
import dev.torc.protocol.rdb.KeySink;
import dev.torc.protocol.rdb.PartCutter;
import dev.torc.protocol.rdb.RdbFile;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.time.SystemClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads one large key page by page. If clients change it meanwhile, the result mixes its states. It has each element
 * that exists all the time, or else the key is reported as unfit.
 */
final class PageReader {
  private static final long PAGE_BYTES = 4 << 20;
  /** The memory of an element in a reply, beside its strings. */
  private static final long ELEMENT_BYTES = 150;
  private static final int MOST_ELEMENTS = 5_000;
  /** Redis skips the items before each page of a list. So these pages are as large as the memory allows. */
  private static final int MOST_ITEMS = 50_000;
  private static final int UNKNOWN_ELEMENTS = 100;
  private static final int MOST_PASSES = 32;

  private final KeyServer server;
  private final DumpedPart.Head head;
  private final int maxBytes;
  private final KeySink sink;
  private final PartCutter parts;
  private final Path scratch;
  /** False once the server is known to have no members that expire. */
  private boolean mayExpireMembers;
  /** The number of elements in a page. */
  private long page;

  /** Ends the reading of a key that cannot be passed on. */
  private static final class Unfit extends RuntimeException {
    private static final long serialVersionUID = 1;

    private Unfit(String why) {
      super(why, null, false, false);
    }
  }

  PageReader(KeyServer server, DumpedPart.Head head, int maxBytes, KeySink sink, Path scratch, boolean isTorc) {
    this.mayExpireMembers = !isTorc;
    this.scratch = scratch;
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
        case "ReJSON-RL" -> readDocument();
        case "list" -> sized("LLEN", bytes, MOST_ITEMS).readList();
        case "set" -> sized("SCARD", bytes, MOST_ELEMENTS).readMembers(ValueType.SET, "SSCAN");
        case "zset" -> sized("ZCARD", bytes, MOST_ELEMENTS).readMembers(ValueType.SORTED_SET, "ZSCAN");
        case "hash" -> sized("HLEN", bytes, MOST_ELEMENTS).readMembers(ValueType.HASH, "HSCAN");
        case "stream" -> sized("XLEN", bytes, MOST_ELEMENTS).readStream();
        default -> throw new Unfit("Torc lacks the type " + type);
      }
    } catch (Unfit unfit) {
      sink.onUnfit(head, unfit.getMessage());
    }
  }

  /** A group that was destroyed meanwhile has no consumers and no pending entries. */
  private RespValue ask(Object... words) {
    var reply = server.askOne(head.database(), words);
    if (Answers.isError(reply, "WRONGTYPE") || Answers.isError(reply, Errors.NO_DOCUMENT)
        || Answers.isError(reply, "ERR no such key")) {
      throw new Unfit("it was replaced or deleted while it was read");
    }
    return Answers.isError(reply, "NOGROUP") ? RespValue.EMPTY_ARRAY : reply;
  }

  private Bytes string(RespValue reply) {
    long size = Math.max(RespInput.excess(reply), reply instanceof RespValue.Bulk bulk ? bulk.bytes().size() : 0);
    if (size > maxBytes) {
      throw new Unfit(RdbFile.tooLong(size, maxBytes));
    }
    return Answers.bytes(reply);
  }

  /** Sets the size of a page. */
  private PageReader sized(String countCommand, long bytes, int most) {
    long count = Math.max(1, Answers.number(ask(countCommand, head.name())));
    page = bytes < 0 ? UNKNOWN_ELEMENTS : Math.clamp(PAGE_BYTES / (bytes / count + ELEMENT_BYTES), 1, most);
    return this;
  }

  /** Appends the size of a page to the words. That size is an estimate, so it shrinks if the reply is too large. */
  private List<RespValue> askPage(Object... words) {
    while (true) {
      var reply = ask(Stream.concat(Stream.of(words), Stream.of(page)).toArray());
      if (page == 1 || !(reply instanceof RespValue.Error error && error.text().contains("client.reply-limit"))) {
        return Answers.items(reply);
      }
      page /= 2;
    }
  }

  private void readString() {
    var value = ask("GET", head.name());
    if (!value.equals(RespValue.NIL)) {
      sink.onPart(new DumpedPart(head, new DumpPayload.Content.Value(string(value)), true, true));
    }
  }

  private void readDocument() {
    var value = ask("JSON.GET", head.name());
    try {
      if (!value.equals(RespValue.NIL)) {
        sink.onPart(new DumpedPart(head, DumpedDocument.of(string(value), maxBytes), true, true));
      }
    } catch (JsonException refused) {
      throw new Unfit("its JSON is refused: " + refused.getMessage());
    }
  }

  // ---- lists

  private void readList() {
    if (ask("KV.LRANGE", head.name(), "", "", 0) instanceof RespValue.Error) {
      readByIndexes();
    } else {
      readBefore(Bytes.EMPTY, 1);
    }
    parts.end();
  }

  /**
   * Passes on the items before an id. While the pages are read, LMOVE may take an unread item to the head. So the pages
   * wait on disk, and a further pass reads what is before them now. A pass of one page sees one moment, and is the
   * last.
   */
  private void readBefore(Bytes end, int pass) {
    var items = askPage("KV.LRANGE", head.name(), "", end);
    try (var spool = new FileSpool(scratch)) {
      if (items.size() == 2 * page) {
        if (pass == MOST_PASSES) {
          throw new Unfit("items arrive at its head faster than they can be read");
        }
        var first = Answers.bytes(items.getFirst());
        while (items.size() == 2 * page) {
          spool.add(DumpPayload.of(new DumpPayload.Content.Elements(ValueType.LIST, withoutIds(items))));
          items = askPage("KV.LRANGE", head.name(), Answers.bytes(items.get(items.size() - 2)), end);
        }
        readBefore(first, pass + 1);
      }
      spool.drain(
          payload -> addItems(((DumpPayload.Content.Elements) DumpPayload.read(payload, maxBytes)).elements()));
      addItems(withoutIds(items));
    }
  }

  private List<DumpedElement> withoutIds(List<RespValue> items) {
    return IntStream.range(0, items.size() / 2).mapToObj(i -> item(items.get(2 * i + 1))).toList();
  }

  private DumpedElement item(RespValue value) {
    return new DumpedElement(Bytes.EMPTY, string(value));
  }

  private void addItems(List<DumpedElement> items) {
    items.forEach(item -> parts.add(ValueType.LIST, item));
  }

  /** For a server whose items have no ids. Pages overlap by one item, which shows whether the indexes have shifted. */
  private void readByIndexes() {
    var items = Answers.items(ask("LRANGE", head.name(), 0, page - 1));
    addItems(items.stream().map(this::item).toList());
    for (long from = page; items.size() == page; from += page) {
      var next = Answers.items(ask("LRANGE", head.name(), from - 1, from + page - 1));
      if (next.isEmpty() || !next.getFirst().equals(items.getLast())) {
        throw new Unfit("its items have moved while it was read. Stop its writers");
      }
      items = next.subList(1, next.size());
      addItems(items.stream().map(this::item).toList());
    }
  }

  // ---- hashes and sets

  private void readMembers(ValueType type, String command) {
    var cursor = KeyScanner.START;
    do {
      var reply = askPage(command, head.name(), cursor, "COUNT");
      cursor = Answers.text(reply.getFirst());
      var strings = Answers.items(reply.getLast()).stream().map(this::string).toList();
      switch (type) {
        case SET -> addMembers(strings);
        case HASH -> addFields(strings);
        default -> IntStream.range(0, strings.size() / 2).forEach(i -> parts.add(type, new DumpedElement(
            strings.get(2 * i), StoredScore.of(Scores.parse(strings.get(2 * i + 1)).orElseThrow()))));
      }
    } while (!cursor.equals(KeyScanner.START));
    parts.end();
  }

  /** A server that lacks SPTTL has no members that expire. */
  private void addMembers(List<Bytes> members) {
    if (mayExpireMembers && !members.isEmpty()) {
      var reply = ask(
          Stream.concat(Stream.of("SPTTL", head.name(), "MEMBERS", members.size()), members.stream()).toArray());
      mayExpireMembers = !Answers.isError(reply, "ERR unknown");
      // A member that is gone may have expired just now.
      if (mayExpireMembers && Answers.items(reply).stream().anyMatch(left -> Answers.number(left) != -1)) {
        throw new Unfit("members of the set expire or have just been removed. Torc has no expiries of members");
      }
    }
    members.forEach(member -> parts.add(ValueType.SET, new DumpedElement(member, Bytes.EMPTY)));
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
  private void readStream() {
    long length = eachRow(from -> askPage("XRANGE", head.name(), from, "+", "COUNT"), row -> parts
        .add(new StreamEntry(id(row.getFirst()), Answers.items(row.getLast()).stream().map(this::string).toList())));
    page = MOST_ELEMENTS;
    var groups = Answers.items(ask("XINFO", "GROUPS", head.name())).stream().map(this::group).toList();
    var info = ask("XINFO", "STREAM", head.name());
    var deleted = Answers.field(info, "max-deleted-entry-id");
    long added = Math.max(length, numberOr(Answers.field(info, "entries-added"), 0));
    // Redis refuses a group that has read more than was added, which XSETID can bring about.
    var loadable = groups.stream().map(it -> new DumpedStream.Group(it.name(), it.lastId(),
        Math.min(it.entriesRead(), added), it.consumers(), it.pending(), it.released())).toList();
    parts.end(new DumpedStream(List.of(), id(Answers.field(info, "last-generated-id")),
        deleted.equals(RespValue.NIL) ? StreamId.ZERO : id(deleted), added, loadable, producers(info)));
  }

  /** No command but DUMP returns the messages. */
  private DumpedStream.Producers producers(RespValue info) {
    if (numberOr(Answers.field(info, "iids-tracked"), 0) > 0) {
      sink.onLeftOut("the ids of IDMP in " + head + ", because the stream is read in pages");
    }
    return new DumpedStream.Producers(
        new ProducerLimits(numberOr(Answers.field(info, "idmp-duration"), ProducerLimits.DEFAULT.durationSeconds()),
            numberOr(Answers.field(info, "idmp-maxsize"), ProducerLimits.DEFAULT.maxMessages())),
        List.of(), 0, 0);
  }

  private DumpedStream.Group group(RespValue info) {
    var name = string(Answers.field(info, "name"));
    long nowMillis = SystemClock.wallMillis();
    var pending = new ArrayList<DumpedStream.Pending>();
    var consumers = new TreeMap<Bytes, DumpedStream.Consumer>();
    var released = new ArrayList<StreamId>();
    eachRow(from -> askPage("XPENDING", head.name(), name, from, "+"), row -> {
      var id = id(row.get(0));
      var consumer = string(row.get(1));
      long idleMillis = Answers.number(row.get(2));
      boolean isReleased = idleMillis == -1 && consumer.size() == 0;
      if (isReleased) {
        released.add(id);
      } else {
        consumers.put(consumer, new DumpedStream.Consumer(consumer, nowMillis));
      }
      pending.add(new DumpedStream.Pending(id, consumer, isReleased ? 0 : nowMillis - Math.max(0, idleMillis),
          Answers.number(row.get(3))));
    });
    for (var it : Answers.items(ask("XINFO", "CONSUMERS", head.name(), name))) {
      var consumer = string(Answers.field(it, "name"));
      consumers.put(consumer,
          new DumpedStream.Consumer(consumer, nowMillis - Answers.number(Answers.field(it, "idle"))));
    }
    return new DumpedStream.Group(name, id(Answers.field(info, "last-delivered-id")),
        numberOr(Answers.field(info, "entries-read"), -1), List.copyOf(consumers.values()), pending, released);
  }

  /** Passes all rows of a range that is ordered by the ids with which they begin. Returns their number. */
  private long eachRow(Function<StreamId, List<RespValue>> pageFrom, Consumer<List<RespValue>> rows) {
    long count = 0;
    for (var from = Optional.of(StreamId.ZERO); from.isPresent();) {
      var found = pageFrom.apply(from.get());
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
