package dev.torc.cli.ring;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Prints a view of the ring as a table, with one line for each node. Figures are aligned on the right, and a dash
 * stands for an unknown value. Below the table are the ports for cluster clients, and the ends of certificates.
 */
public final class RingTable {

  private static final List<String> HEAD = List.of("name", "address", "state", "zone", "share", "keys", "disk",
      "uptime", "phi", "compared", "suspected by");
  private static final int FIRST_FIGURE = 4;
  private static final int LAST_FIGURE = 9;

  private RingTable() {}

  /** For a client without TLS. */
  public static String render(RingView view) {
    return render(view, false);
  }

  /** @param isSecure whether the client has TLS. The slot map sends it to other ports */
  public static String render(RingView view, boolean isSecure) {
    var rows = new ArrayList<List<String>>();
    rows.add(HEAD);
    view.nodes().forEach(node -> rows.add(cells(node)));
    int[] widths = new int[HEAD.size()];
    for (var row : rows) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], row.get(i).length());
      }
    }
    var table = new StringBuilder();
    rows.forEach(row -> append(table, row, widths));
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
    var ends = view.nodes().stream().filter(node -> node.certificateEndSeconds() > 0)
        .map(node -> node.name() + " "
            + LocalDate.ofInstant(Instant.ofEpochSecond(node.certificateEndSeconds()), ZoneOffset.UTC))
        .collect(Collectors.joining(", "));
    if (!ends.isEmpty()) {
      table.append("Certificates are valid until: ").append(ends).append(".\n");
    }
    return table.toString();
  }

  private static void append(StringBuilder table, List<String> row, int[] widths) {
    var line = new StringBuilder();
    for (int i = 0; i < widths.length; i++) {
      String padding = " ".repeat(widths[i] - row.get(i).length());
      line.append(i >= FIRST_FIGURE && i <= LAST_FIGURE ? padding + row.get(i) : row.get(i) + padding).append("  ");
    }
    table.append(line.toString().stripTrailing()).append('\n');
  }

  private static List<String> cells(RingView.Member node) {
    return List.of(node.name(), node.address(), node.state(), node.zone(),
        String.format(Locale.ROOT, "%.1f %%", node.sharePercent()), node.keys() < 0 ? "-" : Long.toString(node.keys()),
        bytes(node.diskBytes()), age(node.uptimeSeconds()), node.phi(),
        age(node.comparedSeconds()), node.suspectedBy());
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
