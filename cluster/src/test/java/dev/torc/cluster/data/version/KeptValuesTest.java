package dev.torc.cluster.data.version;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.protocol.Bytes;
import org.junit.jupiter.api.Test;

class KeptValuesTest {
  private static final int RUNS = 2_000;
  private static final long WALL = RecordGenerator.WALL;
  private static final StoredRecord MILK = StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(7, 10),
      Content.of(Bytes.of("milk"), WALL));

  @Test
  void mergeStaysCommutativeAssociativeAndIdempotent() {
    for (int seed = 0; seed < RUNS; seed++) {
      var chance = new RecordGenerator(seed);
      var a = chance.recordWithExpiryChanges();
      var b = chance.recordWithExpiryChanges();
      var c = chance.recordWithExpiryChanges();
      assertThat(a.merge(b)).as("seed %d", seed).isEqualTo(b.merge(a));
      assertThat(a.merge(b).merge(c)).as("seed %d", seed).isEqualTo(a.merge(b.merge(c)));
      assertThat(a.merge(b).merge(b)).as("seed %d", seed).isEqualTo(a.merge(b));
      assertThat(a.collapseExpired(WALL).merge(b).collapseExpired(WALL)).as("seed %d", seed)
          .isEqualTo(a.merge(b).collapseExpired(WALL));
      assertThat(RecordCodec.decode(RecordCodec.encode(a))).as("seed %d", seed).isEqualTo(a);
    }
  }

  @Test
  void theLaterOfTwoChangesHoldsAlsoIfItsExpiryIsEarlier() {
    var first = KeptValues.expiring(MILK, 9_000, 20, 0);
    var second = KeptValues.expiring(first, 5_000, 30, 0);
    assertThat(first.merge(second)).isEqualTo(second.merge(first)).isEqualTo(second);
  }

  @Test
  void theRepairOfAnEarlyTombstoneDoesNotUndoAChange() {
    var early = MILK.update(VersionVector.EMPTY, new Dot(8, 11), new Content(true, Bytes.EMPTY, 9_000));
    var changed = KeptValues.expiring(early, 5_000, 20, 0);
    assertThat(EarlyTombstones.merge(early, changed, 0)).isEqualTo(changed);
  }

  /** A replica may have the record of a hash before that of its field. */
  @Test
  void theFingerprintShowsAChangeAlsoOfAField() {
    var changed = KeptValues.expiring(MILK, Content.NEVER, 20, 0);
    var name = Bytes.of("a");
    assertThat(RecordHash.of(Key.of(name), changed)).isNotEqualTo(RecordHash.of(Key.of(name), MILK));
    assertThat(Summary.term(name, changed, VersionVector.EMPTY))
        .isNotEqualTo(Summary.term(name, MILK, VersionVector.EMPTY));
  }

  /** The value needs its own HLC, because the version has that of the change. */
  @Test
  void aChangeTakesNineBytesInTheRecordOfABatch() {
    var written = StoredRecord.EMPTY.replacedBy(Content.of(Bytes.of("milk"), WALL), VersionVector.EMPTY,
        new Dot(Dot.BATCHES, 10));
    assertThat(RecordCodec.encode(KeptValues.expiring(written, WALL + 1, Long.MAX_VALUE / 2, 0)))
        .hasSize(RecordCodec.encode(written).length + 9);
  }
}
