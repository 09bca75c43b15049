package dev.torc.cluster.data.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.StoreAnswer.Counted;
import dev.torc.cluster.data.storage.StoreAnswer.Held;
import dev.torc.cluster.data.storage.StoreAnswer.Page;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/**
 * The laws of {@link ReplicaStore} for keys outside database 0. Keys with the same name are at the same place in all
 * databases, and have nothing else in common.
 */
public abstract class DatabaseContract extends ReapContract {
  private static final List<Integer> DATABASES = List.of(0, 1, 15);

  @Test
  void keysWithOneNameHaveAValueInEachDatabase() {
    var store = store();
    for (int database : DATABASES) {
      one(store, put(key(database, "a"), "of " + database));
    }
    one(store, new StoreStep.Put(key(1, "a"), Content.TOMBSTONE, Causality.BLIND, 0));
    assertThat(value(one(store, fetch(key(0, "a"))))).isEqualTo("of 0");
    assertThat(((Held) one(store, fetch(key(1, "a")))).record().isLive(NOW.wallMillis())).isFalse();
    assertThat(value(one(store, fetch(key(15, "a"))))).isEqualTo("of 15");
    assertThat(one(store, fetch(key(2, "a")))).isEqualTo(new Held(StoredRecord.EMPTY));
  }

  @Test
  void anOverwriteChangesTheHashOfItsRangeAndNoCount() {
    var store = filled();
    int slot = key(0, "a").slot();
    var ranges = List.of(new SlotRange(0, slot - 1), new SlotRange(slot, slot),
        new SlotRange(slot + 1, ALL.getLast().to()));
    one(store, put(key(0, "a"), "first"));
    var before = ((StoreAnswer.Counts) one(store, new CountWithHashes(0, List.of(0), ranges))).parts();
    one(store, put(key(0, "a"), "second"));
    var after = ((StoreAnswer.Counts) one(store, new CountWithHashes(0, List.of(0), ranges))).parts();
    assertThat(after).startsWith(before.getFirst()).endsWith(before.getLast());
    assertThat(after.get(1).hashes()).isNotEqualTo(before.get(1).hashes());
    assertThat(after.stream().mapToLong(StoreAnswer.Counts.Part::keys).sum()).isEqualTo(51);
  }

  @Test
  void aScanAndACountKeepToTheirDatabase() {
    var store = filled();
    for (int database : DATABASES) {
      assertThat(scanned(store, database)).containsExactlyElementsOf(
          all().stream().filter(key -> key.database() == database).toList());
      assertThat(one(store, new StoreStep.Count(database, ALL))).isEqualTo(new Counted(50));
    }
    assertThat(scanned(store, 2)).isEmpty();
    assertThat(one(store, new StoreStep.Count(2, ALL))).isEqualTo(new Counted(0));
  }

  @Test
  void everyDatabaseIsListedInTheOrderOfTheKeys() {
    var store = filled();
    assertThat(scanned(store, StoreStep.EVERY_DATABASE)).containsExactlyElementsOf(all());
    one(store, put(new Key(Bytes.of("own"), 7, 7, Key.LAST_DATABASE), "of no client"));
    assertThat(scanned(store, StoreStep.EVERY_DATABASE)).hasSameSizeAs(all());
  }

  @Test
  void aSlotIsListedWithItsKeysOfAllDatabases() {
    var store = filled();
    var listed = new ArrayList<Key>();
    for (var from = ScanPoint.START; !from.isEnd();) {
      var page = (SlotAnswer.Records) one(store, new SlotStep.Records(new SlotRange(0, 16_383), from, 100));
      page.records().forEach(kept -> listed.add(kept.key()));
      from = page.next();
    }
    assertThat(listed).containsExactlyElementsOf(all());
    var key = key(1, "k7");
    var page = (SlotAnswer.Records) one(store,
        new SlotStep.Records(new SlotRange(key.slot(), key.slot()), ScanPoint.START, 1 << 20));
    assertThat(page.records().stream().map(SlotAnswer.Kept::key)).contains(key(0, "k7"), key, key(15, "k7"))
        .allMatch(kept -> kept.slot() == key.slot());
  }

  @Test
  void deletionsOfAllDatabasesAreLeftovers() {
    var store = store();
    for (int database : DATABASES) {
      one(store, new StoreStep.Put(key(database, "a"), Content.TOMBSTONE, Causality.BLIND, 0));
    }
    assertThat(leftovers(store)).containsExactlyInAnyOrder(key(0, "a"), key(1, "a"), key(15, "a"));
    var gone = ((Held) one(store, fetch(key(1, "a")))).record();
    assertThat(one(store, new ReapStep.Reap(key(1, "a"), gone))).isEqualTo(new ReapAnswer.Reaped(true));
    assertThat(((Held) one(store, fetch(key(0, "a")))).record().isEmpty()).isFalse();
    assertThat(leftovers(store)).containsExactlyInAnyOrder(key(0, "a"), key(15, "a"));
  }

  private static List<Key> leftovers(ReplicaStore store) {
    return listed(store, from -> new StoreStep.Leftovers(ALL, from, Long.MAX_VALUE, 100));
  }

  @Test
  void aHintBelongsToOneDatabase() {
    var store = store();
    var owner = new NodeId(9);
    one(store, new HintStep.Keep(owner, key(1, "a"), foreign("1", 1)));
    assertThat(one(store, new HintStep.FetchKept(key("a"), List.of(owner), 100, List.of())))
        .isEqualTo(new Held(StoredRecord.EMPTY));
    assertThat(one(store, new HintStep.FetchKept(key(1, "a"), List.of(owner), 100, List.of())))
        .isEqualTo(new Held(foreign("1", 1)));
  }

  private ReplicaStore filled() {
    var store = store();
    for (var key : all()) {
      one(store, put(key, "v"));
    }
    return store;
  }

  private static TreeSet<Key> all() {
    var all = new TreeSet<Key>();
    for (int i = 0; i < 150; i++) {
      all.add(key(DATABASES.get(i % 3), "k" + i / 3));
    }
    return all;
  }

  private static List<Key> scanned(ReplicaStore store, int database) {
    return listed(store, from -> new StoreStep.Scan(database, ALL, from, 7));
  }

  private static List<Key> listed(ReplicaStore store, Function<ScanPoint, StoreStep> next) {
    var keys = new ArrayList<Key>();
    for (var from = ScanPoint.START; !from.isEnd();) {
      var page = (Page) one(store, next.apply(from));
      keys.addAll(page.keys());
      from = page.next();
    }
    return keys;
  }

  private static Key key(int database, String name) {
    return Key.of(database, Bytes.of(name));
  }

  private static StoreStep put(Key key, String value) {
    return new StoreStep.Put(key, content(value), Causality.BLIND, 0);
  }

  private static StoreStep fetch(Key key) {
    return new StoreStep.Fetch(key, StoreStep.Fetch.NO_LIMIT);
  }
}
