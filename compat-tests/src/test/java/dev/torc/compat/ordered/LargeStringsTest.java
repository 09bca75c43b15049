package dev.torc.compat.ordered;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.OnSharedCluster;
import dev.torc.compat.process.SharedCluster;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A string in segments, read through another node than the one that has changed it. */
@OnSharedCluster
@Tag("system")
class LargeStringsTest {
  private static final String BEFORE = "a".repeat(100_000);
  private static final String VALUE = BEFORE + "xyz" + BEFORE + "end";

  private final Client writer = Client.at(SharedCluster.get().port(0));
  private final Client reader = Client.at(SharedCluster.get().port(1));
  private final String key = Client.freshKey();
  private final String other = Client.freshKey();

  @BeforeEach
  void changeInPlace() {
    writer.pipeline(List.of(List.of("SET", key, BEFORE + "aaa" + BEFORE, "EX", 600),
        List.of("SETRANGE", key, BEFORE.length(), "xyz"), List.of("APPEND", key, "end")));
  }

  @AfterEach
  void deleteKeys() {
    try (writer; reader) {
      writer.call("DEL", key, other);
    }
  }

  @Test
  void plainReadsReturnTheWholeString() {
    assertThat(reader.call("GET", key)).isEqualTo(VALUE);
    assertThat((List<?>) reader.call("MGET", other, key)).last().isEqualTo(VALUE);
    for (var level : List.of("ALL", "QUORUM", "STRONG")) {
      assertThat(reader.call("KV.GET", key, "LEVEL", level).toString()).as(level).contains(VALUE);
    }
  }

  @Test
  void aChangeStaysASiblingOfAWriteThatHasNotSeenIt() {
    var context = ((List<?>) reader.call("KV.GET", key)).get(3);
    writer.call("APPEND", key, "more");
    reader.call("KV.SET", key, "short", "CONTEXT", context);
    var found = (List<?>) reader.call("KV.GET", key);
    assertThat(found.get(5).toString()).contains("short", VALUE + "more");

    reader.call("KV.SET", key, "both", "CONTEXT", found.get(3));
    assertThat((List<?>) ((List<?>) writer.call("KV.GET", key)).get(5)).hasSize(1);
    assertThat(writer.call("GET", key)).isEqualTo("both");
  }

  /** With their zeros, the four would exceed a batch. */
  @Test
  void aTransactionSetsFarBitsOfFourBitmapsAndEachLevelReadsTheirZeros() {
    var days = IntStream.range(0, 4).mapToObj(day -> other + day).toList();
    writer.call("MULTI");
    days.forEach(day -> writer.call("SETBIT", day, 70_000_001, 1));
    days.forEach(day -> writer.call("EXPIRE", day, 60));
    assertThat(writer.call("EXEC")).isEqualTo(List.of(0L, 0L, 0L, 0L, 1L, 1L, 1L, 1L));
    writer.call("BITOP", "OR", other, days.getFirst(), days.getLast());
    assertThat(reader.number("MEMORY", "USAGE", other)).isLessThan(2_000);
    for (var level : List.of("ALL", "ONE")) {
      reader.call("KV.LEVEL", "READ", level);
      assertThat(reader.pipeline(List.of(List.of("BITCOUNT", other), List.of("BITPOS", other, 1),
          List.of("GETBIT", other, 70_000_001), List.of("GETBIT", other, 9)))).containsExactly(1L, 70_000_001L, 1L, 0L);
      assertThat(reader.call("GET", other).equals("\0".repeat(8_750_000) + "@")).as(level).isTrue();
    }
  }

  @Test
  void aPartOfAWholeStringIsNeverStale() {
    for (var letter : List.of("a", "b", "c", "d")) {
      writer.call("SET", other, letter.repeat(100_000));
      for (var level : List.of("ALL", "ALL", "ONE", "ONE")) {
        reader.call("KV.LEVEL", "READ", level);
        assertThat(reader.call("GETRANGE", other, 50_000, 50_001)).isEqualTo(letter + letter);
      }
    }
  }

  @Test
  void itIsAStringWithItsExpiry() {
    assertThat(reader.pipeline(List.of(List.of("TYPE", key), List.of("STRLEN", key),
        List.of("GETRANGE", key, BEFORE.length() - 1, BEFORE.length() + 3))))
        .containsExactly("string", (long) VALUE.length(), "axyza");
    assertThat(reader.number("TTL", key)).isPositive();
  }

  @Test
  void aPlainSetReplacesTheSegmentsButNotThoseOfACopy() {
    writer.call("COPY", key, other);
    writer.call("SET", key, "short");
    assertThat(reader.call("GET", key)).isEqualTo("short");
    assertThat(reader.number("APPEND", key, "er")).isEqualTo(7);
    assertThat(reader.call("GET", other)).isEqualTo(VALUE);
  }
}
