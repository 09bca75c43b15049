package dev.torc.cli.profile;

import com.sun.tools.attach.AgentInitializationException;
import com.sun.tools.attach.AgentLoadException;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import dev.torc.verticles.start.StartException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;

/**
 * Async-profiler in the process of a node. The node's Java loads its native library on request, and that library writes
 * the result to a file of the node's own. So the result is read through the node's view of the file system: a service
 * may have its own {@code /tmp}.
 *
 * <p>
 * The profiler ends by itself some seconds late if this process dies before it.
 */
final class Profiler implements AutoCloseable {
  private static final String LIBRARY = "libasyncProfiler.so";
  private static final Map<String, String> PROCESSORS = Map.of("amd64", "x64", "x86_64", "x64", "aarch64", "arm64");
  private static final int LATE_SECONDS = 10;

  private final String node;
  private final ProcessHandle process;
  private final Path library;
  private final Thread onInterrupt = new Thread(this::end);
  private VirtualMachine machine;
  /** As the node names them. */
  private String result;
  private String log;
  private boolean isRunning;

  /** @param node its name in messages */
  Profiler(String node, ProcessHandle process, Path libraries) {
    this.node = node;
    this.process = process;
    this.library = libraries.resolve(platform(System.getProperty("os.name"), System.getProperty("os.arch")))
        .resolve(LIBRARY).toAbsolutePath();
  }

  /** The build puts them beside Torc's jar, with a directory for each system. */
  static Path libraries() {
    var program = Profiler.class.getProtectionDomain().getCodeSource().getLocation();
    return Path.of(URI.create(program.toString())).resolveSibling("lib").resolve("profiler");
  }

  /** The directory of the library for a system. */
  static String platform(String system, String processor) {
    return system.toLowerCase(Locale.ROOT).startsWith("mac")
        ? "macos"
        : "linux-" + PROCESSORS.getOrDefault(processor, processor);
  }

  /**
   * Whether the process may ask for performance events. The filter of a service ends a process that asks without
   * permission.
   *
   * @param status the content of /proc/PID/status
   */
  static boolean mayReadEvents(String status) {
    return status.lines().noneMatch(line -> line.startsWith("Seccomp:") && !line.endsWith("\t0"));
  }

  /** Returns whether the result will show the kernel's functions, too. */
  boolean start(int seconds, boolean isText) {
    attach();
    var name = "torc-profile-" + UUID.randomUUID();
    var directory = temporary();
    result = directory + "/" + name + (isText ? ".collapsed" : ".html");
    log = directory + "/" + name + ".log";
    Runtime.getRuntime().addShutdownHook(onInterrupt);
    String options = ",threads,timeout=" + (seconds + LATE_SECONDS) + ",file=" + result + ",title=" + node;
    if (mayReadEvents(status()) && tell("start,event=cpu" + options) == null) {
      isRunning = true;
      return true;
    }
    // A timer for each thread needs no permission.
    String trouble = tell("start,event=ctimer" + options);
    if (trouble != null) {
      throw new StartException(node + " cannot be profiled: " + trouble);
    }
    isRunning = true;
    return false;
  }

  byte[] stop() throws IOException {
    if (!process.isAlive()) {
      throw new StartException(node + " ended while it was observed");
    }
    String trouble = tell("stop,threads,file=" + result + ",title=" + node);
    isRunning = false;
    if (trouble != null) {
      throw new StartException(node + " has no result: " + trouble);
    }
    return Files.readAllBytes(seen(result));
  }

  @Override
  public void close() {
    end();
    try {
      Runtime.getRuntime().removeShutdownHook(onInterrupt);
    } catch (IllegalStateException ending) {
      // The hook itself has called this.
    }
  }

  private synchronized void end() {
    if (isRunning && process.isAlive()) {
      tell("stop,file=" + result);
      isRunning = false;
    }
    if (result != null) {
      seen(result).toFile().delete();
      seen(log).toFile().delete();
    }
  }

  private void attach() {
    if (!Files.isReadable(library)) {
      throw new StartException("the profiler's library " + library + " is missing. A build from the source adds it: "
          + "mvn -DskipTests package");
    }
    var owner = process.info().user().orElse("");
    var user = System.getProperty("user.name");
    if (!owner.isEmpty() && !owner.equals(user) && !user.equals("root")) {
      throw new StartException(node + " runs as the user " + owner + ", and you are " + user + "; allowed: " + owner
          + " or root");
    }
    try {
      machine = VirtualMachine.attach(Long.toString(process.pid()));
    } catch (AttachNotSupportedException | IOException refused) {
      throw new StartException(node + " cannot be profiled: " + refused.getMessage(), refused);
    } catch (NoClassDefFoundError absent) {
      throw new StartException("this Java lacks the module jdk.attach; allowed: a full JDK, chosen with TORC_JAVA",
          absent);
    }
  }

  private String temporary() {
    try {
      return machine.getSystemProperties().getProperty("java.io.tmpdir");
    } catch (IOException gone) {
      throw new StartException(node + " does not answer: " + gone.getMessage(), gone);
    }
  }

  /** Null if the profiler did what the options say, else the reason. */
  private String tell(String options) {
    try {
      machine.loadAgentPath(library.toString(), options + ",log=" + log);
      return null;
    } catch (AgentInitializationException refused) {
      return reason();
    } catch (AgentLoadException | IOException failed) {
      return String.valueOf(failed.getMessage());
    }
  }

  private String reason() {
    try {
      return Files.readString(seen(log)).replace("[ERROR]", "").strip();
    } catch (IOException unread) {
      return "the profiler gives no reason";
    }
  }

  private String status() {
    try {
      return Files.readString(Path.of("/proc", Long.toString(process.pid()), "status"));
    } catch (IOException absent) {
      return "";
    }
  }

  /** A file of the node, as this process sees it. */
  private Path seen(String file) {
    Path root = Path.of("/proc", Long.toString(process.pid()), "root");
    return Files.isReadable(root) ? Path.of(root + file) : Path.of(file);
  }
}
