package dev.torc.engine.store;

import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.storage.AnswerSizes;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.LendStep;
import dev.torc.cluster.data.storage.StepContext;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Parts;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.engine.scan.Listings;
import dev.torc.engine.scan.StoreMeters;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Answers reads whose records are all in the cache. Such a read never waits for the disk. A {@link LendStep} is one
 * too, unless its dot needs a new {@link ClockLease}.
 */
final class CachedReads {
  private final HotRecords hot;
  private final StepContext context;
  private final Listings listings;
  private final StoreMeters meters;
  private final BooleanSupplier mayLend;

  /** @param mayLend whether the disk takes values, and its lease covers the last reading of the clock */
  CachedReads(HotRecords hot, StepContext context, Listings listings, StoreMeters meters, BooleanSupplier mayLend) {
    this.mayLend = mayLend;
    this.listings = listings;
    this.hot = hot;
    this.context = context;
    this.meters = meters;
  }

  /** The answers to the first steps, up to one that is no such read. The shard takes over after many bytes. */
  List<StoreAnswer> answers(List<StoreStep> steps, Ring ring) {
    var answers = new ArrayList<StoreAnswer>(steps.size());
    long bytes = 0;
    for (int i = 0, loaded = 0; i < steps.size(); i++) {
      loaded = i < loaded ? loaded : hot.load(steps, i);
      var answer = EpochStep.isOutdated(steps.get(i), ring) ? null : answer(EpochStep.within(steps.get(i)));
      bytes += answer == null ? 0 : AnswerSizes.of(answer);
      if (answer == null || bytes > Outlines.PIECE_BYTES) {
        break;
      }
      answers.add(answer);
    }
    return answers;
  }

  /** Null if the step is no such read. */
  private StoreAnswer answer(StoreStep step) {
    return switch (step) {
      case StoreStep.Fetch fetch -> answer(fetch);
      case StoreStep.FetchPage fetch -> answer(fetch);
      case StoreStep.Look look -> listings.lookCached(look, context);
      case LendStep lend -> answer(lend);
      default -> null;
    };
  }

  /** The step moves the clock, so the lease is tested after it. A dot that is not handed out leaves only a gap. */
  private StoreAnswer answer(LendStep lend) {
    var record = hot.mayHave(lend.key()) ? hot.record(lend.key()) : StoredRecord.EMPTY;
    var answer = record == null ? null : lend.apply(record, context).answer();
    if (answer == null || !mayLend.getAsBoolean()) {
      return null;
    }
    meters.hotHits.add(hot.hits(1));
    return answer;
  }

  private StoreAnswer answer(StoreStep.Fetch fetch) {
    var record = hot.record(fetch.key());
    record = record == null && !hot.mayHave(fetch.key()) ? StoredRecord.EMPTY : record;
    if (record == null) {
      return null;
    }
    if (!fetch.elements().isEmpty()) {
      var elements = new ArrayList<Element>(fetch.elements().size());
      long bytes = 0;
      for (var id : fetch.elements()) {
        var element = hot.record(fetch.key().element(id));
        bytes += element == null ? 0 : element.heldBytes();
        if (element == null || bytes > Outlines.PIECE_BYTES) {
          return null;
        }
        elements.add(new Element(id, element));
      }
      record = Parts.together(record, elements);
    }
    meters.hotHits.add(hot.hits(1 + fetch.elements().size()));
    return fetch.apply(record, context).answer();
  }

  private StoreAnswer answer(StoreStep.FetchPage fetch) {
    var own = hot.record(fetch.key());
    var page = own == null ? null : hot.page(fetch, own);
    return page == null
        ? null
        : StoreAnswer.CatchingUp.unless(fetch.key().slot(), context, page);
  }
}
