package dev.torc.cluster.quorum.write;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.CompositeCoordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import java.util.TreeSet;

/**
 * On how many replicas several writes are: the lowest number of all of them. A {@link HoldersCoordination} counts the
 * replicas of each write.
 */
public final class ConfirmCoordination extends CompositeCoordination {
  /** The parts end at their own timeouts, and this operation after them. */
  private static final long GRACE_MILLIS = 1_000;

  private final Request.Confirm confirm;
  private int missing;
  private int others = Integer.MAX_VALUE;
  private boolean self = true;
  private boolean isAll = true;

  public ConfirmCoordination(Request.Confirm confirm, ReplyTarget target) {
    super(target, confirm.timeoutMillis() + GRACE_MILLIS);
    this.confirm = confirm;
  }

  @Override
  public void start(EventContext context) {
    missing = confirm.writes().size();
    if (missing == 0) {
      int replicas = Math.min(context.ring().replicas(), context.ring().members().size());
      finish(new Outcome.Confirmed(replicas - 1, true, true), context);
    }
    var compared = new TreeSet<Key>();
    for (var write : confirm.writes()) {
      boolean mayRepair = write.elements().isEmpty() && compared.add(write.key());
      context.open(new HoldersCoordination(write, confirm, mayRepair, new ReplyTarget.Part(this)));
    }
  }

  @Override
  public void onPart(Outcome outcome, EventContext context) {
    if (outcome instanceof Outcome.Confirmed confirmed) {
      others = Math.min(others, confirmed.others());
      self &= confirmed.self();
      isAll &= confirmed.isAll();
    }
    if (--missing == 0) {
      finish(new Outcome.Confirmed(others, self, isAll), context);
    }
  }

  @Override
  public void onTimeout(EventContext context) {
    finish(new Outcome.Confirmed(0, false, false), context);
  }
}
