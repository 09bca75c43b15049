package dev.torc.compat.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** The program as a user has it: deploy/torc, with the jar of this build. */
public final class Torc {
  private static final Path HOME = Path.of("").toAbsolutePath().getParent();

  static {
    // The first start creates an archive of classes. Here it delays no test that measures time.
    Program.run(List.of(script(), "server", "--help"), environment(), new byte[0]);
  }

  private Torc() {}

  /** The directory of all data, logs and output of these tests. */
  public static Path scratch() {
    try {
      return Files.createDirectories(Path.of("target", "clusters").toAbsolutePath());
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** The path of deploy/torc. */
  public static String script() {
    return HOME.resolve("deploy").resolve("torc").toString();
  }

  public static Program run(String... arguments) {
    return run(Map.of(), arguments);
  }

  /** @param environment in addition to that of all tests */
  public static Program run(Map<String, String> environment, String... arguments) {
    var whole = new TreeMap<>(environmentFor(arguments));
    whole.putAll(environment);
    return Program.run(line(arguments), whole, new byte[0]);
  }

  /** Starts the program in the foreground. Its output goes to a file, and the caller must end it. */
  public static Process start(Path output, String... arguments) {
    return start(List.of(), Map.of(), output, arguments);
  }

  /** @param environment in addition to that of all tests */
  public static Process start(Map<String, String> environment, Path output, String... arguments) {
    return start(List.of(), environment, output, arguments);
  }

  /** @param prefix of the command line, such as a command that runs it on another host */
  static Process start(List<String> prefix, Map<String, String> environment, Path output, String... arguments) {
    var line = new ArrayList<>(prefix);
    line.addAll(line(arguments));
    var builder = new ProcessBuilder(line).redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
    builder.environment().putAll(environmentFor(arguments));
    builder.environment().putAll(environment);
    try {
      return builder.start();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** The command up would divide the figure. Without one, it gives each node as much at most. */
  private static Map<String, String> environmentFor(String... arguments) {
    var environment = new TreeMap<>(environment());
    if (arguments.length > 0 && arguments[0].equals("up")) {
      environment.put("TORC_MEMORY", "auto");
    }
    return environment;
  }

  private static List<String> line(String... arguments) {
    var line = new ArrayList<String>();
    line.add(script());
    line.addAll(Arrays.asList(arguments));
    return line;
  }

  /** The options of Java with which a node sees other cores than the machine has; empty if it sees those. */
  static String cores() {
    return OnEightCores.Cores.options();
  }

  /**
   * The environment of the script: the jar of this build, and the Java of this process. Most nodes run only for
   * seconds, too short for Java's second compiler to help. The few nodes of {@code mvn verify} get a plain archive of
   * classes, because one with profiles takes longer to make than it saves them.
   */
  public static Map<String, String> environment() {
    var archive = System.getProperty("tests.excluded", "").contains("system") ? " -Xshare:auto" : "";
    return Map.of("TORC_SKIP_BUILD", "1", "TORC_JAVA_OPTS", "-XX:TieredStopAtLevel=1" + archive + cores(),
        "TORC_MEMORY", "2GiB",
        "TORC_JAVA",
        Path.of(System.getProperty("java.home"), "bin", "java").toString());
  }

  /**
   * The processes that these tests started, directly or through up, and that still run. The scratch directory is on
   * their command lines.
   */
  public static List<ProcessHandle> running() {
    return runningIn(scratch());
  }

  /** The processes whose data is below a directory. A zombie process has no command line and does not count. */
  public static List<ProcessHandle> runningIn(Path directory) {
    return ProcessHandle.allProcesses().filter(process -> isIn(directory, process.pid())).toList();
  }

  private static boolean isIn(Path directory, long pid) {
    try {
      var arguments = List
          .of(new String(Files.readAllBytes(Path.of("/proc", Long.toString(pid), "cmdline")), StandardCharsets.UTF_8)
              .split("\0"));
      int data = arguments.indexOf("--data");
      return data > 0 && data + 1 < arguments.size() && arguments.get(data + 1).startsWith(directory.toString());
    } catch (IOException ended) {
      return false;
    }
  }

  /** Sends a signal, such as STOP, to one process. */
  public static void signal(String name, long pid) {
    // The shell has this command even if the system has no program for it.
    Program sent = Program.run("bash", "-c", "kill -" + name + " " + pid);
    if (sent.exit() != 0) {
      throw new IllegalStateException(sent.text());
    }
  }

  /** Returns when all threads stand still. After the signal alone, some of them may still read a request. */
  public static void suspend(long pid) {
    signal("STOP", pid);
    var threads = Path.of("/proc", Long.toString(pid), "task");
    Eventually.that("process " + pid + " is suspended", Duration.ofSeconds(100), () -> {
      try (var all = Files.list(threads)) {
        for (var thread : all.toList()) {
          if (!Files.readString(thread.resolve("status")).contains("(stopped)")) {
            return false;
          }
        }
        return true;
      }
    });
  }

  /** Kills all remaining processes of these tests by their ids. Returns those ids. */
  public static List<Long> killLeftovers() {
    var left = running();
    left.forEach(ProcessHandle::destroyForcibly);
    left.forEach(process -> process.onExit().orTimeout(60, TimeUnit.SECONDS).join());
    return left.stream().map(ProcessHandle::pid).toList();
  }
}
