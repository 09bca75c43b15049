package dev.torc.cluster.data.version;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.Bytes;
import org.junit.jupiter.api.Test;

/** A batch has read a start value, and written a number with its rank and a much later dot. */
class CounterBesideBatchTest {
  private static final StoredRecord SET = replaced(StoredRecord.EMPTY, "10", new Dot(-5, 100));
  private static final StoredRecord BATCH = replaced(SET, "20", new Dot(Dot.BATCHES, 900)).withRank(100);

  @Test
  void aCountThatHasNotSeenTheBatchAddsToItsValue() {
    assertThat(shown(counted(SET).merge(BATCH))).isEqualTo("21");
    var next = replaced(BATCH, "30", new Dot(Dot.BATCHES, 901)).withRank(100);
    assertThat(shown(counted(BATCH).merge(next))).isEqualTo("31");
  }

  @Test
  void aPlainWriteThatTheBatchHasNotSeenFollowsIt() {
    var plain = replaced(SET, "50", new Dot(7, 200));
    assertThat(shown(counted(BATCH.merge(plain)))).isEqualTo("51");
    assertThat(shown(counted(BATCH).merge(plain))).isEqualTo("51");
  }

  @Test
  void aCountDoesNotChangeWhichOfTwoValuesOfOneRankIsTheLatest() {
    var tied = BATCH.merge(replaced(StoredRecord.EMPTY, "50", new Dot(7, 100)));
    assertThat(shown(tied)).isEqualTo("50");
    assertThat(shown(counted(tied))).isEqualTo("51");
  }

  private static StoredRecord replaced(StoredRecord record, String value, Dot dot) {
    return record.replacedBy(Content.of(Bytes.of(value)), VersionVector.EMPTY, dot);
  }

  private static StoredRecord counted(StoredRecord record) {
    var dot = new Dot(8, 1_000);
    return record.replacedBy(record.counting(1, dot, 0), VersionVector.EMPTY, dot);
  }

  private static String shown(StoredRecord record) {
    return record.latestLive(0).orElseThrow().content().value().text();
  }
}
