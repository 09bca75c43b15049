package dev.torc.engine.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.ReplicaStore;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.ElementWrite;
import dev.torc.cluster.data.version.Publication;
import dev.torc.cluster.data.version.SiblingLimits;
import dev.torc.cluster.environment.TestSize;
import dev.torc.cluster.network.message.Format;
import dev.torc.engine.Scratch;
import dev.torc.engine.database.Database;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StoredScore;
import dev.torc.protocol.collection.ValueType;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random writes of collections from two writers, which arrive late, twice and in parts, with restarts between them. The
 * store on disk must show the summaries and elements that the store in memory derives from all records.
 */
class CollectionModelTest {
  private static final int ROUNDS = 200;
  private static final List<ValueType> TYPES = List.of(ValueType.HASH, ValueType.SET, ValueType.SORTED_SET,
      ValueType.LIST);

  @TempDir
  private Path directory;
  private SplittableRandom random;
  private final MemoryReplicaStore memory = replica(1);
  private final List<MemoryReplicaStore> writers = List.of(replica(2), replica(3));
  private final List<StoreStep> late = new ArrayList<>();
  private Database database;
  private RocksReplicaStore disk;
  private Moment now = Scratch.NOW;

  /** The cluster reaches format 3 at the start, or in the middle. */
  @ParameterizedTest
  @MethodSource("seeds")
  void summariesAndListingsAreThoseOfTheRecords(long seed) {
    random = new SplittableRandom(seed);
    open();
    try {
      for (int round = 0; round < ROUNDS; round++) {
        if (round == (seed % 2 == 0 ? 0 : ROUNDS / 3)) {
          database.onFormat(Format.CURRENT);
        }
        int number = random.nextInt(TYPES.size());
        var key = Key.of(number % 2, Bytes.of("k" + number));
        write(key, TYPES.get(random.nextInt(25) == 0 ? random.nextInt(TYPES.size()) : number));
        deliver();
        upkeep();
        compare(key, "round " + round + " of seed " + seed);
      }
    } finally {
      database.close();
    }
  }

  private void open() {
    database = Database.open(Scratch.config(directory), Scratch.host(Scratch.BOOT, 1));
    disk = Scratch.store(database, 1);
  }

  private void upkeep() {
    now = now.plus(random.nextInt(500));
    switch (random.nextInt(40)) {
      case 0 -> {
        disk.readOn(0);
        database.close();
        open();
      }
      case 1, 2, 3 -> disk.readOn(random.nextInt(1, 300));
      case 4, 5, 6, 7, 8, 9 -> disk.sweepExpired(random.nextInt(1, 30), now);
      case 10 -> release();
      default -> {
      }
    }
  }

  /** Drops some records as a node does that has given the slot away. */
  private void release() {
    for (var key : List.copyOf(memory.records().keySet())) {
      if (key.isElement() && random.nextInt(4) == 0) {
        for (var store : List.of(memory, disk)) {
          var held = (StoreAnswer.Held) one(store, new StoreStep.Fetch(key, StoreStep.Fetch.NO_LIMIT)).content();
          one(store, new ReapStep.Release(key, held.record()));
        }
      }
    }
  }

  private void write(Key key, ValueType type) {
    var writer = writers.get(random.nextInt(4) / 3);
    int kind = random.nextInt(20);
    if (kind == 0) {
      var publication = Publication.begin(random.nextLong(2, Long.MAX_VALUE), Hlc.atMillis(now.wallMillis()));
      put(writer, key, Content.of(publication.preparing(type)), elements(type, false));
      put(writer, key, Content.of(publication.shown(type).replacing()), List.of());
    } else if (kind < 3) {
      put(writer, key, kind == 1 ? Content.TOMBSTONE : Content.of(Bytes.of("text")), List.of());
      put(writer, key, Content.TOMBSTONE, List.of());
    } else {
      put(writer, key, Content.of(CollectionState.of(type)), elements(type, kind < 9));
    }
  }

  private List<ElementWrite> elements(ValueType type, boolean removes) {
    int most = random.nextInt(8) == 0 ? 500 : 12;
    return random.ints(random.nextInt(1, most), 0, most).mapToObj(i -> id(type, i)).sorted().distinct()
        .map(id -> new ElementWrite(id, removes ? Content.TOMBSTONE : value(type))).toList();
  }

  private static Bytes id(ValueType type, int number) {
    return Element.id(type, Bytes.of(number % 97 == 11 ? "z".repeat(600) + number : "m" + number));
  }

  private Content value(ValueType type) {
    return Content.of(StoredScore.of(random.nextInt(9)),
        type == ValueType.HASH && random.nextInt(20) == 0 ? now.wallMillis() + random.nextInt(9_000) : Content.NEVER);
  }

  /** Sometimes the root and each element travel alone, as in a repair. */
  private void put(MemoryReplicaStore writer, Key key, Content content, List<ElementWrite> writes) {
    var put = new StoreStep.Put(key, content, Causality.BLIND, 0, SiblingLimits.NONE, writes);
    if (one(writer, put) instanceof StoreAnswer.Stored stored) {
      var record = stored.record();
      if (random.nextInt(6) == 0) {
        late.add(new StoreStep.Merge(key, record.withElements(List.of())));
        record.elements().forEach(it -> late.add(new StoreStep.Merge(key.element(it.id()), it.record())));
      } else {
        late.add(new StoreStep.Commit(key, record));
      }
      if (random.nextInt(5) > 0) {
        writers.forEach(each -> one(each, new StoreStep.Merge(key, record)));
      }
    }
  }

  private void deliver() {
    var steps = late.stream().filter(step -> random.nextInt(6) > 0).toList();
    late.removeIf(step -> random.nextInt(10) > 0 && steps.stream().anyMatch(it -> it == step));
    assertThat(disk.perform(steps, now)).allMatch(StoreAnswer.Merged.class::isInstance);
    memory.perform(steps, now);
  }

  private void compare(Key key, String when) {
    var expected = look(memory, key, Selected.NONE);
    var found = look(disk, key, Selected.NONE);
    assertThat(found.record()).as(when).isEqualTo(expected.record());
    assertThat(found.summary().count()).as(when).isEqualTo(expected.summary().count());
    assertThat(found.summary().checksum()).as(when).isEqualTo(expected.summary().checksum());
    assertThat(found.summary().nextExpiryMillis()).as(when).isLessThanOrEqualTo(expected.summary().nextExpiryMillis());
    var type = TYPES.get(random.nextInt(TYPES.size()));
    type = Summary.typeOf(found.record()) == ValueType.STRING ? type : Summary.typeOf(found.record());
    int limit = random.nextInt(1, 100);
    assertThat(pages(disk, key, type, limit)).as(when).isEqualTo(pages(memory, key, type, limit));
    if (type != ValueType.SET && (type != ValueType.HASH || database.mayUpgrade())) {
      var range = new Selected.Range(type, bound(type), bound(type), random.nextBoolean(), random.nextInt(3),
          random.nextInt(20), List.of());
      var survey = look(disk, key, range).survey();
      var reference = look(memory, key, range).survey();
      assertThat(survey.count()).as(when + ": " + range).isEqualTo(reference.count());
      assertThat(values(survey.listed(), found)).as(when + ": " + range).isEqualTo(values(reference.listed(), found));
    }
  }

  private Optional<Bytes> bound(ValueType type) {
    var name = Bytes.of("m" + random.nextInt(20));
    return Optional.of(type == ValueType.HASH
        ? Selected.Range.orderOfField(now.wallMillis() + random.nextInt(-9_000, 9_000), name)
        : Element.order(type, name, StoredScore.of(random.nextInt(9)))).filter(any -> random.nextInt(3) == 0);
  }

  private List<String> pages(ReplicaStore store, Key key, ValueType type, int limit) {
    var all = new ArrayList<String>();
    for (int place = 0; place <= Key.LAST_PLACE;) {
      var seen = look(store, key, new Selected.Page(type, place, limit));
      all.addAll(values(seen.record().elements(), seen));
      place = seen.lastPlace() + 1;
    }
    return all.stream().sorted().toList();
  }

  /** The records themselves differ, because the disk drops deleted values. */
  private static List<String> values(List<Element> elements, StoreAnswer.Seen seen) {
    var deleted = seen.record().deleted(0);
    return elements.stream().map(it -> it.name().text() + it.live(deleted, 0).orElseThrow().dot().hlc()).toList();
  }

  /** An answer from the caches must be the same. */
  private StoreAnswer.Seen look(ReplicaStore store, Key key, Selected selected) {
    var look = new StoreStep.Look(key, selected);
    var cached = store == disk && random.nextBoolean()
        ? disk.performCached(List.of(look), now)
        : List.<StoreAnswer>of();
    return (StoreAnswer.Seen) (cached.isEmpty() ? one(store, look) : cached.getFirst()).content();
  }

  private StoreAnswer one(ReplicaStore store, StoreStep step) {
    return store.perform(List.of(step), now).getFirst();
  }

  private static MemoryReplicaStore replica(int seed) {
    return new MemoryReplicaStore(new HybridClock(0, 5_000), new SplittableRandom(seed));
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, TestSize.of(2, 4));
  }
}
