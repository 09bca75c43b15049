package dev.torc.engine.store;

import static dev.torc.engine.Scratch.BOOT;
import static dev.torc.engine.Scratch.one;
import static dev.torc.engine.Scratch.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.ReplicaStore;
import dev.torc.cluster.data.storage.StoreAnswer.HeldRange;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.ElementWrite;
import dev.torc.cluster.data.version.SiblingLimits;
import dev.torc.engine.Scratch;
import dev.torc.engine.database.Database;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** The table with the order of sorted sets and lists. */
class OrderDiskTest {
  private static final Key QUEUE = Key.of(Bytes.of("queue"));

  @TempDir
  private Path directory;

  /** An older release refuses a database with a table that it does not know. */
  @Test
  void inFormatTwoOnlyADatabaseWithAListHasTheTable() throws RocksDBException {
    try (var database = Database.open(Scratch.config(directory), Scratch.host(BOOT, 1))) {
      var store = Scratch.store(database, 1);
      one(store, put("a", "string"));
      one(store, write(ValueType.HASH, Content.of(Bytes.of("v")), 0, 1));
    }
    assertThat(tables()).doesNotContain(name(Table.ORDER)).contains(name(Table.LEFTOVERS));
    try (var database = Database.open(Scratch.config(directory), Scratch.host(BOOT, 1))) {
      one(Scratch.store(database, 1), write(ValueType.LIST, Content.of(Bytes.of("v")), 0, 3));
    }
    assertThat(tables()).contains(name(Table.ORDER));
    try (var database = Scratch.database(directory, BOOT)) {
      assertThat(first(Scratch.store(database, 1), 10).listed()).hasSize(3);
    }
  }

  @Test
  void aListThatIsUsedAsAQueueIsReadFromItsFirstItem() {
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 1);
      for (int i = 0; i < 50; i++) {
        one(store, write(ValueType.LIST, Content.of(Bytes.of("v")), i, i + 3));
        one(store, write(ValueType.LIST, Content.TOMBSTONE, i, i + 1));
        assertThat(first(store, 1).listed()).extracting(it -> it.name().text()).containsExactly(item(i + 1));
      }
      var last = new Selected.Range(ValueType.LIST, Optional.empty(), Optional.empty(), true, 0, 1, List.of());
      assertThat(survey(store, last).listed()).extracting(it -> it.name().text()).containsExactly(item(51));
      assertThat(survey(store, Selected.Range.count(ValueType.LIST)).count()).isEqualTo(2);
    }
  }

  private List<String> tables() throws RocksDBException {
    try (var options = new Options()) {
      return RocksDB.listColumnFamilies(options, directory.resolve(Tables.DIRECTORY).toString()).stream()
          .map(name -> new String(name, StandardCharsets.UTF_8)).toList();
    }
  }

  private static String name(Table table) {
    return new String(table.familyName(), StandardCharsets.UTF_8);
  }

  private static Survey first(ReplicaStore store, int limit) {
    return survey(store,
        new Selected.Range(ValueType.LIST, Optional.empty(), Optional.empty(), false, 0, limit, List.of()));
  }

  private static Survey survey(ReplicaStore store, Selected.Range range) {
    return ((HeldRange) one(store, new StoreStep.FetchRange(QUEUE, range)).content()).others();
  }

  private static StoreStep write(ValueType type, Content content, int from, int to) {
    return new StoreStep.Put(type == ValueType.LIST ? QUEUE : Key.of(Bytes.of("hash")),
        Content.of(CollectionState.of(type)), Causality.BLIND, 0, SiblingLimits.NONE, IntStream.range(from, to)
            .mapToObj(i -> new ElementWrite(Element.id(type, Bytes.of(item(i))), content)).toList());
  }

  private static String item(int number) {
    return "item" + (100 + number);
  }
}
