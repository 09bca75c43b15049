package dev.torc.cluster.commit.execution;

import dev.torc.cluster.data.batch.Work;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.ElementWrite;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The elements of a collection that were written or removed while it was copied. No index has them, so a replica walks
 * over all elements. That is much faster than the copy, and other writes of the key wait meanwhile.
 */
final class CopyDifference {
  private static final int PAGE = 2_000;
  private static final int MOST_ELEMENTS = 100_000;
  private static final long MOST_BYTES = 32 << 20;

  private final Work.Publish.Copy copy;
  private final List<ElementWrite> changed = new ArrayList<>();
  private long bytes;
  private long live;

  private CopyDifference(Work.Publish.Copy copy) {
    this.copy = copy;
  }

  /** Sorted by id. Empty if the source was replaced, or if a batch cannot carry the difference. */
  static Optional<List<ElementWrite>> of(KeyState source, ValueType type, Work.Publish.Copy copy,
      BatchKeyspace keyspace) {
    if (source.isCleared() || source.type() != type || !source.record().deleted(0).equals(copy.deleted())) {
      return Optional.empty();
    }
    return new CopyDifference(copy).find(source, keyspace);
  }

  private Optional<List<ElementWrite>> find(KeyState source, BatchKeyspace keyspace) {
    var ofRound = source.layer().changes;
    ofRound.forEach((id, change) -> add(new Element(id, change.record()), source));
    Optional<Selected> page = Optional.of(new Selected.Page(source.type(), 0, PAGE, Optional.of(copy.written())));
    while (page.isPresent() && fits()) {
      var seen = keyspace.part(source, page.get());
      seen.record().elements().stream().filter(it -> !ofRound.containsKey(it.id())).forEach(it -> add(it, source));
      page = Need.Look.after(page.get(), seen);
    }
    changed.sort(Comparator.comparing(ElementWrite::id));
    long unchanged = source.summary().count() - live;
    // Other numbers show an element that has come or gone without a later dot, such as a tombstone that was reaped.
    boolean addsUp = unchanged <= copy.staged() && copy.staged() <= unchanged + changed.size();
    return fits() && addsUp ? Optional.of(changed) : Optional.empty();
  }

  private void add(Element element, KeyState source) {
    var value = element.live(copy.deleted(), 0);
    bytes += element.id().size() + value.map(it -> it.content().payload().size()).orElse(0);
    if (fits()) {
      changed.add(new ElementWrite(element.id(),
          value.map(it -> Content.of(source.payload(element.id(), it).bytes(), it.content().expiresAtMillis()))
              .orElse(Content.TOMBSTONE)));
      live += value.isPresent() ? 1 : 0;
    }
  }

  private boolean fits() {
    return changed.size() <= MOST_ELEMENTS && bytes <= MOST_BYTES;
  }
}
