package dev.torc.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.storage.ExpiryListener;
import dev.torc.cluster.storage.ReplicaStore;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.time.Moment;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.junit.jupiter.api.Test;

class ExpirySweepTest {
  private static final int COST_MILLIS = 2;

  private long millis = 1_000;
  private long left;
  private int looks;
  private int sweeps;
  private boolean areCollections;

  /** A store whose sweep takes two milliseconds. */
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
      millis += COST_MILLIS;
      return looked;
    }
  };

  private final ExpiredKeys expired = new ExpiredKeys();
  private final ExpirySweep sweep = new ExpirySweep(store, () -> new Moment(millis, millis), expired);

  @Test
  void aQuietShardSweepsUntilNothingIsLeft() {
    left = 1_000;
    while (sweep.onTurn() == 0) {
      assertThat(looks).isLessThan(1_000);
    }
    assertThat(looks).isEqualTo(1_000);
    assertThat(sweep.onTurn()).isEqualTo(ExpirySweep.EVERY_MILLIS);
    assertThat(sweeps).isEqualTo(8);
  }

  @Test
  void betweenFewRequestsItTakesAQuarterOfTheTimeInSmallParts() {
    left = 1_000_000;
    for (int request = 0; request < 100; request++) {
      sweep.onRequests(1, new Moment(millis, millis));
      for (long next = millis + 80; millis < next;) {
        long rest = sweep.onTurn();
        millis += rest;
      }
    }
    assertThat(sweeps * COST_MILLIS).isEqualTo(2_000);
    assertThat(looks).isEqualTo(16 * sweeps);
  }

  @Test
  void tenThousandCollectionsAreReportedWithinASecondBesideRequests() {
    areCollections = true;
    left = 10_000;
    for (long end = millis + 1_000; millis < end;) {
      sweep.onRequests(1, new Moment(millis, millis));
      long rest = sweep.onTurn();
      millis += rest;
    }
    assertThat(left).isZero();
  }

  @Test
  void besideManyRequestsItsPartsAreLarger() {
    left = 1_000;
    sweep.onRequests(100, new Moment(millis, millis));
    assertThat(sweep.onTurn()).isEqualTo(3 * COST_MILLIS);
    assertThat(looks).isEqualTo(100);
  }

  @Test
  void itKeepsUpWithWritesHoweverLargeTheirBatchesAre() {
    for (int batch = 0; batch < 1_000; batch++) {
      left += 4_000;
      sweep.onRequests(4_000, new Moment(millis, millis));
      sweep.onWrites(4_000);
      sweep.onTurn();
      millis += 10;
      assertThat(left).isLessThan(50_000);
    }
  }

  @Test
  void aSecondAfterTheLastRequestItNeedsNoPause() {
    left = 1_000;
    sweep.onRequests(1, new Moment(millis, millis));
    millis += 1_000;
    assertThat(sweep.onTurn()).isZero();
  }

  @Test
  void theSweepWaitsUntilTheNodeHasTakenTheKeysThatItWants() {
    left = 2 * ExpiredKeys.MOST;
    expired.want(() -> true);
    while (sweep.onTurn() == 0) {
      assertThat(looks).isLessThanOrEqualTo(ExpiredKeys.MOST);
    }
    assertThat(looks).isEqualTo(ExpiredKeys.MOST);
    for (int i = 0; i < ExpiredKeys.MOST; i++) {
      assertThat(expired.next()).isPresent();
    }
    assertThat(expired.next()).isEmpty();
    millis += ExpirySweep.EVERY_MILLIS;
    assertThat(sweep.onTurn()).isZero();
  }
}
