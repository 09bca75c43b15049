package dev.torc.cluster.data.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.protocol.Bytes;
import org.junit.jupiter.api.Test;

/** Which records any member may hold as a hint, and which deletions wait for every member. */
class FarWritesTest {
  private static final long USUAL = 7;
  private static final Content VALUE = Content.of(Bytes.of("v"));
  private static final StoredRecord NEAR = StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(USUAL, 1), VALUE);
  private static final Dot FAR = new Dot(FarWrites.actor(USUAL), 2);

  @Test
  void aFarWriteMayLeaveTheKeepersOnlyWithoutAnEarlierSibling() {
    assertThat(FarWrites.isAllOf(NEAR)).isFalse();
    assertThat(FarWrites.isAllOf(NEAR.update(NEAR.version(), FAR, VALUE))).isTrue();
    assertThat(FarWrites.isAllOf(NEAR.update(VersionVector.EMPTY, FAR, VALUE))).isFalse();
  }

  @Test
  void aDeletionShowsThatItSupersedesAFarWrite() {
    var far = StoredRecord.EMPTY.update(VersionVector.EMPTY, FAR, VALUE);
    assertThat(FarWrites.isAnyIn(far.update(far.version(), new Dot(8, 3), Content.TOMBSTONE))).isTrue();
    assertThat(FarWrites.isAnyIn(NEAR.update(NEAR.version(), new Dot(8, 3), Content.TOMBSTONE))).isFalse();
  }

  @Test
  void aFarWriteCountsAsOneOfItsUsualActor() {
    var version = StoredRecord.EMPTY.update(VersionVector.EMPTY, FAR, VALUE).version();
    assertThat(FarWrites.hasWriteOf(USUAL, version)).isTrue();
    assertThat(FarWrites.hasWriteOf(USUAL + 1, version)).isFalse();
  }
}
