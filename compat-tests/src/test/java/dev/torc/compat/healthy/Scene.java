package dev.torc.compat.healthy;

import dev.torc.compat.process.Cluster;
import dev.torc.compat.resp.RespSocket;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;

/** A cluster, and a name that one run of an {@link Activity} has for itself. */
record Scene(Cluster cluster, String name) {
  static final int NODES = 3;
  static final Duration LIMIT = Duration.ofMinutes(3);
  static final Map<String, String> ENVIRONMENT = Map.of("TORC_JAVA_OPTS",
      "-XX:TieredStopAtLevel=1 -XX:ActiveProcessorCount=4 -XX:ParallelGCThreads=2");

  Scene part(String suffix) {
    return new Scene(cluster, name + "-" + suffix.toLowerCase(Locale.ROOT).replace('_', '-'));
  }

  String key(Object suffix) {
    return name + ":" + suffix;
  }

  RespSocket connect(int client) {
    return cluster.connect(client % NODES, (int) LIMIT.toMillis());
  }

  /** Each client has a thread, and a connection to one of the nodes. */
  void clients(int count, ObjIntConsumer<RespSocket> client) {
    together(count, number -> {
      try (var socket = connect(number)) {
        client.accept(socket, number);
      }
    });
  }

  /** Waits for all threads, and throws the failure of one. */
  static void together(int threads, IntConsumer work) {
    CompletableFuture.allOf(IntStream.range(0, threads)
        .mapToObj(number -> CompletableFuture.runAsync(() -> work.accept(number), Thread.ofPlatform().daemon()::start))
        .toArray(CompletableFuture<?>[]::new)).join();
  }
}
