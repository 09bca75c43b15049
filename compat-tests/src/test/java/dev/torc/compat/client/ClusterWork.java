package dev.torc.compat.client;

import dev.torc.compat.process.Program;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/**
 * What an application does with the cluster client of one library: it writes and reads keys one by one, then counts and
 * scans them, and deletes what it found. Clients for Node.js and Python run in programs of their own.
 */
public enum ClusterWork {
  JEDIS(ClientKind.JEDIS_CLUSTER_RESP3),
  LETTUCE(ClientKind.LETTUCE_CLUSTER_RESP3),
  VERTX(ClientKind.VERTX_CLUSTER),
  NODE_REDIS("node", "node-redis.js", "redis"),
  NODE_REDIS_5("node", "node-redis.js", "redis-5"),
  NODE_REDIS_4("node", "node-redis.js", "redis-4"),
  IOREDIS("node", "ioredis.js", "ioredis"),
  IOREDIS_5("node", "ioredis.js", "ioredis-5"),
  REDIS_PY("/usr/bin/python3", "redis_py.py");

  private static final Path PROGRAMS = Path.of("src", "test", "programs").toAbsolutePath();

  private final ClientKind kind;
  private final List<String> program;

  /**
   * The results.
   *
   * @param failed the keys that could not be written and read again, each followed by a space and the reason
   * @param size the number of keys, as the client adds it up
   * @param different the number of different keys that a scan of the cluster returned
   */
  public record Summary(List<String> failed, long size, long different) {}

  ClusterWork(ClientKind kind) {
    this.kind = kind;
    this.program = List.of();
  }

  ClusterWork(String... program) {
    this.kind = null;
    this.program = List.of(program);
  }

  /**
   * Starts the client and does the work.
   *
   * @param ports of a cluster of three nodes, of which the first may be dead
   */
  public Summary run(List<Integer> ports, String prefix, int keys) {
    return kind == null ? runProgram(ports, prefix, keys, Map.of()) : runHere(ports, prefix, keys);
  }

  /**
   * Does the same with TLS. Only for clients that run in a program of their own.
   *
   * @param authority the file with the authority that has signed the certificates of the nodes
   * @param password of the default user; empty if it has none
   * @param nodes host:port each
   */
  public Summary runWithTls(Path authority, String password, List<String> nodes, String prefix, int keys) {
    return runProgramAt(nodes, prefix, keys, password.isEmpty()
        ? Map.of("REDIS_CA", authority.toString())
        : Map.of("REDIS_CA", authority.toString(), "REDIS_PASSWORD", password));
  }

  /** Does the same as a user with a password. Only for clients that run in a program of their own. */
  public Summary runAs(String user, String password, List<Integer> ports, String prefix, int keys) {
    return runProgram(ports, prefix, keys, Map.of("REDIS_USER", user, "REDIS_PASSWORD", password));
  }

  private Summary runProgram(List<Integer> ports, String prefix, int keys, Map<String, String> environment) {
    return runProgramAt(ports.stream().map(port -> "127.0.0.1:" + port).toList(), prefix, keys, environment);
  }

  private Summary runProgramAt(List<String> nodes, String prefix, int keys, Map<String, String> environment) {
    var line = new ArrayList<>(program);
    line.set(1, PROGRAMS.resolve(line.get(1)).toString());
    line.add(String.join(",", nodes));
    line.addAll(List.of(prefix, Integer.toString(keys)));
    var ended = Program.run(line, environment, new byte[0]);
    if (ended.exit() != 0) {
      throw new IllegalStateException(this + " ended with " + ended.exit() + ": " + ended.text());
    }
    var told = new JsonObject(ended.out().lines().toList().getLast());
    return new Summary(told.getJsonArray("failed").stream().map(String.class::cast).toList(), told.getLong("size"),
        told.getLong("different"));
  }

  private Summary runHere(List<Integer> ports, String prefix, int keys) {
    try (var client = kind.open(ports)) {
      var failed = new ArrayList<String>();
      for (int i = 0; i < keys; i++) {
        String key = prefix + ":" + i;
        try {
          client.set(KeyValueClient.bytes(key), KeyValueClient.bytes("value of " + key));
          if (!Arrays.equals(client.get(KeyValueClient.bytes(key)), KeyValueClient.bytes("value of " + key))) {
            failed.add(key + " wrong value");
          }
        } catch (RuntimeException refused) {
          failed.add(key + " " + refused);
        }
      }
      long size = client.dbSize();
      var scanned = client.scan(prefix + ":*");
      scanned.forEach(key -> client.del(KeyValueClient.bytes(key)));
      return new Summary(failed, size, new HashSet<>(scanned).size());
    }
  }

  /** Whether the library is installed. The script .ci/run installs it. */
  public boolean isInstalled() {
    return switch (this) {
      case JEDIS, LETTUCE, VERTX -> true;
      case NODE_REDIS, NODE_REDIS_5, NODE_REDIS_4, IOREDIS, IOREDIS_5 ->
        Program.isInstalled("node") && Files.isDirectory(PROGRAMS.resolve("node_modules"));
      case REDIS_PY -> Files.isExecutable(Path.of(program.getFirst()))
          && Program.run(program.getFirst(), "-c", "import redis").exit() == 0;
    };
  }
}
