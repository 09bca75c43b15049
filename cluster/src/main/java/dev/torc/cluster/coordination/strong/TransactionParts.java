package dev.torc.cluster.coordination.strong;

import dev.torc.cluster.change.KeyLock;
import dev.torc.cluster.change.LockResult;
import dev.torc.cluster.change.Register;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.ProgramInput;
import dev.torc.cluster.message.ProgramResult;
import dev.torc.cluster.ring.Key;
import dev.torc.cluster.storage.Selected;
import dev.torc.cluster.version.Dot;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The keys that one attempt of a transaction locks, and the parts of collections that it reads. */
final class TransactionParts {
  /** A key, and what the attempt knows of it. */
  static final class Part {
    final Register register;
    /** Null before it is locked. */
    LockResult.Locked locked;
    /** Whether this attempt has locked the key, or may have. */
    boolean isTaken;
    /** The lock of another transaction; null if there is none. */
    KeyLock blocker;

    private Part(Register register) {
      this.register = register;
    }

    Optional<Dot> lock() {
      return locked == null ? Optional.empty() : locked.lock();
    }

    Key key() {
      return register.key();
    }

    boolean isElement() { return key().isElement(); }
  }

  /** What a program has needed of a collection. */
  private static final class Reading {
    final ProgramInput.Part part;
    Optional<Outcome.Found> found = Optional.empty();

    Reading(ProgramInput.Part part) {
      this.part = part;
    }

    boolean isOfAll() { return part.selected() instanceof Selected.Range range && range.isWhole(); }
  }

  /** The values of all locked elements are in memory at once. */
  static final long MOST_ELEMENT_BYTES = 32 << 20;
  /** So many elements are locked before anything is known of their sizes. */
  private static final int FIRST_ELEMENTS = 16;
  private static final long ROUND_BYTES = 4 << 20;

  private final List<Part> parts = new ArrayList<>();
  private final TreeMap<Key, Part> byKey = new TreeMap<>();
  private final List<Reading> readings = new ArrayList<>();

  /** @param registers the first one is the primary */
  TransactionParts(List<Register> registers) {
    registers.forEach(this::add);
  }

  /** The same keys and readings for another attempt. */
  TransactionParts anew() {
    var anew = new TransactionParts(parts.stream().map(part -> part.register).toList());
    readings.forEach(reading -> anew.readings.add(new Reading(reading.part)));
    return anew;
  }

  int size() {
    return parts.size();
  }

  Part get(int place) {
    return parts.get(place);
  }

  Part primary() {
    return parts.getFirst();
  }

  List<Integer> placesOf(Predicate<Part> which) {
    return IntStream.range(0, parts.size()).filter(place -> which.test(parts.get(place))).boxed().toList();
  }

  /**
   * The places to lock next: the primary, then all other keys. Elements follow in rounds of a few MB, by the size of
   * the largest one so far.
   */
  List<Integer> nextToLock() {
    if (primary().locked == null) {
      return List.of(0);
    }
    var sizes = elementSizes();
    long count = sizes.getCount() == 0 ? FIRST_ELEMENTS : Math.max(1, ROUND_BYTES / Math.max(1, sizes.getMax()));
    return Stream.concat(placesOf(part -> part.locked == null && !part.isElement()).stream(),
        placesOf(part -> part.locked == null && part.isElement()).stream().limit(count))
        .sorted().toList();
  }

  boolean areElementsTooLarge() {
    return elementSizes().getSum() > MOST_ELEMENT_BYTES;
  }

  private LongSummaryStatistics elementSizes() {
    return parts.stream().filter(part -> part.locked != null && part.isElement())
        .mapToLong(part -> part.locked.held().valueBytes()).summaryStatistics();
  }

  /** Those at which earlier attempts have left something. */
  List<Part> earlier() {
    return parts.stream().filter(part -> !part.locked.earlier().isEmpty()).toList();
  }

  boolean any(Predicate<Part> which) {
    return parts.stream().anyMatch(which);
  }

  private void add(Register register) {
    if (!byKey.containsKey(register.key())) {
      var part = new Part(register);
      byKey.put(register.key(), part);
      parts.add(part);
    }
  }

  /** Adds the keys of another transaction. False if there would be too many, or if one is known with another N. */
  boolean join(List<Register> registers, int most) {
    var missing = registers.stream().filter(it -> !byKey.containsKey(it.key())).toList();
    if (parts.size() + missing.size() > most
        || registers.stream().anyMatch(it -> !missing.contains(it) && !byKey.get(it.key()).register.equals(it))) {
      return false;
    }
    missing.forEach(this::add);
    return true;
  }

  /**
   * A single strong operation may have changed an element until it is locked. So the number and the sum of the elements
   * of its collection are read again after that.
   */
  void add(ProgramResult.Lacks lacks) {
    var collections = new TreeSet<>(lacks.elements().stream().map(Key::collection).toList());
    readings.stream().filter(it -> it.isOfAll() && collections.contains(it.part.key()))
        .forEach(it -> it.found = Optional.empty());
    lacks.keys().forEach(this::add);
    lacks.elements().forEach(key -> add(new Register(key, replicas(key))));
    lacks.parts().forEach(part -> readings.add(new Reading(part)));
  }

  /** N of the collection that the key names, or to which it belongs. */
  int replicas(Key key) {
    return byKey.get(key.isElement() ? key.collection() : key).register.replicas();
  }

  List<Integer> unread() {
    return IntStream.range(0, readings.size()).filter(place -> readings.get(place).found.isEmpty()).boxed().toList();
  }

  ProgramInput.Part reading(int place) {
    return readings.get(place).part;
  }

  void onRead(int place, Outcome.Found found) {
    readings.get(place).found = Optional.of(found);
  }

  List<Key> keys() {
    return parts.stream().map(part -> part.register.key()).toList();
  }

  List<LockResult.Locked> locked() {
    return parts.stream().map(part -> part.locked).toList();
  }

  /** All that is locked and read. */
  ProgramInput input() {
    return new ProgramInput(keys(), parts.stream().map(part -> part.locked.held()).toList(),
        readings.stream().map(it -> new ProgramInput.Read(it.part, it.found.orElseThrow())).toList());
  }
}
