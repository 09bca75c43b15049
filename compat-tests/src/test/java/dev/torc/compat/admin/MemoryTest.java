package dev.torc.compat.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.resp.RespSocket;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients ask a node with little memory for more than it has. */
@Tag("quiet")
@Tag("long")
class MemoryTest {
  private static final int CLIENTS = 50;
  private static final int VALUE_BYTES = 10 * 1024 * 1024;
  private static final int PATIENCE_MILLIS = 180_000;

  private static Cluster cluster;

  @BeforeAll
  static void start() {
    // The test is about memory, not about time, and the machine may be busy.
    cluster = Cluster.start("memory", 3, "request.timeout=60s");
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /**
   * One node receives 500 MB at once and sends them to two others. Its clients wait for each other, and no write is
   * refused.
   */
  @Test
  void writesOfFiftyClientsWithTenMegabytesEachAreAllTakenAndTheNodeServesOn() {
    byte[] value = new byte[VALUE_BYTES];
    var answers = new ArrayList<Object>();
    try (var threads = Executors.newFixedThreadPool(CLIENTS)) {
      var writes = new ArrayList<CompletableFuture<Object>>();
      for (int i = 0; i < CLIENTS; i++) {
        String key = "mem:" + i;
        writes.add(CompletableFuture.supplyAsync(() -> write(key, value), threads));
      }
      writes.forEach(write -> answers.add(write.join()));
    }
    assertThat(answers).containsOnly("OK");
    assertServesOn();
  }

  private static Object write(String key, byte[] value) {
    try (var socket = cluster.connect(0, PATIENCE_MILLIS)) {
      socket.send("*3\r\n$3\r\nSET\r\n$" + key.length() + "\r\n" + key + "\r\n$" + value.length + "\r\n");
      socket.send(value).send("\r\n");
      return socket.read();
    } catch (UncheckedIOException cut) {
      return cut;
    }
  }

  private static void assertServesOn() {
    for (int node = 0; node < 3; node++) {
      int asked = node;
      assertThat(cluster.log(node)).doesNotContain("OutOfMemory");
      Eventually.that("node " + node + " serves", Duration.ofSeconds(60), () -> {
        try (var socket = cluster.connect(asked)) {
          return "OK".equals(socket.call("SET", "mem:after", "1")) && "1".equals(socket.call("GET", "mem:after"));
        }
      });
    }
  }

  @Test
  void fiveThousandConnectionsAreServed() {
    var sockets = new ArrayList<RespSocket>();
    try {
      for (int i = 0; i < 5_000; i++) {
        sockets.add(cluster.connect(1));
      }
      for (int i = 0; i < sockets.size(); i++) {
        sockets.get(i).send(RespSocket.command("SET", "conn:" + i, "v" + i));
      }
      sockets.forEach(socket -> assertThat(socket.read()).isEqualTo("OK"));
    } finally {
      sockets.forEach(RespSocket::close);
    }
    assertServesOn();
  }
}
