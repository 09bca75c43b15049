package dev.torc.cli.local;

import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.start.StartException;
import java.util.ArrayList;
import java.util.List;

/**
 * Chooses the nodes that {@code up --recover} starts without their present database: the named ones, or the only one
 * that does not run. If several do not run, the user must name each. Records that only those nodes hold would otherwise
 * become unavailable.
 */
public final class Recovering {
  private Recovering() {}

  /**
   * @param asked names with commas between; empty for the only node that does not run, null for none
   * @throws StartException if a chosen node runs, or if it is not clear which node is meant
   */
  public static List<NodeHome> of(String asked, List<NodeHome> homes) {
    if (asked == null) {
      return List.of();
    }
    var stopped = homes.stream().filter(home -> !home.isRunning()).toList();
    return asked.isEmpty() ? theOnly(stopped) : named(asked, homes, stopped);
  }

  private static List<NodeHome> theOnly(List<NodeHome> stopped) {
    if (stopped.isEmpty()) {
      throw new StartException("all nodes run: there is none to recover");
    }
    if (stopped.size() > 1) {
      throw new StartException("several nodes do not run: " + LocalCluster.names(stopped)
          + ". Name the one to recover, as in --recover " + stopped.getFirst().name()
          + ". Records that only these nodes hold would be lost if all of them were recovered");
    }
    return stopped;
  }

  private static List<NodeHome> named(String asked, List<NodeHome> homes, List<NodeHome> stopped) {
    var chosen = new ArrayList<NodeHome>();
    for (String name : asked.split(",")) {
      var home = homes.stream().filter(node -> node.name().equals(name.strip())).findFirst()
          .orElseThrow(() -> new ConfigException("--recover", asked, LocalCluster.names(homes)));
      if (!stopped.contains(home)) {
        throw new StartException(home.name() + " runs, so its database is in use. To recover it all the same, stop it"
            + " first: kill " + home.process().map(ProcessHandle::pid).orElse(0L));
      }
      chosen.add(home);
    }
    return chosen;
  }
}
