package dev.torc.verticles.config;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.parse.server.SentinelParsing;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.config.file.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Where the node answers as a Sentinel.
 *
 * @param names that SENTINEL MASTERS lists before a client has asked for them
 */
public record SentinelSettings(Port plain, Port secure, List<String> names) {
  /** As Redis's 26379 is above 6379. */
  private static final int ABOVE_CLIENT_PORT = 20_000;
  private static final String NAMES = "torc.sentinel.names";

  /** @param number 0 for none */
  public record Port(String key, int number, boolean isAutomatic) {
    private static final Port NONE = new Port("", 0, true);

    private static Port from(Settings settings, String key, int clientPort, List<Integer> taken) {
      var text = settings.text(key).strip().toLowerCase(Locale.ROOT);
      int written = text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : 0;
      int number = settings.isAuto(key) ? clientPort + ABOVE_CLIENT_PORT : written;
      if (number >= 1 && number <= 65_535 && !taken.contains(number)) {
        return new Port(key, number, settings.isAuto(key));
      }
      if (settings.isAuto(key) || ClusterPort.OFF_WORDS.contains(text)) {
        return NONE;
      }
      throw new ConfigException(key, Allowed.quoted(text),
          "auto, off, or a port from 1 to 65535 that this node does not use");
    }
  }

  /** @param ports the other ports without TLS; the first is the client port */
  static SentinelSettings from(Settings settings, List<Integer> ports, TlsSettings tls) {
    var names = settings.texts(NAMES);
    names.stream().filter(name -> !name.matches("[^,]{1,64}") || !SentinelParsing.isName(Bytes.of(name))).findFirst()
        .ifPresent(name -> {
          throw new ConfigException(NAMES, Allowed.quoted(name),
              "names of 1 to 64 characters, without spaces and commas");
        });
    var taken = new ArrayList<>(ports);
    taken.addAll(List.of(tls.port(), tls.clusterPort().number()));
    var first = Port.from(settings, "torc.sentinel.port", ports.getFirst(), taken);
    if (tls.isOnlyFor(ports.getFirst())) {
      return new SentinelSettings(Port.NONE, first, names);
    }
    taken.add(first.number);
    return new SentinelSettings(first,
        tls.port() == 0 ? Port.NONE : Port.from(settings, "torc.sentinel.tls-port", tls.port(), taken), names);
  }

  /** Without the other ports. No free port takes their place, because clients have them in their settings. */
  public SentinelSettings keeping(Predicate<Port> isUsable) {
    UnaryOperator<Port> kept = port -> port.number != 0 && isUsable.test(port) ? port : Port.NONE;
    return new SentinelSettings(kept.apply(plain), kept.apply(secure), names);
  }
}
