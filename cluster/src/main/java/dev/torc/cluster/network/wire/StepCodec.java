package dev.torc.cluster.network.wire;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.CountWithHashes;
import dev.torc.cluster.data.storage.DiskStep;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.HintAnswer;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.LendStep;
import dev.torc.cluster.data.storage.LoanStep;
import dev.torc.cluster.data.storage.MigrationAnswer;
import dev.torc.cluster.data.storage.MigrationStep;
import dev.torc.cluster.data.storage.ReadStep;
import dev.torc.cluster.data.storage.ReapAnswer;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.SlotAnswer;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreAnswer.Before;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.TreeAnswer;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.element.CursorRange;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.wire.gossip.DiskCodec;
import dev.torc.cluster.network.wire.record.CausalityCodec;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.option.Glob;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The binary form of the storage steps that go between nodes, and of their answers. A put never does, because only a
 * replica's own coordinator has it create a dot.
 */
final class StepCodec {
  private static final int FETCH = 1;
  private static final int MERGE = 2;
  private static final int SCAN = 3;
  private static final int COUNT = 4;
  private static final int CONFIRM = 6;
  private static final int HINT = 7;
  private static final int REAP = 8;
  private static final int LEFTOVERS = 9;
  private static final int TREE = 10;

  private static final int ON_SLOT = 21;
  private static final int AT_EPOCH = 22;
  private static final int SCAN_IN = 23;
  private static final int COUNT_IN = 24;
  private static final int FETCH_WITH_LOCKS = 25;
  private static final int FETCH_ELEMENTS = 26;
  private static final int FETCH_PAGE = 27;
  private static final int FETCH_RANGE = 28;
  private static final int MIGRATION = 50;
  private static final int LOOK = 29;

  /** As a step and as an answer. */
  private static final int OF_BATCH = 40;
  private static final int LOCKED = 41;

  /** As a step and as an answer. */
  private static final int ELEMENT_SUMS = 60;
  private static final int LENT_DOT = 61;
  private static final int LENT_ACTOR = 62;

  private static final int RETURNED_ACTOR = 63;

  /** The second is a step and an answer. */
  private static final int RAISE = 70;
  private static final int WITNESS = 71;

  /** The threshold of the {@link ReadStep} that follows. */
  private static final int OUTLINING = 72;

  private static final int SCAN_WITH_HIDDEN = 75;
  private static final int SCAN_MATCHING = 76;
  /** From format 7 on, as a step and as an answer. */
  private static final int COUNT_WITH_HASHES = 85;

  private static final int HELD = 1;
  private static final int HELD_VERSION = 2;
  private static final int MERGED = 3;
  private static final int PAGE = 4;
  private static final int COUNTED = 5;
  private static final int FAILED = 6;
  private static final int CONFIRMED = 8;
  private static final int OF_HINTS = 9;
  private static final int FROM_REAPING = 10;
  private static final int FROM_TREE = 11;
  private static final int CATCHING_UP = 21;
  private static final int OF_SLOT = 22;
  private static final int MOVED = 23;
  private static final int HELD_PAGE = 25;
  private static final int HELD_RANGE = 26;
  private static final int HELD_PAGE_SUM = 27;
  private static final int OF_MIGRATION = 50;
  private static final int SEEN = 28;

  private static final int LIVE = 1;
  private static final int UNSEEN = 2;
  /** The record with the counts follows. */
  private static final int WITH_COUNTS = 4;
  private static final int WITH_BATCH_HLC = 8;

  private StepCodec() {}

  static void write(StoreStep step, ByteWriter out) {
    if (step instanceof ReadStep read && read.outlineAboveBytes() != Outlines.WHOLE) {
      out.u8(OUTLINING).varint(read.outlineAboveBytes());
    }
    writeStep(step, out);
  }

  private static void writeStep(StoreStep step, ByteWriter out) {
    switch (step) {
      case StoreStep.Fetch fetch when fetch.elements().isEmpty() ->
        out.u8(fetch.withLocks() ? FETCH_WITH_LOCKS : FETCH).put(fetch.key()).varint(fetch.valueLimitBytes());
      case StoreStep.Fetch fetch -> writeIds(fetch.elements(),
          out.u8(FETCH_ELEMENTS).put(fetch.key()).varint(fetch.valueLimitBytes()).bool(fetch.withLocks()));
      case StoreStep.FetchPage fetch -> out.u8(FETCH_PAGE).put(fetch.key()).u8(fetch.page().type().ordinal())
          .varint(fetch.page().fromPlace()).varint(fetch.page().limit()).varint(fetch.mostSent());
      case StoreStep.FetchRange fetch -> SurveyCodec.write(fetch.range(), out.u8(FETCH_RANGE).put(fetch.key()));
      case StoreStep.Look look -> SurveyCodec.write(look.selected(), out.u8(LOOK).put(look.key()));
      case StoreStep.SumElements it -> out.u8(ELEMENT_SUMS).put(it.key()).u8(it.type().ordinal())
          .varint(it.range().first()).varint(it.range().last()).varint(it.parts());
      case LendStep lend -> out.u8(LENT_DOT).put(lend.key()).i64(lend.seenHlc());
      case LoanStep.Take take -> writeIds(take.elements(), out.u8(LENT_ACTOR).put(take.key()).i64(take.loan()));
      case LoanStep.Return it -> out.u8(RETURNED_ACTOR).put(it.key()).i64(it.loan());
      case StoreStep.Merge merge -> RecordCodec.write(merge.incoming(), out.u8(MERGE).put(merge.key()));
      case StoreStep.Scan scan -> writeScan(scan, out);
      case StoreStep.Count count -> writeRanges(count.ranges(), writeKind(COUNT, COUNT_IN, count.database(), out));
      case CountWithHashes count -> writeRanges(count.ranges(),
          out.u8(COUNT_WITH_HASHES).u8(count.database()).all(count.replicas(), (replicas, to) -> to.u8(replicas)));
      case ReapStep reap -> ReapCodec.write(reap, out.u8(REAP));
      case MigrationStep migration -> MigrationCodec.write(migration, out.u8(MIGRATION));
      case StoreStep.Leftovers left -> {
        writeRanges(left.ranges(), out.u8(LEFTOVERS));
        writePoint(left.from(), out).i64(left.beforeHlc()).varint(left.limit());
      }
      case TreeStep tree -> TreeCodec.write(tree, out.u8(TREE));
      case StoreStep.Confirm confirm ->
        RecordCodec.writeVersion(confirm.version(),
            out.u8(CONFIRM).put(confirm.key()).bool(confirm.synced()));
      case HintStep hint -> HintCodec.write(hint, out.u8(HINT));
      case SlotStep slot -> SlotCodec.write(slot, out.u8(ON_SLOT));
      case BatchStep it -> BatchCodec.write(it, out.u8(OF_BATCH));
      case DiskStep.Raise raise -> out.u8(RAISE).bool(raise.isSynced());
      case DiskStep.Witness witness -> DiskCodec.write(witness.told(), out.u8(WITNESS));
      case DiskStep.Acquire _ -> throw new IllegalArgumentException("an Acquire is for a node's own store");
      case EpochStep it -> write(it.step(), out.u8(AT_EPOCH).i64(it.epoch()));
      case StoreStep.Commit commit -> throw new IllegalArgumentException("a commit is for a node's own store");
      case StoreStep.Put put -> throw new IllegalArgumentException("a put is for a node's own store");
    }
  }

  static StoreStep readStep(ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case FETCH -> new StoreStep.Fetch(Key.read(in), in.intVarint());
      case FETCH_WITH_LOCKS -> new StoreStep.Fetch(Key.read(in), in.intVarint(), true);
      case FETCH_ELEMENTS ->
        new StoreStep.Fetch(Key.read(in), in.intVarint(), in.bool(), readIds(in));
      case FETCH_PAGE -> new StoreStep.FetchPage(Key.read(in), readPage(in), in.intVarint());
      case FETCH_RANGE -> new StoreStep.FetchRange(Key.read(in), SurveyCodec.readRange(in));
      case LOOK -> new StoreStep.Look(Key.read(in), SurveyCodec.readSelected(in));
      case ELEMENT_SUMS -> new StoreStep.SumElements(Key.read(in), in.oneOf(ValueType.values()),
          new CursorRange(in.intVarint(), in.intVarint()), in.intVarint());
      case LENT_DOT -> new LendStep(Key.read(in), in.i64());
      case LENT_ACTOR -> new LoanStep.Take(Key.read(in), in.i64(), readIds(in));
      case RETURNED_ACTOR -> new LoanStep.Return(Key.read(in), in.i64());
      case MERGE -> new StoreStep.Merge(Key.read(in), RecordCodec.read(in));
      case SCAN -> readScan(0, false, Optional.empty(), in);
      case SCAN_IN -> readScan(readDatabase(in), false, Optional.empty(), in);
      case SCAN_WITH_HIDDEN -> readScan(readDatabase(in), true, Optional.empty(), in);
      case SCAN_MATCHING -> readScan(readDatabase(in), in.bool(), Optional.of(new Glob(in.bytes())), in);
      case COUNT -> new StoreStep.Count(0, readRanges(in));
      case COUNT_IN -> new StoreStep.Count(readDatabase(in), readRanges(in));
      case COUNT_WITH_HASHES -> new CountWithHashes(in.u8(), in.all(ByteReader::u8), readRanges(in));
      case REAP -> ReapCodec.readStep(in);
      case MIGRATION -> MigrationCodec.readStep(in);
      case LEFTOVERS -> new StoreStep.Leftovers(readRanges(in), readPoint(in), in.i64(), in.intVarint());
      case TREE -> TreeCodec.readStep(in);
      case CONFIRM -> {
        var key = Key.read(in);
        boolean synced = in.bool();
        yield new StoreStep.Confirm(key, RecordCodec.readVersion(in), synced);
      }
      case HINT -> HintCodec.readStep(in);
      case ON_SLOT -> SlotCodec.readStep(in);
      case OF_BATCH -> BatchCodec.readStep(in);
      case RAISE -> new DiskStep.Raise(in.bool());
      case WITNESS -> new DiskStep.Witness(DiskCodec.read(in));
      case AT_EPOCH -> readAtEpoch(in);
      case OUTLINING -> readOutlining(in);
      default -> throw new MalformedException("a step of kind " + kind);
    };
  }

  private static ByteWriter writeKind(int inFirst, int inOthers, int database, ByteWriter out) {
    return database == 0 ? out.u8(inFirst) : out.u8(inOthers).u8(database + 1);
  }

  private static int readDatabase(ByteReader in) {
    return in.u8() - 1;
  }

  static void writeIds(List<Bytes> ids, ByteWriter out) {
    out.all(ids, (it, to) -> to.bytes(it));
  }

  static List<Bytes> readIds(ByteReader in) {
    return new Selected.Ids(in.all(ByteReader::bytes)).ids();
  }

  static Selected.Page readPage(ByteReader in) {
    return new Selected.Page(in.oneOf(ValueType.values()), in.intVarint(), in.intVarint());
  }

  private static void writeScan(StoreStep.Scan scan, ByteWriter out) {
    if (scan.pattern().isPresent()) {
      out.u8(SCAN_MATCHING).u8(scan.database() + 1).bool(scan.withHidden()).bytes(scan.pattern().get().pattern());
    } else if (scan.withHidden()) {
      out.u8(SCAN_WITH_HIDDEN).u8(scan.database() + 1);
    } else {
      writeKind(SCAN, SCAN_IN, scan.database(), out);
    }
    writeRanges(scan.ranges(), out);
    writePoint(scan.from(), out).varint(scan.limit());
  }

  private static StoreStep readScan(int database, boolean withHidden, Optional<Glob> pattern, ByteReader in) {
    return new StoreStep.Scan(database, readRanges(in), readPoint(in), in.intVarint(), withHidden, pattern);
  }

  private static StoreStep readOutlining(ByteReader in) {
    int aboveBytes = in.below(Outlines.WHOLE);
    if (aboveBytes >= Outlines.SMALL_BYTES && in.peek() != OUTLINING
        && in.peek() != AT_EPOCH && readStep(in) instanceof ReadStep read) {
      return read.outlining(aboveBytes);
    }
    throw new MalformedException("outlines above " + aboveBytes + " bytes for a step that has none");
  }

  private static StoreStep readAtEpoch(ByteReader in) {
    long epoch = in.i64();
    if (epoch <= Topology.FIRST_EPOCH || in.peek() == AT_EPOCH) {
      throw new MalformedException("a step of epoch " + epoch);
    }
    return new EpochStep(epoch, readStep(in));
  }

  static void write(StoreAnswer answer, ByteWriter out) {
    switch (answer) {
      case StoreAnswer.Held held -> RecordCodec.write(held.record(), out.u8(HELD));
      case StoreAnswer.HeldVersion held ->
        RecordCodec.writeVersion(held.version(), out.u8(HELD_VERSION).varint(held.siblings()));
      case StoreAnswer.HeldPage held -> RecordCodec.write(held.record(), out.u8(HELD_PAGE).varint(held.lastPlace()));
      case StoreAnswer.HeldPageSum held ->
        RecordCodec.write(held.record(), out.u8(HELD_PAGE_SUM)).varint(held.lastPlace()).i64(held.sum());
      case StoreAnswer.HeldRange held ->
        SurveyCodec.write(held.others(), RecordCodec.write(held.record(), out.u8(HELD_RANGE)));
      case StoreAnswer.Seen seen -> SurveyCodec.write(seen, out.u8(SEEN));
      case StoreAnswer.ElementSums it -> out.u8(ELEMENT_SUMS)
          .all(it.parts(), (part, to) -> to.varint(part.count()).varint(part.bytes()).i64(part.checksum()))
          .varint(it.lastPlace());
      case StoreAnswer.Lent lent ->
        RecordCodec.writeVersion(lent.past(), CausalityCodec.writeDot(lent.dot(), out.u8(LENT_DOT)));
      case StoreAnswer.LentActor lent -> RecordCodec.write(lent.record(), out.u8(LENT_ACTOR).i64(lent.actor()));
      case StoreAnswer.Merged merged -> writeMerged(merged, out.u8(MERGED));
      case StoreAnswer.Page page -> writePoint(page.next(), out.u8(PAGE).all(page.keys(), Key::write));
      case StoreAnswer.Counted counted -> out.u8(COUNTED).i64(counted.keys());
      case StoreAnswer.Counts counts -> out.u8(COUNT_WITH_HASHES)
          .all(counts.parts(), (part, to) -> BatchCodec.writeIds(part.hashes(), to.varint(part.keys())));
      case StoreAnswer.Failed failed -> out.u8(FAILED).u8(failed.cause().ordinal()).text(failed.reason());
      case ReapAnswer answered -> ReapCodec.write(answered, out.u8(FROM_REAPING));
      case MigrationAnswer answered -> MigrationCodec.write(answered, out.u8(OF_MIGRATION));
      case TreeAnswer answered -> TreeCodec.write(answered, out.u8(FROM_TREE));
      case StoreAnswer.Confirmed confirmed -> out.u8(CONFIRMED).bool(confirmed.holds());
      case HintAnswer answered -> HintCodec.write(answered, out.u8(OF_HINTS));
      case StoreAnswer.CatchingUp catchingUp ->
        write(catchingUp.content(), out.u8(CATCHING_UP).bool(catchingUp.hasLostSynced()));
      case SlotAnswer slot -> SlotCodec.write(slot, out.u8(OF_SLOT));
      case BatchAnswer it -> BatchCodec.write(it, out.u8(OF_BATCH));
      case StoreAnswer.Locked locked ->
        write(locked.answer(), BatchCodec.writeIds(locked.batches(), out.u8(LOCKED)).bool(locked.isContended()));
      case StoreAnswer.Witnessed it -> DiskCodec.write(it.known(), out.u8(WITNESS));
      case StoreAnswer.Moved moved -> out.u8(MOVED).i64(moved.epoch());
      case StoreAnswer.Stored stored -> throw new IllegalArgumentException("a put is for a node's own store");
    }
  }

  static StoreAnswer readAnswer(ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case HELD -> new StoreAnswer.Held(RecordCodec.read(in));
      case HELD_VERSION -> {
        int siblings = in.intVarint();
        yield new StoreAnswer.HeldVersion(RecordCodec.readVersion(in), siblings);
      }
      case HELD_PAGE -> {
        int lastPlace = in.intVarint();
        yield new StoreAnswer.HeldPage(RecordCodec.read(in), lastPlace);
      }
      case HELD_PAGE_SUM -> new StoreAnswer.HeldPageSum(RecordCodec.read(in), in.intVarint(), in.i64());
      case HELD_RANGE -> new StoreAnswer.HeldRange(RecordCodec.read(in), SurveyCodec.readSurvey(in));
      case SEEN -> SurveyCodec.readSeen(in);
      case ELEMENT_SUMS -> new StoreAnswer.ElementSums(
          in.all(part -> new StoreAnswer.ElementSums.Part(part.intVarint(), part.varint(), part.i64())),
          in.intVarint());
      case LENT_DOT -> new StoreAnswer.Lent(CausalityCodec.readDot(in), RecordCodec.readVersion(in));
      case LENT_ACTOR -> new StoreAnswer.LentActor(in.i64(), RecordCodec.read(in));
      case MERGED -> readMerged(in);
      case PAGE -> new StoreAnswer.Page(in.all(Key::read), readPoint(in));
      case COUNTED -> new StoreAnswer.Counted(in.i64());
      case COUNT_WITH_HASHES ->
        new StoreAnswer.Counts(in.all(part -> new StoreAnswer.Counts.Part(part.varint(), part.all(ByteReader::i64))));
      case CONFIRMED -> new StoreAnswer.Confirmed(in.bool());
      case FAILED -> new StoreAnswer.Failed(in.oneOf(StoreAnswer.Cause.values()), in.text());
      case OF_HINTS -> HintCodec.readAnswer(in);
      case FROM_REAPING -> ReapCodec.readAnswer(in);
      case OF_MIGRATION -> MigrationCodec.readAnswer(in);
      case FROM_TREE -> TreeCodec.readAnswer(in);
      case CATCHING_UP -> catchingUp(in);
      case OF_SLOT -> SlotCodec.readAnswer(in);
      case OF_BATCH -> BatchCodec.readAnswer(in);
      case LOCKED -> readLocked(in);
      case WITNESS -> new StoreAnswer.Witnessed(DiskCodec.read(in));
      case MOVED -> new StoreAnswer.Moved(in.i64());
      default -> throw new MalformedException("an answer of kind " + kind);
    };
  }

  private static void writeMerged(StoreAnswer.Merged merged, ByteWriter out) {
    var before = merged.before();
    boolean hasBatchHlc = before.batchHlc() != 0;
    out.i64(before.rank()).i64(before.actor()).u8((before.isLive() ? LIVE : 0) | (before.isUnseen() ? UNSEEN : 0)
        | (merged.counts().isEmpty() ? 0 : WITH_COUNTS) | (hasBatchHlc ? WITH_BATCH_HLC : 0));
    if (hasBatchHlc) {
      out.i64(before.batchHlc());
    }
    if (!merged.counts().isEmpty()) {
      RecordCodec.write(merged.counts(), out);
    }
  }

  private static StoreAnswer readMerged(ByteReader in) {
    long hlc = in.i64();
    long actor = in.i64();
    int flags = in.u8();
    if ((flags & ~(LIVE | UNSEEN | WITH_COUNTS | WITH_BATCH_HLC)) != 0) {
      throw new MalformedException("flags of " + flags);
    }
    long batchHlc = (flags & WITH_BATCH_HLC) != 0 ? in.i64() : 0;
    return new StoreAnswer.Merged(new Before(hlc, actor, (flags & LIVE) != 0, (flags & UNSEEN) != 0, batchHlc),
        (flags & WITH_COUNTS) != 0 ? RecordCodec.read(in) : StoredRecord.EMPTY);
  }

  private static StoreAnswer readLocked(ByteReader in) {
    var batches = in.all(ByteReader::i64);
    boolean isContended = in.bool();
    if (in.peek() == LOCKED) {
      throw new MalformedException("locks beside other locks");
    }
    return new StoreAnswer.Locked(readAnswer(in), batches, isContended);
  }

  private static StoreAnswer catchingUp(ByteReader in) {
    boolean hasLostSynced = in.bool();
    if (in.peek() == CATCHING_UP || in.peek() == LOCKED) {
      throw new MalformedException("a catching-up answer inside another");
    }
    return new StoreAnswer.CatchingUp(readAnswer(in), hasLostSynced);
  }

  static void writeRanges(List<SlotRange> ranges, ByteWriter out) {
    out.all(ranges, (range, to) -> to.u16(range.from()).u16(range.to()));
  }

  static List<SlotRange> readRanges(ByteReader in) {
    int count = in.count(4);
    var ranges = new ArrayList<SlotRange>(count);
    int behind = -1;
    for (int i = 0; i < count; i++) {
      int from = in.u16();
      int to = in.u16();
      if (from <= behind || to < from || to >= Slot.COUNT) {
        throw new MalformedException("slots " + from + " to " + to);
      }
      ranges.add(new SlotRange(from, to));
      behind = to;
    }
    return ranges;
  }

  static ByteWriter writePoint(ScanPoint point, ByteWriter out) {
    return out.u16(point.slot()).i64(point.position());
  }

  static ScanPoint readPoint(ByteReader in) {
    return new ScanPoint(in.u16(), in.i64());
  }
}
