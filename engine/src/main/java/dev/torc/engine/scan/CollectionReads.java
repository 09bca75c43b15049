package dev.torc.engine.scan;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.AnswerSizes;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreAnswer.Cause;
import dev.torc.cluster.data.storage.StoreAnswer.Failed;
import dev.torc.cluster.data.storage.StoreAnswer.Seen;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.Purge;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.rocksdb.RocksDBException;

/** Answers the steps that read a key with its summary, or with a page or a range of its elements. */
final class CollectionReads {
  /** How many elements are counted for one answer, if it needs their number. */
  private static final int LOOKS = 5_000;
  /** The same if the answer is a list. */
  private static final int LOOKS_BESIDE_LIST = 200;
  private static final StoreAnswer COUNTING = new Failed(Cause.COUNTING, "the elements of the key are being counted");

  private final CollectionCounts counts;
  private final RecordCache cache;
  private final RecordReader reader;
  private final long maxBytes;

  /**
   * @param tables null if only the caches may be used
   * @param aboveBytes the step's threshold for outlines
   * @param maxBytes of the elements that one step names
   */
  CollectionReads(CollectionCounts counts, RecordCache cache, Tables tables, int aboveBytes, long maxBytes) {
    this.counts = counts;
    this.cache = cache;
    this.reader = new RecordReader(cache, tables, aboveBytes);
    this.maxBytes = maxBytes;
  }

  StoreAnswer look(StoreStep.Look look) throws RocksDBException {
    var key = look.key();
    var root = reader.record(key);
    var type = Summary.typeOf(root);
    var own = type == ValueType.STRING ? null : counts.of(key, type, root.deleted(0), LOOKS, reader);
    if (own != null && !own.isComplete()) {
      return COUNTING;
    }
    return switch (look.selected()) {
      case Selected.Ids ids -> seen(key, root, own, ids.ids(), Survey.NONE);
      case Selected.Page page ->
        page(root, own, page, type == page.type() ? own : counts.of(key, page.type(), root.deleted(0), LOOKS, reader));
      case Selected.Range range -> range(root, own, range,
          type == range.type() ? own : counts.of(key, range.type(), root.deleted(0), LOOKS, reader));
    };
  }

  StoreAnswer sums(StoreStep.SumElements step) throws RocksDBException {
    var count = counts.of(step.key(), step.type(), reader.record(step.key()).deleted(0), LOOKS, reader);
    if (!count.isComplete()) {
      return COUNTING;
    }
    counts.list(count, reader);
    var sums = new ElementPage(step.key(), step.page(), reader).sum(step, count, counts.hasIndex(step.type()));
    counts.onRead(count);
    return sums;
  }

  /** @param own the count of the type that the root shows; null if it shows no collection */
  private StoreAnswer seen(Key key, StoredRecord root, CollectionCount own, List<Bytes> ids, Survey survey)
      throws RocksDBException {
    var elements = elements(key, ids);
    return elements.size() < ids.size()
        ? AnswerSizes.tooLarge(maxBytes)
        : new Seen(root.withElements(elements), own == null ? Summary.NONE : own.summary(), Key.LAST_PLACE, survey);
  }

  private StoreAnswer page(StoredRecord root, CollectionCount own, Selected.Page page, CollectionCount count)
      throws RocksDBException {
    if (!count.isComplete()) {
      return COUNTING;
    }
    counts.list(count, reader);
    var elements = new ElementPage(count.collection(), page, reader);
    int lastPlace = page.since().isPresent()
        ? elements.walk(element -> element.hasChangedSince(page.since().get(), count.deleted()))
        : elements.listLive(count, counts.hasIndex(page.type()));
    counts.onRead(count);
    return new Seen(root.withElements(elements.found()), own == null ? Summary.NONE : own.summary(), lastPlace,
        Survey.NONE);
  }

  private StoreAnswer range(StoredRecord root, CollectionCount own, Selected.Range range, CollectionCount count)
      throws RocksDBException {
    if (!count.isComplete() || !canList(range, count)) {
      return COUNTING;
    }
    var survey = survey(count, range, elements(count.collection(), range.apart()), List.of());
    return survey.isCounted() ? seen(count.collection(), root, own, range.apart(), survey.withSum(0)) : COUNTING;
  }

  /** Fields that format 2 has stored are not indexed by their expiry. */
  private boolean canList(Selected.Range range, CollectionCount count) {
    return range.isWhole() || counts.hasIndex(range.type())
        || (range.isOfExpiries() && count.isComplete() && count.summary().nextExpiryMillis() == Summary.NO_EXPIRY);
  }

  /** The record of the key with a survey of its elements. */
  StoreAnswer range(StoreStep.FetchRange fetch, long steadyMillis) throws RocksDBException {
    var range = fetch.range();
    var root = reader.record(fetch.key());
    var count = counts.of(fetch.key(), range.type(), root.deleted(0), range.needsSum() ? LOOKS : LOOKS_BESIDE_LIST,
        reader);
    var apart = elements(fetch.key(), range.apart());
    if (apart.size() < range.apart().size()) {
      return AnswerSizes.tooLarge(maxBytes);
    }
    if (isSmall(count, count.count())) {
      passAllDeleted();
    }
    var changed = counts.changed(fetch.key(), range.type(), range.apart(), steadyMillis);
    return canList(range, count)
        ? new StoreAnswer.HeldRange(root.withElements(apart), survey(count, range, apart, changed))
        : COUNTING;
  }

  private Survey survey(CollectionCount count, Selected.Range range, List<Element> apart, List<Bytes> changed)
      throws RocksDBException {
    long elements = count.count();
    long sum = count.sum();
    for (var element : apart) {
      sum ^= Survey.hash(count.collection().element(element.id()), element.record(), count.deleted());
      elements -= element.live(count.deleted(), 0).isPresent() ? 1 : 0;
    }
    if (range.isWhole() || !count.isComplete() && range.needsSum()) {
      return new Survey(count.isComplete(), sum, elements, List.of(), Optional.empty(), changed);
    }
    counts.list(count, reader);
    var survey = new OrderScan(count, range, apart, reader).survey(sum, changed);
    counts.onRead(count);
    return survey;
  }

  /** The record of the key with a page of its elements, without those that a deletion of the whole key has removed. */
  StoreAnswer page(StoreStep.FetchPage fetch) throws RocksDBException {
    var root = reader.record(fetch.key());
    var cached = cache.page(fetch, root);
    if (cached != null) {
      return cached;
    }
    var deleted = root.deleted(0);
    var page = new ElementPage(fetch.key(), fetch.page(), reader);
    Predicate<Element> isListed = element -> !Purge.hasDeleted(deleted, element.record().version());
    int lastPlace = page.walk(isListed);
    if (lastPlace < Key.LAST_PLACE && !page.isFull()) {
      var count = counts.of(fetch.key(), fetch.page().type(), deleted, LOOKS_BESIDE_LIST, reader);
      if (isSmall(count, count.records())) {
        passAllDeleted();
        page = new ElementPage(fetch.key(), fetch.page(), reader);
        lastPlace = count.records() == count.count() && count.orders() != null
            ? page.listLive(count, counts.hasIndex(count.type()))
            : page.walk(isListed);
      }
    }
    var found = page.found();
    if (fetch.page().fromPlace() == 0 && lastPlace == Key.LAST_PLACE) {
      cache.putElements(fetch.key(), fetch.page().type(), deleted, found);
    }
    return fetch.answer(root, found, lastPlace);
  }

  /**
   * A merged read sees one moment only within one step, and so does its repair. So deleted entries do not end its page
   * of a small collection. They still count as waste.
   */
  private void passAllDeleted() {
    reader.allowDeleted(Integer.MAX_VALUE);
  }

  private static boolean isSmall(CollectionCount count, long rows) {
    return count.isComplete() && rows <= ElementScan.LOOKS_FOR_PAGE;
  }

  /** The elements with these ids; fewer if they have too many bytes. */
  private List<Element> elements(Key key, List<Bytes> ids) throws RocksDBException {
    if (ids.isEmpty()) {
      return List.of();
    }
    var lacking = counts.lacking(key, ids, reader);
    var elements = new ArrayList<Element>(ids.size());
    long bytes = 0;
    for (int i = 0; i < ids.size() && bytes <= maxBytes; i++) {
      var record = lacking.test(ids.get(i)) ? StoredRecord.EMPTY : reader.record(key.element(ids.get(i)), ids.size());
      bytes += record.heldBytes();
      elements.add(new Element(ids.get(i), record));
    }
    return elements;
  }
}
