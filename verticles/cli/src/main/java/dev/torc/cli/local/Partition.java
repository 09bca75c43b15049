package dev.torc.cli.local;

import dev.torc.verticles.start.StartException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A partition of a cluster on this machine. The packet filter drops all packets between the two sides without an error,
 * as a broken network does. Clients still reach all nodes.
 *
 * <p>
 * All nodes listen on one address, so a rule identifies a node by its peer port. The side that connected has a random
 * port. A rule identifies it by its {@link #source}, an address of 127.0.0.0/8 for each node.
 *
 * <p>
 * The rules are in one nft table, which belongs to this cluster alone. The file {@code partition} in the data directory
 * records that the table exists.
 *
 * @param layout of the whole cluster
 */
public record Partition(ClusterLayout layout) {

  static final String SOURCE_SETTING = "peer.source=";
  private static final int PEER_PORT_ABOVE = 10_000;

  /** The address from which a node connects to its peers. */
  static String source(NodeHome home, ClusterLayout layout) {
    int index = home.port() - layout.basePort() + 1;
    return "127." + (layout.basePort() >> 8) + "." + (layout.basePort() & 0xff) + "." + index;
  }

  /**
   * Replaces the present partition, if there is one.
   *
   * @throws StartException if a running node has no address of its own, or if the process has no right to set rules
   */
  public void cut(List<NodeHome> minority) {
    layout.homes().stream().filter(home -> home.isRunning() && !home.runsWith(SOURCE_SETTING + source(home, layout)))
        .findFirst().ifPresent(home -> {
          throw new StartException(home.name() + " has no source address of its own. Stop it, and start it again with "
              + ProgramName.with("up") + ", without bind, announce.host and peer.source (Linux only)");
        });
    nft(rules(minority));
    try {
      Files.writeString(file(layout.data()), LocalCluster.names(minority) + "\n");
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** The input of nft. */
  String rules(List<NodeHome> minority) {
    var rules = new StringBuilder(removal());
    rules.append("table ip ").append(table()).append(" {\nchain vanish {\n")
        .append("type filter hook input priority 0; policy accept;\n");
    layout.homes().stream().filter(home -> !minority.contains(home))
        .forEach(other -> minority.forEach(home -> {
          oneWay(home, other, rules);
          oneWay(other, home, rules);
        }));
    return rules.append("}\n}\n").toString();
  }

  private void oneWay(NodeHome from, NodeHome to, StringBuilder rules) {
    int sender = from.port() + PEER_PORT_ABOVE;
    int receiver = to.port() + PEER_PORT_ABOVE;
    rules.append("udp sport ").append(sender).append(" udp dport ").append(receiver).append(" drop\n")
        .append("ip saddr ").append(source(from, layout)).append(" tcp dport ").append(receiver).append(" drop\n")
        .append("ip daddr ").append(source(to, layout)).append(" tcp sport ").append(sender).append(" drop\n");
  }

  /** Removes the table, and succeeds if there is none. */
  private String removal() {
    return "table ip " + table() + "\ndelete table ip " + table() + "\n";
  }

  private String table() {
    return "torc_" + layout.basePort();
  }

  private static Path file(Path data) {
    return data.resolve("partition");
  }

  public static boolean isRecorded(Path data) {
    return Files.exists(file(data));
  }

  /** Removes the rules. */
  public void heal() {
    nft(removal());
    try {
      Files.deleteIfExists(file(layout.data()));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Ends a recorded partition. If the process has no right to do so, it prints that the partition remains. */
  public static void healRecorded(Path data, PrintWriter out) {
    if (!isRecorded(data)) {
      return;
    }
    try {
      new Partition(ClusterLayout.of(data, null, null)).heal();
      out.println("The partition is healed.");
    } catch (StartException refused) {
      out.println("The partition remains: " + refused.getMessage());
    }
  }

  private static void nft(String rules) {
    try {
      var process = new ProcessBuilder("nft", "-f", "-").redirectErrorStream(true).start();
      try (var in = process.getOutputStream()) {
        in.write(rules.getBytes(StandardCharsets.US_ASCII));
      }
      var said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw new StartException("nft, the packet filter, refused: " + said.lines().findFirst().orElse("")
            + " (it needs root: try sudo)");
      }
    } catch (IOException missing) {
      throw new StartException("partitions are made with nft, which cannot be run: " + missing.getMessage()
          + " (Debian: apt install nftables; it needs root)", missing);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new StartException("interrupted", interrupted);
    }
  }
}
