package dev.torc.cluster.repair.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.MemoryTrees;
import dev.torc.cluster.data.storage.SlotAnswer;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.SlotStates;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.membership.topology.Move;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.cluster.runtime.upkeep.ByteRate;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How fast the records of moving slots are copied. */
@Tag("system")
class CopyingRateTest extends CopyRig {
  private static final long MAX_BYTES_PER_SECOND = 20 << 20;
  private static final long WINDOW_BYTES = 16 << 20;
  private static final long ANSWER_MILLIS = 2;
  private static final long PHASE_MILLIS = 1_000;
  private static final int PAGE_RECORDS = 1_024;

  /** From one key to the next. No test copies all keys. */
  private long distance = 1L << 28;
  /** The time that the own store needs for each record, and when it is free. */
  private double storeMillis;
  private double freeMillis;
  private Bytes record;
  private long sent;
  private long mostUnstored;
  private long records;
  private long pages;
  private long mostInATick;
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
    maxBytesPerSecond = ByteRate.UNLIMITED;

    assertThat(recordsPerSecond(4_000) * 4_000).isGreaterThan(10.0 * MAX_BYTES_PER_SECOND);
  }

  @Test
  void anIdleStoreIsKeptBusyWithAShortQueue() {
    maxBytesPerSecond = ByteRate.UNLIMITED;
    storeMillis = 0.005;
    assertThat(recordsPerSecond(100)).isGreaterThan(195_000);
    assertThat(freeMillis - millis).isLessThan(2 * CopyWindow.QUEUE_MILLIS);
  }

  @ParameterizedTest
  @ValueSource(longs = {1L << 28, 8})
  void at80MillisecondsManyKeysAndOneLargeCollectionKeepHalfOfThatRate(long ofKeys) {
    maxBytesPerSecond = ByteRate.UNLIMITED;
    storeMillis = 0.005;
    roundTripMillis = 80;
    movingSlots = 1;
    distance = ofKeys;
    assertThat(recordsPerSecond(100)).isGreaterThan(100_000);
  }

  @Test
  void largeValuesDoNotPileUpBeforeASlowStore() {
    maxBytesPerSecond = ByteRate.UNLIMITED;
    storeMillis = 50;
    assertThat(recordsPerSecond(2 << 20)).isGreaterThan(18);
    assertThat(mostUnstored * record.size()).isLessThan(WINDOW_BYTES);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 80})
  void aNodeWithRequestsKeepsASlowStoreBusyAtAnyDistance(long roundTrip) {
    maxBytesPerSecond = ByteRate.UNLIMITED;
    isIdle = false;
    storeMillis = 0.02;
    roundTripMillis = roundTrip;
    assertThat(recordsPerSecond(100)).isGreaterThan(45_000);
  }

  @Test
  void largeRecordsComeInLargePagesAlsoBesideRequests() {
    maxBytesPerSecond = ByteRate.UNLIMITED;
    isIdle = false;
    storeMillis = 0.1;
    recordsPerSecond(4_000);
    assertThat(sent / pages).isGreaterThan(40);
  }

  /** In the second phase. */
  private double recordsPerSecond(int bytes) {
    record = Bytes.of(RecordCodec.encode(RecoveryTranscript.record("x".repeat(bytes), 1)));
    start(CatchUpConfig.of(WINDOW_BYTES, 1_000, 0, maxBytesPerSecond, maxBytesPerSecond), new Moving(),
        new MemoryTrees());
    pass(PHASE_MILLIS);
    long before = records;
    while (millis < 2 * PHASE_MILLIS) {
      long atLastTick = records;
      pass(TICK_MILLIS);
      mostInATick = Math.max(mostInATick, records - atLastTick);
    }
    return (records - before) * 1e3 / PHASE_MILLIS;
  }

  @Override
  long delayMillis(NodeId node, StoreStep step) {
    if (!(step instanceof SlotStep.Fill fill)) {
      return ANSWER_MILLIS;
    }
    freeMillis = Math.max(freeMillis, (double) millis) + storeMillis * fill.merges().size();
    return (long) freeMillis - millis;
  }

  @Override
  StoreAnswer answer(NodeId node, StoreStep step) {
    if (step instanceof SlotStep.Fill fill) {
      records += fill.merges().size();
      return new StoreAnswer.Confirmed(true);
    }
    var asked = (SlotStep.Records) step;
    var end = asked.wanted().end();
    var page = new ArrayList<SlotAnswer.Kept>();
    var next = ScanPoint.ofNumber(Math.ceilDiv(asked.from().number(), distance) * distance);
    while (next.compareTo(end) < 0 && page.size() * record.size() < asked.maxBytes() && page.size() < PAGE_RECORDS) {
      page.add(new SlotAnswer.Kept(new Key(Bytes.of(new byte[48]), next.slot(), next.position(), 0), record));
      next = ScanPoint.ofNumber(next.number() + distance);
    }
    sent += page.size();
    pages++;
    mostUnstored = Math.max(mostUnstored, sent - records);
    return new SlotAnswer.Records(page, next.compareTo(end) < 0 ? next : ScanPoint.END);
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
