package dev.torc.compat.ordered;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.OnSharedCluster;
import dev.torc.compat.process.SharedCluster;
import java.util.List;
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
