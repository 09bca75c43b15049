package dev.torc.cluster.quorum.element;

import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.ElementWrite;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.CompositeCoordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.Refusals;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.protocol.command.option.Level;
import java.util.Optional;

/**
 * Adds, replaces or deletes elements of a collection.
 *
 * <ol>
 * <li><b>Read</b> the elements at a quorum. This finds a key of another type, and which elements exist.
 * <li><b>Write</b> all elements at once. The write supersedes what was read. So a deletion removes each value that a
 * quorum had acknowledged, and an element that is added at the same time stays.
 * <li><b>Look</b> whether a deletion has left any element ({@link EmptinessCoordination}).
 * </ol>
 */
public final class ElementsCoordination extends CompositeCoordination {
  private static final int READ = 0;
  private static final int WRITE = 1;
  private static final int LOOK = 2;

  private final Request.WriteElements asked;
  private Outcome.Replaced replaced;

  public ElementsCoordination(Request.WriteElements asked, ReplyTarget target) {
    super(target, asked.terms().timeoutMillis());
    this.asked = asked;
  }

  @Override
  public void start(EventContext context) {
    if (asked.terms().level() == Level.STRONG) {
      finish(Refusals.strongElements(), context);
      return;
    }
    var ids = new Selected.Ids(asked.writes().stream().map(ElementWrite::id).toList());
    context.open(
        new Request.Read(asked.key(), asked.terms().at(readLevel()), asked.bound().ofWrite(), ids).withoutValues(),
        new ReplyTarget.Part(this, READ));
  }

  /** A write at one node needs no more than that for its read. */
  private Level readLevel() {
    return asked.terms().level() == Level.ANY ? Level.ONE : asked.terms().level();
  }

  @Override
  public void onPart(int part, Outcome outcome, EventContext context) {
    switch (part) {
      case READ -> onRead(outcome, context);
      case WRITE -> onWritten(outcome, context);
      default -> finish(outcome instanceof Outcome.Written hidden ? withHiding(hidden) : replaced, context);
    }
  }

  /** The client has also seen the write that has hidden the empty key. */
  private Outcome withHiding(Outcome.Written hidden) {
    return new Outcome.Replaced(replaced.before(), replaced.written().map(it -> new Outcome.Written(it.dot(),
        it.existed(), Context.of(it.context().version().with(hidden.dot())), it.replicas())), replaced.ids());
  }

  private void onRead(Outcome outcome, EventContext context) {
    if (!(outcome instanceof Outcome.Found found)) {
      finish(outcome, context);
      return;
    }
    long wall = context.now().wallMillis();
    if (!asked.replaces() && found.record().isOfOtherType(asked.type(), wall)) {
      finish(Refusals.wrongType(), context);
      return;
    }
    var deleted = found.record().deleted(wall);
    var writes = asked.writes().stream().filter(write -> !write.content().isTombstone()
        || found.record().find(write.id(), deleted, wall).isPresent()).toList();
    replaced = new Outcome.Replaced(found.record(), Optional.empty(), writes.stream().map(ElementWrite::id).toList());
    if (writes.isEmpty()) {
      finishOrLook(asked.writes().isEmpty(), context);
      return;
    }
    var state = CollectionState.of(asked.type());
    var content = asked.replaces()
        ? found.record().replacement(state.replacing(), asked.expiresAtMillis(), wall)
        : Content.of(state.deleting(deleted));
    var seen = seen(found.record(), deleted);
    var causality = asked.after().isPresent()
        ? new Causality(asked.after(), Context.NOTHING, asked.bound().latestOnly())
        : new Causality(Optional.empty(), Context.of(seen), false);
    var write = new Request.Write(asked.key(), content, false, causality, asked.terms(), Request.Write.NO_LINE, writes);
    var part = new ReplyTarget.Part(this, WRITE);
    asked.bound().holder().ifPresentOrElse(holder -> context.writeAt(holder, write, part),
        () -> context.write(write, part));
  }

  private static VersionVector seen(StoredRecord record, VersionVector deleted) {
    var seen = VersionVector.EMPTY;
    for (var element : record.elements()) {
      seen = seen.merge(element.record().seenVersion(deleted));
    }
    return seen;
  }

  private void onWritten(Outcome outcome, EventContext context) {
    if (!(outcome instanceof Outcome.Written written)) {
      finish(outcome, context);
      return;
    }
    replaced = new Outcome.Replaced(replaced.before(), Optional.of(written), replaced.ids());
    finishOrLook(asked.writes().stream().allMatch(write -> write.content().isTombstone()), context);
  }

  private void finishOrLook(boolean looks, EventContext context) {
    if (looks) {
      var part = new ReplyTarget.Part(this, LOOK);
      context.open(new EmptinessCoordination(asked.key(), asked.type(), asked.terms(), part));
    } else {
      finish(replaced, context);
    }
  }
}
