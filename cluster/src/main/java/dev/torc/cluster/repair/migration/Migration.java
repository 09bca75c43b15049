package dev.torc.cluster.repair.migration;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.MigrationAnswer;
import dev.torc.cluster.data.storage.MigrationStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.runtime.upkeep.BackgroundTask;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/**
 * Completes the strong operations of formats 1 and 2. No acceptor changes its state any more.
 *
 * <ol>
 * <li>The store reads its states, and lists the <em>open</em> keys: those with a lock, or with a value that the record
 * lacks. It answers no ordered command and no read at a majority for them. Other keys do not wait.
 * <li>Each open key is completed with a majority of its replicas ({@link KeyMigration}).
 * <li>When no member has an open key, the store drops all its states. Until then another node may need them, and no
 * tombstone is reaped.
 * </ol>
 *
 * <p>
 * All progress is in the states themselves, so the task continues after a restart.
 */
public final class Migration implements BackgroundTask {
  static final long TIMEOUT_MILLIS = 5_000;
  private static final long AFTER_FAILURE_MILLIS = 200;

  private final BooleanSupplier isDone;
  private final ToIntFunction<Key> replicasOf;
  private long notBeforeMillis = Long.MIN_VALUE;
  private int waiting;
  private boolean hasFailed;

  /**
   * @param isDone whether this node's store has no states
   * @param replicasOf N of a key by the policy of its prefix; 0: the ring's
   */
  public Migration(BooleanSupplier isDone, ToIntFunction<Key> replicasOf) {
    this.isDone = isDone;
    this.replicasOf = replicasOf;
  }

  @Override
  public void onTick(TaskContext context) {
    if (waiting == 0 && !isDone.getAsBoolean() && !context.ring().isEmpty()
        && context.now().steadyMillis() >= notBeforeMillis) {
      list(context);
    }
  }

  private void list(TaskContext context) {
    expect(1);
    context.ask(context.self(), new MigrationStep.ListOpen(), TIMEOUT_MILLIS, this::onListed);
  }

  private void onListed(StoreAnswer answer, TaskContext context) {
    if (!(answer instanceof MigrationAnswer.Open open)) {
      onEnded(false, this::list, context);
    } else if (open.isFinished()) {
      askMembers(context);
    } else if (open.keys().isEmpty()) {
      list(context);
    } else {
      expect(open.keys().size());
      for (var key : open.keys()) {
        new KeyMigration(key, replicasOf, (isFinished, later) -> onEnded(isFinished, this::list, later)).begin(context);
      }
    }
  }

  private void askMembers(TaskContext context) {
    var members = context.ring().members();
    if (!members.stream().allMatch(member -> context.isLive(member.id()))) {
      onEnded(false, this::drop, context);
      return;
    }
    expect(members.size());
    for (var member : members) {
      context.ask(member.id(), new MigrationStep.ListOpen(), TIMEOUT_MILLIS, (answer, later) -> onEnded(
          answer instanceof MigrationAnswer.Open open && open.isFinished(), this::drop, later));
    }
  }

  private void drop(TaskContext context) {
    expect(1);
    context.ask(context.self(), new MigrationStep.Drop(), TIMEOUT_MILLIS, (answer, later) -> onEnded(
        answer instanceof StoreAnswer.Confirmed all && !all.holds(), this::drop, later));
  }

  private void expect(int answers) {
    waiting = answers;
    hasFailed = false;
  }

  /** @param next follows if all parts have succeeded. Otherwise the task begins again after a pause */
  private void onEnded(boolean hasSucceeded, Consumer<TaskContext> next, TaskContext context) {
    hasFailed |= !hasSucceeded;
    if (--waiting == 0 && hasFailed) {
      notBeforeMillis = context.now().steadyMillis() + AFTER_FAILURE_MILLIS;
    } else if (waiting == 0) {
      next.accept(context);
    }
  }
}
