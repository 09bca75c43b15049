package dev.torc.engine.scan;

import dev.torc.cluster.data.storage.CountWithHashes;
import dev.torc.cluster.data.storage.HintAnswer.Tally;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.ReapAnswer.Reported;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StepContext;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreAnswer.Cause;
import dev.torc.cluster.data.storage.StoreAnswer.Counted;
import dev.torc.cluster.data.storage.StoreAnswer.Failed;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.StoreStep.Count;
import dev.torc.cluster.data.storage.StoreStep.FetchPage;
import dev.torc.cluster.data.storage.StoreStep.Scan;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.TreeStep.Digests;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.database.Database;
import dev.torc.engine.database.WriteStall;
import dev.torc.engine.slot.SlotCounts;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.binary.MalformedException;
import java.util.List;
import org.rocksdb.RocksDBException;

/** Answers steps that read many committed keys. If the disk fails, the whole answer is an error. */
public final class Listings {
  private interface Listing {
    StoreAnswer page() throws RocksDBException;
  }

  private final Database database;
  private final RecordCache cache;
  private final CollectionCounts counts;
  private final StoreMeters meters;
  private final long mostBytes;

  /** @param mostBytes of the elements that one step names */
  public Listings(Database database, RecordCache cache, CollectionCounts counts, StoreMeters meters, long mostBytes) {
    this.counts = counts;
    this.mostBytes = mostBytes;
    this.cache = cache;
    this.database = database;
    this.meters = meters;
  }

  public StoreAnswer keys(Scan scan, Moment now, Tables tables) {
    return answer("a page of keys", () -> {
      var page = RecordScan.page(scan, now.wallMillis(), tables);
      return database.book().marked(page, scan.ranges(), scan.from(), page.next());
    });
  }

  /** @param context knows whether the answer may lack writes */
  public StoreAnswer elements(FetchPage fetch, Tables tables, StepContext context) {
    return answer("a page of elements",
        () -> StoreAnswer.CatchingUp.unless(fetch.key().slot(), context,
            reads(tables, fetch.outlineAboveBytes()).page(fetch)));
  }

  /** @param context knows whether the answer may lack writes */
  public StoreAnswer range(StoreStep.FetchRange fetch, Tables tables, StepContext context) {
    return answer("a range of elements", () -> StoreAnswer.CatchingUp.unless(fetch.key().slot(), context,
        reads(tables, fetch.outlineAboveBytes()).range(fetch, context.now().steadyMillis())));
  }

  /** @param context knows whether the answer may lack writes */
  public StoreAnswer look(StoreStep.Look look, Tables tables, StepContext context) {
    return context.isUnsettled(look.key())
        ? StoreAnswer.Failed.UNSETTLED
        : answer("a key", () -> marked(look, reads(tables, look.outlineAboveBytes()).look(look), context));
  }

  /** As {@link #look}; null if the answer needs the disk. */
  public StoreAnswer lookCached(StoreStep.Look look, StepContext context) {
    try {
      return marked(look, reads(null, look.outlineAboveBytes()).look(look), context);
    } catch (RecordReader.Uncached | RocksDBException needsDisk) {
      return null;
    }
  }

  private static StoreAnswer marked(StoreStep.Look look, StoreAnswer answer, StepContext context) {
    return answer instanceof Failed ? answer : StoreAnswer.CatchingUp.unless(look.key().slot(), context, answer);
  }

  private CollectionReads reads(Tables tables, int aboveBytes) {
    return new CollectionReads(counts, cache, tables, aboveBytes, mostBytes);
  }

  public StoreAnswer sums(StoreStep.SumElements step, Tables tables) {
    return answer("a range of elements", () -> reads(tables, Outlines.SMALL_BYTES).sums(step));
  }

  public StoreAnswer leftovers(StoreStep.Leftovers left, Tables tables) {
    return answer("a page of leftovers", () -> new LeftoverScan(left, tables).page());
  }

  public StoreAnswer slots(SlotStep.Records listing, Tables tables) {
    if (database.book().awaitsSalvage(listing.range().from(), listing.range().to())) {
      return SlotStep.UNREAD;
    }
    return answer("a page of slots " + listing.range().from() + " to " + listing.range().to(),
        () -> SlotListing.answer(listing, tables, database.book()));
  }

  /**
   * The answer is marked as partial while one of its slots may have lost records. Such a slot gets all its missing
   * records by catching up, so a comparison key by key is not needed.
   */
  public StoreAnswer compared(TreeStep.Compare compare) {
    if (database.book().awaiting() > 0) {
      return SlotStep.UNREAD;
    }
    var answer = compare.apply(database.slots().forest());
    return database.book().isCatchingUp() ? compare.marked(answer, database.book()::wholeness) : answer;
  }

  public StoreAnswer digests(Digests digests, Tables tables) {
    var forest = database.slots().forest();
    var refusal = TreeStep.refusal(digests.scope(), forest);
    return refusal.isPresent()
        ? refusal.get()
        : answer("a leaf of slot " + digests.from().slot(), () -> LeafScan.page(digests, forest.counts(), tables));
  }

  public StoreAnswer hints(HintStep step, Tables tables) {
    return answer("a page of hints", () -> switch (step) {
      case HintStep.ListKept list -> new HintScan(tables).list(list);
      case HintStep.ListOldest list -> new HintScan(tables).list(list);
      case HintStep.CountKept count -> tally(tables);
      case HintStep.Report report -> report(tables);
      case HintStep.ReportMissed report -> {
        database.slots().forest().onMissed();
        yield new StoreAnswer.Confirmed(true);
      }
      case HintStep.OnKey other -> throw new IllegalArgumentException("this step lists no hints: " + other);
    });
  }

  public StoreAnswer counted(Count count) {
    long keys = database.slots().keys(count.database(), count.ranges());
    return keys == SlotCounts.UNCOUNTED
        ? new Failed(Cause.COUNTING, "keys are being counted after an unclean stop")
        : database.book().marked(new Counted(keys), count.ranges(), ScanPoint.START, ScanPoint.END);
  }

  /** @param context knows whether the answer may lack writes */
  public StoreAnswer counted(CountWithHashes count, StepContext context) {
    var slots = database.slots();
    long partition = slots.forest().partition();
    if (slots.areKnown(count.ranges())) {
      var answer = count.answer(context, slots.forest()::hash, range -> slots.keys(count.database(), List.of(range)));
      if (partition == slots.forest().partition()) {
        return answer;
      }
    }
    return new Failed(Cause.COUNTING, "keys are being counted after an unclean stop or a change of N");
  }

  /**
   * Includes the hints in a database that was set aside. A deletion must not be reaped while such a hint could bring
   * its key back.
   */
  private Tally tally(Tables tables) throws RocksDBException {
    var tally = new HintScan(tables).tally(database.strays());
    var salvage = database.salvage();
    return salvage == null || database.book().awaiting() == 0
        ? tally
        : new Tally(tally.owners(), Math.min(tally.oldestMillis(), salvage.oldestHintMillis()), tally.missed(),
            tally.strays());
  }

  /** A store refuses hints once it has the table of summaries, which data of formats 1 and 2 lacks. */
  private Reported report(Tables tables) throws RocksDBException {
    var ring = database.ring();
    boolean refuses = tables.has(Table.SUMMARIES) && !ring.isEmpty() && database.book().awaiting() == 0;
    return new Reported(tally(tables), refuses ? ring.epoch() : Reported.NO_EPOCH,
        database.formerStates().isEmpty() ? tables.watermarks().take() : Reported.NO_WATERMARK);
  }

  private StoreAnswer answer(String what, Listing listing) {
    try {
      return listing.page();
    } catch (WriteStall later) {
      return new Failed(Cause.BUSY, "the disk is too slow to store the count of a collection");
    } catch (RocksDBException | MalformedException cause) {
      meters.failedReads.increment();
      database.damage().note(what, cause);
      return new Failed(Cause.DISK, what + " cannot be read: " + EngineException.line(cause));
    }
  }
}
