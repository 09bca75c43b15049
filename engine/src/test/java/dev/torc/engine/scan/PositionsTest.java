package dev.torc.engine.scan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cuts alone, without an index. */
class PositionsTest {
  /** Orders of three letters share long prefixes, and some are prefixes of others. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void eachSegmentHasTheRanksOfASortedList(long seed) {
    var random = new SplittableRandom(seed);
    var positions = new Positions(0);
    var sorted = new ArrayList<Bytes>();
    for (int i = 0; i < 40_000; i++) {
      var order = order(random);
      boolean grows = i % 20_000 < 12_000;
      if (grows && Collections.binarySearch(sorted, order) < 0) {
        sorted.add(before(sorted, order), order);
        positions.add(order, 1);
      } else if (!grows && !sorted.isEmpty()) {
        positions.add(sorted.remove(random.nextInt(seed == 1 ? 1 : sorted.size())), -1);
      }
      if (sorted.size() < 2) {
        continue;
      }
      int rank = random.nextInt(1, sorted.size());
      var segment = positions.atRank(rank);
      if (i % 8 == 0) {
        assertThat(positions.at(sorted.get(rank))).isEqualTo(segment);
        check(positions.at(order), order, sorted);
      }
      if (i % 16 == 0 && segment.before() < rank) {
        positions.cut(sorted.get(rank - 1), sorted.get(rank), rank - segment.before());
      }
      if (i % 9_000 == 0) {
        positions.coarsen();
      }
    }
    assertThat(positions.count()).isEqualTo(sorted.size());
  }

  private static void check(Positions.Segment segment, Bytes order, List<Bytes> sorted) {
    assertThat(segment.from().compareTo(order) <= 0 && (segment.to() == null || order.compareTo(segment.to()) < 0))
        .isTrue();
    assertThat(segment.before()).isEqualTo(before(sorted, segment.from()));
    assertThat(segment.before() + segment.size())
        .isEqualTo(segment.to() == null ? sorted.size() : before(sorted, segment.to()));
  }

  private static int before(List<Bytes> sorted, Bytes order) {
    int found = Collections.binarySearch(sorted, order);
    return found < 0 ? -found - 1 : found;
  }

  private static Bytes order(SplittableRandom random) {
    var order = new byte[random.nextInt(16)];
    for (int i = 0; i < order.length; i++) {
      order[i] = (byte) random.nextInt(-1, 2);
    }
    return Bytes.of(order);
  }

  @Test
  void longMembersWithACommonPrefixTakeLittleMoreMemory() {
    var brief = cutEvenly(new Positions(100_000), number -> Bytes.of("" + (1_000_000 + number)));
    var wide = cutEvenly(new Positions(100_000),
        number -> Bytes.of("x".repeat(500) + (1_000_000 + number) + "y".repeat(500)));
    assertThat(brief.memoryBytes()).isLessThan(150_000);
    assertThat(wide.memoryBytes()).isLessThan(3 * brief.memoryBytes() / 2);
  }

  @Test
  void tooManyLargeCollectionsShareTheMemory() {
    var cache = new PositionCache<Integer>(100_000);
    for (int number = 0; number < 8; number++) {
      cache.account(number, counted(20_000));
      assertThat(cache.bytes()).isLessThanOrEqualTo(100_000);
    }
    assertThat(IntStream.range(0, 8).mapToObj(cache::find)).as("all keep their positions, with fewer cuts")
        .allMatch(count -> count != null && count.positions().atRank(10_000).size() < 1_000);
  }

  @Test
  void theEldestPositionsGoIfFewerCutsDoNotHelp() {
    var cache = new PositionCache<Integer>(20_000);
    var counts = IntStream.range(0, 30).mapToObj(number -> counted(1_000)).toList();
    IntStream.range(0, 30).forEach(number -> cache.account(number, counts.get(number)));
    assertThat(cache.bytes()).isLessThanOrEqualTo(20_000);
    assertThat(counts.getFirst().positions()).isNull();
    assertThat(cache.find(0)).isNull();
    assertThat(cache.find(29)).isSameAs(counts.getLast());
  }

  private static CollectionCount counted(int items) {
    var key = Key.of(Bytes.of("list"));
    var count = new CollectionCount(key, ValueType.LIST, true);
    var record = StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(7, 1), Content.of(Bytes.EMPTY));
    for (long number = 0; number < items; number++) {
      var id = Element.id(ValueType.LIST, BigEndian.of(number));
      count.change(key.element(id), id, StoredRecord.EMPTY, record);
    }
    cutEvenly(count.makePositions(), BigEndian::of);
    return count;
  }

  private static Positions cutEvenly(Positions positions, LongFunction<Bytes> orders) {
    for (long rank = Positions.SIZE; rank < positions.count(); rank += Positions.SIZE) {
      positions.cut(orders.apply(rank - 1), orders.apply(rank), Positions.SIZE);
    }
    return positions;
  }
}
