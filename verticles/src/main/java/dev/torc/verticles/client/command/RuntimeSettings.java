package dev.torc.verticles.client.command;

import dev.torc.cluster.data.key.Key;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.ServerCommand;
import dev.torc.protocol.command.option.EventClasses;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.option.GlobMatcher;
import dev.torc.protocol.resp.Decimal;
import dev.torc.protocol.resp.RespMap;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.connection.AclLog;
import dev.torc.verticles.client.connection.ClientRegistry;
import dev.torc.verticles.client.meter.SlowLog;
import dev.torc.verticles.config.LogSettings;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.config.TlsSettings;
import dev.torc.verticles.gossip.ClusterView;
import dev.torc.verticles.security.PeerTls;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * CONFIG GET and SET, with Redis's names for the settings that clients, frameworks and benchmarks read. Most settings
 * are fixed when the node starts. All event loops share one object.
 */
public final class RuntimeSettings {
  private static final String MAX_CLIENTS = "maxclients";
  private static final String EVENTS = "notify-keyspace-events";
  private static final String PASSWORD = "requirepass";
  private static final String PROTECTED = "protected-mode";
  private static final String LOG_LEVEL = "loglevel";
  private static final String CLUSTER = "cluster-enabled";
  /** Stands for a password. Nobody can read one, because only its hash is kept. */
  private static final String HIDDEN = "(hidden)";
  private final Map<String, Supplier<String>> values = new TreeMap<>();
  private final Map<String, Bounded> numbers = new TreeMap<>();
  private final ClientRegistry clients;
  private volatile LogSettings.Level logLevel;

  /** A number that clients may change. */
  private record Bounded(long least, long most, LongConsumer change) {}

  public RuntimeSettings(NodeConfig config, ClientRegistry clients, SlowLog slowLog, Supplier<ClusterView> view) {
    this.logLevel = config.log().level();
    this.clients = clients;
    clients.protect(config.access().isProtected());
    values.put("acllog-max-len", () -> Integer.toString(AclLog.MOST_ENTRIES));
    values.put("appendfsync", () -> config.engine().fsync().name().toLowerCase(Locale.ROOT));
    values.put("appendonly", () -> "yes");
    values.put("bind", config::bind);
    values.put(CLUSTER, () -> "yes");
    values.put("databases", () -> Integer.toString(Key.DATABASES));
    values.put("dir", () -> config.data().toAbsolutePath().toString());
    values.put(LOG_LEVEL, () -> logLevel.word());
    number(MAX_CLIENTS, 1, 1_000_000, clients::limit, count -> clients.limitTo((int) count));
    values.put("max-key", () -> Integer.toString(config.client().maxKeyBytes()));
    values.put("maxmemory", () -> "0");
    values.put("maxmemory-policy", () -> "noeviction");
    values.put(EVENTS, () -> view.get().policies().events().letters());
    values.put("port", () -> Integer.toString(config.client().port()));
    values.put("proto-max-bulk-len", () -> Integer.toString(config.client().maxBulkBytes()));
    values.put(PASSWORD, () -> view.get().users().defaultUser().isFree() ? "" : HIDDEN);
    values.put(PROTECTED, () -> clients.isProtected() ? "yes" : "no");
    values.put("save", () -> "");
    number("slowlog-log-slower-than", -1, Long.MAX_VALUE, slowLog::thresholdMicros, slowLog::thresholdMicros);
    number("slowlog-max-len", 0, SlowLog.MOST_ENTRIES, slowLog::mostEntries, count -> slowLog.limitTo((int) count));
    values.put("tls-auth-clients", () -> config.tls().clientCertificates() == TlsSettings.Demand.REQUIRED
        ? "yes"
        : config.tls().clientCertificates().name().toLowerCase(Locale.ROOT));
    values.put("tls-cluster", () -> config.peer().tls().mode() == PeerTls.Mode.NO ? "no" : "yes");
    values.put("tls-port", () -> Integer.toString(config.tls().port()));
    number("tracking-table-max-keys", 0, Long.MAX_VALUE, clients.trackers()::mostKeys, clients.trackers()::limitTo);
    values.put("timeout", () -> Long.toString(config.client().idleTimeoutMillis() / 1000));
  }

  private void number(String name, long least, long most, LongSupplier value, LongConsumer change) {
    values.put(name, () -> Long.toString(value.getAsLong()));
    numbers.put(name, new Bounded(least, most, change));
  }

  /** @param isStandalone whether the port of the client looks like a Redis server without a cluster */
  public RespValue matching(List<Glob> patterns, boolean isStandalone) {
    var found = new RespMap();
    var matcher = new GlobMatcher();
    values.forEach((name, value) -> {
      var text = Bytes.of(name);
      if (!matcher.isExhausted() && patterns.stream().anyMatch(pattern -> matcher.matchesAnyCase(pattern, text))) {
        found.put(name, isStandalone && name.equals(CLUSTER) ? "no" : value.get());
      }
    });
    return matcher.orError(found.build());
  }

  /** The error if one of the settings cannot be changed so. */
  public Optional<String> refusal(List<ServerCommand.Setting> settings) {
    var named = new TreeSet<String>();
    for (var setting : settings) {
      if (!values.containsKey(setting.key())) {
        return Optional.of("ERR Unknown option or number of arguments for CONFIG SET - '" + setting.name() + "'");
      }
      if (!named.add(setting.key())) {
        return Optional.of(failed(setting.name(), "duplicate parameter"));
      }
    }
    for (var setting : settings) {
      var refusal = refusal(setting);
      if (refusal != null) {
        return Optional.of(failed(setting.key(), refusal));
      }
    }
    return Optional.empty();
  }

  /** Whether one of the settings holds for all nodes. */
  static boolean concernCluster(List<ServerCommand.Setting> settings) {
    return settings.stream().anyMatch(setting -> setting.key().equals(EVENTS) || setting.key().equals(PASSWORD));
  }

  /** The new password of the default user; empty if it stays as it is. */
  public Optional<Bytes> newPassword(List<ServerCommand.Setting> settings) {
    return settings.stream()
        .filter(setting -> setting.key().equals(PASSWORD) && !setting.value().text().equals(values.get(PASSWORD).get()))
        .map(ServerCommand.Setting::value).findFirst();
  }

  /** The new classes of events; empty if the command does not name them. */
  public Optional<EventClasses> newEvents(List<ServerCommand.Setting> settings) {
    return settings.stream().filter(setting -> setting.key().equals(EVENTS)).findFirst()
        .flatMap(setting -> EventClasses.parse(setting.value().text()));
  }

  public void apply(List<ServerCommand.Setting> settings) {
    settings.forEach(this::apply);
  }

  private void apply(ServerCommand.Setting setting) {
    if (numbers.containsKey(setting.key())) {
      numbers.get(setting.key()).change.accept(Decimal.parse(setting.value()).orElseThrow());
    } else if (setting.key().equals(PROTECTED)) {
      clients.protect(setting.value().isWord("YES"));
    } else if (setting.key().equals(LOG_LEVEL)) {
      logLevel = LogSettings.Level.named(setting.value().text()).orElseThrow();
      logLevel.apply();
    }
  }

  /** The reason for which a setting cannot be changed, or null. The present value is always accepted. */
  private String refusal(ServerCommand.Setting setting) {
    if (values.get(setting.key()).get().equals(setting.value().text())) {
      return null;
    }
    return switch (setting.key()) {
      case LOG_LEVEL -> LogSettings.Level.named(setting.value().text()).isPresent()
          ? null
          : "argument(s) must be one of the following: trace, debug, verbose, notice, warning, error";
      case EVENTS -> EventClasses.parse(setting.value().text()).isPresent()
          ? null
          : "Invalid event class character. Use 'Ag$lshzxeKEtmdn'.";
      case PASSWORD -> null;

      case PROTECTED ->
        setting.value().isWord("YES") || setting.value().isWord("NO") ? null : "argument must be 'yes' or 'no'";
      default -> numbers.containsKey(setting.key()) ? refusalOfNumber(setting) : "can't set immutable config";
    };
  }

  private String refusalOfNumber(ServerCommand.Setting setting) {
    var bounds = numbers.get(setting.key());
    var number = Decimal.parse(setting.value());
    if (number.isEmpty()) {
      return "argument couldn't be parsed into an integer";
    }
    if (number.getAsLong() < bounds.least || number.getAsLong() > bounds.most) {
      return "argument must be between " + bounds.least + " and " + bounds.most + " inclusive";
    }
    return !setting.key().equals(MAX_CLIENTS) || number.getAsLong() <= clients.most()
        ? null
        : "The operating system is not able to handle the specified number of clients, try with " + clients.most();
  }

  private static String failed(String name, String why) {
    return "ERR CONFIG SET failed (possibly related to argument '" + name + "') - " + why;
  }
}
