package dev.torc.cli.transfer.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.rdb.DumpPayload.Content;
import dev.torc.protocol.rdb.DumpedElement;
import dev.torc.protocol.rdb.DumpedPart;
import java.util.HashSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SortedRunTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 10})
  void eachKeyIsInOneBatchThatIsSortedAndWithinTheLimits(int timesSmaller) {
    var random = new SplittableRandom(timesSmaller);
    var left = new HashSet<SmallKey>();
    var run = new SortedRun();
    for (int i = 0; i < 5_000; i++) {
      var content = random.nextBoolean()
          ? new Content.Value(Bytes.of(new byte[i % 1_000 < 2 ? 600_000 : 10]))
          : hash(random.nextInt(1, 20));
      var key = SmallKey.of(part(random.nextInt(2) * (Key.DATABASES - 1), "key:" + i, content));
      left.add(key);
      run.add(key);
    }

    run.sort();

    while (run.hasNext()) {
      var batch = run.nextBatch(timesSmaller);
      var first = batch.getFirst();
      batch.forEach(key -> assertThat(left.remove(key)).isTrue());
      assertThat(batch).hasSizeLessThanOrEqualTo(SortedRun.BATCH_KEYS / timesSmaller)
          .allMatch(key -> key.database() == first.database() && key.isString() == first.isString());
      assertThat(batch.stream().map(key -> Key.of(key.name())).toList()).isSorted();
      assertThat(batch.stream().mapToInt(SmallKey::records).sum())
          .isLessThanOrEqualTo(SortedRun.BATCH_RECORDS / timesSmaller);
      assertThat(batch.stream().mapToLong(SmallKey::bytes).sum())
          .isLessThanOrEqualTo(Math.max(first.bytes(), SortedRun.BATCH_BYTES / timesSmaller));
    }
    assertThat(left).isEmpty();
  }

  @Test
  void aKeyOfARunKeepsAllThatAComparisonNeeds() {
    for (var content : List.of(hash(3), new Content.Value(Bytes.of("text")))) {
      var part = part(3, "key", content);
      assertThat(SmallKey.of(part).part()).contains(part);
    }
  }

  private static DumpedPart part(int database, String name, Content content) {
    return new DumpedPart(new DumpedPart.Head(database, Bytes.of(name), 99), content, true, true);
  }

  private static Content hash(int fields) {
    return new Content.Elements(ValueType.HASH, IntStream.range(0, fields)
        .mapToObj(i -> new DumpedElement(Bytes.of("field" + i), Bytes.of("" + i), 7L * i)).toList());
  }
}
