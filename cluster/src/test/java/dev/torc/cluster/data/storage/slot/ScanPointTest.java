package dev.torc.cluster.data.storage.slot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.protocol.Bytes;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScanPointTest {
  private static final long EXACT_IN_JAVASCRIPT = 1L << 53;

  private static Stream<ScanPoint> places() {
    var random = new Random(5);
    return Stream.concat(Stream.of(new ScanPoint(Slot.COUNT - 1, Key.LAST_POSITION), new ScanPoint(0, 1)),
        random.ints(10_000, 0, Slot.COUNT)
            .mapToObj(slot -> new ScanPoint(slot, random.nextLong(Key.LAST_POSITION + 1))));
  }

  @Test
  void everyCursorIsExactInADouble() {
    assertThat(places()).allSatisfy(place -> assertThat(place.cursor()).isBetween(0L, EXACT_IN_JAVASCRIPT - 1));
  }

  @Test
  void aCursorNamesThePlaceOrOneBeforeItAndNeverOneBehind() {
    assertThat(places()).allSatisfy(place -> {
      var named = ScanPoint.ofCursor(place.cursor());
      assertThat(named).isEqualTo(place.atCursor()).isLessThanOrEqualTo(place);
      assertThat(named.slot()).isEqualTo(place.slot());
      assertThat(named.cursor()).isEqualTo(place.cursor());
    });
  }

  @Test
  void onlyTheStartAndTheEndAreZero() {
    assertThat(ScanPoint.END.cursor()).isZero();
    assertThat(ScanPoint.START.cursor()).isZero();
    assertThat(ScanPoint.ofCursor(0)).isEqualTo(ScanPoint.START);
    assertThat(new ScanPoint(1, 0).cursor()).isPositive();
    assertThat(places().map(ScanPoint::atCursor).filter(place -> !place.equals(ScanPoint.START)))
        .allSatisfy(place -> assertThat(place.cursor()).isPositive());
  }

  @Test
  void aCursorWithoutTheMarkHoldsAWholePosition() {
    var key = Key.of(Bytes.of("a"));
    long cursor = (long) key.slot() << 48 | key.position();
    assertThat(ScanPoint.ofCursor(cursor)).isEqualTo(new ScanPoint(key.slot(), key.position()));
    assertThat(ScanPoint.ofCursor(3L << 48)).isEqualTo(new ScanPoint(3, 0));
  }

  @Test
  void anyOtherNumberIsAPlaceToo() {
    assertThat(ScanPoint.ofCursor(17)).isEqualTo(new ScanPoint(0, 17));
    assertThat(ScanPoint.ofCursor(-1)).isEqualTo(ScanPoint.END);
    assertThat(ScanPoint.ofCursor(Long.MIN_VALUE)).isEqualTo(ScanPoint.END);
  }
}
