package dev.torc.cli.node;

import dev.torc.cli.local.PortCheck;
import dev.torc.cli.node.NodeStarter.RunningNode;
import dev.torc.cli.remote.LoginOptions;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.config.EngineException;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.config.file.ConfigSources;
import dev.torc.verticles.config.memory.JavaMemory;
import dev.torc.verticles.security.Credential;
import dev.torc.verticles.start.StartException;
import dev.torc.verticles.time.FileTime;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs one node in the foreground until SIGTERM or SIGINT, for example under a service manager. */
@Command(name = "server", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Runs one node in the foreground, until SIGTERM or Ctrl-C.", footer = {
        "",
        "Every key of torc.conf is also an environment variable (torc.client.port is TORC_CLIENT_PORT)",
        "and a flag (--set client.port=7001). Flags win over the environment, and the environment over the file.",
        "",
        "A new node of a cluster with a password logs in: with REDISCLI_AUTH, or with its torc.requirepass."})
public class NodeCommand implements Callable<Integer> {
  static final String ANY_MEMBER = "Any node of the cluster, with its client port.";
  static final String CONFIG = "--config";
  static final String SET = "--set";

  /** Beyond client.stop-delay. */
  private static final long STOP_MILLIS = 25_000;

  private final NodeStarter starter;
  private final Map<String, String> environment;
  /** One KEY=VALUE for each flag, in the order of the command line. */
  private final List<String> settings = new ArrayList<>();
  private int setFlags;

  @Option(names = CONFIG, paramLabel = "FILE", description = "A torc.conf (HOCON).")
  private Path file;

  @Option(names = "--recover", description = "Renames the database, and fetches its records from the other replicas.")
  private boolean recover;

  @Option(names = "--user", paramLabel = "NAME", defaultValue = "",
      description = "The administrator as which a new node asks for the cluster key, if it is not default.")
  private String user;

  public NodeCommand(NodeStarter starter, Map<String, String> environment) {
    this.starter = starter;
    this.environment = environment;
  }

  final void set(String key, String value) {
    settings.add(key + "=" + value);
  }

  /**
   * Lets a new node become a member of a running cluster.
   *
   * @param member the address of {@link #ANY_MEMBER}
   */
  final void joinThrough(String member) {
    set("torc.cluster.seeds", member);
    set("torc.topology.join", "yes");
  }

  @Option(names = "--name", paramLabel = "NAME", description = "The node's name (torc.name).")
  void name(String value) {
    set("torc.name", value);
  }

  @Option(names = "--port", paramLabel = "PORT", description = "The client port (torc.client.port). "
      + "Peers use this port + 10000, HTTP + 1000, cluster clients + 2000, Sentinel clients + 20000.")
  void port(String value) {
    set("torc.client.port", value);
  }

  @Option(names = "--bind", paramLabel = "HOST", description = "The address to listen on (torc.bind); 0.0.0.0 for all.")
  void bind(String value) {
    set("torc.bind", value);
  }

  @Option(names = "--announce", paramLabel = "HOST", description = "The host that others use (torc.announce.host).")
  void announce(String value) {
    set("torc.announce.host", value);
  }

  @Option(names = "--seeds", paramLabel = "HOST:PORT,...",
      description = "Nodes to ask first, with their client ports (torc.cluster.seeds).")
  void seeds(String value) {
    set("torc.cluster.seeds", value);
  }

  @Option(names = "--expect", paramLabel = "N", description = "How many nodes form the cluster (torc.cluster.expect).")
  void expect(String value) {
    set("torc.cluster.expect", value);
  }

  @Option(names = "--data", paramLabel = "DIR", description = "The node's directory (torc.data).")
  void data(String value) {
    set("torc.data", value);
  }

  @Option(names = "--zone", paramLabel = "ZONE", description = "The node's zone, such as a rack (torc.zone).")
  void zone(String value) {
    set("torc.zone", value);
  }

  @Option(names = SET, paramLabel = "KEY=VALUE", description = "Any key of torc.conf; may be repeated.")
  void set(List<String> values) {
    // Picocli passes the values of all --set flags so far.
    settings.addAll(values.subList(setFlags, values.size()));
    setFlags = values.size();
  }

  @Override
  public Integer call() throws Exception {
    var warnings = new LinkedHashSet<String>();
    NodeConfig written = NodeConfig
        .from(new ConfigSources(SetFlags.of(settings, warnings::add), environment, Optional.ofNullable(file),
            warnings::add));
    NodeConfig config = withLogin(written.with(PortCheck.freeClusterPort(written, warnings::add),
        PortCheck.freeSentinelPorts(written, warnings::add)));
    System.setProperty("torc.log.level", config.log().level().name());
    System.setProperty("torc.log.format", config.log().format().name().toLowerCase(Locale.ROOT));
    // The logger reads its level when it is created.
    var log = LoggerFactory.getLogger(NodeCommand.class);
    warnings.forEach(log::warn);
    PortCheck.of(config).inUse().ifPresent(line -> {
      throw new StartException(line);
    });
    if (recover) {
      setAside(config);
    }
    var memory = config.memorySum(JavaMemory.directBytes());
    log.info(memory.line());
    memory.warnings().forEach(log::warn);
    var stopped = new CountDownLatch(1);
    RunningNode node = start(config);
    JavaMemory.collectBeforeGrowing();
    Runtime.getRuntime().addShutdownHook(
        new Thread(() -> stop(node, config.client().stopDelayMillis() + STOP_MILLIS, stopped), "torc-stop"));
    stopped.await();
    return 0;
  }

  /** No flag takes the password, because other users of the machine can read the command line while the node runs. */
  private NodeConfig withLogin(NodeConfig config) {
    var password = environment.getOrDefault(LoginOptions.VARIABLE, "");
    return user.isEmpty() && password.isEmpty() ? config : config.with(Credential.of(user, password));
  }

  private static void setAside(NodeConfig config) {
    try {
      System.err.println("torc: the database was set aside as " + RocksEngine.setAside(config.data(), FileTime.now()));
    } catch (EngineException failed) {
      throw new StartException(failed.getMessage(), failed);
    }
  }

  private RunningNode start(NodeConfig config) throws Exception {
    try {
      return starter.start(config).toCompletionStage().toCompletableFuture().get();
    } catch (java.util.concurrent.ExecutionException failed) {
      var line = StartFailure.line(failed.getCause(), config);
      if (line.isPresent()) {
        throw new StartException(line.get(), failed.getCause());
      }
      throw failed;
    }
  }

  private static void stop(RunningNode node, long limitMillis, CountDownLatch stopped) {
    try {
      node.stop().toCompletionStage().toCompletableFuture().get(limitMillis, TimeUnit.MILLISECONDS);
    } catch (Exception failed) {
      System.err.println("torc: the node did not stop cleanly: " + failed);
    }
    stopped.countDown();
  }
}
