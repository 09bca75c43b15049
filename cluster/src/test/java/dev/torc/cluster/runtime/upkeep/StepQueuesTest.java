package dev.torc.cluster.runtime.upkeep;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.protocol.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

class StepQueuesTest {
  private static final Key KEY = Key.of(Bytes.of("k"));

  private final StepQueues<String> queues = new StepQueues<>();

  @Test
  void aSliceHasManySmallRecordsOrOneLargeOneOrOnePage() {
    queues.add("small", nCopies(25, merge(10)));
    queues.add("large", nCopies(2, merge(100_000)));
    queues.add("pages", nCopies(2, new SlotStep.Records(new SlotRange(0, 0), ScanPoint.START, 1)));
    assertThat(take(WorkKind.COPY)).hasSize(1);
    List.of(20, 5, 1, 1).forEach(steps -> assertThat(take(WorkKind.REPAIR)).hasSize(steps));
    assertThat(queues.isDue(WorkKind.REPAIR)).isFalse();
  }

  @Test
  void aTombstoneIsDroppedAfterAllEarlierMergesAndWaitsForNoLaterOne() {
    queues.add("earlier", nCopies(25, merge(10)));
    queues.add("reap", List.of(new ReapStep.Reap(KEY, StoredRecord.EMPTY)));
    queues.add("later", List.of(merge(10)));
    take(WorkKind.REPAIR);
    assertThat(queues.isDue(WorkKind.REAPING)).isFalse();
    take(WorkKind.REPAIR);
    assertThat(queues.isDue(WorkKind.REAPING)).isTrue();
  }

  private List<StoreStep> take(WorkKind kind) {
    assertThat(queues.isDue(kind)).isTrue();
    return queues.take(new Scheduler.Slice(kind, 20, false)).steps();
  }

  private static StoreStep merge(int bytes) {
    return new StoreStep.Merge(KEY,
        StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(1, 1), Content.of(Bytes.of(new byte[bytes]))));
  }
}
