package dev.torc.verticles.client.script;

import dev.torc.cluster.change.Change;
import dev.torc.cluster.change.ChangeBatch;
import dev.torc.cluster.change.ChangeResult;
import dev.torc.cluster.change.ElementChange;
import dev.torc.cluster.change.Register;
import dev.torc.cluster.coordination.operation.Refusals;
import dev.torc.cluster.coordination.read.RangeMerge;
import dev.torc.cluster.message.Format;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.ProgramCopies;
import dev.torc.cluster.message.ProgramInput;
import dev.torc.cluster.message.ProgramResult;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.message.Terms;
import dev.torc.cluster.ring.Key;
import dev.torc.cluster.storage.Selected;
import dev.torc.cluster.storage.Survey;
import dev.torc.cluster.version.CollectionState;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Context;
import dev.torc.cluster.version.Element;
import dev.torc.cluster.version.ElementWrite;
import dev.torc.cluster.version.ItemName;
import dev.torc.cluster.version.Sibling;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.cluster.version.VersionVector;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.Level;
import dev.torc.verticles.client.connection.WatchedKey;
import dev.torc.verticles.client.memory.Reservation;
import dev.torc.verticles.client.request.KeyRequests;
import dev.torc.verticles.loop.Requests;
import dev.torc.verticles.time.SystemClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the requests of programs on copies of their keys. Each request ends at once.
 *
 * <p>
 * <b>Collections.</b> Each element that a program reads or writes by its name is a key of its own, which is locked. If
 * it is missing here, the program continues with what is known of it. So one run finds many of them ({@link #lacks}).
 * The same holds for keys that the program has not declared. Parts of collections are read, but not locked.
 */
final class PrivateKeys implements Requests, AutoCloseable {
  /** The objects of the copy of a key. */
  private static final long COPY_BYTES = 400;
  private static final int MOST_MOVED = 1_000;
  /** A program that takes some elements from an end often takes more, and so do those behind it. */
  private static final int LEAST_READ = 16;
  private static final Outcome TOO_MANY_MOVED = new Outcome.Refused(Outcome.Reason.BAD_LEVEL,
      "a transaction or a script can rename or copy a collection of up to " + MOST_MOVED + " elements");

  /** A program cannot go on without something that it has not declared. It ends, and runs again with that. */
  static class Undeclared extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private Undeclared(String what) {
      super(what, null, false, false);
    }
  }

  /** The program needs another key. */
  static final class UndeclaredKey extends Undeclared {
    private static final long serialVersionUID = 1L;
    private final transient Key key;

    private UndeclaredKey(Key key) {
      super(key.bytes().toString());
      this.key = key;
    }

    Key key() {
      return key;
    }
  }

  /** The commands of a program have taken so long that no request waits for it any more. */
  static final class Overdue extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private Overdue() {
      super(null, null, false, false);
    }
  }

  private final ProgramCopies copies;
  private final Map<ProgramInput.Part, Outcome.Found> parts = new LinkedHashMap<>();
  /** The elements of these parts. */
  private final Map<Key, StoredRecord> seen = new TreeMap<>();
  private final SequencedSet<Key> lackedElements = new LinkedHashSet<>();
  private final SequencedSet<Key> lackedKeys = new LinkedHashSet<>();
  private final SequencedSet<ProgramInput.Part> lackedParts = new LinkedHashSet<>();
  private final Set<Key> writtenKeys = new TreeSet<>();
  private final long wallMillis;
  /** What each key held before the programs. */
  private final Map<Key, StoredRecord> found = new TreeMap<>();
  /** The program that runs now. */
  private Program program;
  private RandomGenerator random;
  private long endNanos;
  /** What each program has made. The copies keep it until all programs have ended. */
  private final List<Reservation> memory = new ArrayList<>();
  private int pushed;
  /** The random number of the first push. All others have it too, so that their order is that of the commands. */
  private long firstPush;

  PrivateKeys(ProgramInput input, long wallMillis) {
    this.copies = new ProgramCopies(input, wallMillis);
    for (int i = 0; i < input.keys().size(); i++) {
      found.put(input.keys().get(i), input.held().get(i));
    }
    for (var read : input.parts()) {
      parts.put(read.part(), read.found());
      Stream.concat(read.found().record().elements().stream(),
          read.found().surveys().stream().flatMap(survey -> survey.listed().stream()))
          .forEach(element -> seen.put(read.part().key().element(element.id()), element.record()));
    }
    this.wallMillis = wallMillis;
  }

  /**
   * From here on, {@link #undo} takes back all writes.
   *
   * @param made takes what the program writes. It is closed with the copies
   * @param latestNanos after this time, a request ends the program
   */
  void begin(Program next, Reservation made, long latestNanos) {
    endNanos = latestNanos;
    memory.add(made);
    program = next;
    random = new SplittableRandom(next.seed());
    copies.begin();
  }

  /** That of the program that runs now. */
  Reservation memory() {
    return memory.getLast();
  }

  @Override
  public void close() {
    memory.forEach(Reservation::close);
  }

  void undo() {
    copies.undo();
  }

  /** Whether the program has changed a key. */
  boolean isWritten() { return copies.isWritten(); }

  /** From here on, {@link #undoStep} takes back all writes. */
  void beginStep() {
    copies.beginStep();
  }

  void undoStep() {
    copies.undoStep();
  }

  /**
   * What the programs have needed and is missing here; empty if they had all.
   *
   * @param replicas N of a key
   */
  Optional<ProgramResult.Lacks> lacks(ToIntFunction<Key> replicas) {
    return isComplete()
        ? Optional.empty()
        : Optional.of(new ProgramResult.Lacks(List.copyOf(lackedElements), List.copyOf(lackedParts),
            lackedKeys.stream().map(key -> new Register(key, replicas.applyAsInt(key))).toList()));
  }

  /** The primary key of the programs. */
  Key first() {
    return copies.keys().getFirst();
  }

  boolean isComplete() { return lackedElements.isEmpty() && lackedParts.isEmpty() && lackedKeys.isEmpty(); }

  /** The last content that was written to each key, in order; empty if nothing was written to it. */
  List<Optional<Content>> written() {
    return copies.written();
  }

  long writtenBytes() {
    return written().stream().flatMap(Optional::stream).mapToLong(content -> content.value().size()).sum();
  }

  boolean isUnchanged(Key key, WatchedKey seen) {
    if (!seen.dots().equals(WatchedKey.dots(record(key), wallMillis))) {
      return false;
    }
    return seen.sum().isEmpty() || value(key).filter(Content::isCollection)
        .map(it -> part(key, Selected.Range.count(it.collection().type())).surveys().getFirst())
        .filter(survey -> survey.sum() == seen.sum().getAsLong()).isPresent();
  }

  @Override
  public void request(Request request, Consumer<Outcome> outcome) {
    if (SystemClock.nanos() - endNanos > 0) {
      throw new Overdue();
    }
    outcome.accept(switch (request) {
      case Request.Read read -> switch (read.selected()) {
        case Selected.Ids some -> new Outcome.Found(withElements(read.key(), some.ids()), 1, 0);
        case Selected.Page page -> page(read.key(), page);
        case Selected.Range range -> new Outcome.Found(record(read.key()), 1, 0, Key.LAST_PLACE,
            List.of(range(read.key(), range)));
      };
      case Request.Write write -> write(write);
      case Request.WriteElements write -> write(write);
      case Request.ChangeElement change -> change(change);
      case Request.Pop pop -> pop(pop);
      case Request.Strong strong -> change(strong);
      case Request.StrongAll all -> change(all);
      case Request.Transfer transfer -> transfer(transfer);
      default -> throw new IllegalArgumentException("not on single keys: " + request);
    });
  }

  @Override
  public void requestAll(List<? extends Request> requests, ObjIntConsumer<Outcome> outcomes) {
    for (int i = 0; i < requests.size(); i++) {
      int place = i;
      request(requests.get(i), outcome -> outcomes.accept(outcome, place));
    }
  }

  @Override
  public void onSeen(long hlc) {}

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public int format() {
    return Format.CURRENT;
  }

  // Single keys.

  /** The client's node must check a key in another slot. */
  private StoredRecord record(Key asked) {
    if (!copies.contains(asked)) {
      if (program.isInSession() || program.keys().isEmpty()
          || program.keys().getFirst().slot() != asked.slot()) {
        throw new UndeclaredKey(asked);
      }
      memory().charge(COPY_BYTES + asked.bytes().size());
      lackedKeys.add(asked);
      copies.add(asked, StoredRecord.EMPTY);
    }
    return copies.record(asked);
  }

  private void set(Key key, Content content) {
    long before = record(key).valueBytes();
    // A new value of a key replaces the one that a program has written before, but not the one that the key held.
    memory().charge(Math.max(0, content.value().size() - (writtenKeys.add(key) ? 0 : before)));
    if (!key.isElement() && !content.isCollection()) {
      copyWhatWasRead(key);
    }
    copies.write(key, content);
  }

  private Optional<Content> value(Key key) {
    return record(key).latestLive(wallMillis).map(Sibling::content);
  }

  private Outcome write(Request.Write write) {
    if (write.content().isIncrement()) {
      var add = new Change.Add(write.content().counter().number(), true);
      return change(new Request.Strong(write.key(), add, write.terms()));
    }
    var before = value(write.key());
    long expiry = before.map(Content::expiresAtMillis).orElse(Content.NEVER);
    set(write.key(), write.keepsExpiry() ? Content.of(write.content().value(), expiry) : write.content());
    return written(write.key(), before.isPresent());
  }

  private Outcome.Written written(Key key, boolean existed) {
    var version = record(key).version();
    return new Outcome.Written(version.greatest(), existed, Context.of(version), 1);
  }

  private Outcome change(Request.Strong strong) {
    Change.Applied applied = ChangeBatch.apply(strong.change(), record(strong.key()), wallMillis);
    applied.content().ifPresent(content -> set(strong.key(), content));
    return new Outcome.Changed(applied.result(), record(strong.key()).version(), 1);
  }

  private Outcome change(Request.StrongAll all) {
    var keys = all.registers().stream().map(Register::key).toList();
    var applied = all.transaction().apply(keys.stream().map(this::value).toList());
    for (int i = 0; i < keys.size(); i++) {
      var key = keys.get(i);
      applied.contents().get(i).ifPresent(content -> set(key, content));
    }
    return new Outcome.Changed(applied.result(), record(all.key()).version(), 1);
  }

  // Collections.

  private StoredRecord element(Key collection, Bytes id) {
    var key = collection.element(id);
    if (!copies.contains(key)) {
      KeyRequests.checkStrongName(id);
      memory().charge(COPY_BYTES + key.bytes().size());
      lackedElements.add(key);
      copies.add(key, seen.getOrDefault(key, StoredRecord.EMPTY));
    }
    return copies.record(key);
  }

  /**
   * A program that has read a part of a collection, and then deletes the collection, must not miss that another client
   * has taken one of these elements meanwhile.
   */
  private void copyWhatWasRead(Key collection) {
    seen.keySet().stream().filter(element -> element.collection().equals(collection))
        .forEach(element -> element(collection, element.elementId()));
  }

  private StoredRecord withElements(Key key, List<Bytes> ids) {
    var record = record(key);
    return record.withElements(ids.stream().map(id -> new Element(id, element(key, id))).toList());
  }

  private Outcome.Found part(Key key, Selected selected) {
    record(key);
    var part = new ProgramInput.Part(key, selected);
    if (!parts.containsKey(part)) {
      lackedParts.add(part);
      throw new Undeclared("a part of " + key.bytes());
    }
    return parts.get(part);
  }

  /** The copies of elements of the collection, sorted by id. */
  private List<Element> own(Key key) {
    return copies.elements(key).stream().map(it -> new Element(it.elementId(), copies.record(it)))
        .sorted(Comparator.comparing(Element::id)).toList();
  }

  /** What was read, with the copies of elements in place of those that were read. */
  private Outcome.Found page(Key key, Selected.Page page) {
    var read = part(key, page);
    var elements = own(key).stream().filter(it -> !it.record().isEmpty() && page.includes(it.id())
        && Key.place(it.id()) <= read.lastPlace()).collect(Collectors.toCollection(ArrayList::new));
    read.record().elements().stream().filter(it -> !copies.contains(key.element(it.id()))).forEach(elements::add);
    elements.sort(Comparator.comparing(Element::id));
    return new Outcome.Found(record(key).withElements(elements), 1, 0, read.lastPlace(), List.of());
  }

  /** The same for a range. Elements that are passed over are read, too. */
  private Survey range(Key key, Selected.Range range) {
    int most = (int) Math.min(Integer.MAX_VALUE, range.skipped() + range.limit());
    var whole = new Selected.Range(range.type(), range.from(), range.to(), range.isReversed(), 0,
        range.limit() == 0 ? 0 : most, List.of());
    var read = part(key, whole.atMost(rounded(whole.limit()))).surveys().getFirst();
    var own = own(key);
    var others = isBegunAnew(key)
        ? RangeMerge.NOTHING
        : new Survey(true, 0, Math.max(0, read.count() - (range.limit() == 0 ? counted(key, whole) : 0)),
            read.listed().stream().filter(it -> !copies.contains(key.element(it.id()))).toList(), read.next(),
            List.of());
    var merged = new RangeMerge(whole, record(key).withElements(own), own.stream().map(Element::id).toList(),
        wallMillis).with(others);
    int skipped = (int) Math.min(range.skipped(), merged.listed().size());
    return range.limit() == 0
        ? merged
        : new Survey(true, 0, skipped, merged.listed().subList(skipped, merged.listed().size()), merged.next(),
            List.of());
  }

  /** The next power of two. So commands that need about as much share a part. */
  private static int rounded(int limit) {
    return limit == 0 || limit > MOST_MOVED ? limit : Math.max(LEAST_READ, Integer.highestOneBit(limit - 1) << 1);
  }

  /** Whether the program has deleted all elements that it has not copied. */
  private boolean isBegunAnew(Key key) {
    return !record(key).deleted(wallMillis).equals(found.getOrDefault(key, StoredRecord.EMPTY).deleted(wallMillis));
  }

  /** How many of the copied elements were in the range when it was read. */
  private long counted(Key key, Selected.Range range) {
    var before = found.getOrDefault(key, StoredRecord.EMPTY).withElements(found.entrySet().stream()
        .filter(it -> it.getKey().isElement() && it.getKey().collection().equals(key))
        .map(it -> new Element(it.getKey().elementId(), it.getValue())).sorted(Comparator.comparing(Element::id))
        .toList());
    return new RangeMerge(range, before, List.of(), wallMillis).with(RangeMerge.NOTHING).count();
  }

  /** The names of new items are the same in each run. They are above those of all items that were there before. */
  private Request.WriteElements named(Request.WriteElements write) {
    if (write.push().isEmpty()) {
      return write;
    }
    record(write.key());
    var side = write.push().get().side();
    firstPush = pushed == 0 ? write.push().get().random() : firstPush;
    return new Request.WriteElements(write.key(), write.type(), write.writes().stream()
        .map(item -> new ElementWrite(Element.id(write.type(),
            ItemName.pushed(side, found.getOrDefault(write.key(), StoredRecord.EMPTY).version().greatestHlc(),
                firstPush,
                pushed++)),
            item.content()))
        .toList(), write.replaces(), write.terms()).expiring(write.expiresAtMillis());
  }

  private Outcome write(Request.WriteElements asked) {
    var write = named(asked);
    var before = withElements(write.key(), write.writes().stream().map(ElementWrite::id).toList());
    if (write.replaces()) {
      copyWhatWasRead(write.key());
    } else if (before.isOfOtherType(write.type(), wallMillis)) {
      return Refusals.wrongType();
    }
    var deleted = before.deleted(wallMillis);
    var writes = write.writes().stream().filter(it -> !it.content().isTombstone()
        || before.find(it.id(), deleted, wallMillis).isPresent()).toList();
    if (!writes.isEmpty()) {
      var state = CollectionState.of(write.type());
      set(write.key(), write.replaces()
          ? before.replacement(state, write.expiresAtMillis(), wallMillis)
          : Content.of(state));
      writes.forEach(it -> set(write.key().element(it.id()), it.content()));
    }
    if (write.writes().stream().allMatch(it -> it.content().isTombstone())) {
      endIfEmpty(write.key(), write.type());
    }
    return new Outcome.Replaced(before,
        writes.isEmpty() ? Optional.empty() : Optional.of(written(write.key(), before.isLive(wallMillis))));
  }

  private Outcome change(Request.ChangeElement change) {
    var held = withElements(change.key(), List.of(change.id()));
    if (held.isOfOtherType(change.type(), wallMillis)) {
      return Refusals.wrongType();
    }
    var applied = ChangeBatch.apply(new ElementChange(held.deleted(wallMillis), change.change()),
        held.element(change.id()), wallMillis);
    if (applied.content().isPresent()) {
      set(change.key(), Content.of(CollectionState.of(change.type())));
      set(change.key().element(change.id()), applied.content().get());
      if (applied.content().get().isTombstone()) {
        endIfEmpty(change.key(), change.type());
      }
    }
    return new Outcome.Changed(applied.result(), record(change.key()).version(), 1);
  }

  /**
   * RENAME, COPY and MOVE of a collection. All writes of a program are seen at once, so the elements are not hidden at
   * first. Each of them is locked, so there must not be many.
   */
  private Outcome transfer(Request.Transfer asked) {
    var held = value(asked.from().key()).orElseThrow();
    var type = held.collection().type();
    var writes = new ArrayList<ElementWrite>();
    int nextPlace = 0;
    while (nextPlace <= Key.LAST_PLACE) {
      var found = page(asked.from().key(), new Selected.Page(type, nextPlace, MOST_MOVED));
      var deleted = found.record().deleted(wallMillis);
      found.record().elements().forEach(element -> element.live(deleted, wallMillis).map(Sibling::content).ifPresent(
          it -> writes.add(new ElementWrite(element.id(), Content.of(it.value(), it.expiresAtMillis())))));
      if (writes.size() > MOST_MOVED) {
        return TOO_MANY_MOVED;
      }
      nextPlace = found.lastPlace() + 1;
    }
    write(new Request.WriteElements(asked.to().key(), type, writes, true, Terms.of(Level.STRONG))
        .expiring(held.expiresAtMillis()));
    if (asked.moves()) {
      set(asked.from().key(), Content.TOMBSTONE);
    }
    return new Outcome.Changed(new ChangeResult.Done(true, Optional.empty()), VersionVector.EMPTY, 1);
  }

  private Outcome pop(Request.Pop pop) {
    if (record(pop.key()).isOfOtherType(pop.type(), wallMillis)) {
      return Refusals.wrongType();
    }
    int wanted = (int) Math.min(pop.count() + 1L, Integer.MAX_VALUE);
    var first = range(pop.key(), new Selected.Range(pop.type(), Optional.empty(), Optional.empty(), pop.isReversed(), 0,
        wanted, List.of())).listed();
    var deleted = record(pop.key()).deleted(wallMillis);
    var removed = first.stream().limit(pop.count())
        .map(it -> new ElementWrite(it.id(), it.live(deleted, wallMillis).orElseThrow().content())).toList();
    if (removed.isEmpty()) {
      return new Outcome.Popped(removed, false);
    }
    if (pop.to().isPresent()) {
      var to = pop.to().get();
      var added = write(Request.WriteElements.push(to.key(), List.of(removed.getFirst().content()), false, to.push(),
          pop.terms()));
      if (added instanceof Outcome.Refused) {
        return added;
      }
    }
    write(new Request.WriteElements(pop.key(), pop.type(),
        removed.stream().map(it -> new ElementWrite(it.id(), Content.TOMBSTONE)).toList(), false, pop.terms()));
    return new Outcome.Popped(removed, first.size() > removed.size());
  }

  /** A collection without elements does not exist. */
  private void endIfEmpty(Key key, ValueType type) {
    if (value(key).isPresent() && range(key, Selected.Range.count(type)).count() == 0) {
      set(key, Content.emptied(type, wallMillis));
    }
  }
}
