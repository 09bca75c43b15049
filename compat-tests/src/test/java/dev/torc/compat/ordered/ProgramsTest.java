package dev.torc.compat.ordered;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.OnSharedCluster;
import dev.torc.compat.process.SharedCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What libraries for caches, queues and limits do with scripts and collections, beyond small declared keys. */
@OnSharedCluster
@Tag("system")
class ProgramsTest {
  private final Client client = Client.at(SharedCluster.get().port(1));
  private final String key = Client.freshKey();

  /** Other classes list all keys of the cluster. */
  @AfterEach
  void deleteKeys() {
    try (client) {
      client.call("FLUSHALL");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aScriptListsAnUndeclaredCollection(int declared) {
    var script = "return redis.call('smembers', ARGV[#ARGV])";
    assertThat(client.call("EVAL", script, declared, key + ":other", key)).isEqualTo(List.of());
    client.call("SADD", key, "member");
    assertThat(client.call("EVAL", script, declared, key + ":other", key)).isEqualTo(List.of("member"));
  }

  @Test
  void aScriptDeletesAThousandKeysThatASetNames() {
    client.call("EVAL", """
        for i = 1, 1000 do redis.call('set', KEYS[1] .. i, i) redis.call('sadd', KEYS[1], KEYS[1] .. i) end""", 1, key);
    assertThat(client.call("GET", key + 1000)).isEqualTo("1000");
    assertThat(client.call("EVAL", "return redis.call('del', unpack(redis.call('smembers', KEYS[1])))", 1, key))
        .isEqualTo(1000L);
    assertThat(client.call("KEYS", key + "*")).isEqualTo(List.of(key));
  }

  @Test
  void aKeyThatIsMadeFromTheTimeIsWrittenOnce() {
    var name = client.call("EVAL", """
        local time = redis.call('time')
        local name = ARGV[1] .. time[1] .. time[2]
        redis.call('set', name, 1)
        return name""", 0, key);
    assertThat(client.call("KEYS", key + "*")).isEqualTo(List.of(name));
  }

  @Test
  void eachScriptGetsOtherRandomNumbers() {
    assertThat(Stream.generate(() -> client.call("EVAL", "return math.random(1000000000)", 0)).limit(20))
        .doesNotHaveDuplicates();
  }

  @Test
  void aScriptListsAndCountsKeysWithItsOwnWrites() {
    client.call("SELECT", 7);
    client.call("FLUSHDB");
    client.call("SET", "a", 1);
    assertThat(client.call("EVAL", """
        redis.call('set', 'b', 1)
        local cursor, scanned = '0', 0
        repeat
          local page = redis.call('scan', cursor, 'count', 1000)
          cursor, scanned = page[1], scanned + #page[2]
        until cursor == '0'
        return {#redis.call('keys', '*'), scanned, redis.call('dbsize'), #redis.call('randomkey'),
          type(redis.call('info', 'server'))}""", 0)).isEqualTo(List.of(2L, 2L, 2L, 1L, "string"));
  }

  @Test
  void aDenialInAScriptReachesTheLog() {
    client.call("ACL", "SETUSER", key, "on", ">secret", "~own:*", "+@all");
    try (var denied = Client.at(SharedCluster.get().port(1))) {
      denied.call("AUTH", key, "secret");
      assertThat(denied.attempt("EVAL", "return redis.call('get', 'foreign')", 0).toString()).contains("ErrorReply");
      var entry = (List<?>) ((List<?>) client.call("ACL", "LOG", 1)).getFirst();
      assertThat(List.<Object>copyOf(entry)).containsSequence("reason", "key", "context", "lua", "object", "foreign",
          "username", key);
    } finally {
      client.call("ACL", "DELUSER", key);
      client.call("ACL", "LOG", "RESET");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {70_000, 2_000_000})
  void membersAndFieldsMayBeAsLargeAsValues(int bytes) {
    var large = "x".repeat(bytes);
    assertThat(client.pipeline(List.of(List.of("ZADD", key + "z", 1, large), List.of("SADD", key + "s", large),
        List.of("HSET", key + "h", large, 1), List.of("ZADD", key + "z", 2, large + "y")))).containsOnly(1L);
    assertThat(client.call("ZRANGE", key + "z", 0, -1).equals(List.of(large, large + "y"))).isTrue();
    assertThat(client.call("SMEMBERS", key + "s").equals(List.of(large))).isTrue();
    assertThat(client.call("HGET", key + "h", large)).isEqualTo("1");
    assertThat(client.call("ZREM", key + "z", large)).isEqualTo(1L);
  }

  /** As set_many of Django's cache does. */
  @Test
  @Tag("long")
  void aTransactionSetsMoreThanTenThousandKeys() {
    var sets = IntStream.rangeClosed(0, 10_000).mapToObj(i -> List.of("SET", key + i, i, "PX", 600_000)).toList();
    assertThat(client.transaction(sets)).hasSize(10_001).allMatch("OK"::equals);
    assertThat(client.call("GET", key + 10_000)).isEqualTo("10000");
  }

  @Test
  @Tag("long")
  void aListOfMoreThanAHundredThousandItemsIsTrimmed() {
    for (int first = 0; first < 104_000; first += 4_000) {
      client.call(Stream.concat(Stream.of("RPUSH", key), IntStream.range(first, first + 4_000).boxed()).toArray());
    }
    assertThat(client.call("LTRIM", key, -2, -1)).isEqualTo("OK");
    assertThat(client.call("LRANGE", key, 0, -1)).isEqualTo(List.of("103998", "103999"));
  }

  @Test
  void aHashEndsWithItsLastField() {
    client.call("HSET", key, "field", "value");
    client.call("HPEXPIRE", key, 100, "FIELDS", 1, "field");
    Eventually.that("the hash is gone", Duration.ofSeconds(20), () -> client.number("EXISTS", key) == 0);
    assertThat(client.pipeline(List.of(List.of("TYPE", key), List.of("KEYS", key), List.of("SETNX", key, 1))))
        .containsExactly("none", List.of(), 1L);
  }

  @Test
  void aSmallHashKeepsTheOrderOfCreationAndASmallSetOfIntegersIsSorted() {
    client.call("HSET", key, "z", 1, "y", 2);
    client.call("HSET", key, "x", 3);
    client.call("HSET", key, "z", 4);
    client.call("SADD", key + "s", 20, 5, 10);
    assertThat(client.call("HKEYS", key)).isEqualTo(List.of("z", "y", "x"));
    assertThat(client.call("SMEMBERS", key + "s")).isEqualTo(List.of("5", "10", "20"));
  }
}
