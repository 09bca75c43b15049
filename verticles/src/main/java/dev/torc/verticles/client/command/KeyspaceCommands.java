package dev.torc.verticles.client.command;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.key.Slot;
import dev.torc.cluster.message.Format;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.notification.ChangedKeys;
import dev.torc.cluster.path.port.CommandMemory;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.path.request.Facts;
import dev.torc.cluster.path.request.OutcomeReplies;
import dev.torc.cluster.path.request.ValueReplies;
import dev.torc.cluster.ring.SlotRange;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.storage.slot.ScanPoint;
import dev.torc.cluster.version.Element;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.option.GlobMatcher;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.resp.RespBuffer;
import dev.torc.protocol.resp.RespEncoder;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import dev.torc.verticles.client.connection.KeyspaceScope;
import dev.torc.verticles.gossip.ClusterView;
import dev.torc.verticles.loop.CoordinatorShell;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Commands about keys that they do not name. On the client port they answer for the whole cluster, because a client
 * with one address expects all keys there. On the port for cluster clients they answer for the slots that the slot map
 * announces at this node, because a cluster client asks each announced node and adds up.
 */
public final class KeyspaceCommands {
  private static final int PAGE = 1000;
  private static final int MOST_PER_SCAN = 10_000;
  private static final int TYPES_AT_ONCE = 16;

  private final CoordinatorShell shell;
  private final Supplier<ClusterView> view;
  private final WaitCommands waits;
  private final Invalidations invalidations;
  private final long keysLimitBytes;

  /** @param keysLimitBytes the greatest length of an answer to KEYS */
  public KeyspaceCommands(CoordinatorShell shell, Supplier<ClusterView> view, WaitCommands waits,
      Invalidations invalidations, long keysLimitBytes) {
    this.invalidations = invalidations;
    this.shell = shell;
    this.view = view;
    this.waits = waits;
    this.keysLimitBytes = keysLimitBytes;
  }

  /**
   * @param scope the scope of the port by which the client connected
   * @param isLeaving whether the client disconnects, so that it needs no answer any more
   */
  public void run(KeyspaceCommand command, KeyspaceScope scope, ConnectionTerms by, BooleanSupplier isLeaving,
      Consumer<RespValue> reply) {
    int database = by.database();
    switch (command) {
      case KeyspaceCommand.DbSize size -> count(new Request.CountAll(database, slots(scope)), reply);
      case KeyspaceCommand.KvSize size -> count(new Request.CountAll(database, SlotRange.ALL), reply);
      case KeyspaceCommand.CountKeysInSlot slot -> count(new Request.CountHere(database, only(slot.slot())), reply);
      case KeyspaceCommand.KeysInSlot slot -> keysInSlot(slot, database, reply);
      case KeyspaceCommand.Keys keys -> new Listing(database, slots(scope), keys.pattern(), by.memory(), reply).next();
      case KeyspaceCommand.RandomKey random -> randomKey(database, slots(scope), reply);
      case KeyspaceCommand.Scan scan ->
        scan(page(database, slots(scope), scan.cursor(), scan.count()), scan.pattern(), scan.type(), reply);
      case KeyspaceCommand.KvScan scan ->
        scan(page(database, SlotRange.ALL, scan.cursor(), scan.count()), scan.pattern(), Optional.empty(),
            reply);
      case KeyspaceCommand.SiblingScan scan -> siblings(scan, by, reply);
      case KeyspaceCommand.Flush flush ->
        flush(flush.isEveryDatabase() ? StoreStep.EVERY_DATABASE : database, flush.async(), by, reply);
      case KeyspaceCommand.Wait wait -> waits.run(wait, by.writes(), isLeaving, reply);
      case KeyspaceCommand.WaitAof wait -> waits.run(wait, by.writes(), isLeaving, reply);
    }
  }

  private List<SlotRange> slots(KeyspaceScope scope) {
    return scope.slots(view.get());
  }

  private static List<SlotRange> only(int slot) {
    return List.of(new SlotRange(slot, slot));
  }

  private int replicas() {
    var ring = view.get().ring();
    return Math.min(ring.replicas(), ring.members().size());
  }

  private void count(Request request, Consumer<RespValue> reply) {
    shell.request(request,
        outcome -> reply.accept(outcome instanceof Outcome.Counted counted
            ? RespValue.integer(counted.keys())
            : OutcomeReplies.error(outcome)));
  }

  private void keysInSlot(KeyspaceCommand.KeysInSlot command, int database, Consumer<RespValue> reply) {
    int limit = (int) Math.min(command.count(), MOST_PER_SCAN);
    if (limit == 0) {
      reply.accept(RespValue.EMPTY_ARRAY);
      return;
    }
    var from = new ScanPoint(command.slot(), 0);
    shell.request(new Request.ScanHere(database, only(command.slot()), from, limit), outcome -> reply.accept(
        outcome instanceof Outcome.Listed listed
            ? bulks(listed.keys().stream().limit(limit).map(Key::bytes))
            : OutcomeReplies.error(outcome)));
  }

  /** KEYS: collects all keys that match, page by page. Each page is encoded at once, which needs the least memory. */
  private final class Listing {
    private final int database;
    private final List<SlotRange> ranges;
    private final Glob pattern;
    private final Consumer<RespValue> reply;
    private final CommandMemory memory;
    private final List<RespValue> pages = new ArrayList<>();
    private long found;
    private ScanPoint from = ScanPoint.START;
    private long bytes;

    Listing(int database, List<SlotRange> ranges, Glob pattern, CommandMemory memory, Consumer<RespValue> reply) {
      this.memory = memory;
      this.database = database;
      this.ranges = ranges;
      this.pattern = pattern;
      this.reply = reply;
    }

    void next() {
      shell.request(new Request.Scan(database, ranges, from, PAGE), this::onPage);
    }

    private void onPage(Outcome outcome) {
      if (!(outcome instanceof Outcome.Listed listed)) {
        reply.accept(OutcomeReplies.error(outcome));
        return;
      }
      var matcher = new GlobMatcher();
      var page = new RespBuffer();
      for (var key : matcher.filter(Optional.of(pattern), listed.keys(), Key::bytes)) {
        RespEncoder.encode(RespValue.bulk(key.bytes()), RespVersion.RESP2, page);
        found++;
      }
      bytes += page.size();
      memory.charge(page.size());
      pages.add(new RespValue.Encoded(Bytes.of(page.take())));
      from = listed.next();
      if (matcher.isExhausted()) {
        reply.accept(GlobMatcher.error());
      } else if (bytes > keysLimitBytes) {
        reply.accept(RespValue.error("ERR the names of the keys are longer than " + keysLimitBytes
            + " bytes together (client.output-limit); use SCAN"));
      } else if (from.isEnd()) {
        pages.addFirst(new RespValue.Encoded(Bytes.of("*" + found + "\r\n")));
        reply.accept(new RespValue.Several(pages));
      } else {
        next();
      }
    }
  }

  /** Returns the first key after a random position, or else the first key of all. */
  private void randomKey(int database, List<SlotRange> ranges, Consumer<RespValue> reply) {
    var random = ThreadLocalRandom.current();
    var point = new ScanPoint(random.nextInt(Slot.COUNT), random.nextLong(Key.LAST_POSITION + 1));
    firstKey(database, ranges, point, key -> {
      if (key == RespValue.NIL) {
        firstKey(database, ranges, ScanPoint.START, reply);
      } else {
        reply.accept(key);
      }
    });
  }

  private void firstKey(int database, List<SlotRange> ranges, ScanPoint from, Consumer<RespValue> reply) {
    shell.request(new Request.Scan(database, ranges, from, 1), outcome -> {
      if (!(outcome instanceof Outcome.Listed listed)) {
        reply.accept(OutcomeReplies.error(outcome));
      } else if (!listed.keys().isEmpty() || listed.next().isEnd()) {
        reply.accept(listed.keys().stream().findFirst().map(key -> RespValue.bulk(key.bytes())).orElse(RespValue.NIL));
      } else {
        firstKey(database, ranges, listed.next(), reply);
      }
    });
  }

  private static Request.Scan page(int database, List<SlotRange> ranges, long cursor, long count) {
    return new Request.Scan(database, ranges, ScanPoint.ofCursor(cursor), (int) Math.min(count, MOST_PER_SCAN));
  }

  private void scan(Request.Scan page, Optional<Glob> pattern, Optional<String> type, Consumer<RespValue> reply) {
    shell.request(page, outcome -> {
      if (!(outcome instanceof Outcome.Listed listed)) {
        reply.accept(OutcomeReplies.error(outcome));
        return;
      }
      var matcher = new GlobMatcher();
      var keys = matcher.filter(pattern, listed.keys(), Key::bytes);
      Consumer<Stream<Key>> then = found -> reply.accept(
          RespValue.array(RespValue.bulk(Long.toString(listed.next().cursor())), bulks(found.map(Key::bytes))));
      if (matcher.isExhausted()) {
        reply.accept(GlobMatcher.error());
      } else if (type.isEmpty() || keys.isEmpty()) {
        then.accept(keys.stream());
      } else {
        ofType(type.get(), keys, new ArrayList<>(), reply, then);
      }
    });
  }

  /** Each item is a database, a key, and a field or nil. The name of a field is data, so it needs the right to read. */
  private void siblings(KeyspaceCommand.SiblingScan scan, ConnectionTerms by, Consumer<RespValue> reply) {
    if (shell.format() <= Format.FOURTH) {
      reply.accept(RespValue.error("ERR SIBLINGS works when all nodes are upgraded"));
      return;
    }
    shell.request(page(StoreStep.SIBLINGS, SlotRange.ALL, scan.cursor(), scan.count()), outcome -> {
      if (!(outcome instanceof Outcome.Listed listed)) {
        reply.accept(OutcomeReplies.error(outcome));
        return;
      }
      var matcher = new GlobMatcher();
      var items = new ArrayList<RespValue>();
      for (var key : matcher.filter(scan.pattern(), listed.keys(), it -> owner(it).bytes())) {
        if (!key.isElement() || (key.elementId().at(0) == ValueType.HASH.ordinal()
            && by.identity().user().mayRead(owner(key).bytes()))) {
          items.add(RespValue.array(RespValue.integer(owner(key).database()), RespValue.bulk(owner(key).bytes()),
              key.isElement() ? RespValue.bulk(Element.name(key.elementId())) : RespValue.NIL));
        }
      }
      reply.accept(matcher
          .orError(RespValue.array(RespValue.bulk(Long.toString(listed.next().cursor())), RespValue.array(items))));
    });
  }

  private static Key owner(Key key) {
    return key.isElement() ? key.collection() : key;
  }

  /**
   * Leaves out the keys of other types. Only some keys are read at a time.
   *
   * @param found the keys of this type among those before
   */
  private void ofType(String type, List<Key> keys, List<Key> found, Consumer<RespValue> reply,
      Consumer<Stream<Key>> then) {
    if (keys.isEmpty()) {
      then.accept(found.stream());
      return;
    }
    var next = keys.subList(0, Math.min(TYPES_AT_ONCE, keys.size()));
    var types = new Facts<>(next.size(), read -> ValueReplies.type(read, shell.turn()).map(ValueType::word), reply,
        all -> {
          IntStream.range(0, next.size()).filter(i -> all.get(i).equals(Optional.of(type)))
              .forEach(i -> found.add(next.get(i)));
          ofType(type, keys.subList(next.size(), keys.size()), found, reply, then);
        });
    shell.requestAll(next.stream().map(key -> new Request.Read(key, Level.SLOPPY).withoutValues()).toList(),
        types::onOutcome);
  }

  private void flush(int database, boolean async, ConnectionTerms by, Consumer<RespValue> reply) {
    by.writes().wroteMany(Level.QUORUM.required(replicas()));
    if (async) {
      invalidations.onChanged(ChangedKeys.EVERYTHING, by.line());
      reply.accept(RespValue.OK);
    }
    var request = new Request.Flush(database);
    shell.request(request, outcome -> {
      invalidations.onChanged(ChangedKeys.of(request, outcome, true, terms -> replicas()), by.line());
      if (!async) {
        reply.accept(outcome instanceof Outcome.Flushed ? RespValue.OK : OutcomeReplies.error(outcome));
      }
    });
  }

  private static RespValue bulks(Stream<Bytes> keys) {
    return RespValue.array(keys.map(RespValue::bulk).toList());
  }
}
