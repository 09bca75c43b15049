package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.sim.Simulation;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.history.WriteNumbers;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.cluster.sim.mutant.LendingMutants;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The coordinator of a write has a slow clock, and its store missed the previous write. Reads must show the new write
 * all the same.
 */
class HiddenWriteTest {
  private static final Key KEY = Key.of(Bytes.of("key"));
  private static final int SLOW = 0;
  private static final int OTHER = 1;
  private static final long BEHIND_MILLIS = SimConfig.SKEW_MILLIS / 2;

  private List<Outcome> outcomes;
  private SimCluster cluster;

  @Test
  void aReadShowsTheLaterOfTwoWritesThoughItsClockWasTheEarlier() {
    for (var level : List.of(Level.QUORUM, Level.SLOPPY, Level.ALL)) {
      var later = scenario(level, false, Mutant.NONE);
      assertThat(later.isLive(0)).isTrue();
      assertThat(cluster.violations().found()).isEmpty();
    }
  }

  @Test
  void aDeletionToo() {
    assertThat(scenario(Level.QUORUM, true, Mutant.NONE).isTombstone()).isTrue();
    assertThat(cluster.violations().found()).isEmpty();
  }

  @Test
  void theSimulationFindsAReadOfTheOlderValue() {
    scenario(Level.QUORUM, false, new LendingMutants.AsksOnlyItself());
    assertThat(cluster.violations().found()).containsKey(Invariant.LATER_WRITE_IS_SHOWN);
  }

  /** Two clients write through the slow node at once. The second one may not wait for the other replicas. */
  @Test
  void aWriteBesideAWeakerOneIsCertain() {
    for (var second : List.of(Level.ONE, Level.QUORUM)) {
      twoAtOnce(second);
      assertThat(outcomes).hasSize(4).noneMatch(it -> it instanceof Outcome.Uncertain);
      assertThat(cluster.violations().found()).isEmpty();
    }
  }

  /** @param second the level of the second write */
  private void twoAtOnce(Level second) {
    begin(Mutant.NONE);
    send(SLOW, false, Level.QUORUM);
    pass(3);
    send(SLOW, false, second);
    pass(2 * SimConfig.COORDINATOR.timeoutMillis());
    cluster.clients().ask(2, Asked.read(KEY, Level.QUORUM), -1, false, outcomes::add);
    pass(100);
  }

  /** @return the value that a read through a third node shows at the end */
  private Content scenario(Level level, boolean isDeletion, Mutant mutant) {
    begin(mutant);
    send(SLOW, isDeletion, level);
    pass(100);
    cluster.clients().ask(2, Asked.read(KEY, Level.QUORUM), -1, false, outcomes::add);
    pass(100);
    assertThat(outcomes).hasSize(3).noneMatch(it -> it instanceof Outcome.Uncertain || it instanceof Outcome.Refused);
    return ((Outcome.Found) outcomes.removeLast()).record().latest().orElseThrow().content();
  }

  /** The slow node misses a write. */
  private void begin(Mutant mutant) {
    outcomes = new ArrayList<>();
    cluster = new SimCluster(new SimKernel(1, false), SimConfig.calm(3, SimConfig.Sync.ALWAYS, 60_000), mutant);
    cluster.nodes().forEach(SimNode::start);
    cluster.links().look(1);
    Simulation.keepTime(cluster);
    cluster.node(SLOW).setClock(-BEHIND_MILLIS);
    pass(100);
    part(true);
    send(OTHER, false, Level.QUORUM);
    pass(100);
    part(false);
  }

  private void send(int node, boolean isDeletion, Level level) {
    long number = cluster.clients().nextWrite();
    var content = isDeletion ? WriteNumbers.tombstone(number) : Content.of(WriteNumbers.value(number, 0));
    cluster.clients().ask(node, Asked.write(KEY, content, level), number, false, outcomes::add);
  }

  /** Cuts the slow node off from the others, or ends this. */
  private void part(boolean isCut) {
    for (int peer = 1; peer < 3; peer++) {
      if (isCut) {
        cluster.network().cut(SLOW, peer);
        cluster.network().cut(peer, SLOW);
      } else {
        cluster.network().mend(SLOW, peer);
        cluster.network().mend(peer, SLOW);
      }
    }
  }

  private void pass(long millis) {
    cluster.kernel().runUntil(cluster.kernel().now() + millis);
  }
}
