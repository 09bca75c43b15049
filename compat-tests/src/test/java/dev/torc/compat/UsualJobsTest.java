package dev.torc.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.Requirement;
import dev.torc.compat.client.BucketJob;
import dev.torc.compat.client.ClusterWork;
import dev.torc.compat.client.JobProgram;
import dev.torc.compat.client.JobRun;
import dev.torc.compat.client.RedissonJob;
import dev.torc.compat.client.SessionJob;
import dev.torc.compat.client.SpringJob;
import dev.torc.compat.client.UsualJob;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.Program;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Programs that people use with Redis, from their packages. Each does its usual job on three nodes, and again when one
 * has been killed. They share the nodes, and run at the same time.
 */
@Tag("long")
class UsualJobsTest {
  private static final int TURNS = 50;
  private static final int LIMIT = 20;
  private static final Map<Package, JsonObject> RESULTS = new EnumMap<>(Package.class);

  private enum Package {
    /** redlock, rate-limiter-flexible, express-rate-limit, and socket.io with its adapter for Redis. */
    NODE("no ioredis; install it (with Node.js 26: npm ci --prefix compat-tests/src/test/programs)"),
    DJANGO("no django-redis; install it (Debian: apt install python3-django-redis)"),
    LARAVEL("no cache of Laravel; install it (Debian: apt install php-cli php-redis php-illuminate-cache "
        + "php-illuminate-redis)"),
    SPRING(""),
    SPRING_SESSION(""),
    REDISSON(""),
    BUCKET4J("");

    private final String missing;

    Package(String missing) {
      this.missing = missing;
    }

    private boolean isInstalled() {
      return switch (this) {
        case NODE -> ClusterWork.IOREDIS.isInstalled();
        case DJANGO -> Files.isExecutable(Path.of("/usr/bin/python3"))
            && Program.run("/usr/bin/python3", "-c", "import django_redis").exit() == 0;
        case LARAVEL -> Program.isInstalled("php")
            && Program.run("php", "-r", "require 'Illuminate/Cache/autoload.php'; "
                + "require 'Illuminate/Redis/autoload.php'; exit(extension_loaded('redis') ? 0 : 1);").exit() == 0;
        case SPRING, SPRING_SESSION, REDISSON, BUCKET4J -> true;
      };
    }

    private UsualJob start(Cluster cluster) {
      var announced = IntStream.range(0, 3).mapToObj(cluster::clusterPort).toList();
      var up = Integer.toString(cluster.port(2));
      return switch (this) {
        case NODE -> JobProgram.start("node", "jobs.js",
            announced.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",")), up);
        case DJANGO -> JobProgram.start("/usr/bin/python3", "django_cache.py", up);
        case LARAVEL -> JobProgram.start("php", "laravel_cache.php", up);
        case SPRING -> new SpringJob(cluster.port(1), cluster.port(2));
        case SPRING_SESSION -> new SessionJob(cluster.port(1), cluster.port(2));
        case REDISSON -> new RedissonJob(announced);
        case BUCKET4J -> new BucketJob(announced);
      };
    }
  }

  @BeforeAll
  static void runAll() throws Exception {
    var installed = List.of(Package.values()).stream().filter(Package::isInstalled).toList();
    RESULTS.putAll(JobRun.run(Package.class, "jobs", installed, Package::start, UsualJobsTest::awaitEvents));
  }

  /** Spring switches the events for expired keys on through one node. */
  private static void awaitEvents(Cluster cluster) {
    var off = List.of("notify-keyspace-events", "");
    for (int node = 0; node < cluster.size(); node++) {
      try (var socket = cluster.connect(node)) {
        Eventually.that("the node sends events", Duration.ofSeconds(60),
            () -> !off.equals(socket.call("CONFIG", "GET", "notify-keyspace-events")));
      }
    }
  }

  private static JsonObject result(Package of) {
    Requirement.check(RESULTS.containsKey(of), of.missing);
    return RESULTS.get(of);
  }

  @Test
  void locksLimitsAndSocketsOfNodeWork() {
    var result = result(Package.NODE);
    assertNode(result.getJsonObject("first"), LIMIT);
    // An attempt that the dead node has counted is repeated at another one, so fewer may pass than are allowed.
    assertNode(result.getJsonObject("second"), 1);
  }

  private static void assertNode(JsonObject half, int atLeast) {
    assertThat(half.getJsonObject("lock")).isEqualTo(new JsonObject().put("turns", TURNS).put("together", 1));
    assertThat(half.getJsonObject("limit").getInteger("passed")).isBetween(atLeast, LIMIT);
    assertThat(half.getJsonObject("limit").getJsonArray("errors")).isEmpty();
    assertThat(half.getJsonObject("web").getInteger("served")).isBetween(atLeast, LIMIT);
    assertThat(half.getJsonArray("sockets")).isEqualTo(JsonArray.of(2, 2));
  }

  @Test
  void djangoComputesEachPageOnceAndCountsEachRead() {
    var half = new JsonObject("""
        {"computed": [0, 1, 2, 3, 4, 5, 6, 7, 8, 9], "wrong": [], "hits": 40, "expires": true, "added": [true, false],
        "deleted": 10, "left": null}""");
    assertThat(result(Package.DJANGO)).isEqualTo(new JsonObject().put("first", half).put("second", half));
  }

  @Test
  void laravelsLocksKeepAdditionsApartAndItsLimitHolds() {
    var half = new JsonObject("""
        {"balance": 40, "passed": 20, "remembered": true, "added": [true, false], "pulled": [1, null]}""");
    assertThat(result(Package.LARAVEL)).isEqualTo(new JsonObject().put("first", half).put("second", half));
  }

  @Test
  void springComputesEachPageOnceAndEndsEachSessionOnce() {
    var result = result(Package.SPRING);
    // The second application finds the pages of the first, which computes one again after its change.
    var half = new JsonObject().put("computed", JsonArray.of(21L, 0L));
    assertThat(result.getJsonObject("first")).isEqualTo(half);
    assertThat(result.getJsonObject("second")).isEqualTo(half);
    for (var application : result.getJsonArray("ended")) {
      assertThat((JsonArray) application).hasSize(3).allSatisfy(of -> {
        var ended = (JsonArray) of;
        assertThat(ended.getInteger(0)).isEqualTo(SpringJob.SESSIONS);
        // If a replica takes a second to send an event, the next replica sends it too.
        assertThat(ended.getInteger(1)).isBetween(SpringJob.SESSIONS, SpringJob.SESSIONS * 3 / 2);
      });
    }
  }

  @Test
  void aSessionKeepsWhatTwoApplicationsChange() {
    var half = new JsonObject("""
        {"attributes": {"cart": "apple", "page": 7, "language": "de"}, "renamed": [true, true, true], "left": 0}""");
    assertThat(result(Package.SPRING_SESSION)).isEqualTo(new JsonObject().put("first", half)
        .put("between", new JsonObject().put("cart", "apple")).put("second", half));
  }

  @Test
  void redissonsLockHasOneHolderAndItsMapKeepsEachAddition() {
    int turns = RedissonJob.WORKERS * RedissonJob.TURNS;
    var half = new JsonObject().put("together", 1).put("locked", turns).put("free", turns)
        .put("entries", RedissonJob.WORKERS + 2);
    assertThat(result(Package.REDISSON)).isEqualTo(new JsonObject().put("first", half).put("second", half)
        .put("kept", JsonArray.of(false, true)).put("between", "before"));
  }

  @Test
  void theBucketOfBucket4jGivesEachTokenOnce() {
    var result = result(Package.BUCKET4J);
    assertThat(result.getLong("first")).isEqualTo(BucketJob.TOKENS);
    assertThat(result.getLong("second")).isBetween(1L, (long) BucketJob.TOKENS);
  }
}
