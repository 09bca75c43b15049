package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.sim.Simulation;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.history.WriteNumbers;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A slow replica is not down. A process that is paused for two seconds keeps its connections. No request depends on it.
 */
@Tag("system")
class PausedReplicaTest {
  private static final int PAUSED = 1;
  private static final long PAUSED_AT = 3_000;
  private static final long PAUSE_MILLIS = 2_000;
  /** Coordinators notice the pause after a quarter of the request timeout. */
  private static final long NOTICED_MILLIS = SimConfig.COORDINATOR.timeoutMillis() / 4 + 150;

  /** Records when the paused replica last received a read. */
  private static final class Watch extends Mutant {
    private long readsAt;

    @Override
    public List<PeerMessage.Single> received(SimNode node, PeerMessage.Single message) {
      if (node.index() == PAUSED && message instanceof PeerMessage.Perform perform
          && perform.step() instanceof StoreStep.Fetch) {
        readsAt = node.cluster().kernel().now();
      }
      return List.of(message);
    }
  }

  private final Watch watch = new Watch();
  private long sinceNoticed;
  private long failedSinceNoticed;
  private long failedBefore;
  private long openWhenPaused;

  @Test
  void noRequestFailsBeforeOrAfterThePauseIsNoticed() {
    for (long seed = 1; seed <= 10; seed++) {
      run(seed);
    }
    assertThat(sinceNoticed).isGreaterThan(2_000);
    assertThat(failedSinceNoticed).isZero();
    assertThat(openWhenPaused).isPositive();
    assertThat(failedBefore).isZero();
  }

  @Test
  void itGetsReadsAgainAfterThePause() {
    run(1);
    assertThat(watch.readsAt).isGreaterThan(PAUSED_AT + PAUSE_MILLIS + 500);
  }

  private void run(long seed) {
    var kernel = new SimKernel(seed, false);
    var cluster = new SimCluster(kernel, SimConfig.calm(4, SimConfig.Sync.ALWAYS, 60_000), watch);
    cluster.nodes().forEach(SimNode::start);
    cluster.links().look(1);
    Simulation.keepTime(cluster);
    for (int client = 0; client < 8; client++) {
      next(cluster, client, 0);
    }
    kernel.after(PAUSED_AT, () -> {
      openWhenPaused += cluster.clients().open();
      cluster.node(PAUSED).pause();
      kernel.after(PAUSE_MILLIS, cluster.node(PAUSED)::resume);
    });
    kernel.runUntil(PAUSED_AT + 2 * PAUSE_MILLIS);
    assertThat(cluster.violations().found()).isEmpty();
  }

  /** Sends one request after another to the other nodes. */
  private void next(SimCluster cluster, int client, int count) {
    var kernel = cluster.kernel();
    int node = new int[] {0, 2, 3}[client % 3];
    var key = Key.of(Bytes.of("key" + client + "." + count % 10));
    long startedAt = kernel.now();
    long write = count % 3 == 0 ? -1 : cluster.clients().nextWrite();
    cluster.clients().ask(node, request(key, write, count), write, false, outcome -> {
      count(startedAt, outcome);
      kernel.after(kernel.stream("client " + client, count).between(1, 30), () -> next(cluster, client, count + 1));
    });
  }

  private static Request request(Key key, long write, int count) {
    return switch (count % 3) {
      case 0 -> Asked.read(key, Level.QUORUM);
      case 1 -> Asked.write(key, Content.of(WriteNumbers.value(write, 0)), Level.QUORUM);
      default -> Asked.write(key, Content.of(WriteNumbers.value(write, 0)), Level.STRONG);
    };
  }

  private void count(long startedAt, Outcome outcome) {
    boolean failed = outcome instanceof Outcome.Refused || outcome instanceof Outcome.Uncertain;
    boolean noticed = startedAt > PAUSED_AT + NOTICED_MILLIS;
    sinceNoticed += noticed ? 1 : 0;
    failedSinceNoticed += noticed && failed ? 1 : 0;
    failedBefore += !noticed && failed ? 1 : 0;
  }
}
