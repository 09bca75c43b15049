package dev.torc.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.resp.RespSocket;
import dev.torc.compat.resp.RespSocket.ErrorReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keys with the same names in several databases of three nodes. */
@Tag("long")
class DatabasesTest {
  private static final int KEYS = 60;
  private static final List<Integer> DATABASES = List.of(0, 1, 15);
  private static final int DEAD = 1;

  private static Cluster cluster;

  @BeforeAll
  static void start() {
    cluster = Cluster.start("databases", 3, Cluster.HASTE);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void eachDatabaseKeepsItsValuesWhileANodeIsDeadAndAfterIt() {
    write("before");
    cluster.kill(DEAD);
    write("after");
    try (var socket = cluster.connect(0)) {
      assertThat(differing(socket, "after")).isEmpty();
    }
    cluster.up();
    cluster.awaitAllUp();
    Eventually.that("the node has what it missed", Duration.ofSeconds(60), () -> {
      try (var socket = cluster.connect(DEAD)) {
        return "OK".equals(socket.call("KV.LEVEL", "READ", "ONE")) && differing(socket, "after").isEmpty();
      }
    });
    for (int database : DATABASES) {
      assertThat(keys(database)).hasSize(2 * KEYS);
    }
    assertFlushIsOfOneDatabase();
  }

  private static void assertFlushIsOfOneDatabase() {
    try (var socket = connect(2, 1)) {
      assertThat(socket.call("FLUSHDB")).isEqualTo("OK");
      assertThat(socket.call("KEYS", "*")).isEqualTo(List.of());
      assertThat(keys(15)).hasSize(2 * KEYS);
      assertThat(socket.call("FLUSHALL")).isEqualTo("OK");
      assertThat(keys(15)).isEmpty();
      assertThat(keys(0)).isEmpty();
    }
  }

  /** Clients in cluster mode have one database, as in Redis. */
  @Test
  void clusterClientsHaveDatabaseZeroOnly() {
    try (var socket = RespSocket.connect(cluster.clusterPort(0))) {
      assertThat(socket.call("SELECT", "0")).isEqualTo("OK");
      assertThat(socket.call("SELECT", "1")).isEqualTo(new ErrorReply("ERR SELECT is not allowed in cluster mode"));
      assertThat(socket.call("MOVE", "a", "1")).isEqualTo(new ErrorReply("ERR MOVE is not allowed in cluster mode"));
      assertThat(socket.call("COPY", "a", "b", "DB", "1")).isEqualTo(new ErrorReply("ERR DB index is out of range"));
    }
  }

  /** Ordinary and strong writes, each through another node. */
  private static void write(String value) {
    for (int database : DATABASES) {
      try (var socket = connect(database == 1 ? 2 : 0, database)) {
        for (int i = 0; i < KEYS; i++) {
          assertThat(socket.call("SET", "key" + i, value + database)).isEqualTo("OK");
          assertThat(socket.call("GETSET", "strong" + i, value + database) instanceof ErrorReply).isFalse();
        }
      }
    }
  }

  private static List<String> differing(RespSocket socket, String value) {
    var differing = new ArrayList<String>();
    for (int database : DATABASES) {
      assertThat(socket.call("SELECT", Integer.toString(database))).isEqualTo("OK");
      for (int i = 0; i < KEYS; i++) {
        for (var key : List.of("key" + i, "strong" + i)) {
          var found = socket.call("GET", key);
          if (!(value + database).equals(found)) {
            differing.add(key + " of database " + database + " is " + found);
          }
        }
      }
    }
    return differing;
  }

  private static List<?> keys(int database) {
    try (var socket = connect(0, database)) {
      return (List<?>) socket.call("KEYS", "*");
    }
  }

  private static RespSocket connect(int node, int database) {
    var socket = cluster.connect(node);
    assertThat(socket.call("SELECT", Integer.toString(database))).isEqualTo("OK");
    return socket;
  }
}
