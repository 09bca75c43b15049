package dev.torc.cluster.coordination.element;

import dev.torc.cluster.change.Change;
import dev.torc.cluster.change.ChangeResult;
import dev.torc.cluster.change.ElementChange;
import dev.torc.cluster.coordination.operation.Coordination;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.Refusals;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.ring.Key;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.version.Element;
import dev.torc.cluster.version.ElementWrite;
import dev.torc.cluster.version.ItemName;
import dev.torc.cluster.version.VersionVector;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.Condition;
import dev.torc.protocol.command.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Removes elements from an end of a list or a sorted set, and returns them.
 *
 * <ol>
 * <li><b>Ask</b> the first live replica for elements that no other client is removing ({@link OfferCoordination}).
 * <li><b>Add</b> the element to the other list, if it is moved. If this node dies now, it is in both lists, and not in
 * none.
 * <li><b>Remove</b> each of them by a strong operation. So each element is given once, whichever replicas have offered
 * it. This node opens that operation, so it learns the result also if a replica dies. It has a timeout of its own,
 * because an element can be lost if the result comes too late.
 * <li>If another client was faster, <b>take back</b> what was added, and <b>ask again</b>.
 * <li><b>Look</b> whether any element is left ({@link EmptinessCoordination}), if nothing else was offered.
 * </ol>
 */
public final class PopCoordination extends Coordination {
  private static final int OFFER = -1;
  private static final int ADD = -2;
  private static final int TAKE_BACK = -3;
  private static final int LOOK = -4;
  /** A pop ends with fewer elements than its count once they have this size. Its reply could not be refused. */
  private static final long ENOUGH_BYTES = 16 << 20;
  /** What an element takes in memory, apart from its name and its value. */
  private static final long ELEMENT_BYTES = 150;
  private static final Change REMOVE = new Change.Remove(Condition.ALWAYS, false);

  private final Request.Pop asked;
  private final List<ElementWrite> removed = new ArrayList<>();
  /** The elements that are being removed, in their order. */
  private List<ElementWrite> offered = List.of();
  private Outcome[] outcomes;
  private int open;
  private long removedBytes;
  /** What deletions of the whole key have removed. */
  private VersionVector deleted = VersionVector.EMPTY;
  /** The item in the other list; null if there is none. */
  private Key added;
  /** The outcome after the item in the other list is removed; null if another element is tried. */
  private Outcome failure;
  private boolean hasMore;

  public PopCoordination(Request.Pop asked, ReplyTarget target) {
    super(target, asked.terms().timeoutMillis());
    this.asked = asked;
  }

  @Override
  public void start(EventContext context) {
    int count = Math.min(asked.count() - removed.size(), Request.Offer.MOST);
    context.open(new Request.Offer(asked.key(), asked.type(), asked.isReversed(), count,
        asked.terms().within(leftMillis(context))), new ReplyTarget.Part(this, OFFER));
  }

  @Override
  public void onPart(int part, Outcome outcome, EventContext context) {
    switch (part) {
      case OFFER -> onOffer(outcome, context);
      case ADD -> onAdded(outcome, context);
      case TAKE_BACK -> conclude(context);
      case LOOK -> finish(new Outcome.Popped(removed, hasMore), context);
      default -> {
        outcomes[part] = outcome;
        if (--open == 0) {
          onRemoved(context);
        }
      }
    }
  }

  private void onOffer(Outcome outcome, EventContext context) {
    if (!(outcome instanceof Outcome.Offered offer)) {
      finish(removed.isEmpty() ? outcome : new Outcome.Popped(removed, hasMore), context);
      return;
    }
    long wall = context.now().wallMillis();
    deleted = offer.record().deleted(wall);
    var ascending = Comparator.comparing((ElementWrite it) -> Element.order(asked.type(), Element.name(it.id()),
        it.content().value()));
    offered = offer.record().elements().stream()
        .flatMap(it -> it.live(deleted, wall).map(value -> new ElementWrite(it.id(), value.content())).stream())
        .sorted(asked.isReversed() ? ascending.reversed() : ascending).toList();
    hasMore = offer.hasMore();
    if (offered.isEmpty()) {
      again(hasMore, context);
    } else if (asked.to().isPresent()) {
      var to = asked.to().get();
      context.open(Request.WriteElements.push(to.key(), List.of(offered.getFirst().content()), false, to.push(),
          asked.terms().at(Level.QUORUM)), new ReplyTarget.Part(this, ADD));
    } else {
      remove(context);
    }
  }

  private void onAdded(Outcome outcome, EventContext context) {
    if (outcome instanceof Outcome.Replaced replaced) {
      var to = asked.to().orElseThrow();
      var name = ItemName.pushed(to.push().side(), replaced.before().version().greatestHlc(), to.push().random(), 0);
      added = to.key().element(Element.id(ValueType.LIST, name));
      remove(context);
    } else {
      finish(outcome, context);
    }
  }

  private void remove(EventContext context) {
    outcomes = new Outcome[offered.size()];
    open = outcomes.length;
    var change = new ElementChange(deleted, REMOVE);
    for (int i = 0; i < outcomes.length; i++) {
      context.open(new Request.Strong(asked.key().element(offered.get(i).id()), change, asked.terms()),
          new ReplyTarget.Part(this, i));
    }
  }

  private void onRemoved(EventContext context) {
    failure = null;
    for (int i = 0; i < outcomes.length; i++) {
      if (!(outcomes[i] instanceof Outcome.Changed changed)) {
        failure = failure instanceof Outcome.Uncertain ? failure : outcomes[i];
      } else if (changed.result() instanceof ChangeResult.Done done && done.isDone()) {
        removed.add(offered.get(i));
        removedBytes += offered.get(i).id().size() + offered.get(i).content().value().size() + ELEMENT_BYTES;
      }
    }
    if (added != null && removed.isEmpty() && !(failure instanceof Outcome.Uncertain)) {
      context.open(new Request.Strong(added, new ElementChange(VersionVector.EMPTY, REMOVE), asked.terms()),
          new ReplyTarget.Part(this, TAKE_BACK));
      added = null;
    } else {
      conclude(context);
    }
  }

  private void conclude(EventContext context) {
    if (failure != null) {
      finish(removed.isEmpty() ? failure : new Outcome.Popped(removed, hasMore), context);
    } else {
      again(hasMore || removed.isEmpty(), context);
    }
  }

  /** @param mayFind whether another offer may have elements */
  private void again(boolean mayFind, EventContext context) {
    boolean wantsMore = mayFind && removed.size() < asked.count() && removedBytes < ENOUGH_BYTES;
    if (wantsMore && leftMillis(context) > 1) {
      start(context);
    } else if (wantsMore && removed.isEmpty()) {
      finish(Refusals.contention(within(context)), context);
    } else if (!hasMore && !removed.isEmpty()) {
      context.open(
          new EmptinessCoordination(asked.key(), asked.type(), asked.terms(), new ReplyTarget.Part(this, LOOK)));
    } else {
      finish(new Outcome.Popped(removed, hasMore), context);
    }
  }

  private void finish(Outcome outcome, EventContext context) {
    context.reply(this, outcome);
    context.end(this);
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {}

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {}

  /** The outcome of a part ends this operation. */
  @Override
  public void onTimeout(EventContext context) {}
}
