package dev.torc.engine.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.storage.ReplicaStore;
import dev.torc.cluster.data.storage.ReplicaStoreContract;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.network.message.Format;
import dev.torc.engine.Scratch;
import dev.torc.engine.database.Database;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RocksReplicaStoreTest extends ReplicaStoreContract {
  /** All that one test writes fits, so no write meets a flush that is behind. */
  private static final long MEMTABLE_BYTES = 512L << 20;

  @TempDir
  private Path directory;
  private Database database;
  private int boots;

  @Override
  protected ReplicaStore store() {
    var config = Scratch.config(directory).withMemtableBytes(MEMTABLE_BYTES);
    database = Database.open(config, Scratch.host(Scratch.BOOT + boots, 1));
    database.onFormat(Format.CURRENT);
    return Scratch.store(database, 1 + boots);
  }

  @Override
  protected ReplicaStore afterForgetting(ReplicaStore store) {
    database.close();
    boots++;
    return store();
  }

  @Override
  protected void follow(ReplicaStore store, Ring ring, NodeId self) {
    database.onRing(ring, self);
  }

  @AfterEach
  void close() {
    database.close();
  }

  @Test
  void aNewOwnerIsStillReadyAfterARestartAndOneThatStaysIsNot() {
    var store = store();
    for (int slot : new int[] {1, 2}) {
      one(store, new SlotStep.Gain(slot, slot == 1, 5));
      one(store, new SlotStep.Complete(slot, database.incarnation().era(), true));
      assertThat(one(store, new SlotStep.IsReady(slot, 5))).isEqualTo(new StoreAnswer.Confirmed(true));
    }
    database.close();
    store = store();
    assertThat(one(store, new SlotStep.IsReady(1, 5))).isEqualTo(new StoreAnswer.Confirmed(true));
    assertThat(one(store, new SlotStep.IsReady(2, 5))).isInstanceOf(StoreAnswer.Counted.class);
  }

  @Test
  void aCopyThatAddsNoKeyShowsItsProgress() {
    var store = store();
    var fill = new SlotStep.Fill(List.of(new StoreStep.Merge(key("a"), foreign("v", 1))));
    var question = new SlotStep.IsReady(fill.slot(), 5);
    one(store, new SlotStep.Gain(fill.slot(), true, 5));
    one(store, fill);
    long before = ((StoreAnswer.Counted) one(store, question)).keys();
    one(store, fill);
    assertThat(((StoreAnswer.Counted) one(store, question)).keys()).isGreaterThan(before);
  }

  @Test
  void aRenewedCollectionHasADelayInWhichAWriteReplacesIt() {
    var store = renewedCollection();
    assertThat(overdue(store, 250, false)).isEmpty();
    expire(store, NOW.wallMillis() + 400, NOW.plus(300));
    assertThat(store.sweepExpired(100, NOW.plus(2_199), (key, atMillis) -> {})).as("entries").isZero();
    assertThat(overdue(store, 2_399, false)).isEmpty();
    assertThat(overdue(store, 2_400, false)).hasSize(1);
  }

  @Test
  void aCollectionThatWasRenewedForLongHasNoDelay() {
    var store = renewedCollection();
    expire(store, NOW.wallMillis() + 60_000);
    assertThat(overdue(store, 250, false)).isEmpty();
    assertThat(overdue(store, 60_000, false)).hasSize(1);
  }
}
