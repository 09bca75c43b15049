package dev.torc.engine.store;

import static dev.torc.engine.Scratch.BOOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.engine.Scratch;
import dev.torc.protocol.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordFilterTest {
  private static final int SLOT_BYTES = 512;
  private static final Key KEY = key(0);

  private final RecordFilter filter = new RecordFilter(SLOT_BYTES);

  @TempDir
  private Path directory;

  @Test
  void aSlotExcludesNothingBeforeAllItsRecordsAreKnown() {
    filter.beginReading(KEY.slot());
    filter.onRead(key(1));

    assertThat(filter.mayHave(KEY) && filter.mayHaveElements(KEY)).isTrue();
  }

  @Test
  void atItsCapacityItKeepsAllRecordsAndExcludesNineOfTenOthers() {
    filter.onEmpty(KEY.slot());
    var keys = keys(0, SLOT_BYTES);
    keys.forEach(filter::add);

    assertThat(keys).allMatch(filter::mayHave);
    assertThat(keys(SLOT_BYTES, SLOT_BYTES + 1_000).stream().filter(filter::mayHave)).hasSizeLessThan(100);
  }

  @Test
  void anElementCountsForItsCollectionAlsoWithoutTheRecordOfTheKey() {
    filter.onEmpty(KEY.slot());
    var element = KEY.element(Bytes.of("\1field"));
    assertThat(filter.mayHaveElements(KEY)).isFalse();

    filter.add(element);

    assertThat(filter.mayHave(element) && filter.mayHaveElements(KEY)).isTrue();
    assertThat(filter.mayHave(KEY) || filter.mayHaveElements(key(1))).isFalse();
  }

  @Test
  void aReadingDropsDeletedRecordsAndKeepsThoseThatAreWrittenMeanwhile() {
    filter.onEmpty(KEY.slot());
    keys(0, 2).forEach(filter::add);

    filter.beginReading(KEY.slot());
    filter.onRead(key(1));
    filter.add(key(2));
    assertThat(keys(0, 3)).allMatch(filter::mayHave);
    filter.onWhollyRead(KEY.slot());

    assertThat(keys(0, 3)).map(filter::mayHave).containsExactly(false, true, true);
  }

  @Test
  void aStoreFindsItsRecordsBeforeDuringAndAfterTheReadingOfTheirSlot() {
    var stopped = Scratch.database(directory, BOOT);
    var first = Scratch.store(stopped, 1);
    assertThat(asksDisk(first, 0)).isFalse();
    IntStream.range(0, 4).forEach(i -> Scratch.write(first, name(i), "v"));
    stopped.close(new long[] {0});

    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 2);
      assertThat(asksDisk(store, 100)).isTrue();
      store.beginCheck();
      int written = 4;
      while (store.readOn(1)) {
        Scratch.one(store, Scratch.put(name(written), "v"));
        written = Math.min(written + 1, 8);
      }

      assertThat(asksDisk(store, 101)).isFalse();
      assertThat(IntStream.range(0, written)).allMatch(i -> "v".equals(Scratch.read(store, name(i))));
    }
  }

  /** Whether a read of an absent key asks RocksDB. */
  private static boolean asksDisk(RocksReplicaStore store, int number) {
    store.readOn(1);
    return !store.isCached(key(number));
  }

  private static List<Key> keys(int from, int to) {
    return IntStream.range(from, to).mapToObj(RecordFilterTest::key).toList();
  }

  private static Key key(int number) {
    return Key.of(Bytes.of(name(number)));
  }

  private static String name(int number) {
    return "{one slot}" + number;
  }
}
