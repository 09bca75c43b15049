package dev.torc.commands.algorithm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.commands.algorithm.Sorter.Reference;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.Sorting;
import dev.torc.protocol.collection.Sorting.Pattern;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SortingTest {
  /** Strings, and fields as {@code key->field}. */
  private static final Map<String, String> VALUES = new TreeMap<>(Map.of("w1", "30", "w2", "20", "w3", "10", "o1->f",
      "x", "o3->f", "z"));

  private static Optional<Bytes> value(Reference reference) {
    var name = reference.key().text() + reference.field().map(field -> "->" + field.text()).orElse("");
    return Optional.ofNullable(VALUES.get(name)).map(Bytes::of);
  }

  private static Optional<Pattern> pattern(String text) {
    return text.isEmpty() ? Optional.empty() : Optional.of(new Pattern(Bytes.of(text)));
  }

  private static List<Bytes> words(String text) {
    return Arrays.stream(text.split(" ")).filter(word -> !word.isEmpty()).map(Bytes::of).toList();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"10 9 1.5|''|false|false|1.5 9 10", "10 9 1.5|''|true|false|10 9 1.5",
      "10 9 1.5|''|false|true|1.5 10 9", "1 2 3 4|w*|false|false|4 3 2 1", "1 2 3 4|w*|false|true|4 3 2 1",
      "3 1 2|nosort|false|false|3 1 2", "3 1 2|nosort|true|false|2 1 3", "b a|none*|false|false|a b"})
  void elementsAreSortedByNumbersOrBytes(String elements, String by, boolean descending, boolean alpha, String sorted) {
    var sorting = new Sorting(pattern(by), 0, -1, List.of(), descending, alpha);
    assertThat(new Sorter(sorting).sort(words(elements), SortingTest::value)).contains(words(sorted));
  }

  @Test
  void aTextIsNoNumber() {
    var sorting = new Sorting(Optional.empty(), 0, -1, List.of(), false, false);
    assertThat(new Sorter(sorting).sort(words("1 x"), SortingTest::value)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0,2,1 2", "1,-1,2 3", "-5,1,1", "3,1,''", "9223372036854775807,9223372036854775807,''", "0,0,''",
      "1,9223372036854775807,2 3"})
  void aLimitIsCutToTheElements(long offset, long count, String sorted) {
    var sorting = new Sorting(Optional.empty(), offset, count, List.of(), false, false);
    assertThat(new Sorter(sorting).sort(words("3 1 2"), SortingTest::value)).contains(words(sorted));
  }

  @Test
  void eachGetReturnsAValueOfEachElement() {
    var gets = List.of(new Pattern(Bytes.of("#")), new Pattern(Bytes.of("o*->f")), new Pattern(Bytes.of("plain")));
    var sorting = new Sorting(pattern("w*"), 0, -1, gets, false, false);
    assertThat(new Sorter(sorting).values(words("1 2"), SortingTest::value)).containsExactly(Optional.of(Bytes.of("1")),
        Optional.of(Bytes.of("x")), Optional.empty(), Optional.of(Bytes.of("2")), Optional.empty(), Optional.empty());
  }

  @ParameterizedTest
  @CsvSource({"a*b,a1b,", "a->*,a->1,", "a*->,a1->,", "a*->f,a1,f", "a*b->f->g,a1b,f->g"})
  void anArrowBehindTheStarNamesAField(String pattern, String key, String field) {
    assertThat(Sorter.reference(new Pattern(Bytes.of(pattern)), Bytes.of("1")))
        .contains(new Reference(Bytes.of(key), Optional.ofNullable(field).map(Bytes::of)));
  }
}
