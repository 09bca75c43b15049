package dev.torc.compat.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.interpreter.RandomWrites;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.Ports;
import dev.torc.compat.process.Program;
import dev.torc.compat.process.RedisServer;
import dev.torc.compat.process.Torc;
import dev.torc.compat.resp.KvReply;
import dev.torc.compat.resp.RespSocket;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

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

  /** Each transaction moves an amount between two accounts, and a job between two queues. */
  @Test
  void aFileOfABusyClusterHasOnlyWholeTransactions() {
    call(cluster.port(0), "EVAL", "for i = 1, 500 do redis.call('SET', 'account:' .. i, 10)"
        + " redis.call('RPUSH', 'queue:' .. i % 20, i) end", "0");
    var isOver = new AtomicBoolean();
    var writer = CompletableFuture.supplyAsync(() -> transferUntil(isOver), Thread::startVirtualThread);
    try {
      assertSucceeds(Program.run("redis-cli", "-p", "" + cluster.port(1), "--rdb", directory + "/fetched.rdb"));
      assertSucceeds(run("export", directory.resolve("exported.rdb")));
    } finally {
      isOver.set(true);
    }
    assertThat(writer.join()).isGreaterThan(10);
    for (var file : List.of("fetched.rdb", "exported.rdb")) {
      var copy = keep(RedisServer.start(with(OPEN, "--dir", directory.toString(), "--dbfilename", file)));
      assertThat(call(copy.port(), "EVAL", """
          local sum, jobs = 0, 0
          for i = 1, 500 do
            sum = sum + redis.call('GET', 'account:' .. i)
            jobs = jobs + redis.call('LLEN', 'queue:' .. i - 1)
          end
          return {sum, jobs}""", "0")).as(file).isEqualTo(List.of(5_000L, 500L));
    }
  }

  /** Returns the number of transactions. */
  private static int transferUntil(AtomicBoolean isOver) {
    var random = new SplittableRandom(1);
    int count = 0;
    try (var torc = cluster.connect(0)) {
      for (; !isOver.get(); count++) {
        assertThat(ask(torc, "MULTI; DECR account:%d; INCR account:%d; RPOPLPUSH queue:%d queue:%d; EXEC"
            .formatted(random.nextInt(1, 501), random.nextInt(1, 501), random.nextInt(20), random.nextInt(20)))
            .getLast()).isInstanceOf(List.class);
      }
    }
    return count;
  }

  /**
   * The Redis of the tests lacks JSON. So the source is an export, with the commands that Redis would log behind it.
   */
  @Test
  void documentsReturnFromAnExportAndFollowTheirCommands() throws IOException {
    var large = "[\"" + "x".repeat(300_000) + "\"]";
    call(cluster.port(0), "JSON.MSET", "small", "$", "{\"n\":1}", "large", "$", large);
    var file = directory.resolve("dump.rdb");
    assertSucceeds(Program.run("redis-cli", "-p", Integer.toString(cluster.port(2)), "--rdb", file.toString()));
    Files.writeString(file, RespSocket.command("JSON.NUMINCRBY", "small", "$.n", "2")
        + RespSocket.command("JSON.SET", "later", ".", "true"), StandardOpenOption.APPEND);
    call(cluster.port(0), "FLUSHALL");
    assertSucceeds(run("import", file));
    assertThat(call(cluster.port(1), "JSON.MGET", "small", "large", "later", "."))
        .isEqualTo(List.of("{\"n\":3}", large, "true"));
  }

  /** Each file has a snapshot without keys, whose checksum is off. */
  @Test
  void aDocumentThatAnOlderSourceHasEmptiedIsNotLostInSilence() throws IOException {
    var commands = RespSocket.command("JSON.MSET", "emptied", "$", "{\"a\":1}", "kept", "$", "[1,2]", "gone", "$", "1")
        + RespSocket.command("JSON.DEL", "emptied", "$.a") + RespSocket.command("JSON.DEL", "kept", "$[0]")
        + RespSocket.command("JSON.DEL", "gone", "$");
    for (var version : List.of("7.2.4", "8.0.2")) {
      var file = directory.resolve(version + ".aof");
      Files.writeString(file, "REDIS0011\372\011redis-ver\005" + version + "\377" + "\0".repeat(8) + commands,
          StandardCharsets.ISO_8859_1);
      call(cluster.port(0), "FLUSHALL");
      var imported = run("import", file);
      if (version.startsWith("7")) {
        assertThat(imported.exit()).as(imported.text()).isEqualTo(2);
        assertThat(imported.err()).contains("skipped \"emptied\"").doesNotContain("\"kept\"", "\"gone\"");
      } else {
        assertSucceeds(imported);
      }
      assertThat(call(cluster.port(1), "JSON.MGET", "emptied", "kept", "gone", "."))
          .isEqualTo(Arrays.asList(null, "[2]", null));
    }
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
  void aBackupIsExportedWhateverTheLimitOfItsKeys() {
    var key = "k".repeat(2_000);
    try (var wide = Cluster.start("transfer-wide", 1, "client.max-key=4096")) {
      assertThat(call(wide.port(0), "SET", key, "kept")).isEqualTo("OK");
      assertSucceeds(Torc.run("backup", "wide", "--port", Integer.toString(wide.port(0))));
      assertSucceeds(run("export", directory.resolve("dump.rdb"), wide.home(0).resolve("backups/wide")));
    }
    var copy = keep(RedisServer.start(with(OPEN, "--dir", directory.toString())));
    assertThat(call(copy.port(), "GET", key)).isEqualTo("kept");
  }

  /** The user default of the backup has a retired password, and may read nothing. */
  @Test
  @Tag("long")
  void accessToATargetIsEnoughToExportAndImportItsBackup() throws IOException {
    var target = Files.createDirectory(directory.resolve("target"));
    try (var old = Cluster.start("transfer-retired", 1); var torc = old.connect(0)) {
      assertThat(ask(torc, "SET cart milk; ACL SETUSER default resetpass >retired -@read -@keyspace"))
          .containsOnly("OK");
      assertSucceeds(Torc.run("backup", "night", "--to", "" + target, "--port", "" + old.port(0), "--pass", "retired"));
      assertThat(ask(torc, "ACL SETUSER default nopass +@all")).containsOnly("OK");
    }
    assertSucceeds(run("export", directory.resolve("dump.rdb"), target, "--backup", "night"));
    assertThat(directory.toFile().list()).containsExactlyInAnyOrder("dump.rdb", "target");
    assertThat(call(exportedCopy().port(), "GET", "cart")).isEqualTo("milk");
    assertSucceeds(run("import", target));
    assertThat(call(cluster.port(0), "GET", "cart")).isEqualTo("milk");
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
  @Tag("long")
  void aLargeKeyHasItsExpiryFromItsFirstPartOn() {
    var source = keep(RedisServer.start(OPEN));
    call(source.port(), "EVAL", "for i = 1, 60000 do redis.call('SADD', 'large', i) end return 0", "0");
    write(source, "PEXPIREAT large " + SampleData.LATE);
    imports.add(Torc.start(directory.resolve("import.log"), line("import", save(source))));
    Eventually.that("the key has begun", LIMIT, () -> call(cluster.port(0), "EXISTS", "large").equals(1L));
    var expiry = call(cluster.port(0), "PEXPIRETIME", "large");
    assertThat(imports.getLast().onExit().join().exitValue()).isZero();
    assertThat(expiry).isEqualTo(Long.valueOf(SampleData.LATE));
    assertThat(call(cluster.port(0), "SCARD", "large")).isEqualTo(60_000L);
  }

  @Test
  @Tag("long")
  void aStreamWithoutEntriesKeepsItsGroupsWhateverTheirSize() {
    var source = keep(RedisServer.start(OPEN));
    write(source, "XADD jobs 7-1 f v; XGROUP CREATE jobs g $ ENTRIESREAD 1; XDEL jobs 7-1");
    call(source.port(), "EVAL", "for i = 1, 5000 do redis.call('XGROUP', 'CREATECONSUMER', 'jobs', 'g', i) end", "0");
    assertSucceeds(run("import", save(source)));
    assertThat(call(cluster.port(0), "XINFO", "GROUPS", "jobs").toString())
        .contains("name, g, consumers, 5000", "last-delivered-id, 7-1").doesNotContain("first");
  }

  /** The large stream is in the snapshot, and the other one in the commands behind it. */
  @Test
  void aStreamKeepsItsProducersAndItsReleasedEntries() {
    var source = keep(RedisServer.startRecent("redis", with(OPEN, "--dir", "" + directory, "--appendfsync", "always")));
    var state = "XCFGSET # IDMP-DURATION 900; XADD # IDMP p m * f v; XGROUP CREATE # g 0"
        + "; XREADGROUP GROUP g c COUNT 1 STREAMS # >; XNACK # g FATAL IDS 1 1-1";
    write(source, "XADD large 1-1 f " + "v".repeat(1 << 20) + "; " + state.replace("#", "large"));
    write(source, "CONFIG SET appendonly yes");
    Eventually.that("the base is written", LIMIT,
        () -> call(source.port(), "INFO", "persistence").toString().contains("aof_rewrite_in_progress:0"));
    var trimmed = "XADD trimmed DELREF IDMPAUTO p MAXLEN 0 * f v";
    write(source, "XADD logged 1-1 f v; " + state.replace("#", "logged") + "; " + trimmed + "; " + trimmed);
    assertSucceeds(run("import", directory.resolve("appendonlydir")));
    var questions = "XADD # IDMP p m * f v; XRANGE # (1-1 +; XPENDING # g - + 9; XINFO GROUPS #";
    try (var torc = cluster.connect(0); var redis = source.connect()) {
      for (var lines : List.of(questions.replace("#", "large"), questions.replace("#", "logged"),
          trimmed + "; XLEN trimmed")) {
        assertThat(ask(torc, lines)).as(lines).isEqualTo(ask(redis, lines));
      }
      assertThat(ask(torc, "XINFO STREAM logged").toString()).contains("idmp-duration, 900");
      var scanned = run("import", address(source), "--scan", "--replace", "--match", "large");
      assertSucceeds(scanned);
      assertThat(scanned.err()).contains("left out: the ids of IDMP in \"large\"");
      assertThat(ask(torc, "XPENDING large g - + 9")).isEqualTo(ask(redis, "XPENDING large g - + 9"));
      assertThat(((List<?>) torc.call("XINFO", "STREAM", "large")).subList(0, 20).toString())
          .contains("idmp-duration, 900");
    }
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
  void aServerWithTlsThatForbidsReplicationIsScannedOnlyOnRequest() {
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
    assertFails(run("import", address, "--follow", "--source-cacert", certificates.resolve("ca.pem")), "with --scan");
    assertThat(call(cluster.port(0), "DBSIZE")).isEqualTo(0L);
    var scanned = run("import", address, "--scan", "--source-cacert", certificates.resolve("ca.pem"));
    assertSucceeds(scanned);
    assertThat(scanned.err()).contains("a scan misses");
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

  @Test
  @Tag("long")
  void aRedisClusterIsFollowedThroughAFailover() {
    var master = keep(RedisServer.start(with(OPEN, "--cluster-enabled", "yes")));
    var replica = keep(RedisServer.start(with(OPEN, "--cluster-enabled", "yes")));
    write(master, "CLUSTER ADDSLOTSRANGE 0 16383; CLUSTER MEET 127.0.0.1 " + replica.port());
    var id = call(master.port(), "CLUSTER", "MYID").toString();
    Eventually.that("the nodes have met", LIMIT, () -> call(replica.port(), "CLUSTER", "REPLICATE", id).equals("OK"));
    Eventually.that("the master names its replica", LIMIT, () -> call(master.port(), "INCR", "n") instanceof Long
        && call(master.port(), "CLUSTER", "SLOTS").toString().contains(", " + replica.port() + ","));
    follow(master);
    awaitFollowed(master);
    master.close();
    write(replica, "CLUSTER FAILOVER TAKEOVER");
    Eventually.that("the replica serves", LIMIT, () -> call(replica.port(), "INCR", "n") instanceof Long);
    awaitFollowed(replica);
    assertSucceeds(run("import", address(replica), "--finish"));
    assertExportEquals(replica);
  }

  @Test
  @Tag("long")
  void anImportFinishesOnlyAtAServerThatHasAllWrites() {
    var master = keep(RedisServer.start(OPEN));
    var replica = keep(RedisServer.start(with(OPEN, "--replicaof", "127.0.0.1", Integer.toString(master.port()))));
    Eventually.that("the replica is linked", LIMIT,
        () -> call(replica.port(), "ROLE").toString().contains("connected"));
    follow(master);
    awaitFollowed(master);
    master.close();
    Eventually.that("the import names the dead source", LIMIT,
        () -> Files.readString(directory.resolve("follow.log")).contains("lag: unknown"));
    assertFails(run("import", address(keep(RedisServer.start(OPEN))), "--finish"), "is another server");
    assertFails(run("import", address(replica), "--finish"), "link to its master is down");
    write(replica, "REPLICAOF NO ONE; INCR mark");
    assertSucceeds(run("import", address(replica), "--finish"));
    assertThat(call(cluster.port(0), "GET", "mark")).isEqualTo("2");
  }

  @Test
  @Tag("long")
  void progressDoesNotHoldForAnEmptiedClusterOrAnotherOne() throws IOException {
    var source = keep(RedisServer.start(OPEN));
    var rehearsal = follow(source);
    awaitFollowed(source);
    rehearsal.destroyForcibly().onExit().join();
    empty();
    assertFails(run("import", address(source), "--finish"), "the cluster was emptied");
    Files.writeString(directory.resolve("state/import.properties"), "cluster=abc\n", StandardOpenOption.APPEND);
    assertFails(run("import", address(source), "--finish"), "has written into the cluster abc, but this is");
  }

  @Test
  @Tag("long")
  void theBaseOfAnAppendOnlyDirectoryComesWithTheLaterWrites() {
    var source = appendOnly("yes");
    write(source, "SET other 1; SELECT 2; SET k 1; SELECT 1; SET k:gone 1; FLUSHDB; MSET k 1 other 2; SELECT 0; MULTI"
        + "; SET k:limit 0 PX 20; INCR k:limit; SET k 1 PX 20; INCR k; PEXPIREAT k " + SampleData.LATE + "; EXEC");
    assertSucceeds(
        run("import", directory.resolve("appendonlydir/appendonly.aof.1.base.rdb"), "--match", "k*", "--db", "0,1"));
    try (var torc = cluster.connect(0)) {
      assertThat(Stream.of("KEYS *", "GET k", "PEXPIRETIME k", "SELECT 1", "KEYS *", "SELECT 2", "KEYS *")
          .map(line -> torc.call(line.split(" "))))
          .containsExactly(List.of("k"), "2", Long.valueOf(SampleData.LATE), "OK", List.of("k"), "OK", List.of());
    }
  }

  @Test
  @Tag("long")
  void withoutReplaceOnlyTheLibrariesOfTheImportChange() throws IOException {
    var source = appendOnly("yes");
    Stream.of("app", "own").forEach(name -> call(cluster.port(0), "FUNCTION", "LOAD", library(name, 1)));
    Stream.of("app", "new").forEach(name -> call(source.port(), "FUNCTION", "LOAD", library(name, 2)));
    var file = Files.copy(save(source), directory.resolve("with-commands.aof"));
    var later = Stream
        .of(List.of("LOAD", library("own", 2)), List.of("DELETE", "own"), List.of("LOAD", library("new", 3)))
        .map(it -> "*3\r\n$8\r\nFUNCTION\r\n$%d\r\n%s\r\n$%d\r\n%s\r\n".formatted(it.getFirst().length(), it.getFirst(),
            it.getLast().length(), it.getLast()));
    Files.writeString(file, String.join("", later.toList()), StandardOpenOption.APPEND);
    var imported = run("import", file);
    assertThat(imported.exit()).as(imported.text()).isEqualTo(2);
    assertThat(imported.err()).contains("name=app", "name=own", "the deletion of the library own");
    assertThat(Stream.of("app", "own", "new").map(name -> call(cluster.port(0), "FCALL", name, "0")))
        .containsExactly(1L, 1L, 3L);
  }

  /** The cluster is as an earlier import of the same files has left it, and has a key and a library of its own. */
  @Test
  void theCommandsOfASourceMeetNoFormerValueAndFlushOnlyItsLibraries() {
    var source = appendOnly("yes");
    write(source, "RPUSH jobs a b; INCRBY balance 100; SADD a 1; SUNIONSTORE both a b; MSET w_a 2 w_b 1"
        + "; SORT jobs BY w_* STORE ranking; SELECT 1; SETNX leader new");
    write(source, List.of(List.of("FUNCTION", "LOAD", library("gone", 1)), List.of("FUNCTION", "FLUSH"),
        List.of("FUNCTION", "LOAD", library("app", 2))));
    try (var torc = cluster.connect(0)) {
      Stream.of("own", "app").forEach(name -> torc.call("FUNCTION", "LOAD", library(name, 1)));
      ask(torc, "RPUSH jobs a b; SET balance 100; SADD b 2; SET w_a 0; SELECT 1; SET leader old; SELECT 0");
      var imported = run("import", directory.resolve("appendonlydir"), "--replace");
      assertSucceeds(imported);
      assertThat(ask(torc, "LRANGE jobs 0 -1; GET balance; SMEMBERS both; SMEMBERS b; LRANGE ranking 0 -1; DBSIZE"))
          .containsExactly(List.of("a", "b"), "100", List.of("1"), List.of("2"), List.of("b", "a"), 8L);
      assertThat(ask(torc, "SELECT 1; GET leader")).containsExactly("OK", "new");
      assertThat(torc.call("FUNCTION", "LIST").toString()).contains("own", "app").doesNotContain("gone");
      assertThat(ask(torc, "FCALL own 0; FCALL app 0")).containsExactly(1L, 2L);
      assertThat(imported.err()).contains("1 keys that the cluster had before are not in the source, such as \"b\"");
    }
  }

  @Test
  @Tag("long")
  void aSortThatWouldReadAFormerKeyIsSkipped() {
    write(appendOnly("yes"), "RPUSH ids a b; HSET b:w f 1; SORT ids BY *:w->f STORE ranking");
    call(cluster.port(0), "HSET", "a:w", "f", "2");
    var imported = run("import", directory.resolve("appendonlydir"), "--replace");
    assertThat(imported.exit()).as(imported.text()).isEqualTo(2);
    assertThat(imported.err()).contains("skipped \"ranking\"");
    assertThat(call(cluster.port(0), "HGET", "a:w", "f")).isEqualTo("2");
  }

  @Test
  @Tag("long")
  void aSwitchToAClusterWithKeysOfARehearsalSucceedsOnlyIfTheyAreAccepted() {
    var source = keep(RedisServer.start(OPEN));
    call(cluster.port(0), "RPUSH", "queue", "done");
    assertThat(run("import", address(source), "--replace").err()).contains("those that the source lacks stay");
    follow(source, "--replace");
    awaitFollowed(source);
    var refused = run("import", address(source), "--finish", "--replace");
    assertThat(refused.exit()).as(refused.text()).isEqualTo(2);
    assertThat(refused.err()).contains("such as \"queue\"", "--keep-others");
    follow(source, "--replace");
    awaitFollowed(source);
    assertSucceeds(run("import", address(source), "--finish", "--replace", "--keep-others"));
    assertThat(call(cluster.port(0), "LLEN", "queue")).isEqualTo(1L);
  }

  /** The manual lets applications start at the end, and that of format 4 at the line about all commands. */
  @Test
  @Tag("long")
  void noExpiryIsHeldInAnExportOrWhenApplicationsMayStart() throws IOException {
    var source = keep(RedisServer.start(OPEN));
    var names = IntStream.range(0, 1_000).mapToObj(i -> "session:" + i).toList();
    write(source, names.stream().map(name -> List.of("SET", name, "", "PXAT", SampleData.LATE)).toList());
    follow(source);
    awaitFollowed(source);
    assertExportEquals(source);
    var log = directory.resolve("finish.log");
    imports.add(Torc.start(log, line("import", address(source), "--finish")));
    Eventually.that("applications may start", LIMIT, () -> Files.readString(log).contains("All commands are applied"));
    try (var torc = cluster.connect(0)) {
      assertThat(Contents.ask(torc, names.stream().map(name -> List.of("PEXPIRETIME", name)).toList()))
          .containsOnly(Long.valueOf(SampleData.LATE));
    }
    assertThat(imports.getLast().onExit().join().exitValue()).as(Files.readString(log)).isZero();
  }

  @Test
  @Tag("long")
  void aPartOfABackupChangesNoOtherKeyAndNamesTheSiblingsThatItCannotKeep() {
    try (var torc = cluster.connect(0)) {
      Stream.of("cart:gone", "cart:resolved", "cart:latest").forEach(
          key -> Stream.of("milk", "bread").forEach(value -> torc.call("KV.SET", key, value, "CONTEXT", "")));
      torc.call("FUNCTION", "LOAD", library("app", 1));
      var target = directory.resolve("target").toFile();
      assertThat(target.mkdir()).isTrue();
      assertSucceeds(run("backup", "night", "--to", target));
      torc.call("FUNCTION", "LOAD", "REPLACE", library("app", 2));
      ask(torc, "DEL cart:gone cart:latest; SET cart:resolved bread; KV.POLICY SET cart:latest CONFLICT LATEST");
      var first = run("import", target, "--backup", "night", "--match", "cart:*");
      assertThat(first.exit()).as(first.text()).isEqualTo(2);
      assertThat(first.err()).contains("\"cart:resolved\": it exists with other siblings",
          "the siblings of \"cart:latest\": the cluster does not keep them").doesNotContain("cart:gone", "library");
      assertThat(Stream.of("cart:gone", "cart:resolved", "cart:latest")
          .map(key -> KvReply.call(torc, "KV.GET", key).siblings()))
          .containsExactly(List.of("bread", "milk"), List.of("bread"), List.of("bread"));
      assertSucceeds(run("import", target, "--backup", "night", "--match", "cart:r*", "--replace"));
      assertThat(KvReply.call(torc, "KV.GET", "cart:resolved").siblings()).containsExactly("bread", "milk");
      assertThat(torc.call("FCALL", "app", "0")).isEqualTo(2L);
    }
  }

  @Test
  @Tag("long")
  void aBackupThatIsContinuedWithReplaceKeepsSiblingsAndNamesAHiddenHash() {
    try (var torc = cluster.connect(0)) {
      torc.call("HSET", "mixed", "item", "milk");
      Stream.of("milk", "bread").forEach(value -> torc.call("KV.SET", "cart", value, "CONTEXT", ""));
      torc.call("KV.SET", "mixed", "text", "CONTEXT", "");
      var target = directory.resolve("target").toFile();
      assertThat(target.mkdir()).isTrue();
      assertSucceeds(run("backup", "day", "--to", target));
      // The pause holds the import at its first write, which follows its choice of siblings.
      assertThat(Stream.of(0, 1, 2).map(node -> call(cluster.port(node), "CLIENT", "PAUSE", "120000", "WRITE")))
          .containsOnly("OK");
      try {
        imports.add(Torc.start(directory.resolve("first.log"), line("import", target, "--backup", "day")));
        Eventually.that("the siblings are chosen; see " + directory, LIMIT,
            () -> Files.exists(directory.resolve("state/unpacked-backup/chosen-siblings")));
        imports.getLast().destroyForcibly().onExit().join();
      } finally {
        Stream.of(0, 1, 2).forEach(node -> call(cluster.port(node), "CLIENT", "UNPAUSE"));
      }
      var continued = run("import", target, "--backup", "day", "--replace");
      assertThat(continued.exit()).as(continued.text()).isEqualTo(2);
      assertThat(continued.text()).contains("Continuing", "skipped a sibling of \"mixed\": it is a hash");
      assertThat(Stream.of("cart", "mixed").map(key -> KvReply.call(torc, "KV.GET", key).siblings()))
          .containsExactly(List.of("bread", "milk"), List.of("text"));
    }
  }

  private static String library(String name, int answer) {
    return "#!lua name=%s\nredis.register_function('%s', function() return %d end)".formatted(name, name, answer);
  }

  private static List<Object> ask(RespSocket socket, String lines) {
    return Stream.of(lines.split("; ")).map(line -> socket.call(line.split(" "))).toList();
  }

  /** It leaves many deleted elements, which later scans would pass. */
  @Order(Integer.MAX_VALUE - 1)
  @ParameterizedTest
  @ValueSource(strings = {"yes", "no"})
  @Tag("long")
  void anAppendOnlyDirectoryMayHaveCommandsOfAnySize(String withSnapshot) throws IOException {
    var source = appendOnly(withSnapshot);
    fill(source, true);
    write(source, "BGREWRITEAOF");
    Eventually.that("the base is written", LIMIT,
        () -> !Files.exists(directory.resolve("appendonlydir/appendonly.aof.1.incr.aof")));
    write(source, "RPUSH new" + " item".repeat(110_000) + "; RENAME new live; LPOP live; PERSIST set:5");
    assertSucceeds(run("import", directory.resolve("appendonlydir")));
    assertExportEquals(source);
    Files.writeString(directory.resolve("appendonlydir/appendonly.aof.2.incr.aof"), "*2\r\n",
        StandardOpenOption.APPEND);
    assertFails(run("import", directory.resolve("appendonlydir")), "is cut short behind byte");
  }

  /** A template, a hash with it, a set whose member expires, and a marked string. HIMPORT is logged as RESTORE. */
  @Test
  @Tag("long")
  void theKeysOfRedis812ArriveOrAreNamed() throws IOException {
    var file = directory.resolve("appendonly.aof");
    var hex = HexFormat.ofDelimiter(" ");
    try (var out = new PrintStream(Files.newOutputStream(file))) {
      out.print("REDIS0017");
      out.write(hex.parseHex("f2 05 01 01 61 20 01 68 05 01 78 23 01 73 09" + " 00".repeat(7)
          + " 01 01 01 6d f1 00 01 7a 01 31 ff" + " 00".repeat(8)));
      out.print("*5\r\n$7\r\nRESTORE\r\n$1\r\ni\r\n$1\r\n0\r\n$17\r\n");
      out.write(hex.parseHex("1f 01 01 01 61 01 79 11" + " 00".repeat(9)));
      out.print("\r\n$7\r\nREPLACE\r\n");
    }
    var imported = run("import", file);
    assertThat(imported.exit()).as(imported.text()).isEqualTo(2);
    assertThat(imported.text()).contains("skipped \"s\": members of the set expire");
    try (var torc = cluster.connect(0)) {
      assertThat(ask(torc, "HGET h a; HGET i a; GET z; EXISTS s")).containsExactly("x", "y", "1", 0L);
    }
  }

  @Test
  @Tag("long")
  void aCompressedFileAPipeAndOneDatabaseAreSources() throws IOException {
    var source = keep(RedisServer.start(OPEN));
    write(source, "MSET a 1 b 2 c 3; SELECT 1; SET c 4");
    var file = directory.resolve("dump.rdb.gz");
    try (var out = new GZIPOutputStream(Files.newOutputStream(file))) {
      Files.copy(save(source), out);
    }
    assertThat(List.of(run("import", file, "--match", "a"), run("import", address(source) + "/0", "--match", "c"),
        Program.run(List.of(with(new String[] {Torc.script()}, line("import", "-", "--match", "b"))),
            Torc.environment(), Files.readAllBytes(file))))
        .allSatisfy(it -> assertThat(it.text()).contains("Imported 1 keys. 0 were there"));
    assertSucceeds(run("import", file, "--verify", "--db", "0"));
  }

  static LongStream seeds() {
    long first = Long.getLong("transfer.from", 1);
    return LongStream.range(first, first + Long.getLong("transfer.seeds", 4));
  }

  /** With an even seed, the source deletes an expired key only when a command finds it. */
  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("long")
  void randomWritesArriveWhateverLagsOrIsKilled(long seed) {
    var source = keep(RedisServer.startRecent("redis", OPEN));
    var program = new RandomWrites(seed);
    var random = new SplittableRandom(seed);
    write(source, "DEBUG SET-ACTIVE-EXPIRE " + seed % 2);
    follow(source);
    try (var socket = source.connect()) {
      for (int round = 0; round < 6; round++) {
        write(socket, program, 3_000);
        var running = imports.getLast();
        if (round == 2 + seed % 3) {
          cluster.kill(random.nextInt(3));
          write(socket, program, 1_000);
          assertSucceeds(cluster.up());
        } else {
          Torc.signal(random.nextBoolean() ? "STOP" : "KILL", running.pid());
          write(socket, program, random.nextInt(3_000));
          Eventually.pass(Duration.ofMillis(random.nextInt(100, 1_000)));
          Torc.signal("CONT", running.isAlive() ? running.pid() : follow(source).pid());
        }
        awaitFollowed(source);
      }
    }
    assertSucceeds(run("import", address(source), "--finish"));
    assertEqualAfterRandomWrites(source);
  }

  @Test
  @Tag("long")
  void aFieldThatHasExpiredAtTheSourceIsNotPersistedBesideAnotherOne() {
    var source = keep(RedisServer.startRecent("redis", OPEN));
    write(source, "DEBUG SET-ACTIVE-EXPIRE 0");
    follow(source);
    awaitFollowed(source);

    write(source, "HSET h kept 1 gone 2; HEXPIRE h 9000 FIELDS 1 kept; HPEXPIRE h 20 FIELDS 1 gone; DEBUG SLEEP 0.05");
    write(source, "HPERSIST h FIELDS 2 kept gone");
    assertSucceeds(run("import", address(source), "--finish"));

    assertThat(call(cluster.port(0), "HGETALL", "h")).isEqualTo(List.of("kept", "1"));
  }

  @Test
  @Tag("long")
  void aPendingEntryThatTheSourceRemovesWithoutACommandForItsReplicasIsRemoved() {
    var source = keep(RedisServer.startRecent("redis", OPEN));
    follow(source);
    awaitFollowed(source);

    write(source, "SELECT 1; XADD s 1-1 a 1; XADD s 2-1 a 2; XGROUP CREATE s g 0; XREADGROUP GROUP g c STREAMS s >;"
        + " XDEL s 1-1; XDELEX s DELREF IDS 1 1-1; RENAME s t; MOVE t 0");
    assertSucceeds(run("import", address(source), "--finish"));

    assertThat(call(cluster.port(0), "XPENDING", "t", "g"))
        .isEqualTo(List.of(1L, "2-1", "2-1", List.of(List.of("c", "1"))));
  }

  /** It leaves a node dead, so it comes last. */
  @Test
  @Order(Integer.MAX_VALUE)
  @Tag("long")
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
    assertEqualAfterRandomWrites(source);
  }

  /** The first expiry of a key passes while the import is stopped. The source has removed it in time. */
  private void expireWhileStopped(RedisServer source, Process running) {
    running.destroyForcibly().onExit().join();
    write(source, "MULTI; HSET old user ann; PEXPIRE old 20; HSET old seen now; PERSIST old; RENAME old session; EXEC");
  }

  private static void writeUntil(AtomicBoolean isOver, RedisServer source) {
    var program = new RandomWrites(1);
    try (var socket = source.connect(); var random = source.connect()) {
      for (int i = 0; !isOver.get(); i++) {
        write(random, program, 3);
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

  private Process follow(RedisServer source, String... options) {
    imports
        .add(Torc.start(directory.resolve("follow.log"), with(line("import", address(source), "--follow"), options)));
    return imports.getLast();
  }

  /** The digest of Redis includes what has expired and is not deleted yet, and the cached count of a HyperLogLog. */
  private void assertEqualAfterRandomWrites(RedisServer source) {
    Eventually.pass(Duration.ofMillis(RandomWrites.LONGEST_MILLIS));
    assertSucceeds(run("import", address(source), "--verify"));
    assertSucceeds(run("export", directory.resolve("dump.rdb")));
    var copy = exportedCopy();
    Stream.of(source, copy).forEach(server -> write(server, List.of(List.of("DEBUG", "SET-ACTIVE-EXPIRE", "1"),
        List.of("EVAL", """
            for database = 0, 1 do
              redis.call('SELECT', database)
              for _, key in ipairs(redis.call('KEYS', '*:p?')) do redis.call('SET', key, redis.call('PFCOUNT', key)) end
              redis.call('SCAN', 0, 'COUNT', 1000000)
            end
            return 0""", "0"))));
    Eventually.that("the digests are equal", Duration.ofSeconds(10), () -> digest(copy).equals(digest(source)));
  }

  private RedisServer appendOnly(String withSnapshot) {
    return keep(RedisServer.startRecent("redis", with(OPEN, "--dir", directory.toString(), "--appendonly", "yes",
        "--appendfsync", "always", "--aof-timestamp-enabled", "yes", "--aof-use-rdb-preamble", withSnapshot)));
  }

  private static void assertFails(Program program, String reason) {
    assertThat(program.err()).contains(reason);
    assertThat(program.exit()).isOne();
  }

  private static void write(RespSocket socket, RandomWrites program, int commands) {
    for (int i = 0; i < commands; i++) {
      socket.call("MULTI");
      socket.call(program.next().toArray(String[]::new));
      socket.call("EXEC");
    }
  }

  private static void write(RedisServer server, String lines) {
    write(server, Stream.of(lines.split("; ")).map(line -> List.of(line.split(" "))).toList());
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
