package dev.torc.compat.healthy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.Ports;
import dev.torc.compat.process.Program;
import dev.torc.compat.process.Torc;
import dev.torc.compat.resp.RespSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** What happens on a healthy cluster. Each activity checks its own replies. */
enum Activity {
  RACES,
  LONG_SCRIPT,
  ROTATION,
  BLOCKED_WORKERS,
  MASS_EXPIRY,
  BACKUP,
  MOVE,
  SLOW_PROCESSOR;

  /** More than one batch takes without pieces, and than RENAME copies in one. */
  private static final long MANY = 12_000;
  private static final String REPEAT = "for i = 1, ARGV[1] do redis.call(%s) end return 1";

  void run(Scene scene) {
    switch (this) {
      case RACES -> race(scene);
      case LONG_SCRIPT -> besideProducer(scene, socket -> fill(socket, scene));
      case ROTATION -> besideProducer(scene, socket -> {
        fill(socket, scene);
        assertThat(socket.call("RENAME", scene.key("log"), scene.key("old"))).isEqualTo("OK");
      });
      case BLOCKED_WORKERS -> work(scene);
      case MASS_EXPIRY -> scene.clients(1, (socket, number) -> expire(socket, scene));
      case BACKUP -> scene.clients(1, (socket, number) -> backUp(socket, scene));
      case MOVE -> scene.clients(1, (socket, number) -> joinAndLeave(socket, scene));
      case SLOW_PROCESSOR -> Scene.together(Scene.NODES, node -> throttle(scene.cluster().pid(node)));
    }
  }

  private static void race(Scene scene) {
    scene.clients(9, (socket, number) -> {
      for (int turn = 0; turn < 30; turn++) {
        assertThat(socket.call("SET", scene.key(turn), "v" + number, "EX", "2")).isEqualTo("OK");
        assertThat(socket.call("INCR", scene.key("turns"))).isInstanceOf(Long.class);
      }
    });
    scene.clients(1, (socket, number) -> assertThat(socket.call("GETDEL", scene.key("turns"))).isEqualTo("270"));
  }

  private static void fill(RespSocket socket, Scene scene) {
    assertThat(socket.call("EVAL", REPEAT.formatted("'RPUSH', KEYS[1], i"), "1", scene.key("log"), "" + MANY))
        .isEqualTo(1L);
  }

  private static void besideProducer(Scene scene, Consumer<RespSocket> request) {
    var isDone = new AtomicBoolean();
    scene.clients(2, (socket, number) -> {
      if (number == 0) {
        try {
          request.accept(socket);
        } finally {
          isDone.set(true);
        }
        return;
      }
      long pushed = 0;
      for (; !isDone.get(); pushed++) {
        assertThat(socket.call("RPUSH", scene.key("log"), "line")).isInstanceOf(Long.class);
        Eventually.pass(Duration.ofMillis(50));
      }
      assertThat((Long) socket.call("LLEN", scene.key("log")) + (Long) socket.call("LLEN", scene.key("old")))
          .isEqualTo(MANY + pushed);
      assertThat(socket.call("DEL", scene.key("log"), scene.key("old"))).isInstanceOf(Long.class);
    });
  }

  private static void work(Scene scene) {
    var taken = ConcurrentHashMap.newKeySet();
    scene.clients(12, (socket, number) -> {
      for (int job = 0; job < (number < 2 ? 50 : 10); job++) {
        if (number < 2) {
          assertThat(socket.call("LPUSH", scene.key("jobs"), number + ":" + job)).isInstanceOf(Long.class);
        } else {
          assertThat(socket.call("BRPOP", scene.key("jobs"), "0")).isInstanceOf(List.class).matches(taken::add);
        }
      }
    });
  }

  private static void expire(RespSocket socket, Scene scene) {
    for (var words : List.of("'SET', KEYS[1] .. i, 'v', 'PX', 2000",
        "'HSETEX', KEYS[1] .. 'h' .. i % 500, 'PX', 2000, 'FIELDS', 1, i, 'v'")) {
      assertThat(socket.call("EVAL", REPEAT.formatted(words), "1", scene.key(""), "3000")).isEqualTo(1L);
    }
    Eventually.that("all keys are gone", Scene.LIMIT, () -> {
      Eventually.pass(Duration.ofSeconds(1));
      var left = socket.call("KEYS", scene.key("*"));
      assertThat(left).isInstanceOf(List.class);
      return left.equals(List.of());
    });
  }

  private static void backUp(RespSocket socket, Scene scene) {
    assertThat(socket.call("KV.BACKUP", "UPLOAD", scene.name(), Cluster.fresh("target").toString())).asString()
        .contains("is complete");
    Eventually.pass(Duration.ofMillis(500));
  }

  private static void joinAndLeave(RespSocket socket, Scene scene) {
    var home = Cluster.fresh(scene.name());
    var node = Torc.start(Scene.ENVIRONMENT, home.resolve("log"), "join", "127.0.0.1:" + scene.cluster().port(0),
        "--name", scene.name(), "--port", "" + Ports.base(1), "--data", home.resolve("data").toString());
    try {
      awaitMembers(Scene.NODES + 1, socket);
      assertThat(socket.call("KV.TOPOLOGY", "LEAVE", scene.name())).isEqualTo("OK");
      awaitMembers(Scene.NODES, socket);
      Eventually.that("the node has stopped", Scene.LIMIT, () -> !node.isAlive());
    } finally {
      node.destroyForcibly().onExit().join();
    }
  }

  private static void awaitMembers(int count, RespSocket socket) {
    Eventually.that(count + " members hold the slots", Scene.LIMIT,
        () -> socket.call("KV.TOPOLOGY") instanceof String text && text.contains(", " + count + " members")
            && text.contains("all slots are where they belong"));
  }

  /** As under a CPU quota, the process stands still for most of each period. */
  private static void throttle(long pid) {
    var periods = "for i in {1..30}; do kill -STOP $0; sleep 0.07; kill -CONT $0; sleep 0.03; done";
    assertThat(Program.run("bash", "-c", periods, Long.toString(pid)).exit()).isZero();
  }
}
