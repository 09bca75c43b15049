package dev.torc.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.commit.route.Routes;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.SiblingLimits;
import dev.torc.cluster.quorum.operation.CoordinatorConfig;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.Seeds;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * How long the clients of two good nodes wait when the executor of their keys becomes sick, with the default timeouts.
 * Real nodes on shared cores cannot tell such a wait from one for a core.
 */
@Tag("system")
class PauseTest {

  private static final long LONGEST_MILLIS = 500;
  private static final long NOTICE_MILLIS = 4_000;
  private static final long SICK_AT_MILLIS = 1_500;
  private static final long END_MILLIS = SICK_AT_MILLIS + NOTICE_MILLIS + 1_500;
  private static final long RETURN_MILLIS = 4_000;
  private static final String QUEUE = "queue";

  private SimKernel kernel;
  private long endMillis;
  private final List<String> faults = new ArrayList<>();

  /** Beside a link that loses little, two nodes may choose different executors for seconds, and wait for up to 1 s. */
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "LOSSY")
  void noRequestWaitsForHalfASecond(Sickness sickness) {
    Seeds.of(2).forEach(seed -> run(seed, sickness, false));
    assertThat(faults).isEmpty();
  }

  /** The node has missed writes, and becomes the executor again. */
  @ParameterizedTest
  @EnumSource(names = {"DEAD", "ONLY_TCP"})
  void noRequestWaitsForHalfASecondWhenTheNodeReturns(Sickness sickness) {
    Seeds.of(1).forEach(seed -> run(seed, sickness, true));
    assertThat(faults).isEmpty();
  }

  private void run(long seed, Sickness sickness, boolean heals) {
    endMillis = END_MILLIS + (heals ? RETURN_MILLIS : 0);
    kernel = new SimKernel(seed, Boolean.getBoolean("sim.trace"));
    var config = SimConfig.calm(3, SimConfig.Sync.ALWAYS, NOTICE_MILLIS).drawingThreads();
    var cluster = new SimCluster(kernel, config, new Mutant() {
      @Override
      public CoordinatorConfig config() {
        return new CoordinatorConfig(2_000, 50, SimConfig.LARGE_BYTES, SimConfig.MAX_OPEN, SimConfig.SKEW_MILLIS,
            SiblingLimits.NONE, 500, 60_000);
      }
    });
    cluster.oracle().rest();
    cluster.gossip();
    cluster.nodes().forEach(SimNode::start);
    cluster.nodes().forEach(node -> node.disk().take(1));
    cluster.links().look(1);
    Simulation.keepTime(cluster);
    kernel.runUntil(1_000);
    var sick = cluster.node(
        cluster.indexOf(Routes.executors(cluster.ring().preferenceList(Key.of(Bytes.of(QUEUE)).slot())).getFirst()));
    cluster.nodes().stream().filter(node -> !node.equals(sick)).forEach(node -> load(cluster, node.index()));
    kernel.runUntil(SICK_AT_MILLIS);
    sickness.begin(sick);
    kernel.runUntil(END_MILLIS);
    if (heals) {
      sickness.end(sick);
    }
    kernel.runUntil(endMillis + 2 * LONGEST_MILLIS);

    kernel.trace().forEach(System.out::println);
    cluster.clients().checkAllAnswered();
    assertThat(cluster.violations().found()).as("seed %d", seed).isEmpty();
  }

  private void load(SimCluster cluster, int node) {
    for (int client = 0; client < 2; client++) {
      var own = node + ":" + client + ":";
      repeat(cluster.clients().connect(node), turn -> turn % 2 == 0 ? "RPUSH " + QUEUE + " job" : "LPOP " + QUEUE, 0);
      repeat(cluster.clients().connect(node), turn -> "HSET session" + own + turn % 8 + " seen " + turn, 0);
      repeat(cluster.clients().connect(node), turn -> turn % 2 == 0 ? "SET " + own + " v" : "GET " + own, 0);
    }
  }

  private void repeat(SimConnection connection, IntFunction<String> lines, int turn) {
    long sentMillis = kernel.now();
    connection.send(lines.apply(turn), reply -> {
      long tookMillis = kernel.now() - sentMillis;
      if (tookMillis > LONGEST_MILLIS || !reply.isResult()) {
        faults.add("seed " + kernel.seed() + ": " + lines.apply(turn) + " of " + sentMillis + " ms gets " + reply
            + " after " + tookMillis + " ms");
      }
      if (kernel.now() < endMillis) {
        kernel.after(5, () -> repeat(connection, lines, turn + 1));
      }
    });
  }
}
