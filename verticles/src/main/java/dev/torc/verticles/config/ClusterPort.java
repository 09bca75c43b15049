package dev.torc.verticles.config;

import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.config.file.Settings;
import java.util.List;
import java.util.Locale;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * The port at which the slot map announces this node to cluster clients.
 *
 * @param number 0 if the configuration switches it off; then the slot map announces the client port
 * @param others what the port may be instead if another process has it; none if the configuration names a number
 */
public record ClusterPort(int number, List<Integer> others) {
  static final String PLAIN = "torc.client.cluster-port";
  static final ClusterPort OFF = new ClusterPort(0, List.of());
  static final List<String> OFF_WORDS = List.of("off", "no", "false");
  /**
   * Above the client port. The client ports of nodes on one machine usually differ in the last digits, so steps of 1000
   * keep their other ports apart.
   */
  private static final int[] AUTOMATIC = {2_000, 3_000, 4_000, 5_000, 6_000, -2_000, -3_000, -4_000, -5_000, -6_000};

  public ClusterPort {
    others = List.copyOf(others);
  }

  /** @param taken the other ports of the node; the first is that of the same clients without a slot map */
  static ClusterPort from(Settings settings, String key, List<Integer> taken) {
    String text = settings.text(key).strip().toLowerCase(Locale.ROOT);
    if (OFF_WORDS.contains(text)) {
      return OFF;
    }
    if (text.equals("auto")) {
      return automatic(taken);
    }
    int number = text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : 0;
    if (number < 1 || number > 65_535) {
      throw new ConfigException(key, Allowed.quoted(text), "auto, off or 1 to 65535");
    }
    if (taken.contains(number)) {
      throw new ConfigException(key, number,
          "auto, off, or another port than torc.client.port, torc.peer.port and torc.http.port");
    }
    return new ClusterPort(number, List.of());
  }

  /** A node whose configuration does not name this port starts, whatever its other ports are. */
  private static ClusterPort automatic(List<Integer> taken) {
    var ports = IntStream.of(AUTOMATIC).map(above -> taken.getFirst() + above)
        .filter(port -> port >= 1 && port <= 65_535 && !taken.contains(port)).boxed().toList();
    return new ClusterPort(ports.getFirst(), ports.subList(1, ports.size()));
  }

  public boolean isOn() { return number != 0; }

  /** The first of the possible ports that is free; the same port if none is. */
  public ClusterPort among(IntPredicate isFree) {
    return others.isEmpty() || isFree.test(number)
        ? this
        : others.stream().filter(isFree::test).findFirst().map(port -> new ClusterPort(port, List.of())).orElse(this);
  }
}
