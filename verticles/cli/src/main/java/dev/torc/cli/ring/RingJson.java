package dev.torc.cli.ring;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Prints a view of the ring and its repairs as one JSON object, for scripts. An unknown value is null. */
public final class RingJson {
  private RingJson() {}

  public static String render(RingView view, Repairs repairs) {
    var nodes = view.nodes().stream().map(node -> node(node, repairs)).toList();
    var open = repairs.lines();
    boolean isHealthy = view.ready() && view.nodes().stream().allMatch(RingView.Member::isUp) && open.isEmpty()
        && view.slotsLeft() == 0;
    return new JsonObject().put("node", view.name()).put("ready", view.ready()).put("healthy", isHealthy)
        .put("slots_moving", view.slotsLeft()).put("nodes", new JsonArray(nodes)).put("repairs", new JsonArray(open))
        .put("backup_age_seconds", known(view.backupAgeSeconds())).put("advice", new JsonArray(view.advice()))
        .put("warnings", new JsonArray(repairs.warnings()))
        .put("can_lose", JsonObject.of("zones", losses(view, "zones"), "data_centers", losses(view, "data_centers")))
        .encodePrettily();
  }

  private static JsonObject losses(RingView view, String kind) {
    var losses = new JsonObject();
    for (var commands : List.of("plain", "ordered")) {
      var names = view.fields().get("can_lose_" + kind + "_" + commands);
      losses.put(commands,
          names == null ? null : new JsonArray(names.isEmpty() ? List.of() : List.of(names.split(",", -1))));
    }
    return losses;
  }

  private static JsonObject roundTrips(RingView view) {
    var micros = new JsonObject();
    view.nodes().stream().filter(peer -> peer.roundTripMicros() >= 0)
        .forEach(peer -> micros.put(peer.name(), peer.roundTripMicros()));
    return micros;
  }

  private static JsonObject node(RingView.Member node, Repairs repairs) {
    var own = repairs.views().stream().filter(view -> view.name().equals(node.name())).findFirst();
    long hints = repairs.views().stream().flatMap(view -> view.nodes().stream())
        .filter(it -> it.id().equals(node.id())).mapToLong(RingView.Member::hints).sum();
    long certificateEnd = node.certificateEndSeconds();
    return new JsonObject()
        .put("name", node.name())
        .put("id", node.id())
        .put("address", node.address())
        .put("cluster_port", node.clusterPort() > 0 ? node.clusterPort() : null)
        .put("tls_port", node.tlsPort() > 0 ? node.tlsPort() : null)
        .put("state", node.state())
        .put("version", own.flatMap(RingView::version).orElse(null))
        .put("zone", node.zone())
        .put("data_center", node.dataCenter().equals("?") ? null : node.dataCenter())
        .put("share_percent", node.sharePercent())
        .put("keys", known(node.keys()))
        .put("disk_bytes", known(node.diskBytes()))
        .put("uptime_seconds", known(node.uptimeSeconds()))
        .put("compared_seconds", known(node.comparedSeconds()))
        .put("phi",
            Optional.of(node.phi()).filter(phi -> phi.matches("\\d+(\\.\\d+)?")).map(Double::valueOf).orElse(null))
        .put("suspected_by",
            new JsonArray(node.suspectedBy().equals("-") ? List.of() : List.of(node.suspectedBy().split(", "))))
        .put("catching_up", own.map(view -> !view.catchingUp().equals("no")).orElse(null))
        .put("sync_micros", own.map(view -> known(view.syncMicros())).orElse(null))
        .put("round_trips_micros", own.map(RingJson::roundTrips).orElse(null))
        .put("hints", hints)
        .put("certificate_end", certificateEnd > 0 ? Instant.ofEpochSecond(certificateEnd).toString() : null);
  }

  private static Long known(long figure) {
    return figure < 0 ? null : figure;
  }
}
