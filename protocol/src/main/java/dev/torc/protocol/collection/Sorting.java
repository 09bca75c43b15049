package dev.torc.protocol.collection;

import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * The options of <a href="https://redis.io/commands/sort">SORT</a>.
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

  /** {@code weight_*} or {@code object_*->name}. The element replaces the star. {@code #} is the element itself. */
  public record Pattern(Bytes text) {
    public boolean isElement() { return text.equals(ELEMENT); }

    public boolean hasStar() {
      return star() >= 0;
    }

    /** The index of the first star; -1 if there is none. */
    public int star() {
      for (int i = 0; i < text.size(); i++) {
        if (text.at(i) == '*') {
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
}
