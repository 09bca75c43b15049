package dev.torc.cluster.coordination.strong;

import dev.torc.cluster.change.Change;
import dev.torc.cluster.change.ChangeBatch;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.ring.Key;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The operations that a round decides: the first one of the key's queue, and others that wait behind it. So an
 * operation waits for two rounds at most, however many clients use the key. Each operation keeps its own id, result and
 * timeout.
 *
 * <p>
 * The others stay in the queue until their changes are applied. If the round fails, they return to it.
 */
final class Batch {
  private static final int MOST = 128;

  private final Proposer proposer;
  private final Key key;
  /** The operations whose changes are to be applied, in this order. */
  private final List<StrongCoordination> fresh = new ArrayList<>(1);
  /** The operations that have left the queue. */
  private final List<StrongCoordination> others = new ArrayList<>(0);

  Batch(Proposer proposer, Key key) {
    this.proposer = proposer;
    this.key = key;
  }

  /** Chooses the operations and returns their changes. Those with a stored result need only another acceptance. */
  ChangeBatch gather(StrongCoordination first, Round round, EventContext context) {
    var chosen = new ArrayList<>(List.of(first));
    for (var waiting : proposer.waiting(key)) {
      if (chosen.size() == MOST) {
        break;
      }
      if (first.accepts(waiting) && round.takes(waiting.asked(), waiting.arrival(), chosen.size())) {
        chosen.add(waiting);
      }
    }
    for (var operation : chosen) {
      round.results.find(operation.asked().id()).ifPresentOrElse(
          stored -> take(operation, new ChangeBatch.Applied(stored, round.current), false, context),
          () -> fresh.add(operation));
    }
    return round.changes(fresh.stream().map(operation -> operation.asked().change()).toList(), context.now());
  }

  /** The programs among the changes that another replica has got before. */
  List<Bytes> repeatedPrograms() {
    return fresh.stream().map(StrongCoordination::asked).filter(Request.Propose::isAgain)
        .flatMap(asked -> asked.change() instanceof Change.Run run ? Stream.of(run.program()) : Stream.empty())
        .toList();
  }

  /**
   * Takes over what the changes have done. If an operation has timed out while programs ran, its change must not be
   * applied. Those behind it wait for the next round, because their programs have seen that change.
   */
  void onApplied(List<ChangeBatch.Applied> done, Round round, EventContext context) {
    for (int i = 0; i < done.size() && !fresh.get(i).hasEnded(); i++) {
      take(fresh.get(i), done.get(i), round.take(fresh.get(i).asked(), done.get(i)), context);
    }
  }

  private void take(StrongCoordination operation, ChangeBatch.Applied done, boolean hasEffect, EventContext context) {
    if (operation.join(done, hasEffect, context)) {
      others.add(operation);
    }
  }

  /** The new value has this size. */
  void allow(long bytes, EventContext context) {
    others.forEach(operation -> operation.allow(bytes, context));
  }

  /** The round has succeeded. */
  void answer(Round round, EventContext context) {
    for (var operation : others) {
      operation.onDecided(round, context);
    }
    others.clear();
  }

  /** The round has failed. */
  void putBack() {
    var left = others.stream().filter(StrongCoordination::waitsAgain).toList();
    others.clear();
    proposer.putBack(key, left);
  }
}
