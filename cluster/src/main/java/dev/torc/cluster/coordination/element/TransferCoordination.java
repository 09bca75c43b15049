package dev.torc.cluster.coordination.element;

import dev.torc.cluster.change.ChangeResult;
import dev.torc.cluster.change.Register;
import dev.torc.cluster.change.ShowElements;
import dev.torc.cluster.coordination.operation.Coordination;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.coordination.ordered.Publications;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Outcome.Reason;
import dev.torc.cluster.message.ReadBound;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.message.Terms;
import dev.torc.cluster.ring.Key;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.storage.Selected;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.time.Hlc;
import dev.torc.cluster.version.Causality;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Context;
import dev.torc.cluster.version.ElementWrite;
import dev.torc.cluster.version.Publication;
import dev.torc.cluster.version.Sibling;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.cluster.version.VersionVector;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.Errors;
import dev.torc.protocol.command.Level;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Gives the elements of a collection to another key, however many they are. Readers of the destination see its old
 * value or all new elements, and never a part of them ({@link Publication}).
 *
 * <ol>
 * <li><b>Copy</b> the elements, one page after the other. Readers do not see them yet. If the source is replaced
 * meanwhile, the copy begins again.
 * <li><b>Show</b> them by one strong operation on the destination ({@link ShowElements}). It also deletes the old
 * value.
 * <li><b>Remove</b> what the source held when the copy began. Elements that were added or changed meanwhile stay there.
 * </ol>
 *
 * <p>
 * If this node stops before the elements are shown, the {@code ElementSweep} removes them. If it stops before the last
 * step, both keys exist.
 */
public final class TransferCoordination extends Coordination {
  private static final int SOURCE = 0;
  private static final int PAGE = 1;
  private static final int SHOW = 2;
  private static final int REMOVE = 3;
  private static final int DESTINATION = 4;
  /** The first of {@link #MOST_WRITES} parts. */
  private static final int COPY = 5;
  /** How many pages are written at a time. */
  private static final int MOST_WRITES = 4;
  /** The numbers of parts grow by this with each attempt. So answers to an earlier attempt are ignored. */
  private static final int PARTS = COPY + MOST_WRITES;

  /** A store performs no other request while it reads or writes a page. */
  private static final int PAGE_ELEMENTS = 500;
  private static final int MOST_ATTEMPTS = 5;

  private final Request.Transfer asked;
  private final Publications publications;
  private int attempts;
  private List<Publication> completed;
  private Publication publication;
  /** The record of the source when the copy began. */
  private StoredRecord source;
  private Content held;
  /** Above {@link Key#LAST_PLACE} after the last page. */
  private int nextPlace;
  private boolean isReading;
  /** The elements of the last page, until their write begins. */
  private List<ElementWrite> read;
  private final Request.Write[] writes = new Request.Write[MOST_WRITES];
  /** How often each of the open writes was sent; 0 if it is not open. */
  private final int[] sent = new int[MOST_WRITES];
  private boolean hasElements;
  private Outcome.Changed shown;

  public TransferCoordination(Request.Transfer asked, Publications publications, ReplyTarget target) {
    super(target, Request.Transfer.MOST_MILLIS);
    this.asked = asked;
    this.publications = publications;
  }

  @Override
  public void start(EventContext context) {
    attempts++;
    read = List.of();
    Arrays.fill(sent, 0);
    isReading = false;
    hasElements = false;
    context.open(new Request.Read(asked.from().key(), terms(asked.from(), Level.QUORUM), ReadBound.NONE), part(SOURCE));
  }

  private ReplyTarget part(int part) {
    return new ReplyTarget.Part(this, attempts * PARTS + part);
  }

  private static Terms terms(Register register, Level level) {
    return new Terms(level, register.replicas(), 0);
  }

  @Override
  public void onPart(int number, Outcome outcome, EventContext context) {
    if (number / PARTS != attempts) {
      return;
    }
    switch (number % PARTS) {
      case SOURCE -> onSource(outcome, context);
      case DESTINATION -> onDestination(outcome, context);
      case PAGE -> onPage(outcome, context);
      case SHOW -> onShown(outcome, context);
      case REMOVE -> onRemoved(outcome, context);
      default -> onCopied(number % PARTS - COPY, outcome, context);
    }
  }

  private void onSource(Outcome outcome, EventContext context) {
    if (!(outcome instanceof Outcome.Found found)) {
      finish(outcome, context);
      return;
    }
    source = found.record();
    var visible = source.latestLive(context.now().wallMillis()).map(Sibling::content);
    if (visible.isEmpty()) {
      finishWithoutSource(context);
    } else if (!visible.get().isCollection()) {
      finish(new Outcome.Refused(Reason.CONTENTION, "the source has got another type of value"), context);
    } else {
      held = visible.get();
      completed = publications.completed();
      context.open(new Request.Read(asked.to().key(), terms(asked.to(), Level.QUORUM), ReadBound.NONE),
          part(DESTINATION));
    }
  }

  private void onDestination(Outcome outcome, EventContext context) {
    if (!(outcome instanceof Outcome.Found found)) {
      finish(outcome, context);
      return;
    }
    long hlc = Math.max(context.seenHlc(), Hlc.atMillis(context.now().wallMillis())) + 1;
    publication = publications.begin(completed, found.record(), Publication.begin(asked.random() + attempts, hlc));
    nextPlace = 0;
    go(context);
  }

  /** Reads a page while those before it are written. */
  private void go(EventContext context) {
    int free = 0;
    while (free < MOST_WRITES && sent[free] > 0) {
      free++;
    }
    if (free < MOST_WRITES && !read.isEmpty()) {
      writes[free] = new Request.Write(asked.to().key(), Content.of(publication.preparing(type())), false,
          Causality.BLIND, terms(asked.to(), Level.QUORUM), Request.Write.NO_LINE, read);
      read = List.of();
      hasElements = true;
      copy(free, context);
    }
    boolean isWritten = read.isEmpty() && Arrays.stream(sent).allMatch(times -> times == 0);
    if (!isReading && read.isEmpty() && nextPlace <= Key.LAST_PLACE) {
      isReading = true;
      context.open(new Request.Read(asked.from().key(), terms(asked.from(), Level.QUORUM), ReadBound.NONE,
          new Selected.Page(type(), nextPlace, PAGE_ELEMENTS)), part(PAGE));
    } else if (!isReading && isWritten && !hasElements) {
      finishWithoutSource(context);
    } else if (!isReading && isWritten) {
      var show = new ShowElements(publication, type(), held.expiresAtMillis(), asked.onlyIfAbsent());
      context.open(new Request.Strong(asked.to().key(), show, terms(asked.to(), Level.STRONG)), part(SHOW));
    }
  }

  private ValueType type() {
    return held.collection().type();
  }

  private void onPage(Outcome outcome, EventContext context) {
    long wall = context.now().wallMillis();
    if (!(outcome instanceof Outcome.Found found)) {
      finish(outcome, context);
      return;
    }
    var deleted = found.record().deleted(wall);
    if (!deleted.equals(source.deleted(wall))) {
      restart(context);
      return;
    }
    isReading = false;
    nextPlace = found.lastPlace() + 1;
    var page = new ArrayList<ElementWrite>();
    found.record().elements().forEach(element -> element.live(deleted, wall)
        .ifPresent(it -> page.add(new ElementWrite(element.id(), it.content()))));
    read = page;
    go(context);
  }

  /** The source was deleted or replaced. Some of the elements may be old ones, and others new. */
  private void restart(EventContext context) {
    if (attempts < MOST_ATTEMPTS) {
      start(context);
    } else {
      finish(new Outcome.Refused(Reason.CONTENTION, "the source was replaced " + attempts + " times meanwhile"),
          context);
    }
  }

  private void copy(int write, EventContext context) {
    sent[write]++;
    context.open(writes[write], part(COPY + write));
  }

  /** Readers do not see the elements yet. So the write can be repeated, and an uncertain one counts as not applied. */
  private void onCopied(int write, Outcome outcome, EventContext context) {
    switch (outcome) {
      case Outcome.Written written -> {
        sent[write] = 0;
        go(context);
      }
      case Outcome.Uncertain uncertain when sent[write] < MOST_ATTEMPTS -> copy(write, context);
      case Outcome.Uncertain uncertain ->
        finish(new Outcome.Refused(Reason.WRITE_LEVEL, "the copy was not confirmed: " + uncertain.detail()), context);
      default -> finish(outcome, context);
    }
  }

  private void onShown(Outcome outcome, EventContext context) {
    if (outcome instanceof Outcome.Changed it && it.result() instanceof ChangeResult.Done done && done.isDone()) {
      shown = it;
      publications.onShown(publication);
    }
    if (asked.moves() && shown != null) {
      context.open(new Request.Write(asked.from().key(), source.superseding(Content.TOMBSTONE), false,
          Causality.after(Context.of(source.version())), terms(asked.from(), Level.QUORUM)),
          part(REMOVE));
    } else {
      finish(outcome, context);
    }
  }

  private void onRemoved(Outcome outcome, EventContext context) {
    finish(outcome instanceof Outcome.Written
        ? shown
        : new Outcome.Uncertain("the destination has the value, but the source may still exist"), context);
  }

  private void finishWithoutSource(EventContext context) {
    var result = asked.moves()
        ? new ChangeResult.Refused(Errors.NO_SUCH_KEY)
        : new ChangeResult.Done(false, Optional.empty());
    finish(new Outcome.Changed(result, VersionVector.EMPTY, 0), context);
  }

  private void finish(Outcome outcome, EventContext context) {
    context.reply(this, outcome);
    context.end(this);
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {}

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {}

  @Override
  public void onTimeout(EventContext context) {
    finish(new Outcome.Uncertain("the collection was not copied" + within(context)), context);
  }
}
