package dev.torc.cluster.node.coordinator;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.table.LongTable;
import dev.torc.cluster.data.time.DeadlineQueue;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.link.PeerEstimates;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import java.util.List;
import java.util.stream.Stream;

/**
 * The open operations, the answers that they expect, and their deadlines.
 *
 * <p>
 * Ids start at a random number. Otherwise an answer from before a restart could have the id of a new request.
 */
final class OpenOperations {
  /** The lower bits of a deadline's token say why the operation is called. The upper bits are the operation's id. */
  private static final int KIND_BITS = 2;
  private static final int LATE = 0;
  private static final int TIMEOUT = 1;
  private static final int WAKE = 2;
  private static final int SILENCE = 3;
  /** An operation that is open beyond {@code hint.after} is checked so often in each further such time. */
  private static final int CHECKS_OF_SILENCE = 16;
  private static final long OPERATION_ID_MASK = Long.MAX_VALUE >>> KIND_BITS;

  private final LongTable<Coordination> operations = new LongTable<>();
  private final LongTable<Call> calls = new LongTable<>();
  private final DeadlineQueue deadlines = new DeadlineQueue();
  private final PeerEstimates estimates;
  private long nextId;

  OpenOperations(long firstId, PeerEstimates estimates) {
    this.nextId = firstId;
    this.estimates = estimates;
  }

  PeerEstimates estimates() {
    return estimates;
  }

  int size() {
    return operations.size();
  }

  int calls() {
    return calls.size();
  }

  void add(Coordination operation, EventContext context) {
    long now = context.now().steadyMillis();
    long id = nextId++ & OPERATION_ID_MASK;
    long timeout = operation.timeoutMillis(context.config());
    operation.opened(id, now + timeout);
    operation.choosesAgain(context);
    operations.put(id, operation);
    if (operation.keepsHints()) {
      deadlines.add(now + operation.silenceMillis(context.config()), id << KIND_BITS | SILENCE);
    } else {
      deadlines.add(now + timeout, id << KIND_BITS | TIMEOUT);
    }
    long late = operation.lateAfterMillis(context);
    if (late > 0) {
      deadlines.add(now + late, id << KIND_BITS | LATE);
    }
  }

  /** Calls {@link Coordination#onWake} then, if the operation is still open. */
  void wakeAt(long steadyMillis, Coordination operation) {
    deadlines.add(steadyMillis, operation.id() << KIND_BITS | WAKE);
  }

  /** Calls {@link Coordination#onLate} then, if the operation is still open. */
  void lateAt(long steadyMillis, Coordination operation) {
    deadlines.add(steadyMillis, operation.id() << KIND_BITS | LATE);
  }

  void end(Coordination operation, Moment now) {
    if (operations.remove(operation.id()) != null) {
      operation.onClosed();
    }
    dropCalls(operation, now);
  }

  boolean isOpen(Coordination operation) {
    return operations.find(operation.id()) == operation;
  }

  /** Answers to the requests so far are ignored. */
  void dropCalls(Coordination operation, Moment now) {
    for (int i = operation.openCalls() - 1; i >= 0; i--) {
      long call = operation.callAt(i);
      if (calls.remove(call) instanceof Call.OfOperation ours) {
        onGivenUp(ours, now);
      }
      operation.removeCall(call);
    }
  }

  private void onGivenUp(Call.OfOperation call, Moment now) {
    estimates.onTransferred(call.replica(), call.bytes(), 0, now);
    estimates.onGivenUp(call.replica(), call.mayWait(), call.askedAt(), now);
  }

  /** Returns the id for the operation's request, under which the answer comes. */
  long expect(Coordination operation, NodeId replica, StoreStep step, Moment now) {
    return expect(new Call.OfOperation(nextId++, operation, replica, step, step instanceof BatchStep.Await,
        step.valueBytes(), now.steadyMillis()));
  }

  /** The same if the answer depends on a further node. A whole operation has no step. */
  long expectIndirect(Coordination operation, NodeId replica, StoreStep step, long bytes, Moment now) {
    return expect(new Call.OfOperation(nextId++, operation, replica, step, true, bytes, now.steadyMillis()));
  }

  private long expect(Call.OfOperation call) {
    calls.put(call.id(), call);
    call.operation().addCall(call.id());
    estimates.onAsked(call.replica(), call.mayWait(), call.askedAt());
    estimates.onSending(call.replica(), call.bytes());
    return call.id();
  }

  /** The call stays open until a lock ends. That time says nothing about the replica. */
  void onLocked(Call.OfOperation call, long answerBytes, Moment now) {
    answered(call.id(), answerBytes, now);
    expect(new Call.OfOperation(call.id(), call.operation(), call.replica(), call.step(), true, 0, call.askedAt()));
  }

  /** The receiver of an answer that is still expected; null if there is none. */
  Call expected(long id) {
    return calls.find(id);
  }

  long expectFor(long origin, long peersId) {
    long id = nextId++;
    calls.put(id, new Call.OfPeer(origin, peersId));
    return id;
  }

  /** @param store this node */
  long expectMergeFor(long origin, long peersId, NodeId store, StoreStep.Merge step, Moment now) {
    long id = nextId++;
    long bytes = step.valueBytes();
    calls.put(id, new Call.OfWriter(origin, peersId, store, step.key().slot(), bytes, now.steadyMillis()));
    estimates.onSending(store, bytes);
    estimates.onAsked(store, false, now.steadyMillis());
    return id;
  }

  /** The receiver of this answer; null if there is none. Each answer has one receiver, once. */
  Call answered(long id, long answerBytes, Moment now) {
    var call = calls.remove(id);
    if (call instanceof Call.OfOperation ours) {
      ours.operation().removeCall(id);
      estimates.onTransferred(ours.replica(), ours.bytes(), answerBytes, now);
      estimates.onAnswer(ours.replica(), ours.mayWait(), ours.askedAt(), now);
    } else if (call instanceof Call.OfWriter writer) {
      estimates.onTransferred(writer.store(), writer.bytes(), 0, now);
      estimates.onAnswer(writer.store(), false, writer.askedAt(), now);
    }
    return call;
  }

  boolean isAwaited(long id) {
    return calls.find(id) instanceof Call.OfOperation ours && ours.operation().isAwaited();
  }

  /** The receiver of an answer that will not come; null if there is none. */
  Call.OfOperation lost(long id, Moment now) {
    if (calls.find(id) instanceof Call.OfOperation ours) {
      calls.remove(id);
      ours.operation().removeCall(id);
      onGivenUp(ours, now);
      return ours;
    }
    return null;
  }

  /** The answers that are expected from the replica. */
  List<Call.OfOperation> callsTo(NodeId replica) {
    return calls.values().stream()
        .flatMap(call -> call instanceof Call.OfOperation ours && ours.replica().equals(replica)
            ? Stream.of(ours)
            : Stream.empty())
        .toList();
  }

  void wake(EventContext context) {
    deadlines.drain(context.now(), token -> {
      var operation = operations.find(token >> KIND_BITS);
      if (operation != null) {
        wake(operation, (int) token & (1 << KIND_BITS) - 1, context);
      }
    });
  }

  /** Most operations end before their first deadline. So the second one is only queued at the first. */
  private void wake(Coordination operation, int kind, EventContext context) {
    switch (kind) {
      case LATE -> operation.onLate(context);
      case TIMEOUT -> {
        if (context.now().steadyMillis() >= operation.endsAtMillis()) {
          operation.onTimeout(context);
        }
        // The operation may have got more time, also at its timeout.
        if (context.now().steadyMillis() < operation.endsAtMillis()) {
          deadlines.add(operation.endsAtMillis(), operation.id() << KIND_BITS | TIMEOUT);
        }
      }
      case WAKE -> operation.onWake(context);
      case SILENCE -> {
        long next = context.now().steadyMillis() + operation.silenceMillis(context.config()) / CHECKS_OF_SILENCE;
        deadlines.add(Math.min(next, operation.endsAtMillis()),
            operation.id() << KIND_BITS | (next < operation.endsAtMillis() ? SILENCE : TIMEOUT));
        if (context.now().steadyMillis() < operation.endsAtMillis()) {
          operation.onSilence(context);
        }
      }
      default -> throw new IllegalStateException("a deadline of kind " + kind);
    }
  }
}
