package dev.torc.cluster.data.version;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * All that a replica holds of a key: a version vector, and the siblings that no write has superseded. Records of two
 * replicas are combined only by {@link #merge}, which is commutative, associative and idempotent.
 *
 * <p>
 * These are dotted version vectors (Preguiça, Baquero, Almeida, Fonte, Gonçalves, 2010). The dots are explicit here,
 * because HLC readings have gaps.
 *
 * @param version covers the dots of all siblings, and of the batches that have changed their expiries
 * @param siblings sorted by dot, no dot twice
 * @param elements of a collection: those that a request concerns, sorted by id. They travel with the record of their
 *   key, and a store keeps each of them as a record of its own
 */
public record StoredRecord(VersionVector version, List<Sibling> siblings, List<Element> elements) {
  public static final StoredRecord EMPTY = new StoredRecord(VersionVector.EMPTY, List.of());

  public StoredRecord {
    siblings = List.copyOf(siblings);
    elements = List.copyOf(elements);
    for (int i = 1; i < elements.size(); i++) {
      if (elements.get(i - 1).id().compareTo(elements.get(i).id()) >= 0) {
        throw new IllegalArgumentException("an element is out of order");
      }
    }
    for (int i = 0; i < siblings.size(); i++) {
      var dot = siblings.get(i).dot();
      if (!version.covers(dot) || !siblings.get(i).isExpiryKnownTo(version)
          || i > 0 && siblings.get(i - 1).dot().compareTo(dot) >= 0) {
        throw new IllegalArgumentException("a sibling is out of order or not covered by the version");
      }
    }
  }

  public StoredRecord(VersionVector version, List<Sibling> siblings) {
    this(version, siblings, List.of());
  }

  public boolean isEmpty() { return version.size() == 0 && elements.isEmpty(); }

  /** The same record of the key with other elements. */
  public StoredRecord withElements(List<Element> others) {
    return others.isEmpty() && elements.isEmpty() ? this : new StoredRecord(version, siblings, others);
  }

  /** What this record contains of the element, or {@link #EMPTY}. */
  public StoredRecord element(Bytes id) {
    int from = 0;
    int to = elements.size();
    while (from < to) {
      int middle = from + to >>> 1;
      int order = elements.get(middle).id().compareTo(id);
      if (order == 0) {
        return elements.get(middle).record();
      } else if (order < 0) {
        from = middle + 1;
      } else {
        to = middle;
      }
    }
    return EMPTY;
  }

  /** The record after a write that leaves no value of its own. */
  public StoredRecord seen(Dot dot) {
    return new StoredRecord(version.with(dot), siblings, elements);
  }

  /** The sibling with the greatest rank, a value or a tombstone. */
  public Optional<Sibling> latest() {
    return siblings.isEmpty() ? Optional.empty() : Optional.of(ranked().getLast());
  }

  /**
   * The rank of a value of a batch that replaces all siblings. A count passes on the rank of its start value. Its own
   * rank would hide a concurrent deletion of the earlier counts.
   */
  public long inheritedRank() {
    long rank = 0;
    for (var sibling : siblings) {
      var counter = sibling.content().counter();
      rank = Math.max(rank, counter.isCount() ? counter.started().hlc() : sibling.rank());
    }
    return rank;
  }

  /** The siblings in the order of their ranks, the latest last. */
  public List<Sibling> ranked() {
    return siblings.size() < 2 ? siblings : siblings.stream().sorted(Sibling::byRank).toList();
  }

  /** The sibling that decides what clients see, also if it has expired or is a tombstone. */
  public Optional<Sibling> shown() {
    return visible(0);
  }

  /** This record with one rank for all siblings. Their dots then decide which is the latest. */
  public StoredRecord withRank(long rank) {
    var ranked = new Sibling[siblings.size()];
    for (int i = 0; i < ranked.length; i++) {
      var it = siblings.get(i);
      ranked[i] = new Sibling(it.dot(), it.content(), rank, it.expiryHlc());
    }
    return new StoredRecord(version, List.of(ranked), elements);
  }

  /** The latest sibling if it is a value that has not expired. */
  public Optional<Sibling> latestLive(long wallMillis) {
    var visible = visible(wallMillis);
    return visible.isPresent() && visible.get().content().isLive(wallMillis) ? visible : Optional.empty();
  }

  public boolean isLive(long wallMillis) {
    return siblings.size() < 2
        ? !siblings.isEmpty() && siblings.getLast().content().isLive(wallMillis)
        : latestLive(wallMillis).isPresent();
  }

  /**
   * The sibling that decides what clients see. For strings it is the latest, also with segments. A collection stays
   * beside a concurrent deletion, because that deletion has not seen its last element. Concurrent collections are one,
   * and so are counts.
   */
  private Optional<Sibling> visible(long wallMillis) {
    if (siblings.size() < 2) {
      return latest();
    }
    boolean hasCounts = hasCounts();
    if (!hasCollection()) {
      return hasCounts ? Optional.of(counted(wallMillis).value()) : latest();
    }
    var string = hasCounts
        ? Optional.of(counted(wallMillis).value())
        : siblings.stream().filter(it -> !it.content().isCollection()).max(Sibling::byRank);
    var collection = joinedCollection();
    boolean showsString = string.isPresent() && (collection.content().hasSegments()
        ? Sibling.byRank(string.get(), collection) > 0
        : !string.get().content().isTombstone());
    return showsString ? string : Optional.of(collection);
  }

  private Sibling joinedCollection() {
    var first = ranked().stream().filter(it -> it.content().isCollection()).reduce(StoredRecord::first).get();
    var content = first.content();
    for (var sibling : siblings) {
      content = content.join(sibling.content());
    }
    return first.with(content.collection().isBroken() ? Content.TOMBSTONE : content);
  }

  /**
   * A collection with elements comes before one without. Of two that were replaced as a whole, the later one counts.
   * Otherwise the first type comes first, and of equal ones the later one.
   */
  private static Sibling first(Sibling older, Sibling newer) {
    boolean isEmptied = newer.content().isTombstone();
    if (older.content().isTombstone() != isEmptied) {
      return isEmptied ? older : newer;
    }
    var mine = older.content().collection().origin();
    var theirs = newer.content().collection().origin();
    if (!mine.equals(theirs) && !mine.equals(CollectionState.NO_ORIGIN) && !theirs.equals(CollectionState.NO_ORIGIN)) {
      return mine.compareTo(theirs) > 0 ? older : newer;
    }
    return older.content().collection().type().compareTo(newer.content().collection().type()) < 0 ? older : newer;
  }

  /** Which writes to elements were removed by deletions of the whole key, or by its expiry. */
  public VersionVector deleted(long wallMillis) {
    var present = collapseExpired(wallMillis);
    if (present.siblings.isEmpty()) {
      return version;
    }
    var state = present.siblings.getFirst().content().collection();
    for (int i = 1; i < present.siblings.size(); i++) {
      state = state.join(present.siblings.get(i).content().collection());
    }
    return present.hasCollection() ? state.deleted() : version.merge(state.deleted());
  }

  /**
   * The part of {@link #deleted} that writes have stored. An expiry may be removed. And of two concurrent replacements
   * the earlier one counts again if a deletion has seen only the later one.
   */
  public VersionVector deletedForGood() {
    var deleted = hasCollection() ? VersionVector.EMPTY : version;
    for (var sibling : siblings) {
      deleted = deleted.merge(sibling.content().collection().deleted());
    }
    return deleted;
  }

  /** This record of a key, which also says that these writes of elements are deleted for good. */
  public StoredRecord deleting(VersionVector past) {
    return deletedForGood().covers(past)
        ? this
        : new StoredRecord(version, siblings.stream().map(it -> it.with(it.content().deleting(past))).toList(),
            elements);
  }

  /** Whether this is the record of a plain write, and another plain write has deleted further elements or counts. */
  public boolean deletesLessThan(Sibling other) {
    var content = other.content();
    boolean deletesAny = content.collection() != CollectionState.NOTHING || content.counter() != Counter.NONE;
    if (!deletesAny || content.isCount() || version.covers(other.dot()) || hasCounts()
        || latest().filter(it -> !it.content().isCollection()).isEmpty()) {
      return false;
    }
    return !deleted(0).covers(content.collection().deleted()) || knowsFewerCountsThan(other);
  }

  /** Whether the sibling has counts, also deleted ones, that this record lacks. */
  public boolean knowsFewerCountsThan(Sibling other) {
    var counts = siblings.stream().map(it -> it.content().counter()).reduce(Counter.NONE, Counter::join);
    return !counts.join(other.content().counter()).equals(counts);
  }

  /** All writes to the key and its elements that this record knows of. */
  public VersionVector written() {
    var written = version;
    for (var sibling : siblings) {
      written = written.merge(sibling.content().collection().strong());
    }
    return written;
  }

  /** Whether the key has a value that is no collection of this type. */
  public boolean isOfOtherType(ValueType type, long wallMillis) {
    return latestLive(wallMillis).filter(it -> it.content().collection().type() != type).isPresent();
  }

  /**
   * Whether the key is a collection of this type, or was one until its last element was deleted. That deletion may have
   * missed an element that was on its way.
   */
  public boolean mayHaveElements(ValueType type, long wallMillis) {
    return visible(wallMillis).map(Sibling::content)
        .filter(it -> it.collection().type() == type && (it.isTombstone() || it.isLive(wallMillis))).isPresent();
  }

  /** The value of an element that this record contains. */
  public Optional<Sibling> find(Bytes id, VersionVector deleted, long wallMillis) {
    return new Element(id, element(id)).live(deleted, wallMillis);
  }

  /** The elements of this record that exist. */
  public List<Element> liveElements(long wallMillis) {
    var deleted = deleted(wallMillis);
    return elements.stream().filter(element -> element.live(deleted, wallMillis).isPresent()).toList();
  }

  /** Whether a write that has seen this one has replaced it. */
  public boolean hasSuperseded(Dot write) {
    for (int i = 0; i < siblings.size(); i++) {
      if (siblings.get(i).dot().equals(write)) {
        return false;
      }
    }
    return version.covers(write);
  }

  /** Whether a batch may have read this write and replaced it. The dot of a batch is above all that it has read. */
  public boolean mayHaveBatchAfter(Dot write) {
    return knowsBatches() && version.hlcOf(Dot.BATCHES) > write.hlc() && hasSuperseded(write);
  }

  /** Whether a batch has written the key. */
  public boolean knowsBatches() {
    return version.indexOf(Dot.BATCHES) >= 0;
  }

  /** Whether a sibling is a number to which replicas add at the same time. */
  public boolean hasCounts() {
    for (var sibling : siblings) {
      if (sibling.content().isCount()) {
        return true;
      }
    }
    return false;
  }

  /**
   * The value of the key after an increment that supersedes all siblings. The key must have a number or no value.
   *
   * @param count its actor adds up only its own counts, each under a later HLC
   */
  public Content counting(long by, Dot count, long wallMillis) {
    return counted(wallMillis).plus(by, count);
  }

  private CountedSiblings counted(long wallMillis) {
    return new CountedSiblings(siblings.stream().filter(it -> !it.content().isCollection()).toList(), wallMillis);
  }

  private boolean hasCollection() {
    return collectionType().isPresent();
  }

  /** The type of a collection among the siblings, also of one that has expired. */
  public Optional<ValueType> collectionType() {
    for (int i = 0; i < siblings.size(); i++) {
      if (siblings.get(i).content().isCollection()) {
        return Optional.of(siblings.get(i).content().collection().type());
      }
    }
    return Optional.empty();
  }

  /**
   * Whether the key has or had elements or counts. They may still be on other replicas, so each value says which are
   * deleted.
   */
  private boolean knowsMore() {
    for (var sibling : siblings) {
      var state = sibling.content().collection();
      boolean isOfElements = state != CollectionState.NOTHING && !state.hidesElement();
      if (isOfElements || sibling.content().counter() != Counter.NONE) {
        return true;
      }
    }
    return false;
  }

  /** The siblings of both records, without those that the other record has seen and no longer holds. */
  public StoredRecord merge(StoredRecord other) {
    if (other.isEmpty() || this == other) {
      return this;
    }
    if (isEmpty()) {
      return other;
    }
    return elements.isEmpty() && other.elements.isEmpty()
        ? mergeOwn(other)
        : mergeOwn(other).withElements(Element.merge(elements, other.elements));
  }

  private StoredRecord mergeOwn(StoredRecord other) {
    // Most writes replace all that a replica has.
    if (other.siblings.size() == 1 && other.version.covers(version) && !version.covers(other.siblings.get(0).dot())) {
      return other.withElements(List.of());
    }
    var merged = new ArrayList<Sibling>(siblings.size() + other.siblings.size());
    int i = 0;
    int j = 0;
    while (i < siblings.size() || j < other.siblings.size()) {
      int order = compareAt(i, other, j);
      if (order == 0) {
        merged.add(sameWrite(siblings.get(i++), other.siblings.get(j++)));
      } else if (order < 0) {
        addUncovered(siblings.get(i++), other.version, merged);
      } else {
        addUncovered(other.siblings.get(j++), version, merged);
      }
    }
    return new StoredRecord(version.merge(other.version), merged);
  }

  /**
   * The record after a write that has seen {@code context}. The write supersedes exactly the siblings that the context
   * covers.
   */
  public StoredRecord update(VersionVector context, Dot dot, Content content) {
    var kept = new ArrayList<Sibling>(siblings.size() + 1);
    for (var sibling : siblings) {
      addUncovered(sibling, context, kept);
    }
    var added = new Sibling(dot, replacing(kept, context, content));
    int place = kept.size();
    while (place > 0 && kept.get(place - 1).dot().compareTo(dot) > 0) {
      place--;
    }
    kept.add(place, added);
    return new StoredRecord(version.merge(context).with(dot), kept);
  }

  /**
   * The record after a write with this causality. The record must have seen the single dots of the causality
   * ({@link Causality#isWithin}).
   */
  public StoredRecord update(Causality causality, Dot dot, Content content) {
    var kept = new ArrayList<Sibling>(siblings.size() + 1);
    for (var sibling : siblings) {
      if (!causality.latestOnly() && !causality.supersedes(sibling.dot(), version)) {
        kept.add(sibling);
      }
    }
    var past = causality.past(version);
    kept.add(new Sibling(dot, replacing(kept, causality.latestOnly() ? past.merge(version) : past, content)));
    return new StoredRecord(version.merge(past).with(dot), kept);
  }

  /** The record after a write that supersedes all siblings, and has seen {@code after} as well. */
  public StoredRecord replacedBy(Content content, VersionVector after, Dot dot) {
    var past = version.merge(after);
    return new StoredRecord(past.with(dot), List.of(new Sibling(dot, replacing(List.of(), past, content))));
  }

  /**
   * The content as a write stores it that supersedes all siblings. The key then keeps what they say of its elements. If
   * the write begins or ends a collection, it deletes all elements that were written before.
   */
  public Content superseding(Content content) {
    return replacing(List.of(), version, content);
  }

  /** The content of a write that replaces the whole key. It deletes all elements that this record knows of. */
  public Content replacement(CollectionState state, long expiresAtMillis, long wallMillis) {
    long expirySetMillis = 0;
    for (var sibling : siblings) {
      expirySetMillis = Math.max(expirySetMillis, sibling.content().collection().expirySetMillis());
    }
    return Content.of(new CollectionState(state.type(), state.deleted().merge(written()), state.strong(),
        expirySetMillis, state.origin())).withExpiry(expiresAtMillis, wallMillis);
  }

  /** The record of an element with a value that readers do not see yet. It replaces earlier ones of its actor. */
  public StoredRecord hiding(Publication publication, Content value) {
    return version.covers(publication.dot())
        ? this
        : update(VersionVector.of(publication.dot()), publication.dot(), publication.hidden(value));
  }

  /**
   * What a reader of an element has seen. A write whose context covered a hidden value would remove it.
   *
   * @param deleted as the key's record says it
   */
  public VersionVector seenVersion(VersionVector deleted) {
    var seen = version;
    for (var sibling : siblings) {
      seen = sibling.content().isHidden(deleted) ? seen.without(sibling.dot().actor()) : seen;
    }
    return seen;
  }

  /**
   * The record of an element after a write, with the values of {@code before} that readers do not see yet. Only the
   * write that shows them decides about them.
   *
   * @param deleted as the key's record says it
   */
  public StoredRecord keepingHidden(StoredRecord before, VersionVector deleted) {
    var kept = new ArrayList<>(siblings);
    for (var sibling : before.siblings) {
      if (sibling.content().isHidden(deleted) && !siblings.contains(sibling)) {
        kept.add(sibling);
      }
    }
    if (kept.size() == siblings.size()) {
      return this;
    }
    kept.sort(Comparator.comparing(Sibling::dot));
    return new StoredRecord(version, kept, elements);
  }

  private Content replacing(List<Sibling> kept, VersionVector past, Content content) {
    if (!content.isCollection() && !knowsMore()) {
      return content;
    }
    var stored = content;
    var counts = Counter.NONE;
    boolean wasCollection = false;
    for (var sibling : siblings) {
      if (!kept.contains(sibling)) {
        stored = stored.join(sibling.content());
        counts = counts.join(sibling.content().counter());
        wasCollection |= sibling.content().isCollection();
      }
    }
    stored = content.isCount() ? stored : stored.deleting(counts);
    return content.isCollection() == wasCollection || siblings.size() == kept.size() ? stored : stored.deleting(past);
  }

  /**
   * What replicas keep of {@link #latestOnly}: all siblings of the greatest rank. A batch inherits a rank, but not the
   * actor that breaks a tie. So two reads could each drop the sibling that the other one keeps.
   */
  public StoredRecord ofLatestRank() {
    var latest = latestOnly();
    if (latest.siblings.size() == siblings.size()) {
      return this;
    }
    long rank = latest.siblings.getFirst().rank();
    return new StoredRecord(version, siblings.stream().filter(it -> it.rank() == rank).toList(), elements);
  }

  /** The record with only its latest sibling. Concurrent collections or counts are one value, so they stay. */
  public StoredRecord latestOnly() {
    return siblings.size() < 2 || hasCollection() || hasCounts()
        ? this
        : new StoredRecord(version, List.of(ranked().getLast()), elements);
  }

  /**
   * The record with a tombstone in place of each expired value, under the same dot. Returns this object if no value has
   * expired.
   */
  public StoredRecord collapseExpired(long wallMillis) {
    return collapseExpired(wallMillis, true);
  }

  /**
   * As {@link #collapseExpired(long)}, but a collection stays. Its tombstone would delete the elements for good, also
   * if another replica has got a later expiry.
   */
  public StoredRecord collapseExpiredStrings(long wallMillis) {
    return collapseExpired(wallMillis, false);
  }

  private StoredRecord collapseExpired(long wallMillis, boolean withCollections) {
    if (siblings.size() == 1 && !siblings.getFirst().content().isExpired(wallMillis)) {
      return this;
    }
    boolean any = false;
    var counted = siblings.size() > 1 && hasCounts() ? counted(wallMillis) : null;
    var collapsed = new ArrayList<Sibling>(siblings.size());
    for (var sibling : siblings) {
      boolean expired = counted != null && !sibling.content().isCollection()
          ? counted.isExpired(sibling)
          : !sibling.content().isTombstone() && (withCollections || !sibling.content().isCollection())
              && hasExpired(sibling.content(), wallMillis);
      any |= expired;
      collapsed.add(expired ? sibling.with(sibling.content().collapsed(version)) : sibling);
    }
    return any ? new StoredRecord(version, collapsed, elements) : this;
  }

  /** The record of an element with a tombstone in place of each value that is hidden since before this time. */
  public StoredRecord withoutForgotten(VersionVector deleted, long hlc) {
    return collapseIf(it -> it.isForgotten(deleted, hlc));
  }

  /** The record of an element with a tombstone in place of each value that was deleted, under the same dot. */
  public StoredRecord collapse(VersionVector deleted) {
    return collapseIf(it -> !it.content().isTombstone() && deleted.covers(it.dot()));
  }

  private StoredRecord collapseIf(Predicate<Sibling> isGone) {
    for (int i = 0; i < siblings.size(); i++) {
      if (isGone.test(siblings.get(i))) {
        var collapsed = new ArrayList<>(siblings);
        collapsed.replaceAll(it -> isGone.test(it) ? it.with(it.content().collapsed(version)) : it);
        return new StoredRecord(version, collapsed, elements);
      }
    }
    return this;
  }

  /** Concurrent collections expire together, at the time that was set last. */
  private boolean hasExpired(Content content, long wallMillis) {
    return content.isCollection() && siblings.size() > 1
        ? visible(wallMillis).filter(it -> it.content().isCollection() && it.content().isExpired(wallMillis))
            .isPresent()
        : content.isExpired(wallMillis);
  }

  /** When the latest value expired; empty if it has not, or is a tombstone. */
  public OptionalLong expiredAt(long wallMillis) {
    var content = latest().map(Sibling::content).orElse(Content.TOMBSTONE);
    return content.isTombstone() || !content.isExpired(wallMillis)
        ? OptionalLong.empty()
        : OptionalLong.of(content.expiresAtMillis());
  }

  /** When the collection that this root shows expired; empty if it shows none that has. */
  public OptionalLong collectionExpiredAt(long wallMillis) {
    var content = shown().map(Sibling::content).orElse(Content.TOMBSTONE);
    return content.isCollection() && !content.isTombstone() && content.isExpired(wallMillis)
        ? OptionalLong.of(content.expiresAtMillis())
        : OptionalLong.empty();
  }

  /** When a value of this element expired that the root has not deleted; empty if none has. */
  public OptionalLong fieldExpiredAt(StoredRecord root, long wallMillis) {
    var deleted = root.deleted(0);
    return siblings.stream()
        .filter(it -> !it.content().isTombstone() && it.content().isExpired(wallMillis) && !deleted.covers(it.dot()))
        .mapToLong(it -> it.content().expiresAtMillis()).min();
  }

  /**
   * Whether a store may drop this element without a tombstone. The root says all that the tombstone would, and is
   * reaped only when no replica has an element left. A record without a value is left to the reaper, on all replicas
   * alike.
   */
  public boolean isDroppedBy(StoredRecord root) {
    return hasValue() && Purge.hasDeleted(root.deletedForGood(), version);
  }

  /** Whether a sibling is no tombstone. It may have expired. */
  public boolean hasValue() {
    for (int i = 0; i < siblings.size(); i++) {
      if (!siblings.get(i).content().isTombstone()) {
        return true;
      }
    }
    return false;
  }

  /** What this replica has seen up to the HLC, and which of these writes nothing has superseded. */
  public Past past(long hlc) {
    return new Past(version.upTo(hlc), siblings.stream().map(Sibling::dot).filter(dot -> dot.hlc() <= hlc).toList());
  }

  /** The record with a shorter version. The caller knows that it has seen every write up to the HLC. */
  public StoredRecord withBaseline(long hlc) {
    var shorter = version.withBaseline(hlc);
    return shorter == version ? this : new StoredRecord(shorter, siblings, elements);
  }

  /** The memory of the values that are present, and of the ids of elements. */
  public long heldBytes() {
    long bytes = 0;
    for (int i = 0; i < siblings.size(); i++) {
      bytes += siblings.get(i).content().payload().heldBytes();
    }
    for (int i = 0; i < elements.size(); i++) {
      bytes += elements.get(i).id().size() + elements.get(i).record().heldBytes();
    }
    return bytes;
  }

  /** Also of the values that an outline lacks. */
  public long valueBytes() {
    long bytes = 0;
    for (int i = 0; i < siblings.size(); i++) {
      bytes += siblings.get(i).content().payload().size();
    }
    for (int i = 0; i < elements.size(); i++) {
      bytes += elements.get(i).record().valueBytes();
    }
    return bytes;
  }

  private int compareAt(int i, StoredRecord other, int j) {
    if (i == siblings.size()) {
      return 1;
    }
    return j == other.siblings.size() ? -1 : siblings.get(i).dot().compareTo(other.siblings.get(j).dot());
  }

  /**
   * Both replicas have the write. The later change of its expiry wins, also against the tombstone of an earlier expiry.
   * Otherwise, if one of them has replaced the expired value with a tombstone, both get the tombstone. If a
   * {@link Purge} has spared the value at one of them, both get its rank.
   */
  private static Sibling sameWrite(Sibling one, Sibling other) {
    if (one.expiryHlc() != other.expiryHlc()) {
      return one.expiryHlc() > other.expiryHlc() ? one : other;
    }
    var mine = other.rank() > one.rank() ? other : one;
    var theirs = other.rank() > one.rank() ? one : other;
    if (mine.content().collection() != CollectionState.NOTHING && theirs.content().isTombstone()
        && mine.content().isTombstone()) {
      return mine.with(mine.content().join(theirs.content()));
    }
    return theirs.content().isTombstone() ? mine.with(theirs.content()) : mine;
  }

  private static void addUncovered(Sibling sibling, VersionVector seen, List<Sibling> into) {
    if (!seen.covers(sibling.dot())) {
      into.add(sibling);
    }
  }
}
