package dev.torc.engine.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.TreeAnswer;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.TreeNodes;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.engine.Batches;
import dev.torc.engine.Scratch;
import dev.torc.protocol.Bytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pages of background work in a collection whose dropped elements RocksDB has not compacted yet. */
class DeletedEntriesTest {
  private static final Key KEY = Batches.key("large");
  private static final StoredRecord RECORD = Scratch.foreign("v", 1);
  private static final int ELEMENTS = 40_000;

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 5})
  void pagesFindEachKeptElementOnceAndNoneCoversManyDroppedOnes(int keptElements, @TempDir Path directory) {
    var all = IntStream.range(0, ELEMENTS).mapToObj(i -> KEY.element(Bytes.of("\1field" + i))).toList();
    var kept = all.subList(0, keptElements);
    try (var database = Scratch.database(directory, Scratch.BOOT)) {
      var store = Scratch.store(database, 1);
      store.perform(all.stream().<StoreStep>map(key -> new StoreStep.Merge(key, RECORD)).toList(), Scratch.NOW);
      store.perform(all.stream().skip(keptElements).<StoreStep>map(key -> new ReapStep.Release(key, RECORD)).toList(),
          Scratch.NOW);
      assertThat(pages(ScanPoint.START, all, from -> (StoreAnswer.Page) Scratch
          .one(store, new StoreStep.Scan(StoreStep.ELEMENTS, SlotRange.ALL, from, 200)).content()))
          .containsExactlyInAnyOrderElementsOf(kept);
      int leaf = TreeNodes.leaf(all.getFirst());
      var scope = new TreeStep.Scope(new NodeId(2), 0, database.slots().forest().partition(), 0);
      assertThat(pages(TreeNodes.from(leaf), all, from -> {
        var page = (TreeAnswer.Digested) Scratch.one(store, new TreeStep.Digests(scope, leaf, from));
        return new StoreAnswer.Page(page.keys().stream().map(TreeAnswer.Digest::key).toList(), page.next());
      })).containsExactlyInAnyOrderElementsOf(kept);
    }
  }

  private static List<Key> pages(ScanPoint first, List<Key> written, Function<ScanPoint, StoreAnswer.Page> read) {
    var places = new TreeSet<>(written.stream().map(ScanPoint::of).toList());
    var keys = new ArrayList<Key>();
    int pages = 0;
    for (var from = first; !from.isEnd(); pages++) {
      var page = read.apply(from);
      assertThat(places.subSet(from, page.next()).size()).isLessThan(2_048 * (page.keys().size() + 1));
      assertThat(pages).isLessThan(ELEMENTS / 100);
      keys.addAll(page.keys());
      from = page.next();
    }
    return keys;
  }
}
