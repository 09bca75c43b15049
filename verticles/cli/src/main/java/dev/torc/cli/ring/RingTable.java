package dev.torc.cli.ring;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Prints a view of the ring as a table, with one line for each node. Figures are aligned on the right, and a dash
 * stands for an unknown value. Below the table are the ports for cluster clients, and the ends of certificates.
 */
public final class RingTable {

  private static final List<String> HEAD = List.of("name", "address", "state", "zone", "share", "keys", "disk",
      "uptime", "phi", "compared", "sync", "suspected by");
  private static final int FIRST_FIGURE = 4;
  private static final int LAST_FIGURE = 10;

  private RingTable() {}

  /** For a client without TLS. */
  public static String render(RingView view) {
    return render(List.of(view), false);
  }

  /**
   * @param views the first one is printed. Each one adds the sync time of its node
   * @param isSecure whether the client has TLS. The slot map sends it to other ports
   */
  public static String render(List<RingView> views, boolean isSecure) {
    var view = views.getFirst();
    var syncs = views.stream().collect(Collectors.toMap(RingView::name, RingView::syncMicros, Math::max));
    boolean hasDataCenters = view.nodes().stream().map(RingView.Member::dataCenter).distinct().count() > 1;
    var rows = new ArrayList<List<String>>();
    rows.add(HEAD);
    view.nodes().forEach(node -> rows.add(cells(node, hasDataCenters, syncs.getOrDefault(node.name(), -1L))));
    var table = new StringBuilder(align(rows, FIRST_FIGURE, LAST_FIGURE));
    var ports = view.nodes().stream().map(node -> isSecure ? node.tlsPort() : node.clusterPort())
        .filter(port -> port > 0).map(String::valueOf).collect(Collectors.joining(", "));
    if (!ports.isEmpty()) {
      table.append(isSecure ? "Cluster clients with TLS" : "Cluster clients").append(" are sent to port ").append(ports)
          .append("; there KEYS, SCAN, DBSIZE and RANDOMKEY answer for one node's slots.\n");
    }
    view.field(isSecure ? "sentinels_tls" : "sentinels").ifPresent(addresses -> table.append("Sentinel clients ask ")
        .append(addresses.replace(",", ", ")).append(" for the name mymaster.\n"));
    if (view.backupAgeSeconds() >= 0) {
      table.append("The last complete backup is ").append(age(view.backupAgeSeconds())).append(" old.\n");
    }
    if (view.changesLagSeconds() >= 0) {
      table.append("This node's changes at the target are ").append(age(view.changesLagSeconds())).append(" behind.\n");
    }
    var ends = view.nodes().stream().filter(node -> node.certificateEndSeconds() > 0)
        .map(node -> node.name() + " "
            + LocalDate.ofInstant(Instant.ofEpochSecond(node.certificateEndSeconds()), ZoneOffset.UTC))
        .collect(Collectors.joining(", "));
    if (!ends.isEmpty()) {
      table.append("Certificates are valid until: ").append(ends).append(".\n");
    }
    return table.toString();
  }

  /** One sentence for each version of Torc among the nodes that have answered. */
  public static List<String> versions(List<RingView> views) {
    var names = new TreeMap<String, TreeSet<String>>();
    for (var view : views) {
      view.version().ifPresent(version -> names.computeIfAbsent(version, first -> new TreeSet<>()).add(view.name()));
    }
    int all = views.getFirst().nodes().size();
    return names.entrySet().stream().map(it -> "Torc " + it.getKey() + " runs on "
        + (it.getValue().size() == all ? "all nodes" : String.join(", ", it.getValue())) + ".").toList();
  }

  static String align(List<List<String>> rows, int firstFigure, int lastFigure) {
    int[] widths = new int[rows.getFirst().size()];
    Arrays.setAll(widths, i -> rows.stream().mapToInt(row -> row.get(i).length()).max().orElse(0));
    var table = new StringBuilder();
    for (var row : rows) {
      var line = new StringBuilder();
      for (int i = 0; i < widths.length; i++) {
        String padding = " ".repeat(widths[i] - row.get(i).length());
        line.append(i >= firstFigure && i <= lastFigure ? padding + row.get(i) : row.get(i) + padding).append("  ");
      }
      table.append(line.toString().stripTrailing()).append('\n');
    }
    return table.toString();
  }

  private static List<String> cells(RingView.Member node, boolean hasDataCenters, long syncMicros) {
    return List.of(node.name(), node.address(), node.state(),
        hasDataCenters ? node.dataCenter() + "/" + node.zone() : node.zone(),
        String.format(Locale.ROOT, "%.1f %%", node.sharePercent()), node.keys() < 0 ? "-" : Long.toString(node.keys()),
        bytes(node.diskBytes()), age(node.uptimeSeconds()), node.phi(),
        age(node.comparedSeconds()), millis(syncMicros), node.suspectedBy());
  }

  static String millis(long micros) {
    return micros < 0 ? "-" : String.format(Locale.ROOT, "%.1f ms", micros / 1e3);
  }

  static String bytes(long bytes) {
    if (bytes < 0) {
      return "-";
    }
    if (bytes < 1024) {
      return bytes + " B";
    }
    int power = (63 - Long.numberOfLeadingZeros(bytes)) / 10;
    return String.format(Locale.ROOT, "%.1f %ciB", bytes / (double) (1L << (10 * power)), "KMGTPE".charAt(power - 1));
  }

  static String age(long seconds) {
    if (seconds < 0) {
      return "-";
    }
    if (seconds < 60) {
      return seconds + " s";
    }
    if (seconds < 3_600) {
      return seconds / 60 + " min " + seconds % 60 + " s";
    }
    return seconds < 86_400
        ? seconds / 3_600 + " h " + seconds % 3_600 / 60 + " min"
        : seconds / 86_400 + " d " + seconds % 86_400 / 3_600 + " h";
  }
}
