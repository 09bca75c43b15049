package dev.torc.compat.process;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.exceptions.JedisConnectionException;

/** Clients that write and read back until they are stopped, and record what was acknowledged and what failed. */
public final class Load implements AutoCloseable {
  private static final int WRITERS_PER_NODE = 3;
  private static final int KEYS_PER_WRITER = 300;
  /**
   * The pause between two rounds of a writer. A request is in progress nearly always, and other tests use the machine
   * too.
   */
  private static final Duration PAUSE = Duration.ofMillis(5);

  private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
  private final ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final List<CompletableFuture<Void>> writers = new ArrayList<>();
  private final Duration pause;
  /** Null for none. */
  private final String password;
  private volatile boolean stopped;

  private Load(Duration pause, String password) {
    this.password = password;
    this.pause = pause;
  }

  /** @param prefix of all keys; each key has only one writer */
  public static Load on(String prefix, List<Integer> ports) {
    return at(prefix, addresses(ports), PAUSE);
  }

  /** A load that is light enough to run for long. */
  public static Load lightlyOn(String prefix, List<Integer> ports) {
    return at(prefix, addresses(ports), PAUSE.multipliedBy(10));
  }

  /** @param nodes the host:port of each */
  public static Load at(String prefix, List<String> nodes) {
    return at(prefix, nodes, PAUSE);
  }

  private static List<String> addresses(List<Integer> ports) {
    return ports.stream().map(port -> "127.0.0.1:" + port).toList();
  }

  private static Load at(String prefix, List<String> nodes, Duration pause) {
    var load = new Load(pause, null);
    for (var node : nodes) {
      for (int i = 0; i < WRITERS_PER_NODE; i++) {
        load.start(prefix + ":" + node + ":" + i + ":", List.of(node));
      }
    }
    return load;
  }

  /**
   * Clients that are connected to all nodes and use them in turn. If a node cannot be reached or a connection breaks,
   * they send the request again through the next node. An error reply ends them, as in every load.
   *
   * @param ports of nodes that run now or later
   */
  public static Load lightlyThrough(String prefix, List<Integer> ports) {
    return lightlyThrough(prefix, ports, null);
  }

  /** @param password of the default user; null for none */
  public static Load lightlyThrough(String prefix, List<Integer> ports, String password) {
    var load = new Load(PAUSE.multipliedBy(10), password);
    for (int i = 0; i < WRITERS_PER_NODE; i++) {
      load.start(prefix + ":" + i + ":", addresses(ports));
    }
    return load;
  }

  private void start(String name, List<String> nodes) {
    var writer = new CompletableFuture<Void>();
    Thread.ofPlatform().name(name).daemon().start(() -> write(name, nodes, writer));
    writers.add(writer);
  }

  private void write(String name, List<String> nodes, CompletableFuture<Void> ended) {
    try (var client = new Connections(nodes, password)) {
      for (long i = 0; !stopped; i++) {
        String key = name + i % KEYS_PER_WRITER;
        String value = Long.toString(i);
        client.call(node -> node.set(key, value));
        acknowledged.put(key, value);
        String found = client.call(node -> node.get(key));
        if (!value.equals(found)) {
          throw new IllegalStateException(key + " was set to " + i + " and read as " + found);
        }
        Eventually.pass(pause);
      }
    } catch (RuntimeException failed) {
      failures.add(failed);
    } finally {
      ended.complete(null);
    }
  }

  /** Waits until writes of this many more keys are acknowledged. Several writes of one key count once. */
  public void awaitProgress(int keys) {
    long target = acknowledged.values().stream().mapToLong(Long::parseLong).sum() + keys;
    Eventually.that("the load goes on; failures: " + failures, Duration.ofSeconds(180),
        () -> acknowledged.values().stream().mapToLong(Long::parseLong).sum() >= target);
  }

  /** The last acknowledged value of each key so far. */
  public Map<String, String> acknowledged() {
    return Map.copyOf(acknowledged);
  }

  /** Stops the writers. Returns the last acknowledged value of each key. */
  public Map<String, String> stop() {
    stopped = true;
    writers.forEach(CompletableFuture::join);
    return Map.copyOf(acknowledged);
  }

  /** The reasons for failed writes. A writer ends with its first failure. */
  public List<Throwable> failures() {
    return List.copyOf(failures);
  }

  @Override
  public void close() {
    stop();
  }

  /** One client's connections. With a single node, a broken connection is a failure. */
  private static final class Connections implements AutoCloseable {
    /** After a timeout, the next node gets the request too. So a slow machine would become slower. */
    private static final int TIMEOUT_MILLIS = 60_000;

    private final DefaultJedisClientConfig config;
    private final List<String> nodes;
    private final Map<String, Jedis> open = new HashMap<>();
    private int next;

    private Connections(List<String> nodes, String password) {
      this.nodes = nodes;
      this.config = DefaultJedisClientConfig.builder().protocol(RedisProtocol.RESP3).timeoutMillis(TIMEOUT_MILLIS)
          .password(password).build();
    }

    private String call(Function<Jedis, String> request) {
      JedisConnectionException last = null;
      for (int tried = 0; tried < nodes.size(); tried++) {
        var node = nodes.get(next++ % nodes.size());
        try {
          return request.apply(open.computeIfAbsent(node, it -> new Jedis(HostAndPort.from(it), config)));
        } catch (JedisConnectionException broken) {
          last = broken;
          Optional.ofNullable(open.remove(node)).ifPresent(Jedis::close);
        }
      }
      throw last;
    }

    @Override
    public void close() {
      open.values().forEach(Jedis::close);
    }
  }
}
