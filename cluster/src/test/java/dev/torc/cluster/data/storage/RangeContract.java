package dev.torc.cluster.data.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer.HeldRange;
import dev.torc.cluster.data.storage.StoreAnswer.Stored;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.ElementWrite;
import dev.torc.cluster.data.version.SiblingLimits;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StoredScore;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The laws of {@link ReplicaStore} for reads of elements in the order of their collection, and of their number. */
public abstract class RangeContract extends ElementContract {
  private static final Key BOARD = key("board");
  private static final int MEMBERS = 30;

  @Test
  void elementsComeInTheOrderOfTheirScores() {
    var store = store();
    one(store, add(ValueType.SORTED_SET, "c", 1, "a", 2, "b", 1, "d", -5));
    assertThat(names(survey(store, range(ValueType.SORTED_SET, false, 0, 10)))).containsExactly("d", "b", "c", "a");
    assertThat(names(survey(store, range(ValueType.SORTED_SET, true, 1, 2)))).containsExactly("c", "b");
    one(store, add(ValueType.SORTED_SET, "d", 7));
    assertThat(names(survey(store, range(ValueType.SORTED_SET, false, 0, 10)))).containsExactly("b", "c", "a", "d");
    var whole = survey(store, Selected.Range.count(ValueType.SORTED_SET));
    assertThat(whole.count()).isEqualTo(4);
    one(store, new StoreStep.Put(BOARD, Content.TOMBSTONE, Causality.BLIND, 0));
    one(store, add(ValueType.SORTED_SET, "e", 3));
    assertThat(names(survey(store, range(ValueType.SORTED_SET, false, 0, 10)))).containsExactly("e");
    assertThat(survey(store, Selected.Range.count(ValueType.SORTED_SET)).count()).isEqualTo(1);
  }

  @Test
  void aPageSaysWhereTheNextOneBegins() {
    var store = store();
    one(store, add(ValueType.LIST, "a", 0, "b", 0, "c", 0, "d", 0, "e", 0));
    for (boolean isReversed : new boolean[] {false, true}) {
      var found = new ArrayList<String>();
      var range = range(ValueType.LIST, isReversed, 0, 2);
      for (var next = Optional.of(Bytes.EMPTY); next.isPresent();) {
        var page = survey(store, range);
        found.addAll(names(page));
        next = page.next();
        range = new Selected.Range(ValueType.LIST, isReversed ? Optional.empty() : next,
            isReversed ? next : Optional.empty(), isReversed, 0, 2, List.of());
      }
      assertThat(found).containsExactlyElementsOf(
          isReversed ? List.of("e", "d", "c", "b", "a") : List.of("a", "b", "c", "d", "e"));
    }
  }

  /** Each change reaches both stores in the same order, and some of them late. */
  @Test
  void rangesAreAlwaysThoseOfTheElements() {
    var store = store();
    for (int seed = 0; seed < 20; seed++) {
      var random = new SplittableRandom(seed);
      var writers = List.of(replica(1), replica(2));
      var reference = replica(3);
      var board = key("board" + seed);
      var type = random.nextBoolean() ? ValueType.SORTED_SET : ValueType.LIST;
      var late = new ArrayList<StoreStep>();
      for (int i = 0; i < 60; i++) {
        var merge = new StoreStep.Merge(board, write(writers.get(random.nextInt(2)), type, random));
        late.add(merge);
        if (random.nextInt(4) > 0) {
          var step = late.remove(random.nextInt(late.size()));
          one(store, step);
          one(reference, step);
          List.of(store, reference).forEach(each -> each.sweepExpired(1_000, NOW.plus(2_000)));
        }
        var range = range(type, random);
        var expected = survey(reference, board, range);
        var found = survey(store, board, range);
        assertThat(new Survey(true, found.sum(), found.count(), found.listed(), expected.next(), found.changed()))
            .as("seed %s, step %s: %s", seed, i, range).isEqualTo(expected);
        assertThat(found.next().isPresent() || expected.next().isEmpty()).isTrue();
      }
    }
  }

  private static StoredRecord write(ReplicaStore writer, ValueType type,
      SplittableRandom random) {
    var step = random.nextInt(12) == 0
        ? new StoreStep.Put(BOARD, Content.TOMBSTONE, Causality.BLIND, 0)
        : random.nextInt(3) == 0
            ? put(type, Content.TOMBSTONE, "m" + random.nextInt(MEMBERS))
            : add(type, "m" + random.nextInt(MEMBERS), random.nextInt(9), "n" + random.nextInt(MEMBERS),
                random.nextInt(9));
    return ((Stored) one(writer, step)).record();
  }

  private static Selected.Range range(ValueType type, SplittableRandom random) {
    var apart = random.nextInt(3) > 0
        ? List.<Bytes>of()
        : random.ints(4, 0, MEMBERS).mapToObj(i -> Element.id(type, Bytes.of("m" + i))).sorted().distinct().toList();
    if (random.nextInt(3) == 0) {
      return new Selected.Range(type, Optional.empty(), Optional.empty(), false, 0, 0, apart);
    }
    return new Selected.Range(type, place(type, random), place(type, random), random.nextBoolean(), random.nextInt(5),
        random.nextInt(8), apart);
  }

  private static Optional<Bytes> place(ValueType type, SplittableRandom random) {
    return random.nextBoolean()
        ? Optional.empty()
        : Optional.of(Element.order(type, Bytes.of("m" + random.nextInt(MEMBERS)), StoredScore.of(random.nextInt(9))));
  }

  private static MemoryReplicaStore replica(int seed) {
    return new MemoryReplicaStore(new HybridClock(0, SKEW_MILLIS), new SplittableRandom(seed));
  }

  private static Selected.Range range(ValueType type, boolean isReversed, long skipped, int limit) {
    return new Selected.Range(type, Optional.empty(), Optional.empty(), isReversed, skipped, limit, List.of());
  }

  /** A store may need several calls to count a collection. */
  private static Survey survey(ReplicaStore store, Key collection, Selected.Range range) {
    var survey = ((HeldRange) one(store, new StoreStep.FetchRange(collection, range))).others();
    return survey.isCounted() ? survey : survey(store, collection, range);
  }

  private static Survey survey(ReplicaStore store, Selected.Range range) {
    return survey(store, BOARD, range);
  }

  private static List<String> names(Survey survey) {
    return survey.listed().stream().map(element -> element.name().text()).toList();
  }

  /** @param members names and scores */
  private static StoreStep add(ValueType type, Object... members) {
    var writes = new TreeMap<Bytes, ElementWrite>();
    for (int i = 0; i < members.length; i += 2) {
      var id = Element.id(type, Bytes.of((String) members[i]));
      writes.put(id, new ElementWrite(id, Content.of(StoredScore.of((int) members[i + 1]))));
    }
    return put(type, List.copyOf(writes.values()));
  }

  private static StoreStep put(ValueType type, Content content, String name) {
    return put(type, List.of(new ElementWrite(Element.id(type, Bytes.of(name)), content)));
  }

  private static StoreStep put(ValueType type, List<ElementWrite> writes) {
    return new StoreStep.Put(BOARD, Content.of(CollectionState.of(type)), Causality.BLIND, 0, SiblingLimits.NONE,
        writes);
  }
}
