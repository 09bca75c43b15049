package dev.torc.cluster.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.restore.BackupRound.Step;
import dev.torc.cluster.ring.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupRoundTest {
  private static final NodeId A = new NodeId(1);
  private static final NodeId B = new NodeId(2);
  private static final long HOUR = 3_600_000;

  private final BackupRound round = new BackupRound(List.of(A, B), 0);

  private Step after(int ofA, int ofB, long nowMillis) {
    round.onProgress(A, ofA, nowMillis);
    round.onProgress(B, ofB, nowMillis);
    return round.next(nowMillis);
  }

  @Test
  void noCopyIsTakenBeforeAllNodesAreHeld() {
    assertThat(List.of(after(1, 1, 1), after(2, 1, 2), after(2, 2, 3), after(3, 3, 4), after(4, 3, HOUR),
        after(4, 4, 2 * HOUR)))
        .containsExactly(Step.HOLD, Step.HOLD, Step.TAKE, Step.UPLOAD, Step.UPLOAD, Step.END);
    assertThat(round.failures()).isEmpty();
  }

  @Test
  void aCopyThatMayBeTakenAfterTheHoldOfAnotherNodeDoesNotCount() {
    after(1, 1, 1);
    after(2, 2, 2);
    after(3, 2, 3);
    assertThat(after(3, 3, 10_000)).isEqualTo(Step.UPLOAD);
    assertThat(after(4, 4, 10_001)).isEqualTo(Step.END);
    assertThat(round.failures()).containsOnlyKeys(B);
  }

  @Test
  void aSilentNodeDoesNotStopTheOthers() {
    round.onProgress(A, 1, 6_000);
    assertThat(round.next(6_000)).isEqualTo(Step.HOLD);
    assertThat(round.failures()).containsOnlyKeys(B);
  }

  @Test
  void nodesTakeTurnsUntilABackupCoversItsTime() {
    var nightly = new BackupSchedule(24 * HOUR, 2 * HOUR);
    long night = 50 * HOUR;
    assertThat(nightly.due(0, night - HOUR, 0, night - 1)).isEmpty();
    assertThat(nightly.due(0, 0, 0, night + 1)).hasValue(night);
    assertThat(nightly.due(0, 0, night, night + 1)).isEmpty();
    assertThat(nightly.due(1, 0, 0, night + 1)).isEmpty();
    assertThat(nightly.due(1, 0, 0, night + HOUR / 12)).hasValue(night);
    assertThat(nightly.due(0, 0, night, night + 9 * HOUR)).hasValue(night);
    assertThat(nightly.due(0, night + 5, night, night + 9 * HOUR)).isEmpty();
  }
}
