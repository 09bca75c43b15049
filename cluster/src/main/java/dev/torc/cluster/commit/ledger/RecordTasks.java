package dev.torc.cluster.commit.ledger;

import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.time.Moment;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The {@link RecordTask}s of a ledger that the shards have not finished. */
final class RecordTasks {
  /** What a key takes in memory beside its name and its values. */
  private static final int PART_BYTES = 200;

  private final LedgerStore store;
  private final Set<RecordTask> open = new LinkedHashSet<>();
  private List<RecordTask> added = new ArrayList<>();

  // Only of tasks that the store has not finished at once.
  private final Map<RecordTask, Long> lateBytes = new LinkedHashMap<>();
  private final Map<Key, Integer> merging = new LinkedHashMap<>();
  private long bytes;

  RecordTasks(LedgerStore store) {
    this.store = store;
  }

  static long bytes(List<KeyPart> parts) {
    long bytes = 0;
    for (var part : parts) {
      bytes += PART_BYTES + part.bytes();
    }
    return bytes;
  }

  /** The task begins with the next {@link #run}. One without parts ends now. */
  void add(RecordTask task, Moment now) {
    if (task.parts().isEmpty()) {
      task.reply.accept(task.conclusion.of(List.of(), now));
    } else {
      open.add(task);
      added.add(task);
    }
  }

  /** Begins the added tasks, and concludes all that are finished. */
  void run(Moment now) {
    var begun = added;
    if (!begun.isEmpty()) {
      added = new ArrayList<>();
      store.begin(begun);
    }
    for (var done = store.nextDone(); done != null; done = store.nextDone()) {
      // A task of an earlier ledger is not open.
      if (open.remove(done.task())) {
        count(done.task(), lateBytes.remove(done.task()), -1);
        done.task().reply.accept(done.task().conclusion.of(done.answers(), now));
      }
    }
    for (int i = 0; i < begun.size() && !open.isEmpty(); i++) {
      if (open.contains(begun.get(i))) {
        count(begun.get(i), lateBytes.computeIfAbsent(begun.get(i), late -> bytes(late.parts())), 1);
      }
    }
  }

  /** @param taskBytes null if the task was not late */
  private void count(RecordTask task, Long taskBytes, int sign) {
    if (taskBytes == null) {
      return;
    }
    bytes += sign * taskBytes;
    for (var part : task.kind() == RecordTask.Kind.LOOK ? List.<KeyPart>of() : task.parts()) {
      merging.merge(part.key(), sign, (before, more) -> before + more == 0 ? null : before + more);
    }
  }

  /** Whether a shard still merges committed writes into one of these keys. */
  boolean mergeAny(List<KeyPart> parts) {
    for (int i = 0; i < parts.size() && !merging.isEmpty(); i++) {
      if (merging.containsKey(parts.get(i).key())) {
        return true;
      }
    }
    return false;
  }

  int size() {
    return open.size();
  }

  long bytes() {
    return bytes;
  }

  /** Gives all open tasks this answer. */
  void close(StoreAnswer answer) {
    open.forEach(task -> task.reply.accept(answer));
    open.clear();
  }
}
