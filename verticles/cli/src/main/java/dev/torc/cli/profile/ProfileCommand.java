package dev.torc.cli.profile;

import dev.torc.cli.local.ClusterLayout;
import dev.torc.cli.local.NodeHome;
import dev.torc.cli.local.Patience;
import dev.torc.cli.local.ProgramName;
import dev.torc.cli.local.Subcommand;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.start.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Records where a running node spends its processor time, and writes a flame graph. */
@Command(name = "profile", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Writes a flame graph of the processor time that a running node spends: its Java code, RocksDB and "
        + "the kernel. The node keeps serving its clients.",
    footer = {
        "", "Run it on the node's machine, as the node's user or as root. For a node that runs as a service:",
        "  sudo ${COMMAND-FULL-NAME} --pid $(systemctl show -P MainPID torc)"})
public final class ProfileCommand extends Subcommand {
  private static final int MOST_SECONDS = 3_600;

  /** A node's process and the name under which messages speak of it. */
  private record Target(String name, ProcessHandle process) {}

  @Parameters(paramLabel = "NODE", arity = "0..1", description = "A node that up started: 3 or n3.")
  private String node;

  @Option(names = "--data", paramLabel = "DIR", defaultValue = "data",
      description = "The data directory of its cluster (default ./${DEFAULT-VALUE}).")
  private Path data;

  @Option(names = "--pid", paramLabel = "PID", description = "The process of any other node, instead of NODE.")
  private String pid;

  @Option(names = "--seconds", paramLabel = "N", defaultValue = "30",
      description = "How long the node is observed: 1 to " + MOST_SECONDS + " (default ${DEFAULT-VALUE}).")
  private String seconds;

  @Option(names = "--out", paramLabel = "FILE",
      description = "The result (default ./NODE-profile.html). With the ending .txt, it has one line for each stack.")
  private Path out;

  @Override
  public Integer call() {
    int length = ClusterLayout.count("--seconds", seconds, 1, MOST_SECONDS);
    var target = target();
    Path result = result(target);
    try (var profiler = new Profiler(target.name(), target.process(), Profiler.libraries())) {
      boolean hasKernel = profiler.start(length, isText(result));
      out().println("Observing " + target.name() + " for " + length + " s");
      new Patience().until(() -> !target.process().isAlive(), Duration.ofSeconds(length));
      Files.write(result, profiler.stop());
      out().println("Wrote " + result + (hasKernel
          ? ""
          : ". It does not show the kernel's functions, because this process may not read performance events"));
    } catch (IOException failed) {
      throw new StartException(result + " cannot be written: " + failed, failed);
    }
    return 0;
  }

  private Target target() {
    if ((node == null) == (pid == null)) {
      throw new StartException("which node? Give either NODE, such as n1, or --pid");
    }
    if (pid != null) {
      long id = ClusterLayout.count("--pid", pid, 1, 999_999_999);
      return new Target("process " + id, ProcessHandle.of(id).filter(NodeHome::isNode)
          .orElseThrow(() -> new ConfigException("--pid", pid, "the process of a running node")));
    }
    var home = ClusterLayout.recorded(data).home(node);
    return new Target(home.name(), home.process().orElseThrow(() -> new StartException(home.name()
        + " does not run. Start it with " + ProgramName.with("up --data " + data))));
  }

  private Path result(Target target) {
    Path file = out == null ? Path.of(target.name().replace(' ', '-') + "-profile.html") : out;
    if (!isText(file) && !file.toString().endsWith(".html")) {
      throw new ConfigException("--out", file, "a file that ends in .html or .txt");
    }
    Path directory = file.toAbsolutePath().getParent();
    if (!Files.isWritable(directory) || Files.isDirectory(file)) {
      throw new ConfigException("--out", file, "a file in a directory that you may write to");
    }
    return file;
  }

  private static boolean isText(Path file) {
    return file.toString().endsWith(".txt");
  }
}
