package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.commit.ledger.LedgerStore;
import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.Change;
import dev.torc.cluster.data.storage.DiskStep;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.Hint;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.MemoryHints;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.ReapAnswer;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Parts;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.upkeep.Scheduler;
import dev.torc.cluster.runtime.upkeep.StepQueues;
import dev.torc.cluster.sim.history.CausalOracle;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A node's store on its disk. It performs steps in batches that take some time. If the process dies, everything that it
 * wrote remains. A power cut takes some or all of the steps that were not synced, each one as a whole. After an error,
 * the store uses new actors.
 */
public final class SimDisk {
  private static final StoreAnswer LOST = new StoreAnswer.Failed(StoreAnswer.Cause.COMMIT, "the disk failed");

  private static final long SLOW_MILLIS = 50;

  private final SimCluster cluster;
  private final RandomStream random;
  private final SimNode node;
  private final Synced synced = new Synced();
  private final List<Unsynced> unsynced = new ArrayList<>();
  /** The places of the first unsynced write of each step. */
  private final TreeSet<Integer> stepsFrom = new TreeSet<>();
  private List<Shard> shards;
  private MemoryReplicaStore store;
  private final TreeMap<Bytes, Bytes> rows = new TreeMap<>();
  private final SimLedger ledger;
  private final SimChanges changes;
  /** While it copies a slot, it logs no changes. */
  private boolean isFilling;
  private boolean failing;
  /** If true, half of the steps succeed while the disk fails. Otherwise only some reads do. */
  private boolean flaky;
  private boolean isFull;
  boolean isNearlyFull;
  /** Whether it answers the looks that wait in its queues as after a large trim of a stream. */
  public boolean isCounting;
  /** The time of each batch and each sync; 0 if it is random. */
  private long fixedMillis;
  private boolean ignoresTail;
  /** The time of each sync, while other steps take none; 0 if {@link #latency} applies to both. */
  private long syncMillis;
  private long syncBeginMillis = Long.MIN_VALUE / 2;
  private final BitSet stalls = new BitSet();
  private long life;
  private long losses;
  /** The disk as it was when the process last started. A fault may restore it. */
  private MemoryReplicaStore copy;
  private Map<Bytes, Bytes> copiedRows;
  private CausalOracle.Copy copied;

  SimDisk(SimCluster cluster, SimNode node) {
    this.cluster = cluster;
    this.random = cluster.kernel().stream("disk", node.index());
    this.node = node;
    this.shards = newShards();
    this.ledger = new SimLedger(cluster, node, this);
    this.changes = new SimChanges(node, this);
  }

  /** The steps of a part of the slots. */
  private static final class Shard {
    private List<Effect.Store> queue = new ArrayList<>();
    private boolean busy;
    private final Scheduler scheduler = new Scheduler();
    private final StepQueues<Effect.Store> background = new StepQueues<>();

    /** Requests pass background steps, and their kinds pass each other. A slice takes no time here. */
    private List<Effect.Store> inScheduledOrder() {
      if (queue.size() == 1) {
        return queue;
      }
      var ordered = new ArrayList<Effect.Store>(queue.size());
      for (var asked : queue) {
        if (asked.isBackground()) {
          background.add(asked, List.of(asked.step()));
        } else {
          ordered.add(asked);
        }
      }
      while (ordered.size() < queue.size()) {
        var slice = scheduler.next(background::isDue, false, 0).orElseThrow();
        ordered.add(background.take(slice).batch());
        scheduler.onPerformed(slice, 1, 0);
      }
      return ordered;
    }
  }

  private List<Shard> newShards() {
    return Stream.generate(Shard::new).limit(node.threads().shards()).toList();
  }

  public SimLedger ledger() {
    return ledger;
  }

  public SimChanges changes() {
    return changes;
  }

  Map<Bytes, Bytes> rows() {
    return rows;
  }

  /** How often the disk has lost writes. */
  long losses() {
    return losses;
  }

  public MemoryReplicaStore store() {
    return store;
  }

  public int queued() {
    int queued = 0;
    for (var shard : shards) {
      queued += shard.queue.size();
    }
    return queued;
  }

  /** A process starts with the data that is on the disk. */
  void open(HybridClock clock) {
    var opened = new MemoryReplicaStore(clock, cluster.kernel().nextStream("actors " + node.index()));
    opened.trees().partitionBy(cluster.replicaCounts());
    if (store != null) {
      opened.continueFrom(store);
    }
    store = opened;
    if (cluster.mutant().isSynced(new DiskStep.Raise(true))) {
      store.disks().syncBy(this::sync);
    }
    sync();
    ledger.open();
    if (cluster.config().diskLoss()) {
      copy = new MemoryReplicaStore(clock, cluster.kernel().stream("copy", node.index()));
      copy.continueFrom(store);
      copiedRows = new TreeMap<>(rows);
      copied = cluster.oracle().copy(node.index());
    }
  }

  /**
   * Replaces the disk by an empty one, or by an older copy of itself. The process must not run.
   *
   * <p>
   * At the next start, the peers detect an older copy, and the node sets its database aside. So a copy starts empty,
   * too. Only a mutant starts with the data of the copy.
   */
  public void lose(boolean hasCopy) {
    node.forgetLease();
    var earlier = store.disks().known().of(node.id());
    boolean recognised = !hasCopy || cluster.mutant().recognisesAnOlderCopy();
    cluster.kernel().trace(() -> node.index() + " starts with " + (recognised
        ? "an empty disk" + (hasCopy ? ", because its peers detected an older copy" : "")
        : "an older copy of its disk, " + copy.records().size() + " records"));
    if (recognised) {
      become(new MemoryReplicaStore(store.clock(), cluster.kernel().stream("empty", node.index())), Map.of(),
          CausalOracle.Copy.EMPTY);
      node.directory().begin(KnownDisks.NONE, earlier);
    } else {
      become(copy, copiedRows, copied);
    }
    if (cluster.moves()) {
      node.topology().loseDisk();
    }
    store.concern(cluster.oracle().slots());
    if (recognised) {
      cluster.mutant().onForgotten(store);
    }
  }

  /** Another disk with this content takes the place of the present one. */
  void become(MemoryReplicaStore other, Map<Bytes, Bytes> otherRows, CausalOracle.Copy seen) {
    losses++;
    unsynced.clear();
    stepsFrom.clear();
    loseHints();
    store.becomes(other);
    rows.clear();
    rows.putAll(otherRows);
    synced.become(store, rows);
    changes.onDiskLost(false);
    ledger.reopen();
    cluster.oracle().onDiskLost(node.index(), seen);
  }

  SimDirectory directory() {
    return node.directory();
  }

  private void loseHints() {
    store.hints().all()
        .forEach((id, hint) -> cluster.oracle().onHintRolledBack(node.index(), id.key(), hint.record(),
            StoredRecord.EMPTY, true));
    store.hints().all().clear();
  }

  /**
   * The machine gets an empty disk.
   *
   * @param isGivenUp whether the old one may still hold something. Otherwise the node has given all away
   */
  void replace(boolean isGivenUp) {
    unsynced.clear();
    stepsFrom.clear();
    if (isGivenUp) {
      losses++;
      loseHints();
      cluster.oracle().onDiskLost(node.index(), CausalOracle.Copy.EMPTY);
    } else {
      store.records().forEach((key, record) -> cluster.oracle().onLeftWith(node.index(), key, record));
    }
    store = new MemoryReplicaStore(store.clock(), cluster.kernel().stream("replaced", node.index()));
    rows.clear();
    changes.onDiskLost(true);
    synced.become(store, rows);
  }

  /** The process ends. Steps that are queued get no answer. */
  void close() {
    life++;
    ledger.close();
    shards = newShards();
  }

  void onStore(Effect.Store asked) {
    if (EpochStep.within(asked.step()) instanceof BatchStep step) {
      ledger.add(asked, step);
      return;
    }
    if (node.threads().loops() > 1 && EpochStep.within(asked.step()) instanceof StoreStep.Fetch fetch
        && fetch.elements().isEmpty() && random.happens(0.3)) {
      afterReader(asked);
    } else {
      enqueue(asked);
    }
  }

  /** The read waits for the disk on another thread, and later steps pass it. */
  private void afterReader(Effect.Store read) {
    long startedIn = life;
    cluster.kernel().after(latency(), () -> {
      if (startedIn == life) {
        enqueue(read);
      }
    });
  }

  private void enqueue(Effect.Store asked) {
    var shard = shards.get(slotOf(EpochStep.within(asked.step())) % shards.size());
    shard.queue.add(asked);
    if (!shard.busy) {
      batch(shard);
    }
  }

  private static int slotOf(StoreStep step) {
    return switch (step) {
      case StoreStep.OnKey it -> it.key().slot();
      case StoreStep.FetchPage it -> it.key().slot();
      case StoreStep.FetchRange it -> it.key().slot();
      case StoreStep.Look it -> it.key().slot();
      case ReapStep it -> it.key().slot();
      case HintStep it -> it.slot();
      case SlotStep.OnSlot it -> it.slot();
      default -> 0;
    };
  }

  void sweep() {
    cluster.mutant().sweep(store, node.moment(), node.tasks());
  }

  /** From now on all writes fail, and all reads succeed. */
  public void fill() {
    isFull = true;
  }

  /** From now on the ledger votes only for batches that free space. */
  public void fillNearly() {
    isNearlyFull = true;
  }

  /** Ends {@link #fill} and {@link #fillNearly}. */
  public void makeRoom() {
    isFull = false;
    isNearlyFull = false;
  }

  /** From now on each batch and each sync takes this time. */
  public void take(long millis) {
    fixedMillis = millis;
    syncMillis = 0;
  }

  /** From now on each sync takes this time, and other steps take none. */
  public void syncIn(long millis) {
    syncMillis = millis;
  }

  /** While this is set, no batch or sync begins one of the rare stalls. */
  public void ignoreTail(boolean ignores) {
    ignoresTail = ignores;
  }

  public void fail(boolean fails) {
    if (failing && !fails) {
      if (cluster.config().sync() != SimConfig.Sync.ALWAYS) {
        losePart();
      }
      store.concern(cluster.oracle().slots());
      cluster.mutant().onRolledBack(store);
    }
    failing = fails;
    flaky = random.happens(0.5);
  }

  void write(List<LedgerStore.Row> changed) {
    stepsFrom.add(unsynced.size());
    for (var row : changed) {
      rows.compute(row.name(), (name, before) -> row.value().orElse(null));
      unsynced.add(new Unsynced.OfRow(row));
    }
  }

  public void sync() {
    for (var write : unsynced) {
      synced.take(write);
      switch (write) {
        case Unsynced.OfRecord it -> cluster.oracle().onSynced(node.index(), it.key(), it.seen());
        case Unsynced.OfRow it -> {
        }
        case Unsynced.OfChanges it -> changes.onSynced(it.row());
        case Unsynced.OfHint it -> cluster.oracle().onHintSynced(it.key(), it.hint().record());
      }
    }
    unsynced.clear();
    stepsFrom.clear();
  }

  /** If the disk syncs before each answer, it loses no write that it acknowledged, so nothing has to be repaired. */
  void losePower() {
    losePart();
    if (cluster.config().sync() != SimConfig.Sync.ALWAYS) {
      store.concern(cluster.oracle().slots());
      cluster.mutant().onRolledBack(store);
    }
  }

  private void losePart() {
    losses++;
    int drawn = (int) random.between(0, unsynced.size());
    int kept = drawn == unsynced.size() ? drawn : Objects.requireNonNullElse(stepsFrom.floor(drawn), 0);
    var lost = new ArrayList<>(unsynced.subList(kept, unsynced.size()));
    unsynced.subList(kept, unsynced.size()).clear();
    sync();
    boolean byRights = cluster.config().sync() != SimConfig.Sync.ALWAYS;
    for (var write : lost) {
      synced.bringBack(write, store, rows);
      switch (write) {
        case Unsynced.OfRecord it -> cluster.oracle().onRolledBack(node.index(), it.key(), byRights);
        case Unsynced.OfRow _,Unsynced.OfChanges _ -> {
        }
        case Unsynced.OfHint it -> cluster.oracle().onHintRolledBack(node.index(), it.key(), it.hint().record(),
            synced.hint(it.id()).record(), byRights);
      }
    }
    cluster.mutant().onRecordsLost(store);
    ledger.reopen();
  }

  private void batch(Shard shard) {
    shard.busy = true;
    var batch = shard.inScheduledOrder();
    shard.queue = new ArrayList<>();
    var answers = new ArrayList<StoreAnswer>();
    for (var asked : batch) {
      answers.add(cluster.mutant().beside(ledger.locks(), asked.step(), performInEpoch(asked.step()), node.moment()));
    }
    long startedIn = life;
    long lossesBefore = losses;
    boolean synced = batch.stream().anyMatch(asked -> cluster.mutant().isSynced(asked.step()));
    boolean early = cluster.mutant().answersBeforeSync();
    cluster.kernel().after(latency(batch), () -> {
      if (startedIn == life) {
        if (synced || cluster.config().sync() == SimConfig.Sync.ALWAYS && !early) {
          sync();
        }
        shard.busy = false;
        var owed = new StoredAnswers();
        for (int i = 0; i < batch.size(); i++) {
          boolean lost = cluster.mutant().isSynced(batch.get(i).step()) && losses != lossesBefore;
          owed.add(batch.get(i).ticket(), lost ? LOST : answers.get(i));
        }
        node.onStored(owed.tickets(), owed.answers());
        if (!shard.busy && !shard.queue.isEmpty()) {
          batch(shard);
        }
      }
    });
  }

  /** The epoch is compared when the step is performed, as in the store of a real node. */
  private StoreAnswer performInEpoch(StoreStep asked) {
    if (EpochStep.isOutdated(asked, node.ring()) && cluster.mutant().comparesEpochs()) {
      return new StoreAnswer.Moved(node.ring().epoch());
    }
    return isCounting && EpochStep.within(asked) instanceof StoreStep.Look
        ? new StoreAnswer.Failed(StoreAnswer.Cause.COUNTING, "the elements are being counted")
        : performNow(EpochStep.within(asked));
  }

  /** The ledger and the executor borrow the store, so their steps do not wait in its queue. */
  StoreAnswer performNow(StoreStep step) {
    if (step instanceof SlotStep.Fill fill) {
      isFilling = true;
      var answers = fill.merges().stream().map(this::performNow).toList();
      isFilling = false;
      return SlotStep.Fill.answer(answers);
    }
    stepsFrom.add(unsynced.size());
    boolean reads = step instanceof StoreStep.Fetch || step instanceof StoreStep.Look
        || step instanceof StoreStep.SumElements || step instanceof HintStep.FetchKept;
    if (reads ? failsToRead() : failsToWrite()) {
      return cluster.mutant().failed(step);
    }

    if (step instanceof HintStep.Keep keep && onlyNotes(keep)) {
      return performOnKey(keep.merge());
    }
    if (step instanceof HintStep.OnKey hint) {
      return performWithinQuota(hint);
    }
    if (step instanceof ReapStep reap) {
      return perform(reap);
    }
    if (step instanceof SlotStep.AcceptLoss accept) {
      directory().takeOver(accept);
    } else if (step instanceof SlotStep.Complete complete) {
      directory().discard(complete.slot());
    }
    return step instanceof StoreStep.OnKey onKey
        ? performOnKey(onKey)
        : cluster.mutant().perform(store, step, node.moment());
  }

  private boolean onlyNotes(HintStep.Keep keep) {
    return !node.ring().isEmpty()
        && node.ring().preferenceList(keep.key().slot(), cluster.replicasOf(keep.key())).isOwner(node.id())
        && store.hints().notes(keep, cluster.hintLimits().quota(), node.moment().wallMillis());
  }

  private StoreAnswer performWithinQuota(HintStep.OnKey step) {
    if (!cluster.hasFewHints()) {
      return perform(step);
    }
    var quota = cluster.hintLimits().quota();
    long before = store.hints().bytes();
    var answer = store.hints().refusal(step, quota, node.moment().wallMillis())
        .flatMap(refusal -> cluster.mutant().withoutRoom(step, refusal)).orElseGet(() -> perform(step));
    cluster.violations().check(before <= quota.maxBytes() || store.hints().bytes() <= before,
        Invariant.HINTS_ARE_BOUNDED, () -> step + " has added to " + before + " bytes at node " + node.index());
    return answer;
  }

  private StoreAnswer performOnKey(StoreStep.OnKey onKey) {
    var elements = onKey.elements().stream().map(onKey.key()::element).toList();
    var elementsBefore = elements.stream().map(this::record).toList();
    var before = record(onKey.key());
    var held = Parts.together(before, changes.isOn() ? onKey.elements() : List.of(),
        id -> record(onKey.key().element(id)));
    var answer = cluster.mutant().perform(store, onKey, node.moment());
    log(onKey, held, answer);
    var after = record(onKey.key());
    cluster.oracle().onStep(node.index(), onKey, answer, after);
    if (answer instanceof StoreAnswer.Lent lent) {
      node.onLent(lent.dot());
    }
    onChanged(onKey.key(), before, after);
    for (int i = 0; i < elements.size(); i++) {
      onChanged(elements.get(i), elementsBefore.get(i), record(elements.get(i)));
    }
    return answer;
  }

  private void log(StoreStep step, StoredRecord before, StoreAnswer answer) {
    if (changes.isOn() && !isFilling) {
      Change.of(step, before, answer, store)
          .ifPresent(change -> unsynced.add(new Unsynced.OfChanges(changes.onPerformed(change))));
    }
  }

  private StoredRecord record(Key key) {
    return store.records().getOrDefault(key, StoredRecord.EMPTY);
  }

  private void onChanged(Key key, StoredRecord before, StoredRecord after) {
    if (before != after) {
      unsynced.add(new Unsynced.OfRecord(key, after, cluster.oracle().seen(node.index(), key)));
    }
  }

  /** The siblings of the key at all nodes, also in hints. */
  private Set<Dot> siblings(Key key) {
    var held = new TreeSet<Dot>();
    for (var other : cluster.nodes()) {
      var at = other.disk().store();
      var records = new ArrayList<>(List.of(at.records().getOrDefault(key, StoredRecord.EMPTY)));
      at.hints().all().forEach((id, hint) -> records.add(id.key().equals(key) ? hint.record() : StoredRecord.EMPTY));
      records.forEach(record -> record.siblings().forEach(sibling -> held.add(sibling.dot())));
    }
    return held;
  }

  public StoreAnswer perform(ReapStep step) {
    var before = store.records().getOrDefault(step.key(), StoredRecord.EMPTY);
    var answer = cluster.mutant().perform(store, step, node.moment());
    if (step instanceof ReapStep.Release && answer instanceof ReapAnswer.Reaped reaped && reaped.isReaped()) {
      var owners = node.ring().preferenceList(step.key().slot()).nodes().stream().map(cluster::indexOf).toList();
      cluster.oracle().onReleased(node.index(), step.key(), before, owners);
      unsynced.add(new Unsynced.OfRecord(step.key(), StoredRecord.EMPTY,
          cluster.oracle().seen(node.index(), step.key())));
      return answer;
    }
    var after = store.records().getOrDefault(step.key(), StoredRecord.EMPTY);
    if (step instanceof ReapStep.Settle && before != after) {
      cluster.oracle().onSettled(node.index(), step.key(), after, siblings(step.key()));
      unsynced.add(new Unsynced.OfRecord(step.key(), after, cluster.oracle().seen(node.index(), step.key())));
    }
    if (answer instanceof ReapAnswer.Reaped reaped && reaped.isReaped()) {
      var held = cluster.ring().preferenceList(step.key().slot()).nodes().stream()
          .map(replica -> cluster.node(cluster.indexOf(replica)).disk().store().records())
          .map(records -> records.getOrDefault(step.key(), StoredRecord.EMPTY)).toList();
      cluster.oracle().onReaped(step.key(), before, held, node.moment().wallMillis());
      unsynced.add(new Unsynced.OfRecord(step.key(), StoredRecord.EMPTY,
          cluster.oracle().seen(node.index(), step.key())));
    }
    return answer;
  }

  private StoreAnswer perform(HintStep.OnKey step) {
    var hints = store.hints().all();
    var keys = Stream.concat(Stream.of(step.key()), step.elements().stream().map(step.key()::element)).toList();
    var ids = keys.stream().flatMap(key -> step.owners().stream().map(owner -> new MemoryHints.Id(owner, key)))
        .toList();
    var before = ids.stream().map(id -> hints.getOrDefault(id, Hint.NONE)).toList();
    var held = before.getFirst().withElements(changes.isOn() ? step.elements() : List.of(),
        id -> hints.getOrDefault(new MemoryHints.Id(step.owners().getFirst(), step.key().element(id)), Hint.NONE));
    var answer = cluster.mutant().perform(store, step, node.moment());
    log(step, held.record(), answer);
    for (int i = 0; i < ids.size(); i++) {
      var after = hints.getOrDefault(ids.get(i), Hint.NONE);
      if (after != before.get(i)) {
        cluster.oracle().onHint(step, answer, before.get(i).record(), after.record());
        unsynced.add(new Unsynced.OfHint(ids.get(i).key(), ids.get(i), after));
      }
    }
    if (step instanceof HintStep.Drop drop && hints.getOrDefault(ids.getFirst(), Hint.NONE).isNone()) {
      int slot = drop.key().slot();
      // A node that was a replica when it got the record passes it on to the present ones, so it counts too.
      var holders = cluster.holders(slot).stream().map(cluster::indexOf).toList();
      boolean isOwner = node.ring().preferenceList(slot).isOwner(drop.owner());
      cluster.oracle().onHintDropped(node.index(), isOwner ? List.of(cluster.indexOf(drop.owner())) : holders, holders,
          drop, before.getFirst().record());
    }
    return answer;
  }

  Fitness fitness() {
    return Fitness.FIT.with(Fitness.Trouble.DISK_FAILING, isFull || failing).with(Fitness.Trouble.DISK_SLOW,
        Math.max(fixedMillis, syncMillis) > SLOW_MILLIS);
  }

  boolean failsToRead() {
    return failing && random.happens(flaky ? 0.5 : 0.3);
  }

  boolean failsToWrite() {
    return isFull || failing && random.happens(flaky ? 0.5 : 1);
  }

  /** The milliseconds of the run in which a batch or a sync of this disk was stalled. */
  BitSet stalls() {
    return stalls;
  }

  /** One sync runs at a time. The writes that arrive meanwhile share the next one. */
  long syncLatency() {
    if (syncMillis == 0) {
      return latency();
    }
    long now = cluster.kernel().now();
    if (now > syncBeginMillis) {
      syncBeginMillis = Math.max(now, syncBeginMillis + syncMillis);
      cluster.costs().onSync();
    }
    return syncBeginMillis + syncMillis - now;
  }

  /** With a fixed time for syncs, those that the witnesses of disks cause are left out. */
  private long latency(List<Effect.Store> batch) {
    boolean syncs = syncMillis > 0 && batch.stream().map(Effect.Store::step)
        .anyMatch(step -> cluster.mutant().isSynced(step) && !(step instanceof DiskStep));
    return syncs ? syncLatency() : latency();
  }

  private long latency() {
    if (syncMillis > 0) {
      return 0;
    }
    if (fixedMillis > 0) {
      return fixedMillis;
    }
    var kernel = cluster.kernel();
    if (ignoresTail || !random.happens(0.02)) {
      return random.between(1, 4);
    }
    long millis = random.between(20, 300);
    stalls.set((int) kernel.now(), (int) (kernel.now() + millis));
    return millis;
  }
}
