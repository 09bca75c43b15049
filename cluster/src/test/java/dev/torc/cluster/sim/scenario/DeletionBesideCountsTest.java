package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.protocol.command.option.Level;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A node that is no replica deletes a counter that merges. It reads a quorum first, and never writes twice. */
class DeletionBesideCountsTest {
  private static final String KEY = SimConnection.COUNTED + "k";

  private final Schedule test = new Schedule();

  @Test
  void aBatchThatHasReadALaterCountDoesNotHideTheDeletion() {
    test.begin(4, false, KEY).withQuickDisks();
    int[] replicas = test.replicas(KEY);
    int other = IntStream.range(0, 4).sum() - IntStream.of(replicas).sum();
    test.call(test.connect(replicas[0]), "INCRBY " + KEY + " 100");
    test.pass(500);

    var deletion = test.hold(StoreStep.Merge.class, other);
    var deleted = test.pipe(test.connect(other), "DEL " + KEY);
    deletion.awaitOne();
    test.pass(300);
    assertThat(test.call(test.connect(replicas[0]), "INCRBY " + KEY + " 10")).containsExactly(":110");
    assertThat(test.call(test.connect(replicas[0]).at(Level.QUORUM, Level.STRONG), "INCR " + KEY))
        .containsExactly(":111");
    deletion.release();
    test.passUntil(() -> !deleted.isEmpty());

    assertThat(deleted).containsExactly(":1");
    assertThat(test.call(test.connect(replicas[1]), "GET " + KEY)).containsExactly("$-1");
  }
}
