package dev.torc.engine;

import static dev.torc.engine.LedgerSteps.YES;
import static dev.torc.engine.LedgerSteps.ask;
import static dev.torc.engine.LedgerSteps.creating;
import static dev.torc.engine.LedgerSteps.end;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.commit.ledger.KeyLocks;
import dev.torc.cluster.commit.ledger.LedgerStore;
import dev.torc.cluster.commit.ledger.RecordTask;
import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.EngineHost;
import dev.torc.engine.config.WriteSync;
import dev.torc.engine.database.Database;
import dev.torc.engine.scan.StoreMeters;
import dev.torc.engine.store.RocksReplicaStore;
import dev.torc.protocol.Bytes;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Until a test starts the ledger's thread, steps stay in the queue. */
class LedgerWorkerTest {
  /** These two are in different shards. */
  private static final Key KEY = Batches.key("a");
  private static final Key OTHER = Batches.key("b");

  @TempDir
  private Path directory;
  private volatile boolean isDiskSlow;
  private volatile Moment now = Scratch.NOW;
  private final CompletableFuture<Throwable> broken = new CompletableFuture<>();
  private final CompletableFuture<Boolean> syncs = new CompletableFuture<>();
  private Database database;
  private LateAnswers late;
  private DiskReaders readers;
  private List<StorageShard> shards;
  private KeyLocks locks;
  private LedgerWorker ledger;

  @BeforeEach
  void open() {
    open(Scratch.config(directory));
  }

  private void open(EngineConfig usual) {
    var config = usual.withShards(2).withMaxQueuedBytes(100);
    var host = new EngineHost(() -> now, new SplittableRandom(1), Scratch.boot(Scratch.BOOT), broken::complete);
    database = Database.open(config, host);
    database.onRing(Scratch.ALONE, Scratch.SELF);
    database.onFormat(Format.CURRENT);
    late = new LateAnswers(database);
    readers = new DiskReaders(() -> isDiskSlow, 1);
    locks = new KeyLocks(new ConcurrentHashMap<>(), new ConcurrentHashMap<>());
    shards = IntStream.range(0, 2).mapToObj(number -> new StorageShard(number,
        new RocksReplicaStore(database, number, host.actorIds(), new StoreMeters()), locks, late, readers,
        new ExpiredKeys(), host, config)).toList();
    ledger = new LedgerWorker(database, shards, locks, late, host, () -> KnownDisks.NONE);
    shards.forEach(StorageShard::start);
  }

  @AfterEach
  void close() throws InterruptedException {
    syncs.complete(true);
    ledger.stop();
    readers.close();
    for (var shard : shards) {
      shard.stop();
    }
    late.close();
    database.close();
  }

  @Test
  void aVoteIsAnsweredOnlyWhenItIsOnDisk() {
    var wasOnDisk = add(creating(1, KEY)).thenApply(vote -> vote.equals(YES) && isAllOnDisk());
    ledger.start();
    assertThat(wasOnDisk.join()).isTrue();
  }

  /** A sync begins by taking this monitor. The outcome shows that the run with the vote is over. */
  @Test
  void aReadDoesNotWaitForTheSyncOfAnotherKey() {
    synchronized (database.syncs()) {
      var vote = add(creating(1, KEY));
      var outcome = add(end(2, Verdict.ABORTED));
      ledger.start();
      outcome.join();
      var check = new BatchStep.Check(1, ((BatchStep.Prepare) creating(3, OTHER)).batch().keys(), false);
      assertThat(LedgerSteps.ask(ledger, check)).isEqualTo(YES);
      assertThat(vote).isNotDone();
    }
  }

  @Test
  void anExecutorFindsTheWritesOfItsBatchInAllShardsWithoutASync() {
    var vote = unsynced(creating(1, KEY, OTHER));
    assertThat(record(KEY).isEmpty()).isTrue();
    add(end(1, Verdict.COMMITTED));
    ledger.performWaiting();
    assertThat(KEY.slot() % 2).isNotEqualTo(OTHER.slot() % 2);
    assertThat(List.of(KEY, OTHER)).noneMatch(key -> record(key).isEmpty());
    assertThat(vote).isNotDone();
  }

  /** On a slow disk the merge is left to the shard, and the lock ends later. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReadFindsTheWritesOfADelayedOutcome(boolean isSlow) {
    shards.forEach(shard -> shard.follow(ledger::hasDelayedOutcome, ledger::performWaiting));
    unsynced(creating(1, KEY));
    tell(end(1, Verdict.COMMITTED));
    isDiskSlow = isSlow;
    var answers = new CompletableFuture<List<StoreAnswer>>();
    shards.get(KEY.slot() % 2)
        .submit(new StepBatch(List.of(new StoreStep.Fetch(KEY, StoreStep.Fetch.NO_LIMIT)), answers::complete));
    var answer = answers.join().getFirst();
    assertThat(isSlow ? answer.content() : answer).isInstanceOfSatisfying(StoreAnswer.Held.class,
        held -> assertThat(held.record().hasValue()).isTrue());
  }

  @Test
  void aVoteOnOtherKeysDoesNotWaitForADelayedOutcome() {
    unsynced(creating(1, KEY));
    tell(end(1, Verdict.COMMITTED));
    add(creating(2, OTHER));
    ledger.beforeRound();
    assertThat(locks.isLocked(OTHER)).isTrue();
    assertThat(record(KEY).isEmpty()).isTrue();
    ledger.start();
    syncs.complete(true);
    ask(ledger, new BatchStep.Await(List.of(1L), 60_000));
    assertThat(record(KEY).isEmpty()).isFalse();
  }

  @Test
  void aVoteOnItsKeyFollowsADelayedOutcome() {
    unsynced(creating(1, KEY));
    tell(end(1, Verdict.ABORTED));
    var vote = add(creating(2, KEY));
    syncs.complete(true);
    ledger.start();
    assertThat(vote.join()).isEqualTo(YES);
  }

  @Test
  void aRoundMergesADelayedOutcomeOnlyBeforeItReadsItsKey() {
    unsynced(creating(1, KEY));
    tell(end(1, Verdict.COMMITTED));
    ledger.beforeRound();
    ledger.beforeLook(new StoreStep.Look(OTHER, Selected.NONE));
    assertThat(record(KEY).isEmpty()).isTrue();
    ledger.beforeLook(new StoreStep.Look(KEY, Selected.NONE));
    assertThat(record(KEY).isEmpty()).isFalse();
  }

  @Test
  void theLocksOfTheLastProcessAreThereAfterTheStart() throws InterruptedException {
    ledger.start();
    assertThat(ledger.hasEntries()).isFalse();
    assertThat(ask(ledger, creating(1, KEY))).isEqualTo(YES);
    assertThat(ledger.overdueAtMillis()).isLessThan(Long.MAX_VALUE);
    close();
    open();
    ledger.start();
    assertThat(locks.matter()).isTrue();
    assertThat(ledger.hasEntries()).isTrue();
    assertThat(ask(ledger, creating(2, KEY))).isInstanceOf(BatchAnswer.Conflicting.class);
    ask(ledger, end(1, Verdict.COMMITTED));
    assertThat(record(KEY).isEmpty()).isFalse();
    assertThat(ledger.overdueAtMillis()).isEqualTo(Long.MAX_VALUE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStopWritesTheLastOutcome(boolean isDelayed) throws InterruptedException {
    ledger.start();
    ask(ledger, creating(1, KEY));
    if (isDelayed) {
      tell(end(1, Verdict.COMMITTED));
    } else {
      ask(ledger, end(1, Verdict.COMMITTED));
    }
    close();
    open();
    ledger.start();
    assertThat(locks.matter()).isFalse();
  }

  @Test
  void allKeysCountAsLockedIfTheRowsCannotBeRead() {
    try (
        var store = new RocksLedgerStore(database, new ShardTasks(database, shards, () -> {}), () -> KnownDisks.NONE)) {
      store.load(closed -> {}, (name, value) -> {});
      store.write(List.of(new LedgerStore.Row(Bytes.of("b-damaged"), Optional.of(Bytes.of("?")))));
    }
    ledger.start();
    assertThat(locks.beside(new StoreStep.Fetch(KEY, 0), new StoreAnswer.Held(StoredRecord.EMPTY), now))
        .isInstanceOf(StoreAnswer.Locked.class);
    var vote = add(creating(1, KEY));
    assertThat(vote).succeedsWithin(Duration.ofMinutes(1));
    assertFailed(vote, StoreAnswer.Cause.BUSY);
  }

  @Test
  void aFullQueueRefusesBatchesButTakesOutcomes() {
    add(creating(1, Batches.key("k".repeat(100))));
    assertFailed(add(creating(2, KEY)), StoreAnswer.Cause.BUSY);
    assertThat(add(end(1, Verdict.ABORTED))).isNotDone();
    ledger.performWaiting();
    assertThat(add(creating(3, KEY))).as("the queue has room again").isNotDone();
  }

  @Test
  void aReceiverGetsItsOwnAnswersInOneCall() {
    var calls = new ArrayList<String>();
    LedgerWorker.Receiver receiver = (tickets, answers) -> calls.add(Arrays.toString(tickets));
    var review = new BatchStep.Review(false);
    ledger.add(review, 7, receiver);
    var foreign = add(review);
    ledger.add(review, Effect.Store.UNANSWERED, receiver);
    ledger.add(review, 9, receiver);
    ledger.performWaiting();
    assertThat(calls).containsExactly("[7, 9]");
    assertThat(foreign).isCompleted();
  }

  @Test
  void aVoteFailsIfTheDatabaseIsOpenedAgainBeforeItsSync() {
    var vote = unsynced(creating(1, KEY));
    database.fail(new IOException("the test's fault"));
    now = Scratch.NOW.plus(60_000);
    database.onSecond();
    syncs.complete(true);
    vote.join();
    assertFailed(vote, StoreAnswer.Cause.COMMIT);
  }

  @Test
  void aVoteFailsIfTheDiskFailsBeforeItsSync() {
    var vote = unsynced(creating(1, KEY));
    database.fail(new IOException("the test's fault"));
    syncs.complete(true);
    vote.join();
    assertFailed(vote, StoreAnswer.Cause.COMMIT);
  }

  @Test
  void theCheckOfACachedKeyNeedsNoOtherThreadUnlessASyncHangs() {
    unsynced(creating(1, KEY));
    var read = new KeyPart(OTHER, Summary.NONE.fingerprint(OTHER, StoredRecord.EMPTY), 0, StoredRecord.EMPTY);
    var check = new BatchStep.Check(1, List.of(read), false);
    // Within this answer the key is cached, and no other thread has the store.
    var answer = new CompletableFuture<StoreAnswer>();
    var shard = shards.get(OTHER.slot() % 2);
    shard.add(new LedgerQueue.Share(RecordTask.Kind.LOOK, List.of(new StoreStep.Look(OTHER, Selected.NONE)),
        seen -> answer.complete(add(check).getNow(null))));
    shard.performNow(List.of());
    assertThat(answer).isCompletedWithValue(YES);
    now = Scratch.NOW.plus(50);
    assertThat(add(check)).isNotDone();
  }

  /** The shard of the first key is busy with the answer to another step. */
  @Test
  void aBatchDoesNotWaitForTheShardOfAnotherBatch() {
    var isHeld = new CompletableFuture<Boolean>();
    shards.get(KEY.slot() % 2).submit(new StepBatch(List.of(Scratch.put("a", "v")), answers -> {
      isHeld.complete(true);
      syncs.join();
    }));
    isHeld.join();
    ledger.start();
    var held = add(creating(1, KEY));
    assertThat(ask(ledger, creating(2, OTHER))).isEqualTo(YES);
    assertThat(ask(ledger, end(2, Verdict.COMMITTED))).isEqualTo(new StoreAnswer.Confirmed(true));
    assertThat(held).isNotDone();
  }

  @Test
  void onASlowDiskTheReadersLoadTheKeysOfAVote() {
    isDiskSlow = true;
    ledger.start();
    assertThat(ask(ledger, creating(1, KEY, OTHER))).isEqualTo(YES);
    ask(ledger, end(1, Verdict.COMMITTED));
    assertThat(ask(ledger, creating(2, KEY))).isInstanceOf(BatchAnswer.Conflicting.class);
  }

  /** The first batch also raises the lease of the clock, with a sync. */
  @Test
  void aBatchSyncsOnceAlsoIfEachWriteIsSynced() throws InterruptedException {
    close();
    open(Scratch.config(directory).withWriteSync(WriteSync.ALWAYS));
    ledger.start();
    var both = Stream.of("a", "c", "d", "e", "f").map(Batches::key).filter(it -> it.slot() % 2 == KEY.slot() % 2)
        .toList();
    ask(ledger, creating(1, both.get(0)));
    ask(ledger, end(1, Verdict.COMMITTED));
    long before = database.syncs().count();
    assertThat(ask(ledger, creating(2, both.get(1)))).isEqualTo(YES);
    ask(ledger, end(2, Verdict.COMMITTED));
    assertThat(database.syncs().count() - before).isEqualTo(1);
  }

  /** No thread of the ledger runs, and those of the shards have nothing to do. So the test's thread does all work. */
  @Test
  void aSmallBatchCostsThreeRowsAndOneSync() {
    var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    int batches = 200;
    commit(0, batches);
    long rows = sequence();
    long syncsBefore = database.syncs().count();
    long bytes = threads.getCurrentThreadAllocatedBytes();
    commit(batches, 2 * batches);
    assertThat((threads.getCurrentThreadAllocatedBytes() - bytes) / batches).isLessThan(12_000);
    assertThat(sequence() - rows).isEqualTo(3L * batches);
    assertThat(database.syncs().count() - syncsBefore).isEqualTo(batches);
  }

  private void commit(int from, int to) {
    for (int id = from + 1; id <= to; id++) {
      for (var step : List.of(creating(id, Batches.key("key" + id)), end(id, Verdict.COMMITTED))) {
        var answer = add(step);
        ledger.performWaiting();
        shards.forEach(shard -> shard.performNow(List.of()));
        ledger.performWaiting();
        answer.join();
      }
    }
  }

  private long sequence() {
    try {
      return database.enter().sequence();
    } finally {
      database.leave();
    }
  }

  @Test
  void aWaitForALockEndsAtItsTimeWithoutAnotherStep() {
    ledger.start();
    ask(ledger, creating(1, KEY));
    var wait = add(new BatchStep.Await(List.of(1L), 50));
    ledger.performWaiting();
    assertThat(wait).isNotDone();
    now = Scratch.NOW.plus(51);
    assertThat(wait).succeedsWithin(1, TimeUnit.MINUTES);
  }

  @Test
  void aStopAnswersTheWaitingStepsAndRefusesLaterOnes() throws InterruptedException {
    ledger.start();
    var vote = add(creating(1, KEY));
    ledger.stop();
    assertThat(vote).isCompletedWithValue(YES);
    assertFailed(add(creating(2, OTHER)), StoreAnswer.Cause.BUSY);
  }

  @Test
  void anExceptionStopsTheNode() {
    var fault = new IllegalStateException("the test's fault");
    ledger.add(new BatchStep.Review(false), 1, (tickets, answers) -> {
      throw fault;
    });
    ledger.start();
    assertThat(broken).succeedsWithin(1, TimeUnit.MINUTES).isSameAs(fault);
    assertFailed(add(creating(1, KEY)), StoreAnswer.Cause.BUSY);
  }

  /** The vote is written, and waits for its sync until {@link #syncs} is complete. */
  private CompletableFuture<StoreAnswer> unsynced(BatchStep prepare) {
    var isHeld = new CompletableFuture<Boolean>();
    late.whenOnDisk(database.opening(), isOnDisk -> {
      isHeld.complete(true);
      syncs.join();
    });
    isHeld.join();
    var vote = add(prepare);
    ledger.performWaiting();
    shards.forEach(shard -> shard.performNow(List.of()));
    ledger.performWaiting();
    return vote;
  }

  private CompletableFuture<StoreAnswer> add(BatchStep step) {
    return LedgerSteps.add(ledger, step);
  }

  private void tell(BatchStep step) {
    ledger.add(step, Effect.Store.UNANSWERED, (tickets, answers) -> {});
  }

  private static void assertFailed(CompletableFuture<StoreAnswer> answer, StoreAnswer.Cause cause) {
    assertThat(answer).isCompletedWithValueMatching(it -> it instanceof StoreAnswer.Failed failed
        && failed.cause() == cause);
  }

  private StoredRecord record(Key key) {
    var answers = shards.get(key.slot() % 2).performNow(List.of(new StoreStep.Fetch(key, StoreStep.Fetch.NO_LIMIT)));
    return ((StoreAnswer.Held) answers.getFirst().content()).record();
  }

  private boolean isAllOnDisk() {
    try {
      return database.enter().isSynced();
    } finally {
      database.leave();
    }
  }
}
