package dev.torc.cluster.data.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.storage.StoreAnswer.Stored;
import dev.torc.cluster.data.time.HybridClock;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class MemoryReplicaStoreTest extends ReplicaStoreContract {

  @Override
  protected MemoryReplicaStore store() {
    return new MemoryReplicaStore(new HybridClock(0, SKEW_MILLIS), new SplittableRandom(1));
  }

  @Override
  protected ReplicaStore afterForgetting(ReplicaStore store) {
    ((MemoryReplicaStore) store).forgetActors();
    return store;
  }

  @Override
  protected void follow(ReplicaStore store, Ring ring, NodeId self) {
    ((MemoryReplicaStore) store).onRing(ring, self);
  }

  @Test
  void lostActorsNeverStampAgain() {
    var store = store();
    long actor = ((Stored) one(store, put("a", "1"))).dot().actor();
    store.forgetActors();
    assertThat(((Stored) one(store, put("a", "2"))).dot().actor()).isNotEqualTo(actor);
    assertThat(store.records().get(key("a")).version().size()).isEqualTo(2);
  }
}
