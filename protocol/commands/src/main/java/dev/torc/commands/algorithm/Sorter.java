package dev.torc.commands.algorithm;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.Scores;
import dev.torc.protocol.collection.Sorting;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/** What the options of SORT make of the elements. */
public record Sorter(Sorting options) {
  private static final Bytes ARROW = Bytes.of("->");

  /** A value in another key: a string, or a field of a hash. */
  public record Reference(Bytes key, Optional<Bytes> field) {}

  /**
   * The elements in their order, and only those within the limit.
   *
   * @param elements of a sorted set: by their scores
   * @param values of the references; empty if there is no such string or field
   * @return empty if a value is not a number
   */
  public Optional<List<Bytes>> sort(List<Bytes> elements, Function<Reference, Optional<Bytes>> values) {
    if (!options.isSorted()) {
      return Optional.of(page(elements.size(), elements::subList));
    }
    var by = options.by();
    var keyed = new ArrayList<Keyed>(elements.size());
    for (var element : elements) {
      var value = by.isEmpty() ? Optional.of(element) : reference(by.get(), element).flatMap(values);
      var number = options.isAlphabetic() || value.isEmpty() ? Optional.of(0.0) : number(value.get());
      if (number.isEmpty()) {
        return Optional.empty();
      }
      keyed.add(new Keyed(element, value, number.get()));
    }
    var order = options.isAlphabetic()
        ? Comparator.comparing((Keyed one) -> one.value.orElse(null), Comparator.nullsFirst(Comparator.naturalOrder()))
        : Comparator.comparingDouble(Keyed::number).thenComparing(Keyed::element);
    keyed.sort(options.isDescending() ? order.reversed() : order);
    return Optional.of(keyed.subList(from(keyed.size()), to(keyed.size())).stream().map(Keyed::element).toList());
  }

  /** An element with the value by which it is sorted. */
  private record Keyed(Bytes element, Optional<Bytes> value, double number) {}

  private static Optional<Double> number(Bytes value) {
    var number = Scores.parseBound(value);
    return number.isPresent() && value.size() > 0 ? Optional.of(number.getAsDouble() + 0.0) : Optional.empty();
  }

  /**
   * The elements within the limit, without sorting.
   *
   * @param range reads the elements from one rank to before another
   */
  public List<Bytes> page(int size, BiFunction<Integer, Integer, List<Bytes>> range) {
    return options.isDescending()
        ? range.apply(size - to(size), size - from(size)).reversed()
        : range.apply(from(size), to(size));
  }

  private int from(int size) {
    return Math.clamp(options.offset(), 0, size);
  }

  private int to(int size) {
    return options.count() < 0 ? size : from(size) + (int) Math.min(options.count(), size - from(size));
  }

  /** What to return for the sorted elements: one value for each GET, empty if it does not exist. */
  public List<Optional<Bytes>> values(List<Bytes> sorted, Function<Reference, Optional<Bytes>> values) {
    var result = new ArrayList<Optional<Bytes>>(sorted.size() * Math.max(1, options.gets().size()));
    for (var element : sorted) {
      if (options.gets().isEmpty()) {
        result.add(Optional.of(element));
      }
      for (var get : options.gets()) {
        result.add(get.isElement() ? Optional.of(element) : reference(get, element).flatMap(values));
      }
    }
    return result;
  }

  /** Empty if the pattern has no star, so that there is no value. */
  static Optional<Reference> reference(Sorting.Pattern pattern, Bytes element) {
    var text = pattern.text();
    int star = pattern.star();
    if (star < 0) {
      return Optional.empty();
    }
    int arrow = arrow(text, star + 1);
    var end = text.slice(star + 1, arrow < 0 ? text.size() : arrow);
    var key = new byte[star + element.size() + end.size()];
    System.arraycopy(text.array(), 0, key, 0, star);
    System.arraycopy(element.array(), 0, key, star, element.size());
    System.arraycopy(end.array(), 0, key, star + element.size(), end.size());
    var field = arrow < 0 ? Optional.<Bytes>empty() : Optional.of(text.slice(arrow + ARROW.size(), text.size()));
    return Optional.of(new Reference(Bytes.of(key), field));
  }

  /** The first arrow with a field behind it; -1 if there is none. */
  private static int arrow(Bytes text, int from) {
    for (int i = from; i + ARROW.size() < text.size(); i++) {
      if (text.slice(i, i + ARROW.size()).equals(ARROW)) {
        return i;
      }
    }
    return -1;
  }
}
