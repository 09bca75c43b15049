package dev.torc.cli.local;

import dev.torc.engine.files.LeftFiles;
import dev.torc.engine.files.NodeIdentity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The directory of one node, with its process id (torc.pid) and its log (torc.log) beside its data. The system may
 * later give the process id to another process. So the id counts only while the command line of that process is a node
 * on this directory.
 */
public record NodeHome(String name, int port, Path directory) {

  /** The commands of the program that run a node in their own process. */
  private static final Set<String> NODE_COMMANDS = Set.of("server", "join", "replace");

  Path log() {
    return directory.resolve("torc.log");
  }

  Path pidFile() {
    return directory.resolve("torc.pid");
  }

  /** The process of the node, if it runs. */
  public Optional<ProcessHandle> process() {
    return pid().flatMap(ProcessHandle::of)
        .filter(process -> process.isAlive() && isNode(arguments(process), directory));
  }

  /** Whether the node has left its cluster. Its files are set aside, and it does not start again. */
  public boolean hasLeft() {
    return !NodeIdentity.isIn(directory) && LeftFiles.in(directory).isPresent();
  }

  public boolean isRunning() { return process().isPresent(); }

  /** Whether the node runs with this argument on its command line. */
  public boolean runsWith(String argument) {
    return process().map(NodeHome::arguments).filter(arguments -> arguments.contains(argument)).isPresent();
  }

  /**
   * Whether a command line is that of a node on this directory. A zombie process has no command line and does not
   * count.
   */
  static boolean isNode(List<String> arguments, Path directory) {
    int data = arguments.indexOf("--data");
    return data > 0 && data + 1 < arguments.size() && arguments.get(data + 1).equals(directory.toString())
        && arguments.subList(0, data).contains("server");
  }

  /** Whether a process is a node, wherever its data is. */
  public static boolean isNode(ProcessHandle process) {
    var arguments = arguments(process);
    return process.isAlive() && !arguments.isEmpty() && arguments.getFirst().endsWith("java")
        && arguments.stream().anyMatch(NODE_COMMANDS::contains);
  }

  private Optional<Long> pid() {
    try {
      return Optional.of(Long.parseLong(Files.readString(pidFile()).strip()));
    } catch (IOException | NumberFormatException none) {
      return Optional.empty();
    }
  }

  private static List<String> arguments(ProcessHandle process) {
    // On Linux, this file holds the whole command line. The JDK truncates it to one page.
    Path file = Path.of("/proc", Long.toString(process.pid()), "cmdline");
    try {
      return List.of(new String(Files.readAllBytes(file), StandardCharsets.UTF_8).split("\0"));
    } catch (IOException absent) {
      return process.info().arguments().map(List::of).orElse(Collections.emptyList());
    }
  }

  /**
   * The line of the log that best explains why the node ended; empty if there is none.
   *
   * @param fromByte the part of the log before this byte is ignored
   */
  String reason(long fromByte) {
    try {
      byte[] all = Files.readAllBytes(log());
      int from = (int) Math.max(Math.min(fromByte, all.length), all.length - (64L << 10));
      var lines = new String(all, from, all.length - from, StandardCharsets.UTF_8).lines()
          .filter(line -> !line.isBlank()).toList();
      return lines.reversed().stream().filter(line -> line.startsWith("torc: ") || line.contains("ERROR")
          || line.startsWith("Error") || line.startsWith("Exception") || line.startsWith("Caused by")).findFirst()
          .or(() -> lines.isEmpty() ? Optional.empty() : Optional.of(lines.getLast())).orElse("");
    } catch (IOException unreadable) {
      return "";
    }
  }
}
