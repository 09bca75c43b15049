package dev.torc.cluster.commit.executor;

import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.time.ByteTime;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.protocol.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Sends the pieces of a large batch to its voters, before they vote. Only a few pieces are on their way at a time, so
 * the steps of other batches pass between them. A voter that refuses a piece, or is silent, gets no more.
 */
public final class StagingCoordination extends Coordination {
  private static final int MIN_WINDOW = 3;
  private static final int MAX_WINDOW = 32;
  /** The window has one more piece for each such part of the round trip. */
  private static final long PIECE_MILLIS = 4;
  private static final long KEEP_ALIVE_MILLIS = 100;
  /** A pause of the garbage collector must not cost a voter. */
  public static final long SILENT_MILLIS = 6_000;
  private static final StoreAnswer LOST = new StoreAnswer.Failed(StoreAnswer.Cause.LOST, "a replica gave no answer");
  private static final StoreAnswer UNREADABLE = new StoreAnswer.Failed(StoreAnswer.Cause.DISK,
      "the executor cannot read the writes of the command from its disk");

  private final Draft draft;
  private final BatchHeader header;
  private final BiConsumer<Map<NodeId, StoreAnswer>, EventContext> ended;
  /** For each voter that still gets pieces: when its unanswered steps are overdue. */
  private final Map<NodeId, Deque<Long>> open = new TreeMap<>();
  private final Map<NodeId, StoreAnswer> refusals = new TreeMap<>();
  private int window;
  private int next;

  /** @param ended gets the answers of the voters that have refused */
  StagingCoordination(Draft draft, BatchHeader header, long timeoutMillis,
      BiConsumer<Map<NodeId, StoreAnswer>, EventContext> ended) {
    super(new ReplyTarget.None(), timeoutMillis);
    this.draft = draft;
    this.header = header;
    this.ended = ended;
    header.voters().forEach(voter -> open.put(voter, new ArrayDeque<>()));
  }

  @Override
  public boolean isAwaited() { return true; }

  @Override
  public void start(EventContext context) {
    window = Math.clamp(MIN_WINDOW + Voters.farMillis(header.voters(), context) / PIECE_MILLIS, MIN_WINDOW, MAX_WINDOW);
    context.wakeAfter(this, KEEP_ALIVE_MILLIS);
    goOn(context);
  }

  private void goOn(EventContext context) {
    for (; next < draft.pieces.size() && open.values().stream().allMatch(steps -> steps.size() < window); next++) {
      var piece = draft.pieces.get(next);
      var parts = piece.parts();
      if (parts.isEmpty()) {
        open.keySet().forEach(voter -> refusals.put(voter, UNREADABLE));
        open.clear();
        break;
      }
      piece.replicas().stream().filter(open::containsKey).forEach(voter -> send(voter, parts.get(), context));
    }
    if (open.values().stream().allMatch(Deque::isEmpty)) {
      onTimeout(context);
    }
  }

  private void send(NodeId voter, Bytes parts, EventContext context) {
    open.get(voter)
        .add(context.now().steadyMillis() + header.patienceMillis() + context.estimates().roundTripMillis(voter)
            + ByteTime.millis(parts.size()));
    context.ask(this, voter, new BatchStep.Stage(header.id(), header.epoch(), next, parts, draft.failures() > 0));
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    if (answer instanceof StoreAnswer.Confirmed && open.containsKey(replica)) {
      open.get(replica).poll();
    } else if (open.remove(replica) != null) {
      refusals.put(replica, answer);
      next = draft.hasMajorities(open::containsKey) ? next : draft.pieces.size();
    }
    goOn(context);
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    onAnswer(replica, LOST, context);
  }

  /** A voter may have no keys in the present pieces. It would drop its earlier ones without a sign of life. */
  @Override
  public void onWake(EventContext context) {
    context.wakeAfter(this, KEEP_ALIVE_MILLIS);
    open.keySet().stream().filter(voter -> open.get(voter).isEmpty())
        .forEach(voter -> send(voter, Bytes.EMPTY, context));
    open.keySet().stream().filter(voter -> open.get(voter).getFirst() < context.now().steadyMillis()).findFirst()
        .ifPresent(silent -> onAnswer(silent, LOST, context));
  }

  /** A voter that lacks pieces votes no. */
  @Override
  public void onTimeout(EventContext context) {
    context.end(this);
    ended.accept(refusals, context);
  }
}
