package dev.torc.compat.availability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Load;
import dev.torc.compat.process.OnEightCores;
import dev.torc.compat.process.SingleNodes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three nodes in one data centre and one in another. Clients use {@code LOCAL_QUORUM}. */
@Tag("quiet")
@Timeout(1200)
@Tag("system")
@OnEightCores
class DataCenterTest {
  private static final String OTHER = "d";

  private final SingleNodes nodes = new SingleNodes("centers", 4);

  @Test
  void theLossOfAWholeDataCenterFailsNoRequestOfAnother() {
    try (nodes) {
      start("a", "north", "server");
      nodes.awaitService(0);
      start("b", "north", "join", "127.0.0.1:" + nodes.port(0));
      start("c", "north", "join", "127.0.0.1:" + nodes.port(0));
      try (var load = Load.lightlyThrough("before", nodes.ports().subList(0, 3))) {
        nodes.awaitSettled(0, load, "a", "b", "c");
        start(OTHER, "south", "join", "127.0.0.1:" + nodes.port(0));
        nodes.awaitState(0, OTHER, "up");
        assertThat(nodes.ask(0, "KV.TOPOLOGY", "REPLICAS", "south", "1")).isEqualTo("OK");
        nodes.awaitSettled(0, load, "a", "b", "c", OTHER);
      }
      assertThat(nodes.ask(0, "INFO", "torc").lines()).contains("can_lose_data_centers_plain:north,south",
          "can_lose_data_centers_ordered:south");
      assertThat(nodes.ask(3, "SET", "of:all", "v")).isEqualTo("OK");
      try (var load = Load.lightlyOn("north", nodes.ports().subList(0, 3))) {
        load.awaitProgress(100);
        nodes.kill(OTHER);
        load.awaitProgress(100);
        nodes.awaitState(0, OTHER, "down");
        load.awaitProgress(100);
        assertThat(nodes.ask(1, "GET", "of:all")).isEqualTo("v");
        load.stop();
        assertThat(load.failures()).isEmpty();
      }
    }
  }

  private void start(String name, String center, String... command) {
    var line = new ArrayList<>(Arrays.asList(command));
    line.addAll(List.of("--name", name, "--port", "" + nodes.port(name.charAt(0) - 'a')));
    for (var setting : List.of("data-center=" + center, "cluster.read-level=local_quorum",
        "cluster.write-level=local_quorum")) {
      line.addAll(List.of("--set", setting));
    }
    nodes.start(name, line.toArray(String[]::new));
  }
}
