package dev.torc.verticles.loop;

import dev.torc.cluster.change.ChangeBatch;
import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.message.ProgramResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * The large values that programs have written or returned. Their operations hold them until the replicas have stored
 * them, which takes far longer than the programs. So they go on counting against the budget of programs.
 */
final class ProgramValues {
  private record Held(long operation, ByteBudget.Share share) {}

  private final ByteBudget budget;
  private final List<Held> held = new ArrayList<>();

  ProgramValues(ByteBudget budget) {
    this.budget = budget;
  }

  void onRun(Effect.Run run, List<ChangeBatch.Applied> applied) {
    var before = run.changes().current();
    long bytes = 0;
    for (var change : applied) {
      bytes += change.result().valueBytes() + (change.record() == before ? 0 : change.record().valueBytes());
      before = change.record();
    }
    hold(run.operation(), bytes);
  }

  void onRun(Effect.RunOnKeys run, ProgramResult result) {
    if (result instanceof ProgramResult.Ran ran) {
      hold(run.operation(), ran.done().stream().mapToLong(done -> done.result().valueBytes()).sum()
          + ran.contents().stream().flatMap(Optional::stream).mapToLong(content -> content.value().size()).sum());
    }
  }

  /** A further run of an operation replaces what the earlier one has made. */
  private void hold(long operation, long bytes) {
    keepOnly(other -> other != operation);
    if (bytes > ByteBudget.LARGE_BYTES) {
      held.add(new Held(operation, budget.share(() -> {})));
      held.getLast().share.become(bytes);
    }
  }

  /** Releases the values of all other operations. */
  void keepOnly(LongPredicate operations) {
    for (int i = held.size() - 1; i >= 0; i--) {
      if (!operations.test(held.get(i).operation)) {
        held.remove(i).share.close();
      }
    }
  }
}
