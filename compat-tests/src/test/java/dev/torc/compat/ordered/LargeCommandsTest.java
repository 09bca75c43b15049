package dev.torc.compat.ordered;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.OnSharedCluster;
import dev.torc.compat.process.SharedCluster;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Single commands on more elements than such a command writes in one batch. */
@OnSharedCluster
@Tag("system")
class LargeCommandsTest {
  private static final int SIZE = 12_000;
  private static final int PART = 1_000;
  private static final long EXPIRY = 4_102_444_800L;

  private final Client client = Client.at(SharedCluster.get().port(1));
  private final String key = Client.freshKey();
  private final String other = Client.freshKey();

  @BeforeEach
  void fill() {
    for (int first = 0; first < SIZE; first += PART) {
      var members = IntStream.range(first, first + PART).boxed().flatMap(i -> Stream.<Object>of(i, "m" + i));
      client.call(Stream.concat(Stream.of("ZADD", key), members).toArray());
    }
  }

  @AfterEach
  void deleteKeys() {
    try (client) {
      client.call("DEL", key, other);
    }
  }

  @Test
  void aRenameReplacesAnotherTypeAndKeepsTheExpiry() {
    client.call("SET", other, "text");
    client.call("EXPIRE", key, 600);
    assertThat(client.call("RENAMENX", key, other)).isEqualTo(0L);
    assertThat(client.pipeline(List.of(List.of("RENAME", key, other), List.of("ZCARD", other), List.of("ZCARD", key))))
        .containsExactly("OK", (long) SIZE, 0L);
    assertThat(client.number("TTL", other)).isPositive();
    assertThat(client.call("ZRANGE", other, -1, -1)).isEqualTo(List.of("m11999"));
  }

  @Test
  void aStoredResultIsTrimmed() {
    assertThat(client.number("ZUNIONSTORE", other, 1, key)).isEqualTo(SIZE);
    assertThat(client.number("ZREMRANGEBYRANK", other, 1, -2)).isEqualTo(SIZE - 2);
    assertThat(client.call("ZRANGE", other, 0, -1)).isEqualTo(List.of("m0", "m11999"));
    assertThat(client.number("ZREMRANGEBYSCORE", key, 1, "+inf")).isEqualTo(SIZE - 1);
  }

  @Test
  void aReaderSeesAllExpiriesOfOneCommandOrNone() {
    var fields = IntStream.range(0, SIZE).mapToObj(i -> "f" + i).toList();
    client.call(Stream.concat(Stream.of("HSET", other), fields.stream().flatMap(it -> Stream.of(it, it))).toArray());
    var words = Stream.concat(Stream.of("HEXPIREAT", other, EXPIRY, "FIELDS", SIZE), fields.stream()).toArray();

    var expired = CompletableFuture.supplyAsync(() -> client.call(words));
    try (var reader = Client.at(SharedCluster.get().port(2))) {
      while (!expired.isDone()) {
        assertThat(reader.call("HEXPIRETIME", other, "FIELDS", 3, "f0", "f6000", "f11999"))
            .isIn(Collections.nCopies(3, -1L), Collections.nCopies(3, EXPIRY));
      }
    }

    assertThat(expired.join()).isEqualTo(Collections.nCopies(SIZE, 1L));
    assertThat(client.call("HMGET", other, "f0", "f11999")).isEqualTo(List.of("f0", "f11999"));
    assertThat(client.call("HEXPIRETIME", other, "FIELDS", 1, "f6000")).isEqualTo(List.of(EXPIRY));
  }

  @Test
  void aRenameBesideAWriterLosesNoMember() {
    var renamed = CompletableFuture.supplyAsync(() -> client.call("RENAME", key, other));
    long added = 0;
    try (var writer = Client.at(SharedCluster.get().port(2))) {
      while (!renamed.isDone()) {
        added += writer.number("ZADD", key, 0, "new" + added);
      }
    }
    assertThat(renamed.join()).isEqualTo("OK");
    assertThat(client.number("ZCARD", key) + client.number("ZCARD", other)).isEqualTo(SIZE + added);
  }
}
