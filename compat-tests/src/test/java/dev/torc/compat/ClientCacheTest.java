package dev.torc.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.Requirement;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.Program;
import dev.torc.compat.resp.RespSocket;
import io.lettuce.core.RedisClient;
import io.lettuce.core.TrackingArgs;
import io.lettuce.core.support.caching.CacheAccessor;
import io.lettuce.core.support.caching.ClientSideCaching;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.csc.CacheConfig;

/** The caches of real clients at one node follow the writes through another. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class ClientCacheTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final List<Object> EVERYTHING = Arrays.asList("invalidate", null);

  private static Cluster cluster;

  @BeforeAll
  static void start() {
    cluster = Cluster.start("client-cache", 3, "request.timeout=10s");
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  /** @param isCached whether the client has answered a read without the server */
  private static void follows(String key, Supplier<String> read, BooleanSupplier isCached) {
    try (var writer = cluster.connect(1)) {
      for (int i = 1; i <= 20; i++) {
        var value = Integer.toString(i);
        writer.call(i % 2 == 0 ? new String[] {"INCR", key} : new String[] {"SET", key, value});
        Eventually.that("the cache has " + value, PATIENCE, () -> value.equals(read.get()));
      }
      Eventually.that("a read hits the cache", PATIENCE, () -> read.get() != null && isCached.getAsBoolean());
      writer.call("PEXPIRE", key, "200");
      Eventually.that("the key has expired in the cache", PATIENCE, () -> read.get() == null);
    }
  }

  @Test
  void theCacheOfJedisFollows() {
    try (var jedis = redis.clients.jedis.RedisClient.builder().hostAndPort("127.0.0.1", cluster.port(0))
        .clientConfig(DefaultJedisClientConfig.builder().resp3().timeoutMillis(60_000).build())
        .cacheConfig(CacheConfig.builder().maxSize(100).build()).build()) {
      follows("jedis", () -> jedis.get("jedis"), () -> jedis.getCache().getStats().getHitCount() > 0);
    }
  }

  /**
   * Lettuce fills its cache after the reply, on the caller's thread. So the test applies the invalidations on that
   * thread, too. Lettuce has deprecated this cache, but programs still use it.
   */
  @Test
  @SuppressWarnings("deprecation")
  void theInvalidationsReachLettuce() {
    try (var lettuce = RedisClient.create("redis://127.0.0.1:" + cluster.port(0));
        var connection = lettuce.connect()) {
      var cache = new ConcurrentHashMap<String, String>();
      var invalidations = new AtomicInteger();
      connection.addListener(message -> invalidations.incrementAndGet());
      var frontend = ClientSideCaching.enable(CacheAccessor.forMap(cache), connection, TrackingArgs.Builder.enabled());
      follows("lettuce", () -> {
        if (invalidations.getAndSet(0) > 0) {
          cache.clear();
        }
        return frontend.get("lettuce");
      }, () -> cache.containsKey("lettuce"));
    }
  }

  @Test
  void theCacheOfNodeRedisFollows() {
    Program.assumeInstalled("node", "nodejs");
    Requirement.check(Files.exists(Path.of("src/test/programs/node_modules/redis")),
        "no packages for Node.js; run npm ci --prefix compat-tests/src/test/programs");
    var run = Program.run("node", "src/test/programs/client-cache.js", "" + cluster.port(0), "" + cluster.port(1));
    assertThat(run.exit()).as(run.text()).isZero();
  }

  /** On a busy machine a node may miss reports, and then drops everything. Such a round is repeated. */
  @Test
  void aWriteThroughAnotherNodeInvalidatesItsKeyAndTheNextReadSeesIt() {
    try (var writer = cluster.connect(2)) {
      Eventually.that("20 writes in a row invalidate only their key", PATIENCE, () -> {
        try (var reader = tracking("BCAST", "PREFIX", "exact")) {
          return IntStream.range(0, 20).allMatch(i -> {
            writer.call("SET", "exact", "v" + i);
            return List.of("invalidate", List.of("exact")).equals(reader.read())
                && ("v" + i).equals(reader.call("GET", "exact"));
          });
        }
      });
    }
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void theDeathOfAnotherNodeInvalidatesEverything() {
    try (var reader = tracking()) {
      cluster.kill(2);
      assertThat(reader.read()).isEqualTo(EVERYTHING);
    }
  }

  private static RespSocket tracking(String... options) {
    var reader = cluster.connect(0);
    reader.call("HELLO", "3");
    assertThat(
        reader.call(Stream.concat(Stream.of("CLIENT", "TRACKING", "ON"), Stream.of(options)).toArray(String[]::new)))
        .isEqualTo("OK");
    return reader;
  }
}
