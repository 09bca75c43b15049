package dev.torc.cluster.repair.recovery;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Prepares the copy of slots for which this node has no votes and no outcomes of batches. A batch may have counted a
 * vote that this node has lost, or may not know this node yet. So each source does three things before its records are
 * read ({@link BatchStep.Fence}):
 *
 * <ol>
 * <li>It refuses such batches from now on.
 * <li>It waits until its present locks in the slots have ended. So its records contain their writes.
 * <li>It sends the outcomes and replies that it keeps.
 * </ol>
 *
 * <p>
 * Only the sources that have done this count for the copy.
 */
final class Fencing {
  private final long stampMillis;
  /** The sources that have sent their last page. */
  private final TreeSet<NodeId> fenced = new TreeSet<>();
  private final TreeSet<NodeId> withoutRows = new TreeSet<>();
  private final List<Bytes> rows = new ArrayList<>();

  /** @param stampMillis above the stamp of each batch for which this node may have lost its vote */
  Fencing(long stampMillis) {
    this.stampMillis = stampMillis;
  }

  /** @param then follows when each live source has sent all its pages or has failed */
  void begin(RangeCatchUp catchUp, TaskContext context, Consumer<TaskContext> then) {
    var first = new TreeMap<NodeId, OptionalLong>();
    catchUp.sources().stream().filter(context::isLive).forEach(source -> first.put(source, OptionalLong.empty()));
    ask(catchUp, first, context, then);
  }

  private void ask(RangeCatchUp catchUp, Map<NodeId, OptionalLong> pages, TaskContext context,
      Consumer<TaskContext> then) {
    if (pages.isEmpty()) {
      then.accept(context);
      return;
    }
    var next = new TreeMap<NodeId, OptionalLong>();
    pages.forEach((source, after) -> catchUp.ask(source, new BatchStep.Fence(catchUp.range(), stampMillis, after),
        context, answer -> {
          if (answer instanceof StoreAnswer.CatchingUp) {
            withoutRows.add(source);
          }
          if (answer.content() instanceof BatchAnswer.Ended page) {
            rows.addAll(page.rows());
            page.rows().forEach(row -> catchUp.onRow(row.size()));
            page.last().ifPresentOrElse(last -> next.put(source, page.last()), () -> fenced.add(source));
          }
        }));
    catchUp.then(later -> ask(catchUp, next, later, then));
  }

  boolean isFenced(NodeId source) {
    return fenced.contains(source);
  }

  /** Whether the source has lost outcomes itself. */
  boolean mayLackRows(NodeId source) {
    return withoutRows.contains(source);
  }

  /** The step by which this node takes over what the sources have sent. */
  BatchStep adoption(SlotRange slots) {
    return new BatchStep.Adopt(slots, stampMillis, rows);
  }
}
