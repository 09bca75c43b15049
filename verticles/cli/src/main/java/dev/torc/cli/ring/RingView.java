package dev.torc.cli.ring;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The ring as one node sees it: the sections torc and server of its INFO.
 *
 * @param ready whether the node serves requests
 * @param digest equal on nodes that agree on the ring
 * @param name the name of the node
 * @param catchingUp the progress of catching up; "no" if the node is complete
 * @param intervalSeconds the time between two comparisons with the same peer
 * @param slotsLeft the slots that are still to move to another node
 * @param advice what an operator should do, one line each
 * @param warnings all that the node knows, one line each
 * @param nodes in the order of the answer
 * @param fields all other lines
 */
public record RingView(boolean ready, String digest, String name, String catchingUp, long intervalSeconds,
    int slotsLeft, List<String> advice, List<String> warnings, List<Member> nodes, Map<String, String> fields) {

  /**
   * One node of the ring.
   *
   * @param address host:port for clients
   * @param clusterPort the port that is announced to cluster clients; 0 if that is the port of the address
   * @param tlsPort the port for clients with TLS; 0 if there is none
   * @param sharePercent the share of the slots
   * @param hints the records that the answering node holds for this one
   * @param comparedSeconds the time since the two nodes last compared their records; -1 if they have not
   * @param divergentKeys the keys that differed in that comparison
   * @param isApart whether the two nodes have no slot in common, and so never compare
   * @param phi the suspicion level of the node, as the answer has it; a dash for the answering node
   * @param suspectedBy names with commas between; a dash for none
   * @param certificateEndSeconds since 1970; 0 if the node has no certificate
   * @param roundTripMicros from the answering node; -1 if it is not known
   */
  record Member(String name, String id, String address, int clusterPort, int tlsPort, String state, String zone,
      double sharePercent,
      long keys,
      long hints, long comparedSeconds, long divergentKeys, boolean isApart, long diskBytes, long uptimeSeconds,
      String phi,
      String suspectedBy, long certificateEndSeconds, String dataCenter, long roundTripMicros) {

    boolean isUp() { return state.equals("up"); }

    NodeQuery query(int timeoutMillis, Login login) {
      int colon = address.lastIndexOf(':');
      boolean isSecure = login.tls().isPresent() && tlsPort > 0;
      return new NodeQuery(address.substring(0, colon),
          isSecure ? tlsPort : Integer.parseInt(address.substring(colon + 1)), timeoutMillis, login, id);
    }

    private static Member parse(String text) {
      Map<String, String> fields = new HashMap<>();
      for (String field : text.split(",")) {
        int equals = field.indexOf('=');
        if (equals > 0) {
          fields.put(field.substring(0, equals), field.substring(equals + 1));
        }
      }
      return new Member(fields.getOrDefault("name", "?"), fields.getOrDefault("id", "?"),
          fields.getOrDefault("address", "?"), (int) number(fields, "cluster_port", 0),
          (int) number(fields, "tls_port", 0),
          fields.getOrDefault("state", "?"), fields.getOrDefault("zone", "?"),
          Double.parseDouble(fields.getOrDefault("share", "0")), number(fields, "keys", -1), number(fields, "hints", 0),
          number(fields, "compared_s", -1), number(fields, "divergent", 0), fields.containsKey("apart"),
          number(fields, "disk_bytes", -1),
          number(fields, "uptime_s", -1), text(fields, "phi"), text(fields, "suspected_by").replace("|", ", "),
          number(fields, "certificate_end", 0), fields.getOrDefault("data_center", "?"),
          number(fields, "round_trip_us", -1));
    }

    private static String text(Map<String, String> fields, String name) {
      var value = fields.getOrDefault(name, "");
      return value.isEmpty() ? "-" : value;
    }

    private static long number(Map<String, String> fields, String name, long absent) {
      return fields.containsKey(name) ? Long.parseLong(fields.get(name)) : absent;
    }
  }

  /**
   * Parses the section. Unknown lines are ignored.
   *
   * @throws IllegalArgumentException if the text is not such a section
   */
  static RingView parse(String info) {
    Map<String, String> said = new HashMap<>();
    var nodes = new ArrayList<Member>();
    var advice = new ArrayList<String>();
    var warnings = new ArrayList<String>();
    for (String line : info.split("\r?\n")) {
      int colon = line.indexOf(':');
      String name = colon < 0 ? "" : line.substring(0, colon);
      String value = line.substring(colon + 1);
      if (name.matches("node\\d+")) {
        nodes.add(Member.parse(value));
      } else if (name.matches("advice\\d+")) {
        advice.add(value);
      } else if (name.matches("warning\\d+")) {
        warnings.add(value);
      } else {
        said.put(name, value);
      }
    }
    if (!said.containsKey("ring_digest")) {
      throw new IllegalArgumentException("no ring in the answer");
    }
    return new RingView(said.getOrDefault("torc_ready", "0").equals("1"),
        said.getOrDefault("cluster_digest", said.get("ring_digest")),
        said.getOrDefault("node_name", "?"), said.getOrDefault("catching_up", "no"),
        Long.parseLong(said.getOrDefault("antientropy_interval_s", "10")),
        Integer.parseInt(said.getOrDefault("topology_slots_left", "0")), List.copyOf(advice), List.copyOf(warnings),
        List.copyOf(nodes), Map.copyOf(said));
  }

  /** The version of Torc that the node runs. */
  Optional<String> version() {
    return field("torc_version");
  }

  /** Of the newest backup at a target; -1 if none is known. */
  long backupAgeSeconds() {
    return Long.parseLong(field("backup_age_s").orElse("-1"));
  }

  /** How far the node's changes at the target are behind; -1 if it uploads none. */
  long changesLagSeconds() {
    return Long.parseLong(field("changes_lag_s").orElse("-1"));
  }

  /** How long the node's recent syncs took; -1 if that is not known. */
  long syncMicros() {
    return field("sync_us").map(Long::parseLong).filter(micros -> micros > 0).orElse(-1L);
  }

  /** Which zones and data centres the cluster can lose, as sentences. */
  public List<String> tolerance() {
    return Stream.iterate(0, number -> number + 1).map(number -> fields.get("tolerance" + number))
        .takeWhile(Objects::nonNull).toList();
  }

  /** Empty if the line is empty, or the node's release lacks it. */
  public Optional<String> field(String line) {
    return Optional.ofNullable(fields.get(line)).filter(value -> !value.isEmpty());
  }

  /** A question to each node of the ring, by name. */
  public SortedMap<String, NodeQuery> queries(int timeoutMillis, Login login) {
    var queries = new TreeMap<String, NodeQuery>();
    nodes.forEach(node -> queries.put(node.name(), node.query(timeoutMillis, login)));
    return queries;
  }

  /** The nodes that this node sees up, without itself. */
  List<Member> othersUp() {
    return nodes.stream().filter(node -> node.isUp() && !node.name().equals(name)).toList();
  }

  /** The uptime of the answering node; -1 if the answer has none. */
  long uptimeSeconds() {
    return nodes.stream().filter(node -> node.name().equals(name)).mapToLong(Member::uptimeSeconds).findFirst()
        .orElse(-1);
  }

  /** Whether the node with this client port is in the ring and up. */
  public boolean isUp(int port) {
    return nodes.stream().anyMatch(node -> node.isUp() && node.address().endsWith(":" + port));
  }
}
