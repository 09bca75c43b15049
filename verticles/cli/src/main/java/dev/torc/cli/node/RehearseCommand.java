package dev.torc.cli.node;

import dev.torc.cli.local.Patience;
import dev.torc.cli.node.NodeStarter.RunningNode;
import dev.torc.cli.ring.Login;
import dev.torc.cli.ring.NodeQuery;
import dev.torc.engine.files.DirectoryTree;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.start.StartException;
import io.vertx.core.Future;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs a cluster of two nodes in this process for a short time and sends it typical commands. The nodes use free ports
 * and a temporary directory. Java can then store the loaded classes in an archive ({@code -XX:ArchiveClassesAtExit}),
 * from which nodes start faster.
 *
 * <p>
 * From version 25 on, Java also stores how it compiled code ({@code -XX:AOTCacheOutput}). Then the nodes get so many
 * requests that their code is compiled. A node that starts or joins later serves its first requests in less time.
 */
@Command(name = "rehearse", mixinStandardHelpOptions = true, hidden = true,
    description = "Runs two nodes for a moment, for the archive of classes that deploy/torc makes.")
public final class RehearseCommand implements Callable<Integer> {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final int CONNECTIONS = 400;
  private static final List<String> QUESTIONS = List.of("HELLO 3", "SET a 1", "GET a", "INCR a", "SET b 2 NX PX 60000",
      "MSET x 1 y 2", "MGET a b x y", "KV.SET c 1 CONTEXT \"\"", "KV.GET c", "DEL a b c x y", "CLUSTER SLOTS",
      "CLUSTER NODES", "COMMAND COUNT", "INFO", "PING");

  private final NodeStarter starter;

  @Option(names = "--profiles", description = "Sends so many requests that their code is compiled.")
  private boolean withProfiles;

  public RehearseCommand(NodeStarter starter) {
    this.starter = starter;
  }

  @Override
  public Integer call() throws Exception {
    Path data = Files.createTempDirectory("torc-rehearsal-");
    var nodes = new ArrayList<RunningNode>();
    try {
      int[] ports = freePorts(6);
      String seeds = "127.0.0.1:" + ports[0] + "@" + ports[1] + ",127.0.0.1:" + ports[3] + "@" + ports[4];
      for (int node = 0; node < 2; node++) {
        nodes.add(await(starter.start(config(data, node, ports, seeds))));
      }
      var query = new NodeQuery("127.0.0.1", ports[0], NodeQuery.ANSWER_MILLIS, Login.NONE);
      if (!new Patience().until(() -> isFormed(query), LIMIT)) {
        throw new StartException("two nodes did not meet within " + LIMIT.toSeconds() + " s");
      }
      ask(ports[0], String.join("\r\n", QUESTIONS) + "\r\nQUIT\r\n");
      ask(ports[2], "GET /metrics HTTP/1.0\r\n\r\n");
      for (int i = 0; withProfiles && i < CONNECTIONS; i++) {
        ask(ports[i % 2 * 3], RehearsedRequests.of(i));
      }
      return 0;
    } finally {
      for (var node : nodes) {
        await(node.stop());
      }
      DirectoryTree.delete(data);
    }
  }

  private static NodeConfig config(Path data, int node, int[] ports, String seeds) {
    var flags = new HashMap<>(Map.of("torc.name", "n" + (node + 1), "torc.data", data.resolve("n" + node).toString(),
        "torc.client.port", "" + ports[3 * node], "torc.peer.port", "" + ports[3 * node + 1],
        "torc.http.port", "" + ports[3 * node + 2], "torc.cluster.seeds", seeds, "torc.cluster.expect", "2",
        "torc.engine.low-space", "0", "torc.client.stop-delay", "0", "torc.sentinel.port", "off"));
    flags.put("torc.memory", "1 GiB");
    return NodeConfig.of(flags);
  }

  private static boolean isFormed(NodeQuery query) {
    try {
      return query.ask().ready();
    } catch (IOException notYet) {
      return false;
    }
  }

  /** Sends the questions and reads the answers to the end of the connection. */
  private static void ask(int port, String questions) throws IOException {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(NodeQuery.ANSWER_MILLIS);
      socket.getOutputStream().write(questions.getBytes(StandardCharsets.US_ASCII));
      socket.getInputStream().readAllBytes();
    }
  }

  public static int[] freePorts(int count) throws IOException {
    var held = new ArrayList<ServerSocket>();
    try {
      for (int i = 0; i < count; i++) {
        held.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
      }
      return held.stream().mapToInt(ServerSocket::getLocalPort).toArray();
    } finally {
      for (var socket : held) {
        socket.close();
      }
    }
  }

  private static <T> T await(Future<T> future) throws Exception {
    return future.toCompletionStage().toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
  }
}
