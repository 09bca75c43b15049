package dev.torc.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.Requirement;
import dev.torc.compat.client.ClusterWork;
import dev.torc.compat.client.JobProgram;
import dev.torc.compat.client.JobRun;
import dev.torc.compat.client.UsualJob;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Program;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Queues of jobs and messages, from their packages. A node is killed while jobs wait. The programs share the nodes, and
 * run at the same time.
 */
@Tag("system")
class QueuesTest {
  private static final Map<Package, JsonObject> RESULTS = new EnumMap<>(Package.class);

  private enum Package {
    BULL("no Bull; install it (Debian: apt install nodejs npm; npm ci --prefix compat-tests/src/test/programs)"),
    CELERY("no Celery; install it (Debian: apt install python3-celery python3-redis)"),
    CHANNELS("no channels_redis; install it (Debian: apt install python3-channels-redis)"),
    SIDEKIQ("no Sidekiq; install it (Debian: apt install ruby-sidekiq)"),
    LARAVEL("no queue of Laravel; install it (Debian: apt install php-cli php-redis php-illuminate-events "
        + "php-illuminate-queue php-illuminate-redis)");

    private final String missing;

    Package(String missing) {
      this.missing = missing;
    }

    private boolean isInstalled() {
      return switch (this) {
        case BULL -> ClusterWork.IOREDIS.isInstalled();
        case CELERY -> hasModule("celery");
        case CHANNELS -> hasModule("channels_redis");
        case SIDEKIQ -> Program.isInstalled("sidekiq");
        case LARAVEL -> Program.isInstalled("php")
            && Program.run("php", "-r", "require 'Illuminate/Queue/autoload.php'; "
                + "require 'Illuminate/Redis/autoload.php'; require 'Illuminate/Events/autoload.php'; "
                + "exit(extension_loaded('redis') ? 0 : 1);").exit() == 0;
      };
    }

    private static boolean hasModule(String name) {
      return Files.isExecutable(Path.of("/usr/bin/python3"))
          && Program.run("/usr/bin/python3", "-c", "import redis, " + name).exit() == 0;
    }

    private UsualJob start(Cluster cluster) {
      var up = Integer.toString(cluster.port(2));
      return switch (this) {
        case BULL -> JobProgram.start("node", "bull.js", IntStream.range(0, 3)
            .mapToObj(node -> "127.0.0.1:" + cluster.clusterPort(node)).collect(Collectors.joining(",")), up);
        case CELERY -> JobProgram.start("/usr/bin/python3", "celery_jobs.py", up);
        case CHANNELS ->
          JobProgram.start("/usr/bin/python3", "channels_chat.py", Integer.toString(cluster.port(1)), up);
        case SIDEKIQ -> JobProgram.start("ruby", "sidekiq_jobs.rb", up);
        case LARAVEL -> JobProgram.start("php", "laravel_queue.php", up);
      };
    }
  }

  /** A job whose worker failed is repeated after 15 s. So the programs may take longer than other tests. */
  @BeforeAll
  @Timeout(value = 6, unit = TimeUnit.MINUTES)
  static void runAll() throws Exception {
    var installed = List.of(Package.values()).stream().filter(Package::isInstalled).toList();
    RESULTS.putAll(JobRun.run(Package.class, "queues", installed, Package::start, cluster -> {}));
  }

  private static JsonObject result(Package of) {
    Requirement.check(RESULTS.containsKey(of), of.missing);
    return RESULTS.get(of);
  }

  /** The jobs of the first half, those that wait while the node dies, and those of the second half. */
  private static JsonObject inEachPart(JsonObject expected) {
    return new JsonObject().put("first", expected).put("between", expected).put("second", expected);
  }

  @Test
  void eachJobOfBullHasItsResult() {
    assertThat(result(Package.BULL))
        .isEqualTo(new JsonObject("{\"first\": 24, \"between\": 24, \"second\": 24, \"left\": [0, 0, 0]}"));
  }

  @Test
  void eachJobOfCeleryHasItsResult() {
    assertThat(result(Package.CELERY)).isEqualTo(inEachPart(new JsonObject("""
        {"squares": [0, 1, 4, 9, 16, 25, 36, 49, 64, 81], "total": 285, "retries": 1, "later": 49}""")));
  }

  @Test
  void eachMessageOfChannelsReachesTheRoomAndEachJobOneWorker() {
    var half = new JsonObject("{\"complete\": 5, \"jobs\": [0, 1, 2, 3, 4, 5, 6, 7, 8, 9], \"left\": \"alone\"}");
    assertThat(result(Package.CHANNELS)).isEqualTo(new JsonObject().put("first", half).put("second", half));
  }

  @Test
  void sidekiqRunsEachJobAndRepeatsTheFailedOnes() {
    assertRuns(Package.SIDEKIQ);
  }

  @Test
  void laravelRunsEachJobAndRepeatsTheFailedOnes() {
    assertRuns(Package.LARAVEL);
  }

  private static void assertRuns(Package of) {
    for (var part : List.of("first", "between", "second")) {
      var runs = result(of).getJsonObject(part);
      assertThat(runs.getInteger("jobs")).as(part).isEqualTo(12);
      assertThat(runs.getJsonArray("repeated")).as(part).contains(part + " failing");
    }
  }
}
