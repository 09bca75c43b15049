package dev.torc.cluster.commit.execution;

import dev.torc.cluster.data.batch.Spool;
import dev.torc.cluster.data.batch.Work;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.ElementWrite;
import dev.torc.cluster.data.version.KeptValues;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.Purge;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.KeyLink;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.keyspace.Root;
import dev.torc.commands.keyspace.SortPosition;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.Payload;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One key while requests run: a copy, and their writes on top of it.
 *
 * <p>
 * Each write gets a dot of the actor {@link Dot#BATCHES}, above all that the key has seen. One actor is enough, because
 * the batches of a key are serial. The record of the key gets a dot with each write to an element, so its version
 * covers all elements, and a deletion of the key writes only that record.
 */
final class KeyState {

  /**
   * An element that was written.
   *
   * @param before its outline in the copy
   * @param old where it was, if it was live
   */
  record Change(StoredRecord before, Optional<SortPosition> old, StoredRecord record, Optional<KeyElement> now,
      int epoch) {
    long bytes(Bytes id) {
      return KeyCopy.EACH_BYTES + id.size() + record.valueBytes();
    }

    private boolean needsTombstone(VersionVector dropped) {
      return removes() && !Purge.hasDeleted(dropped, before.version());
    }

    private boolean removes() {
      return now.isEmpty() && old.isPresent();
    }
  }

  /** The written elements of one life of a collection. A deletion or a purge begins another layer. */
  static final class Layer {
    final NavigableMap<Bytes, Change> changes = new TreeMap<>();

    /** Of an ordered collection: the new elements, and the positions of the copy's that are replaced or removed. */
    final NavigableMap<SortPosition, KeyElement> added = new TreeMap<>();
    final NavigableSet<SortPosition> hidden = new TreeSet<>();
    /** The changes that leave an element; null until a page needs them. */
    private CursorIndex<KeyElement> byPlace;
    /** Null until a rank needs them. */
    private WrittenOrders byRank;
    /** Of a hash; null until a field may have expired. */
    ExpiredFields expired;
    /** Of a stream: the copy's entries before this position are trimmed. */
    SortPosition floor = SortPosition.FIRST;
    /** How many elements of the copy are removed. */
    int removed;

    /** Null unless elements are spilled. Only the summary shows them. */
    private SpilledElements spilled;
    private final boolean isOrdered;
    /** A rollback drops a layer that began after its savepoint. So no write to it needs an {@link Undo} until then. */
    private final int epoch;

    private Layer(ValueType type, int epoch) {
      isOrdered = Selected.Range.isOrdered(type);
      this.epoch = epoch;
    }

    CursorIndex<KeyElement> byPlace() {
      if (byPlace == null) {
        byPlace = new CursorIndex<>();
        changes.forEach((id, change) -> byPlace.set(id, change.now));
      }
      return byPlace;
    }

    WrittenOrders byRank(ValueType type) {
      if (byRank == null) {
        byRank = new WrittenOrders(type);
        changes.forEach((id, change) -> byRank.set(id, null, change));
      }
      return byRank;
    }

    /** @param change null to take the element's change back */
    private Change set(Bytes id, Change change) {
      var before = change == null ? changes.remove(id) : changes.put(id, change);
      if (byPlace != null) {
        byPlace.set(id, change == null ? Optional.empty() : change.now);
      }
      if (byRank != null) {
        byRank.set(id, before, change);
      }
      if (expired != null) {
        expired.set(before, change);
      }
      removed += (change != null && change.removes() ? 1 : 0) - (before != null && before.removes() ? 1 : 0);
      if (isOrdered && before != null) {
        before.now.ifPresent(element -> added.remove(element.position()));
        before.old.ifPresent(hidden::remove);
      }
      if (isOrdered && change != null) {
        change.now.ifPresent(element -> added.put(element.position(), element));
        change.old.ifPresent(hidden::add);
      }
      return before;
    }
  }

  /**
   * All but the elements. It is immutable, so a savepoint keeps it by reference.
   *
   * @param summary on the merged path, only what has changed since the copy or its deletion
   * @param hlc of the latest write; 0 if there was none
   * @param isBehind whether an element has a later dot than the record
   * @param first the layer on top of the copy
   * @param layer the present one. If it is not the first one, the elements of the copy are deleted
   */
  private record Head(StoredRecord record, VersionVector deleted, Summary summary, long hlc, boolean isBehind,
      Layer first, Layer layer, long bytes) {}

  /** Takes back writes to a key. */
  interface Undo {
    void run();
  }

  /** What the keys of one keyspace share. */
  interface Log {
    /** Changes with each savepoint. Only the first write after it needs an {@link Undo}. */
    int epoch();

    void add(Undo undo);

    /** Follows the first write after a savepoint. */
    void onChanged(KeyState state);

    void onWritten(long bytes, int elements);

    /** Replaced writes of this size stay in memory for a rollback. */
    void onSaved(long bytes);

    /** Reads a value that an outline of the copy omits. */
    Bytes read(KeyCopy copy, Bytes id, Sibling omitted);

    ValueBlocks blocks();

    /** Whether the values of the key keep their dots if their expiry changes. */
    boolean keepsDots(Key key);
  }

  /** A value that is read only if a command asks for its bytes. It is not kept. */
  private record Unread(KeyState state, Bytes id, Sibling omitted) implements Payload {
    @Override
    public int size() {
      return omitted.content().payload().size();
    }

    @Override
    public Bytes bytes() {
      return state.log.read(state.copy, id, omitted);
    }

    @Override
    public Bytes slice(int from, int to) {
      return state.log.blocks().slice(new ValueBlocks.Write(state.copy.key, id, omitted.dot()), this, from, to);
    }
  }

  /** An {@link Undo} with the id of an entry. It stays after the entry is trimmed. */
  private static final long UNDO_BYTES = 80;

  final KeyCopy copy;
  private final Log log;
  private final long nowMillis;
  /** Above all dots of the copy, and not above those of the writes. */
  private final long firstHlc;
  private long lastHlc;
  private Head head;
  private int headEpoch = -1;
  /** The part of the head's bytes that a savepoint keeps. */
  private long savedBytes;
  private boolean survives;
  /** Whether a purge has found that it is not possible. */
  private boolean hasFailedPurge;
  /** What each write of an element supersedes. */
  private VersionVector superseded;

  /** The elements that a publication writes; null without one. */
  private List<Element> published;

  /** The request that has used the key last, by its number in the round. */
  int lastUser = -1;

  /** @param leastHlc all dots are above it */
  KeyState(KeyCopy copy, Log log, long nowMillis, long leastHlc) {
    this.copy = copy;
    this.log = log;
    this.nowMillis = nowMillis;
    this.lastHlc = Math.max(leastHlc, Math.max(copy.root.written().greatestHlc(), copy.deleted.greatestHlc()));
    this.firstHlc = lastHlc + 1;
    this.superseded = copy.type == ValueType.STRING
        ? VersionVector.EMPTY
        : Purge.superseded(copy.root.shown().orElseThrow().content().collection());
    var layer = copy.type == ValueType.STRING ? null : new Layer(copy.type, -1);
    this.head = new Head(copy.root, copy.deleted, copy.summary(), 0, false, layer, layer, 0);
  }

  /** A number above all dots of the key, and below those of later writes. */
  long tick() {
    return ++lastHlc;
  }

  boolean isWritten() { return head.hlc != 0; }

  /** Whether the elements of the copy do not count. */
  boolean isCleared() {
    return head.layer != head.first || head.first == null;
  }

  /** Null unless the key is a collection. */
  Layer layer() {
    return head.layer;
  }

  Summary summary() {
    return head.summary;
  }

  ValueType type() {
    return isCleared() ? Summary.typeOf(head.record) : copy.type;
  }

  /** A collection that a merged write has emptied exists if an element was added at the same time. */
  Optional<Root> root() {
    var shown = head.record.shown();
    if (shown.isEmpty() || copy.origin == KeyCopy.Origin.MERGED && !isWritten() && hasExpired()) {
      return Optional.empty();
    }
    var content = shown.get().content();
    if (!content.isCollection()) {
      return content.isTombstone() || hasExpiredBesideValue(content)
          ? Optional.empty()
          : Optional
              .of(new Root(content.collection().type(), payload(KeyCopy.OWN, shown.get()), content.expiresAtMillis()));
    }
    boolean exists = copy.origin == KeyCopy.Origin.MERGED || isWritten()
        ? !content.isTombstone() || head.isBehind || survives && !isCleared()
        : head.summary.count() > 0;
    return exists
        ? Optional.of(new Root(content.collection().type(), Bytes.EMPTY, content.expiresAtMillis()))
        : Optional.empty();
  }

  /** A command would delete the expired key with all its siblings. The sweep replaces only the expired ones. */
  private boolean hasExpiredBesideValue(Content shown) {
    return shown.isExpired(nowMillis) && !head.record.hasCounts()
        && head.record.siblings().stream().anyMatch(this::isLiveString);
  }

  private boolean isLiveString(Sibling sibling) {
    return sibling.content().isLive(nowMillis) && !sibling.content().isCollection();
  }

  /** @param id of the element that has the sibling, or {@link KeyCopy#OWN} */
  Payload payload(Bytes id, Sibling sibling) {
    return Outlines.isOmitted(sibling) ? new Unread(this, id, sibling) : sibling.content().payload();
  }

  /** As {@link #record}, with all values. */
  StoredRecord wholeRecord() {
    var record = record();
    return record.siblings().stream().noneMatch(Outlines::isOmitted)
        ? record
        : new StoredRecord(record.version(), record.siblings().stream().map(it -> whole(KeyCopy.OWN, it)).toList());
  }

  private Sibling whole(Bytes id, Sibling sibling) {
    return Outlines.isOmitted(sibling) ? sibling.with(sibling.content().with(payload(id, sibling).bytes())) : sibling;
  }

  boolean hasExpired() {
    return copy.root.shown().filter(it -> it.content().isExpired(nowMillis)).isPresent();
  }

  /** The copy is of an emptied collection, and has elements all the same. */
  void survive() {
    survives = true;
  }

  /** The record of the key, without elements. */
  StoredRecord record() {
    if (head.isBehind) {
      head = new Head(renewed(collection(), new Dot(Dot.BATCHES, head.hlc)),
          head.deleted, head.summary, head.hlc, false, head.first, head.layer, head.bytes);
    }
    return head.record;
  }

  /** The next record of a collection that is not replaced. Its version covers all elements so far. */
  private StoredRecord renewed(Content content, Dot dot) {
    boolean isStream = content.collection().type() == ValueType.STREAM;
    return head.record.replacedBy(content,
        isStream ? VersionVector.of(new Dot(Dot.ENTRIES, dot.hlc())) : VersionVector.EMPTY, dot);
  }

  private Content collection() {
    var content = head.record.shown().orElseThrow().content();
    return content.isTombstone()
        ? new Content(false, Bytes.EMPTY, content.expiresAtMillis(), content.collection())
        : content;
  }

  // ---- Writes of the key.

  void put(Root root) {
    if (root.type().isWhole()) {
      replace(Content.of(root.type(), root.value(), root.expiresAtMillis()));
    } else if (root().filter(it -> it.type() == root.type()).isPresent()) {
      var dot = new Dot(Dot.BATCHES, tick());
      var record = renewed(collection().withExpiry(root.expiresAtMillis(), nowMillis), dot);
      change(new Head(record, head.deleted, head.summary, dot.hlc(), false, head.first, head.layer, head.bytes));
    } else {
      if (head.record.collectionType().isPresent()) {
        replace(Content.TOMBSTONE);
      }
      var origin = CollectionState.isIndivisible(root.type())
          ? new Dot(Dot.BATCHES, tick())
          : CollectionState.NO_ORIGIN;
      var created = Content.of(new CollectionState(root.type(), head.deleted, VersionVector.EMPTY, 0, origin));
      replace(root.expiresAtMillis() == Root.NEVER ? created : created.withExpiry(root.expiresAtMillis(), nowMillis));
    }
  }

  /** As {@link Keyspace#putExpiry}. Concurrent collections are one value, and so are counts. */
  void putExpiry(Root root) {
    if (!(root.type().isString() || root.type().isWhole()) || head.record.hasCounts()) {
      put(root);
      return;
    }
    var record = KeptValues.expiring(wholeRecord(), root.expiresAtMillis(), tick(), nowMillis);
    keep(log.keepsDots(copy.key) ? record : KeptValues.restamped(record.version(), record.ranked(), this::tick));
  }

  /** The live strings that are not shown, the latest last. They say nothing of this key's elements or counts. */
  List<Sibling> otherValues() {
    if (head.record.siblings().size() < 2 || record().hasCounts()) {
      return List.of();
    }
    var shown = head.record.shown().orElseThrow().dot();
    return head.record.ranked().stream().filter(it -> isLiveString(it) && !it.dot().equals(shown))
        .map(it -> it.with(Content.of(it.content().collection().type(), payload(KeyCopy.OWN, it).bytes(),
            it.content().expiresAtMillis())))
        .toList();
  }

  /** Gives the value that was just written these older siblings. */
  void addBehind(List<Sibling> others) {
    var shown = record().siblings().getFirst();
    var siblings = new ArrayList<>(others);
    siblings.add(shown);
    keep(KeptValues.restamped(head.record.version(), siblings, this::tick).withRank(shown.rank()));
  }

  /** Writes a record of the key that leaves its elements as they are. */
  private void keep(StoredRecord record) {
    long bytes = head.bytes + record.valueBytes() - (isWritten() ? head.record.valueBytes() : 0);
    change(new Head(record, head.deleted, head.summary, lastHlc, false, head.first, head.layer, bytes));
  }

  /** No sweep replaces segments that have expired. So a batch does, and keeps a string that is still live. */
  void remove() {
    if (head.record.shown().map(Sibling::content).filter(it -> it.hasSegments() && hasExpiredBesideValue(it))
        .isEmpty()) {
      replace(Content.TOMBSTONE);
      return;
    }
    var record = wholeRecord().collapseExpired(nowMillis).seen(new Dot(Dot.BATCHES, tick()));
    endLayer(new Head(record, record.deleted(0), Summary.NONE, lastHlc, false, head.first, null, record.valueBytes()));
  }

  /** As {@link Keyspace#removeHidden}. */
  void removeHidden() {
    if (head.record.siblings().stream().anyMatch(this::isLiveString)) {
      replace(Content.TOMBSTONE);
    }
  }

  /** Supersedes all values, and deletes all elements. */
  void replace(Content content) {
    var dot = new Dot(Dot.BATCHES, tick());
    var record = head.record.replacedBy(content, VersionVector.EMPTY, dot);
    var layer = content.isCollection() ? new Layer(content.collection().type(), log.epoch()) : null;
    endLayer(
        new Head(record, record.deleted(0), Summary.NONE, dot.hlc(), false, head.first, layer, content.value().size()));
  }

  /** A layer that is older than the savepoint stays in memory, with the names and values of all its writes. */
  private void endLayer(Head next) {
    boolean stays = head.layer != null && head.layer.epoch != log.epoch();
    long layerBytes = stays ? head.bytes - (long) KeyCopy.EACH_BYTES * head.layer.changes.size() : 0;
    change(next);
    log.onSaved(Math.max(savedBytes, layerBytes));
    savedBytes = 0;
  }

  /**
   * Shows staged elements in place of the key's value. Their number is not known here, so no other request may use the
   * key in this round.
   *
   * @param later writes that supersede staged elements, sorted by id
   * @param sourceHlc the names of later items must be above it
   */
  void publish(Work.Publish work, long expiresAtMillis, List<ElementWrite> later, long sourceHlc) {
    lastHlc = Math.max(lastHlc, Math.max(sourceHlc, work.publication().mark().hlc()));
    replace(head.record.replacement(work.publication().shown(work.type()), expiresAtMillis, nowMillis));
    var dot = new Dot(Dot.BATCHES, head.hlc);
    var version = VersionVector.of(work.publication().dot()).with(dot);
    published = later.stream()
        .map(it -> new Element(it.id(), new StoredRecord(version, List.of(new Sibling(dot, it.content()))))).toList();
  }

  /** The mark is just below the last write, which so stays the greatest dot. Empty if that write has its mark. */
  Optional<KeyLink> link() {
    long previousHlc = head.record.version().hlcOf(Dot.ANNOUNCED);
    var mark = new Dot(Dot.ANNOUNCED, head.hlc - 1);
    if (mark.hlc() <= previousHlc) {
      return Optional.empty();
    }
    change(new Head(head.record.seen(mark), head.deleted, head.summary, head.hlc, head.isBehind, head.first, head.layer,
        head.bytes));
    return Optional.of(new KeyLink(Key.hash(copy.key.bytes()) + copy.key.database(), previousHlc, mark.hlc()));
  }

  private void change(Head next) {
    if (headEpoch != log.epoch()) {
      var before = head;
      headEpoch = log.epoch();
      savedBytes = head.bytes;
      log.add(() -> head = before);
      log.onChanged(this);
    }
    log.onWritten(next.bytes - head.bytes, 0);
    head = next;
  }

  // ---- Elements.

  /** An element of the copy, as the interpreter sees it. */
  Optional<KeyElement> view(Bytes id, StoredRecord record) {
    return view(copy.type, id, record);
  }

  private Optional<KeyElement> view(ValueType type, Bytes id, StoredRecord record) {
    boolean hidesExpired = copy.origin == KeyCopy.Origin.MERGED;
    var deleted = isTrimmed() ? head.deleted : copy.deleted;
    return new Element(id, record).live(deleted, hidesExpired ? nowMillis : 0).map(value -> {
      var name = Element.name(id);
      var content = value.content();
      return switch (type) {
        case HASH -> new KeyElement(name, BigEndian.of(value.rank()), payload(id, value), content.expiresAtMillis());
        case SORTED_SET -> new KeyElement(name, content.value(), Bytes.EMPTY, Root.NEVER);
        default -> KeyElement.item(name, payload(id, value));
      };
    });
  }

  /**
   * @param before the element's record in the copy; only used if this is the first write to it
   * @param now empty to remove the element
   */
  void write(Bytes id, Supplier<StoredRecord> before, Optional<KeyElement> now) {
    write(id, before, now, Dot.BATCHES);
  }

  /** As {@link Keyspace#append}. */
  void append(Bytes id, KeyElement entry) {
    write(id, () -> StoredRecord.EMPTY, Optional.of(entry), Dot.ENTRIES);
  }

  private void write(Bytes id, Supplier<StoredRecord> before, Optional<KeyElement> given, long actor) {
    var layer = head.layer;
    var earlier = layer.changes.get(id);
    var present = earlier != null ? earlier.record : isCleared() ? StoredRecord.EMPTY : before.get();
    var base = earlier != null ? earlier.before : Outlines.of(present, Outlines.SMALL_BYTES);
    var seen = base.seenVersion(copy.deleted).merge(superseded);
    var record = keepingValues(id, present, given);
    var now = record != null ? view(type(), id, record) : withValue(given);
    if (record == null) {
      var dot = new Dot(actor, tick());
      record = new StoredRecord(seen.with(dot), List.of(sibling(dot, now)));
    }
    var change = new Change(base, earlier != null ? earlier.old : view(id, base).map(KeyElement::position), record, now,
        log.epoch());
    layer.set(id, change);
    keepForRollback(id, earlier);
    log.onWritten(0, earlier == null ? 1 : 0);
    var summary = head.summary.changing(id, earlier != null ? earlier.record : base, record, head.deleted);
    long bytes = head.bytes + change.bytes(id) - (earlier == null ? 0 : earlier.bytes(id));
    change(new Head(head.record, head.deleted, summary, lastHlc, true, head.first, layer, bytes));
  }

  /**
   * The record of a field that gets another expiry, or that has expired while an older sibling has not. Null for any
   * other write, which supersedes all siblings.
   */
  private StoredRecord keepingValues(Bytes id, StoredRecord present, Optional<KeyElement> given) {
    if (given.isPresent() ? !given.get().keepsValue() : !hasExpiredBesideValue(id, present)) {
      return null;
    }
    var kept = present.siblings().stream().filter(it -> !Purge.hasDeleted(copy.deleted, it))
        .filter(it -> !it.content().isHidden(copy.deleted) && !it.content().isExpired(nowMillis))
        .map(it -> whole(id, it)).toList();
    var record = new StoredRecord(present.seenVersion(copy.deleted), kept);
    if (given.isEmpty()) {
      return record.seen(new Dot(Dot.BATCHES, tick()));
    }
    record = KeptValues.expiring(record, given.get().expiresAtMillis(), tick(), nowMillis);
    return log.keepsDots(copy.key) ? record : KeptValues.restamped(record.version(), record.siblings(), this::tick);
  }

  private boolean hasExpiredBesideValue(Bytes id, StoredRecord field) {
    if (field.siblings().size() < 2 || copy.origin == KeyCopy.Origin.MERGED) {
      return false;
    }
    var element = new Element(id, field);
    return element.live(copy.deleted, 0).filter(it -> it.content().isExpired(nowMillis)).isPresent()
        && element.live(copy.deleted, nowMillis).isPresent();
  }

  private static Optional<KeyElement> withValue(Optional<KeyElement> given) {
    return given.isEmpty() || given.get().payload() instanceof Bytes
        ? given
        : given.map(it -> new KeyElement(it.name(), it.order(), it.value(), it.expiresAtMillis()));
  }

  /** As {@link Keyspace#spill}. It supersedes an earlier change of the element, which stays in the batch. */
  void spill(Bytes id, Supplier<StoredRecord> copied, Optional<KeyElement> now, Spool spool) {
    var layer = head.layer;
    var earlier = layer.changes.get(id);
    var before = earlier != null ? earlier.record : copied.get();
    var record = keepingValues(id, before, now);
    if (record == null) {
      var dot = new Dot(Dot.BATCHES, tick());
      var seen = earlier != null ? before.version() : before.seenVersion(copy.deleted);
      record = new StoredRecord(seen.merge(superseded).with(dot), List.of(sibling(dot, withValue(now))));
    }
    if (layer.spilled == null) {
      layer.spilled = new SpilledElements(spool);
      log.add(() -> layer.spilled = null);
    }
    layer.spilled.add(new Element(id, record));
    change(new Head(head.record, head.deleted, head.summary.changing(id, before, record, head.deleted), lastHlc, true,
        head.first, layer, head.bytes));
  }

  /** Empty also after a deletion of the key, which covers them. */
  Optional<SpilledElements> spilled() {
    return Optional.ofNullable(head.layer == null ? null : head.layer.spilled);
  }

  /**
   * Deletes the entries of a stream up to one, by the record of the key. Those that were appended in this round are not
   * written at all. The others are not read, so the checksum is unknown afterwards.
   *
   * @param last the position of that entry
   * @param appended its dot
   */
  void trim(SortPosition last, Dot appended, int count) {
    var layer = head.layer;
    long bytes = head.bytes;
    var trimmed = List.copyOf(layer.added.headMap(last, true).values());
    for (var entry : trimmed) {
      var id = Element.id(ValueType.STREAM, entry.name());
      var unwritten = layer.set(id, null);
      keepForRollback(id, unwritten);
      log.onWritten(0, -1);
      bytes -= unwritten.bytes(id);
    }
    var floor = layer.floor;
    layer.floor = last.next();
    if (layer.epoch != log.epoch()) {
      log.add(() -> layer.floor = floor);
      log.onSaved(UNDO_BYTES * (1 + trimmed.size()));
    }
    var content = collection();
    var dot = new Dot(Dot.BATCHES, tick());
    var record = renewed(new Content(false, Bytes.EMPTY, content.expiresAtMillis(),
        content.collection().deleting(VersionVector.of(appended))), dot);
    var summary = new Summary(head.summary.count() - count, 0, Summary.NO_EXPIRY);
    change(new Head(record, record.deleted(0), summary, dot.hlc(), false, head.first, layer, bytes));
  }

  /** Fields have ranks of their own, so they cannot be spared. A plain write cannot be part of a purge. */
  boolean mayPurge() {
    return !isCleared() && copy.origin != KeyCopy.Origin.MERGED && spilled().isEmpty()
        && (copy.type == ValueType.LIST || copy.type == ValueType.SET || copy.type == ValueType.SORTED_SET);
  }

  /** Whether the elements of the copy count, and a plain write is among them. */
  boolean hasPlainWrite() {
    return !isCleared()
        && !Purge.hasDeleted(Purge.of(collection().collection(), firstHlc).deleted(),
            copy.root.written().without(Dot.ANNOUNCED));
  }

  /** The earlier removals that make a purge worth its cost. After a failed one, only a large trim tries again. */
  int removedForPurge() {
    return hasFailedPurge ? 0 : layer().removed;
  }

  /**
   * Removes all elements but these by a {@link Purge}, and returns whether it has. That is not possible if the key has
   * a plain write: only a listing of all elements would show which of them need tombstones.
   *
   * @param copied the record of an element in the copy
   */
  boolean purge(Iterator<KeyElement> kept, Function<Bytes, StoredRecord> copied, long maxBytes) {
    var content = collection();
    var state = Purge.of(content.collection(), firstHlc);
    var staying = hasPlainWrite() ? null : staying(kept, copied, state.deleted(), head.bytes + maxBytes);
    if (staying == null) {
      hasFailedPurge = true;
      return false;
    }
    superseded = Purge.superseded(state);
    var layer = new Layer(copy.type, log.epoch());
    var summary = Summary.NONE;
    long bytes = 0;
    for (var element : staying) {
      var change = spared(element, head.layer.changes.get(element.id));
      layer.set(element.id, change);
      summary = summary.changing(element.id, StoredRecord.EMPTY, change.record, state.deleted());
      bytes += change.bytes(element.id);
    }
    var dot = new Dot(Dot.BATCHES, tick());
    var record = renewed(new Content(false, Bytes.EMPTY, content.expiresAtMillis(), state), dot);
    log.onWritten(0, Math.max(0, staying.size() - head.layer.changes.size()));
    endLayer(new Head(record, record.deleted(0), summary, dot.hlc(), false, head.first, layer, bytes));
    return true;
  }

  /** @param before its record in the copy */
  private record Staying(Bytes id, KeyElement element, StoredRecord before) {}

  /** It reads no large value. Null if the elements have too many bytes, or if one has a plain write. */
  private List<Staying> staying(Iterator<KeyElement> kept, Function<Bytes, StoredRecord> copied, VersionVector deleted,
      long maxBytes) {
    var staying = new ArrayList<Staying>();
    for (long bytes = 0; kept.hasNext();) {
      var element = kept.next();
      var id = Element.id(copy.type, element.name());
      var written = head.layer.changes.get(id);
      var before = written != null ? written.before : copied.apply(id);
      bytes += KeyCopy.EACH_BYTES + id.size() + element.payload().size();
      if (bytes > maxBytes || !Purge.hasDeleted(deleted, before.seenVersion(copy.deleted))) {
        return null;
      }
      staying.add(new Staying(id, element, before));
    }
    return staying;
  }

  /** @param written null if the element is as in the copy. Otherwise its dot is above the purge */
  private Change spared(Staying staying, Change written) {
    if (written != null) {
      return new Change(written.before, Optional.empty(), written.record, written.now, log.epoch());
    }
    var value = new Element(staying.id, staying.before).live(copy.deleted, 0).orElseThrow();
    var record = Purge.sparing(whole(staying.id, value), staying.before.seenVersion(copy.deleted), firstHlc);
    return new Change(Outlines.of(staying.before, Outlines.SMALL_BYTES), Optional.empty(), record,
        view(staying.id, record), log.epoch());
  }

  /** @param replaced the element's change in the present layer before a write; null if it had none */
  private void keepForRollback(Bytes id, Change replaced) {
    var layer = head.layer;
    if (layer.epoch != log.epoch() && (replaced == null || replaced.epoch != log.epoch())) {
      log.add(() -> layer.set(id, replaced));
      log.onSaved(replaced == null ? 0 : replaced.record.valueBytes());
    }
  }

  /** Whether the summary lacks its checksum. */
  private boolean isTrimmed() {
    return head.layer != null && !head.layer.floor.equals(SortPosition.FIRST);
  }

  private Sibling sibling(Dot dot, Optional<KeyElement> element) {
    if (element.isEmpty()) {
      return new Sibling(dot, Content.TOMBSTONE);
    }
    var it = element.get();
    return switch (type()) {
      case HASH -> new Sibling(dot, Content.of(it.value(), it.expiresAtMillis()), BigEndian.read(it.order()));
      case SORTED_SET -> new Sibling(dot, Content.of(it.order()));
      default -> new Sibling(dot, Content.of(it.value()));
    };
  }

  // ---- The result.

  /**
   * The new value inherits the rank of the one that it replaces. So a plain write that is on its way is not hidden: it
   * follows the batch. Values that keep their dots keep their ranks.
   *
   * @param rankLagMillis an older rank is raised, so that an old hint does not override later commands
   */
  KeyResult result(long rankLagMillis) {
    copy.dropParts();
    if (!isWritten()) {
      return new KeyResult(copy, StoredRecord.EMPTY, head.summary, KeyResult.Elements.KEPT);
    }
    long rank = Math.max(copy.root.inheritedRank(), Math.max(1, head.hlc - Hlc.atMillis(rankLagMillis)));
    var record = record().siblings().getFirst().dot().hlc() < firstHlc ? record() : record().withRank(rank);
    if (published != null) {
      return new KeyResult(copy, record.withElements(published), head.summary, KeyResult.Elements.UNKNOWN);
    }
    if (spilled().isPresent()) {
      var last = record.withElements(List.of(head.layer.spilled.last()));
      return new KeyResult(copy, record.withElements(elements(VersionVector.EMPTY)).merge(last), head.summary,
          KeyResult.Elements.UNKNOWN);
    }
    boolean hasFew = copy.summary().count() <= Summary.FEW;
    boolean deletesCopy = hasFew && !isCleared() && hasRemovedAll();
    record = deletesCopy ? deletingCopy(record) : record;
    var ofCopy = isCleared() || deletesCopy ? KeyResult.Elements.DELETED : KeyResult.Elements.KEPT;
    boolean drops = ofCopy == KeyResult.Elements.DELETED
        && (hasFew || head.first == null || head.first.removed > Summary.FEW);
    return new KeyResult(copy, record.withElements(elements(drops ? record.deletedForGood() : VersionVector.EMPTY)),
        head.summary, isTrimmed() ? KeyResult.Elements.UNKNOWN : ofCopy);
  }

  /** Whether all elements of the copy are removed, and batches alone had written them. A busy queue does that. */
  private boolean hasRemovedAll() {
    var batches = copiedBatches();
    long removed = 0;
    for (var change : head.layer.changes.values()) {
      removed += change.old.isPresent() && change.now.isEmpty() && batches.covers(change.before.version()) ? 1 : 0;
    }
    return removed > 0 && removed == copy.summary().count() && !CollectionState.isIndivisible(copy.type);
  }

  /** The writes of earlier batches. A plain write is not among them, so it survives as beside a tombstone. */
  private VersionVector copiedBatches() {
    return copy.root.knowsBatches()
        ? VersionVector.of(new Dot(Dot.BATCHES, copy.root.version().hlcOf(Dot.BATCHES)))
        : VersionVector.EMPTY;
  }

  private StoredRecord deletingCopy(StoredRecord record) {
    var only = record.siblings().getFirst();
    return new StoredRecord(record.version(), List.of(only.with(new Content(false, Bytes.EMPTY,
        only.content().expiresAtMillis(), only.content().collection().deleting(copiedBatches())))));
  }

  /**
   * The same as plain writes. A collection that has lost its last element is not deleted, so a concurrent add stays.
   */
  MergedRun.Write merged() {
    var root = root();
    var writes = elements(VersionVector.EMPTY).stream()
        .sorted(Comparator.comparing((Element it) -> it.record().siblings().getFirst().dot()))
        .map(it -> new ElementWrite(it.id(), it.record().siblings().getFirst().content()))
        .toList();
    if (head.layer == null && (root.isPresent() || writes.isEmpty())) {
      return new MergedRun.OfKey(copy.key,
          root.map(it -> Content.of(it.type(), it.value(), it.expiresAtMillis())).orElse(Content.TOMBSTONE));
    }
    long expiresAtMillis = root.map(Root::expiresAtMillis).orElse(Root.NEVER);
    boolean replaces = head.layer != null && isCleared()
        && (copy.root.isLive(nowMillis) || expiresAtMillis != Root.NEVER);
    return new MergedRun.OfElements(copy.key, head.layer == null ? copy.type : type(), writes, replaces,
        expiresAtMillis);
  }

  /**
   * A few elements of a large copy that were removed before the key get tombstones too, which frees their space at
   * once.
   *
   * @param dropped what the stores drop by themselves. That needs no tombstone, and so no reaping
   */
  private List<Element> elements(VersionVector dropped) {
    var elements = new ArrayList<Element>();
    if (head.layer != null) {
      head.layer.changes.forEach((id, change) -> {
        if (change.now.isPresent() || change.needsTombstone(dropped)) {
          elements.add(new Element(id, change.record));
        }
      });
    }
    if (head.first != null && head.first != head.layer) {
      head.first.changes.forEach((id, change) -> {
        if (change.needsTombstone(dropped)
            && (head.layer == null || !head.layer.changes.containsKey(id))) {
          elements.add(new Element(id, change.record));
        }
      });
      elements.sort(Comparator.comparing(Element::id));
    }
    return elements;
  }
}
