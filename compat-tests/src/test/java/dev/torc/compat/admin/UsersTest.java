package dev.torc.compat.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.Requirement;
import dev.torc.compat.client.ClusterWork;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.Network;
import dev.torc.compat.process.Program;
import dev.torc.compat.process.Torc;
import dev.torc.compat.resp.RespSocket;
import dev.torc.compat.resp.RespSocket.ErrorReply;
import io.lettuce.core.cluster.RedisClusterClient;
import io.vertx.core.Vertx;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Redis;
import io.vertx.redis.client.RedisClientType;
import io.vertx.redis.client.RedisOptions;
import io.vertx.redis.client.Request;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;

/** Users belong to the cluster, and clients log in as they do at a Redis server. */
@Tag("system")
class UsersTest {
  private static final String SECRET = "Zq7-not-to-be-seen";
  private static final Path CRASHES = Cluster.fresh("crashes");
  private static final Map<String, String> ENVIRONMENT = Map.of("TORC_REQUIREPASS", SECRET, "TORC_JAVA_OPTS",
      "-XX:TieredStopAtLevel=1 -XX:-CreateCoredumpOnCrash -XX:ErrorFile=" + CRASHES + "/%p");
  private static final String LOGIN = "shop:" + SECRET + "2";

  private static Cluster cluster;

  @BeforeAll
  static void start() {
    cluster = Cluster.start("users", 3, ENVIRONMENT, "request.timeout=10s");
    try (var admin = admin(0)) {
      assertThat(admin.call("ACL", "SETUSER", "shop", "on", ">" + SECRET + "2", "~shop:*", "+@all", "-@dangerous",
          "+cluster", "+info", "-flushall")).isEqualTo("OK");
    }
  }

  @AfterAll
  static void close() {
    cluster.close();
  }

  private static RespSocket admin(int node) {
    var socket = cluster.connect(node);
    assertThat(socket.call("AUTH", SECRET)).isEqualTo("OK");
    return socket;
  }

  private static String url(int node) {
    return "redis://" + LOGIN + "@127.0.0.1:" + cluster.port(node);
  }

  @Test
  void jedisLogsInAndIsRefusedWhatTheUserMayNotDo() {
    try (var plain = redis.clients.jedis.RedisClient.create(url(0));
        var whole = redis.clients.jedis.RedisClusterClient.builder()
            .nodes(Set.of(new HostAndPort("127.0.0.1", cluster.port(1))))
            .clientConfig(DefaultJedisClientConfig.builder().user("shop").password(SECRET + "2").build()).build()) {
      assertThat(plain.set("shop:jedis", "1")).isEqualTo("OK");
      assertThat(whole.get("shop:jedis")).isEqualTo("1");
      assertThat(failure(() -> plain.get("other"))).contains("NOPERM");
      assertThat(failure(() -> whole.set("other", "1"))).contains("NOPERM");
    }
    try (var stranger = redis.clients.jedis.RedisClient.create("redis://127.0.0.1:" + cluster.port(0))) {
      assertThat(failure(() -> stranger.get("shop:jedis"))).contains("NOAUTH");
    }
  }

  @Test
  void lettuceLogsInAndIsRefusedWhatTheUserMayNotDo() {
    try (var client = io.lettuce.core.RedisClient.create(url(0));
        var whole = RedisClusterClient.create(url(1));
        var plain = client.connect();
        var spread = whole.connect()) {
      assertThat(plain.sync().set("shop:lettuce", "1")).isEqualTo("OK");
      assertThat(spread.sync().get("shop:lettuce")).isEqualTo("1");
      assertThat(failure(() -> plain.sync().get("other"))).contains("NOPERM");
      assertThat(failure(() -> spread.sync().set("other", "1"))).contains("NOPERM");
    }
  }

  @Test
  void theClientOfVertxLogsInAndIsRefusedWhatTheUserMayNotDo() throws Exception {
    var vertx = Vertx.vertx();
    try {
      for (var type : List.of(RedisClientType.STANDALONE, RedisClientType.CLUSTER)) {
        var redis = Redis.createClient(vertx, new RedisOptions().setType(type).setConnectionString(url(0)));
        var set = Request.cmd(Command.SET).arg("shop:vertx").arg("1");
        assertThat(redis.send(set).await(60, TimeUnit.SECONDS)).hasToString("OK");
        var get = redis.send(Request.cmd(Command.GET).arg("other")).toCompletionStage().toCompletableFuture();
        assertThat(get).failsWithin(Duration.ofSeconds(60)).withThrowableThat().withMessageContaining("NOPERM");
        redis.close();
      }
    } finally {
      vertx.close().await(60, TimeUnit.SECONDS);
    }
  }

  @ParameterizedTest
  @EnumSource(value = ClusterWork.class, names = {"NODE_REDIS", "NODE_REDIS_4", "IOREDIS", "REDIS_PY"})
  void clientsOfOtherLanguagesLogIn(ClusterWork client) {
    Requirement.check(client.isInstalled(), client + " is not installed; .ci/run installs it");
    var found = client.runAs("shop", SECRET + "2", cluster.ports(), "shop:" + client, 20);
    assertThat(found.failed()).isEmpty();
    assertThat(found.different()).isEqualTo(20);
    assertThat(client.runAs("shop", SECRET + "2", cluster.ports(), "other:" + client, 2).failed()).hasSize(2)
        .allMatch(error -> error.contains("NOPERM") || error.contains("permissions"));
  }

  @Test
  void redisCliLogsInByFlagByUrlAndByEnvironment() {
    Program.assumeInstalled("redis-cli", "redis-tools");
    var port = Integer.toString(cluster.port(2));
    assertThat(Program.run("redis-cli", "--no-auth-warning", "-u", url(2), "acl", "whoami").out()).isEqualTo("shop\n");
    assertThat(Program.run("redis-cli", "-p", port, "--no-auth-warning", "-a", SECRET, "acl", "whoami").out())
        .isEqualTo("default\n");
    assertThat(Program.run(List.of("redis-cli", "-p", port, "ping"), Map.of("REDISCLI_AUTH", SECRET), new byte[0])
        .out()).isEqualTo("PONG\n");
  }

  @Test
  void aDeletedUserLosesItsConnectionsToAllNodes() {
    try (var admin = admin(1)) {
      assertThat(admin.call("ACL", "SETUSER", "leaver", "on", ">x", "+@all")).isEqualTo("OK");
      var sockets = IntStream.range(0, 3).mapToObj(cluster::connect).toList();
      for (var socket : sockets) {
        Eventually.that("the user may log in", Duration.ofSeconds(60),
            () -> "OK".equals(socket.call("AUTH", "leaver", "x")));
      }
      assertThat(admin.call("ACL", "DELUSER", "leaver")).isEqualTo(1L);
      sockets.forEach(socket -> assertThat(socket.isClosedByServer()).isTrue());
      sockets.forEach(RespSocket::close);
    }
  }

  @Test
  void aNodeThatWasDownServesNoClientWithOutdatedUsers() {
    try (var admin = admin(0)) {
      assertThat(admin.call("ACL", "SETUSER", "gone", "on", ">x", "+@all")).isEqualTo("OK");
      Eventually.that("node 2 has the user", Duration.ofSeconds(60), () -> {
        try (var socket = cluster.connect(2)) {
          return "OK".equals(socket.call("AUTH", "gone", "x"));
        }
      });
      cluster.kill(2);
      assertThat(admin.call("ACL", "DELUSER", "gone")).isEqualTo(1L);
    }
    cluster.up(ENVIRONMENT);
    try (var socket = cluster.connect(2)) {
      assertThat(socket.call("AUTH", "gone", "x")).isInstanceOf(ErrorReply.class);
    }
    assertThat(cluster.log(2)).doesNotContain("no majority of the council");
  }

  @Test
  void aNodeThatReachesNoMajorityServesWithTheUsersOfItsLastStop() {
    var others = List.of(cluster.pid(0), cluster.pid(2));
    cluster.kill(1);
    others.forEach(node -> Torc.signal("STOP", node));
    var starting = CompletableFuture.runAsync(() -> cluster.up(ENVIRONMENT));
    try {
      Eventually.that("the node logs a warning", Duration.ofSeconds(60),
          () -> cluster.log(1).contains("no majority of the council"));
      Eventually.that("its clients log in", Duration.ofSeconds(60), () -> {
        try (var socket = cluster.connect(1)) {
          return socket.call("AUTH", "x") instanceof ErrorReply && "OK".equals(socket.call("AUTH", SECRET));
        }
      });
    } finally {
      others.forEach(node -> Torc.signal("CONT", node));
      starting.join();
    }
  }

  @Test
  void theCommandsOfTheProgramLogIn() {
    var port = Integer.toString(cluster.port(0));
    assertThat(Torc.run("status", "--port", port).text()).contains("asks for a password");
    assertThat(Torc.run("status", "--port", port, "--pass", "wrong").text()).contains("WRONGPASS");
    assertThat(Torc.run("status", "--port", port, "--pass", SECRET).out()).contains("n3 ");
    assertThat(Torc.run(Map.of("REDISCLI_AUTH", SECRET), "topology", "--port", port).out()).contains("3 members");
  }

  @Test
  void noPasswordIsShown() throws IOException, InterruptedException {
    var shown = new StringBuilder();
    try (var admin = admin(0)) {
      admin.call("CONFIG", "SET", "requirepass", SECRET);
      for (var command : List.of("INFO everything", "CONFIG GET *", "CLIENT LIST", "SLOWLOG GET -1", "ACL LIST",
          "ACL LOG", "KV.TOPOLOGY", "COMMAND DOCS config|set")) {
        shown.append(admin.call(command.split(" ")));
      }
    }
    for (int node = 0; node < 3; node++) {
      shown.append(cluster.log(node)).append(Files.readString(Path.of("/proc/" + cluster.pid(node) + "/cmdline")));
    }
    shown.append(cluster.metrics(0, ":" + SECRET));
    assertThat(shown).hasSizeGreaterThan(10_000).doesNotContain(SECRET);
    var refused = Torc.run("server", "--set", "requirepass=" + SECRET);
    assertThat(refused.exit()).isEqualTo(1);
    assertThat(refused.text()).contains("torc.requirepass is not allowed on the command line").doesNotContain(SECRET);
  }

  @Test
  void noPasswordIsInACrashReport() throws IOException {
    long pid = cluster.pid(2);
    var process = ProcessHandle.of(pid).orElseThrow();
    Torc.signal("SEGV", pid);
    process.onExit().orTimeout(60, TimeUnit.SECONDS).join();
    assertThat(Files.readString(CRASHES.resolve(Long.toString(pid)))).contains("SIGSEGV", "java_command")
        .doesNotContain(SECRET);
    cluster.up(ENVIRONMENT);
  }

  @Test
  void protectedModeRefusesOtherMachinesUntilThereIsAPassword() {
    try (var network = Network.of(1);
        var node = Cluster.start("protected", 1, "bind=0.0.0.0", "announce.host=127.0.0.1")) {
      try (var remote = RespSocket.connect(network.ownAddress(), node.port(0))) {
        assertThat(remote.readError()).startsWith("DENIED Torc is running in protected mode");
        assertThat(remote.isClosedByServer()).isTrue();
      }
      assertThat(Torc.run("status", "--port", Integer.toString(node.port(0))).out())
          .contains("Warning: clients of other machines are refused until a password is set");
      try (var local = node.connect(0)) {
        assertThat(local.call("CONFIG", "SET", "requirepass", "x")).isEqualTo("OK");
      }
      try (var remote = RespSocket.connect(network.ownAddress(), node.port(0))) {
        assertThat(remote.call("AUTH", "x")).isEqualTo("OK");
      }
    }
  }

  private static String failure(Runnable call) {
    try {
      call.run();
      return "no failure";
    } catch (RuntimeException failed) {
      return failed + " " + failed.getCause();
    }
  }
}
