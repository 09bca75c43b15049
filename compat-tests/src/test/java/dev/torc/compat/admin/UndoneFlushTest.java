package dev.torc.compat.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.Program;
import dev.torc.compat.process.Torc;
import dev.torc.compat.resp.RespSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The manual's commands undo a FLUSHALL that has ended some transfers. An export and a new cluster get the same. */
@Tag("system")
class UndoneFlushTest {
  private static final Path PAGE = Path.of("").toAbsolutePath().resolveSibling("docs/operate/backup.md");
  private static final Pattern BLOCK = Pattern.compile("(?s)```bash\n(.*?)```");
  private static final int ACCOUNTS = 8;
  private static final long EXACT_MILLIS = 1_000;
  /** Each type is in the backup, and changes after it. */
  private static final List<String> BEFORE_BACKUP = List.of("HSET hash a 1 b 2", "SADD set a b", "ZADD sorted 1 a 2 b",
      "XADD stream 1 f v", "XADD stream 2 f v", "XGROUP CREATE stream group 0", "JSON.SET document $ [1]",
      "SETRANGE large 2000000 a", "RPUSH renewed a b", "SET lasting v EX 900");
  private static final List<String> AFTER_BACKUP = List.of("PERSIST lasting", "HDEL hash a",
      "HEXPIREAT hash 4000000000 FIELDS 1 b", "SMOVE set other-set a", "ZINCRBY sorted 5 a",
      "XREADGROUP GROUP group reader STREAMS stream >", "XADD stream MAXLEN 2 3 f v", "XACK stream group 1",
      "JSON.ARRAPPEND document $ 2", "SETRANGE large 1000000 b", "RENAME large renamed", "DEL renewed",
      "RPUSH renewed c", "KV.SET plain v");
  private static final List<String> READS = List.of("TTL lasting", "HGETALL hash", "HEXPIRETIME hash FIELDS 1 b",
      "SMEMBERS set", "SMEMBERS other-set", "ZRANGE sorted 0 -1 WITHSCORES", "XRANGE stream - +",
      "XPENDING stream group", "JSON.GET document", "EXISTS large", "BITCOUNT renamed", "LRANGE renewed 0 -1",
      "GET plain");

  /** @param endedMillis {@link Long#MAX_VALUE} if it was not acknowledged */
  private record Transfer(String id, int from, int to, long beganMillis, long endedMillis) {}

  private final Path directory = Cluster.fresh("undo");
  private final String target = directory.resolve("backups").toString();
  private final ConcurrentLinkedDeque<Transfer> transfers = new ConcurrentLinkedDeque<>();
  private volatile boolean isStopped;
  private List<Object> ofEachType;

  @Test
  @Timeout(300)
  void theKeysOfTheMomentBeforeTheFlushReturnInEachWay() throws IOException {
    Files.createDirectory(Path.of(target));
    var section = Files.readString(PAGE).split("## Someone has run FLUSHALL", 2)[1].split("\n## ", 2)[0];
    var blocks = BLOCK.matcher(section).results().map(it -> it.group(1)).toList();
    Instant moment;
    List<Object> state;
    try (var cluster = Cluster.start("flushed", 3, Map.of("TORC_BACKUP_TARGET", target), Cluster.HASTE)) {
      Files.createSymbolicLink(directory.resolve("data"), cluster.data());
      transferUntilTheFlush(cluster);
      var line = run(blocks.getFirst(), cluster);
      assertThat(line.lines()).singleElement().asString().contains("user=\"default\"", "address=127.0.0.1:");
      var shown = timeAfter("--at ", blocks.getLast());
      moment = timeAfter("time=", line).minus(Duration.between(shown, timeAfter("time=", blocks.getFirst())));

      assertThat(run(blocks.getLast().replace(shown.toString(), moment.toString()), cluster))
          .contains("that --at can restore", "Restoring the moment " + moment, "Replayed ");
      assertThat(call(cluster, "MGET", "old", "new")).isEqualTo(List.of("in the backup", "after the flush"));
      assertThat(callEach(cluster, READS)).isEqualTo(ofEachType);
      state = state(cluster);
      assertIsOf(moment.toEpochMilli(), state);
    }
    var file = directory.resolve("dump.rdb").toString();
    torc("export", file, target, "--at", moment.toString());
    try (var restored = Cluster.start("restored", 3,
        Map.of("TORC_BACKUP_TARGET", target, "TORC_BACKUP_EVERY", "0", "TORC_BACKUP_RESTORE", moment.toString()),
        Cluster.HASTE)) {
      assertThat(state(restored)).isEqualTo(state);
      assertThat(callEach(restored, READS)).isEqualTo(ofEachType);
      assertThat(call(restored, "ACL", "USERS")).isEqualTo(List.of("default", "early"));
      assertThat(call(restored, "EXISTS", "new")).isEqualTo(0L);
      torc("import", file, "--verify", "--port", "" + restored.port(0));
    }
  }

  private void transferUntilTheFlush(Cluster cluster) {
    call(cluster, "SET", "old", "in the backup");
    callEach(cluster, BEFORE_BACKUP);
    var clients = IntStream.range(0, 2)
        .mapToObj(node -> CompletableFuture.runAsync(() -> transfer(cluster, node), Thread::startVirtualThread))
        .toList();
    try {
      Eventually.that("a backup is complete", Duration.ofSeconds(60),
          () -> Torc.run("backup", "--port", "" + cluster.port(0)).exit() == 0);
      call(cluster, "ACL", "SETUSER", "early");
      callEach(cluster, AFTER_BACKUP);
      ofEachType = callEach(cluster, READS);
      cluster.kill(2);
      cluster.up();
      long untilMillis = System.currentTimeMillis() + 4 * EXACT_MILLIS;
      Eventually.that("transfers follow the restart", Duration.ofSeconds(60),
          () -> transfers.getLast().beganMillis > untilMillis);
    } finally {
      isStopped = true;
      clients.forEach(CompletableFuture::join);
    }
    assertThat(call(cluster, "FLUSHALL")).isEqualTo("OK");
    call(cluster, "ACL", "SETUSER", "late");
    call(cluster, "MSET", "new", "after the flush", "old", "overwritten");
  }

  private void transfer(Cluster cluster, int node) {
    var random = new SplittableRandom(node);
    try (var socket = cluster.connect(node)) {
      for (int number = 0; !isStopped; number++) {
        int from = random.nextInt(ACCOUNTS);
        int to = random.nextInt(ACCOUNTS);
        long beganMillis = System.currentTimeMillis();
        socket.call("MULTI");
        socket.call("DECR", "account:" + from);
        socket.call("INCR", "account:" + to);
        socket.call("RPUSH", "journal", node + ":" + number);
        boolean isDone = socket.call("EXEC") instanceof List;
        transfers.add(new Transfer(node + ":" + number, from, to, beganMillis,
            isDone ? System.currentTimeMillis() : Long.MAX_VALUE));
      }
    }
  }

  /** The journal, and then the balances. */
  private static List<Object> state(Cluster cluster) {
    var state = new ArrayList<>(List.of(call(cluster, "LRANGE", "journal", "0", "-1")));
    IntStream.range(0, ACCOUNTS).forEach(it -> state.add(call(cluster, "INCRBY", "account:" + it, "0")));
    return state;
  }

  private void assertIsOf(long momentMillis, List<Object> state) {
    var journal = ((List<?>) state.getFirst()).stream().map(Object::toString).collect(Collectors.toSet());
    var balances = new long[ACCOUNTS];
    for (var transfer : transfers) {
      if (journal.contains(transfer.id)) {
        assertThat(transfer.beganMillis).as("%s is restored", transfer).isLessThan(momentMillis + EXACT_MILLIS);
        balances[transfer.from]--;
        balances[transfer.to]++;
      } else {
        assertThat(transfer.endedMillis).as("%s is missing", transfer).isGreaterThan(momentMillis - EXACT_MILLIS);
      }
    }
    assertThat(journal).hasSizeBetween(1, transfers.size() - 1);
    assertThat(state.subList(1, state.size()))
        .isEqualTo(IntStream.range(0, ACCOUNTS).mapToObj(it -> balances[it]).toList());
  }

  private static Instant timeAfter(String word, String text) {
    return Instant.parse(text.split(word, 2)[1].split(" ", 2)[0]);
  }

  /** Runs a block of the page with this cluster's target and port. */
  private String run(String block, Cluster cluster) {
    var script = "cd " + directory + "\n" + block.replaceAll("(?m)^torc ", Torc.script() + " ")
        .replace("/mnt/backups", target).replace("--port 7001", "--port " + cluster.port(0));
    var ended = Program.run(List.of("bash", "-eu", "-c", script), Torc.environment(), new byte[0]);
    assertThat(ended.exit()).as(ended.text()).isZero();
    return ended.out();
  }

  private static void torc(String... words) {
    var ended = Torc.run(words);
    assertThat(ended.exit()).as(ended.text()).isZero();
  }

  private static List<Object> callEach(Cluster cluster, List<String> lines) {
    var replies = lines.stream().map(line -> call(cluster, line.split(" "))).toList();
    assertThat(replies).doesNotContainNull().noneMatch(RespSocket.ErrorReply.class::isInstance);
    return replies;
  }

  private static Object call(Cluster cluster, String... words) {
    try (var socket = cluster.connect(0)) {
      return socket.call(words);
    }
  }
}
