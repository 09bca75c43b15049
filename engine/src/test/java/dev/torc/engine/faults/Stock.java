package dev.torc.engine.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.batch.Batch;
import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.ReapAnswer;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.engine.Batches;
import dev.torc.engine.Scratch;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StoredScore;
import dev.torc.protocol.collection.ValueType;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The data of the test, and what was acknowledged of each key. It has strings, large values, all kinds of collections,
 * tombstones, reaped keys and open votes. Each of three openings overwrites and deletes keys of the earlier ones. So
 * the loss of any one file would show an old value.
 */
final class Stock {
  static final String ABSENT = "nothing";
  static final String METADATA = "members";
  static final byte[] MEMBERS = "what the node knows of its cluster".getBytes(StandardCharsets.UTF_8);

  private static final int TAGS = 8;
  static final Set<Integer> SLOTS = IntStream.range(0, TAGS).mapToObj(tag -> key("", tag).slot())
      .collect(Collectors.toUnmodifiableSet());

  private static final int STRINGS = 160;
  private static final int BLOB_BYTES = 17_000;

  /** The keys that were acknowledged. */
  private final Map<Key, String> values = new TreeMap<>();
  private final Map<Key, ValueType> collections = new TreeMap<>();
  private final Map<Key, StoredRecord> records = new TreeMap<>();
  private final SplittableRandom random = new SplittableRandom(1);
  private long events;

  Stock copy() {
    var copy = new Stock();
    copy.values.putAll(values);
    copy.collections.putAll(collections);
    copy.records.putAll(records);
    copy.events = events;
    return copy;
  }

  Map<Key, String> values() {
    return values;
  }

  boolean isCollection(Key key) {
    return collections.containsKey(key);
  }

  /** Writes the data of one of the three openings. */
  void write(Replicas to, int opening) {
    for (int i = 0; i < STRINGS; i++) {
      var key = key("string", i);
      if (opening == 0 || i % 8 == opening) {
        set(to, key, i % 80 < 3 ? BLOB_BYTES : 100);
      } else if (i % 8 == 2 + opening) {
        delete(to, key, i % 16 < 8);
      }
    }
    IntStream.range(0, TAGS).forEach(i -> set(to, key("new" + opening + "-", i), 100));
    var types = List.of(ValueType.HASH, ValueType.SET, ValueType.SORTED_SET, ValueType.LIST, ValueType.STREAM,
        ValueType.SEGMENTS);
    for (var type : types) {
      add(to, key("few", type.ordinal()), type, 2 * opening + 2);
      add(to, key("many", type.ordinal()), type, 4 * opening + 36);
    }
    var hint = new HintStep.Keep(new NodeId(9), key("hint", opening), Scratch.foreign("v", opening + 1));
    to.perform(0, List.of(hint));
    if (opening == 0) {
      IntStream.range(0, to.count()).forEach(node -> to.engine(node).save(METADATA, MEMBERS));
    }
    end(to, vote(to, key("merged", opening), 100));
    vote(to, key("voted", opening), 100);
  }

  /** Of three replicas, the last one misses some new keys. */
  void set(Replicas to, Key key, int bytes) {
    var value = text(bytes);
    var expiry = events % 5 == 0 ? Scratch.NOW.wallMillis() + TimeUnit.DAYS.toMillis(1) : Content.NEVER;
    boolean isMissed = to.count() > 1 && key.bytes().text().contains("new");
    merge(to, key, Content.of(Bytes.of(value), expiry), isMissed ? 2 : to.count());
    values.put(key, value);
  }

  /** All replicas vote yes for a new key. That acknowledges it, and only the votes have its value. */
  long vote(Replicas to, Key key, int bytes) {
    var value = text(bytes);
    long id = ++events;
    long wall = to.now().wallMillis();
    var header = new BatchHeader(id, to.ring().epoch(), wall, wall + 1_000, wall + 1_000, 150,
        List.of(new Place(key.slot(), 0, to.ring().preferenceList(key.slot()))),
        to.ring().members().stream().map(RingMember::id).toList());
    var write = StoredRecord.EMPTY.update(VersionVector.EMPTY, dot(Dot.BATCHES), Content.of(Bytes.of(value)));
    var part = new KeyPart(key, Summary.NONE.fingerprint(key, StoredRecord.EMPTY), 0, write);
    var prepare = new BatchStep.Prepare(new Batch(header, List.of(part), List.of()), false);
    for (int node = 0; node < to.count(); node++) {
      assertThat(to.ask(node, prepare)).isInstanceOf(BatchAnswer.Yes.class);
    }
    values.put(key, value);
    return id;
  }

  /** The replicas merge the writes of a batch, without a sync. */
  void end(Replicas to, long batch) {
    for (int node = 0; node < to.count(); node++) {
      to.ask(node, new BatchStep.End(batch, Verdict.COMMITTED, Optional.empty()));
    }
  }

  StoreStep read(Key key) {
    var type = collections.get(key);
    if (type == null) {
      return new StoreStep.Fetch(key, StoreStep.Fetch.NO_LIMIT);
    }
    return new StoreStep.Look(key,
        Selected.Range.isOrdered(type) ? Batches.range(type, false, 0, 1_000) : new Selected.Page(type, 0, 1_000));
  }

  /** The value in an answer, in the form of {@link #values}. Empty if the answer has no record. */
  static Optional<String> value(StoreAnswer answer) {
    long wall = Scratch.NOW.wallMillis();
    return switch (answer) {
      case StoreAnswer.Held held ->
        Optional.of(held.record().latestLive(wall).map(it -> it.content().value().text()).orElse(ABSENT));
      case StoreAnswer.Seen seen ->
        Optional.of(elements(seen.summary().count(),
            Math.max(seen.survey().listed().size(), seen.record().liveElements(wall).size())));
      default -> Optional.empty();
    };
  }

  /** The name is part of no other name. */
  static Key key(String name, int number) {
    return Key.of(number % 10 == 9 ? 1 : 0, Bytes.of("{" + number % TAGS + "}" + name + number + ";"));
  }

  private void delete(Replicas to, Key key, boolean isReaped) {
    merge(to, key, Content.TOMBSTONE, to.count());
    for (int node = 0; isReaped && node < to.count(); node++) {
      assertThat(to.perform(node, List.of(new ReapStep.Reap(key, records.get(key)))))
          .containsExactly(new ReapAnswer.Reaped(true));
    }
    values.put(key, ABSENT);
  }

  private void merge(Replicas to, Key key, Content content, int nodes) {
    var before = records.getOrDefault(key, StoredRecord.EMPTY);
    records.put(key, before.update(before.version(), dot(77), content));
    perform(to, nodes, new StoreStep.Merge(key, records.get(key)));
  }

  /** Adds elements until the collection has so many. */
  private void add(Replicas to, Key key, ValueType type, int count) {
    var dot = dot(Dot.BATCHES);
    var elements = IntStream.range(count - (records.containsKey(key) ? Math.min(count, 4) : count), count)
        .mapToObj(i -> new Element(Batches.id(type, i),
            new StoredRecord(VersionVector.of(dot), List.of(new Sibling(dot, Content.of(StoredScore.of(i)))))))
        .toList();
    var root = records.getOrDefault(key, StoredRecord.EMPTY).replacedBy(Content.of(CollectionState.of(type)),
        VersionVector.EMPTY, dot);
    records.put(key, root);
    perform(to, to.count(), new StoreStep.Commit(key, root.withElements(elements)));
    collections.put(key, type);
    values.put(key, elements(count, count));
  }

  private static String elements(long counted, int listed) {
    return counted + " elements, " + listed + " listed";
  }

  private static void perform(Replicas to, int nodes, StoreStep step) {
    for (int node = 0; node < nodes; node++) {
      assertThat(to.perform(node, List.of(step)).getFirst().content()).isInstanceOf(StoreAnswer.Merged.class);
    }
  }

  private Dot dot(long actor) {
    return new Dot(actor, Hlc.atMillis(Scratch.NOW.wallMillis()) + ++events);
  }

  private String text(int bytes) {
    var noise = new byte[bytes / 2];
    random.nextBytes(noise);
    return HexFormat.of().formatHex(noise);
  }
}
