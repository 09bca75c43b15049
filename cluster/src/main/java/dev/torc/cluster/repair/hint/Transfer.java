package dev.torc.cluster.repair.hint;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.HintAnswer.Pending;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.ByteTime;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Sends a batch of hints. Each goes to its receivers as an ordinary merge. A receiver that merged a record may still
 * lose it in a power cut before its next sync. So when all merges are answered, each receiver is asked whether it has
 * the records on disk. All these questions go to a node in one message, and the node syncs once for them.
 *
 * <p>
 * A large record on a slow line gets more time by its size. If no answer came by then, the receiver is asked for the
 * record all the same, because it may have merged the record late. Otherwise the record would be sent again and be late
 * again, without end. A small record is simply sent again.
 */
final class Transfer {
  static final long TIMEOUT_MILLIS = 1_000;
  private static final long LARGE_BYTES = 64 << 10;

  /** A hint and its receivers. */
  static final class Item {
    final Pending pending;
    final List<NodeId> receivers;
    final List<NodeId> confirmed = new ArrayList<>(1);
    private final List<NodeId> asked = new ArrayList<>(1);

    Item(Pending pending, List<NodeId> receivers) {
      this.pending = pending;
      this.receivers = receivers;
    }

    /** Whether all receivers have it on disk. */
    boolean isComplete() { return confirmed.size() == receivers.size(); }
  }

  private final List<Item> items;
  private final long timeoutMillis;
  private final BiConsumer<List<Item>, TaskContext> ended;
  private int open;

  /**
   * @param extraMillis more time for a line that has been slow
   * @param ended called once, when nothing is open any more
   */
  Transfer(List<Item> items, HintLimits limits, long extraMillis, BiConsumer<List<Item>, TaskContext> ended) {
    long bytes = items.stream().mapToLong(item -> item.pending.bytes() * item.receivers.size()).sum();
    this.items = items;
    this.timeoutMillis = Math.min(limits.maxSendMillis(), TIMEOUT_MILLIS + extraMillis + ByteTime.millis(bytes));
    this.ended = ended;
  }

  /** Receivers that cannot be reached are skipped. */
  void begin(TaskContext context) {
    open = 1;
    for (var item : items) {
      for (var receiver : item.receivers) {
        if (context.isLive(receiver)) {
          open++;
          var merge = new StoreStep.Merge(item.pending.key(), item.pending.hint().record());
          context.ask(receiver, merge, timeoutMillis, (answer, then) -> onMerged(item, receiver, answer, then));
        }
      }
    }
    onMergesAnswered(context);
  }

  private void onMerged(Item item, NodeId receiver, StoreAnswer answer, TaskContext context) {
    if (answer instanceof StoreAnswer.Merged || mayHaveArrived(item, answer) && context.isLive(receiver)) {
      item.asked.add(receiver);
    }
    onMergesAnswered(context);
  }

  private static boolean mayHaveArrived(Item item, StoreAnswer answer) {
    return item.pending.bytes() >= LARGE_BYTES
        && answer instanceof StoreAnswer.Failed failed && failed.cause() == StoreAnswer.Cause.LOST;
  }

  private void onMergesAnswered(TaskContext context) {
    if (--open > 0) {
      return;
    }
    open = 1;
    for (var item : items) {
      for (var receiver : item.asked) {
        open++;
        var confirm = new StoreStep.Confirm(item.pending.key(), item.pending.hint().record().version(), true);
        context.ask(receiver, confirm, timeoutMillis, (answer, then) -> onConfirmed(item, receiver, answer, then));
      }
    }
    endWhenAnswered(context);
  }

  private void onConfirmed(Item item, NodeId receiver, StoreAnswer answer, TaskContext context) {
    if (answer instanceof StoreAnswer.Confirmed it && it.holds()) {
      item.confirmed.add(receiver);
    }
    endWhenAnswered(context);
  }

  private void endWhenAnswered(TaskContext context) {
    if (--open == 0) {
      ended.accept(items, context);
    }
  }
}
