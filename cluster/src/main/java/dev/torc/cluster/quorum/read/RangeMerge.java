package dev.torc.cluster.quorum.read;

import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Puts the answer to a range read together: the elements that were merged one by one, and what the replicas say of all
 * others.
 */
public final class RangeMerge {
  public static final Survey NOTHING = counted(0);

  /** An element that exists, and where it is in the collection. */
  private record SortedElement(Bytes order, Element element) {}

  private final Selected.Range range;
  private final Comparator<SortedElement> direction;
  private final VersionVector deleted;
  private final long wallMillis;
  private final List<Bytes> apart;
  /** Those of {@link #apart} that exist in the range, in the order that was asked for. */
  private final List<SortedElement> merged;

  /**
   * @param record the merged one of the key, with the elements that the surveys leave out
   * @param apart the ids of these elements
   */
  public RangeMerge(Selected.Range range, StoredRecord record, List<Bytes> apart, long wallMillis) {
    this.range = range;
    this.apart = apart;
    this.wallMillis = wallMillis;
    this.deleted = record.deleted(wallMillis);
    Comparator<SortedElement> ascending = Comparator.comparing(SortedElement::order);
    this.direction = range.isReversed() ? ascending.reversed() : ascending;
    this.merged = sorted(record.elements());
  }

  static Survey counted(long count) {
    return new Survey(true, 0, count, List.of(), Optional.empty(), List.of());
  }

  /** How many elements of a page exist in the range. */
  static long count(Selected.Range range, StoredRecord page, long wallMillis) {
    return new RangeMerge(range, page, List.of(), wallMillis).merged.size();
  }

  /**
   * What the replicas are asked for. Elements that are apart may belong to the answer, or before it. So the list begins
   * earlier by their number, and is longer by it.
   */
  static Selected.Range asked(Selected.Range range, List<Bytes> apart) {
    return range.page(Math.max(0, range.skipped() - apart.size()),
        range.limit() == 0 ? 0 : (int) Math.min(Integer.MAX_VALUE, (long) range.limit() + apart.size()), apart);
  }

  /**
   * Whether the replicas differ in an element that is not merged yet.
   *
   * @param withChanges whether they may also differ in elements outside their lists that have changed a moment ago
   */
  boolean isOpen(List<Survey> surveys, boolean withChanges) {
    return !differingOnPages(surveys).isEmpty()
        || withChanges && surveys.size() > 1 && surveys.stream().anyMatch(survey -> !survey.changed().isEmpty());
  }

  /** The ids of all elements in which the replicas may differ. */
  TreeSet<Bytes> differing(List<Survey> surveys) {
    var differing = differingOnPages(surveys);
    surveys.forEach(survey -> differing.addAll(survey.changed()));
    return differing;
  }

  private TreeSet<Bytes> differingOnPages(List<Survey> surveys) {
    var holders = new LinkedHashMap<Element, Integer>();
    for (var survey : surveys) {
      before(end(surveys), sorted(survey.listed())).forEach(it -> holders.merge(it.element, 1, Integer::sum));
    }
    var differing = new TreeSet<Bytes>();
    holders.forEach((element, count) -> {
      if (count < surveys.size()) {
        differing.add(element.id());
      }
    });
    return differing;
  }

  /** The list up to where the first replica ends its own. */
  Survey common(List<Survey> surveys) {
    var end = end(surveys);
    return new Survey(false, 0, 0, before(end, sorted(surveys.getFirst().listed())).stream().map(SortedElement::element)
        .toList(), end, List.of());
  }

  private Optional<Bytes> end(List<Survey> surveys) {
    var ends = surveys.stream().flatMap(survey -> survey.next().stream());
    return range.isReversed() ? ends.max(Comparator.naturalOrder()) : ends.min(Comparator.naturalOrder());
  }

  private List<SortedElement> before(Optional<Bytes> end, List<SortedElement> elements) {
    return end.isEmpty()
        ? elements
        : elements.stream().filter(it -> range.isReversed() == it.order.compareTo(end.get()) >= 0).toList();
  }

  /** The answer, given what a replica says of the other elements. */
  public Survey with(Survey others) {
    var known = before(others.next(), merged);
    if (range.limit() == 0) {
      return new Survey(true, 0, others.count() + known.size(), List.of(), others.next(), List.of());
    }
    var listed = new ArrayList<>(sorted(others.listed()));
    long skipped = range.skipped();
    if (skipped > apart.size()) {
      if (listed.isEmpty()) {
        return new Survey(true, 0, others.count() + known.size(), List.of(), others.next(), List.of());
      }
      var first = listed.getFirst();
      var behind = known.stream().filter(it -> direction.compare(it, first) > 0).toList();
      skipped -= others.count() + known.size() - behind.size();
      known = behind;
    }
    listed.addAll(known);
    listed.sort(direction);
    if (skipped >= listed.size()) {
      return new Survey(true, 0, range.skipped() - skipped + listed.size(), List.of(), others.next(), List.of());
    }
    return page(listed.subList((int) skipped, listed.size()), others.next());
  }

  private Survey page(List<SortedElement> found, Optional<Bytes> end) {
    boolean isCut = found.size() > range.limit();
    var listed = isCut ? found.subList(0, range.limit()) : found;
    var next = !isCut
        ? end
        : Optional.of(range.isReversed()
            ? Survey.behind(found.get(range.limit()).order)
            : found.get(range.limit()).order);
    return new Survey(true, 0, range.skipped(), listed.stream().map(SortedElement::element).toList(), next, List.of());
  }

  /** The elements that exist in the range, in the order that was asked for. */
  private List<SortedElement> sorted(List<Element> elements) {
    var sorted = new TreeMap<Bytes, SortedElement>();
    for (var element : elements) {
      // An expired field has a rank, because the replicas count it.
      element.live(deleted, range.isByPlace() ? 0 : wallMillis).ifPresent(value -> {
        var order = range.isByPlace()
            ? Selected.Range.orderByPlace(element.id())
            : Element.order(range.type(), element.name(), value.content().payload());
        if (range.includes(order) && range.matches(element, deleted)) {
          sorted.put(order, new SortedElement(order, element));
        }
      });
    }
    return List.copyOf((range.isReversed() ? sorted.descendingMap() : sorted).values());
  }
}
