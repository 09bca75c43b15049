package dev.torc.cluster.quorum.operation;

import static dev.torc.cluster.quorum.operation.Quorum.Verdict.IMPOSSIBLE;
import static dev.torc.cluster.quorum.operation.Quorum.Verdict.PENDING;
import static dev.torc.cluster.quorum.operation.Quorum.Verdict.REACHED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class QuorumTest {

  @Test
  void aSecondAckFromOneReplicaDoesNotCount() {
    var quorum = new Quorum(2, 3);
    quorum.onSuccess(1);
    quorum.onSuccess(1);
    assertThat(quorum.successes()).isEqualTo(1);
    assertThat(quorum.verdict()).isEqualTo(PENDING);
    quorum.onSuccess(0);
    assertThat(quorum.verdict()).isEqualTo(REACHED);
  }

  @Test
  void pendingBecomesImpossibleOnlyWithTooManyFailures() {
    var quorum = new Quorum(2, 3);
    assertThat(quorum.verdict()).isEqualTo(PENDING);
    quorum.onFailure(0);
    assertThat(quorum.verdict()).isEqualTo(PENDING);
    quorum.onFailure(0);
    assertThat(quorum.verdict()).isEqualTo(PENDING);
    quorum.onFailure(2);
    assertThat(quorum.verdict()).isEqualTo(IMPOSSIBLE);
  }

  @Test
  void aSuccessIsNotUndoneByALaterFailure() {
    var quorum = new Quorum(1, 1);
    quorum.onSuccess(0);
    quorum.onFailure(0);
    assertThat(quorum.verdict()).isEqualTo(REACHED);
  }

  @Test
  void aLaterSuccessReplacesAFailure() {
    var quorum = new Quorum(1, 1);
    quorum.onFailure(0);
    assertThat(quorum.verdict()).isEqualTo(IMPOSSIBLE);
    quorum.onSuccess(0);
    assertThat(quorum.verdict()).isEqualTo(REACHED);
  }

  @Test
  void aWithdrawnSuccessDoesNotCount() {
    var quorum = new Quorum(2, 3);
    quorum.onSuccess(0);
    quorum.onSuccess(1);
    quorum.onWithdrawal(1);
    assertThat(quorum.verdict()).isEqualTo(PENDING);
    quorum.onWithdrawal(0);
    assertThat(quorum.verdict()).isEqualTo(IMPOSSIBLE);
  }

  @Test
  void moreThanAllReplicasIsImpossibleFromTheStart() {
    assertThat(new Quorum(4, 3).verdict()).isEqualTo(IMPOSSIBLE);
    assertThatThrownBy(() -> new Quorum(33, 65)).isInstanceOf(IllegalArgumentException.class);
  }

  /** The owners are 1, 2 and 3. The next owners are 2, 3 and 4, or others. */
  private static Quorum moving(Level level, long... next) {
    return Quorum.of(level, PreferenceList.moving(nodes(1, 2, 3), nodes(next)), Ring.empty());
  }

  private static List<NodeId> nodes(long... numbers) {
    return LongStream.of(numbers).mapToObj(NodeId::new).toList();
  }

  @Test
  void whileASlotMovesTheLevelIsReachedInBothSets() {
    var quorum = moving(Level.QUORUM, 3, 4, 5);
    quorum.onSuccess(0);
    quorum.onSuccess(1);
    assertThat(quorum.verdict()).as("two owners, no next owner").isEqualTo(PENDING);
    assertThat(quorum.successes()).isZero();
    quorum.onSuccess(3);
    assertThat(quorum.verdict()).isEqualTo(PENDING);
    quorum.onSuccess(4);
    assertThat(quorum.verdict()).isEqualTo(REACHED);
  }

  @Test
  void aNodeInBothSetsCountsInBoth() {
    var quorum = moving(Level.QUORUM, 2, 3, 4);
    quorum.onSuccess(1);
    quorum.onSuccess(2);
    assertThat(quorum.verdict()).isEqualTo(REACHED);
    assertThat(quorum.successes()).isEqualTo(2);
  }

  @Test
  void aLevelThatOneSetCannotReachIsImpossible() {
    var quorum = moving(Level.QUORUM, 3, 4, 5);
    quorum.onFailure(3);
    assertThat(quorum.verdict()).isEqualTo(PENDING);
    quorum.onFailure(4);
    assertThat(quorum.verdict()).isEqualTo(IMPOSSIBLE);
  }

  @Test
  void aQuorumOfASlotThatMovesMeetsEachQuorumBeforeAndAfter() {
    for (int answered = 0; answered < 32; answered++) {
      var quorum = moving(Level.QUORUM, 3, 4, 5);
      for (int place = 0; place < 5; place++) {
        if ((answered & 1 << place) != 0) {
          quorum.onSuccess(place);
        }
      }
      boolean both = Integer.bitCount(answered & 0b00111) >= 2 && Integer.bitCount(answered & 0b11100) >= 2;
      assertThat(quorum.verdict() == REACHED).as("answers %s", Integer.toBinaryString(answered)).isEqualTo(both);
    }
  }

  @Test
  void aFallbackDoesNotCountWhileTheSlotMoves() {
    var quorum = moving(Level.QUORUM, 3, 4, 5);
    quorum.grow();
    quorum.onSuccess(2);
    quorum.onSuccess(5);
    assertThat(quorum.verdict()).isEqualTo(PENDING);
    assertThat(quorum.successes()).isEqualTo(1);
  }
}
