package dev.torc.cluster.network.wire.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.CounterReplicas;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.RecordGenerator;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.MalformedException;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class RecordCodecTest {
  /** The store adds the slot and the position to a key. */
  private static final int STORAGE_KEY_BYTES = 8;

  @Test
  void whatIsWrittenIsReadBack() {
    for (int seed = 0; seed < 2_000; seed++) {
      var record = new RecordGenerator(seed).record();
      assertThat(RecordCodec.decode(RecordCodec.encode(record))).as("seed %d", seed).isEqualTo(record);
    }
    assertThat(RecordCodec.decode(RecordCodec.encode(StoredRecord.EMPTY))).isSameAs(StoredRecord.EMPTY);
  }

  @Test
  void countersAreReadBackAndMutatedOnesAreRefused() {
    for (int seed = 0; seed < 2_000; seed++) {
      var record = new CounterReplicas(seed, 12).record(0);
      var bytes = RecordCodec.encode(record);
      assertThat(RecordCodec.decode(bytes)).as("seed %d", seed).isEqualTo(record);
      var random = new RecordGenerator(seed).random();
      if (bytes.length > 0) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
        decodeOrRefuse(bytes, seed);
      }
    }
  }

  @Test
  void equalRecordsHaveEqualBytes() {
    for (int seed = 0; seed < 500; seed++) {
      var chance = new RecordGenerator(seed);
      var a = chance.record();
      var b = chance.record();
      assertThat(RecordCodec.encode(a.merge(b))).isEqualTo(RecordCodec.encode(b.merge(a)));
    }
  }

  @Test
  void aRecordOfOneActorCostsAtMost48BytesOverKeyAndValue() {
    var dot = new Dot(-1, Hlc.atMillis(4_000_000_000_000L) + 65_535);
    for (int size : new int[] {0, 1, 100, 1_000, 10_000_000}) {
      for (long expiry : new long[] {Content.NEVER, 4_000_000_000_000L}) {
        var record = StoredRecord.EMPTY.update(VersionVector.EMPTY, dot,
            Content.of(Bytes.of(new byte[size]), expiry));
        assertThat(RecordCodec.encode(record).length + STORAGE_KEY_BYTES - size).isLessThanOrEqualTo(48);
      }
    }
  }

  @Test
  void aRecordCutShortOrWithMoreBehindIsMalformed() {
    var bytes = RecordCodec.encode(new RecordGenerator(4).record());
    for (int length = 0; length < bytes.length; length++) {
      var part = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> RecordCodec.decode(part)).isInstanceOf(MalformedException.class);
    }
    assertThatThrownBy(() -> RecordCodec.decode(Arrays.copyOf(bytes, bytes.length + 1)))
        .isInstanceOf(MalformedException.class);
  }

  @Test
  void mutatedBytesAreARecordOrMalformedAndNothingElse() {
    for (int seed = 0; seed < 30_000; seed++) {
      var chance = new RecordGenerator(seed);
      var bytes = RecordCodec.encode(chance.record());
      for (int n = chance.random().nextInt(4); n >= 0; n--) {
        bytes[chance.random().nextInt(bytes.length)] = (byte) chance.random().nextInt();
      }
      decodeOrRefuse(bytes, seed);
    }
  }

  @Test
  void randomBytesAreARecordOrMalformedAndNothingElse() {
    for (int seed = 0; seed < 30_000; seed++) {
      var random = new RecordGenerator(seed).random();
      var bytes = new byte[random.nextInt(80)];
      random.nextBytes(bytes);
      if (bytes.length > 1) {
        bytes[0] = 1;
        bytes[1] &= 3;
      }
      decodeOrRefuse(bytes, seed);
    }
  }

  /** A record that was decoded is the same after it is encoded and decoded again. */
  private static void decodeOrRefuse(byte[] bytes, int seed) {
    try {
      var record = RecordCodec.decode(bytes);
      assertThat(RecordCodec.decode(RecordCodec.encode(record))).as("seed %d", seed).isEqualTo(record);
    } catch (MalformedException expected) {
      assertThat(expected).hasMessageNotContaining("null");
    }
  }
}
