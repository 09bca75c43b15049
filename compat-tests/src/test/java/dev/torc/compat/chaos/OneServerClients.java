package dev.torc.compat.chaos;

import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.cluster.sim.cluster.SimReply;
import dev.torc.cluster.sim.oneserver.Exchange;
import dev.torc.cluster.sim.oneserver.OneServerWorkload;
import dev.torc.cluster.sim.oneserver.Port;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.NetworkedCluster;
import dev.torc.compat.resp.RespSocket;
import dev.torc.protocol.Bytes;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Sends the pipelines of a {@link OneServerWorkload} to real nodes. Each client uses any node, at either port. */
final class OneServerClients implements AutoCloseable {
  private static final int CLIENTS = 8;
  private static final int MAX_THINK_MILLIS = 160;
  private static final int RECONNECT_EVERY = 20;
  /** A client that waits longer gives its connection up. */
  private static final int TIMEOUT_MILLIS = 6_000;
  private static final Duration AFTER_FAILURE = Duration.ofMillis(100);
  private static final Duration LIMIT = Duration.ofSeconds(100);

  private final NetworkedCluster cluster;
  private final OneServerWorkload workload;
  private final List<CompletableFuture<Void>> threads = new ArrayList<>();
  private volatile boolean goesOn = true;

  private OneServerClients(NetworkedCluster cluster, OneServerWorkload workload) {
    this.cluster = cluster;
    this.workload = workload;
  }

  static OneServerClients start(NetworkedCluster cluster, OneServerWorkload workload, Random seeds) {
    var clients = new OneServerClients(cluster, workload);
    IntStream.range(0, CLIENTS).forEach(client -> {
      var random = new Random(seeds.nextLong());
      clients.threads.add(CompletableFuture.runAsync(() -> clients.run(client, random), Thread.ofPlatform()::start));
    });
    return clients;
  }

  private void run(int client, Random random) {
    while (goesOn) {
      int node = random.nextInt(cluster.started());
      var port = random.nextInt(3) == 0 ? Port.CLUSTER : Port.CLIENT;
      try (var socket = port == Port.CLUSTER
          ? cluster.connectAtClusterPort(node, TIMEOUT_MILLIS)
          : cluster.connect(node, TIMEOUT_MILLIS)) {
        boolean stays = true;
        while (goesOn && stays) {
          boolean hasResults = send(socket, workload.next(client, port));
          stays = random.nextInt(hasResults ? RECONNECT_EVERY : 2) > 0;
          Eventually.pass(hasResults ? Duration.ofMillis(random.nextInt(MAX_THINK_MILLIS)) : AFTER_FAILURE);
        }
      } catch (UncheckedIOException lost) {
        Eventually.pass(AFTER_FAILURE);
      }
    }
  }

  /** Returns whether each exchange has got a result. */
  private boolean send(RespSocket socket, List<Exchange> pipeline) {
    int answered = 0;
    try {
      pipeline.forEach(exchange -> socket.send(encoded(exchange)));
      for (; answered < pipeline.size(); answered++) {
        workload.onReply(pipeline.get(answered), replyTo(pipeline.get(answered), socket));
      }
      return workload.hasResults(pipeline);
    } finally {
      pipeline.subList(answered, pipeline.size()).forEach(exchange -> workload.onReply(exchange, SimReply.LOST));
    }
  }

  private static String encoded(Exchange exchange) {
    var commands = exchange.lines().stream()
        .map(line -> RespSocket.command(SimPrograms.realWords(line).toArray(String[]::new)))
        .collect(Collectors.joining());
    return exchange.isTransaction() ? RespSocket.command("MULTI") + commands + RespSocket.command("EXEC") : commands;
  }

  /** An error that has made EXEC discard its transaction stands for the reply of EXEC. */
  private static SimReply replyTo(Exchange exchange, RespSocket socket) {
    int queued = exchange.isTransaction() ? 1 + exchange.lines().size() : 0;
    var errors = IntStream.range(0, queued).mapToObj(command -> read(socket)).filter(it -> it.text().startsWith("-"))
        .toList();
    var reply = read(socket);
    return reply.text().startsWith("-EXECABORT") && !errors.isEmpty() ? errors.getFirst() : reply;
  }

  private static SimReply read(RespSocket socket) {
    return new SimReply(SimPrograms.oneLine(Bytes.of(socket.readRaw().getBytes(StandardCharsets.ISO_8859_1)).text()));
  }

  /** Reads all keys, through one node after the other, and counts them. The clients have ended. */
  void readFinally() {
    IntStream.range(0, workload.groups())
        .forEach(group -> insist(group % cluster.started(), () -> workload.finalRead(CLIENTS, group)));
    insist(0, () -> workload.finalCount(CLIENTS));
  }

  private void insist(int node, Supplier<List<Exchange>> pipeline) {
    Eventually.that("node " + node + " answers a final read", LIMIT, () -> {
      try (var socket = cluster.connect(node)) {
        return send(socket, pipeline.get());
      }
    });
  }

  /** Waits for the open replies. */
  @Override
  public void close() {
    goesOn = false;
    threads.forEach(CompletableFuture::join);
  }
}
