package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.sim.cluster.SimNode;
import org.junit.jupiter.api.Test;

/**
 * Two of three replicas commit a batch, and one of them loses its disk before the writes are in any record. It must not
 * form a majority with the third replica, which knows nothing of the batch.
 */
class LostVoteTest {
  @Test
  void aReplicaWithANewDiskWaitsForTheLocksOfItsSources() {
    assertThat(afterALoss(new Schedule(), false)).isEqualTo(":2");
    assertThat(afterALoss(new Schedule(), true)).isEqualTo(":2");
  }

  @Test
  void withoutAFenceTheBatchIsLost() {
    assertThat(afterALoss(new Schedule() {
      @Override
      public void onForgotten(MemoryReplicaStore store) {
        store.forget(false);
      }
    }, false)).isEqualTo(":1");
  }

  @Test
  void anOlderCopyOfADiskMustBeRecognised() {
    assertThat(afterALoss(new Schedule() {
      @Override
      public boolean recognisesAnOlderCopy() {
        return false;
      }
    }, true)).isEqualTo(":1");
  }

  private static String afterALoss(Schedule test, boolean hasCopy) {
    test.begin(3, false, "k");
    int keeps = test.replicas("k")[0];
    int loses = test.replicas("k")[1];
    int missed = test.replicas("k")[2];
    var apart = test.hold(BatchStep.class, keeps, missed);
    var ends = test.hold((node, effect) -> node.index() != missed && SimNode.stepOf(effect)
        .filter(it -> it instanceof BatchStep.End || it instanceof BatchStep.Recover || it instanceof HintStep.Keep)
        .isPresent());
    assertThat(test.send(keeps, "INCR k").reply()).isEqualTo(":1");
    test.cluster.node(loses).stop(true);
    test.cluster.node(loses).disk().lose(hasCopy);
    test.cluster.node(loses).start();
    test.pass(8_000);
    test.part(keeps, loses);
    test.part(keeps, missed);
    test.pass(1_000);
    var next = test.send(missed, "INCR k");
    test.pass(1_000);
    apart.drop();
    ends.drop();
    test.cluster.network().heal();
    test.pass(8_000);
    return next.reply();
  }
}
