package dev.torc.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.key.Slot;
import dev.torc.cluster.ring.SlotRange;
import dev.torc.cluster.ring.SlotSet;
import dev.torc.cluster.storage.MemoryTrees;
import dev.torc.cluster.storage.TreeAnswer;
import dev.torc.cluster.storage.TreeStep;
import dev.torc.cluster.storage.slot.TreeNodes;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Dot;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.protocol.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SlotSumsTest {
  private static final SlotRange RANGE = new SlotRange(8_001, 8_064);

  @Test
  void theyAreThoseOfATreeOfTheSameRecords() {
    var records = new TreeMap<Key, StoredRecord>();
    IntStream.range(0, 20_000).mapToObj(i -> Key.of(Bytes.of("k" + i))).filter(key -> RANGE.covers(key.slot()))
        .forEach(key -> records.put(key, record(1 + records.size())));
    assertThat(records).hasSizeGreaterThan(50);
    var sums = new SlotSums(List.of(RANGE));
    records.forEach(sums::add);
    assertThat(answer(sums, records).nodes()).isEmpty();
    var key = records.firstKey();
    records.put(key, record(1_000_000));
    assertThat(sums.differing(answer(sums, records).nodes())).containsExactly(new SlotRange(key.slot(), key.slot()));
  }

  @Test
  void aStretchIsComparedInOneMessage() {
    assertThat(new SlotSums(List.of(RANGE)).shown()).hasSize(TreeStep.Compare.MAX_NODES);
    assertThat(new SlotSums(List.of(new SlotRange(Slot.COUNT - 1, Slot.COUNT - 1))).shown()).hasSize(4);
  }

  @Test
  void slotsInARowThatDifferAreOneRange() {
    var sums = new SlotSums(List.of(RANGE));
    var compared = Stream.of(8_064, 8_003, 8_004, 8_004, 8_001, 7_999, 8_065)
        .map(slot -> new TreeAnswer.Differing(TreeNodes.parent(TreeNodes.leaf(slot, 0)),
            Collections.nCopies(TreeNodes.FAN_OUT, 0L)))
        .toList();
    assertThat(sums.differing(compared)).isEqualTo(
        List.of(new SlotRange(8_001, 8_001), new SlotRange(8_003, 8_004), new SlotRange(8_064, 8_064)));
  }

  private static TreeAnswer.Compared answer(SlotSums sums, TreeMap<Key, StoredRecord> records) {
    var trees = new MemoryTrees();
    trees.rebuild(records);
    var scope = new TreeStep.Scope(RecoveryTranscript.SELF, 0, trees.partition(), 0);
    return (TreeAnswer.Compared) new TreeStep.Compare(scope, SlotSet.ALL, sums.shown()).apply(trees);
  }

  private static StoredRecord record(long actor) {
    return StoredRecord.EMPTY.update(StoredRecord.EMPTY.version(), new Dot(actor, actor), Content.of(Bytes.of("v")));
  }
}
