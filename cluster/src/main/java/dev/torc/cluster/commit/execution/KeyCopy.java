package dev.torc.cluster.commit.execution;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.AnswerSizes;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What is known of one state of a key: its record, and the elements and pages that were read. A copy that has all live
 * elements is <em>whole</em>, and answers every question itself. The records may be {@link Outlines}.
 */
final class KeyCopy {
  /** The memory of a key or an element, beside its name and values. */
  static final int EACH_BYTES = 160;

  /** A larger copy does not keep its elements after a batch. */
  private static final int MOST_KEPT_ELEMENTS = 256;

  /** Stands for the key itself among the ids of its elements. No element has it. */
  static final Bytes OWN = Bytes.EMPTY;

  enum Origin {
    /** The own store, which answers at once. */
    LOCAL,
    /** One replica. The fingerprint is checked by the votes. */
    REMOTE,
    /** Reads at a level, for the merged path. They have no summary, and may be of different states. */
    MERGED,
    /** The key is taken for absent until it is fetched. */
    GUESS
  }

  private record Sorted(boolean isByPlace, List<Bytes> orders, List<Element> elements) {
    int before(Bytes order) {
      int found = Collections.binarySearch(orders, order);
      return found < 0 ? -found - 1 : found;
    }
  }

  final Key key;
  final Origin origin;
  final StoredRecord root;
  final ValueType type;
  final VersionVector deleted;
  final long fingerprint;

  private Summary summary;
  private final Map<Bytes, StoredRecord> elements = new LinkedHashMap<>(0);
  private final Map<Selected, StoreAnswer.Seen> pages = new LinkedHashMap<>(0);
  /** Whole records that were fetched because a run has asked for their values, by their ids. */
  private final Map<Bytes, StoredRecord> values = new LinkedHashMap<>(0);

  /** The live elements; null until a page of the whole copy needs them. */
  private CursorIndex<Element> byPlace;
  /** The same in the order of the last range; null until a range of the whole copy needs them. */
  private Sorted sorted;
  /** For each page that continues a fetched range: how many pages of that range were fetched before. */
  private final Map<Selected, Integer> continued = new LinkedHashMap<>(0);
  private Optional<Selected.Range> countOfExpired = Optional.empty();
  private int pagesByPlace;
  private boolean hasLaterPart;
  private long live;
  private long bytes;

  KeyCopy(Key key, Origin origin, StoredRecord record, Summary summary) {
    this.key = key;
    this.origin = origin;
    this.root = record.withElements(List.of());
    this.type = Summary.typeOf(root);
    this.deleted = root.deleted(0);
    this.summary = summary;
    this.fingerprint = summary.fingerprint(key, root);
  }

  /** A page is kept with the bounds of its range. Ids are a part of the answer. */
  static long bytes(Selected selected, StoreAnswer.Seen seen) {
    return EACH_BYTES + AnswerSizes.of(seen) + (selected instanceof Selected.Ids ? 0 : nameBytes(selected));
  }

  /** The ids or the bounds that a read names. A script can compute any number of long ones. */
  static long nameBytes(Selected selected) {
    return switch (selected) {
      case Selected.Ids some -> some.ids().stream().mapToLong(Bytes::size).sum();
      case Selected.Range it -> (long) it.from().orElse(Bytes.EMPTY).size() + it.to().orElse(Bytes.EMPTY).size();
      case Selected.Page page -> 0;
    };
  }

  long bytes() {
    return EACH_BYTES + key.bytes().size() + root.heldBytes() + bytes;
  }

  Summary summary() {
    return summary;
  }

  /** Whether the part is of the same state. */
  boolean fits(StoreAnswer.Seen seen) {
    return origin == Origin.MERGED || seen.summary().fingerprint(key, seen.record()) == fingerprint;
  }

  /** Whether a part of a merged copy is of a later state than its record. */
  boolean hasLaterPart() {
    return hasLaterPart;
  }

  void add(Selected selected, StoreAnswer.Seen seen) {
    hasLaterPart |= origin == Origin.MERGED && !root.version().covers(seen.record().version());
    summary = seen.summary();
    bytes += bytes(selected, seen);
    if (selected instanceof Selected.Ids some) {
      some.ids().forEach(id -> learn(id, seen.record().element(id)));
    } else {
      pages.put(selected, seen);
      if (selected instanceof Selected.Range range && range.countsExpired()) {
        countOfExpired = Optional.of(range);
      }
      if (selected instanceof Selected.Page) {
        pagesByPlace++;
      } else if (origin != Origin.LOCAL) {
        Need.Look.after(selected, seen).ifPresent(next -> continued.put(next, pagesBefore(selected) + 1));
      }
      seen.record().elements().forEach(element -> learn(element.id(), element.record()));
      seen.survey().listed().forEach(element -> learn(element.id(), element.record()));
    }
  }

  void add(Need.Look look, StoreAnswer.Seen seen) {
    if (look.isOfValues() && look.selected() instanceof Selected.Ids some) {
      bytes += bytes(some, seen);
      values.put(OWN, seen.record().withElements(List.of()));
      some.ids().forEach(id -> values.put(id, seen.record().element(id)));
    } else {
      add(look.selected(), seen);
    }
  }

  /** The last count of expired fields that was read. */
  Optional<Selected.Range> countOfExpired() {
    return countOfExpired;
  }

  /** The whole record of the key or an element; empty if it must be fetched. */
  Optional<StoredRecord> whole(Bytes id) {
    return Optional.ofNullable(values.get(id));
  }

  /** The size of the values that were fetched after their outlines. */
  long valueBytes() {
    return values.values().stream().mapToLong(StoredRecord::valueBytes).sum();
  }

  /** The reads of the omitted values that are not fetched yet, up to a size. */
  List<Need.Look> unfetched(int maxBytes) {
    return Stream.concat(Stream.of(Map.entry(OWN, root)), elements.entrySet().stream())
        .filter(it -> !values.containsKey(it.getKey()))
        .map(it -> Need.Look.ofValue(key, it.getKey(), Outlines.omittedBytes(it.getValue())))
        .filter(need -> need.isOfValues() && need.valueBytes() <= maxBytes).toList();
  }

  /** Only a copy of the own store drops its elements and pages. */
  void dropParts() {
    if (origin == Origin.LOCAL) {
      elements.clear();
      pages.clear();
      byPlace = null;
      sorted = null;
      live = 0;
      bytes = 0;
    }
  }

  private void learn(Bytes id, StoredRecord record) {
    byPlace = null;
    sorted = null;
    var before = elements.put(id, record);
    live += (isLive(id, record) ? 1 : 0) - (before != null && isLive(id, before) ? 1 : 0);
  }

  private boolean isLive(Bytes id, StoredRecord record) {
    return id.at(0) == type.ordinal() && new Element(id, record).live(deleted, 0).isPresent();
  }

  boolean isWhole() { return origin == Origin.MERGED ? type == ValueType.STRING : live == summary.count(); }

  /** Whether an element was read. */
  boolean hasElements() {
    return !elements.isEmpty();
  }

  /** Null if the element must be read. */
  StoredRecord element(Bytes id) {
    var known = elements.get(id);
    return known == null && isWhole() ? StoredRecord.EMPTY : known;
  }

  /** Null if the page must be read. */
  StoreAnswer.Seen page(Selected selected) {
    var known = pages.get(selected);
    if (known != null || !isWhole() || selected instanceof Selected.Page page && page.since().isPresent()) {
      return known;
    }
    if (selected instanceof Selected.Range range) {
      return new StoreAnswer.Seen(root, summary, Key.LAST_PLACE, survey(range));
    }
    return cut((Selected.Page) selected);
  }

  private Stream<Element> liveElements() {
    return elements.entrySet().stream().filter(it -> isLive(it.getKey(), it.getValue()))
        .map(it -> new Element(it.getKey(), it.getValue()));
  }

  private StoreAnswer.Seen cut(Selected.Page page) {
    if (byPlace == null) {
      byPlace = new CursorIndex<>();
      liveElements().forEach(it -> byPlace.set(it.id(), Optional.of(it)));
    }
    var byId = new TreeMap<Bytes, Element>();
    int lastPlace = page.type() == type ? byPlace.page(page.fromPlace(), page.limit(), byId::put) : Key.LAST_PLACE;
    return new StoreAnswer.Seen(root.withElements(List.copyOf(byId.values())), summary, lastPlace, Survey.NONE);
  }

  private Survey survey(Selected.Range range) {
    if (sorted == null || sorted.isByPlace != range.isByPlace()) {
      var all = new TreeMap<Bytes, Element>();
      liveElements().forEach(element -> range.order(element.name(), element.live(deleted, 0).orElseThrow().content())
          .ifPresent(order -> all.put(order, element)));
      sorted = new Sorted(range.isByPlace(), List.copyOf(all.keySet()), List.copyOf(all.values()));
    }
    int from = range.from().map(sorted::before).orElse(0);
    int size = Math.max(0, range.to().map(sorted::before).orElse(sorted.orders.size()) - from);
    int taken = range.limit() == 0 ? size : (int) Math.min(range.skipped(), size);
    var listed = new ArrayList<Element>();
    Optional<Bytes> next = Optional.empty();
    while (taken < size && next.isEmpty()) {
      int at = from + (range.isReversed() ? size - 1 - taken : taken);
      if (listed.size() == range.limit()) {
        next = Optional.of(range.isReversed() ? Survey.behind(sorted.orders.get(at)) : sorted.orders.get(at));
      } else {
        if (range.matches(sorted.elements.get(at), deleted)) {
          listed.add(sorted.elements.get(at));
        }
        taken++;
      }
    }
    return new Survey(true, 0, (long) taken - listed.size(), listed, next, List.of());
  }

  /** How many pages of the same listing were fetched. So many more are fetched ahead. */
  int pagesBefore(Selected selected) {
    return selected instanceof Selected.Page ? pagesByPlace : continued.getOrDefault(selected, 0);
  }

  /**
   * The copy after a batch has written to the key.
   *
   * @param keepsElements false if the batch has deleted all earlier elements
   */
  KeyCopy after(StoredRecord writes, Summary now, boolean keepsElements) {
    var next = new KeyCopy(key, origin, writes, now);
    if (keepsElements && elements.size() <= MOST_KEPT_ELEMENTS) {
      elements.forEach(next::learn);
    }
    if (writes.elements().size() <= MOST_KEPT_ELEMENTS) {
      writes.elements().forEach(element -> next.learn(element.id(), element.record()));
    } else {
      next.elements.clear();
      next.live = 0;
    }
    next.elements.entrySet().removeIf(it -> !next.isLive(it.getKey(), it.getValue()));
    next.elements.forEach((id, record) -> next.bytes += EACH_BYTES + id.size() + record.heldBytes());
    return next;
  }
}
