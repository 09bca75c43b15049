package dev.torc.cluster.path;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.SegmentedValues;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.path.request.KeyRequests;
import dev.torc.commands.algorithm.SparseBytes;
import dev.torc.commands.algorithm.StringSegments;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Plain reads whose outcomes have the bytes of a string also if it is stored in segments.
 *
 * <p>
 * An ordered read finds all segments in one state, and needs a majority. A read of pages needs only the level of the
 * request. The checksum then shows whether the pages are of one state.
 */
record WholeStrings(KeyRequests requests) {
  private static final int PAGE = 4_096;
  private static final Outcome TORN = new Outcome.Refused(Outcome.Reason.CONTENTION,
      "the replicas that have answered have no complete state of the string");

  private enum Attempt {
    ORDERED,
    PAGES
  }

  /** @param withSiblings whether the client gets all siblings, and not only the latest */
  void read(Request.Read read, boolean withSiblings, ConnectionTerms by, Consumer<Outcome> then) {
    requests.ask(read, by, outcome -> {
      if (lacksBytes(outcome, withSiblings)) {
        new Reading(read, (Outcome.Found) outcome, withSiblings, by, then).next();
      } else {
        then.accept(outcome);
      }
    });
  }

  /** As {@link KeyRequests#gather}. One string in segments is read at a time. */
  void gather(List<Request.Read> reads, boolean withSiblings, ConnectionTerms by, Consumer<Outcome[]> then) {
    requests.gather(reads, by, outcomes -> complete(reads, outcomes, 0, withSiblings, by, then));
  }

  private void complete(List<Request.Read> reads, Outcome[] outcomes, int from, boolean withSiblings,
      ConnectionTerms by,
      Consumer<Outcome[]> then) {
    for (int i = from; i < outcomes.length; i++) {
      if (lacksBytes(outcomes[i], withSiblings)) {
        int place = i;
        new Reading(reads.get(place), (Outcome.Found) outcomes[place], withSiblings, by, whole -> {
          outcomes[place] = whole;
          if (whole instanceof Outcome.Found found) {
            by.memory().charge(found.record().valueBytes());
            complete(reads, outcomes, place + 1, withSiblings, by, then);
          } else {
            // The others would wait as long.
            Arrays.setAll(outcomes, other -> lacksBytes(outcomes[other], withSiblings) ? whole : outcomes[other]);
            then.accept(outcomes);
          }
        }).next();
        return;
      }
    }
    then.accept(outcomes);
  }

  private boolean lacksBytes(Outcome outcome, boolean withSiblings) {
    if (!(outcome instanceof Outcome.Found found) || !SegmentedValues.areIn(found.record(), 0)) {
      return false;
    }
    long nowMillis = requests.loop().wallMillis();
    return withSiblings
        ? SegmentedValues.areIn(found.record(), nowMillis)
        : SegmentedValues.areShown(found.record(), nowMillis);
  }

  /** The attempts to read one string. Each result must be as new as the first read. */
  private final class Reading {
    private final Request.Read read;
    private final Outcome.Found first;
    private final boolean withSiblings;
    private final ConnectionTerms by;
    private final Consumer<Outcome> then;
    private final Deque<Attempt> attempts;
    private Outcome failure = TORN;

    private Reading(Request.Read read, Outcome.Found first, boolean withSiblings, ConnectionTerms by,
        Consumer<Outcome> then) {
      this.read = read;
      this.first = first;
      this.withSiblings = withSiblings;
      this.by = by;
      this.then = then;
      var level = read.level();
      int replicas = requests.replicas(read.terms());
      boolean needsMajority = !level.isLocal() && 2 * level.required(replicas) > replicas;
      this.attempts = new ArrayDeque<>(needsMajority
          ? List.of(Attempt.ORDERED, Attempt.PAGES, Attempt.ORDERED)
          : List.of(Attempt.PAGES, Attempt.ORDERED, Attempt.PAGES));
    }

    private void next() {
      var attempt = attempts.poll();
      if (attempt == null) {
        then.accept(failure);
      } else if (attempt == Attempt.ORDERED) {
        requests.ask(requests.read(read.key(), read.terms().at(Level.STRONG), Selected.NONE, by), by, this::onOrdered);
      } else {
        readPage(0, null, new LinkedHashMap<>());
      }
    }

    private void onOrdered(Outcome outcome) {
      if (outcome instanceof Outcome.Found found) {
        onRecord(found.record());
      } else if (read.level().countsHints() || attempts.size() < 2) {
        next();
      } else {
        then.accept(outcome);
      }
    }

    /** @param begun the record on the first page; null before it */
    private void readPage(int fromPlace, StoredRecord begun, Map<Bytes, Bytes> elements) {
      var terms = read.level() == Level.STRONG ? read.terms().at(Level.QUORUM) : read.terms();
      requests.ask(requests.read(read.key(), terms, new Selected.Page(ValueType.SEGMENTS, fromPlace, PAGE), by), by,
          outcome -> {
            if (outcome instanceof Outcome.Found found) {
              onPage(found, begun == null ? found.record().withElements(List.of()) : begun, elements);
            } else {
              failure = outcome;
              next();
            }
          });
    }

    private void onPage(Outcome.Found page, StoredRecord begun, Map<Bytes, Bytes> elements) {
      var record = page.record();
      var deleted = record.deleted(0);
      by.memory().charge(record.valueBytes());
      for (var element : record.elements()) {
        element.live(deleted, 0).ifPresent(it -> elements.put(element.name(), it.content().value()));
      }
      if (!record.version().equals(begun.version())) {
        next();
        return;
      }
      if (page.lastPlace() < Key.LAST_PLACE) {
        readPage(page.lastPlace() + 1, begun, elements);
        return;
      }
      var parts = StringSegments.join(elements);
      parts.ifPresent(it -> by.memory().charge(it.gapBytes()));
      var whole = parts.map(SparseBytes::whole);
      boolean isDeleted = SegmentedValues.areDeleted(record);
      onRecord(
          whole.isPresent() || isDeleted ? SegmentedValues.joined(record, whole.filter(it -> !isDeleted)) : record);
    }

    private void onRecord(StoredRecord record) {
      var found = new Outcome.Found(record.withElements(List.of()), first.replicas(), first.staleMillis());
      if (lacksBytes(found, withSiblings) || !record.version().covers(first.record().version())) {
        next();
      } else {
        then.accept(found);
      }
    }
  }
}
