package dev.torc.cluster.commit.level;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.quorum.operation.CompositeCoordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;

/** Gathers several keys, each at its level. The outcome is the first refusal, or that of the last key. */
public final class LevelWait extends CompositeCoordination {
  private static final int MAX_OPEN = 64;

  private final Deque<Map.Entry<Key, CommitLevel>> waiting;
  private int missing;

  /** @param levels not empty */
  public LevelWait(Map<Key, CommitLevel> levels, long timeoutMillis, ReplyTarget target) {
    super(target, timeoutMillis);
    this.waiting = new ArrayDeque<>(levels.entrySet());
    this.missing = levels.size();
  }

  @Override
  public void start(EventContext context) {
    while (!waiting.isEmpty() && missing - waiting.size() < MAX_OPEN && context.isOpen(this)) {
      var next = waiting.poll();
      context.open(GatherCoordination.of(next.getKey(), next.getValue(), leftMillis(context),
          new ReplyTarget.Part(this)));
    }
  }

  @Override
  public void onPart(Outcome outcome, EventContext context) {
    if (--missing == 0 || !(outcome instanceof Outcome.Gathered)) {
      finish(outcome, context);
    } else {
      start(context);
    }
  }
}
