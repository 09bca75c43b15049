package dev.torc.cli;

import dev.torc.cli.local.ClusterLayout;
import dev.torc.cli.local.LocalCluster;
import dev.torc.cli.local.NodeLauncher;
import dev.torc.cli.local.Partition;
import dev.torc.cli.local.Patience;
import dev.torc.cli.local.ProgramName;
import dev.torc.cli.local.Recovering;
import dev.torc.cli.local.Subcommand;
import dev.torc.cli.node.SetFlags;
import dev.torc.cli.remote.LoginOptions;
import dev.torc.cli.ring.Login;
import dev.torc.cli.ring.RingTable;
import dev.torc.cli.ring.RingView;
import dev.torc.verticles.config.AccessSettings;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.config.file.ConfigSources;
import dev.torc.verticles.config.memory.MemorySettings;
import dev.torc.verticles.start.StartException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Starts the nodes of a data directory that do not run, waits until all agree on the ring, and follows them. */
@Command(name = "up", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Runs a cluster on this machine: starts the nodes that do not run, and follows them until Ctrl-C.",
    footer = {
        "", "The nodes divide the memory of this machine, or that of --set memory=SIZE.",
        "Ctrl-C stops the nodes that up started. Their data stays for the next up."})
final class UpCommand extends Subcommand {

  /** The bind addresses with which the nodes of one machine reach each other. */
  private static final List<String> MEETING_PLACES = List.of("127.0.0.1", "localhost", "0.0.0.0");

  private final NodeLauncher launcher;
  private final Map<String, String> environment;

  @Option(names = "--nodes", paramLabel = "N",
      description = "How many nodes, 1 to 64 (default 3, or as recorded in DIR).")
  private String nodes;

  @Option(names = "--zones", paramLabel = "N",
      description = "Puts the nodes into so many zones, in turn (default 1, or as recorded in DIR).")
  private String zones;

  @Option(names = "--base-port", paramLabel = "PORT",
      description = "The client port of n1; n2 has the next (default 7001, or as recorded in DIR).")
  private String basePort;

  @Option(names = "--data", paramLabel = "DIR", defaultValue = "data",
      description = "Where the nodes keep their data and logs (default ./${DEFAULT-VALUE}).")
  private Path data;

  @Option(names = "--detach", description = "Return once the nodes are up; ${ROOT-COMMAND-NAME} down stops them.")
  private boolean detach;

  @Option(names = "--recover", arity = "0..1", fallbackValue = "", paramLabel = "NODE,...",
      description = "Renames the database of this node, which then fetches its records from the others. "
          + "Without a name, this is the only node that does not run.")
  private String recover;

  @Option(names = "--config", paramLabel = "FILE", description = "A torc.conf for the nodes that are started.")
  private Path config;

  @Option(names = "--set", paramLabel = "KEY=VALUE",
      description = "A key of torc.conf for the nodes that are started; may be repeated.")
  private List<String> settings = List.of();

  private Map<String, String> flags = Map.of();
  private Login login = Login.NONE;

  UpCommand(NodeLauncher launcher, Map<String, String> environment) {
    this.launcher = launcher;
    this.environment = environment;
  }

  @Override
  public Integer call() throws IOException {
    var checked = checkSettings();
    var layout = ClusterLayout.of(data, nodes, basePort).inZones(zones);
    var nodeLauncher = launcher.with(nodeFlags(), checked).with(checked.memory().dividedAmong(layout.homes().size()));
    PrintWriter out = out();
    var cluster = new LocalCluster(layout, out);
    var patience = new Patience();
    var hook = new Thread(() -> {
      patience.end();
      cluster.stop(cluster.started(), LocalCluster.STOP_LIMIT);
      if (cluster.isAllStarted()) {
        Partition.healRecorded(layout.data(), out);
      }
    }, "torc-up-stop");
    Runtime.getRuntime().addShutdownHook(hook);
    if (Partition.isRecorded(layout.data())) {
      out.println("The nodes cannot agree during a partition. End it with: " + ProgramName.with("heal --data " + data));
    }
    RingView view = bringUp(cluster, nodeLauncher, layout, patience);
    out.print(RingTable.render(view));
    out.println("Try: redis-cli -p " + layout.basePort() + " set hello world");
    if (detach) {
      Runtime.getRuntime().removeShutdownHook(hook);
      out.println("The nodes keep running. Stop them with: " + ProgramName.with("down --data " + data));
      return 0;
    }
    out.println(ending(cluster, layout));
    cluster.follow(patience);
    return 0;
  }

  /** Refuses a wrong value before any node starts. */
  private NodeConfig checkSettings() {
    var warnings = new LinkedHashSet<String>();
    flags = SetFlags.of(settings, warnings::add);
    var sources = new ConfigSources(flags, environment, Optional.ofNullable(config), warnings::add);
    var checked = NodeConfig.from(sources);
    var bind = checked.bind();
    login = new Login("", Optional.ofNullable(environment.get(LoginOptions.VARIABLE))
        .or(() -> AccessSettings.password(sources.settings())).orElse(""));
    warnings.forEach(warning -> err().println("torc: " + warning));
    if (!MEETING_PLACES.contains(bind)) {
      throw new ConfigException("bind", bind, String.join(", ", MEETING_PLACES)
          + " for nodes that share a machine (" + ProgramName.with("server")
          + " runs one on an address of its own)");
    }
    return checked;
  }

  private String ending(LocalCluster cluster, ClusterLayout layout) {
    if (cluster.isAllStarted()) {
      return "Ctrl-C stops the nodes; their data stays in " + layout.data();
    }
    var others = ProgramName.with("down --data " + data) + " stops all";
    return cluster.started().isEmpty()
        ? "Ctrl-C leaves the nodes running; " + others
        : "Ctrl-C stops " + LocalCluster.names(cluster.started()) + "; " + others;
  }

  /**
   * Starts all missing nodes or none: if it fails, it stops the nodes that it started. Only one process at a time may
   * do this in a directory.
   */
  private RingView bringUp(LocalCluster cluster, NodeLauncher nodeLauncher, ClusterLayout layout, Patience patience)
      throws IOException {
    try (FileChannel channel = channel(layout); FileLock lock = channel.tryLock()) {
      if (lock == null) {
        throw new StartException("another " + ProgramName.with("up") + " is starting the nodes of " + layout.data());
      }
      cluster.start(nodeLauncher, Recovering.of(recover, cluster.homes()));
      RingView view = cluster.awaitAgreement(patience, login);
      layout.record();
      return view;
    } catch (RuntimeException failed) {
      cluster.stop(cluster.started(), LocalCluster.STOP_LIMIT);
      throw failed;
    }
  }

  private static FileChannel channel(ClusterLayout layout) {
    try {
      Files.createDirectories(layout.data());
      return FileChannel.open(layout.data().resolve("up.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    } catch (IOException failed) {
      throw new StartException("data directory " + layout.data() + " cannot be used: " + failed, failed);
    }
  }

  private List<String> nodeFlags() {
    var line = new ArrayList<String>();
    if (config != null) {
      line.addAll(List.of("--config", config.toAbsolutePath().toString()));
    }
    flags.entrySet().stream().filter(flag -> !flag.getKey().equals(MemorySettings.KEY))
        .forEach(flag -> line.addAll(List.of("--set", flag.getKey() + "=" + flag.getValue())));
    return line;
  }
}
