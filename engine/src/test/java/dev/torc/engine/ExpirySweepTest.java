package dev.torc.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.ExpiryListener;
import dev.torc.cluster.data.storage.ReplicaStore;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.runtime.upkeep.Scheduler;
import dev.torc.cluster.runtime.upkeep.WorkKind;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.junit.jupiter.api.Test;

class ExpirySweepTest {
  private long millis = 1_000;
  private long left;
  private int looks;
  private int sweeps;
  private boolean areCollections;

  private final ReplicaStore store = new ReplicaStore() {
    @Override
    public List<StoreAnswer> perform(List<StoreStep> steps, Moment now) {
      throw new IllegalStateException("the sweep performs no steps");
    }

    @Override
    public int sweepExpired(int limit, Moment now, ExpiryListener expired) {
      sweeps++;
      int looked = (int) Math.min(limit, left);
      left -= looked;
      looks += looked;
      for (int i = 0; i < looked; i++) {
        ObjLongConsumer<Key> listener = areCollections ? expired::onOverdue : expired::onCollapsed;
        listener.accept(Key.of(Bytes.of("k" + looks + i)), millis);
      }
      return looked;
    }
  };

  private final ExpiredKeys expired = new ExpiredKeys();
  private final ExpirySweep sweep = new ExpirySweep(store, expired);

  @Test
  void theSweepIsDueUntilNothingIsLeft() {
    left = 1_000;
    sweepWhileDue();
    assertThat(looks).isEqualTo(1_000);
    assertThat(sweeps).isEqualTo(8);
  }

  @Test
  void theSweepWaitsUntilTheNodeHasTakenTheKeysThatItWants() {
    left = 2 * ExpiredKeys.MOST;
    expired.want(() -> true);
    sweepWhileDue();
    assertThat(looks).isEqualTo(ExpiredKeys.MOST);
    for (int i = 0; i < ExpiredKeys.MOST; i++) {
      assertThat(expired.next()).isPresent();
    }
    assertThat(expired.next()).isEmpty();
    millis += ExpirySweep.EVERY_MILLIS;
    sweepWhileDue();
    assertThat(left).isZero();
  }

  /** The store needs 2 ms for 128 keys, and a request always waits. */
  @Test
  void tenThousandCollectionsAreReportedWithinASecondBesideRequests() {
    areCollections = true;
    left = 10_000;
    var scheduler = new Scheduler();
    for (long nanos = 0; nanos < 1_000_000_000;) {
      var now = new Moment(nanos / 1_000_000, nanos / 1_000_000);
      var slice = scheduler.next(kind -> kind == WorkKind.EXPIRY && sweep.isDue(now), true, nanos);
      if (slice.isPresent()) {
        int keys = sweep.perform(slice.get().units(), now);
        nanos += 2_000_000L * keys / 128;
        scheduler.onPerformed(slice.get(), keys, nanos);
      } else {
        scheduler.onRequests(0);
        nanos += 100_000;
      }
    }
    assertThat(left).isZero();
  }

  private void sweepWhileDue() {
    var now = new Moment(millis, millis);
    while (sweep.isDue(now)) {
      sweep.perform(128, now);
    }
  }
}
