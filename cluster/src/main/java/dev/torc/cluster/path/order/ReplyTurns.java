package dev.torc.cluster.path.order;

import dev.torc.cluster.path.port.Action;
import dev.torc.protocol.resp.ReplyPipeline;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The commands of one connection that go on only when all earlier ones have their replies. So they run one at a time,
 * and none of their replies waits in memory behind a slow command.
 */
public final class ReplyTurns {
  private final ReplyPipeline pipeline;
  private final NavigableMap<Long, Action> waiting = new TreeMap<>();
  private boolean isGivingTurns;
  private boolean isClosed;

  public ReplyTurns(ReplyPipeline pipeline) {
    this.pipeline = pipeline;
  }

  /** @param ticket of the command in the pipeline */
  public void await(long ticket, Action turn) {
    waiting.put(ticket, turn);
    onReply();
  }

  /** Called when a command has its reply. A turn may end its command at once, which must not nest the next turn. */
  public void onReply() {
    if (waiting.isEmpty() || isGivingTurns) {
      return;
    }
    isGivingTurns = true;
    try {
      while (!waiting.isEmpty() && (isClosed || !pipeline.awaitsEarlier(waiting.firstKey()))) {
        waiting.pollFirstEntry().getValue().run();
      }
    } finally {
      isGivingTurns = false;
    }
  }

  /** A closed connection takes no replies, so no command waits for one. */
  public void close() {
    isClosed = true;
    onReply();
  }
}
