package dev.torc.cli.local;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.start.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The number of nodes in a data directory, and their ports. The file cluster.conf in the directory records them, so
 * that the next start uses the same.
 *
 * @param data the directory, absolute
 * @param nodes the number of nodes, including those that have left; they are named n1 to nN
 * @param basePort the client port of n1; each further node has the next one
 * @param founders how many of the nodes found the cluster; the others join it
 * @param zones the nodes are in the zones z1 to zN in turn; with 1 they have the configured zone
 */
public record ClusterLayout(Path data, int nodes, int basePort, int founders, int zones) {

  static final int MOST_NODES = 64;

  public ClusterLayout {
    count("--nodes", Integer.toString(nodes), 1, MOST_NODES);
    count("--base-port", Integer.toString(basePort), 1, 55_536 - nodes);
  }

  public ClusterLayout(Path data, int nodes, int basePort) {
    this(data, nodes, basePort, nodes, 1);
  }

  /** @param asked null if not requested */
  public ClusterLayout inZones(String asked) {
    return asked == null ? this : new ClusterLayout(data, nodes, basePort, founders, count("--zones", asked, 1, nodes));
  }

  Optional<String> zone(NodeHome home) {
    return zones == 1 ? Optional.empty() : Optional.of("z" + ((home.port() - basePort) % zones + 1));
  }

  /**
   * The layout that the directory records, or else the requested one. It may get more nodes.
   *
   * @param nodes without those that have left; null if not requested
   * @param basePort null if not requested
   */
  public static ClusterLayout of(Path directory, String nodes, String basePort) {
    Path data = directory.toAbsolutePath().normalize();
    Path file = data.resolve("cluster.conf");
    if (!Files.exists(file)) {
      return new ClusterLayout(data, nodes == null ? 3 : count("--nodes", nodes, 1, MOST_NODES),
          basePort == null ? 7_001 : count("--base-port", basePort, 1, 55_535));
    }
    var recorded = read(data, file);
    agree("--base-port", basePort, recorded.basePort, file);
    var present = recorded.homes();
    int more = nodes == null ? 0 : count("--nodes", nodes, 1, MOST_NODES) - present.size();
    if (more < 0) {
      throw new ConfigException("--nodes", nodes, present.size() + " or more, as recorded in " + file
          + ". A running node leaves with " + ProgramName.with("leave " + present.getLast().name() + " --port "
              + present.getFirst().port()));
    }
    return new ClusterLayout(data, recorded.nodes + more, recorded.basePort, recorded.nodes, recorded.zones);
  }

  /** The layout of a directory that up has used. */
  public static ClusterLayout recorded(Path directory) {
    if (!Files.exists(directory.resolve("cluster.conf"))) {
      throw new StartException("--data = " + directory + " is not allowed; allowed: a directory that "
          + ProgramName.with("up made"));
    }
    return of(directory, null, null);
  }

  private static ClusterLayout read(Path data, Path file) {
    try {
      Config config = ConfigFactory.parseFile(file.toFile());
      return new ClusterLayout(data, config.getInt("nodes"), config.getInt("base-port"))
          .inZones(config.hasPath("zones") ? config.getString("zones") : null);
    } catch (com.typesafe.config.ConfigException wrong) {
      throw new StartException(file + " cannot be read: " + wrong.getMessage(), wrong);
    }
  }

  private static void agree(String flag, String asked, int recorded, Path file) {
    if (asked != null && !asked.equals(Integer.toString(recorded))) {
      throw new ConfigException(flag, asked, recorded + ", as recorded in " + file + " (or another --data)");
    }
  }

  public static int count(String flag, String text, int least, int most) {
    if (text.matches("[0-9]{1,9}") && Integer.parseInt(text) >= least && Integer.parseInt(text) <= most) {
      return Integer.parseInt(text);
    }
    throw new ConfigException(flag, text, least + " to " + most);
  }

  public void record() {
    try {
      Files.createDirectories(data);
      Files.writeString(data.resolve("cluster.conf"),
          "# Written by torc up; the nodes of this directory.\nnodes = " + nodes + "\nbase-port = " + basePort + "\n"
              + (zones == 1 ? "" : "zones = " + zones + "\n"));
    } catch (IOException failed) {
      throw new StartException("data directory " + data + " cannot be used: " + failed, failed);
    }
  }

  /** The nodes of the directory without those that have left the cluster. */
  public List<NodeHome> homes() {
    return IntStream.range(0, nodes)
        .mapToObj(i -> new NodeHome("n" + (i + 1), basePort + i, data.resolve("n" + (i + 1))))
        .filter(home -> !home.hasLeft()).toList();
  }

  /** @param node as a user names it: 3 or n3 */
  public NodeHome home(String node) {
    return homes().stream().filter(home -> home.name().equals(node) || home.name().equals("n" + node)).findFirst()
        .orElseThrow(() -> new ConfigException("NODE", node, "1 to " + homes().size()));
  }

  /** Whether the node is added to a cluster that exists already. */
  boolean isJoining(NodeHome home) {
    return home.port() - basePort >= founders;
  }

  String seeds() {
    return homes().stream().filter(home -> !isJoining(home)).map(home -> "127.0.0.1:" + home.port())
        .collect(Collectors.joining(","));
  }
}
