package dev.torc.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The forms of the scripts that libraries for locks and limits send, on a small store in memory. */
class LibraryScriptsTest {
  private final MemoryStore store = new MemoryStore();

  private String run(String text, List<String> keys, String... arguments) {
    return Running.shown(Script.compile(Bytes.of(text)).run(Running.input(keys, arguments), store).reply());
  }

  @Test
  void onlyTheOwnerExtendsAndReleasesALock() {
    var take = "return redis.call('set', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) and 1 or 0";
    var extend = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], ARGV[2])"
        + " else return 0 end";
    var release = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end";
    var lock = List.of("lock");
    assertThat(run(take, lock, "mine", "100")).isEqualTo("1");
    assertThat(run(take, lock, "other", "100")).isEqualTo("0");
    assertThat(run(extend, lock, "other", "200")).isEqualTo("0");
    assertThat(run(extend, lock, "mine", "200")).isEqualTo("1");
    assertThat(run("return redis.call('pttl', KEYS[1])", lock)).isEqualTo("200");
    assertThat(run(release, lock, "other")).isEqualTo("0");
    assertThat(run(release, lock, "mine")).isEqualTo("1");
    assertThat(run(take, lock, "other", "100")).isEqualTo("1");
  }

  @Test
  void severalKeysAreLockedTogetherOrNotAtAll() {
    var take = """
        for i, key in ipairs(KEYS) do
          if redis.call("exists", key) == 1 then return 0 end
        end
        for i, key in ipairs(KEYS) do redis.call("set", key, ARGV[1], "PX", ARGV[2]) end
        return #KEYS""";
    assertThat(run(take, List.of("a", "b"), "t", "50")).isEqualTo("2");
    assertThat(run(take, List.of("c", "b"), "t", "50")).isEqualTo("0");
    assertThat(run("return redis.call('exists', KEYS[1])", List.of("c"))).isEqualTo("0");
  }

  @Test
  void aWindowCountsItsHits() {
    var hit = """
        local current = redis.call("INCR", KEYS[1])
        if tonumber(current) == 1 then redis.call("PEXPIRE", KEYS[1], ARGV[1]) end
        return {current, redis.call("PTTL", KEYS[1])}""";
    assertThat(run(hit, List.of("ip"), "60000")).isEqualTo("[1, 60000]");
    assertThat(run(hit, List.of("ip"), "60000")).isEqualTo("[2, 60000]");
  }

  @Test
  void aBucketKeepsItsStateAsJson() {
    var take = """
        local state = redis.call('GET', KEYS[1])
        local now, rate, capacity = tonumber(ARGV[1]), 2, 5
        local bucket = state and cjson.decode(state) or {tokens = capacity, at = now}
        bucket.tokens = math.min(capacity, bucket.tokens + (now - bucket.at) * rate)
        bucket.at = now
        local allowed = bucket.tokens >= 3
        if allowed then bucket.tokens = bucket.tokens - 3 end
        redis.call('SET', KEYS[1], cjson.encode(bucket), 'EX', 60)
        return {allowed, tostring(bucket.tokens)}""";
    assertThat(run(take, List.of("b"), "0")).isEqualTo("[1, 2]");
    assertThat(run(take, List.of("b"), "0.25")).isEqualTo("[nil, 2.5]");
    assertThat(run(take, List.of("b"), "0.75")).isEqualTo("[1, 0.5]");
  }

  @Test
  void aValueIsReplacedOnlyIfItIsTheExpectedOne() {
    var swap = """
        if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('set', KEYS[1], ARGV[2]) return 1 end
        return 0""";
    run("redis.call('set', KEYS[1], 'old')", List.of("k"));
    assertThat(run(swap, List.of("k"), "wrong", "new")).isEqualTo("0");
    assertThat(run(swap, List.of("k"), "old", "new")).isEqualTo("1");
    assertThat(run("return redis.call('get', KEYS[1])", List.of("k"))).isEqualTo("new");
  }
}
