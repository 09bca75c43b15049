package dev.torc.cli.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Test;

class RingJsonTest {
  private static final String HEAD = "torc_ready:1\nring_digest:7\n";
  private static final String FIRST = "node0:name=n1,id=a,address=h:7001,state=up,zone=z,share=50.0,keys=3\n";

  private static JsonObject render(String... infos) {
    var views = List.of(infos).stream().map(RingView::parse).toList();
    return new JsonObject(RingJson.render(views.getFirst(), new Repairs(views, List.of())));
  }

  @Test
  void figuresAreNumbersAndUnknownOnesAreNull() {
    var status = render(HEAD + "node_name:n1\nwarning0:a \"quoted\" text\n" + FIRST + "node1:name=n2,id=b,"
        + "address=h:7002,tls_port=6380,state=down,zone=y,share=50.0,disk_bytes=2048,phi=12.5,suspected_by=n1|n3,"
        + "hints=4,certificate_end=86400");

    assertThat(status.getJsonArray("nodes").getJsonObject(1)).isEqualTo(new JsonObject("""
        {"name": "n2", "id": "b", "address": "h:7002", "cluster_port": null, "tls_port": 6380, "state": "down",
         "zone": "y", "share_percent": 50.0, "keys": null, "disk_bytes": 2048, "uptime_seconds": null,
         "compared_seconds": null, "phi": 12.5, "suspected_by": ["n1", "n3"], "catching_up": null, "hints": 4,
         "data_center": null, "sync_micros": null, "round_trips_micros": null, "version": null,
         "certificate_end": "1970-01-02T00:00:00Z"}"""));
    assertThat(status.getJsonArray("repairs")).containsExactly("n1 keeps 4 records for n2.");
    assertThat(status.getJsonArray("warnings")).containsExactly("a \"quoted\" text");
  }

  @Test
  void eachNodeHasItsOwnTimesAndTheClusterItsLosses() {
    var status = render(HEAD + "node_name:n1\nsync_us:2100\ncan_lose_zones_plain:y,z\ncan_lose_zones_ordered:\n" + FIRST
        + "node1:name=n2,id=b,state=up,round_trip_us=700\n");

    var first = status.getJsonArray("nodes").getJsonObject(0);
    assertThat(first.getLong("sync_micros")).isEqualTo(2_100);
    assertThat(first.getJsonObject("round_trips_micros").encode()).isEqualTo("{\"n2\":700}");
    assertThat(status.getJsonObject("can_lose")).isEqualTo(new JsonObject("""
        {"zones": {"plain": ["y", "z"], "ordered": []}, "data_centers": {"plain": null, "ordered": null}}"""));
  }

  @Test
  void aClusterIsHealthyIfAllNodesAreUpAndNothingIsRepairedOrMoves() {
    var ring = HEAD + FIRST + "node1:name=n2,id=b,state=up,compared_s=1\n";
    var first = ring + "node_name:n1\n";

    assertThat(render(first).getBoolean("healthy")).isTrue();
    assertThat(render(first.replace("b,state=up", "b,state=suspect")).getBoolean("healthy")).isFalse();
    assertThat(render(first + "topology_slots_left:1").getBoolean("healthy")).isFalse();
    assertThat(render(first, ring + "node_name:n2\ncatching_up:7 slots left").getBoolean("healthy")).isFalse();
  }
}
