package dev.torc.verticles.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.HintAnswer.Owed;
import dev.torc.cluster.data.storage.HintAnswer.Tally;
import dev.torc.cluster.repair.antientropy.PairRound;
import dev.torc.cluster.repair.recovery.CatchUpState;
import dev.torc.cluster.runtime.effect.Effect.Event;
import dev.torc.verticles.StateFixture;
import dev.torc.verticles.time.SystemClock;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The metrics of peers and of hints, as Prometheus reads them. */
class NodeMetricsTest {
  @TempDir
  Path directory;

  private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final NodeMetrics metrics = new NodeMetrics(registry);
  private StateFixture node;

  @BeforeEach
  void open() {
    node = new StateFixture(directory);
    metrics.watch(node.state);
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void eachPeerHasItsPhiAndTheNodesThatSuspectIt() {
    metrics.refresh(node.state);
    assertThat(lines()).contains("torc_peer_phi{peer=\"n2\"} 9.25", "torc_peer_phi{peer=\"n3\"} 0.5",
        "torc_peer_suspected{by=\"n1\",peer=\"n2\"} 1.0", "torc_peer_suspected{by=\"n3\",peer=\"n2\"} 1.0")
        .noneMatch(line -> line.startsWith("torc_peer_suspected") && line.contains("peer=\"n3\""));
  }

  @Test
  void roundTripsAndTheLossesThatTheClusterSurvivesAreMetrics() {
    node.state.shared().links().onDistances(0, List.of(Map.entry(StateFixture.N3, 70_000L)));
    metrics.refresh(node.state);
    assertThat(lines()).contains("torc_peer_round_trip_seconds{peer=\"n3\"} 0.07",
        "torc_can_lose{any=\"zone\",commands=\"ordered\"} 0.0");
  }

  @Test
  void hintsAreCountedForEachReplicaUntilTheyAreDelivered() {
    node.state.hints().onTally(new Tally(
        List.of(new Owed(StateFixture.N2, 7, 700), new Owed(StateFixture.N3, 1, 50)), 5));
    assertThat(lines()).contains("torc_hints_pending{owner=\"n2\"} 7.0", "torc_hints_pending{owner=\"n3\"} 1.0",
        "torc_hints_bytes 750.0");
    node.state.hints().onTally(new Tally(List.of(new Owed(StateFixture.N2, 6, 600)), 5));
    assertThat(lines()).contains("torc_hints_pending{owner=\"n2\"} 6.0", "torc_hints_bytes 600.0")
        .noneMatch(line -> line.startsWith("torc_hints_pending{owner=\"n3\""));
  }

  @Test
  void whatBecameOfHintsIsCountedEachByItself() {
    var events = List.of(Event.HINT_REPLAYED, Event.HINT_REPLAYED, Event.HINT_REPLAYED, Event.HINT_HANDED_OVER,
        Event.HINT_HANDED_OVER, Event.WRITE_LET_GO);
    events.forEach(node.state.events()::count);
    assertThat(lines()).contains("torc_hints_replayed_total 3.0", "torc_hints_handed_over_total 2.0",
        "torc_coordination_events_total{event=\"write_let_go\"} 1.0");
  }

  @Test
  void theResultsOfComparingAndCatchingUpAreMetrics() {
    long ended = SystemClock.now().steadyMillis();
    node.state.rounds().note(new PairRound(StateFixture.N2, true, ended, 12, 11, 3_000));
    node.state.rounds().note(new PairRound(StateFixture.N3, false, ended, 9, 4, 500));
    node.state.upkeep().onCatchUp(new CatchUpState(100, 64, 1_234, 1_800_000_000_000L, true, 0));
    metrics.refresh(node.state);
    assertThat(lines()).contains("torc_divergent_keys{peer=\"n2\"} 12.0", "torc_antientropy_repaired_total 15.0",
        "torc_antientropy_bytes_total 3500.0", "torc_catchup_slots 100.0", "torc_catchup_slots_pending 64.0",
        "torc_catchup_records_total 1234.0", "torc_catchup_started_seconds 1.8E9", "torc_catchup_waiting 1.0")
        .as("a comparison that was not seen through says nothing")
        .noneMatch(line -> line.startsWith("torc_divergent_keys") && line.contains("peer=\"n3\""));
  }

  private List<String> lines() {
    return registry.scrape().lines().toList();
  }
}
