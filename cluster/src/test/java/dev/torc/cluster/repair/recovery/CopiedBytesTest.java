package dev.torc.cluster.repair.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.MemoryTrees;
import dev.torc.cluster.data.storage.SlotAnswer;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.SlotStates;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.cluster.runtime.upkeep.ByteRate;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** How many bytes a copy sends and holds if values are large, or stores refuse. */
class CopiedBytesTest extends CopyRig {
  private static final long WINDOW = 6 << 20;
  private final TreeMap<ScanPoint, Bytes> data = new TreeMap<>();
  private final TreeSet<Integer> whole = new TreeSet<>();
  private boolean stalled;
  private int busy;
  private long sent;
  private long stored;
  private long unstored;
  private long mostUnstored;
  private long fillMillis = 2;

  @Test
  void largeValuesBehindSmallOnesStayNearTheWindow() {
    var small = value(100);
    var large = value(10_000_000);
    for (int slot = 0; slot < 8192; slot++) {
      data.put(new ScanPoint(slot, 1), slot >= 6144 && slot % 64 == 0 ? large : small);
    }
    fillMillis = 30;
    run(8192, ByteRate.UNLIMITED, 20_000);
    assertThat(whole).hasSize(8192);
    assertThat(mostUnstored).isLessThan(WINDOW + 20_000_000);
  }

  @Test
  void refusalsCostNoRate() {
    collections(2, 1, 10_000_000);
    busy = 3;
    run(1, 1 << 20, 35_000);
    assertThat(whole).hasSize(1);
  }

  @Test
  void aStalledStoreSoonGetsOnlyOnePageASecond() {
    collections(1, 1, 10_000_000);
    stalled = true;
    run(1, ByteRate.UNLIMITED, 5_000);
    sent = 0;
    pass(5_000);
    assertThat(sent).isBetween(40_000_000L, 60_000_000L);
  }

  private static Bytes value(int bytes) {
    return Bytes.of(RecordCodec.encode(RecoveryTranscript.record("x".repeat(bytes), 1)));
  }

  private void collections(int count, int elements, int bytes) {
    var value = value(bytes);
    for (long c = 0; c < count; c++) {
      for (int e = 0; e < elements; e++) {
        data.put(new ScanPoint(0, (c << 42) + (long) Key.LAST_PLACE / elements * e), value);
      }
    }
  }

  private void run(int slots, long rate, long duration) {
    start(CatchUpConfig.of(WINDOW, 1_000, 0, rate, rate), new SlotStates() {
      @Override
      public Wholeness wholeness(int slot) {
        return slot < slots && !whole.contains(slot) ? RecoveryTranscript.LACKS_RECORDS : Wholeness.WHOLE;
      }

      @Override
      public boolean awaitsSalvage(int slot) {
        return false;
      }

      @Override
      public boolean isCatchingUp() { return whole.size() < slots; }
    }, new MemoryTrees());
    pass(duration);
  }

  @Override
  long delayMillis(NodeId node, StoreStep step) {
    unstored += step.valueBytes();
    mostUnstored = Math.max(mostUnstored, unstored);
    return step instanceof SlotStep.Fill ? fillMillis : 2;
  }

  @Override
  StoreAnswer answer(NodeId node, StoreStep step) {
    unstored -= step.valueBytes();
    var refusal = new StoreAnswer.Failed(StoreAnswer.Cause.BUSY, "");
    if (step instanceof TreeStep.Compare) {
      return stored >= data.values().stream().mapToLong(Bytes::size).sum() || data.size() > 2
          ? RecoveryTranscript.same()
          : refusal;
    }
    if (step instanceof SlotStep.Complete it) {
      whole.add(it.slot());
    }
    if (step instanceof SlotStep.Fill fill) {
      if (stalled) {
        return refusal;
      }
      fill.merges().forEach(it -> stored += data.get(ScanPoint.of(it.key())).size());
    }
    if (!(step instanceof SlotStep.Records asked)) {
      return new StoreAnswer.Confirmed(true);
    }
    if (sent > 0 && busy-- > 0) {
      return refusal;
    }
    var wanted = asked.wanted();
    var page = new ArrayList<SlotAnswer.Kept>();
    var next = ScanPoint.END;
    long bytes = 0;
    for (var it : data.subMap(wanted.first(), wanted.end()).entrySet()) {
      if (bytes >= asked.maxBytes()) {
        next = it.getKey();
        break;
      }
      page.add(
          new SlotAnswer.Kept(new Key(Bytes.of("k"), it.getKey().slot(), it.getKey().position(), 0), it.getValue()));
      bytes += it.getValue().size();
    }
    sent += bytes;
    return new SlotAnswer.Records(page, next);
  }
}
