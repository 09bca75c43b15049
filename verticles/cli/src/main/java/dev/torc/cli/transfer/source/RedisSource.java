package dev.torc.cli.transfer.source;

import dev.torc.cli.transfer.context.KeySelection;
import dev.torc.cli.transfer.context.TransferReport;
import dev.torc.protocol.rdb.KeySink;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.security.ClientTls;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyServer;
import dev.torc.verticles.transfer.TransferException;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;

/**
 * A Redis server, or the Redis Cluster of which it is a node.
 *
 * @param login the words behind AUTH; empty for none
 * @param givenHost as the user has named it. A certificate must name this host or the server's own, because a service
 *   may have one certificate for all nodes. Empty if names are not checked
 */
public record RedisSource(String host, int port, List<String> login, Optional<SSLSocketFactory> tls,
    Optional<String> givenHost)
    implements
      KeySource {
  static final String FORM = "redis[s]://[user:password@]host[:port][/database]";
  public static final String VARIABLE = "REDIS_SOURCE_AUTH";
  private static final Pattern URL = Pattern.compile(
      "redis(s?)://(?:(?:([^:/]*):)?(.*)@)?(?:\\[([\\w:.%]+)]|([\\w.-]+))(?::(\\d{1,5}))?(?:/(\\d+)?)?");
  private static final int DEFAULT_PORT = 6379;

  /**
   * The master of some slots, whichever node that is.
   *
   * @param slots empty for a server that is no cluster
   * @param nodes those that can name the master. The one that has answered last comes first
   */
  public record Shard(RedisSource source, String slots, AtomicReference<List<Node>> nodes) {
    boolean isOfCluster() { return !slots.isEmpty(); }

    /** Connects to the present master. */
    SourceSocket connect() throws IOException {
      if (!isOfCluster()) {
        return new SourceSocket(source);
      }
      var master = masters(nodes).get(slots);
      if (master == null) {
        throw new TransferException("slots of the source have moved. Import again when they stay where they are");
      }
      return master.connect();
    }

    @Override
    public String toString() {
      return isOfCluster() ? "the master of slot " + slots.split("-", 2)[0] : source.toString();
    }
  }

  /** A node of a Redis Cluster. Its id is empty if the user has given the address. */
  record Node(RedisSource address, String id) {
    /** The address must be trusted if the server lacks the command for its id, or the user lacks the right. */
    private SourceSocket connect() throws IOException {
      var socket = new SourceSocket(address);
      try {
        var found = socket.call("CLUSTER", "MYID");
        boolean isRefused = Answers.isError(found, "NOPERM") || Answers.isError(found, "ERR")
            && !Answers.isError(found, "ERR This instance has cluster support disabled");
        if (!id.isEmpty() && !found.equals(RespValue.bulk(id)) && !isRefused) {
          throw new IOException("the server at " + address + " is not the node " + id);
        }
        return socket;
      } catch (IOException failed) {
        socket.close();
        throw failed;
      }
    }
  }

  /** The database that a valid address names. */
  public static Optional<String> database(String address) {
    return Optional.of(URL.matcher(address)).filter(Matcher::matches).map(url -> url.group(7));
  }

  /** @param password if the address has none; may be null */
  public static RedisSource of(String address, String password, Optional<Path> authorities, Optional<Path> certificate,
      Optional<Path> key) {
    var url = URL.matcher(address);
    int port = !url.matches() ? 0 : url.group(6) == null ? DEFAULT_PORT : Integer.parseInt(url.group(6));
    if (port < 1 || port > 65_535) {
      throw new ConfigException("SOURCE", address.replaceFirst("(?s)://.*@", "://***@"),
          SourceFiles.FORMS);
    }
    try {
      var secret = url.group(3) == null || url.group(3).isEmpty() ? password : decoded(url.group(3));
      var login = Stream.of(url.group(2) == null ? null : decoded(url.group(2)), secret)
          .filter(word -> secret != null && word != null && !word.isEmpty()).toList();
      var tls = url.group(1).isEmpty()
          ? Optional.<SSLSocketFactory>empty()
          : Optional.of(ClientTls.sockets(authorities, certificate, key));
      var host = url.group(4) == null ? url.group(5) : url.group(4);
      return new RedisSource(host, port, login, tls, authorities.isEmpty() ? Optional.of(host) : Optional.empty());
    } catch (IllegalArgumentException invalid) {
      throw new TransferException(invalid.getMessage(), invalid);
    }
  }

  /** A percent sign without two hexadecimal digits stands for itself. */
  private static String decoded(String text) {
    return URLDecoder.decode(text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"),
        StandardCharsets.UTF_8);
  }

  public List<Shard> shards() {
    try (var socket = new SourceSocket(this)) {
      var info = socket.call("INFO", "server");
      var nodes = new AtomicReference<>(List.of(new Node(this, "")));
      if (!Answers.infoField(info, "torc_version").isEmpty() || !Stream.of("redis_mode", "server_mode")
          .anyMatch(field -> Answers.infoField(info, field).equals("cluster"))) {
        return List.of(new Shard(this, "", nodes));
      }
      return masters(nodes).keySet().stream().map(slots -> new Shard(this, slots, nodes)).toList();
    } catch (IOException failed) {
      throw new TransferException("no answer from " + this + ": " + SourceSocket.reason(failed), failed);
    }
  }

  /** By their ranges of slots, from the first node that answers. The nodes of its answer replace the known ones. */
  private static Map<String, Node> masters(AtomicReference<List<Node>> known) throws IOException {
    IOException failure = null;
    for (var node : known.get()) {
      try (var socket = node.connect()) {
        var reply = socket.call("CLUSTER", "SLOTS");
        if (KeyServer.isPassing(reply)) {
          throw new IOException(Answers.unexpected(reply).getMessage());
        }
        var ranges = Answers.items(reply).stream().map(Answers::items)
            .sorted(Comparator.comparingLong(range -> Answers.number(range.getFirst()))).toList();
        var named = ranges.stream().flatMap(range -> range.stream().skip(2)).map(node.address::at);
        known.set(Stream.concat(Stream.of(node), named).distinct().toList());
        return node.address.mastersOf(ranges);
      } catch (IOException failed) {
        failure = failed;
      }
    }
    throw failure;
  }

  private Map<String, Node> mastersOf(List<List<RespValue>> ranges) {
    if (ranges.isEmpty()) {
      throw new TransferException(this + " is a node of a cluster without slots");
    }
    var slots = new LinkedHashMap<Node, String>();
    ranges.forEach(range -> slots.merge(at(range.get(2)),
        Answers.text(range.get(0)) + "-" + Answers.text(range.get(1)), (some, more) -> some + "," + more));
    var masters = new TreeMap<String, Node>();
    slots.forEach((master, its) -> masters.put(its, master));
    return masters;
  }

  /** A node that does not know its own address names none. */
  private Node at(RespValue described) {
    var node = Answers.items(described);
    var name = node.getFirst().equals(RespValue.NIL) ? "" : Answers.text(node.getFirst());
    return new Node(
        new RedisSource(name.isEmpty() ? host : name, (int) Answers.number(node.get(1)), login, tls, givenHost),
        node.size() > 2 ? Answers.text(node.get(2)) : "");
  }

  @Override
  public boolean hasCommands(int maxBytes, TransferReport report) {
    return false;
  }

  @Override
  public List<String> leftBehind() {
    return SourceSetup.describe(shards());
  }

  @Override
  public void readAll(String step, int maxBytes, KeySelection selection, KeySink sink, TransferReport report) {
    var scans = shards().stream().map(shard -> new SourceScan(shard, maxBytes, selection)).toList();
    var keys = report.begin(step, "keys", scans.stream().mapToLong(SourceScan::keys).sum());
    scans.forEach(scan -> scan.run("", sink, keys, place -> {}));
  }

  /** Omits the password. */
  @Override
  public String toString() {
    return host + ":" + port;
  }
}
