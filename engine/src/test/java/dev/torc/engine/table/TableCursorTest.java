package dev.torc.engine.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.engine.Scratch;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** Pages through rows among deleted and overwritten entries, in the memtable and in table files. */
class TableCursorTest {
  private static final int KEYS = 20_000;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void pagesInBothDirectionsHaveEachRowOnceAndPassFewDeletedEntries(long seed, @TempDir Path directory)
      throws RocksDBException {
    var random = new SplittableRandom(seed);
    try (var database = Scratch.database(directory, Scratch.BOOT)) {
      var tables = database.enter();
      database.leave();
      var live = fill(tables, random);

      assertThat(pages(tables, false, random)).isEqualTo(live);
      assertThat(pages(tables, true, random)).isEqualTo(live.reversed());
    }
  }

  private static List<Bytes> fill(Tables tables, SplittableRandom random) throws RocksDBException {
    var live = new ArrayList<Bytes>();
    try (var puts = new WriteBatch(); var changes = new WriteBatch()) {
      for (int number = 0, gap = 0; number < KEYS; number++) {
        var key = BigEndian.of(number);
        tables.put(puts, Table.RECORDS, key.array(), key.array());
        for (int again = random.nextInt(gap == 0 ? 4 : 1_000) == 0 ? random.nextInt(400) : 0; again > 0; again--) {
          tables.put(changes, Table.RECORDS, key.array(), key.array());
        }
        if (gap-- > 0) {
          tables.delete(changes, Table.RECORDS, key.array());
        } else {
          live.add(key);
          gap = random.nextInt(1 << random.nextInt(13));
        }
      }
      tables.writeSynced(puts);
      if (random.nextBoolean()) {
        tables.flush();
      }
      tables.writeSynced(changes);
    }
    return live;
  }

  private static List<Bytes> pages(Tables tables, boolean isReversed, SplittableRandom random) throws RocksDBException {
    var found = new ArrayList<Bytes>();
    var range = new RowRange(Table.RECORDS, BigEndian.of(0), BigEndian.of(KEYS));
    while (true) {
      try (var cursor = tables.iterate(range, new Budget(1 + random.nextInt(50)))) {
        if (isReversed) {
          for (cursor.seekToLast(); cursor.isValid(); cursor.prev()) {
            found.add(Bytes.of(cursor.value()));
          }
        } else {
          for (cursor.seekToFirst(); cursor.isValid(); cursor.next()) {
            found.add(Bytes.of(cursor.value()));
          }
        }
        assertThat(cursor.passedDeleted()).isLessThan(2 * Budget.MAX_DELETED);
        if (!cursor.isPaused()) {
          return found;
        }
        var at = Bytes.of(cursor.key());
        var rest = new RowRange(Table.RECORDS, isReversed ? range.from() : at,
            isReversed ? Survey.behind(at) : range.to());
        assertThat(rest).isNotEqualTo(range);
        range = rest;
      }
    }
  }
}
