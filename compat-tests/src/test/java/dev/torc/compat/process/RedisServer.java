package dev.torc.compat.process;

import dev.torc.compat.resp.RespSocket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** An empty Redis server that writes no files. */
public final class RedisServer implements AutoCloseable {
  private final Process process;
  private final int port;

  private RedisServer(Process process, int port) {
    this.process = process;
    this.port = port;
  }

  /** @param options further options, name and value in turn */
  public static RedisServer start(String... options) {
    Program.assumeInstalled("redis-server", "redis-server");
    return startProgram("redis-server", options);
  }

  /** @param name redis or valkey, as {@code compat-tests/servers/fetch} installs them */
  public static RedisServer startRecent(String name, String... options) {
    return startProgram(Program.fetched(name, name + "-server"), options);
  }

  private static RedisServer startProgram(String program, String... options) {
    Path directory = Cluster.fresh("redis");
    int port = Ports.base(1);
    var line = new ArrayList<>(List.of(program, "--port", Integer.toString(port), "--bind", "127.0.0.1", "--dir",
        directory.toString(), "--save", "", "--appendonly", "no"));
    line.addAll(Arrays.asList(options));
    try {
      var builder = new ProcessBuilder(line).redirectErrorStream(true)
          .redirectOutput(directory.resolve("redis.log").toFile());
      builder.environment().put("LC_ALL", "C"); // In a script, Redis compares strings by its locale.
      var server = new RedisServer(builder.start(), port);
      Eventually.that("redis-server answers", Duration.ofSeconds(60), server::answers);
      return server;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** A cluster of one node, which has all slots. */
  public static RedisServer startCluster() {
    var server = start("--cluster-enabled", "yes");
    try (var socket = server.connect()) {
      socket.call("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
      Eventually.that("redis-server has all slots", Duration.ofSeconds(60),
          () -> socket.call("CLUSTER", "INFO") instanceof String info && info.startsWith("cluster_state:ok"));
    }
    return server;
  }

  private boolean answers() {
    try (var socket = connect()) {
      return !socket.call("PING").toString().contains("LOADING");
    }
  }

  public int port() {
    return port;
  }

  public RespSocket connect() {
    return RespSocket.connect(port);
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
