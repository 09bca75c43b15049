package dev.torc.cli.local;

import dev.torc.verticles.config.ClusterPort;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.config.SentinelSettings;
import dev.torc.verticles.start.StartException;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The ports of one node. Finds the port that another process uses, because the system's own message does not name it.
 *
 * @param cluster the port for cluster clients; 0 if there is none
 */
public record PortCheck(String host, int client, int peer, int http, int cluster) {
  private static final int CLUSTER_ABOVE_CLIENT = 2_000;

  public static PortCheck of(NodeConfig config) {
    return new PortCheck(config.bind(), config.client().port(), config.peer().port(), config.httpPort(),
        config.clusterPort().number());
  }

  /**
   * The port for cluster clients of a node that is about to start. If another process uses the automatic port, the next
   * free one is taken. Such a process may be a node with that client port.
   */
  public static ClusterPort freeClusterPort(NodeConfig config, Consumer<String> warnings) {
    var wanted = config.clusterPort();
    var free = wanted.among(port -> of(config).tcp(port, "").isEmpty());
    if (free.number() != wanted.number()) {
      warnings.accept("port " + wanted.number() + " is in use by another process: cluster clients are sent to port "
          + free.number() + "; torc.client.cluster-port sets another one");
    }
    return free;
  }

  /** A node starts without an automatic port for Sentinel clients that another process has. */
  public static SentinelSettings freeSentinelPorts(NodeConfig config, Consumer<String> warnings) {
    return config.sentinel().keeping(port -> {
      var line = of(config).tcp(port.number(), "Sentinel clients")
          .map(it -> it + "; " + port.key() + " sets another one, or off");
      if (line.isPresent() && !port.isAutomatic()) {
        throw new StartException(line.get());
      }
      line.ifPresent(it -> warnings.accept("this node is no Sentinel: " + it));
      return line.isEmpty();
    });
  }

  /** One line about the first port in use. Empty if all are free, or if the host is not an address of this machine. */
  public Optional<String> inUse() {
    return tcp(client, "clients").or(() -> tcp(peer, "peers")).or(() -> udp(peer)).or(() -> tcp(http, "HTTP"))
        .map(this::withOtherNode).or(this::clusterInUse);
  }

  private Optional<String> clusterInUse() {
    return cluster == 0
        ? Optional.empty()
        : tcp(cluster, "cluster clients").map(line -> line + "; torc.client.cluster-port sets another one, or off");
  }

  /** Names another node on this machine that may use the port for its cluster clients. */
  private String withOtherNode(String line) {
    return IntStream.of(client, peer, http).filter(port -> line.startsWith("port " + port + " "))
        .map(port -> port - CLUSTER_ABOVE_CLIENT).filter(port -> port > 0 && tcp(port, "").isPresent())
        .mapToObj(port -> line + "; if that is the node with client port " + port
            + ", set torc.client.cluster-port there")
        .findFirst().orElse(line);
  }

  private Optional<String> tcp(int port, String what) {
    try (var socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(host, port));
      return Optional.empty();
    } catch (BindException taken) {
      return line(port, what, taken);
    } catch (IOException other) {
      return Optional.empty();
    }
  }

  private Optional<String> udp(int port) {
    try {
      new DatagramSocket(port, InetAddress.getByName(host)).close();
      return Optional.empty();
    } catch (BindException taken) {
      return line(port, "gossip", taken);
    } catch (SocketException | java.net.UnknownHostException other) {
      return Optional.empty();
    }
  }

  private Optional<String> line(int port, String what, BindException refused) {
    String message = String.valueOf(refused.getMessage());
    return Optional.of(message.contains("in use")
        ? "port " + port + " (" + what + ") on " + host + " is in use by another process"
        : "cannot listen on port " + port + " (" + what + ") of " + host + ": " + message);
  }

  @Override
  public String toString() {
    return host + " (ports " + IntStream.of(client, peer, http, cluster).filter(port -> port != 0)
        .mapToObj(String::valueOf).collect(Collectors.joining(", ")) + ")";
  }
}
