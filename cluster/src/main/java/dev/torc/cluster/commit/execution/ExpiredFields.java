package dev.torc.cluster.commit.execution;

import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.Root;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The fields of a hash that have expired at one time, and that no batch has removed: those of the copy, and those that
 * were written. A few are listed. The store counts any more, and does not send them.
 */
final class ExpiredFields {
  private static final int FIRST_PAGE = 16;
  /** The names of one listing. */
  private static final long MAX_NAME_BYTES = 8 << 20;

  final long atMillis;
  private final KeyCopy copy;
  private final KeyState.Layer layer;
  private final boolean hasCopied;
  private final Function<Selected, StoreAnswer.Seen> parts;
  private long count;

  /** @param parts reads a part of the copy, or ends the run */
  ExpiredFields(KeyState state, long atMillis, Function<Selected, StoreAnswer.Seen> parts) {
    this.atMillis = atMillis;
    this.copy = state.copy;
    this.layer = state.layer();
    this.hasCopied = !state.isCleared() && copy.summary().nextExpiryMillis() <= atMillis;
    this.parts = parts;
    count = countCopied();
    layer.changes.values().forEach(change -> count += shift(change));
  }

  int count() {
    return Math.clamp(count, 0, Integer.MAX_VALUE);
  }

  /** An element has another change. Null stands for none. */
  void set(KeyState.Change before, KeyState.Change change) {
    count += shift(change) - shift(before);
  }

  private int shift(KeyState.Change change) {
    return change == null
        ? 0
        : (change.now().filter(this::hasExpired).isPresent() ? 1 : 0) - (hasExpired(change.before()) ? 1 : 0);
  }

  /** As {@link dev.torc.commands.keyspace.Keyspace#expired}. */
  List<Bytes> names(int maxCount) {
    var names = new ArrayList<Bytes>();
    long[] bytes = {0};
    Predicate<Bytes> takes = name -> {
      bytes[0] += name.size();
      return (names.isEmpty() || bytes[0] <= MAX_NAME_BYTES) && names.add(name) && names.size() < maxCount;
    };
    if (layer.changes.values().stream().flatMap(change -> change.now().stream()).filter(this::hasExpired)
        .map(KeyElement::name).allMatch(takes)) {
      pass(Optional.empty(), field -> layer.changes.containsKey(field.id()) || takes.test(field.name()));
    }
    return names;
  }

  /**
   * Each run has another time. So a run that follows a fetch takes the count of the run before, and lists the fields
   * that have expired since.
   */
  private long countCopied() {
    long[] counted = {0};
    if (pass(Optional.empty(), field -> ++counted[0] < FIRST_PAGE)) {
      return counted[0];
    }
    var present = Selected.Range.countOfExpired(atMillis);
    var range = copy.countOfExpired().filter(it -> it.to().orElseThrow().compareTo(present.to().orElseThrow()) <= 0)
        .orElse(present);
    counted[0] = 0;
    for (Optional<Selected> next = Optional.of(range); next.isPresent();) {
      var seen = parts.apply(next.get());
      counted[0] += seen.survey().count();
      next = Need.Look.after(next.get(), seen);
    }
    if (!range.equals(present)) {
      pass(range.to(), field -> ++counted[0] > 0);
    }
    return counted[0];
  }

  /** Offers the expired fields of the copy from an order on. False if {@code goesOn} has ended that. */
  private boolean pass(Optional<Bytes> from, Predicate<Element> goesOn) {
    var first = new Selected.Range(ValueType.HASH, from, Optional.empty(), false, 0, FIRST_PAGE, List.of());
    for (Optional<Selected> next = Optional.of(first); hasCopied && next.isPresent();) {
      var seen = parts.apply(next.get());
      for (var field : seen.survey().listed()) {
        if (!hasExpired(field.record())) {
          return true;
        }
        if (!goesOn.test(field)) {
          return false;
        }
      }
      next = Need.Look.after(next.get(), seen);
    }
    return true;
  }

  private boolean hasExpired(StoredRecord field) {
    return Summary.expiry(field, copy.deleted) <= atMillis;
  }

  private boolean hasExpired(KeyElement field) {
    return field.expiresAtMillis() != Root.NEVER && field.expiresAtMillis() <= atMillis;
  }
}
