package dev.torc.cluster.data.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.StoreAnswer.Before;
import dev.torc.cluster.data.storage.StoreAnswer.Cause;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.RecordGenerator;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the pure code of steps on one key, without a store. */
class StoreStepTest {
  private static final long SKEW = 5_000;
  private static final long ACTOR = 2;
  private static final Key KEY = Key.of(Bytes.of("k"));
  private static final Content VALUE = Content.of(Bytes.of("new"));

  private final At at = new At(new HybridClock(0, SKEW), new Moment(0, 1_000_000), false);

  private record At(HybridClock clock, Moment now, boolean keepsAll) implements StepContext {
    @Override
    public boolean hasHeldSince(Key key, StoredRecord deleted, long watermark) {
      return true;
    }

    @Override
    public boolean hasElements(Key key) {
      return false;
    }

    @Override
    public long actor(int slot) {
      return ACTOR;
    }

    @Override
    public void retireActor(int slot, VersionVector dropped) {}

    @Override
    public Loans loans() {
      return new Loans();
    }

    @Override
    public long freshActor() {
      return ACTOR + 1;
    }

    @Override
    public long era() {
      return FIRST_ERA;
    }

    @Override
    public Wholeness wholeness(int slot) {
      return Wholeness.WHOLE;
    }
  }

  /** A store may then skip the read of the value. */
  @Test
  void aStepForWhichTheOutlineIsEnoughHasTheSameResultWithTheWholeRecord() {
    int enough = 0;
    for (int seed = 0; seed < 20_000; seed++) {
      var random = new RecordGenerator(seed);
      var held = random.record();
      var step = random.random().nextBoolean()
          ? new StoreStep.Merge(KEY, random.record())
          : new StoreStep.Put(KEY, random.random().nextInt(4) == 0 ? Content.TOMBSTONE : VALUE, causality(random), 0);
      var outline = Outlines.of(held, 0);
      if (!Outlines.isWhole(outline) && step.isEnough(outline)) {
        enough++;
        assertThat(step.apply(outline, clockOf(seed))).as("seed %d", seed)
            .isEqualTo(step.apply(held, clockOf(seed)));
      }
    }
    assertThat(enough).isGreaterThan(1_000);
  }

  @Test
  void aDeletionThatMissedACountIsMadeAgainUnlessABatchHasReadIt() {
    var ofBatch = StoredRecord.EMPTY.replacedBy(Content.of(Bytes.of("1")), VersionVector.EMPTY,
        new Dot(Dot.BATCHES, 1));
    var deletion = ofBatch.replacedBy(Content.TOMBSTONE, VersionVector.EMPTY, new Dot(7, 3));
    var both = counted(ofBatch, new Dot(8, 2)).merge(deletion);
    var afterBatch = both.replacedBy(Content.of(Bytes.of("2")), VersionVector.EMPTY, new Dot(Dot.BATCHES, 4));
    var merge = new StoreStep.Merge(KEY, deletion);
    assertThat(Stream.of(both, afterBatch).map(held -> merge.apply(counted(held, new Dot(7, 5)), at).answer())
        .map(answer -> ((StoreAnswer.Merged) answer).before().isUnseen())).containsExactly(true, false);
  }

  private static StoredRecord counted(StoredRecord held, Dot dot) {
    return held.replacedBy(held.counting(1, dot, 0), VersionVector.EMPTY, dot);
  }

  private static Causality causality(RecordGenerator random) {
    return random.random().nextInt(3) == 0
        ? Causality.BLIND
        : new Causality(random.random().nextBoolean() ? Optional.empty() : Optional.of(Context.of(random.version())),
            Context.of(random.version()), random.random().nextBoolean());
  }

  private static At clockOf(long seed) {
    return new At(new HybridClock(0, SKEW), new Moment(0, 1_000 + seed % 2), false);
  }

  @Test
  void aBlindWriteSupersedesExactlyWhatTheReplicaHolds() {
    for (int seed = 0; seed < 500; seed++) {
      var record = new RecordGenerator(seed).record();
      var put = new StoreStep.Put(KEY, VALUE, Causality.BLIND, 0).apply(record, at);
      assertThat(put.record().siblings()).hasSize(1);
      assertThat(put.record().version()).isEqualTo(record.version().with(dotOf(put)));
    }
  }

  @Test
  void aWriteWithAContextSupersedesExactlyWhatThatHasSeen() {
    for (int seed = 0; seed < 500; seed++) {
      var chance = new RecordGenerator(seed);
      var record = chance.record();
      var context = chance.version();
      var put = new StoreStep.Put(KEY, VALUE, Causality.after(Context.of(context)), 0).apply(record, at);
      var kept = record.siblings().stream().filter(sibling -> !context.covers(sibling.dot())).toList();
      assertThat(put.record().siblings()).containsAll(kept).hasSize(kept.size() + 1);
      assertThat(put.record().version()).isEqualTo(record.version().merge(context).with(dotOf(put)));
    }
  }

  /** The dot must also be above a time that comes from a wrong clock. */
  @Test
  void aDotIsAboveTheWholeCausalPast() {
    long broken = Hlc.atMillis(at.now.wallMillis() * 1_000);
    var record = StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(7, broken), VALUE);
    assertThat(dotOf(put(record, Causality.BLIND, 0)).hlc()).isEqualTo(broken + 1);
    long ahead = Hlc.atMillis(at.now.wallMillis() + SKEW);
    var context = Causality.after(Context.of(VersionVector.of(new Dot(8, ahead))));
    assertThat(dotOf(put(StoredRecord.EMPTY, context, 0)).hlc()).isEqualTo(ahead + 1);
    assertThat(dotOf(put(StoredRecord.EMPTY, Causality.BLIND, ahead)).hlc()).isGreaterThan(ahead);
  }

  /** The key's next dot is above that time, but the clock ignores it. */
  @Test
  void aBrokenClockInTheDataDragsNoOtherKey() {
    long broken = Hlc.atMillis(at.now.wallMillis() + SKEW + 1);
    var record = StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(7, broken), VALUE);
    new StoreStep.Merge(KEY, record).apply(StoredRecord.EMPTY, at);
    put(record, Causality.BLIND, broken);
    assertThat(dotOf(put(StoredRecord.EMPTY, Causality.BLIND, broken)).hlc()).isLessThan(broken);
  }

  @Test
  void aContextFromBeyondTheSkewIsRefused() {
    var record = new RecordGenerator(3).record();
    for (long hlc : new long[] {Hlc.atMillis(at.now.wallMillis() + SKEW + 1), Long.MAX_VALUE}) {
      var put = put(record, Causality.after(Context.of(VersionVector.of(new Dot(7, hlc)))), 0);
      assertThat(put.record()).isSameAs(record);
      assertThat(((StoreAnswer.Failed) put.answer()).cause()).isEqualTo(Cause.BAD_CONTEXT);
    }
  }

  @Test
  void aMergeThatBringsNothingNewChangesNothing() {
    for (int seed = 0; seed < 500; seed++) {
      var chance = new RecordGenerator(seed);
      var record = chance.record();
      var incoming = chance.record();
      var merged = new StoreStep.Merge(KEY, incoming).apply(record, at).record();
      assertThat(merged).isEqualTo(record.merge(incoming));
      assertThat(new StoreStep.Merge(KEY, incoming).apply(merged, at).record()).isSameAs(merged);
    }
  }

  @Test
  void aFetchGivesTheVersionAloneWhereTheValuesAreLarger() {
    var record = StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(7, 1), Content.of(Bytes.of("12345678")));
    assertThat(new StoreStep.Fetch(KEY, 8).apply(record, at).answer()).isEqualTo(new StoreAnswer.Held(record));
    assertThat(new StoreStep.Fetch(KEY, 7).apply(record, at).answer())
        .isEqualTo(new StoreAnswer.HeldVersion(record.version(), 1));
    assertThat(new StoreStep.Fetch(KEY, 0).apply(StoredRecord.EMPTY, at).answer())
        .isEqualTo(new StoreAnswer.Held(StoredRecord.EMPTY));
  }

  @Test
  void beforeNamesTheLatestSiblingAndTheLaterOneCounts() {
    var live = StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(7, 5), VALUE);
    var gone = live.update(live.version(), new Dot(8, 6), Content.TOMBSTONE);
    var expired = live.update(live.version(), new Dot(7, 7), Content.of(Bytes.of("x"), at.now.wallMillis()));
    assertThat(before(StoredRecord.EMPTY)).isEqualTo(Before.NOTHING);
    assertThat(before(live)).isEqualTo(new Before(5, 7, true));
    assertThat(before(gone)).isEqualTo(new Before(6, 8, false));
    assertThat(before(expired)).isEqualTo(new Before(7, 7, false));
    assertThat(before(live).or(before(gone))).isEqualTo(before(gone).or(before(live))).isEqualTo(before(gone));
  }

  @Test
  void whileTheNodesAreCopiedAStoreRemovesNothing() {
    var held = new At(at.clock, at.now, true);
    var gone = StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(7, 5), Content.TOMBSTONE);
    var hint = new Hint(1, 1, Hint.NO_ACTOR, 0, gone);
    var drop = new HintStep.Drop(new NodeId(1), KEY, gone, HintStep.Why.DELIVERED);
    assertThat(drop.apply(List.of(hint), at).hints()).containsExactly(Hint.NONE);
    assertThat(drop.apply(List.of(hint), held).hints()).containsExactly(hint);
    for (var step : List.of(new ReapStep.Release(KEY, gone), new ReapStep.Reap(KEY, gone))) {
      assertThat(step.apply(gone, at).record()).isEqualTo(StoredRecord.EMPTY);
      assertThat(step.apply(gone, held).record()).isEqualTo(gone);
    }
  }

  private Before before(StoredRecord record) {
    return ((StoreAnswer.Merged) new StoreStep.Merge(KEY, record).apply(record, at).answer()).before();
  }

  private StoreStep.Applied put(StoredRecord record, Causality context, long seenHlc) {
    return new StoreStep.Put(KEY, VALUE, context, seenHlc).apply(record, at);
  }

  private static Dot dotOf(StoreStep.Applied put) {
    return ((StoreAnswer.Stored) put.answer()).dot();
  }

  /** Requests go before background steps at every shard. */
  @Test
  void whatNoClientsRequestNeedsIsBackground() {
    var key = Key.of(Bytes.of("k"));
    assertThat(List.of(new HintStep.CountKept(), new HintStep.ReportMissed(), new ReapStep.Inspect(key, 1, 1),
        new SlotStep.Records(new SlotRange(0, 1), ScanPoint.START, 1),
        new StoreStep.Leftovers(List.of(), ScanPoint.START, 0, 1))).allMatch(StoreStep::isBackground);
    assertThat(List.of(new StoreStep.Fetch(key, 1), new HintStep.FetchKept(key, List.of(), 1, List.of()),
        new StoreStep.Scan(0, List.of(), ScanPoint.START, 1))).noneMatch(StoreStep::isBackground);
  }
}
