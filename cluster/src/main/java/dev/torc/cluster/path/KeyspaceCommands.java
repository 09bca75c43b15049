package dev.torc.cluster.path;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.path.request.KeyRequests;
import dev.torc.cluster.path.request.OutcomeReplies;
import dev.torc.cluster.path.request.ValueReplies;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.option.GlobMatcher;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.resp.RespBuffer;
import dev.torc.protocol.resp.RespEncoder;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Commands about keys that they do not name. On the client port they answer for the whole cluster, because a client
 * with one address expects all keys there. On the port for cluster clients they answer for the slots that the slot map
 * announces at this node, because a cluster client asks each announced node and adds up.
 *
 * @param keysLimitBytes the greatest length of an answer to KEYS
 */
public record KeyspaceCommands(KeyRequests requests, long keysLimitBytes) {
  private static final int PAGE = 1000;
  private static final int MOST_PER_SCAN = 10_000;
  /** The objects of one name in a reply. */
  private static final long LISTED_KEY_BYTES = 64;

  /** @param slots those for which the client's port answers */
  public void run(KeyspaceCommand command, List<SlotRange> slots, ConnectionTerms by, Consumer<RespValue> reply) {
    int database = by.database();
    switch (command) {
      case KeyspaceCommand.DbSize size -> count(new Request.CountAll(database, slots, isStrong(by)), by, reply);
      case KeyspaceCommand.KvSize size -> kvSize(by, reply);
      case KeyspaceCommand.CountKeysInSlot slot -> count(isStrong(by)
          ? new Request.CountAll(database, only(slot.slot()), true)
          : new Request.CountHere(database, only(slot.slot())), by, reply);
      case KeyspaceCommand.KeysInSlot slot ->
        keysInSlot(slot, new ScanPoint(slot.slot(), 0), new ArrayList<>(), by, reply);
      case KeyspaceCommand.Keys keys ->
        new Listing(page(slots, 0, PAGE, Optional.of(keys.pattern()), by), by, reply).next();
      case KeyspaceCommand.RandomKey random -> randomKey(page(slots, 0, 1, Optional.empty(), by), by, reply);
      case KeyspaceCommand.Scan scan ->
        scan(page(slots, scan.cursor(), scan.count(), scan.pattern(), by), scan.type(), by, reply);
      case KeyspaceCommand.KvScan scan ->
        scan(page(SlotRange.ALL, scan.cursor(), scan.count(), scan.pattern(), by), Optional.empty(), by, reply);
      case KeyspaceCommand.SiblingScan scan -> siblings(scan, by, reply);
      case KeyspaceCommand.Flush flush ->
        flush(flush.isEveryDatabase() ? StoreStep.EVERY_DATABASE : database, by, reply);
      case KeyspaceCommand.Wait wait -> throw new IllegalArgumentException("it is about the writes of a connection");
      case KeyspaceCommand.WaitAof wait -> throw new IllegalArgumentException("it is about the writes of a connection");
    }
  }

  private boolean isStrong(ConnectionTerms by) {
    return requests.requirements().listsStrongly(by.levels());
  }

  /** KV.SIZE has the result of DBSIZE if that is possible. Otherwise one replica of each slot is enough. */
  private void kvSize(ConnectionTerms by, Consumer<RespValue> reply) {
    boolean isStrong = isStrong(by);
    count(new Request.CountAll(by.database(), SlotRange.ALL, isStrong), by, size -> {
      if (isStrong && size instanceof RespValue.Error) {
        count(new Request.CountAll(by.database(), SlotRange.ALL), by, reply);
      } else {
        reply.accept(size);
      }
    });
  }

  private static List<SlotRange> only(int slot) {
    return List.of(new SlotRange(slot, slot));
  }

  private void count(Request request, ConnectionTerms by, Consumer<RespValue> reply) {
    requests.ask(request, by,
        outcome -> reply.accept(outcome instanceof Outcome.Counted counted
            ? RespValue.integer(counted.keys())
            : OutcomeReplies.error(outcome)));
  }

  /** An error goes to {@code reply}. */
  private void list(Request scan, ConnectionTerms by, Consumer<RespValue> reply, Consumer<Outcome.Listed> then) {
    requests.ask(scan, by, outcome -> {
      if (outcome instanceof Outcome.Listed listed) {
        then.accept(listed);
      } else {
        reply.accept(OutcomeReplies.error(outcome));
      }
    });
  }

  /** @param found the keys of the earlier pages */
  private void keysInSlot(KeyspaceCommand.KeysInSlot command, ScanPoint from, List<RespValue> found, ConnectionTerms by,
      Consumer<RespValue> reply) {
    long wanted = command.count() - found.size();
    if (wanted == 0 || from.isEnd()) {
      reply.accept(RespValue.array(found));
      return;
    }
    int limit = (int) Math.min(wanted, MOST_PER_SCAN);
    var page = isStrong(by)
        ? new Request.Scan(by.database(), only(command.slot()), from, limit, Optional.empty(), Level.STRONG)
        : new Request.ScanHere(by.database(), only(command.slot()), from, limit);
    list(page, by, reply, listed -> {
      var names = listed.keys().stream().limit(wanted).map(Key::bytes).toList();
      by.memory().charge(names.stream().mapToLong(name -> LISTED_KEY_BYTES + name.size()).sum());
      names.forEach(name -> found.add(RespValue.bulk(name)));
      keysInSlot(command, listed.next(), found, by, reply);
    });
  }

  /** KEYS: collects all keys that match, page by page. Each page is encoded at once, which needs the least memory. */
  private final class Listing {
    private final ConnectionTerms by;
    private final Consumer<RespValue> reply;
    private final List<RespValue> pages = new ArrayList<>();
    private Request.Scan scan;
    private long found;
    private long bytes;

    Listing(Request.Scan first, ConnectionTerms by, Consumer<RespValue> reply) {
      this.scan = first;
      this.by = by;
      this.reply = reply;
    }

    void next() {
      list(scan, by, reply, this::onPage);
    }

    private void onPage(Outcome.Listed listed) {
      var matcher = new GlobMatcher();
      var page = new RespBuffer();
      for (var key : matcher.filter(scan.pattern(), listed.keys(), Key::bytes)) {
        RespEncoder.encode(RespValue.bulk(key.bytes()), RespVersion.RESP2, page);
        found++;
      }
      bytes += page.size();
      by.memory().charge(page.size());
      pages.add(new RespValue.Encoded(Bytes.of(page.take())));
      scan = scan.from(listed.next());
      if (matcher.isExhausted()) {
        reply.accept(GlobMatcher.error());
      } else if (bytes > keysLimitBytes) {
        reply.accept(RespValue.error("ERR the names of the keys are longer than " + keysLimitBytes
            + " bytes together (client.output-limit); use SCAN"));
      } else if (listed.next().isEnd()) {
        pages.addFirst(new RespValue.Encoded(Bytes.of("*" + found + "\r\n")));
        reply.accept(new RespValue.Several(pages));
      } else {
        next();
      }
    }
  }

  /** Returns the first key after a random position, or else the first key of all. */
  private void randomKey(Request.Scan ofAll, ConnectionTerms by, Consumer<RespValue> reply) {
    var random = requests.loop().random();
    var point = new ScanPoint(random.nextInt(Slot.COUNT), random.nextLong(Key.LAST_POSITION + 1));
    firstKey(ofAll.from(point), by, key -> {
      if (key.equals(RespValue.NIL)) {
        firstKey(ofAll, by, reply);
      } else {
        reply.accept(key);
      }
    });
  }

  private void firstKey(Request.Scan scan, ConnectionTerms by, Consumer<RespValue> reply) {
    list(scan, by, reply, listed -> {
      if (!listed.keys().isEmpty() || listed.next().isEnd()) {
        reply.accept(listed.keys().stream().findFirst().map(key -> RespValue.bulk(key.bytes())).orElse(RespValue.NIL));
      } else {
        firstKey(scan.from(listed.next()), by, reply);
      }
    });
  }

  private Request.Scan page(List<SlotRange> ranges, long cursor, long count, Optional<Glob> pattern,
      ConnectionTerms by) {
    return new Request.Scan(by.database(), ranges, ScanPoint.ofCursor(cursor), (int) Math.min(count, MOST_PER_SCAN),
        pattern, isStrong(by) ? Level.STRONG : by.read().orElse(Level.QUORUM));
  }

  private void scan(Request.Scan page, Optional<String> type, ConnectionTerms by, Consumer<RespValue> reply) {
    list(page, by, reply, listed -> {
      var matcher = new GlobMatcher();
      var keys = matcher.filter(page.pattern(), listed.keys(), Key::bytes);
      Consumer<Stream<Key>> then = found -> reply.accept(RespValue.array(
          RespValue.bulk(Long.toString(listed.next().cursor())), RespValue.bulks(found.map(Key::bytes).toList())));
      if (matcher.isExhausted()) {
        reply.accept(GlobMatcher.error());
      } else if (type.isEmpty() || keys.isEmpty()) {
        then.accept(keys.stream());
      } else {
        var level = isStrong(by) ? Level.QUORUM : Level.ALL.equals(page.level()) ? Level.ALL : Level.SLOPPY;
        ofType(type.get(), keys, by.withLevels(Optional.of(level), by.write()), reply, then);
      }
    });
  }

  /** Each item is a database, a key, and a field or nil. The name of a field is data, so it needs the right to read. */
  private void siblings(KeyspaceCommand.SiblingScan scan, ConnectionTerms by, Consumer<RespValue> reply) {
    var all = by.withDatabase(StoreStep.SIBLINGS);
    list(page(SlotRange.ALL, scan.cursor(), scan.count(), scan.pattern(), all), by, reply, listed -> {
      var matcher = new GlobMatcher();
      var items = new ArrayList<RespValue>();
      for (var key : matcher.filter(scan.pattern(), listed.keys(), it -> owner(it).bytes())) {
        if (mayUse(owner(key).database(), by) && (!key.isElement()
            || (key.elementId().at(0) == ValueType.HASH.ordinal()
                && by.identity().user().mayRead(owner(key).bytes())))) {
          items.add(RespValue.array(RespValue.integer(owner(key).database()), RespValue.bulk(owner(key).bytes()),
              key.isElement() ? RespValue.bulk(Element.name(key.elementId())) : RespValue.NIL));
        }
      }
      reply.accept(matcher
          .orError(RespValue.array(RespValue.bulk(Long.toString(listed.next().cursor())), RespValue.array(items))));
    });
  }

  private static boolean mayUse(int database, ConnectionTerms by) {
    var select = List.of(Bytes.of("SELECT"), Bytes.of(Integer.toString(database)));
    return database == by.database() || by.identity().user().denial(CommandTable.find(select), select).isEmpty();
  }

  private static Key owner(Key key) {
    return key.isElement() ? key.collection() : key;
  }

  /** Leaves out the keys of other types. A session would lose its own keys for these. */
  private void ofType(String type, List<Key> keys, ConnectionTerms by, Consumer<RespValue> reply,
      Consumer<Stream<Key>> then) {
    requests.readFacts(keys.stream().map(Key::bytes).toList(), by.withSession(Optional.empty()),
        found -> ValueReplies.type(found, requests.loop()).map(ValueType::word), reply, types -> then.accept(
            IntStream.range(0, keys.size()).filter(i -> types.get(i).filter(type::equalsIgnoreCase).isPresent())
                .mapToObj(keys::get)));
  }

  /** ASYNC changes nothing. A deletion that went on after the reply would remove later writes. */
  private void flush(int database, ConnectionTerms by, Consumer<RespValue> reply) {
    requests.ask(new Request.Flush(database, by.levels()), true, by,
        outcome -> reply.accept(outcome instanceof Outcome.Flushed ? RespValue.OK : OutcomeReplies.error(outcome)));
  }
}
