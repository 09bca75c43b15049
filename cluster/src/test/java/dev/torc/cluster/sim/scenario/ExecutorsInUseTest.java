package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.membership.fitness.Saturation;
import dev.torc.cluster.runtime.effect.Effect;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The only event loop of a node takes itself for the first of two. */
class ExecutorsInUseTest {
  /** Its slot is odd. */
  private static final String KEY = "a";

  private final Schedule test = new Schedule().begin(3, false, KEY);
  private final Saturation saturation = new Saturation(2);

  @Test
  void aWriteGoesToTheSecondExecutorOnlyAfterTheFirstWasSaturated() {
    test.cluster.node(0).coordinator().executor().share(0, 2, saturation::executors, 64 << 20);
    var relayed = test.hold((node, effect) -> effect instanceof Effect.Send it && it.to().equals(node.id()));
    saturation.onSecond(0.7, List.of(9L, 9L, 9L, 9L));
    assertThat(test.sendAlone(0, "INCR " + KEY).reply()).isEqualTo(":1");
    saturation.onSecond(0.9, List.of(9L, 9L, 9L, 9L));
    test.sendAlone(0, "INCR " + KEY);
    relayed.awaitOne();
  }

  @Test
  void aWaitingWriteFollowsItsAnchorToTheSecondExecutor() {
    int node = test.replicas(KEY)[0];
    var executor = test.withQuickDisks().cluster.node(node).coordinator().executor();
    var votes = test.hold(BatchStep.Prepare.class, node);
    var earlier = test.send(node, "INCR " + KEY);
    votes.awaitOne();
    var later = test.send(node, "INCR " + KEY);
    test.pass(5);
    executor.share(0, 2, () -> 2, 64 << 20);
    var relayed = test.hold((from, effect) -> effect instanceof Effect.Send it && it.to().equals(from.id()));
    votes.release();

    assertThat(earlier.reply()).isEqualTo(":1");
    relayed.awaitOne();
    executor.share(0, 1, () -> 1, 64 << 20);
    relayed.release();
    assertThat(later.reply()).isEqualTo(":2");
  }
}
