package dev.torc.verticles.client.command;

import dev.torc.cluster.change.Change;
import dev.torc.cluster.change.ChangeResult;
import dev.torc.cluster.change.ElementChange;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.ring.Key;
import dev.torc.cluster.storage.Selected;
import dev.torc.cluster.storage.Survey;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Element;
import dev.torc.cluster.version.ElementWrite;
import dev.torc.cluster.version.Sibling;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.cluster.version.VersionVector;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.Draw;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.ErrorCode;
import dev.torc.protocol.command.Errors;
import dev.torc.protocol.command.ListCommand.Side;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.connection.ConnectionTerms;
import dev.torc.verticles.client.memory.ReplyHold;
import dev.torc.verticles.client.memory.Reservation;
import dev.torc.verticles.client.reply.OutcomeReplies;
import dev.torc.verticles.client.request.KeyRequests;
import dev.torc.verticles.time.SystemClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;

/** Reads and writes the elements of collections of one type. */
final class ElementRequests {
  /** Elements of one page of a read of the whole collection. */
  private static final int PAGE = 1_000;
  /** A larger collection is read in parts by the client. */
  private static final long MOST_BYTES = 64L << 20;
  private static final long ELEMENT_BYTES = 16;
  /** What an element takes in memory, apart from its name and its value. */
  private static final long OBJECT_BYTES = 150;
  /** A scan examines so many elements, whatever its COUNT is. So a small collection comes as a whole, as in Redis. */
  private static final int LEAST_SCANNED = 128;
  private static final int MOST_SCANNED = 10_000;
  private static final int CHANGED_AT_ONCE = 100;
  private static final int MOST_ATTEMPTS = 5;
  private static final RespValue REPLACED = ErrorCode.TRYAGAIN
      .error("the key was replaced " + MOST_ATTEMPTS + " times while it was read");
  private static final RespValue TOO_OLD = OutcomeReplies.needsFormat("collections", ElementChange.FORMAT);
  /** A larger collection is read in part to choose a random element. */
  private static final int LEAST_SAMPLED = 128;

  /** An element that exists. */
  record Found(Bytes name, Content content) {}

  /**
   * A page of a collection.
   *
   * @param nextPlace where the next page begins; {@link #END} if this is the last one
   * @param isOfKey whether the key exists
   * @param deleted changes if the whole key is replaced
   */
  record Page(List<Found> elements, int nextPlace, boolean isOfKey, VersionVector deleted) {
    static final int END = -1;

    /** As clients see it. */
    long cursor() {
      return Math.max(0, nextPlace);
    }
  }

  private final KeyRequests requests;
  private final ValueType type;

  ElementRequests(KeyRequests requests, ValueType type) {
    this.requests = requests;
    this.type = type;
  }

  RandomGenerator random() {
    return requests.random();
  }

  /** Whether the cluster has collections already. Otherwise this replies with an error. */
  boolean isPossible(Consumer<RespValue> reply) {
    if (requests.format() < ElementChange.FORMAT) {
      reply.accept(TOO_OLD);
      return false;
    }
    return true;
  }

  /** @param then gets the elements in the order of the names; empty for one that does not exist */
  void read(Bytes key, List<Bytes> names, ConnectionTerms by, Consumer<RespValue> reply,
      Consumer<List<Optional<Content>>> then) {
    var ids = names.stream().map(this::id).sorted().distinct().toList();
    send(requests.read(key, new Selected.Ids(ids), by), by, reply,
        read -> then.accept(contents(read.record(), names)));
  }

  private List<Optional<Content>> contents(StoredRecord record, List<Bytes> names) {
    long wall = SystemClock.wallMillis();
    var deleted = record.deleted(wall);
    return names.stream().map(name -> record.find(id(name), deleted, wall).map(it -> it.content())).toList();
  }

  /** Reads about {@code limit} elements, from a place on. */
  void page(Bytes key, int fromPlace, int limit, ConnectionTerms by, Consumer<RespValue> reply, Consumer<Page> then) {
    send(requests.read(key, new Selected.Page(type, fromPlace, limit), by), by, reply, read -> {
      int last = read.lastPlace();
      then.accept(new Page(found(read.record()), last == Key.LAST_PLACE ? Page.END : last + 1,
          read.record().isLive(SystemClock.wallMillis()),
          read.record().deleted(SystemClock.wallMillis())));
    });
  }

  /**
   * HSCAN, SSCAN.
   *
   * @param cursor unsigned
   */
  void scan(Bytes key, long cursor, long count, ConnectionTerms by, Consumer<RespValue> reply,
      Function<Page, RespValue> made) {
    if (cursor < 0 || cursor > Key.LAST_PLACE) {
      page(key, Key.LAST_PLACE, 1, by, reply,
          page -> reply.accept(made.apply(new Page(List.of(), Page.END, false, VersionVector.EMPTY))));
    } else {
      page(key, (int) cursor, Math.clamp(count, LEAST_SCANNED, MOST_SCANNED), by, reply,
          page -> reply.accept(made.apply(page)));
    }
  }

  /**
   * Reads elements from which a command draws some at random. A small collection is read as a whole. Of a larger one,
   * these are the elements behind a random place. Places are hashes of the names, so such elements have nothing else in
   * common.
   *
   * @param draw how many the command needs; empty for one
   */
  void sample(Bytes key, Optional<Draw> draw, ConnectionTerms by, Consumer<RespValue> reply,
      Consumer<List<Found>> then) {
    long drawn = draw.map(Draw::count).orElse(1L);
    // A negative count repeats elements, and each repetition is an item of the reply.
    by.memory().charge(Math.max(0, -drawn), ReplyHold.ITEM_BYTES);
    long enough = Math.max(LEAST_SAMPLED, 4 * Math.min(MOST_SCANNED, Math.abs(drawn)));
    if (enough > MOST_SCANNED) {
      all(key, by, reply, then);
      return;
    }
    page(key, 0, (int) enough, by, reply, page -> {
      if (page.nextPlace == Page.END) {
        endIfEmpty(page.elements.isEmpty() && page.isOfKey, key, by, () -> then.accept(page.elements));
      } else {
        int from = random().nextInt(Key.LAST_PLACE + 1);
        sample(key, from, from, (int) enough, new ArrayList<>(), by, reply, then);
      }
    });
  }

  /** Reads on from a place, and behind the last element from the begin to {@code from}. */
  private void sample(Bytes key, int from, int next, int enough, List<Found> found, ConnectionTerms by,
      Consumer<RespValue> reply, Consumer<List<Found>> then) {
    page(key, next, enough, by, reply, page -> {
      boolean isBefore = next < from;
      page.elements.stream().filter(it -> !isBefore || Key.place(id(it.name)) < from).forEach(found::add);
      boolean isRound = isBefore && page.nextPlace >= from || page.nextPlace == Page.END && (isBefore || from == 0);
      if (found.size() >= enough || isRound) {
        then.accept(found);
      } else {
        sample(key, from, Math.max(0, page.nextPlace), enough, found, by, reply, then);
      }
    });
  }

  /**
   * The memory for elements that a command has read. All clients together get as much as for their large replies. So a
   * large collection is refused, and does not fill the memory of the node.
   */
  private static final class Room {
    private final Reservation memory;
    private final long before;
    private long replyBytes;

    Room(ConnectionTerms by) {
      this.memory = by.memory();
      this.before = memory.bytes();
    }

    /** Why the elements cannot be kept with those before them; empty if they are counted now. */
    Optional<RespValue> refusal(List<Found> more) {
      replyBytes += bytes(more);
      long memoryBytes = bytes(more) + more.size() * OBJECT_BYTES;
      if (replyBytes > MOST_BYTES || memory.exceeds(memoryBytes)) {
        return Optional.of(tooLarge());
      }
      memory.charge(memoryBytes);
      return Optional.empty();
    }

    /** The command drops the elements that it has read. */
    void clear() {
      replyBytes = 0;
      memory.resize(before);
    }

    private RespValue tooLarge() {
      return ErrorCode.ERR.error("the collection is too large for one reply, which may have " + (MOST_BYTES >> 20)
          + " MB and take " + (memory.mostBytes() >> 20) + " MB of memory (client.reply-limit); read it in parts with "
          + "HSCAN, SSCAN or ZSCAN");
    }

    /**
     * Why all elements will not fit; empty if they may. Places are hashes. So the elements up to a place say how many
     * there are.
     */
    Optional<RespValue> refusal(int elements, int nextPlace) {
      return elements >= PAGE / 2
          && (double) (memory.bytes() - before) / nextPlace * Key.LAST_PLACE > 2.0 * memory.mostBytes()
              ? Optional.of(tooLarge())
              : Optional.empty();
    }
  }

  /** Reads all elements. Small collections come in the order in which their elements were written. */
  void all(Bytes key, ConnectionTerms by, Consumer<RespValue> reply, Consumer<List<Found>> then) {
    new WholeRead(key, by, reply, then).next();
  }

  /** Reads one page after the other. If the whole key is replaced meanwhile, the pages do not belong together. */
  private final class WholeRead {
    private final Bytes key;
    private final ConnectionTerms by;
    private final Consumer<RespValue> reply;
    private final Consumer<List<Found>> then;
    private final List<Found> found = new ArrayList<>();
    private final Room room;
    private int nextPlace;
    private VersionVector deleted;
    private int attempts;

    private WholeRead(Bytes key, ConnectionTerms by, Consumer<RespValue> reply,
        Consumer<List<Found>> then) {
      this.room = new Room(by);
      this.key = key;
      this.by = by;
      this.reply = reply;
      this.then = then;
    }

    private void next() {
      page(key, nextPlace, PAGE, by, reply, page -> {
        if (nextPlace == 0) {
          deleted = page.deleted;
        }
        if (!page.deleted.equals(deleted)) {
          begin();
        } else {
          add(page);
        }
      });
    }

    private void begin() {
      if (++attempts == MOST_ATTEMPTS) {
        reply.accept(REPLACED);
        return;
      }
      found.clear();
      room.clear();
      nextPlace = 0;
      next();
    }

    private void add(Page page) {
      found.addAll(page.elements);
      nextPlace = page.nextPlace;
      var refusal = room.refusal(page.elements);
      if (refusal.isPresent()) {
        reply.accept(refusal.get());
      } else if (nextPlace == Page.END) {
        endIfEmpty(found.isEmpty() && page.isOfKey, key, by, () -> then.accept(found));
      } else {
        room.refusal(found.size(), nextPlace).ifPresentOrElse(reply, this::next);
      }
    }
  }

  private static long bytes(List<Found> elements) {
    long bytes = 0;
    for (var element : elements) {
      bytes += ELEMENT_BYTES + element.name.size() + element.content.value().size();
    }
    return bytes;
  }

  /**
   * Elements of a sorted set or a list that are next to each other in its order ({@link Element#order}).
   *
   * @param from the order of the first element, included; empty for the begin
   * @param to the order behind the last element; empty for the end
   * @param isReversed whether the last element comes first
   * @param limit the greatest number of elements
   */
  record Span(Optional<Bytes> from, Optional<Bytes> to, boolean isReversed, int limit) {
    static final Span ALL = new Span(Optional.empty(), Optional.empty(), false, Integer.MAX_VALUE);
  }

  /** Reads elements in their order. */
  void inOrder(Bytes key, Span span, ConnectionTerms by, Consumer<RespValue> reply, Consumer<List<Found>> then) {
    inOrder(key, span, 0, by, reply, then);
  }

  /**
   * Reads elements in their order. The replicas pass the elements before them without sending any, which takes about
   * 0.3 µs for each.
   *
   * @param skipped how many elements of the span come before the first one
   */
  void inOrder(Bytes key, Span span, long skipped, ConnectionTerms by, Consumer<RespValue> reply,
      Consumer<List<Found>> then) {
    var range = new Selected.Range(type, span.from, span.to, span.isReversed, skipped, span.limit, List.of());
    if (span.limit == 0) {
      then.accept(List.of());
    } else {
      inOrder(key, range, new Room(by), new ArrayList<>(), by, reply, then);
    }
  }

  private void inOrder(Bytes key, Selected.Range range, Room room, List<Found> found, ConnectionTerms by,
      Consumer<RespValue> reply, Consumer<List<Found>> then) {
    range(key, range.atMost(Math.min(PAGE, range.limit())), by, reply, (survey, record) -> {
      var page = found(survey.listed(), record);
      found.addAll(page);
      var refusal = room.refusal(page);
      int left = range.limit() - survey.listed().size();
      if (refusal.isPresent()) {
        reply.accept(refusal.get());
      } else if (left > 0 && survey.next().isPresent()) {
        inOrder(key, range.atMost(left).behind(survey), room, found, by, reply, then);
      } else {
        boolean isEmpty = found.isEmpty() && range.skipped() == 0 && range.from().isEmpty() && range.to().isEmpty();
        endIfEmpty(isEmpty && record.isLive(SystemClock.wallMillis()), key, by,
            () -> then.accept(found));
      }
    });
  }

  /** Counts the elements. */
  void count(Bytes key, ConnectionTerms by, Consumer<RespValue> reply) {
    range(key, Selected.Range.count(type), by, reply, (survey, record) -> endIfEmpty(
        survey.count() == 0 && record.isLive(SystemClock.wallMillis()), key, by,
        () -> reply.accept(RespValue.integer(survey.count()))));
  }

  /**
   * Counts elements between two places in their order. This takes the replicas about 0.3 µs for each.
   *
   * @param from the order of the first element, included; empty for the begin
   * @param to the order behind the last element; empty for the end
   */
  void countBetween(Bytes key, Optional<Bytes> from, Optional<Bytes> to, ConnectionTerms by,
      Consumer<RespValue> reply, LongConsumer then) {
    countBetween(key, new Selected.Range(type, from, to, false, 0, 0, List.of()), 0, by, reply, then);
  }

  private void countBetween(Bytes key, Selected.Range range, long before, ConnectionTerms by,
      Consumer<RespValue> reply, LongConsumer then) {
    range(key, range, by, reply, (survey, record) -> {
      long count = before + survey.count();
      if (survey.next().isPresent()) {
        countBetween(key, range.behind(survey), count, by, reply, then);
      } else {
        then.accept(count);
      }
    });
  }

  /** @param then gets the merged survey, and the record of the key */
  private void range(Bytes key, Selected.Range range, ConnectionTerms by, Consumer<RespValue> reply,
      BiConsumer<Survey, StoredRecord> then) {
    send(requests.read(key, range, by), by, reply,
        found -> then.accept(found.surveys().getFirst(), found.record()));
  }

  /** The last elements may have expired, or were deleted while others were added. Then the key ends, too. */
  private void endIfEmpty(boolean isEmpty, Bytes key, ConnectionTerms by, Runnable then) {
    if (isEmpty) {
      requests.ask(new Request.WriteElements(by.key(key), type, List.of(), false, requests.levels().write(key, by)), by,
          outcome -> then.run());
    } else {
      then.run();
    }
  }

  /**
   * Writes elements.
   *
   * @param contents by the names of the elements
   * @param made gets the elements as they were before, in the order of the names
   */
  void write(Bytes key, SequencedMap<Bytes, Content> contents, ConnectionTerms by, Consumer<RespValue> reply,
      Function<List<Optional<Content>>, RespValue> made) {
    requests.send(write(key, contents, false, by), by, reply, outcome -> made
        .apply(contents(((Outcome.Replaced) outcome).before(), List.copyOf(contents.keySet()))));
  }

  /** Replaces the key by these elements, whatever its type is. The reply is their number. */
  void replace(Bytes key, SequencedMap<Bytes, Content> contents, ConnectionTerms by, Consumer<RespValue> reply) {
    replace(key, contents, Content.NEVER, by, reply);
  }

  void replace(Bytes key, SequencedMap<Bytes, Content> contents, long expiresAtMillis, ConnectionTerms by,
      Consumer<RespValue> reply) {
    requests.send(contents.isEmpty()
        ? requests.delete(key, by)
        : write(key, contents, true, by)
            .expiring(expiresAtMillis),
        by, reply, outcome -> RespValue.integer(contents.size()));
  }

  /** Replaces the key by a list of these items. The reply is their number. */
  void replaceByList(Bytes key, List<Bytes> items, long expiresAtMillis, ConnectionTerms by,
      Consumer<RespValue> reply) {
    requests.send(items.isEmpty()
        ? requests.delete(key, by)
        : push(key, Side.RIGHT, items, true, by)
            .expiring(expiresAtMillis),
        by, reply, outcome -> RespValue.integer(items.size()));
  }

  private Request.WriteElements write(Bytes key, SequencedMap<Bytes, Content> contents, boolean replaces,
      ConnectionTerms by) {
    var writes = new ArrayList<ElementWrite>(contents.size());
    contents.forEach((name, content) -> writes.add(new ElementWrite(id(name), content)));
    return new Request.WriteElements(by.key(key), type, writes, replaces, requests.levels().write(key, by));
  }

  /** Adds items to one end of a list. */
  void push(Bytes key, Side side, List<Bytes> items, ConnectionTerms by, Consumer<RespValue> reply, RespValue done) {
    requests.send(push(key, side, items, false, by), by, reply, outcome -> done);
  }

  private Request.WriteElements push(Bytes key, Side side, List<Bytes> items, boolean replaces, ConnectionTerms by) {
    var push = new Request.Push(side, requests.random().nextLong());
    return Request.WriteElements.push(by.key(key), items.stream().map(Content::of).toList(), replaces, push,
        requests.levels().write(key, by));
  }

  /** Deletes elements. The reply is how many there were. */
  void delete(Bytes key, List<Bytes> names, ConnectionTerms by, Consumer<RespValue> reply) {
    var contents = new LinkedHashMap<Bytes, Content>();
    names.forEach(name -> contents.put(name, Content.TOMBSTONE));
    write(key, contents, by, reply, before -> RespValue.integer(before.stream().filter(Optional::isPresent).count()));
  }

  /** Changes an element by a strong operation. */
  void change(Bytes key, Bytes name, Change change, ConnectionTerms by, Consumer<RespValue> reply,
      Function<ChangeResult, RespValue> made) {
    requests.send(strong(key, name, change, by), by, reply,
        outcome -> made.apply(((Outcome.Changed) outcome).result()));
  }

  /** Changes several elements in the same way. */
  void changeEach(Bytes key, List<Bytes> names, Change change, ConnectionTerms by, Consumer<RespValue> reply,
      Consumer<List<ChangeResult>> then) {
    changeEach(key, names.stream().map(name -> new NamedChange(name, change)).toList(), by, reply, then);
  }

  /** A change of the element with this name. */
  record NamedChange(Bytes name, Change change) {}

  /** Changes several elements, each one by an operation of its own. Only some of them are open at a time. */
  void changeEach(Bytes key, List<NamedChange> changes, ConnectionTerms by, Consumer<RespValue> reply,
      Consumer<List<ChangeResult>> then) {
    // The refusal must come before the first change.
    changes.forEach(change -> KeyRequests.checkStrongName(change.name));
    changeEach(key, changes, new ArrayList<>(changes.size()), by, reply, then);
  }

  /** @param done the outcomes of the first changes */
  private void changeEach(Bytes key, List<NamedChange> changes, List<Outcome> done, ConnectionTerms by,
      Consumer<RespValue> reply, Consumer<List<ChangeResult>> then) {
    var next = changes.subList(done.size(), endOfNext(changes, done.size()));
    requests.gather(next.stream().map(it -> strong(key, it.name, it.change, by)).toList(), by, outcomes -> {
      done.addAll(List.of(outcomes));
      var error = OutcomeReplies.error(done.toArray(Outcome[]::new), true);
      if (error.isPresent()) {
        reply.accept(error.get());
      } else if (done.size() < changes.size()) {
        changeEach(key, changes, done, by, reply, then);
      } else {
        then.accept(done.stream().map(it -> ((Outcome.Changed) it).result()).toList());
      }
    });
  }

  /** Changes of one element are applied in their order. So a repeated name begins the next part. */
  private static int endOfNext(List<NamedChange> changes, int from) {
    var names = new HashSet<Bytes>();
    int end = from;
    while (end < changes.size() && end < from + CHANGED_AT_ONCE && names.add(changes.get(end).name)) {
      end++;
    }
    return end;
  }

  private Request strong(Bytes key, Bytes name, Change change, ConnectionTerms by) {
    KeyRequests.checkStrongName(name);
    return new Request.ChangeElement(by.key(key), type, id(name), change, requests.levels().strong(key));
  }

  private void send(Request.Read read, ConnectionTerms by, Consumer<RespValue> reply, Consumer<Outcome.Found> then) {
    requests.ask(read, by, outcome -> {
      if (!(outcome instanceof Outcome.Found found)) {
        reply.accept(OutcomeReplies.error(outcome));
      } else if (found.record().isOfOtherType(type, SystemClock.wallMillis())) {
        reply.accept(RespValue.error(Errors.WRONG_TYPE));
      } else {
        then.accept(found);
      }
    });
  }

  /** @param record of the key */
  private static List<Found> found(List<Element> listed, StoredRecord record) {
    long wall = SystemClock.wallMillis();
    var deleted = record.deleted(wall);
    return listed.stream()
        .flatMap(it -> it.live(deleted, wall).map(value -> new Found(it.name(), value.content())).stream()).toList();
  }

  private static List<Found> found(StoredRecord record) {
    long wall = SystemClock.wallMillis();
    var deleted = record.deleted(wall);
    record Written(Element element, Sibling value) {}
    return record.elements().stream()
        .flatMap(element -> element.live(deleted, wall).map(value -> new Written(element, value)).stream())
        .sorted(Comparator.comparing((Written it) -> it.value.dot()).thenComparing(it -> it.element.id()))
        .map(it -> new Found(it.element.name(), it.value.content())).toList();
  }

  private Bytes id(Bytes name) {
    return Element.id(type, name);
  }
}
