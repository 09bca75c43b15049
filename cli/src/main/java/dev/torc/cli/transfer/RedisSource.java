package dev.torc.cli.transfer;

import dev.torc.protocol.rdb.KeySink;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.security.ClientTls;
import dev.torc.verticles.transfer.Answers;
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
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;

/**
 * A Redis server, or the Redis Cluster of which it is a node.
 *
 * @param login the words behind AUTH; empty for none
 * @param checksName whether the certificate must name the host
 */
record RedisSource(String host, int port, List<String> login, Optional<SSLSocketFactory> tls, boolean checksName)
    implements
      KeySource {
  static final String FORM = "redis[s]://[user:password@]host[:port]";
  static final String VARIABLE = "REDIS_SOURCE_AUTH";
  private static final Pattern URL = Pattern
      .compile("redis(s?)://(?:(?:([^:/]*):)?(.*)@)?(?:\\[([\\w:.%]+)]|([\\w.-]+))(?::(\\d{1,5}))?/?");
  private static final int DEFAULT_PORT = 6379;

  /**
   * The master of some slots, whichever node that is.
   *
   * @param slots empty for a server that is no cluster
   */
  record Shard(RedisSource source, String slots) {
    /** The address of the present master. */
    RedisSource master() throws IOException {
      var master = slots.isEmpty() ? source : source.masters().get(slots);
      if (master == null) {
        throw new TransferException("slots of the source have moved. Import again when they stay where they are");
      }
      return master;
    }
  }

  /** @param password if the address has none; may be null */
  static RedisSource of(String address, String password, Optional<Path> authorities, Optional<Path> certificate,
      Optional<Path> key) {
    var url = URL.matcher(address);
    int port = !url.matches() ? 0 : url.group(6) == null ? DEFAULT_PORT : Integer.parseInt(url.group(6));
    if (port < 1 || port > 65_535) {
      throw new ConfigException("SOURCE", address.replaceFirst("(?s)://.*@", "://***@"),
          "an RDB file, or " + FORM + ". All databases are imported");
    }
    try {
      var secret = url.group(3) == null || url.group(3).isEmpty() ? password : decoded(url.group(3));
      var login = Stream.of(url.group(2) == null ? null : decoded(url.group(2)), secret)
          .filter(word -> secret != null && word != null && !word.isEmpty()).toList();
      var tls = url.group(1).isEmpty()
          ? Optional.<SSLSocketFactory>empty()
          : Optional.of(ClientTls.sockets(authorities, certificate, key));
      return new RedisSource(url.group(4) == null ? url.group(5) : url.group(4), port, login, tls,
          authorities.isEmpty());
    } catch (IllegalArgumentException invalid) {
      throw new TransferException(invalid.getMessage(), invalid);
    }
  }

  /** A percent sign without two hexadecimal digits stands for itself. */
  private static String decoded(String text) {
    return URLDecoder.decode(text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"),
        StandardCharsets.UTF_8);
  }

  List<Shard> shards() {
    try (var socket = new SourceSocket(this)) {
      var info = socket.call("INFO", "server");
      if (!Answers.infoField(info, "torc_version").isEmpty() || !Stream.of("redis_mode", "server_mode")
          .anyMatch(field -> Answers.infoField(info, field).equals("cluster"))) {
        return List.of(new Shard(this, ""));
      }
      return masters().keySet().stream().map(slots -> new Shard(this, slots)).toList();
    } catch (IOException failed) {
      throw new TransferException("no answer from " + this + ": " + SourceSocket.reason(failed), failed);
    }
  }

  /** By their ranges of slots. */
  private Map<String, RedisSource> masters() throws IOException {
    try (var socket = new SourceSocket(this)) {
      var ranges = new LinkedHashMap<RedisSource, String>();
      Answers.items(socket.call("CLUSTER", "SLOTS")).stream().map(Answers::items)
          .sorted(Comparator.comparingLong(range -> Answers.number(range.getFirst())))
          .forEach(range -> ranges.merge(at(Answers.items(range.get(2))),
              Answers.text(range.get(0)) + "-" + Answers.text(range.get(1)), (some, more) -> some + "," + more));
      if (ranges.isEmpty()) {
        throw new TransferException(this + " is a node of a cluster without slots");
      }
      var masters = new TreeMap<String, RedisSource>();
      ranges.forEach((master, slots) -> masters.put(slots, master));
      return masters;
    }
  }

  /** A node that does not know its own address names none. */
  private RedisSource at(List<RespValue> node) {
    var name = node.getFirst().equals(RespValue.NIL) ? "" : Answers.text(node.getFirst());
    return new RedisSource(name.isEmpty() ? host : name, (int) Answers.number(node.get(1)), login, tls, checksName);
  }

  @Override
  public void readAll(String step, int maxBytes, KeySink sink, TransferReport report) {
    var scans = shards().stream().map(shard -> new SourceScan(shard, maxBytes)).toList();
    var keys = report.begin(step, "keys", scans.stream().mapToLong(SourceScan::keys).sum());
    scans.forEach(scan -> scan.run("", sink, keys, place -> {}));
  }

  /** Omits the password. */
  @Override
  public String toString() {
    return host + ":" + port;
  }
}
