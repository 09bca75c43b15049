package dev.torc.cluster.repair.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.MemoryTrees;
import dev.torc.cluster.data.storage.TreeAnswer;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.TreeNodes;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.protocol.Bytes;
import java.util.BitSet;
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
    var sums = new SlotSums(RANGE);
    records.forEach(sums::add);
    assertThat(answer(sums, records).nodes()).isEmpty();
    var key = records.firstKey();
    records.put(key, record(1_000_000));
    assertThat(SlotSums.parts(sums.differing(answer(sums, records)), List.of(sums)).bounds())
        .containsExactly(TreeNodes.from(TreeNodes.leaf(key)), TreeNodes.to(TreeNodes.leaf(key)));
  }

  @Test
  void aRangeIsComparedInOneMessage() {
    assertThat(new SlotSums(RANGE).shown()).hasSize(TreeStep.Compare.MAX_NODES);
    assertThat(new SlotSums(new SlotRange(Slot.COUNT - 1, Slot.COUNT - 1)).shown()).hasSize(4);
  }

  @Test
  void differingLeavesAreJoinedOnlyAcrossEmptyOnes() {
    var sums = new SlotSums(RANGE);
    int first = TreeNodes.leaf(RANGE.from(), 0);
    sums.add(new Key(Bytes.EMPTY, RANGE.from(), TreeNodes.from(first + 7).position(), 0), record(1));
    var differing = new BitSet();
    IntStream.of(1, 2, 5, 9).forEach(differing::set);
    assertThat(SlotSums.parts(differing, List.of(sums)).bounds())
        .isEqualTo(Stream.of(1, 6, 9, 10).map(leaf -> TreeNodes.from(first + leaf)).toList());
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
