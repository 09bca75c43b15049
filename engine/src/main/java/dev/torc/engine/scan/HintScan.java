package dev.torc.engine.scan;

import dev.torc.cluster.data.storage.HintAnswer;
import dev.torc.cluster.data.storage.HintAnswer.Listed;
import dev.torc.cluster.data.storage.HintAnswer.Pending;
import dev.torc.cluster.data.storage.HintAnswer.Tally;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.network.wire.HintCodec;
import dev.torc.engine.table.Budget;
import dev.torc.engine.table.HintKey;
import dev.torc.engine.table.RowRange;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.TableCursor;
import dev.torc.engine.table.Tables;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.rocksdb.RocksDBException;

/** Lists committed hints of all shards. The size of a list is limited, so that it does not block an event loop. */
final class HintScan {
  private static final long ENOUGH_BYTES = 1 << 20;
  private static final int MAX_ROWS = 4_096;

  private final Tables tables;
  private final List<Pending> hints = new ArrayList<>();
  private final Budget budget = new Budget(MAX_ROWS);
  private long bytes;

  HintScan(Tables tables) {
    this.tables = tables;
  }

  Listed list(HintStep.ListKept list) throws RocksDBException {
    var first = list.after().map(key -> HintKey.of(list.owner(), key)).map(key -> Arrays.copyOf(key, key.length + 1))
        .orElseGet(() -> HintKey.of(list.owner()));
    try (var all = tables.iterate(new RowRange(Table.HINTS, first, HintKey.behind(list.owner())), budget)) {
      for (all.seekToFirst(); all.isValid(); all.next()) {
        take(all.key(), all.value(), list.limit());
      }
      return page(all, key -> new HintAnswer.Reached(HintKey.key(key), 0));
    }
  }

  Listed list(HintStep.ListOldest list) throws RocksDBException {
    long oldestMillis = oldestMillis();
    if (oldestMillis == Tally.NONE) {
      return new Listed(hints, Optional.empty());
    }
    long fromMillis = Math.max(list.fromMillis(), oldestMillis);
    try (var ages = ages(fromMillis, budget)) {
      seekBeyond(ages, fromMillis);
      // Thousands of hints may share a millisecond. Those that were dropped must not end each page after one hint.
      budget.allowDeleted(ages.passedDeleted());
      for (; ages.isValid(); ages.next()) {
        var key = withoutAge(ages.key());
        var found = tables.hint(key);
        if (found != null) {
          take(key, found, list.limit());
        }
      }
      return page(ages, aged -> new HintAnswer.Reached(HintKey.key(withoutAge(aged)), HintKey.age(aged)));
    }
  }

  /** @param strays of how many slots the node holds records without owning them */
  Tally tally(int strays) throws RocksDBException {
    long oldestMillis = oldestMillis();
    return new Tally(tables.hints().owners(), oldestMillis, tables.hints().missed(), strays);
  }

  /** Behind many delivered hints, the result is too early. Each further call gets nearer. */
  private long oldestMillis() throws RocksDBException {
    long fromMillis = tables.hints().beginLook();
    try (var ages = ages(fromMillis, new Budget(1))) {
      seekBeyond(ages, fromMillis);
      boolean hasHints = ages.isValid() || (ages.isPaused() && !tables.hints().owners().isEmpty());
      long oldestMillis = hasHints ? HintKey.age(ages.key()) : Tally.NONE;
      tables.hints().endLook(oldestMillis);
      return oldestMillis;
    }
  }

  private TableCursor ages(long fromMillis, Budget within) {
    return tables.iterate(new RowRange(Table.HINT_AGES, HintKey.from(fromMillis), new byte[] {-1}), within);
  }

  /** It does not pause within the first millisecond, because the next search would begin there again. */
  private static void seekBeyond(TableCursor ages, long fromMillis) throws RocksDBException {
    ages.seekToFirst();
    while (ages.isPaused() && HintKey.age(ages.key()) == fromMillis) {
      ages.resume();
    }
  }

  private static byte[] withoutAge(byte[] aged) {
    return Arrays.copyOfRange(aged, HintKey.AGE_BYTES, aged.length);
  }

  private Listed page(TableCursor cursor, Function<byte[], HintAnswer.Reached> atPause) {
    return new Listed(hints, cursor.isPaused()
        ? Optional.of(hints.isEmpty() ? atPause.apply(cursor.key()) : HintAnswer.Reached.of(hints.getLast()))
        : Optional.empty());
  }

  private void take(byte[] key, byte[] value, int limit) {
    bytes += key.length + value.length;
    hints.add(new Pending(HintKey.owner(key), HintKey.key(key), HintCodec.decode(value), key.length + value.length));
    budget.endIf(hints.size() >= limit || bytes >= ENOUGH_BYTES);
  }
}
