package dev.torc.cluster.quorum.operation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.StoreAnswer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HeldValuesTest {
  private static final long MIB = 1 << 20;
  private static final StoreAnswer ANSWER = new StoreAnswer.Confirmed(true);

  private final HeldValues values = new HeldValues();
  private final List<Coordination> granted = new ArrayList<>();
  private final Coordination first = new Holder();
  private final Coordination second = new Holder();
  private final Coordination third = new Holder();

  private final class Holder extends CompositeCoordination {
    private Holder() {
      super(new ReplyTarget.None());
    }

    @Override
    public void start(EventContext context) {}

    @Override
    public void onRoom(EventContext context) {
      granted.add(this);
    }
  }

  /** Reservations get 10 MiB. */
  @BeforeEach
  void limit() {
    values.limitTo(40 * MIB);
  }

  @Test
  void beyondTheLimitOnlySmallAnswersAndThoseOfTheOldestHolderPass() {
    values.admit(first, ANSWER, 30 * MIB);

    assertThat(values.admit(second, ANSWER, 11 * MIB)).isInstanceOf(StoreAnswer.Failed.class);
    assertThat(values.admit(first, ANSWER, 11 * MIB)).isEqualTo(ANSWER);
    assertThat(values.admit(second, ANSWER, 100)).isEqualTo(ANSWER);
    values.release(first);
    assertThat(values.admit(second, ANSWER, 11 * MIB)).isEqualTo(ANSWER);
  }

  @Test
  void anAnswerForWhichMemoryIsReservedIsNotRefused() {
    values.admit(first, ANSWER, 40 * MIB);

    assertThat(values.reserve(second, MIB, null)).isTrue();
    assertThat(values.admit(second, ANSWER, MIB)).isEqualTo(ANSWER);
  }

  @Test
  void reservationsAreGrantedInTheirOrderAlsoIfALaterOneFits() {
    values.reserve(first, 6 * MIB, null);

    assertThat(values.reserve(second, 6 * MIB, null)).isFalse();
    assertThat(values.reserve(third, MIB, null)).isFalse();
    values.release(first);
    values.grant(null);

    assertThat(granted).containsExactly(second, third);
  }

  @Test
  void twoHoldersThatNeedMoreDoNotWaitForEachOther() {
    values.reserve(first, 5 * MIB, null);
    values.reserve(second, 5 * MIB, null);

    assertThat(values.reserve(second, 20 * MIB, null)).isFalse();
    assertThat(values.reserve(first, 20 * MIB, null)).isTrue();
    values.release(first);
    values.grant(null);

    assertThat(granted).containsExactly(second);
  }

  @Test
  void anOperationThatEndsWhileItWaitsLeavesItsTurnToTheNext() {
    values.reserve(first, 6 * MIB, null);
    values.reserve(second, 6 * MIB, null);
    values.reserve(third, MIB, null);

    values.release(second);
    values.grant(null);

    assertThat(granted).containsExactly(third);
    assertThat(values.backlogBytes()).isEqualTo(7 * MIB);
  }
}
