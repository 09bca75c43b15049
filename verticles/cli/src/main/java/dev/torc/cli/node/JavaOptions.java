package dev.torc.cli.node;

import dev.torc.verticles.config.Hardware;
import dev.torc.verticles.config.file.ConfigSources;
import dev.torc.verticles.config.memory.MemoryPlan;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Prints the options that size the Java of a node. Java needs them at its start, so deploy/launch.sh first runs
 * {@code java-options} with the arguments of the node. This reads the configuration as the node does, and starts
 * nothing. It is no command of picocli, which would double its time.
 */
public final class JavaOptions {
  public static final String COMMAND = "java-options";

  private JavaOptions() {}

  public static void print(String[] arguments) {
    System.out.println(String.join(" ", plan(Hardware.here(), System.getenv(), arguments).javaOptions()));
  }

  /** For a wrong command line or configuration, this is the plan of the machine. The node then reports the error. */
  static MemoryPlan plan(Hardware machine, Map<String, String> environment, String... arguments) {
    try {
      var flags = SetFlags.of(values(NodeCommand.SET, arguments), _ -> {});
      var file = values(NodeCommand.CONFIG, arguments).stream().findFirst().map(Path::of);
      return machine.memory(new ConfigSources(flags, environment, file).settings()).plan();
    } catch (IllegalArgumentException wrong) {
      return new MemoryPlan(machine.memoryBytes());
    }
  }

  /** Reads {@code option VALUE} and {@code option=VALUE}. */
  private static List<String> values(String option, String[] arguments) {
    var values = new ArrayList<String>();
    for (int i = 0; i < arguments.length; i++) {
      if (i > 0 && arguments[i - 1].equals(option)) {
        values.add(arguments[i]);
      } else if (arguments[i].startsWith(option + "=")) {
        values.add(arguments[i].substring(option.length() + 1));
      }
    }
    return values;
  }
}
