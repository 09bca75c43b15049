package dev.torc.compat.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.Ports;
import dev.torc.compat.process.Program;
import dev.torc.compat.process.RedisServer;
import dev.torc.compat.process.Torc;
import dev.torc.compat.resp.RespSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** torc import, torc export and redis-cli --rdb, on three nodes. */
@Tag("system")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TransferTest {
  private static final Duration LIMIT = Duration.ofSeconds(120);
  private static final String[] OPEN = {"--enable-debug-command", "yes", "--repl-diskless-sync-delay", "0",
      "--repl-backlog-size", "256mb"};

  private static Cluster cluster;
  private final List<RedisServer> servers = new ArrayList<>();
  private final List<Process> imports = new ArrayList<>();
  private final Path directory = Cluster.fresh("transfer");

  @BeforeAll
  static void start() {
    cluster = Cluster.start("transfer", 3, "request.timeout=10s");
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void empty() {
    assertThat(List.of(call(cluster.port(0), "FLUSHALL"), call(cluster.port(0), "FUNCTION", "FLUSH")))
        .containsOnly("OK");
  }

  @AfterEach
  void end() {
    imports.forEach(process -> process.destroyForcibly().onExit().join());
    servers.forEach(RedisServer::close);
  }

  @Test
  void aFileOfRedis7ReturnsToRedis7() {
    var source = keep(RedisServer.start(OPEN));
    fill(source, false);
    assertSucceeds(run("import", save(source)));
    assertThat(call(cluster.port(1), "FCALL", "answer", "0")).isEqualTo(42L);
    assertThat(call(cluster.port(1), "XPENDING", "stream:4500", "group"))
        .isEqualTo(List.of(3L, "1-1", "3-1", List.of(List.of("reader", "3"))));
    var file = directory.resolve("dump.rdb");
    var fetched = Program.run("redis-cli", "-p", Integer.toString(cluster.port(2)), "--rdb", file.toString());
    assertSucceeds(fetched);
    var copy = keep(RedisServer.start(with(OPEN, "--dir", directory.toString())));
    assertThat(digest(copy)).isEqualTo(digest(source));
    assertThat(call(copy.port(), "FCALL", "answer", "0")).isEqualTo(42L);
    assertThat(call(copy.port(), "XINFO", "GROUPS", "stream:4500"))
        .isEqualTo(call(source.port(), "XINFO", "GROUPS", "stream:4500"));
    assertThat(call(cluster.port(0), "SYNC").toString()).contains("no replication stream");
  }

  @Test
  @Tag("long")
  void aSnapshotOfValkeyReturnsFromABackupToRedis8() {
    var source = keep(RedisServer.startRecent("valkey", OPEN));
    var expected = keep(RedisServer.startRecent("redis", OPEN));
    fill(source, true);
    fill(expected, true);
    assertSucceeds(run("import", address(source)));
    assertSucceeds(run("backup", "moved"));
    var exported = run("export", Stream.concat(Stream.of(directory.resolve("dump.rdb")),
        IntStream.range(0, 3).mapToObj(node -> cluster.home(node).resolve("backups/moved"))).toArray());
    assertSucceeds(exported);
    assertThat(exported.err()).contains("only Redis 7.4 and later");
    assertThat(directory.toFile().list()).containsExactly("dump.rdb");
    var copy = exportedCopy();
    assertThat(digest(copy)).isEqualTo(digest(expected));
    assertThat(
        call(copy.port(), "HPEXPIRETIME", "hash:4500", "FIELDS", "2", "field 4", "field 5"))
        .isEqualTo(List.of(Long.valueOf(SampleData.LATE), -1L));
  }

  @Test
  @Tag("long")
  void eachKeyThatIsNotImportedIsNamed() {
    var source = keep(RedisServer.startRecent("redis", OPEN));
    var large = "x".repeat(11 << 20);
    write(source, List.of(List.of("SET", "large", large), List.of("RPUSH", "item", "a", large, "b"),
        List.of("SET", "k".repeat(2_000), "1"), List.of("VADD", "vectors", "VALUES", "2", "1", "2", "a"),
        List.of("ARSET", "array", "0", "x", "12", "1.5"), List.of("SET", "same", "1"), List.of("SET", "other", "new"),
        List.of("XADD", "released", "IDMP", "producer", "1", "*", "a", "b"), List.of("SADD", "added", "a")));
    call(cluster.port(0), "MSET", "same", "1", "other", "old", "only here", "1");
    var file = save(source);
    var unfit = new String[] {"\"large\"", "\"item\"", "its name has 2000 bytes", "module type vectorset",
        "type array"};
    var dry = run("import", file, "--dry-run");
    assertThat(dry.exit()).as(dry.text()).isEqualTo(2);
    assertThat(dry.text()).contains(unfit).contains("do not fit: 5.", "MB on disk");
    assertThat(call(cluster.port(0), "DBSIZE")).isEqualTo(3L);
    var first = run("import", file);
    assertThat(first.exit()).as(first.text()).isEqualTo(2);
    assertThat(first.text()).contains(unfit).contains("skipped \"other\": it exists", "Imported 2 keys. 1 were there");
    assertThat(call(cluster.port(0), "MGET", "other", "item")).isEqualTo(Arrays.asList("old", null));
    var compared = run("import", address(source), "--verify");
    assertThat(compared.exit()).as(compared.text()).isEqualTo(2);
    assertThat(compared.text()).contains("\"other\" differs: its content", "\"only here\" differs: the source lacks it",
        "3 keys are equal. Differences: 7.");
    assertThat(run("import", file, "--replace").text()).contains("Imported 4 keys.");
    assertThat(call(cluster.port(0), "GET", "other")).isEqualTo("new");
  }

  @Test
  void aFileThatIsCutShortWritesNothing() throws IOException {
    var source = keep(RedisServer.start(OPEN));
    fill(source, false);
    var whole = Files.readAllBytes(save(source));
    var refused = run("import", Files.write(directory.resolve("cut.rdb"), Arrays.copyOf(whole, whole.length - 100)));
    assertThat(refused.exit()).isOne();
    assertThat(refused.err()).contains("is cut short at byte " + (whole.length - 100), "the key \"").hasLineCount(1);
    assertThat(call(cluster.port(0), "DBSIZE")).isEqualTo(0L);
    assertThat(directory.resolve("state")).doesNotExist();
  }

  @Test
  @Tag("long")
  void aServerWithTlsThatForbidsReplicationIsScanned() {
    var certificates = directory.resolve("tls");
    assertSucceeds(Torc.run("certificates", "--out", certificates.toString(), "127.0.0.1"));
    int port = Ports.base(1);
    var source = keep(RedisServer.startRecent("redis",
        with(OPEN, "--tls-port", Integer.toString(port), "--tls-cert-file", certificates + "/127.0.0.1.pem",
            "--tls-key-file", certificates + "/127.0.0.1-key.pem", "--tls-auth-clients", "no")));
    fill(source, true);
    call(source.port(), "ACL", "SETUSER", "mover", "on", ">p@ss/word", "~*", "+@all", "-psync", "-sync", "-replconf");
    var address = "rediss://mover:p%40ss%2Fword@127.0.0.1:" + port;
    assertThat(run("import", address).err()).contains("--source-cacert").doesNotContain("word");
    var scanned = run("import", address, "--follow", "--source-cacert", certificates.resolve("ca.pem"));
    assertThat(scanned.exit()).as(scanned.text()).isEqualTo(2);
    assertThat(scanned.err()).contains("refuses replication", "a scan misses");
    assertExportEquals(source);
  }

  @Test
  @Tag("long")
  void allShardsOfARedisClusterAreFollowed() {
    var shards = Stream.generate(() -> keep(RedisServer.start(with(OPEN, "--cluster-enabled", "yes")))).limit(2)
        .toList();
    call(shards.get(0).port(), "CLUSTER", "ADDSLOTSRANGE", "0", "8191");
    call(shards.get(1).port(), "CLUSTER", "ADDSLOTSRANGE", "8192", "16383");
    call(shards.get(0).port(), "CLUSTER", "MEET", "127.0.0.1", Integer.toString(shards.get(1).port()));
    shards.forEach(shard -> Eventually.that("the shards have met", LIMIT,
        () -> call(shard.port(), "CLUSTER", "INFO").toString().contains("cluster_state:ok")));
    Runnable count = () -> assertThat(List.of(call(shards.get(0).port(), "INCR", "b"),
        call(shards.get(1).port(), "INCR", "a"))).allMatch(Long.class::isInstance);
    count.run();
    follow(shards.getFirst());
    Eventually.that("both snapshots are imported", LIMIT, () -> call(cluster.port(0), "EXISTS", "a", "b").equals(2L));
    count.run();
    assertSucceeds(run("import", address(shards.getFirst()), "--finish"));
    assertThat(call(cluster.port(0), "MGET", "a", "b")).isEqualTo(List.of("2", "2"));
    assertThat(call(cluster.port(0), "DBSIZE")).isEqualTo(2L);
  }

  /** It leaves a node dead, so it comes last. */
  @Test
  @Order(Integer.MAX_VALUE)
  void eachCommandIsAppliedOnceWhateverIsInterrupted() {
    var source = keep(RedisServer.startRecent("redis", with(OPEN, "--repl-diskless-sync", "no")));
    var isOver = new AtomicBoolean();
    var writer = CompletableFuture.runAsync(() -> writeUntil(isOver, source), Thread::startVirtualThread);
    try {
      var first = follow(source);
      awaitFollowed(source);
      call(source.port(), "CLIENT", "KILL", "TYPE", "replica");
      awaitFollowed(source);
      expireWhileStopped(source, first);
      follow(source);
      awaitFollowed(source);
      cluster.kill(2);
      write(source, List.of(List.of("MSETEX", "2", "unknown", "1", "command", "2", "PXAT", SampleData.LATE),
          List.of("FUNCTION", "LOAD", SampleData.LIBRARY)));
      awaitFollowed(source);
    } finally {
      isOver.set(true);
      writer.join();
    }
    assertSucceeds(run("import", address(source), "--finish"));
    assertThat(imports.getLast().onExit().join().exitValue()).isZero();
    assertThat(directory.resolve("state")).doesNotExist();
    assertThat(call(cluster.port(0), "HGETALL", "session")).isEqualTo(List.of("user", "ann", "seen", "now"));
    assertThat(call(cluster.port(0), "FCALL", "answer", "0")).isEqualTo(42L);
    assertExportEquals(source);
  }

  /** A key expires in the cluster while the import is stopped. The source extends it meanwhile. */
  private void expireWhileStopped(RedisServer source, Process running) {
    write(source, List.of(List.of("HSET", "session", "user", "ann"), List.of("PEXPIREAT", "session", SampleData.LATE)));
    awaitFollowed(source);
    running.destroyForcibly().onExit().join();
    call(cluster.port(0), "PEXPIRE", "session", "1");
    write(source, List.of(List.of("HSET", "session", "seen", "now"), List.of("PERSIST", "session")));
  }

  private static void writeUntil(AtomicBoolean isOver, RedisServer source) {
    try (var socket = source.connect()) {
      for (int i = 0; !isOver.get(); i++) {
        SampleData.run(socket, List.of(List.of("SELECT", Integer.toString(i % 2)), List.of("INCR", "count"),
            List.of("RPUSH", "queue", "job " + i), List.of("XADD", "log", "MAXLEN", "~", "100", "*", "n", "" + i),
            List.of("EVAL", "return redis.call('INCRBY', 'sum', #redis.call('LRANGE', 'queue', 0, 2))", "0")));
        Eventually.pass(Duration.ofMillis(10));
      }
    }
  }

  /** Returns when a command that the source runs now has reached the cluster. */
  private void awaitFollowed(RedisServer source) {
    var mark = call(source.port(), "INCR", "mark").toString();
    Eventually.that("the cluster has the mark " + mark + "; see " + directory, LIMIT,
        () -> mark.equals(call(cluster.port(0), "GET", "mark")));
  }

  private Process follow(RedisServer source) {
    imports.add(Torc.start(directory.resolve("follow.log"), line("import", address(source), "--follow")));
    return imports.getLast();
  }

  private void assertExportEquals(RedisServer source) {
    assertSucceeds(run("export", directory.resolve("dump.rdb")));
    assertThat(digest(exportedCopy())).isEqualTo(digest(source));
  }

  private RedisServer exportedCopy() {
    return keep(RedisServer.startRecent("redis", with(OPEN, "--dir", directory.toString())));
  }

  private static Object digest(RedisServer server) {
    return call(server.port(), "DEBUG", "DIGEST");
  }

  private static void assertSucceeds(Program program) {
    assertThat(program.exit()).as(program.text()).isZero();
  }

  private Program run(String command, Object... arguments) {
    return Torc.run(line(command, arguments));
  }

  private String[] line(String command, Object... arguments) {
    var state = command.equals("import") ? Stream.of("--state", directory.resolve("state")) : Stream.empty();
    return Stream.of(Stream.of(command, "--port", cluster.port(0)), Stream.of(arguments), state).flatMap(part -> part)
        .map(Object::toString).toArray(String[]::new);
  }

  private static String[] with(String[] options, String... more) {
    return Stream.concat(Stream.of(options), Stream.of(more)).toArray(String[]::new);
  }

  private RedisServer keep(RedisServer server) {
    servers.add(server);
    return server;
  }

  private static String address(RedisServer server) {
    return "redis://127.0.0.1:" + server.port();
  }

  private static void fill(RedisServer server, boolean fieldsExpire) {
    try (var socket = server.connect()) {
      SampleData.write(socket, fieldsExpire);
    }
  }

  private static void write(RedisServer server, List<List<String>> commands) {
    try (var socket = server.connect()) {
      SampleData.run(socket, commands);
    }
  }

  private static Path save(RedisServer server) {
    assertThat(call(server.port(), "SAVE")).isEqualTo("OK");
    return Path.of(((List<?>) call(server.port(), "CONFIG", "GET", "dir")).getLast().toString(), "dump.rdb");
  }

  private static Object call(int port, String... words) {
    try (var socket = RespSocket.connect(port)) {
      return socket.call(words);
    }
  }
}
