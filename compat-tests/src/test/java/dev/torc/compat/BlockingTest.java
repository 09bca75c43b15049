package dev.torc.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.OnSharedCluster;
import dev.torc.compat.process.SharedCluster;
import dev.torc.compat.resp.RespSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Clients that wait for an element. */
@OnSharedCluster
class BlockingTest {
  private static final int WORKERS = 30;
  private static final int JOBS = 300;

  @BeforeEach
  void empty() {
    call(0, "FLUSHALL");
  }

  @Test
  void aClientGetsWhatIsPushedThroughAnyNode() {
    for (int node = 0; node < 3; node++) {
      try (var waiting = begin(0, "BLPOP", "none", "queue", "0")) {
        assertThat(call(node, "RPUSH", "queue", "job " + node)).isEqualTo(1L);
        assertThat(waiting.read()).isEqualTo(List.of("queue", "job " + node));
      }
    }
    try (var waiting = begin(1, "BLMOVE", "queue", "other", "LEFT", "RIGHT", "0")) {
      call(2, "LPUSH", "queue", "moved");
      assertThat(waiting.read()).isEqualTo("moved");
    }
    assertThat(call(0, "LRANGE", "other", "0", "-1")).isEqualTo(List.of("moved"));
  }

  @Test
  void clientsOfOneNodeAreServedInTheirOrder() {
    try (var first = begin(0, "BLPOP", "queue", "0");
        var second = begin(0, "BRPOP", "queue", "0");
        var third = begin(0, "BLMPOP", "0", "1", "queue", "LEFT")) {
      for (var client : List.of(first, second, third)) {
        call(1, "RPUSH", "queue", "job");
        assertThat(client.read()).isIn(List.of("queue", "job"), List.of("queue", List.of("job")));
      }
    }
  }

  @Test
  void aReadAfterAPushFindsTheWaitingClientsOfItsNodeServed() {
    try (var client = SharedCluster.get().connect(0)) {
      for (long moved = 1; moved <= 20; moved++) {
        try (var first = begin(0, "BLMOVE", "a", "b", "LEFT", "RIGHT", "0");
            var second = begin(0, "BLMOVE", "b", "c", "LEFT", "RIGHT", "0")) {
          client.call("RPUSH", "a", "job");
          assertThat(List.of(client.call("LLEN", "a"), client.call("LLEN", "b"), client.call("LLEN", "c")))
              .containsExactly(0L, 0L, moved);
          assertThat(List.of(first.read(), second.read())).containsOnly("job");
        }
      }
    }
  }

  @Test
  void theNextCommandsOfAClientWaitUntilItsTimeIsOver() {
    try (var client = SharedCluster.get().connect(0)) {
      client.send(RespSocket.command("BLPOP", "queue", "0.05") + RespSocket.command("PING"));
      assertThat(client.read()).isNull();
      assertThat(client.read()).isEqualTo("PONG");
    }
  }

  @Test
  void anotherClientEndsTheWait() {
    try (var client = SharedCluster.get().connect(0)) {
      var id = client.call("CLIENT", "ID").toString();
      for (var reason : List.of("TIMEOUT", "ERROR")) {
        client.send(RespSocket.command("BLPOP", "queue", "0"));
        awaitBlocked(0, 1);
        assertThat(call(0, "CLIENT", "UNBLOCK", id, reason)).isEqualTo(1L);
        assertThat(client.read()).isEqualTo(reason.equals("TIMEOUT")
            ? null
            : new RespSocket.ErrorReply("UNBLOCKED client unblocked via CLIENT UNBLOCK"));
      }
      assertThat(call(0, "CLIENT", "UNBLOCK", id)).isEqualTo(0L);
      client.send(RespSocket.command("BLPOP", "queue", "0"));
      awaitBlocked(0, 1);
      assertThat(call(0, "CLIENT", "KILL", "ID", id)).isEqualTo(1L);
      awaitBlocked(0, 0);
    }
  }

  @Test
  void aClientThatHasLeftGetsNothing() {
    var gone = begin(0, "BLPOP", "queue", "0");
    gone.close();
    awaitBlocked(0, 0);
    call(0, "RPUSH", "queue", "job");
    assertThat(call(1, "LPOP", "queue")).isEqualTo("job");
  }

  @Test
  void eachJobIsGivenToOneOfManyWorkers() throws Exception {
    try (var threads = Executors.newCachedThreadPool()) {
      var workers = IntStream.range(0, WORKERS).mapToObj(i -> threads.submit(() -> work(i % 3))).toList();
      threads.invokeAll(IntStream.range(0, 3).mapToObj(node -> (Callable<Object>) () -> push(node)).toList());
      for (int i = 0; i < WORKERS; i++) {
        call(i % 3, "RPUSH", "jobs", "end");
      }
      var done = new ArrayList<String>();
      for (var worker : workers) {
        done.addAll(worker.get());
      }
      assertThat(done).hasSize(JOBS).doesNotHaveDuplicates();
    }
  }

  private static Object push(int node) {
    try (var client = SharedCluster.get().connect(node)) {
      for (int job = node; job < JOBS; job += 3) {
        client.call("RPUSH", "jobs", "job " + job);
      }
    }
    return null;
  }

  private static List<String> work(int node) {
    var done = new ArrayList<String>();
    try (var client = SharedCluster.get().connect(node)) {
      while (true) {
        var job = ((List<?>) client.call("BLPOP", "jobs", "0")).get(1).toString();
        if (job.equals("end")) {
          return done;
        }
        done.add(job);
      }
    }
  }

  /** A client whose command waits. */
  private static RespSocket begin(int node, String... command) {
    long before = blocked(node);
    var client = SharedCluster.get().connect(node);
    client.send(RespSocket.command(command));
    awaitBlocked(node, before + 1);
    return client;
  }

  private static void awaitBlocked(int node, long clients) {
    Eventually.that(clients + " clients wait", Duration.ofSeconds(60), () -> blocked(node) == clients);
  }

  private static long blocked(int node) {
    return call(node, "INFO", "clients").toString().lines().filter(line -> line.startsWith("blocked_clients:"))
        .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(':') + 1))).sum();
  }

  private static Object call(int node, String... words) {
    try (var client = SharedCluster.get().connect(node)) {
      return client.call(words);
    }
  }

  /** The reader before it has no CLAIM, and no command wakes either of them. */
  @Test
  void aWaitingReaderClaimsAnEntryThatBecomesIdle() {
    try (var earlier = SharedCluster.get().connect(0); var claiming = SharedCluster.get().connect(0)) {
      claiming.call("XADD", "idle", "1", "a", "b");
      claiming.call("XGROUP", "CREATE", "idle", "g", "0");
      claiming.call("XREADGROUP", "GROUP", "g", "lost", "STREAMS", "idle", ">");
      earlier.send(RespSocket.command("XREADGROUP", "GROUP", "g", "c", "BLOCK", "0", "STREAMS", "idle", ">"));
      Eventually.that("the first reader waits", Duration.ofSeconds(30),
          () -> claiming.call("XINFO", "CONSUMERS", "idle", "g").toString().contains("[name, c,"));
      assertThat(claiming.call("XREADGROUP", "GROUP", "g", "d", "BLOCK", "0", "CLAIM", "500", "STREAMS", "idle", ">")
          .toString()).contains("1-0, [a, b]");
    }
  }
}
