package dev.torc.engine.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.environment.TestSize;
import dev.torc.cluster.network.message.Format;
import dev.torc.engine.Batches;
import dev.torc.engine.Scratch;
import dev.torc.engine.database.Database;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StoredScore;
import dev.torc.protocol.collection.ValueType;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Counts, offsets and searches of the store on disk are those of a sorted map. Between them are writes, concurrent
 * values, deletions of the key, restarts, an upgrade, and other keys that evict the count.
 */
class RanksTest {
  private static final Key KEY = Batches.key("ranked");
  private static final int NAMES = 5_000;

  @TempDir
  private Path directory;
  private Database database;
  private RocksReplicaStore store;
  private Batches batches;
  private SplittableRandom random;
  private ValueType type;
  private int format = Format.FOURTH;
  private long hlc = Hlc.atMillis(Scratch.NOW.wallMillis());
  /** As the store has them, by their ids. */
  private final TreeMap<Bytes, StoredRecord> records = new TreeMap<>();
  private final TreeMap<Bytes, Element> sorted = new TreeMap<>();
  private VersionVector deleted = VersionVector.EMPTY;

  @ParameterizedTest
  @CsvSource({"SORTED_SET, 1", "LIST, 3", "SET, 4", "HASH, 5"})
  void rangesAreThoseOfASortedMap(ValueType kind, long seed) {
    type = kind;
    random = new SplittableRandom(seed);
    open();
    try {
      for (int round = 0; round < 60; round++) {
        format = round < 3 ? Format.FOURTH : Format.CURRENT;
        database.onFormat(format);
        write(round % 30 < 22);
        upkeep(round);
        for (int i = 0; i < TestSize.of(4, 20); i++) {
          compare(range(), "round " + round);
        }
      }
    } finally {
      database.close();
    }
  }

  private void open() {
    database = Database.open(Scratch.config(directory), Scratch.host(Scratch.BOOT, 1));
    database.onFormat(format);
    store = Scratch.store(database, 1);
    batches = new Batches(store);
  }

  private void upkeep(int round) {
    if (round == 17 || round == 50) {
      database.close();
      open();
    } else if (round == 12) {
      IntStream.range(0, 2_500).forEach(i -> batches.look(Batches.key("other" + i), Selected.Range.count(type)));
    } else if (round == 35) {
      batches.delete(KEY);
      deleted = batches.look(KEY, Selected.NONE).record().deleted(0);
      var left = List.copyOf(sorted.values());
      sorted.clear();
      left.forEach(element -> order(element).ifPresent(order -> sorted.put(order, element)));
    } else if (round == 45) {
      batches.sweep();
    }
  }

  /** A few values of another actor are concurrent with those of the batches. */
  private void write(boolean grows) {
    var root = batches.look(KEY, Selected.NONE).record();
    hlc = Math.max(hlc, root.version().greatestHlc()) + 1;
    var dot = new Dot(Dot.BATCHES, hlc);
    int first = random.nextInt(NAMES);
    boolean areNeighbours = random.nextBoolean();
    var ids = IntStream.range(0, random.nextInt(1, 600))
        .mapToObj(i -> id(areNeighbours ? first + i : random.nextInt(NAMES))).sorted().distinct().toList();
    var elements = ids.stream().map(id -> new Element(id, next(id, dot, grows))).toList();
    var written = root.replacedBy(Content.of(CollectionState.of(type).deleting(deleted)), VersionVector.EMPTY, dot);
    assertThat(Scratch.one(store, new StoreStep.Commit(KEY, written.withElements(elements))))
        .isInstanceOf(StoreAnswer.Merged.class);
    for (var now : batches.look(KEY, new Selected.Ids(ids)).record().elements()) {
      order(new Element(now.id(), records.getOrDefault(now.id(), StoredRecord.EMPTY))).ifPresent(sorted::remove);
      records.put(now.id(), now.record());
      order(now).ifPresent(order -> sorted.put(order, now));
    }
  }

  private StoredRecord next(Bytes id, Dot dot, boolean grows) {
    if (deleted.size() == 0 && random.nextInt(300) == 0) {
      return StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(77, dot.hlc()), Content.of(value()));
    }
    var content = random.nextInt(10) < (grows ? 1 : 9) ? Content.TOMBSTONE : Content.of(value());
    return records.getOrDefault(id, StoredRecord.EMPTY).replacedBy(content, VersionVector.EMPTY, dot);
  }

  private Bytes id(int number) {
    return Element.id(type, Bytes.of("p".repeat(number / 1_000 * 70) + number + "s".repeat(number % 3 * 80)));
  }

  private Bytes value() {
    int number = random.nextInt(type == ValueType.LIST ? 200 : 4);
    return type == ValueType.SORTED_SET ? StoredScore.of(number) : Bytes.of("v".repeat(number % 2 * 100) + number);
  }

  private Optional<Bytes> order(Element element) {
    return element.live(deleted, 0).flatMap(
        it -> Selected.Range.between(type, Optional.empty(), Optional.empty()).order(element.name(), it.content()));
  }

  private Selected.Range range() {
    var apart = random.ints(random.nextInt(3) * 20, 0, NAMES).mapToObj(this::id).sorted().distinct().toList();
    var all = new Selected.Range(type, bound(), bound(), random.nextBoolean(), random.nextInt(sorted.size() + 1),
        random.nextInt(4), apart, !Selected.Range.isOrdered(type), OptionalLong.empty());
    return type == ValueType.LIST && random.nextBoolean() ? all.matching(value(), random.nextInt(1, 20)) : all;
  }

  private Optional<Bytes> bound() {
    var record = StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(78, hlc), Content.of(value()));
    return order(new Element(id(random.nextInt(NAMES)), record)).filter(any -> random.nextInt(3) == 0);
  }

  private void compare(Selected.Range range, String when) {
    var inside = (range.isReversed() ? sorted.descendingMap() : sorted).entrySet().stream()
        .filter(it -> range.includes(it.getKey()) && Collections.binarySearch(range.apart(), it.getValue().id()) < 0)
        .map(it -> it.getValue()).filter(it -> range.matches(it, deleted)).toList();
    var survey = survey(range);
    var listed = new ArrayList<>(survey.listed());
    long passed = survey.count();
    for (var rest = range; survey.next().isPresent() && listed.size() < range.limit();) {
      rest = rest.behind(survey).atMost(range.limit() - listed.size());
      survey = survey(rest);
      listed.addAll(survey.listed());
      passed += survey.count();
    }
    assertThat(listed).as(() -> when + ": " + range)
        .isEqualTo(inside.stream().skip(range.skipped()).limit(range.limit()).toList());
    if (range.valueHash().isEmpty()) {
      assertThat(passed).as(() -> when + ": " + range)
          .isEqualTo(range.limit() == 0 ? inside.size() : Math.min(inside.size(), range.skipped()));
    }
  }

  /** The ordered path and the merged one ask by different steps. */
  private Survey survey(Selected.Range range) {
    if (random.nextBoolean()) {
      return batches.look(KEY, range).survey();
    }
    var survey = ((StoreAnswer.HeldRange) Scratch.one(store, new StoreStep.FetchRange(KEY, range)).content()).others();
    return survey.isCounted() ? survey : survey(range);
  }
}
