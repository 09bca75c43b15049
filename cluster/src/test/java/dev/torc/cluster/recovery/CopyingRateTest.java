package dev.torc.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.disk.KnownDisks;
import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.PeerMessage;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.Ring;
import dev.torc.cluster.ring.RingMember;
import dev.torc.cluster.storage.MemoryTrees;
import dev.torc.cluster.storage.SlotAnswer;
import dev.torc.cluster.storage.SlotStep;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.storage.TreeAnswer;
import dev.torc.cluster.storage.TreeStep;
import dev.torc.cluster.storage.slot.ScanPoint;
import dev.torc.cluster.storage.slot.SlotStates;
import dev.torc.cluster.storage.slot.Wholeness;
import dev.torc.cluster.time.HybridClock;
import dev.torc.cluster.time.Moment;
import dev.torc.cluster.topology.Move;
import dev.torc.cluster.upkeep.Pace;
import dev.torc.cluster.upkeep.Upkeep;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Dot;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.cluster.wire.record.RecordCodec;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * How fast the records of moving slots are copied while no request disturbs the stores. All stores answer after 2 ms.
 */
@Tag("system")
class CopyingRateTest {
  private static final NodeId SELF = new NodeId(1);
  private static final Ring RING = Ring.of(
      LongStream.rangeClosed(1, 3).mapToObj(id -> new RingMember(new NodeId(id), (int) id - 1, 1, "", "")).toList(), 3);
  private static final long MAX_BYTES_PER_SECOND = 20 << 20;
  private static final long TICK_MILLIS = 10;
  private static final long ANSWER_MILLIS = 2;
  /** The pace rises slowly until then. */
  private static final long BEGIN_MILLIS = 6_000;
  private static final long END_MILLIS = 8_000;

  private final TreeMap<Long, List<Runnable>> events = new TreeMap<>();
  private long millis;
  private long records;
  private long mostInATick;
  private Upkeep upkeep;
  private long maxBytesPerSecond = MAX_BYTES_PER_SECOND;
  private int movingSlots = Move.MOST_SLOTS;

  @Test
  void largeRecordsComeAtTheConfiguredRate() {
    assertThat(recordsPerSecond(4_000) * 4_000).isBetween(0.9 * MAX_BYTES_PER_SECOND, 1.05 * MAX_BYTES_PER_SECOND);
  }

  @Test
  void aHighRateIsReachedToo() {
    maxBytesPerSecond = 200 << 20;
    assertThat(recordsPerSecond(4_000) * 4_000).isBetween(0.9 * maxBytesPerSecond, 1.05 * maxBytesPerSecond);
  }

  @Test
  void aFewLargeSlotsComeAsFastAsMany() {
    movingSlots = 16;
    assertThat(recordsPerSecond(4_000) * 4_000).isBetween(0.9 * maxBytesPerSecond, 1.05 * maxBytesPerSecond);
  }

  @Test
  void pagesComeEvenly() {
    recordsPerSecond(950);
    assertThat(mostInATick).as("of 210 on average").isLessThan(800);
  }

  @Test
  void smallRecordsCountWithTheirBytes() {
    assertThat(recordsPerSecond(100)).as("with key and version, 170 bytes").isBetween(100_000.0, 140_000.0);
  }

  @Test
  void withoutALimitTheRateRisesWhileAllAnswersAreQuick() {
    maxBytesPerSecond = Pace.SPARE;

    assertThat(recordsPerSecond(4_000) * 4_000).isGreaterThan(10.0 * MAX_BYTES_PER_SECOND);
  }

  private double recordsPerSecond(int bytes) {
    var value = StoredRecord.EMPTY.update(StoredRecord.EMPTY.version(), new Dot(1, 1),
        Content.of(Bytes.of("x".repeat(bytes))));
    var kept = new SlotAnswer.Kept(Key.of(Bytes.of("key")), Bytes.of(RecordCodec.encode(value)));
    var config = CatchUpConfig.of(1_000, 0, maxBytesPerSecond, maxBytesPerSecond);
    var task = new CatchUp(config, new Moving(), new MemoryTrees(), () -> List.of(0), () -> KnownDisks.NONE,
        state -> {});
    upkeep = new Upkeep(SELF, new HybridClock(0, 0), () -> 0, List.of(task));
    upkeep.onRing(RING, now());
    upkeep.onPeerUp(new NodeId(2), now());
    upkeep.onPeerUp(new NodeId(3), now());
    long before = 0;
    long atLastTick = 0;
    for (; millis < END_MILLIS; millis++) {
      before = millis == BEGIN_MILLIS ? records : before;
      var due = events.remove(millis);
      if (due != null) {
        due.forEach(Runnable::run);
      }
      if (millis % TICK_MILLIS == 0) {
        mostInATick = millis < BEGIN_MILLIS ? 0 : Math.max(mostInATick, records - atLastTick);
        atLastTick = records;
        perform(upkeep.onTick(now()), kept);
      }
    }
    return (records - before) * 1e3 / (END_MILLIS - BEGIN_MILLIS);
  }

  private void perform(List<Effect> effects, SlotAnswer.Kept kept) {
    for (var effect : effects) {
      switch (effect) {
        case Effect.Send send -> singles(send.message()).forEach(perform -> later(() -> upkeep.onPeerMessage(
            new PeerMessage.Performed(perform.id(), 0, answer(perform.step(), kept)), now()), kept));
        case Effect.Store store -> later(
            () -> upkeep.onStored(new long[] {store.ticket()}, List.of(answer(store.step(), kept)), now()), kept);
        default -> throw new AssertionError(effect);
      }
    }
  }

  private static List<PeerMessage.Perform> singles(PeerMessage message) {
    return switch (message) {
      case PeerMessage.Perform one -> List.of(one);
      case PeerMessage.Together all -> all.parts().stream().map(PeerMessage.Perform.class::cast).toList();
      default -> throw new AssertionError(message);
    };
  }

  private interface Event {
    List<Effect> run();
  }

  private void later(Event event, SlotAnswer.Kept kept) {
    events.computeIfAbsent(millis + ANSWER_MILLIS, none -> new ArrayList<>()).add(() -> perform(event.run(), kept));
  }

  private StoreAnswer answer(StoreStep step, SlotAnswer.Kept kept) {
    return switch (step) {
      case SlotStep.Records asked -> new SlotAnswer.Records(
          Collections.nCopies(Math.ceilDiv(asked.maxBytes(), kept.record().size()), kept), new ScanPoint(0, 1));
      case TreeStep.Compare asked -> new TreeAnswer.Compared(List.of());
      case SlotStep.Complete asked -> new StoreAnswer.Confirmed(true);
      case StoreStep.Merge merge -> {
        records++;
        yield new StoreAnswer.Merged(StoreAnswer.Before.NOTHING);
      }
      default -> throw new AssertionError(step);
    };
  }

  private Moment now() {
    return new Moment(10_000 + millis, 1_700_000_000_000L + millis);
  }

  private final class Moving implements SlotStates {
    @Override
    public Wholeness wholeness(int slot) {
      return slot < movingSlots ? new Wholeness(2, true, false) : Wholeness.WHOLE;
    }

    @Override
    public boolean awaitsSalvage(int slot) {
      return false;
    }

    @Override
    public boolean isCatchingUp() { return true; }
  }
}
