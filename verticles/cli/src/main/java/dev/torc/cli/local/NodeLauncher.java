package dev.torc.cli.local;

import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.config.memory.MemoryPlan;
import dev.torc.verticles.config.memory.MemorySettings;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Builds the command line for the process of a node.
 *
 * @param java the Java command with its options
 * @param program -jar torc.jar, or a class path and a class
 * @param extra flags for every node; the keys of --set begin with torc.
 * @param assignsSources whether each node connects to its peers from an address of its own, for a {@link Partition}
 */
public record NodeLauncher(List<String> java, List<String> program, List<String> extra, boolean assignsSources) {
  private static final List<String> LOOPBACK = List.of("127.0.0.1", "localhost");

  public NodeLauncher(List<String> java, List<String> program, List<String> extra) {
    this(java, program, extra, false);
  }

  /**
   * Uses the same Java and program as this process. The property torc.jvm.options names a file of Java options, and
   * TORC_JAVA_OPTS adds more. The property torc.class.archive names an archive of loaded classes.
   */
  public static NodeLauncher ofThisProcess(Class<?> main, Map<String, String> environment) {
    var java = new ArrayList<String>();
    java.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    String options = System.getProperty("torc.jvm.options");
    if (options != null) {
      java.add("@" + options);
    }
    String archive = System.getProperty("torc.class.archive");
    if (archive != null) {
      java.addAll(archive.endsWith(".aot")
          ? List.of("-XX:AOTCache=" + archive, "-Xlog:aot=off", "-Xlog:cds=off", "-XX:+UnlockDiagnosticVMOptions",
              "-XX:Tier0ProfileDelayFactor=10", "-XX:Tier2ProfileDelayFactor=10")
          : List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:cds=off", "-Xlog:cds+dynamic=off"));
    }
    Arrays.stream(environment.getOrDefault("TORC_JAVA_OPTS", "").split("\\s+")).filter(option -> !option.isEmpty())
        .forEach(java::add);
    String classPath = System.getProperty("java.class.path");
    boolean jar = classPath.endsWith(".jar") && !classPath.contains(File.pathSeparator);
    return new NodeLauncher(java, jar
        ? List.of("-jar", Path.of(classPath).toAbsolutePath().toString())
        : List.of("-cp", classPath, main.getName()), List.of());
  }

  /**
   * On Linux every address 127.x.y.z belongs to this machine, so each node can connect from its own. That works only if
   * all peers are on the loopback interface.
   *
   * @param config what the flags, their file and the environment give together
   */
  public NodeLauncher with(List<String> flags, NodeConfig config) {
    return new NodeLauncher(java, program, flags, System.getProperty("os.name").equals("Linux")
        && LOOPBACK.contains(config.bind()) && config.announceHost().stream().allMatch(LOOPBACK::contains)
        && config.peer().source().isEmpty());
  }

  /** The options of the plan come first, so that those of jvm.options and TORC_JAVA_OPTS take precedence. */
  public NodeLauncher with(MemoryPlan plan) {
    var sized = new ArrayList<>(java);
    sized.addAll((int) java.stream().takeWhile(word -> !word.startsWith("-") && !word.startsWith("@")).count(),
        plan.javaOptions());
    return new NodeLauncher(sized, program, extra, assignsSources).and("--set")
        .and(MemorySettings.KEY + "=" + plan.bytes());
  }

  NodeLauncher and(String flag) {
    return new NodeLauncher(java, program, Stream.concat(extra.stream(), Stream.of(flag)).toList(), assignsSources);
  }

  List<String> commandLine(NodeHome home, ClusterLayout layout) {
    var line = new ArrayList<>(java);
    line.addAll(program);
    line.addAll(List.of("server", "--name", home.name(), "--port", Integer.toString(home.port()), "--data",
        home.directory().toString()));
    // A node logs a warning for a key that has two values.
    if (!isSet("cluster.seeds")) {
      line.addAll(List.of("--seeds", layout.seeds()));
    }
    layout.zone(home).ifPresent(zone -> line.addAll(List.of("--zone", zone)));
    if (layout.isJoining(home)) {
      line.addAll(List.of("--set", "topology.join=yes"));
    }
    if (!isSet("cluster.expect")) {
      line.addAll(List.of("--expect", Integer.toString(layout.nodes())));
    }
    if (assignsSources) {
      line.addAll(List.of("--set", Partition.SOURCE_SETTING + Partition.source(home, layout)));
    }
    line.addAll(extra);
    return line;
  }

  private boolean isSet(String key) {
    return extra.stream().anyMatch(flag -> flag.startsWith("torc." + key + "="));
  }

  /** Starts a node in its own session, so that neither Ctrl-C nor a closed terminal stops it. */
  Process launch(NodeHome home, ClusterLayout layout) throws IOException {
    Files.createDirectories(home.directory());
    var line = commandLine(home, layout);
    setsid().ifPresent(setsid -> line.addFirst(setsid));
    var builder = new ProcessBuilder(line).redirectErrorStream(true)
        .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
        .redirectOutput(ProcessBuilder.Redirect.appendTo(home.log().toFile()));
    // These ports must differ between the nodes of one machine. By default they follow from the client port.
    List.of("TORC_PEER_PORT", "TORC_HTTP_PORT").forEach(builder.environment()::remove);
    Process process = builder.start();
    Files.writeString(home.pidFile(), process.pid() + "\n");
    return process;
  }

  private static Optional<String> setsid() {
    return List.of("/usr/bin/setsid", "/bin/setsid").stream().filter(path -> Files.isExecutable(Path.of(path)))
        .findFirst();
  }
}
