package dev.torc.cluster.commit.execution;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.storage.AnswerSizes;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.element.Selected;
import dev.torc.cluster.storage.element.Summary;
import dev.torc.cluster.storage.element.Survey;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Element;
import dev.torc.cluster.version.Outlines;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.cluster.version.VersionVector;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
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
  private PlaceIndex<Element> byPlace;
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

  static long bytes(StoreAnswer.Seen seen) {
    return EACH_BYTES + AnswerSizes.of(seen);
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

  void add(Selected selected, StoreAnswer.Seen seen) {
    summary = seen.summary();
    bytes += bytes(seen);
    if (selected instanceof Selected.Ids some) {
      some.ids().forEach(id -> learn(id, seen.record().element(id)));
    } else {
      pages.put(selected, seen);
      seen.record().elements().forEach(element -> learn(element.id(), element.record()));
      seen.survey().listed().forEach(element -> learn(element.id(), element.record()));
    }
  }

  void add(Need.Look look, StoreAnswer.Seen seen) {
    if (look.isOfValues() && look.selected() instanceof Selected.Ids some) {
      bytes += bytes(seen);
      values.put(OWN, seen.record().withElements(List.of()));
      some.ids().forEach(id -> values.put(id, seen.record().element(id)));
    } else {
      add(look.selected(), seen);
    }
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
      live = 0;
      bytes = 0;
    }
  }

  private void learn(Bytes id, StoredRecord record) {
    byPlace = null;
    var before = elements.put(id, record);
    live += (isLive(id, record) ? 1 : 0) - (before != null && isLive(id, before) ? 1 : 0);
  }

  private boolean isLive(Bytes id, StoredRecord record) {
    return id.at(0) == type.ordinal() && new Element(id, record).live(deleted, 0).isPresent();
  }

  boolean isWhole() { return origin == Origin.MERGED ? type == ValueType.STRING : live == summary.count(); }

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
      return pages.computeIfAbsent(range,
          same -> new StoreAnswer.Seen(root, summary, Key.LAST_PLACE, survey(range, liveElements())));
    }
    return cut((Selected.Page) selected);
  }

  private Stream<Element> liveElements() {
    return elements.entrySet().stream().filter(it -> isLive(it.getKey(), it.getValue()))
        .map(it -> new Element(it.getKey(), it.getValue()));
  }

  private StoreAnswer.Seen cut(Selected.Page page) {
    if (byPlace == null) {
      byPlace = new PlaceIndex<>();
      liveElements().forEach(it -> byPlace.set(it.id(), Optional.of(it)));
    }
    var byId = new TreeMap<Bytes, Element>();
    int lastPlace = page.type() == type ? byPlace.page(page.fromPlace(), page.limit(), byId::put) : Key.LAST_PLACE;
    return new StoreAnswer.Seen(root.withElements(List.copyOf(byId.values())), summary, lastPlace, Survey.NONE);
  }

  /** The whole range as one page. */
  private Survey survey(Selected.Range range, Stream<Element> all) {
    var inOrder = new TreeMap<Bytes, Element>();
    all.forEach(element -> order(element).filter(range::includes).ifPresent(order -> inOrder.put(order, element)));
    var found = List.copyOf((range.isReversed() ? inOrder.descendingMap() : inOrder).values());
    int passed = range.limit() == 0 ? found.size() : (int) Math.min(range.skipped(), found.size());
    return new Survey(true, 0, passed, found.subList(passed, found.size()), Optional.empty(), List.of());
  }

  /** Only those fields of a hash have an order that expire. */
  private Optional<Bytes> order(Element element) {
    var content = element.live(deleted, 0).orElseThrow().content();
    if (type != ValueType.HASH) {
      return Optional.of(Element.order(type, element.name(), content.payload()));
    }
    return content.expiresAtMillis() == Content.NEVER
        ? Optional.empty()
        : Optional.of(Element.order(ValueType.SORTED_SET, element.name(), BigEndian.of(content.expiresAtMillis())));
  }

  /** How many pages were read. */
  int pages() {
    return pages.size();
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
