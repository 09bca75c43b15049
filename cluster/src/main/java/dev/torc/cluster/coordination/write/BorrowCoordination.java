package dev.torc.cluster.coordination.write;

import dev.torc.cluster.coordination.operation.Coordination;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.ReplicaOrder;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.PreferenceList;
import dev.torc.cluster.storage.LendStep;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.version.Sibling;
import dev.torc.cluster.version.StoredRecord;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/**
 * A plain write at a node that is no replica of its key, or whose store is slow or catching up. A forwarded write would
 * be uncertain if its one replica failed, because a second attempt could apply it twice. This write depends on no
 * single replica (Attiya, Bar-Noy and Dolev, 1995):
 *
 * <ol>
 * <li>W replicas each lend a dot ({@link LendStep}). Others are asked if one fails or is late.
 * <li>The value gets one of these dots, above all that they hold, and goes to all replicas as an ordinary merge.
 * </ol>
 *
 * <p>
 * If the first step fails, the outcome is a refusal, and {@link BorrowedWrites} orders or forwards the write.
 */
final class BorrowCoordination extends Coordination {

  static final Outcome NEEDS_PAST = new Outcome.Refused(Outcome.Reason.WRITE_LEVEL, "the write depends on the record");
  private static final Outcome NO_DOT = new Outcome.Refused(Outcome.Reason.WRITE_LEVEL,
      "too few replicas have lent a dot");

  private final Request.Write write;
  private final PreferenceList replicas;
  private final ReplicaOrder order;
  private final int required;

  /** By the place in the preference list. */
  private final TreeMap<Integer, StoreAnswer.Lent> lent = new TreeMap<>();
  private int asked;

  BorrowCoordination(Request.Write write, ReplyTarget target, EventContext context) {
    super(target, write.terms().timeoutMillis());
    this.write = write;
    this.replicas = context.ring().preferenceList(write.key().slot(), write.terms().replicas());
    this.order = ReplicaOrder.of(replicas, write.level(), context);
    this.required = write.level().required(order.size());
    allowFor(write.valueBytes(), write.terms(), context.config());
  }

  @Override
  public void start(EventContext context) {
    ask(order.live() < required ? 0 : required, context);
  }

  private void ask(int more, EventContext context) {
    for (int end = Math.min(order.live(), asked + more); asked < end; asked++) {
      context.ask(this, order.at(asked), new LendStep(write.key(), context.seenHlc()));
    }
    if (lent.size() + openCalls() < required) {
      onTimeout(context);
    }
  }

  @Override
  public long lateAfterMillis(EventContext context) {
    return order.live() > required ? order.untilLateMillis(required, context) : 0;
  }

  @Override
  public void onLate(EventContext context) {
    ask(order.live(), context);
  }

  @Override
  public long lockPatienceMillis(EventContext context) {
    return lockPatienceMillis(write.level(), replicas, context);
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    if (answer instanceof StoreAnswer.Lent it) {
      lent.put(replicas.indexOf(replica), it);
      if (lent.size() == required) {
        replicate(chosen(), context);
      }
    } else if (answer.equals(LendStep.NEEDS_PUT)) {
      context.end(this);
      context.reply(this, NEEDS_PAST);
    } else {
      ask(1, context);
    }
  }

  /** The first replica that is not behind, so that the version vector has few actors. Otherwise the greatest dot. */
  private StoreAnswer.Lent chosen() {
    return lent.values().stream()
        .filter(one -> lent.values().stream().allMatch(other -> one.past().covers(other.past())))
        .findFirst().orElseGet(() -> Collections.max(lent.values(), Comparator.comparing(StoreAnswer.Lent::dot)));
  }

  private void replicate(StoreAnswer.Lent chosen, EventContext context) {
    context.end(this);
    context.onSeen(chosen.dot().hlc());
    var record = new StoredRecord(chosen.past().with(chosen.dot()),
        List.of(new Sibling(chosen.dot(), write.content())));
    // After a pause of this node, the dot may be older than a deletion that was reaped.
    if (context.now().steadyMillis() >= endsAtMillis()) {
      context.reply(this, NO_DOT);
    } else {
      context.open(WriteCoordination.ofStamped(write.within(leftMillis(context)), record, target(), context));
    }
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    ask(1, context);
  }

  /** If most replicas are silent, a replica that coordinates the write may still reach its level with hints. */
  @Override
  public boolean keepsHints() {
    return write.level().countsHints();
  }

  @Override
  public void onSilence(EventContext context) {
    onTimeout(context);
  }

  @Override
  public void onTimeout(EventContext context) {
    context.end(this);
    context.reply(this, NO_DOT);
  }
}
