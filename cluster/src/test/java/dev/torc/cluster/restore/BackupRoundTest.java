package dev.torc.cluster.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.restore.BackupRound.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BackupRoundTest {
  private static final NodeId A = new NodeId(1);
  private static final NodeId B = new NodeId(2);
  private static final long HOUR = 3_600_000;

  private boolean isOneEnough;
  private long millis;
  private final BackupRound round = new BackupRound(List.of(A, B), nodes -> isOneEnough && !nodes.isEmpty(), 0);

  private Step after(int ofA, int ofB, long nowMillis) {
    round.onProgress(A, round.attempt(), ofA, false, nowMillis);
    round.onProgress(B, round.attempt(), ofB, false, nowMillis);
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
    round.onProgress(A, 0, 1, false, 6_000);
    assertThat(round.next(6_000)).isEqualTo(Step.HOLD);
    assertThat(round.failures()).containsOnlyKeys(B);
  }

  /** One attempt, in which the nodes need these times for their locks. Returns the limit of its hold. */
  private int attempt(long ofA, long ofB) {
    int holdMillis = round.holdMillis();
    do {
      millis += BackupHolds.PAUSE_MILLIS;
    } while (after(1, 1, millis) == Step.PREPARE);
    assertThat(round.next(millis)).isEqualTo(Step.HOLD);
    round.onProgress(A, round.attempt(), 2, false, millis + ofA);
    round.onProgress(B, round.attempt(), 2, false, millis + ofB);
    long tookMillis = round.takesPart(B) ? Math.max(ofA, ofB) : ofA;
    millis += tookMillis;
    assertThat(round.next(millis)).isEqualTo(Step.TAKE);
    List.of(A, B).forEach(node -> round.onProgress(node, round.attempt(), 3, tookMillis >= holdMillis, millis));
    return holdMillis;
  }

  private List<Integer> holdsUntilUpload(long ofA, long ofB) {
    var holds = new ArrayList<Integer>();
    do {
      holds.add(attempt(ofA, ofB));
    } while (round.next(millis) == Step.PREPARE);
    assertThat(round.next(millis)).isEqualTo(Step.UPLOAD);
    return holds;
  }

  @Test
  void afterAHoldThatWasTooShortAllNodesPauseAndBeginAgain() {
    attempt(10, 900);

    assertThat(round.next(millis)).isEqualTo(Step.PREPARE);
    round.onProgress(A, 0, 3, true, millis);
    round.onProgress(B, 0, 3, true, millis);
    assertThat(round.next(millis + BackupHolds.PAUSE_MILLIS)).as("after answers of the first one")
        .isEqualTo(Step.PREPARE);
    assertThat(holdsUntilUpload(10, 10)).containsExactly(BackupHolds.SHORT_MILLIS);
    assertThat(round.failures()).isEmpty();
  }

  @Test
  void theHoldsOfANearClusterStayShortWhateverDelaysThem() {
    round.onRoundTrip(B, 2_000);
    round.onRoundTrip(B, 140);
    for (int i = 0; i < 20; i++) {
      assertThat(attempt(2_000, 2_000)).isEqualTo(BackupHolds.SHORT_MILLIS);
      assertThat(round.next(millis)).isEqualTo(Step.PREPARE);
    }
    assertThat(holdsUntilUpload(10, 10)).containsExactly(BackupHolds.SHORT_MILLIS);
    assertThat(round.failures()).isEmpty();
  }

  @Test
  void aBackupWhoseHoldsAreNeverEnoughEnds() {
    do {
      attempt(900, 900);
    } while (round.next(millis) == Step.PREPARE);
    assertThat(round.attempt()).isEqualTo(BackupHolds.MAX_ATTEMPTS - 1);
    assertThat(round.failures()).containsOnlyKeys(A, B);
  }

  @Test
  void theHoldsOfAFarClusterGrowUntilTheBackupSucceeds() {
    round.onRoundTrip(B, 800);
    assertThat(holdsUntilUpload(10, 2_000)).containsExactly(700, 700, 700, 700, 3_000);
    assertThat(round.failures()).isEmpty();
  }

  @Test
  void noHoldGrowsForASlowNodeWhoseCopyIsNotNeeded() {
    isOneEnough = true;

    assertThat(holdsUntilUpload(10, 2_000)).containsOnly(BackupHolds.SHORT_MILLIS);
    assertThat(round.failures()).containsOnlyKeys(B);
  }

  @Test
  void noHoldGrowsForANodeThatIsLost() {
    IntStream.range(0, 3).forEach(failed -> {
      attempt(900, 900);
      round.next(millis);
    });
    attempt(900, 900);
    round.onFailure(B, "it has stopped");

    assertThat(round.next(millis)).isEqualTo(Step.PREPARE);
    assertThat(holdsUntilUpload(10, 10)).containsExactly(BackupHolds.SHORT_MILLIS);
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
