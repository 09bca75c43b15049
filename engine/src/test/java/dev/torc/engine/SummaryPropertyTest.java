package dev.torc.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.commit.execution.CopyCache;
import dev.torc.cluster.commit.execution.Fetched;
import dev.torc.cluster.commit.execution.Round;
import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.batch.Work;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.ReapAnswer;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.CursorRange;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.ElementWrite;
import dev.torc.cluster.data.version.SiblingLimits;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.cluster.sim.workload.RandomCommands;
import dev.torc.engine.config.EngineHost;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StoredScore;
import dev.torc.protocol.collection.ValueType;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The engine changes the count and the checksum of a collection with each write. After any history they must equal
 * those that are computed from its stored elements. The seed fixes the steps; the engine's own threads sweep beside
 * them. {@code -Dsummary.seeds=N} runs N seeds.
 */
class SummaryPropertyTest {
  private static final int STEPS = 400;
  private static final int NAMES = 8;
  /** As {@link RandomCommands} names the types. */
  private static final List<String> KINDS = List.of("h", "ez", "l", "x");
  private static final Map<Character, ValueType> MERGING = Map.of('h', ValueType.HASH, 'e', ValueType.SET, 'z',
      ValueType.SORTED_SET);

  @TempDir
  private Path directory;
  private volatile Moment now = Scratch.NOW;
  private SplittableRandom random;
  private RocksEngine engine;
  private final MemoryReplicaStore peer = new MemoryReplicaStore(new HybridClock(0, 5_000), new SplittableRandom(1));
  private final List<StoreStep.Merge> underWay = new ArrayList<>();
  private long batches;
  private int reaped;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Integer.getInteger("summary.seeds", KINDS.size()));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void countsAndChecksumsMatchTheElements(long seed) {
    random = new SplittableRandom(seed);
    var commands = new RandomCommands(random, KINDS.get((int) (seed % KINDS.size())), NAMES);
    var keys = commands.keys().stream().map(Batches::key).toList();
    long counted = 0;
    open();
    for (int step = 0; step < STEPS; step++) {
      now = now.plus(random.nextInt(1, 200));
      var key = keys.get(random.nextInt(keys.size()));
      switch (random.nextInt(10)) {
        case 0 -> writeAtPeer(key);
        case 1, 2 -> deliver();
        case 3 -> reap(key);
        default -> runBatch(Stream.generate(commands::next).limit(random.nextInt(1, 8)).toArray(String[]::new));
      }
      if (step % 150 == 149) {
        restart();
      }
      for (var each : keys) {
        counted += check(each, "step " + step + " of seed " + seed);
      }
    }
    assertThat(counted).as("elements that were compared").isGreaterThan(STEPS / 2);
    assertThat(reaped).as("reaped records").isPositive();
  }

  private void open() {
    engine = RocksEngine.open(Scratch.config(directory).withShards(2),
        new EngineHost(() -> now, random.split(), Scratch.boot(Scratch.BOOT), broken -> {
          throw new AssertionError(broken);
        }));
    engine.onRing(Scratch.ALONE, Scratch.SELF);
    engine.onFormat(Format.CURRENT);
  }

  @AfterEach
  void close() {
    engine.close();
  }

  private void restart() {
    close();
    open();
  }

  /** Some batches are aborted, and some have a restart between their vote and their outcome. */
  private void runBatch(String... lines) {
    var request = SimPrograms.request(lines);
    var job = new Round.Job<>(0, new Work.Program(request.program()), request.keys(), request.keys().getFirst(), true,
        Long.MAX_VALUE, new Fetched(), false, 0);
    var round = new Round<>(List.of(job), new Round.Setting(now.wallMillis(), 0, 6_000, key -> true), new CopyCache());
    round.run(SimPrograms::run, this::look, cold -> false, () -> false);
    var parts = round.groups().getFirst().keys().stream()
        .map(it -> new KeyPart(it.key(), it.fingerprint(), 0, it.writes())).toList();
    long id = ++batches;
    assertThat(LedgerSteps.ask(engine.ledger(), LedgerSteps.prepare(id, now, parts))).isEqualTo(LedgerSteps.YES);
    if (id == 100) {
      restart();
    }
    boolean commits = random.nextInt(10) > 0;
    LedgerSteps.ask(engine.ledger(), LedgerSteps.end(id, commits ? Verdict.COMMITTED : Verdict.ABORTED));
    if (commits) {
      parts.stream().filter(KeyPart::isWritten)
          .forEach(part -> peer.perform(List.of(new StoreStep.Merge(part.key(), part.writes())), now));
    }
  }

  /** A merged write or a deletion. The root and each element travel alone, as in a repair. */
  private void writeAtPeer(Key key) {
    var type = MERGING.get((char) key.bytes().at(0));
    var put = type == null || random.nextInt(5) == 0
        ? new StoreStep.Put(key, Content.TOMBSTONE, Causality.BLIND, 0)
        : new StoreStep.Put(key, Content.of(CollectionState.of(type)), Causality.BLIND, 0, SiblingLimits.NONE,
            random.ints(4, 0, NAMES).sorted().distinct().mapToObj(name -> write(type, name)).toList());
    if (peer.perform(List.of(put), now).getFirst() instanceof StoreAnswer.Stored stored) {
      underWay.add(new StoreStep.Merge(key, stored.record().withElements(List.of())));
      stored.record().elements().forEach(it -> underWay.add(new StoreStep.Merge(key.element(it.id()), it.record())));
    }
  }

  private ElementWrite write(ValueType type, int name) {
    return new ElementWrite(Element.id(type, Bytes.of("f" + name)),
        random.nextInt(3) == 0 ? Content.TOMBSTONE : Content.of(StoredScore.of(name)));
  }

  /** In any order, and some records twice. */
  private void deliver() {
    for (int left = 5; left > 0 && !underWay.isEmpty(); left--) {
      int index = random.nextInt(underWay.size());
      var merge = random.nextInt(5) == 0 ? underWay.get(index) : underWay.remove(index);
      assertThat(perform(merge.key(), merge)).isInstanceOf(StoreAnswer.Merged.class);
    }
  }

  /** The store drops only those records that are deletions. */
  private void reap(Key key) {
    for (var each : Stream.concat(elements(key).stream(), Stream.of(key)).toList()) {
      reaped += perform(key, new ReapStep.Reap(each, record(each))).equals(new ReapAnswer.Reaped(true)) ? 1 : 0;
    }
  }

  /** Returns the number of live elements. */
  private long check(Key key, String when) {
    var seen = look(new StoreStep.Look(key, Selected.NONE));
    var deleted = seen.record().deleted(0);
    long count = 0;
    long checksum = 0;
    for (var element : elements(key)) {
      var id = element.elementId();
      var record = record(element);
      if (id.at(0) == Summary.typeOf(seen.record()).ordinal() && new Element(id, record).live(deleted, 0).isPresent()) {
        count++;
        checksum ^= Summary.term(id, record, deleted);
        assertThat(seen.summary().nextExpiryMillis()).as(when).isLessThanOrEqualTo(Summary.expiry(record, deleted));
      }
    }
    assertThat(seen.summary().count()).as("count of %s after %s", key.bytes(), when).isEqualTo(count);
    assertThat(seen.summary().checksum()).as("checksum of %s after %s", key.bytes(), when).isEqualTo(checksum);
    if (count > 0) {
      assertThat(sumOfRanges(key, Summary.typeOf(seen.record()))).as("ranges of %s after %s", key.bytes(), when)
          .isEqualTo(checksum);
    }
    return count;
  }

  private long sumOfRanges(Key key, ValueType type) {
    return IntStream.range(0, 3)
        .mapToObj(third -> new StoreStep.SumElements(key, type, CursorRange.ALL.part(third, 3), 7))
        .flatMap(step -> ((StoreAnswer.ElementSums) perform(key, step)).parts().stream())
        .mapToLong(StoreAnswer.ElementSums.Part::checksum).reduce(0, (one, other) -> one ^ other);
  }

  /** All that were ever written. So the check depends on no listing or index of the engine. */
  private List<Key> elements(Key key) {
    return peer.records().keySet().stream().filter(it -> it.isElement() && it.collection().equals(key)).toList();
  }

  private StoredRecord record(Key key) {
    return ((StoreAnswer.Held) perform(key, new StoreStep.Fetch(key, StoreStep.Fetch.NO_LIMIT))).record();
  }

  private StoreAnswer.Seen look(StoreStep.Look look) {
    return (StoreAnswer.Seen) perform(look.key(), look);
  }

  private StoreAnswer perform(Key key, StoreStep step) {
    return engine.shardOf(key.slot()).performNow(List.of(step)).getFirst().content();
  }
}
