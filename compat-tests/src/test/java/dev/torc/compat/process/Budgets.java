package dev.torc.compat.process;

import dev.torc.compat.resp.RespSocket;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;

/** The check at the end of a test: a node has got back all memory that connections and commands have reserved. */
public final class Budgets {
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final int ANSWER_MILLIS = 2_000;

  private Budgets() {}

  /** A node that is down or demands a login is not checked. */
  public static void assertZero(List<Integer> ports) {
    ports.forEach(port -> assertZero("127.0.0.1", port));
  }

  static void assertZero(String host, int port) {
    Eventually.that("all budgets of the node at " + host + ":" + port + " are zero", LIMIT, () -> {
      var held = held(host, port);
      if (!held.isEmpty()) {
        throw new IllegalStateException(held.toString());
      }
      return true;
    });
  }

  private static List<String> held(String host, int port) {
    try (var socket = RespSocket.connect(host, port, ANSWER_MILLIS)) {
      return String.valueOf(socket.call("INFO", "memory")).lines()
          .filter(line -> line.matches("torc_(held|waiting)_\\w+:.*") && !line.endsWith(":0")).toList();
    } catch (UncheckedIOException silent) {
      return List.of();
    }
  }
}
