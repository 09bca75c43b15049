package dev.torc.verticles.admission;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.torc.verticles.OneNode;
import dev.torc.verticles.config.NodeConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Nodes in this process, by name. A name keeps its ports and its directory. */
public final class Nodes implements AutoCloseable {
  private static final long PATIENCE_SECONDS = 60;

  private final Path directory;
  private final Map<String, int[]> ports = new ConcurrentHashMap<>();
  private final Map<String, OneNode> running = new ConcurrentHashMap<>();
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
    @Override
    protected void append(ILoggingEvent event) {
      lines.add(event.getLevel() + " " + event.getFormattedMessage());
    }
  };
  private final int[] free = OneNode.freePorts(32);

  public Nodes(Path directory) {
    this.directory = directory;
    appender.start();
    root.addAppender(appender);
  }

  private int[] ports(String name) {
    int at = 4 * ports.size();
    return ports.computeIfAbsent(name, first -> new int[] {free[at], free[at + 1], free[at + 2], free[at + 3]});
  }

  int peerPort(String name) {
    return ports(name)[1];
  }

  public int clientPort(String name) {
    return ports(name)[0];
  }

  Path data(String name) {
    return directory.resolve(name);
  }

  /** A seed is named by its peer port less 10,000. */
  public String seeds(String... names) {
    return "cluster.seeds="
        + Stream.of(names).map(name -> "127.0.0.1:" + (peerPort(name) - 10_000)).collect(Collectors.joining(","));
  }

  /** @param settings each as KEY=VALUE */
  public NodeConfig config(String name, String... settings) {
    var own = ports(name);
    var keys = new HashMap<>(Map.of("name", name, "client.port", "" + own[0], "peer.port", "" + own[1], "http.port",
        "" + own[2], "client.cluster-port", "" + own[3], "event-loops", "1", "client.stop-delay", "0s",
        "request.timeout", "20s", "clock.max-skew", "1m"));
    Stream.of(settings).map(it -> it.split("=", 2)).forEach(it -> keys.put(it[0], it[1]));
    return OneNode.config(data(name), keys);
  }

  public void start(String name, String... settings) {
    start(config(name, settings));
  }

  void start(NodeConfig config) {
    running.put(config.name(), OneNode.start(config));
  }

  public OneNode node(String name) {
    return running.get(name);
  }

  public void stop(String name) {
    running.remove(name).close();
  }

  /** @param password empty for none */
  public String ask(String name, String password, String command) {
    try (var client = running.get(name).connect()) {
      if (!password.isEmpty()) {
        client.ask("AUTH " + password);
      }
      return client.ask(command);
    }
  }

  /** The status code and the body. */
  public String http(String name, String path) {
    try {
      var http = (HttpURLConnection) URI.create("http://127.0.0.1:" + ports(name)[2] + path).toURL()
          .openConnection(Proxy.NO_PROXY);
      http.setRequestProperty("connection", "close");
      try (var body = http.getResponseCode() == 200 ? http.getInputStream() : http.getErrorStream()) {
        return http.getResponseCode() + " " + new String(body.readAllBytes(), StandardCharsets.UTF_8);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  public void awaitUp(String asked, String password, int count) {
    await(asked + " sees " + count + " nodes",
        () -> ask(asked, password, "INFO torc").split("state=up").length == count + 1);
  }

  /** All that the nodes of this process have logged since this object was made. */
  public String log() {
    return String.join("\n", lines);
  }

  public void await(String what, BooleanSupplier holds) {
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (!holds.getAsBoolean()) {
      assertThat(System.nanoTime() - endNanos).as(what).isNegative();
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
  }

  @Override
  public void close() {
    root.detachAppender(appender);
    var failures = new CopyOnWriteArrayList<Throwable>();
    var threads = running.values().stream().map(node -> Thread.ofPlatform()
        .uncaughtExceptionHandler((thread, failure) -> failures.add(failure)).start(node::close)).toList();
    await("the nodes stop", () -> threads.stream().noneMatch(Thread::isAlive));
    assertThat(failures).isEmpty();
  }
}
