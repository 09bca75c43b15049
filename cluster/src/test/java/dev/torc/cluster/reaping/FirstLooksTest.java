package dev.torc.cluster.reaping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.storage.ReapAnswer.Inspected;
import dev.torc.cluster.storage.slot.ScanPoint;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Dot;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.cluster.version.VersionVector;
import dev.torc.protocol.Bytes;
import org.junit.jupiter.api.Test;

class FirstLooksTest {
  private static final int MANY = 200_000;

  private final FirstLooks looks = new FirstLooks(ScanPoint.START, Long.MAX_VALUE);

  @Test
  void whatWasNotedIsKnownAndNothingElse() {
    for (int i = 0; i < MANY; i++) {
      looks.note(key(i), found(i));
    }
    assertThat(looks.size()).isEqualTo(MANY);
    for (int i = 0; i < MANY; i++) {
      assertThat(looks.contains(key(i), found(i))).isTrue();
      assertThat(looks.contains(key(i), found(MANY + i))).isFalse();
      assertThat(looks.contains(key(MANY + i), found(i))).isFalse();
    }
  }

  @Test
  void keysWithoutARecordAreDistinguished() {
    looks.note(key(1), new Inspected(true, StoredRecord.EMPTY));
    assertThat(looks.contains(key(1), new Inspected(true, StoredRecord.EMPTY))).isTrue();
    assertThat(looks.contains(key(2), new Inspected(true, StoredRecord.EMPTY))).isFalse();
  }

  @Test
  void whatIsNotedTwiceTakesNoMoreRoom() {
    looks.note(key(1), found(1));
    looks.note(key(1), found(1));
    assertThat(looks.size()).isOne();
  }

  private static Key key(int i) {
    return Key.of(Bytes.of("k" + i));
  }

  private static Inspected found(int write) {
    var tombstone = StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(7, 1 + write), Content.TOMBSTONE);
    return new Inspected(true, tombstone);
  }
}
