package dev.torc.cluster.commit.ordered;

import dev.torc.cluster.commit.executor.Executor;
import dev.torc.cluster.commit.executor.KeyClaim;
import dev.torc.cluster.commit.level.GatherCoordination;
import dev.torc.cluster.commit.level.KeyLevels;
import dev.torc.cluster.data.batch.Work;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.ElementWrite;
import dev.torc.cluster.data.version.Publication;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.cluster.quorum.operation.CompositeCoordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.Refusals;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Replaces a key by the copy of a collection that is too large for a batch. Readers see the old value or all new
 * elements ({@link Publication}).
 *
 * <ol>
 * <li><b>Claim</b> the source, if an earlier attempt could not follow its changes. Its ordered writes wait then.
 * <li><b>Stage</b> the elements on a majority, one page after the other. Readers do not see them yet.
 * <li><b>Publish</b> them by one ordered request, which also writes what has changed in the source meanwhile. Each page
 * is on a majority, so replicas with equal fingerprints have all of them.
 * <li><b>Gather</b> the key at a level above a majority, because its further replicas may lack pages.
 * </ol>
 *
 * <p>
 * Elements that are never published are removed by the {@code ElementSweep}.
 */
public final class PublicationCoordination extends CompositeCoordination {
  private static final int SOURCE = 0;
  private static final int DESTINATION = 1;
  private static final int PAGE = 2;
  private static final int PUBLISH = 3;
  private static final int LEVEL = 4;

  /** The first of {@link #MOST_WRITES} parts. */
  private static final int STAGE = 5;
  private static final int MOST_WRITES = 4;

  /** A store performs no other request while it reads or writes a page. */
  private static final int PAGE_ELEMENTS = 500;
  private static final int PAGE_BYTES = 1 << 20;
  private static final int MOST_SENDS = 5;
  /** A page shares the queues between the nodes with the writes of earlier pages, and with other clients. */
  private static final int MOST_PAUSES = 50;
  private static final long PAUSE_MILLIS = 50;
  private static final Outcome CHANGED = new Outcome.Refused(Outcome.Reason.CONTENTION,
      "the command is too large for one batch, and its source has changed while it was copied; nothing was applied");

  private final Request.Publish asked;
  private final Executor own;
  private final Publications publications;
  private List<Publication> completed;
  private Publication publication;
  /** Null unless the source is claimed. */
  private KeyClaim claim;
  private final Deque<ElementWrite> unstaged = new ArrayDeque<>();

  /** The record of the source as it was at the beginning, and its value. */
  private StoredRecord original;
  private Content collection;
  private long staged;

  /** Where the next page of the source begins; above {@link Key#LAST_PLACE} if there is none. */
  private int nextPlace;
  private Outcome published;
  private boolean isReading;
  /** How often the next page has found no room. */
  private int pauses;
  private boolean writesAlone;
  /** The elements of one write. They are fewer if the destination has large values of the same names. */
  private int writtenElements = PAGE_ELEMENTS;
  private final Request.Write[] writes = new Request.Write[MOST_WRITES];

  /** How often each of the open writes was sent; 0 if it is not open. */
  private final int[] sent = new int[MOST_WRITES];

  public PublicationCoordination(Request.Publish asked, Executor own, Publications publications, ReplyTarget target) {
    super(target, Request.Publish.MOST_MILLIS);
    this.asked = asked;
    this.own = own;
    this.publications = publications;
  }

  @Override
  public void start(EventContext context) {
    completed = publications.completed();
    if (!asked.claims()) {
      read(asked.from(), Selected.NONE, SOURCE, context);
      return;
    }
    // No executor has this name, so no write passes until the publishing one takes the claim over.
    claim = new KeyClaim(Work.Publish.claimId(asked.from(), asked.to()), 0, ~own.name(), List.of(asked.from()),
        leftMillis(context), (state, later) -> {
          if (state == KeyClaim.State.GRANTED) {
            read(asked.from(), Selected.NONE, SOURCE, later);
          }
        });
    context.open(claim);
  }

  private void read(Key key, Selected selected, int part, EventContext context) {
    var read = context.requirements().read(key, Level.QUORUM, selected);
    context.open(part == PAGE ? read : read.withoutValues(), new ReplyTarget.Part(this, part));
  }

  private Terms terms(Key key, EventContext context) {
    return new Terms(Level.QUORUM, context.place(key).replicas(), 0);
  }

  @Override
  public void onPart(int part, Outcome outcome, EventContext context) {
    if (part >= STAGE) {
      onStaged(part - STAGE, outcome, context);
    } else if (part == LEVEL) {
      finish(outcome instanceof Outcome.Refused missed
          ? new Outcome.Uncertain("the command is applied on a majority, but " + missed.detail().replace("read ", ""))
          : published, context);
    } else if (part == PAGE && Refusals.lacksRoom(outcome) && pauses++ < MOST_PAUSES) {
      context.wakeAfter(this, PAUSE_MILLIS);
    } else if (!(outcome instanceof Outcome.Found found)) {
      onPublished(outcome, context);
    } else if (part == SOURCE) {
      onSource(found.record(), context);
    } else if (part == DESTINATION) {
      onDestination(found.record(), context);
    } else {
      onPage(found, context);
    }
  }

  @Override
  public void onWake(EventContext context) {
    isReading = false;
    goOn(context);
  }

  private void onSource(StoredRecord source, EventContext context) {
    var held = source.latestLive(context.now().wallMillis()).map(Sibling::content).filter(Content::isCollection);
    if (held.isEmpty()) {
      finish(CHANGED, context);
      return;
    }
    collection = held.get();
    original = source;
    read(asked.to(), Selected.NONE, DESTINATION, context);
  }

  private void onDestination(StoredRecord destination, EventContext context) {
    if (asked.onlyIfAbsent() && destination.isLive(context.now().wallMillis())) {
      finish(new Outcome.Swapped(false, Optional.empty(), Context.of(destination.version())), context);
      return;
    }
    long hlc = Math.max(context.seenHlc(), Hlc.atMillis(context.now().wallMillis()));
    // The actor may be one whose earlier values were purged here.
    hlc = Math.max(hlc, destination.deletedForGood().greatestHlc());
    hlc = Math.max(hlc, original.version().greatestHlc());
    publication = publications.begin(completed, destination, Publication.begin(asked.random(), hlc + 1));
    goOn(context);
  }

  private void onPage(Outcome.Found found, EventContext context) {
    var deleted = found.record().deleted(0);
    if (!deleted.equals(original.deleted(0))) {
      finish(CHANGED, context);
      return;
    }
    isReading = false;
    pauses = 0;
    nextPlace = found.lastPlace() + 1;
    var written = original.written();
    for (var element : found.record().elements()) {
      var live = element.live(deleted, 0).map(Sibling::content);
      if (live.isPresent() && !element.hasChangedSince(written, deleted)) {
        unstaged.add(new ElementWrite(element.id(), Content.of(live.get().value(), live.get().expiresAtMillis())));
        staged++;
      }
    }
    goOn(context);
  }

  /** Reads a page while those before it are written. */
  private void goOn(EventContext context) {
    for (int free = 0; free < MOST_WRITES && !unstaged.isEmpty() && hasRoom(); free++) {
      if (sent[free] == 0) {
        writes[free] = new Request.Write(asked.to(), Content.of(publication.preparing(type())), false,
            Causality.BLIND, terms(asked.to(), context), Request.Write.NO_LINE, nextPage());
        stage(free, context);
      }
    }
    if (isReading || !unstaged.isEmpty() || !hasRoom() || !context.isOpen(this)) {
      return;
    }
    if (nextPlace <= Key.LAST_PLACE) {
      isReading = true;
      read(asked.from(), new Selected.Page(type(), nextPlace, PAGE_ELEMENTS), PAGE,
          context);
    } else if (Arrays.stream(sent).allMatch(times -> times == 0)) {
      publish(context);
    }
  }

  private void publish(EventContext context) {
    if (claim != null) {
      context.end(claim);
    }
    var work = new Work.Publish(publication, type(), collection.expiresAtMillis(), asked.onlyIfAbsent(),
        List.of(new Work.Publish.Source(asked.from(), original.version())),
        Optional.of(new Work.Publish.Copy(asked.moves(), original.deleted(0), original.written(), staged)));
    context.open(OrderedCoordination.of(asked.to(), work, asked.levels(), own, new ReplyTarget.Part(this, PUBLISH),
        CHANGED, context));
  }

  private ValueType type() {
    return collection.collection().type();
  }

  /** A single element may be larger than several pages. */
  private boolean hasRoom() {
    var open = Arrays.stream(writes).filter(Objects::nonNull).toList();
    return writesAlone
        ? open.isEmpty()
        : open.stream().mapToLong(Request.Write::valueBytes).sum() < (long) MOST_WRITES * PAGE_BYTES;
  }

  private List<ElementWrite> nextPage() {
    var page = new ArrayList<ElementWrite>();
    for (long bytes = 0; !unstaged.isEmpty() && page.size() < writtenElements && bytes < PAGE_BYTES;) {
      page.add(unstaged.poll());
      bytes += page.getLast().id().size() + page.getLast().content().value().size();
    }
    page.sort(Comparator.comparing(ElementWrite::id));
    return page;
  }

  private void stage(int write, EventContext context) {
    sent[write]++;
    context.write(writes[write], new ReplyTarget.Part(this, STAGE + write));
  }

  /** Readers do not see the elements yet. So the write can be repeated, and an uncertain one counts as not applied. */
  private void onStaged(int write, Outcome outcome, EventContext context) {
    switch (outcome) {
      case Outcome.Written written -> {
        writtenElements = Math.min(PAGE_ELEMENTS, writtenElements + 1 + writtenElements / 4);
        free(write, context);
      }
      case Outcome.Refused refused when refused.reason() == Outcome.Reason.SIBLINGS
          && writes[write].elements().size() > 1 -> {
        writtenElements = writes[write].elements().size() / 2;
        stageLaterAlone(write, context);
      }
      case Outcome.Refused refused when refused.reason() == Outcome.Reason.BUSY && hasSeveralOpen() ->
        stageLaterAlone(write, context);
      case Outcome.Refused refused when refused.reason() == Outcome.Reason.BUSY && sent[write] < MOST_SENDS ->
        stage(write, context);
      case Outcome.Uncertain uncertain when hasSeveralOpen() -> stageLaterAlone(write, context);
      case Outcome.Uncertain uncertain when sent[write] < MOST_SENDS -> stage(write, context);
      case Outcome.Uncertain uncertain ->
        finish(new Outcome.Refused(Outcome.Reason.WRITE_LEVEL, "the copy was not confirmed: " + uncertain.detail()),
            context);
      default -> finish(outcome, context);
    }
  }

  private boolean hasSeveralOpen() {
    return Arrays.stream(sent).filter(times -> times > 0).count() > 1;
  }

  /** The answer to a write has the destination's values of the same names. Several answers may not fit at once. */
  private void stageLaterAlone(int write, EventContext context) {
    writesAlone = true;
    unstaged.addAll(writes[write].elements());
    free(write, context);
  }

  private void free(int write, EventContext context) {
    sent[write] = 0;
    writes[write] = null;
    goOn(context);
  }

  private void onPublished(Outcome outcome, EventContext context) {
    if (outcome instanceof Outcome.Swapped swapped && swapped.isDone()) {
      publications.onShown(publication);
      var level = new KeyLevels(asked.levels().in(context.ring().dataCenter(context.self())), false, List.of(),
          context.requirements(), context.ring()).write(asked.to());
      if (!level.isMajority()) {
        published = outcome;
        context.open(GatherCoordination.of(asked.to(), level, context.config().maxTimeoutMillis(),
            new ReplyTarget.Part(this, LEVEL)));
        return;
      }
    }
    finish(outcome, context);
  }

  @Override
  protected void finish(Outcome outcome, EventContext context) {
    if (claim != null) {
      claim.release(context);
    }
    context.end(this);
    context.reply(this, outcome);
  }

  @Override
  public void onTimeout(EventContext context) {
    finish(new Outcome.Uncertain("the collection was not copied" + within(context)), context);
  }
}
