package dev.torc.engine.scan;

import dev.torc.cluster.storage.HintAnswer.Listed;
import dev.torc.cluster.storage.HintAnswer.Pending;
import dev.torc.cluster.storage.HintAnswer.Tally;
import dev.torc.cluster.storage.HintStep;
import dev.torc.cluster.wire.HintCodec;
import dev.torc.engine.table.HintKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.RocksDBException;

/** Lists committed hints of all shards. The size of a list is limited, so that it does not block an event loop. */
final class HintScan {
  private static final long ENOUGH_BYTES = 1 << 20;

  private final Tables tables;
  private final List<Pending> hints = new ArrayList<>();
  private long bytes;

  HintScan(Tables tables) {
    this.tables = tables;
  }

  Listed list(HintStep.ListKept list) throws RocksDBException {
    var first = list.after().map(key -> HintKey.of(list.owner(), key)).orElseGet(() -> HintKey.of(list.owner()));
    try (var all = tables.iterate(Table.HINTS)) {
      for (all.seek(first); all.isValid() && HintKey.owner(all.key()).equals(list.owner()); all.next()) {
        if (isFull(list.limit())) {
          return new Listed(hints, false);
        }
        if (list.after().isEmpty() || !Arrays.equals(all.key(), first)) {
          take(all.key(), all.value());
        }
      }
    }
    return new Listed(hints, true);
  }

  Listed list(HintStep.ListOldest list) throws RocksDBException {
    try (var ages = tables.iterate(Table.HINT_AGES)) {
      for (ages.seek(HintKey.from(Math.max(list.fromMillis(), tables.hints().oldestMillis()))); ages.isValid(); ages
          .next()) {
        if (isFull(list.limit())) {
          return new Listed(hints, false);
        }
        var aged = ages.key();
        var key = Arrays.copyOfRange(aged, HintKey.AGE_BYTES, aged.length);
        var found = tables.hint(key);
        if (found != null) {
          take(key, found);
        }
      }
    }
    return new Listed(hints, true);
  }

  /** @param strays of how many slots the node holds records without owning them */
  Tally tally(int strays) throws RocksDBException {
    long from = tables.hints().beginLook();
    try (var ages = tables.iterate(Table.HINT_AGES)) {
      ages.seek(HintKey.from(from));
      long oldest = ages.isValid() ? HintKey.age(ages.key()) : Tally.NONE;
      tables.hints().endLook(oldest);
      return new Tally(tables.hints().owners(), oldest, tables.hints().missed(), strays);
    }
  }

  private void take(byte[] key, byte[] value) {
    bytes += key.length + value.length;
    hints.add(new Pending(HintKey.owner(key), HintKey.key(key), HintCodec.decode(value), key.length + value.length));
  }

  private boolean isFull(int limit) {
    return hints.size() >= limit || bytes >= ENOUGH_BYTES;
  }
}
