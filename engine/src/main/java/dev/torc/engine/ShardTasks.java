package dev.torc.engine;

import dev.torc.cluster.commit.ledger.RecordTask;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.engine.database.Database;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Has the shards perform the tasks of the ledger, each for its own keys.
 *
 * <p>
 * To wake a thread costs more than a look at the cache, so the ledger takes such a look itself. It also does the work
 * of an only shard, and small tasks of idle ones. While the disk is slow, {@link DiskReaders} first read what a vote
 * and its merge will need.
 */
final class ShardTasks {
  private static final int MOST_LOADED = 256;

  private final Database database;
  private final List<StorageShard> shards;
  private final Runnable onDone;
  private final ConcurrentLinkedQueue<RecordTask.Done> done = new ConcurrentLinkedQueue<>();

  /** @param onDone called on any thread when a task has finished */
  ShardTasks(Database database, List<StorageShard> shards, Runnable onDone) {
    this.database = database;
    this.shards = shards;
    this.onDone = onDone;
  }

  void begin(List<RecordTask> tasks) {
    int records = 0;
    for (var task : tasks) {
      new Progress(task).begin();
      records += RecordTask.records(task.parts());
    }
    if (shards.size() == 1) {
      shards.getFirst().performNow(List.of());
      return;
    }
    for (var shard : shards) {
      shard.performShares(records <= RecordTask.FEW_RECORDS);
    }
  }

  /** Null if there is none. */
  RecordTask.Done nextDone() {
    return done.poll();
  }

  boolean hasDone() {
    return !done.isEmpty();
  }

  /** The answer to a look; null if it would have to wait. Any thread may call it. */
  StoreAnswer cached(StoreStep.Look look) {
    return shards.get(shardOf(look)).lookCached(look, Math.max(1, database.ring().epoch()));
  }

  /** Performs the steps on the calling thread. */
  List<StoreAnswer> performNow(List<StoreStep> steps) {
    var answers = new StoreAnswer[steps.size()];
    for (int shard = 0; shard < shards.size(); shard++) {
      var places = places(shard, steps, answers);
      if (places.length > 0) {
        fill(answers, places, shards.get(shard).performNow(at(places, steps)));
      }
    }
    return Arrays.asList(answers);
  }

  private final class Progress {
    private final RecordTask task;
    private final List<StoreStep> steps;
    private final StoreAnswer[] answers;
    /** The shards that have not answered, and 1 while the task begins. */
    private final AtomicInteger awaited = new AtomicInteger(1);

    private Progress(RecordTask task) {
      this.task = task;
      this.steps = task.steps();
      this.answers = new StoreAnswer[steps.size()];
    }

    private void begin() {
      boolean isLook = task.kind() == RecordTask.Kind.LOOK;
      boolean loads = isLook && shards.getFirst().readsSlowly();
      for (int i = 0; i < answers.length && isLook && (loads || shards.size() > 1); i++) {
        boolean needsElements = loads && !task.parts().get(i).writes().elements().isEmpty();
        answers[i] = needsElements ? null : cached((StoreStep.Look) steps.get(i));
      }
      for (int shard = 0; shard < shards.size(); shard++) {
        var places = places(shard, steps, answers);
        if (places.length > 0) {
          awaited.incrementAndGet();
          pass(shards.get(shard), places, loads);
        }
      }
      onAnswered();
    }

    private void pass(StorageShard shard, int[] places, boolean loads) {
      var share = new LedgerQueue.Share(task.kind(), at(places, steps), own -> {
        fill(answers, places, own);
        onAnswered();
      });
      if (loads) {
        shard.load(records(places), () -> {
          shard.add(share);
          shard.wake();
        });
        return;
      }
      shard.add(share);
    }

    private List<Key> records(int[] places) {
      var keys = new ArrayList<Key>();
      for (int i = 0; i < places.length && keys.size() < MOST_LOADED; i++) {
        var part = task.parts().get(places[i]);
        keys.add(part.key());
        part.writes().elements().stream().limit(MOST_LOADED).forEach(it -> keys.add(part.key().element(it.id())));
      }
      return keys;
    }

    private void onAnswered() {
      if (awaited.decrementAndGet() == 0) {
        done.add(new RecordTask.Done(task, Arrays.asList(answers)));
        onDone.run();
      }
    }
  }

  /** Of the shard's steps that have no answer yet. */
  private int[] places(int shard, List<StoreStep> steps, StoreAnswer[] answers) {
    var places = new int[steps.size()];
    int count = 0;
    for (int i = 0; i < places.length; i++) {
      if (shardOf(steps.get(i)) == shard && answers[i] == null) {
        places[count++] = i;
      }
    }
    return count == places.length ? places : Arrays.copyOf(places, count);
  }

  private int shardOf(StoreStep step) {
    return (step instanceof StoreStep.Look look ? look.key() : ((StoreStep.OnKey) step).key()).slot() % shards.size();
  }

  private static List<StoreStep> at(int[] places, List<StoreStep> steps) {
    var own = new ArrayList<StoreStep>(places.length);
    for (int place : places) {
      own.add(steps.get(place));
    }
    return own;
  }

  private static void fill(StoreAnswer[] answers, int[] places, List<StoreAnswer> own) {
    for (int i = 0; i < places.length; i++) {
      answers[places[i]] = own.get(i);
    }
  }
}
