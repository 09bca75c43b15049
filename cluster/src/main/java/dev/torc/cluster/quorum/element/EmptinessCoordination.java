package dev.torc.cluster.quorum.element;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.cluster.quorum.operation.CompositeCoordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.cluster.quorum.requirement.Requirement;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.option.Level;

/**
 * Looks whether a collection has any element left. If not, its key no longer exists, and a write says so.
 *
 * <p>
 * That write hides only the key itself, and no element. An element that was added meanwhile still answers, and the next
 * write of an element shows the key again. If no quorum answers, the key stays, and the next deletion looks again.
 */
final class EmptinessCoordination extends CompositeCoordination {
  private static final int LOOK = 0;
  private static final int COUNT = 1;
  private static final int EMPTIED = 2;
  /** Most collections have an element among so many. Otherwise all elements are counted. */
  private static final int LOOKED_AT = 16;

  private final Key key;
  private final ValueType type;
  private final Terms terms;

  /** Of the deletion. The key is hidden at a majority, or at this level if it is higher. */
  private final Level level;
  /** The version of the key at the first read. An element that is added later keeps the key. */
  private VersionVector seen;

  EmptinessCoordination(Key key, ValueType type, Terms terms, ReplyTarget target) {
    super(target, terms.timeoutMillis());
    this.key = key;
    this.type = type;
    this.terms = terms.at(Level.QUORUM);
    this.level = terms.level();
  }

  /** A list that is used as a queue has many deleted items. So the first item is found by its order. */
  @Override
  public void start(EventContext context) {
    if (Selected.Range.isOrdered(type)) {
      read(Selected.Range.count(type).atMost(1), COUNT, context);
    } else {
      read(new Selected.Page(type, 0, LOOKED_AT), LOOK, context);
    }
  }

  private void read(Selected selected, int part, EventContext context) {
    context.open(
        new Request.Read(key, terms, context.requirements().read(key, Level.QUORUM, selected).bound(), selected)
            .withoutValues(),
        new ReplyTarget.Part(this, part));
  }

  @Override
  public void onPart(int part, Outcome outcome, EventContext context) {
    long wall = context.now().wallMillis();
    if (part == EMPTIED || !(outcome instanceof Outcome.Found found) || !found.record().isLive(wall)
        || found.record().isOfOtherType(type, wall)) {
      finish(outcome, context);
    } else if (part == LOOK) {
      onFirstPage(found, context);
    } else {
      seen = seen == null ? found.record().version() : seen;
      onCount(found, found.surveys().getFirst(), context);
    }
  }

  private void onFirstPage(Outcome.Found found, EventContext context) {
    if (!found.record().liveElements(context.now().wallMillis()).isEmpty()) {
      finish(found, context);
    } else if (found.lastPlace() < Key.LAST_PLACE) {
      read(Selected.Range.count(type), COUNT, context);
    } else {
      seen = found.record().version();
      empty(found, context);
    }
  }

  private void onCount(Outcome.Found found, Survey survey, EventContext context) {
    if (survey.count() > 0 || !survey.listed().isEmpty()) {
      finish(found, context);
    } else if (survey.next().isPresent()) {
      read(Selected.Range.count(type).atMost(1).behind(survey), COUNT, context);
    } else {
      empty(found, context);
    }
  }

  private void empty(Outcome.Found found, EventContext context) {
    int owners = context.replicas(key, terms).owners();
    context.write(new Request.Write(key,
        found.record().superseding(Content.emptied(type, context.now().wallMillis())), false,
        Causality.after(Context.of(seen)), terms.at(Requirement.atLeastMajority(level, owners))),
        new ReplyTarget.Part(this, EMPTIED));
  }
}
