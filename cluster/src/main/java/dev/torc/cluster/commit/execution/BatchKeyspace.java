package dev.torc.cluster.commit.execution;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.ItemName;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.KeyLink;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.keyspace.Root;
import dev.torc.commands.keyspace.SortPosition;
import dev.torc.commands.keyspace.Unavailable;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.ListCommand.Side;
import dev.torc.protocol.command.option.Glob;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The keyspace of requests that run one after the other: copies of the keys that they touch, with their writes on top.
 */
final class BatchKeyspace implements Keyspace, KeyState.Log {
  private static final int LEAST_PAGE = 16;

  // A program moves aside if it works more, or if one step with its keys and writes would hold up a replica.
  private static final long SHORT_WORK = 32_000;
  private static final int SHORT_KEYS = 2_000;
  static final int SHORT_ELEMENTS = 5_000;
  private static final long SHORT_BYTES = 4 << 20;

  /** The work of one read from a store, without its elements. Each call of the keyspace is one more unit. */
  private static final int WORK_OF_READ = 3;
  /** A listed element counts when it is read, and when the command keeps it. */
  private static final int WORK_OF_LISTED = 2;
  /** The work of a page that a store has ended early, because it has passed so many removed elements. */
  private static final int WORK_OF_SHORT_PAGE = 2_048;
  /** A store passes so many items for one page of a search. It skips any more by its filters. */
  private static final int MAX_WORK_OF_SEARCH = 12_000;
  private static final int WORK_BETWEEN_CHECKPOINTS = 64;

  /** A run aside keeps so many of its first keys, and of its latest ones. It packs the others unless it writes them. */
  private static final int KEPT_KEYS = 1_000;

  // The objects of a key and of a written element, and the hashes of a packed key.
  private static final long KEY_BYTES = 1_200;
  private static final long ELEMENT_BYTES = 300;
  private static final long PACKED_BYTES = 48;

  /** Further bytes that only a rollback needs count as written. */
  private static final long FREE_SAVED_BYTES = 8 << 20;

  private record Savepoint(int undos, long bytes, long elements) {}

  private record ScannedElement(int place, KeyElement element) {
    ScannedElement(Bytes id, KeyElement element) {
      this(Key.place(id), element);
    }
  }

  /** What the request had counted when its present program began. */
  private record Counts(long work, long keys, long elements, long bytes, long keyBytes) {}

  private final Reads reads;
  private final long nowMillis;
  private final long leastHlc;
  private final long nameSalt;
  private final Map<KeyName, KeyState> states = new LinkedHashMap<>();

  // Of the request that runs now.
  private final List<KeyState.Undo> undos = new ArrayList<>();
  private final List<Savepoint> savepoints = new ArrayList<>();
  private List<KeyState> touched = List.of();
  /** The keys that the present program has written, also if that was taken back. */
  private final List<KeyState> changed = new ArrayList<>();
  private IntConsumer sharesWith;
  private int user = -1;
  private int epoch;
  private long bytes;
  private long savedBytes;
  private long keyBytes;
  private long elements;
  private long work;
  private long nextCheckpointWork;
  private Counts before;
  private int program;
  /** The numbers of the killed programs. Null unless the request runs aside, because only such a one can be killed. */
  BitSet killed;
  long readyMillis;
  /** As {@link Round.Setting#keepsDots}. */
  Predicate<Key> keepsDots = key -> false;
  private boolean callsScripts;
  private boolean hasSpilled;
  private final Deque<KeyName> latest = new ArrayDeque<>(0);
  /** Those that are not in {@link #touched}. */
  private long furtherKeys;

  // Most calls are about the key of the call before.
  private KeyName lastName;
  private KeyState lastState;
  private Bytes lastNewName = Bytes.EMPTY;
  /** A command asks for a value several times, and its store reads it once. */
  private Sibling lastRead;

  /**
   * @param leastHlc all dots are above it
   * @param nameSalt tells new items apart from those of concurrent writes. The batches of a key need none
   */
  BatchKeyspace(Reads reads, long nowMillis, long leastHlc, long nameSalt) {
    this.nameSalt = nameSalt;
    this.reads = reads;
    this.nowMillis = nowMillis;
    this.leastHlc = Math.max(leastHlc, Hlc.atMillis(nowMillis));
  }

  /**
   * The next request begins. Its first savepoint is 0.
   *
   * @param number greater than that of the requests before
   * @param shares gets the number of each earlier request whose key this one touches
   */
  void begin(int number, IntConsumer shares) {
    user = number;
    sharesWith = shares;
    touched = new ArrayList<>();
    undos.clear();
    savepoints.clear();
    bytes = 0;
    savedBytes = 0;
    keyBytes = 0;
    elements = 0;
    lastName = null;
    callsScripts = false;
    hasSpilled = false;
    onProgram();
    savepoint();
  }

  /** The keys of the present request, in the order of their first use. Of a batch in pieces, only the first. */
  List<KeyState> touched() {
    return touched;
  }

  boolean hasWritten() {
    return !undos.isEmpty();
  }

  Collection<KeyState> states() {
    return states.values();
  }

  KeyState state(Key key) {
    return state(new KeyName(key.database(), key.bytes()));
  }

  private KeyState state(KeyName name) {
    onWork(1);
    if (name.equals(lastName)) {
      return lastState;
    }
    var state = states.get(name);
    if (state == null) {
      var copy = reads.copy(Key.of(name.database(), name.name()));
      onWork(WORK_OF_READ, copy.root.heldBytes());
      state = new KeyState(copy, this, nowMillis, leastHlc);
      states.put(name, state);
    }
    if (state.lastUser != user) {
      if (state.lastUser >= 0) {
        sharesWith.accept(state.lastUser);
      }
      state.lastUser = user;
      touch(name, state);
    }
    lastName = name;
    lastState = state;
    return state;
  }

  private void touch(KeyName name, KeyState state) {
    var pieces = reads.lane().pieces();
    if (touched.size() < KEPT_KEYS || pieces.isEmpty()) {
      touched.add(state);
      keyBytes += name.name().size();
      return;
    }
    if (!pieces.get().hasRead(state.copy.key)) {
      furtherKeys++;
      keyBytes += name.name().size();
    }
    latest.add(name);
    if (latest.size() > KEPT_KEYS) {
      var eldest = latest.poll();
      if (states.get(eldest).isWritten()) {
        states.get(eldest).copy.dropParts();
      } else {
        pieces.get().addRead(states.remove(eldest).copy);
      }
    }
  }

  /** A value that must be fetched is taken for empty, so that one run finds all that it needs. */
  @Override
  public Bytes read(KeyCopy copy, Bytes id, Sibling omitted) {
    if (!omitted.equals(lastRead)) {
      lastRead = omitted;
      onWork(1, omitted.content().payload().size());
    }
    return reads.whole(copy, id, omitted.content().payload().size())
        .map(whole -> Outlines.valueIn(whole, omitted.dot()).orElseThrow(() -> reads.onTorn(copy.key)))
        .orElse(Bytes.EMPTY);
  }

  @Override
  public void onChanged(KeyState state) {
    changed.add(state);
  }

  @Override
  public List<KeyLink> link() {
    return List.copyOf(changed).stream().flatMap(state -> state.link().stream()).toList();
  }

  @Override
  public ValueBlocks blocks() {
    return reads.blocks();
  }

  @Override
  public boolean hasGuessed() {
    return reads.hasGuessed();
  }

  @Override
  public boolean hasChanged(KeyName key) {
    return state(key).copy.hasLaterPart();
  }

  // ---- Keys.

  @Override
  public Optional<Root> root(KeyName key) {
    var state = state(key);
    return state.copy.origin == KeyCopy.Origin.MERGED && !state.isWritten() ? mergedRoot(key, state) : state.root();
  }

  /**
   * The merged path deletes nothing for its expiry. A write that has emptied a collection may have missed an element.
   */
  private Optional<Root> mergedRoot(KeyName key, KeyState state) {
    if (state.root().isEmpty() && state.copy.type != ValueType.STRING && !state.hasExpired() && count(key) > 0) {
      state.survive();
    }
    return state.root();
  }

  @Override
  public void put(KeyName key, Root root) {
    state(key).put(root);
  }

  @Override
  public void putExpiry(KeyName key, Root root) {
    state(key).putExpiry(root);
  }

  @Override
  public void copySiblings(KeyName from, KeyName to) {
    var others = state(from).otherValues();
    if (!others.isEmpty()) {
      state(to).addBehind(others);
    }
  }

  @Override
  public boolean keepsDots(Key key) {
    return keepsDots.test(key);
  }

  @Override
  public void remove(KeyName key) {
    state(key).remove();
  }

  @Override
  public void removeHidden(KeyName key) {
    state(key).removeHidden();
  }

  @Override
  public void removeForGood(KeyName key) {
    state(key).replace(Content.TOMBSTONE);
  }

  @Override
  public long fingerprint(KeyName key) {
    var state = state(key);
    // A stream has no checksum after a trimming. Only batches write its elements, so its record shows each change.
    var summary = state.type() == ValueType.STREAM ? Summary.NONE : state.summary();
    return summary.fingerprint(state.copy.key, state.record());
  }

  /**
   * A page of the cluster's keys, with the keys that these requests have created, and without those they have deleted.
   */
  @Override
  public Page<Bytes> keys(int database, long cursor, int count, Optional<Glob> pattern, long atMillis) {
    var fetched = reads.fetched();
    var page = fetched.page(database, cursor, pattern)
        .orElseThrow(() -> reads.lack(new Need.Keys(database, cursor, pattern, fetched.pages())));
    onWork((long) page.keys().size() + states.size() / WORK_BETWEEN_CHECKPOINTS);
    var keys = new TreeSet<>(page.keys());
    var from = ScanPoint.ofCursor(cursor);
    for (var state : states.values()) {
      var key = state.copy.key;
      if (state.isWritten() && key.database() == database && !from.isBehind(key) && page.next().isBehind(key)) {
        // The listing depends on that write, so both belong to one batch.
        state(key);
        keys.remove(key);
        state.root().filter(root -> root.expiresAtMillis() == Root.NEVER || root.expiresAtMillis() > atMillis)
            .ifPresent(root -> keys.add(key));
      }
    }
    return new Page<>(keys.stream().map(Key::bytes).toList(), page.next().cursor());
  }

  @Override
  public long size(int database) {
    long size = reads.fetched().size(database).orElseThrow(() -> reads.lack(new Need.Size(database)));
    for (var state : states.values()) {
      if (state.isWritten() && state.copy.key.database() == database) {
        state(state.copy.key);
        size += (state.root().isPresent() ? 1 : 0) - (state.copy.root.isLive(0) ? 1 : 0);
      }
    }
    return Math.max(0, size);
  }

  @Override
  public void flush(int database) {
    long cursor = 0;
    do {
      var page = keys(database, cursor, LEAST_PAGE, Optional.empty(), nowMillis);
      page.items().forEach(name -> remove(new KeyName(database, name)));
      cursor = page.next();
    } while (cursor != 0);
  }

  // ---- Elements.

  @Override
  public int count(KeyName key) {
    var state = state(key);
    boolean isUncounted = state.copy.origin == KeyCopy.Origin.MERGED && !state.isCleared();
    long copied = isUncounted ? part(state, Selected.Range.count(state.copy.type)).survey().count() : 0;
    return Math.clamp(copied + state.summary().count(), 0, Integer.MAX_VALUE);
  }

  @Override
  public Optional<KeyElement> element(KeyName key, Bytes name) {
    var state = state(key);
    var id = Element.id(state.type(), name);
    var change = state.layer().changes.get(id);
    return change != null ? change.now() : state.isCleared() ? Optional.empty() : state.view(id, copied(state, id));
  }

  /** An element that must be fetched is taken for absent, so that one run finds all that it needs. */
  private StoredRecord copied(KeyState state, Bytes id) {
    var known = state.copy.element(id);
    onWork(known == null ? WORK_OF_READ : 0);
    return known != null
        ? known
        : reads.look(state.copy, new Selected.Ids(List.of(id))).map(seen -> seen.record().element(id))
            .orElse(StoredRecord.EMPTY);
  }

  StoreAnswer.Seen part(KeyState state, Selected selected) {
    return partIfThere(state, selected).orElseThrow(Unavailable::new);
  }

  /** Empty if the part must be fetched. The need is noted then. */
  private Optional<StoreAnswer.Seen> partIfThere(KeyState state, Selected selected) {
    var known = selected instanceof Selected.Ids ? null : state.copy.page(selected);
    var seen = known != null ? Optional.of(known) : reads.look(state.copy, selected);
    // A whole copy answers each range with all its elements, and most commands take only the first ones.
    if (seen.isPresent() && (known == null || !state.copy.isWhole())) {
      onRead(selected, seen.get());
    }
    return seen;
  }

  /** The store passes elements in a search, but not to skip or count them. */
  private void onRead(Selected selected, StoreAnswer.Seen seen) {
    boolean isSearch = selected instanceof Selected.Range range && range.valueHash().isPresent();
    int listed = seen.record().elements().size() + seen.survey().listed().size();
    long heldBytes = seen.record().heldBytes() + seen.survey().heldBytes();
    boolean isShort = heldBytes < Selected.Page.MAX_BYTES / 2 && switch (selected) {
      case Selected.Page page -> listed < page.limit() && seen.lastPlace() < Key.LAST_PLACE;
      case Selected.Range range -> listed < range.limit() && seen.survey().next().isPresent();
      case Selected.Ids ids -> false;
    };
    long passed = isSearch ? Math.min(seen.survey().count(), MAX_WORK_OF_SEARCH) : 0;
    onWork(Math.max(isShort ? WORK_OF_SHORT_PAGE : 0, WORK_OF_READ + passed + listed), heldBytes);
  }

  /** An item that the copy does not know has a new name, so it is not read. */
  @Override
  public void putElement(KeyName key, KeyElement element) {
    var state = state(key);
    var id = Element.id(state.type(), element.name());
    boolean isNew = state.type() == ValueType.LIST && element.name().equals(lastNewName);
    state.write(id, () -> isNew ? StoredRecord.EMPTY : copied(state, id), Optional.of(element));
  }

  @Override
  public void removeElement(KeyName key, Bytes name) {
    var state = state(key);
    var id = Element.id(state.type(), name);
    state.write(id, () -> copied(state, id), Optional.empty());
  }

  /** A request that spills on the executor's own thread runs again aside. */
  @Override
  public boolean maySpill() {
    return !isAside() || reads.lane().pieces().isPresent();
  }

  @Override
  public void spill(KeyName key, Bytes name, Optional<KeyElement> element) {
    if (!hasSpilled) {
      hasSpilled = true;
      checkpoint(true);
    }
    var state = state(key);
    var id = Element.id(state.type(), name);
    state.spill(id, () -> copied(state, id), element, reads.spool());
  }

  @Override
  public boolean hasSpilled() {
    return hasSpilled;
  }

  /** A replica may have the record of a key before its elements, such as those that a purge has spared. */
  @Override
  public boolean mayLackElements(KeyName key) {
    return state(key).copy.origin == KeyCopy.Origin.MERGED;
  }

  @Override
  public OptionalInt purgeable(KeyName key) {
    var state = state(key);
    return state.mayPurge() ? OptionalInt.of(state.removedForPurge()) : OptionalInt.empty();
  }

  @Override
  public boolean purge(KeyName key, Stream<KeyElement> kept, long maxBytes) {
    var state = state(key);
    boolean isPurged = state.purge(kept.iterator(), id -> copied(state, id), maxBytes);
    checkpoint(false);
    return isPurged;
  }

  @Override
  public Page<KeyElement> elements(KeyName key, long cursor, int count) {
    var state = state(key);
    int from = (int) cursor & Key.LAST_PLACE;
    var found = new ArrayList<ScannedElement>();
    int last = state.isCleared() ? Key.LAST_PLACE : from - 1;
    while (last < Key.LAST_PLACE && found.isEmpty()) {
      var seen = part(state, new Selected.Page(state.copy.type, last + 1, Math.max(LEAST_PAGE, count)));
      for (var element : seen.record().elements()) {
        if (!state.layer().changes.containsKey(element.id())) {
          state.view(element.id(), element.record()).ifPresent(it -> found.add(new ScannedElement(element.id(), it)));
        }
      }
      last = seen.lastPlace();
    }
    last = Math.min(last,
        state.layer().byPlace().page(from, Math.max(1, count), (id, it) -> found.add(new ScannedElement(id, it))));
    found.sort((one, other) -> Integer.compare(one.place, other.place));
    var items = new ArrayList<KeyElement>(found.size());
    for (int i = 0; i < found.size() && found.get(i).place <= last; i++) {
      if (items.size() >= count && (i == 0 || found.get(i).place > found.get(i - 1).place)) {
        return new Page<>(items, found.get(i).place);
      }
      items.add(found.get(i).element);
    }
    return new Page<>(items, last == Key.LAST_PLACE ? 0 : last + 1);
  }

  @Override
  public Stream<KeyElement> between(KeyName key, SortPosition from, SortPosition to, boolean isDescending,
      long skipped) {
    return ordered(key).between(from, to, isDescending, skipped);
  }

  @Override
  public void append(KeyName key, KeyElement entry) {
    state(key).append(Element.id(ValueType.STREAM, entry.name()), entry);
  }

  @Override
  public boolean trim(KeyName key, Bytes first, Bytes last, int count) {
    var state = state(key);
    var dot = appended(state, first).flatMap(any -> appended(state, last));
    dot.ifPresent(it -> state.trim(new SortPosition(Bytes.EMPTY, last), it, count));
    return dot.isPresent();
  }

  /** The dot of an entry, unless it was put or published. */
  private Optional<Dot> appended(KeyState state, Bytes name) {
    var id = Element.id(ValueType.STREAM, name);
    var change = state.layer().changes.get(id);
    return new Element(id, change != null ? change.record() : copied(state, id)).live(state.copy.deleted, 0)
        .map(Sibling::dot).filter(dot -> dot.actor() == Dot.ENTRIES);
  }

  @Override
  public int countBetween(KeyName key, SortPosition from, SortPosition to) {
    return Math.clamp(ordered(key).countBetween(from, to), 0, Integer.MAX_VALUE);
  }

  private OrderedElements ordered(KeyName key) {
    var state = state(key);
    return new OrderedElements(state, selected -> partIfThere(state, selected));
  }

  /** A search of a whole long list moves aside unless filters let it end in one page. Writes could tear its pages. */
  @Override
  public void search(KeyName key, Search search, Consumer<KeyElement> found) {
    int length = count(key);
    var state = state(key);
    new OrderedElements(state, selected -> {
      var page = partIfThere(state, selected);
      if (length > SHORT_WORK && search.passesAll(length) && page.flatMap(it -> it.survey().next()).isPresent()) {
        checkpoint(true);
      }
      return page;
    }).search(search, found);
  }

  @Override
  public Optional<KeyElement> at(KeyName key, int rank) {
    var state = state(key);
    return new ElementRanks(state, selected -> partIfThere(state, selected)).at(rank);
  }

  @Override
  public List<Bytes> expired(KeyName key, long atMillis, int maxCount) {
    return expiredFields(key, atMillis).map(fields -> fields.names(maxCount)).orElse(List.of());
  }

  @Override
  public int countExpired(KeyName key, long atMillis) {
    return expiredFields(key, atMillis).map(ExpiredFields::count).orElse(0);
  }

  /** The merged path deletes nothing for its expiry, and hides such fields. */
  private Optional<ExpiredFields> expiredFields(KeyName key, long atMillis) {
    var state = state(key);
    if (state.summary().nextExpiryMillis() > atMillis || state.copy.origin == KeyCopy.Origin.MERGED) {
      return Optional.empty();
    }
    var layer = state.layer();
    if (layer.expired == null || layer.expired.atMillis != atMillis) {
      layer.expired = new ExpiredFields(state, atMillis, selected -> part(state, selected));
    }
    return Optional.of(layer.expired);
  }

  @Override
  public boolean mayHaveSiblings(KeyName key) {
    return state(key).hasPlainWrite();
  }

  @Override
  public Bytes nameBetween(KeyName key, Bytes left, Bytes right) {
    lastNewName = ItemName.between(left, right, state(key).tick() ^ nameSalt);
    return lastNewName;
  }

  @Override
  public Bytes nameAtEnd(KeyName key, boolean isRight) {
    lastNewName = ItemName.pushed(isRight ? Side.RIGHT : Side.LEFT, state(key).tick(), nameSalt, 0);
    return lastNewName;
  }

  @Override
  public long nextNumber(KeyName key) {
    return state(key).tick();
  }

  // ---- Long requests.

  @Override
  public boolean isAside() { return reads.lane().isAside(); }

  @Override
  public void onScript() {
    callsScripts = true;
  }

  boolean callsScripts() {
    return callsScripts;
  }

  @Override
  public long readyMillis() {
    return readyMillis;
  }

  @Override
  public void onKilled() {
    killed.set(program);
  }

  @Override
  public boolean wasKilled() {
    return killed != null && killed.get(program);
  }

  @Override
  public void onProgram() {
    changed.clear();
    program++;
    before = new Counts(work, touched.size() + furtherKeys, elements, bytes, keyBytes);
  }

  @Override
  public void onWork(long units) {
    work += units;
    if (work >= nextCheckpointWork) {
      nextCheckpointWork = work + WORK_BETWEEN_CHECKPOINTS;
      checkpoint(false);
    }
  }

  @Override
  public void beforeListing(long listed) {
    if (WORK_OF_LISTED * listed > SHORT_WORK) {
      checkpoint(true);
    }
  }

  @Override
  public void checkpoint(boolean isLong) {
    long keys = touched.size() + furtherKeys - before.keys;
    long written = elements - before.elements;
    // A key with one large value gains nothing from pieces.
    reads.checkpoint(isLong || work - before.work > SHORT_WORK || keys > SHORT_KEYS || written > SHORT_ELEMENTS
        || (bytes - before.bytes > SHORT_BYTES && keys + written > 2) || keyBytes - before.keyBytes > SHORT_BYTES);
  }

  /** Whether one step with all its keys would hold up a replica. */
  boolean isLarge() {
    return hasSpilled || furtherKeys > 0 || elements > SHORT_ELEMENTS || bytes > SHORT_BYTES || keyBytes > SHORT_BYTES;
  }

  @Override
  public long heldBytes() {
    long held = 2 * writtenBytes() + KEY_BYTES * states.size() + ELEMENT_BYTES * elements + PACKED_BYTES * furtherKeys
        + reads.lane().pieces().map(PieceWriter::bytes).orElse(0L);
    // The sizes above hold for short names. A piece has a second copy of a name.
    return Math.max(held, 2 * keyBytes);
  }

  @Override
  public long keyNameBytes() {
    return keyBytes;
  }

  // ---- Savepoints.

  @Override
  public int savepoint() {
    epoch++;
    savepoints.add(new Savepoint(undos.size(), bytes, elements));
    return savepoints.size() - 1;
  }

  @Override
  public void rollBack(int savepoint) {
    var saved = savepoints.get(savepoint);
    while (undos.size() > saved.undos) {
      undos.removeLast().run();
    }
    savepoints.subList(savepoint + 1, savepoints.size()).clear();
    bytes = saved.bytes;
    elements = saved.elements;
    epoch++;
  }

  @Override
  public long writtenBytes() {
    return Math.max(0, bytes) + Math.max(0, savedBytes - FREE_SAVED_BYTES);
  }

  /** A key that is only read counts too, because the batch locks it. */
  @Override
  public long writtenRecords() {
    return touched.size() + furtherKeys + elements;
  }

  @Override
  public int epoch() {
    return epoch;
  }

  @Override
  public void add(KeyState.Undo undo) {
    undos.add(undo);
  }

  @Override
  public void onSaved(long moreBytes) {
    savedBytes += moreBytes;
  }

  @Override
  public void onWritten(long moreBytes, int moreElements) {
    bytes += moreBytes;
    elements += moreElements;
    work += Math.max(0, moreBytes) >> 10;
  }
}
