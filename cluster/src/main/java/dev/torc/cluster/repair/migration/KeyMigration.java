package dev.torc.cluster.repair.migration;

import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.storage.MigrationAnswer;
import dev.torc.cluster.data.storage.MigrationStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import dev.torc.protocol.binary.MalformedException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.ToIntFunction;

/**
 * Completes one open key. Several nodes may do this at once, each with another majority.
 *
 * <ol>
 * <li><b>Read</b> the states of a majority. The one with the greatest ballot contains all that was chosen.
 * <li><b>Seal</b> it. Each replica keeps the first state that it is asked to seal. So all nodes come to one last state,
 * also if a node that was down returns with a greater ballot.
 * <li>If the last state has a lock, find the last state of the transaction's primary key in the same way. The
 * transaction has committed if that has its commit record.
 * <li><b>Write</b> the value, with the write of the transaction, to the disks of a majority.
 * <li><b>Finish</b> the state at all replicas. Then the key answers again.
 * </ol>
 *
 * @param ended called once, with whether the key is finished at this node
 */
record KeyMigration(Key key, ToIntFunction<Key> replicasOf, BiConsumer<Boolean, TaskContext> ended) {
  /** What one replica holds. */
  private record Copy(FormerState state, StoredRecord record) {
    boolean isOpen() { return state.isOpen(record); }
  }

  /** The last state of a key, and whether a batch has written the key since. */
  private record Last(FormerState state, boolean isOutdated) {}

  /** The state of a former replica does not count: it may have a value that was deleted and reaped since. */
  void begin(TaskContext context) {
    if (replicas(key, context).isOwner(context.self())) {
      findLast(key, context, this::onLast);
    } else {
      finish(FormerState.NONE, List.of(context.self()), context);
    }
  }

  private void findLast(Key of, TaskContext context, BiConsumer<Last, TaskContext> then) {
    int owners = replicas(of, context).owners();
    advance(of, FormerState.NONE, context, (read, later) -> {
      var proposed = candidate(read, owners).in(FormerState.Stage.SEALED);
      advance(of, proposed, later, (sealed, last) -> {
        boolean isOutdated = sealed.stream().anyMatch(it -> FormerState.isOutdatedBy(it.record));
        decided(sealed, owners).ifPresentOrElse(state -> then.accept(new Last(state, isOutdated), last),
            () -> ended.accept(false, last));
      });
    });
  }

  /**
   * If a majority is not open, batches may be writing the key. A single write that only the others have accepted was
   * not chosen then, and is left out.
   */
  private static FormerState candidate(List<Copy> read, int owners) {
    var greatest = greatest(read);
    var settled = read.stream().filter(it -> !it.isOpen()).toList();
    boolean isSingleWrite = greatest.stage() == FormerState.Stage.ACCEPTED && greatest.lock().isEmpty()
        && greatest.commits().isEmpty();
    return isSingleWrite && 2 * settled.size() > owners ? greatest(settled) : greatest;
  }

  /** Empty while the replicas that have not answered could make another state the last one. */
  private static Optional<FormerState> decided(List<Copy> sealed, int owners) {
    var greatest = greatest(sealed);
    if (greatest.stage() == FormerState.Stage.FINISHED) {
      return Optional.of(greatest);
    }
    return sealed.stream().map(Copy::state)
        .filter(
            state -> 2 * sealed.stream().filter(it -> it.state.accepted().equals(state.accepted())).count() > owners)
        .findFirst().or(() -> sealed.size() == owners ? Optional.of(greatest) : Optional.empty());
  }

  private static FormerState greatest(List<Copy> copies) {
    return copies.stream().map(Copy::state).max(FormerState.ORDER).orElseThrow();
  }

  private void onLast(Last last, TaskContext context) {
    var state = last.state;
    if (state.stage() == FormerState.Stage.FINISHED || last.isOutdated) {
      finish(state, replicas(key, context).owned().nodes(), context);
    } else if (state.isLockedIn(state.value())) {
      findLast(state.lock().orElseThrow().primary(), context,
          (primary, later) -> write(state, state.completed(key, primary.state.commits()), later));
    } else {
      write(state, state.value(), context);
    }
  }

  private void write(FormerState state, StoredRecord record, TaskContext context) {
    var replicas = replicas(key, context);
    if (record.isEmpty()) {
      finish(state, replicas.owned().nodes(), context);
      return;
    }
    var confirm = new StoreStep.Confirm(key, record.version(), true);
    ask(replicas.nodes(), new StoreStep.Merge(key, record), context,
        (merged, next) -> ask(replicas.nodes(), confirm, next, (answers, later) -> {
          var place = new Place(key.slot(), replicasOf.applyAsInt(key), replicas);
          if (place.hasMajority(node -> new StoreAnswer.Confirmed(true).equals(answers.get(node)))) {
            finish(state, replicas.owned().nodes(), later);
          } else {
            ended.accept(false, later);
          }
        }));
  }

  private void finish(FormerState state, List<NodeId> nodes, TaskContext context) {
    ask(nodes, new MigrationStep.Advance(key, state.in(FormerState.Stage.FINISHED).encode()), context,
        (answers, later) -> ended.accept(answers.get(later.self()) instanceof MigrationAnswer.Held, later));
  }

  /** Calls {@code then} only if a majority of the owners has answered. */
  private void advance(Key of, FormerState proposed, TaskContext context, BiConsumer<List<Copy>, TaskContext> then) {
    var owners = replicas(of, context).owned().nodes();
    ask(owners, new MigrationStep.Advance(of, proposed.encode()), context, (answers, later) -> {
      var copies = answers.values().stream().flatMap(answer -> copy(answer).stream()).toList();
      if (2 * copies.size() > owners.size()) {
        then.accept(copies, later);
      } else {
        ended.accept(false, later);
      }
    });
  }

  private static Optional<Copy> copy(StoreAnswer answer) {
    try {
      return answer instanceof MigrationAnswer.Held held
          ? Optional.of(new Copy(FormerState.decode(held.state().array()), held.record()))
          : Optional.empty();
    } catch (MalformedException damaged) {
      return Optional.empty();
    }
  }

  /** Asks those of the nodes that are live. */
  private static void ask(List<NodeId> nodes, StoreStep step, TaskContext context,
      BiConsumer<Map<NodeId, StoreAnswer>, TaskContext> then) {
    var live = nodes.stream().filter(context::isLive).toList();
    var answers = new TreeMap<NodeId, StoreAnswer>();
    if (live.isEmpty()) {
      then.accept(answers, context);
    }
    context.askEach(live, node -> step, Migration.TIMEOUT_MILLIS, answers::put, later -> then.accept(answers, later));
  }

  private PreferenceList replicas(Key of, TaskContext context) {
    return context.ring().preferenceList(of.slot(), replicasOf.applyAsInt(of));
  }
}
