package dev.torc.cluster.data.version;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.collection.ValueType;
import org.junit.jupiter.api.Test;

class StreamRecordTest {
  private static final long PLAIN = 7;
  private static final Content STREAM = Content
      .of(new CollectionState(ValueType.STREAM, VersionVector.EMPTY, VersionVector.EMPTY, 0, new Dot(Dot.BATCHES, 10)));

  private final StoredRecord created = byBatch(StoredRecord.EMPTY, 11);

  @Test
  void aPlainDeletionThatHasSeenTheStreamFollowsAConcurrentBatch() {
    var deleted = created.replacedBy(Content.TOMBSTONE, VersionVector.EMPTY, new Dot(PLAIN, 12));
    assertThat(deleted.merge(byBatch(created, 13)).isLive(0)).isFalse();
  }

  @Test
  void aPlainDeletionThatHasNotSeenTheStreamLeavesIt() {
    var deleted = StoredRecord.EMPTY.replacedBy(Content.TOMBSTONE, VersionVector.EMPTY, new Dot(PLAIN, 12));
    assertThat(deleted.merge(byBatch(created, 13)).isLive(0)).isTrue();
  }

  private static StoredRecord byBatch(StoredRecord before, long hlc) {
    return before.replacedBy(STREAM, VersionVector.of(new Dot(Dot.ENTRIES, hlc)), new Dot(Dot.BATCHES, hlc));
  }
}
