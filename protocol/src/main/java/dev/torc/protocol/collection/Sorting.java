package dev.torc.protocol.collection;

import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The options of <a href="https://redis.io/commands/sort">SORT</a>, and what they make of the elements. The store first
 * reads the {@link #references} of the elements, and then {@link #sort} and {@link #values} use them.
 *
 * @param by the values to sort by; empty for the elements themselves
 * @param offset how many elements to skip
 * @param count how many elements to return; a negative number for all
 * @param gets what to return for each element; empty for the element itself
 * @param isAlphabetic whether to compare bytes, not numbers
 */
public record Sorting(Optional<Pattern> by, long offset, long count, List<Pattern> gets, boolean isDescending,
    boolean isAlphabetic) {
  private static final Bytes ELEMENT = Bytes.of("#");
  private static final Bytes ARROW = Bytes.of("->");

  /** A value in another key: a string, or a field of a hash. */
  public record Reference(Bytes key, Optional<Bytes> field) {}

  /** {@code weight_*} or {@code object_*->name}. The element replaces the star. {@code #} is the element itself. */
  public record Pattern(Bytes text) {
    public boolean isElement() { return text.equals(ELEMENT); }

    public boolean hasStar() {
      return star() >= 0;
    }

    private int star() {
      for (int i = 0; i < text.size(); i++) {
        if (text.at(i) == '*') {
          return i;
        }
      }
      return -1;
    }

    /** Empty if the pattern has no star, so that there is no value. */
    public Optional<Reference> of(Bytes element) {
      int star = star();
      if (star < 0) {
        return Optional.empty();
      }
      int arrow = arrow(star + 1);
      var end = text.slice(star + 1, arrow < 0 ? text.size() : arrow);
      var key = new byte[star + element.size() + end.size()];
      System.arraycopy(text.array(), 0, key, 0, star);
      System.arraycopy(element.array(), 0, key, star, element.size());
      System.arraycopy(end.array(), 0, key, star + element.size(), end.size());
      var field = arrow < 0 ? Optional.<Bytes>empty() : Optional.of(text.slice(arrow + ARROW.size(), text.size()));
      return Optional.of(new Reference(Bytes.of(key), field));
    }

    /** The first arrow with a field behind it; -1 if there is none. */
    private int arrow(int from) {
      for (int i = from; i + ARROW.size() < text.size(); i++) {
        if (text.slice(i, i + ARROW.size()).equals(ARROW)) {
          return i;
        }
      }
      return -1;
    }
  }

  /** False if all elements would be sorted by the same value. Then they keep their order, or DESC reverses it. */
  public boolean isSorted() {
    return by.isEmpty() || by.get().hasStar();
  }

  /** As these options, but always sorted by bytes if they do not sort. Redis stores a plain set in this way. */
  public Sorting reproducible() {
    return isSorted() ? this : new Sorting(Optional.empty(), offset, count, gets, isDescending, true);
  }

  /** Whether the result needs values of other keys. */
  public boolean hasReferences() {
    return by.isPresent() && by.get().hasStar() || gets.stream().anyMatch(Pattern::hasStar);
  }

  /**
   * The elements in their order, and only those within the limit.
   *
   * @param elements of a sorted set: by their scores
   * @param values of the references; empty if there is no such string or field
   * @return empty if a value is not a number
   */
  public Optional<List<Bytes>> sort(List<Bytes> elements, Function<Reference, Optional<Bytes>> values) {
    if (!isSorted()) {
      return Optional.of(limited(isDescending ? elements.reversed() : elements));
    }
    var keyed = new ArrayList<Keyed>(elements.size());
    for (var element : elements) {
      var value = by.isEmpty() ? Optional.of(element) : by.get().of(element).flatMap(values);
      var number = isAlphabetic || value.isEmpty() ? Optional.of(0.0) : number(value.get());
      if (number.isEmpty()) {
        return Optional.empty();
      }
      keyed.add(new Keyed(element, value, number.get()));
    }
    var order = isAlphabetic
        ? Comparator.comparing((Keyed one) -> one.value.orElse(null), Comparator.nullsFirst(Comparator.naturalOrder()))
        : Comparator.comparingDouble(Keyed::number).thenComparing(Keyed::element);
    keyed.sort(isDescending ? order.reversed() : order);
    return Optional.of(limited(keyed.stream().map(Keyed::element).toList()));
  }

  /** An element with the value by which it is sorted. */
  private record Keyed(Bytes element, Optional<Bytes> value, double number) {}

  /** Redis reads the number up to the first zero byte. */
  private static Optional<Double> number(Bytes value) {
    int end = 0;
    while (end < value.size() && value.at(end) != 0) {
      end++;
    }
    var number = Scores.parseBound(end == value.size() ? value : value.slice(0, end));
    return number.isPresent() ? Optional.of(number.getAsDouble() + 0.0) : Optional.empty();
  }

  private List<Bytes> limited(List<Bytes> elements) {
    int from = (int) Math.min(Math.max(0, offset), elements.size());
    int to = count < 0 ? elements.size() : (int) Math.min(from + Math.min(count, elements.size()), elements.size());
    return elements.subList(from, to);
  }

  /** What to return for the sorted elements: one value for each GET, empty if it does not exist. */
  public List<Optional<Bytes>> values(List<Bytes> sorted, Function<Reference, Optional<Bytes>> values) {
    var result = new ArrayList<Optional<Bytes>>(sorted.size() * Math.max(1, gets.size()));
    for (var element : sorted) {
      if (gets.isEmpty()) {
        result.add(Optional.of(element));
      }
      for (var get : gets) {
        result.add(get.isElement() ? Optional.of(element) : get.of(element).flatMap(values));
      }
    }
    return result;
  }
}
