package dev.torc.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.Requirement;
import dev.torc.cluster.environment.TestSize;
import dev.torc.compat.client.ClusterWork;
import dev.torc.compat.client.JobProgram;
import dev.torc.compat.client.JobRun;
import dev.torc.compat.client.SpringStreamJob;
import dev.torc.compat.client.UsualJob;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Packages;
import dev.torc.compat.process.Program;
import io.vertx.core.json.JsonArray;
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
 * Queues of jobs and messages, from their packages. Each queue finishes its jobs with several workers, and a node is
 * killed while they are busy. The programs share the nodes, and run at the same time. {@code -Dqueues.only=} is a
 * regular expression for the packages.
 */
@Tag("system")
class QueuesTest {
  private static final Map<Package, JsonObject> RESULTS = new EnumMap<>(Package.class);

  /** The tests of the other packages have the tag {@code long}. */
  private static final String PACKAGES = System.getProperty("queues.only",
      System.getProperty("tests.excluded", "").contains("long") ? "BULLMQ|SIDEKIQ" : ".*");
  private static final int JOBS = TestSize.of(1_000, 10_000);
  /** RQ sends its commands one after the other, so 10,000 jobs take minutes. {@code -Dqueues.rq=10000} runs those. */
  private static final int RQ_JOBS = Integer.getInteger("queues.rq", TestSize.of(500, 1_000));

  private enum Package {
    BULL("no Bull; install it (with Node.js 26: npm ci --prefix compat-tests/src/test/programs)"),
    BULLMQ("no BullMQ; install it (with Node.js 26: npm ci --prefix compat-tests/src/test/programs)"),
    RQ("no RQ; install it (Debian: apt install python3-rq)"),
    SPRING("no Spring"),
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
        case BULLMQ ->
          ClusterWork.IOREDIS.isInstalled() && Files.isDirectory(Packages.PROGRAMS.resolve("node_modules/bullmq"));
        case RQ -> hasModule("rq");
        case SPRING -> true;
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
      var jobs = Integer.toString(JOBS);
      var other = Integer.toString(cluster.port(1));
      var up = Integer.toString(cluster.port(2));
      return switch (this) {
        case BULL -> JobProgram.start("node", "bull.js", jobs, IntStream.range(0, 3)
            .mapToObj(node -> "127.0.0.1:" + cluster.clusterPort(node)).collect(Collectors.joining(",")), up).asQueue();
        case BULLMQ -> JobProgram.start("node", "bullmq.js", jobs, other, up).asQueue();
        case RQ -> JobProgram.start("/usr/bin/python3", "rq_jobs.py", Integer.toString(RQ_JOBS), other, up).asQueue();
        case SPRING -> new SpringStreamJob(JOBS, cluster.port(1), cluster.port(2));
        case CELERY -> JobProgram.start("/usr/bin/python3", "celery_jobs.py", jobs, other, up).asQueue();
        case CHANNELS -> JobProgram.start("/usr/bin/python3", "channels_chat.py", other, up);
        case SIDEKIQ -> JobProgram.start("ruby", "sidekiq_jobs.rb", jobs, other, up).asQueue();
        case LARAVEL -> JobProgram.start("php", "laravel_queue.php", jobs, other, up).asQueue();
      };
    }
  }

  @BeforeAll
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  static void runAll() throws Exception {
    var installed = List.of(Package.values()).stream()
        .filter(it -> it.name().matches(PACKAGES)).filter(Package::isInstalled).toList();
    RESULTS.putAll(JobRun.run(Package.class, "queues", installed, Package::start, cluster -> {}));
  }

  private static JsonObject result(Package of) {
    Requirement.check(RESULTS.containsKey(of), of.missing);
    return RESULTS.get(of);
  }

  /** Its clients also use the node that dies, and repeat their commands. So a job may run twice. */
  @Test
  @Tag("long")
  void bullFinishesEachJob() {
    assertThat(result(Package.BULL)).isEqualTo(new JsonObject().put("jobs", JOBS).put("results", 30));
  }

  /** Its listener gets each completion from the queue's stream of events. The sum is the result of a flow. */
  @Test
  void bullMqRunsEachJobOnceWithDelaysRetriesFlowsAndARateLimit() {
    assertThat(result(Package.BULLMQ)).isEqualTo(new JsonObject("""
        {"repeated": 10, "early": 0, "sum": 385, "limited": true}""").put("jobs", JOBS).put("runs", JOBS));
  }

  @Test
  @Tag("long")
  void rqRunsEachJobOnceAndKeepsResults() {
    assertThat(result(Package.RQ))
        .isEqualTo(new JsonObject().put("jobs", RQ_JOBS).put("runs", RQ_JOBS).put("results",
            JsonArray.of(RQ_JOBS - 1, "second")));
  }

  @Test
  @Tag("long")
  void springsListenersGetEachEntryOnceAndAcknowledgeIt() {
    assertThat(result(Package.SPRING))
        .isEqualTo(new JsonObject().put("jobs", JOBS).put("runs", JOBS).put("pending", 0));
  }

  @Test
  @Tag("long")
  void celeryRunsEachJobOnceAndKeepsResults() {
    assertThat(result(Package.CELERY)).isEqualTo(new JsonObject("""
        {"squares": [0, 1, 4, 9, 16, 25, 36, 49, 64, 81], "total": 285, "retries": 1,
         "later": 49}""").put("jobs", JOBS).put("runs", JOBS));
  }

  @Test
  @Tag("long")
  void eachMessageOfChannelsReachesTheRoomAndEachJobOneWorker() {
    var half = new JsonObject("{\"complete\": 5, \"jobs\": [0, 1, 2, 3, 4, 5, 6, 7, 8, 9], \"left\": \"alone\"}");
    assertThat(result(Package.CHANNELS)).isEqualTo(new JsonObject().put("first", half).put("second", half));
  }

  @Test
  void sidekiqRunsEachJobOnceAndRepeatsTheFailedOnes() {
    assertThat(result(Package.SIDEKIQ))
        .isEqualTo(new JsonObject().put("jobs", JOBS).put("repeated", JsonArray.of(1, JOBS / 5 + 1)));
  }

  /** Among its jobs are 200 delayed ones that are due at once, and one of 70 KB. */
  @Test
  @Tag("long")
  void laravelRunsEachJobOnceAndRepeatsTheFailedOnes() {
    assertThat(result(Package.LARAVEL))
        .isEqualTo(new JsonObject().put("jobs", JOBS).put("repeated", JsonArray.of(1, JOBS / 5 + 1)));
  }
}
