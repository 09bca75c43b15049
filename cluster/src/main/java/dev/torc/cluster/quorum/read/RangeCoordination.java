package dev.torc.cluster.quorum.read;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.CompositeCoordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.Refusals;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;

/**
 * Reads elements in the order of their collection, or their number. No replica sends the whole collection.
 *
 * <ol>
 * <li><b>Survey.</b> R replicas answer with the elements of the range that they hold, and with a sum of all elements of
 * the collection. If the sums are equal, the collections are. Then one of these answers is the result.
 * <li><b>Compare.</b> Otherwise a write is on its way, or a replica has missed one. The replicas are asked again. They
 * send the elements that may differ with their records, and leave them out of the rest. These records are merged and
 * repaired as in every read ({@link ReadCoordination}). So a later read cannot return an older value.
 * <li><b>Repair.</b> If the sums still differ, a replica has missed older writes. A list of the first elements is
 * returned all the same if the replicas agree on it. For a number, all elements are read and repaired.
 * </ol>
 *
 * <p>
 * Each element with an acknowledged value is in the result, because one of R replicas has that value in its list.
 *
 * <p>
 * The outcome has one {@link Survey}, of the merged elements. A page may be short without being the last one. Only the
 * number of all elements comes with their sum.
 */
public final class RangeCoordination extends CompositeCoordination {
  private static final int SURVEY = 0;
  private static final int PAGE = 1;
  /** How often the replicas are asked until all elements are repaired. */
  private static final int ATTEMPTS = 5;
  /** How often they are asked for elements that have changed since the last answer. */
  private static final int ATTEMPTS_FOR_CHANGES = 2;
  private static final int ELEMENTS_OF_PAGE = 1_000;

  private final Request.Read read;
  private Selected.Range range;
  /** The ids of elements in which the replicas may differ. */
  private final TreeSet<Bytes> apart = new TreeSet<>();
  private int attempts;
  private boolean isRepaired;
  /** While all elements are read: how many there are so far, and their sum. */
  private long counted;
  private long sum;
  /** The first page. Its version covers no element that was added after the begin. */
  private Outcome.Found firstPage;

  public RangeCoordination(Request.Read read, Selected.Range range, ReplyTarget target) {
    super(target, read.terms().timeoutMillis());
    this.read = read;
    this.range = range;
  }

  @Override
  public void start(EventContext context) {
    survey(context);
  }

  private void survey(EventContext context) {
    open(RangeMerge.asked(range, List.copyOf(apart)), SURVEY, context);
  }

  private void open(Selected selected, int part, EventContext context) {
    context.open(new ReadCoordination(new Request.Read(read.key(), read.terms(), read.bound(), selected),
        new ReplyTarget.Part(this, part), context));
  }

  @Override
  public void onPart(int part, Outcome outcome, EventContext context) {
    long wall = context.now().wallMillis();
    if (!(outcome instanceof Outcome.Found found)) {
      finish(outcome, context);
    } else if (!found.record().mayHaveElements(range.type(), wall)) {
      finish(found, RangeMerge.NOTHING, context);
    } else if (part == SURVEY) {
      onSurveys(found, new RangeMerge(range, found.record(), List.copyOf(apart), wall), context);
    } else {
      onPage(found, context);
    }
  }

  private void onSurveys(Outcome.Found found, RangeMerge merge, EventContext context) {
    var surveys = found.surveys();
    boolean isCounting = surveys.stream().anyMatch(survey -> !survey.isCounted());
    if (!surveys.isEmpty() && isCounting && range.needsSum()) {
      survey(context);
    } else if (!surveys.isEmpty() && !isCounting && surveys.stream().mapToLong(Survey::sum).distinct().count() == 1) {
      sum = surveys.getFirst().sum() ^ sum(found.record());
      finish(found, merge.with(surveys.getFirst()), context);
    } else if (!surveys.isEmpty() && range.isByPlace() && range.limit() > 0 && range.skipped() > 0) {
      drawNear(found, surveys.getFirst(), context);
    } else if (attempts < ATTEMPTS && (surveys.isEmpty() || range.needsSum()
        || merge.isOpen(surveys, attempts < ATTEMPTS_FOR_CHANGES))) {
      attempts++;
      apart.addAll(merge.differing(surveys));
      survey(context);
    } else if (surveys.isEmpty()) {
      finish(Refusals.differingElements(), context);
    } else if (!range.needsSum()) {
      finish(found, merge.with(merge.common(surveys)), context);
    } else if (!isRepaired) {
      page(0, context);
    } else {
      finish(Refusals.differingElements(), context);
    }
  }

  /**
   * Only a random draw skips elements by their places. It needs no exact rank. So one replica chooses the place, and R
   * replicas list the elements from there. That needs no equal sums.
   */
  private void drawNear(Outcome.Found found, Survey chosen, EventContext context) {
    if (chosen.listed().isEmpty()) {
      finish(found, RangeMerge.NOTHING, context);
      return;
    }
    range = new Selected.Range(range.type(), Optional.of(Selected.Range.orderByPlace(chosen.listed().getFirst().id())),
        range.to(), false, 0, range.limit(), List.of(), true, OptionalLong.empty());
    survey(context);
  }

  private void page(int fromPlace, EventContext context) {
    open(new Selected.Page(range.type(), fromPlace, ELEMENTS_OF_PAGE), PAGE, context);
  }

  private void onPage(Outcome.Found found, EventContext context) {
    firstPage = firstPage == null ? found : firstPage;
    counted += RangeMerge.count(range, found.record(), context.now().wallMillis());
    sum ^= sum(found.record());
    if (found.lastPlace() < Key.LAST_PLACE) {
      page(found.lastPlace() + 1, context);
    } else if (range.limit() == 0) {
      finish(firstPage, RangeMerge.counted(counted), context);
    } else {
      isRepaired = true;
      attempts = 0;
      apart.clear();
      survey(context);
    }
  }

  /** What the elements in this record of the key add to the sum. */
  private long sum(StoredRecord record) {
    var deleted = record.deleted(0);
    long added = 0;
    for (var element : record.elements()) {
      added ^= Survey.hash(read.key().element(element.id()), element.record(), deleted);
    }
    return added;
  }

  private void finish(Outcome.Found found, Survey merged, EventContext context) {
    StoredRecord own = found.record().withElements(List.of());
    var survey = range.isWhole() ? merged.withSum(sum) : merged;
    finish(new Outcome.Found(own, found.replicas(), found.staleMillis(), found.lastPlace(), List.of(survey)), context);
  }
}
