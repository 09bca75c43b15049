package dev.torc.engine.store;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.storage.Hint;
import dev.torc.cluster.storage.HintStep;
import dev.torc.cluster.storage.LendStep;
import dev.torc.cluster.storage.ReapStep;
import dev.torc.cluster.storage.StepContext;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreAnswer.Cause;
import dev.torc.cluster.storage.StoreAnswer.Failed;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.storage.StoreStep.OnKey;
import dev.torc.cluster.storage.element.Parts;
import dev.torc.cluster.version.Element;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.database.Database;
import dev.torc.engine.database.WriteStall;
import dev.torc.engine.scan.CollectionCounts;
import dev.torc.engine.scan.ExpiryIndex;
import dev.torc.engine.scan.RecordCache;
import dev.torc.engine.scan.StoreMeters;
import dev.torc.engine.store.WorkingSet.Entry;
import dev.torc.engine.store.WorkingSets.HintId;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.rocksdb.RocksDBException;

/**
 * Performs a run: steps that each concern one key, on records and hints mixed. A run reads all values that its steps
 * touch, applies the steps in order, and commits the changes as one batch. The answers are valid only after the commit.
 *
 * <p>
 * If a step of the run must be on disk before it is answered, the commit is synced. Then all steps of the run wait for
 * that one sync. The database has one log, so the sync covers all earlier writes too.
 */
public final class StepRun {
  private final Database database;
  private final StepContext context;
  private final HotRecords hot;
  private final SlotRebuild slots;
  private final ShardCommit commit;
  private final OwedSync owed;
  private final CollectionCounts collections;
  private final WorkingSets values;
  private final AnswerBytes answered;
  /** The record of each step of the run; null for a step on hints. */
  private final List<Entry<Key, StoredRecord>> recordOf = new ArrayList<>();
  /** The elements of each step, in the order of their ids. */
  private final List<List<Entry<Key, StoredRecord>>> elementsOf = new ArrayList<>();
  /** Why values cannot be written at present; null if they can. */
  private String refusal;
  /** Why nothing at all can be written at present; null if something can. */
  private String refusalOfAll;
  /** Why the last commit failed, if the disk still takes writes. */
  private String failure;
  private boolean isStalled;
  private boolean changed;
  private boolean synced;

  public StepRun(Database database, StepContext context, HotRecords hot, SlotRebuild slots, ShardCommit commit,
      StoreMeters meters, OwedSync owed, CollectionCounts collections) {
    this.collections = collections;
    this.database = database;
    this.owed = owed;
    this.context = context;
    this.hot = hot;
    this.slots = slots;
    this.commit = commit;
    this.values = new WorkingSets(hot, meters, database.damage());
    this.answered = new AnswerBytes(database.config().maxQueuedBytes());
  }

  /** What the reads of the present batch have returned. */
  AnswerBytes answered() {
    return answered;
  }

  /** The index behind the run that begins at {@code from}. */
  static int end(List<StoreStep> steps, int from) {
    int end = from;
    while (end < steps.size() && isOnKey(steps.get(end))) {
      end++;
    }
    return end;
  }

  private static boolean isOnKey(StoreStep step) {
    return step instanceof OnKey || step instanceof ReapStep
        || step instanceof HintStep.OnKey;
  }

  /** For a caller that changes records without steps. */
  WorkingSet<Key, StoredRecord> records() {
    return values.records;
  }

  /** Whether the last run was not performed because RocksDB stalls writes. */
  boolean isStalled() { return isStalled; }

  /** Whether the steps so far have written the record of a key that the run has read. */
  boolean changes(Key key) {
    return changed && values.records.gather(key).isChanged();
  }

  /** Whether the steps so far have written an element of this collection. */
  boolean changesElementsOf(Key collection) {
    return values.records.all().stream().anyMatch(
        record -> record.id.isElement() && record.isChanged() && record.id.collection().equals(collection));
  }

  void clear() {
    isStalled = false;
    values.clear();
    changed = false;
    synced = false;
  }

  /**
   * Performs the steps whose values are read, at least the first one. If RocksDB stalls writes, it performs none.
   *
   * @param refused the cause in the answer to a step that fails. After a failed commit it is {@link Cause#COMMIT},
   *   because that commit may have written the step
   */
  public void perform(List<StoreStep> steps, int from, int last, Tables tables, List<StoreAnswer> answers,
      Cause refused) {
    gather(steps, from, last, tables);
    boolean isFetch = steps.get(from) instanceof StoreStep.Fetch;
    values.read(tables, steps.get(from), isFetch ? answered.limitBytes() : Long.MAX_VALUE);
    if (isFetch && !isRead(steps.get(from), recordOf.getFirst(), elementsOf.getFirst())) {
      answers.add(answered.tooLarge());
      return;
    }
    refusal = database.refusal();
    refusalOfAll = database.refusalOfAll();
    if (refused == Cause.COMMIT && refusalOfAll == null) {
      refusal = failure;
      refusalOfAll = failure;
    }
    int end = from;
    while (end < last && isRead(steps.get(end), recordOf.get(end - from), elementsOf.get(end - from))
        && hasEnough(steps.get(end), recordOf.get(end - from), tables, end == from)) {
      var answer = apply(steps.get(end), recordOf.get(end - from), elementsOf.get(end - from), refused);
      boolean reads = steps.get(end) instanceof StoreStep.Fetch;
      answers.add(reads ? answered.admit(answer) : answer);
      end++;
    }
    if (isDurable(tables)) {
      values.keepHot();
      return;
    }
    answers.subList(from, end).clear();
    while (answers.size() < end && !isStalled) {
      perform(steps, answers.size(), end, tables, answers, Cause.COMMIT);
    }
  }

  /** False if the write failed. Then no value of the run is left in memory. */
  boolean commit(Tables tables, List<ExpiryIndex.Due> done) {
    try {
      commit.write(tables, values, done, synced, owed.isInLog());
    } catch (RocksDBException | MalformedException refused) {
      isStalled = refused instanceof WriteStall;
      failure = "a collection cannot be read: " + EngineException.line(refused);
      if (!isStalled && database.refusalOfAll() == null) {
        database.damage().note("a collection", refused);
      }
      values.discard();
      collections.discard();
      return false;
    }
    for (var record : values.records.all()) {
      if (record.isChanged()) {
        slots.onChanged(record.id, record.before, record.now);
        database.reclaiming().onSuperseded(record.id.slot(), record.before.valueBytes() + record.outlinedBytes);
      }
    }
    return true;
  }

  /**
   * Merges a hint of a database that was set aside into the current one. The merged hint does not take over the
   * salvaged actor, so this node does not stamp writes as that actor again.
   *
   * @throws RocksDBException if it cannot be read or written
   */
  void add(NodeId owner, Key key, Hint salvaged, Tables tables) throws RocksDBException {
    clear();
    var hint = values.hints.gather(new HintId(owner, key));
    values.read(tables);
    require(hint.trouble == null);
    var now = hint.now;
    var both = now.isNone()
        ? new Hint(salvaged.sinceMillis(), salvaged.lastMillis(), Hint.NO_ACTOR, 0, salvaged.record())
        : new Hint(Math.min(now.sinceMillis(), salvaged.sinceMillis()),
            Math.max(now.lastMillis(), salvaged.lastMillis()), now.actor(), now.era(),
            now.record().merge(salvaged.record()));
    hint.now = both.equals(now) ? now : both;
    require(commit(tables, List.of()));
  }

  private static void require(boolean isDone) throws RocksDBException {
    if (!isDone) {
      throw new RocksDBException("a salvaged value cannot be merged into the database");
    }
  }

  private void gather(List<StoreStep> steps, int from, int last, Tables tables) {
    clear();
    recordOf.clear();
    elementsOf.clear();
    for (int i = from, loaded = from; i < last; i++) {
      loaded = i < loaded ? loaded : hot.load(steps.subList(0, last), i);
      if (steps.get(i) instanceof HintStep.OnKey step) {
        recordOf.add(null);
        elementsOf.add(List.of());
        values.hints(step);
        continue;
      }
      var key = keyOf(steps.get(i));
      recordOf.add(steps.get(i) instanceof OnKey write && !write.isReadOnly()
          ? values.records.gather(key, write::isEnough)
          : values.records.gather(key));
      elementsOf.add(steps.get(i) instanceof OnKey onKey ? gatherElements(key, onKey.elements(), tables) : List.of());
    }
  }

  private List<Entry<Key, StoredRecord>> gatherElements(Key key, List<Bytes> ids, Tables tables) {
    if (ids.isEmpty()) {
      return List.of();
    }
    var elements = new ArrayList<Entry<Key, StoredRecord>>(ids.size());
    var lacking = collections.lacking(key, ids, tables);
    for (var id : ids) {
      var element = lacking.test(id)
          ? values.records.gatherKnown(key.element(id), StoredRecord.EMPTY)
          : values.records.gather(key.element(id));
      if (ids.size() > RecordCache.MOST_ELEMENTS) {
        element.onlyPasses();
      }
      elements.add(element);
    }
    return elements;
  }

  private static Key keyOf(StoreStep step) {
    if (step instanceof OnKey onKey) {
      return onKey.key();
    }
    return ((ReapStep) step).key();
  }

  private boolean isRead(StoreStep step, Entry<Key, StoredRecord> record, List<Entry<Key, StoredRecord>> elements) {
    if (step instanceof HintStep.OnKey onHints) {
      return values.hints(onHints).stream().allMatch(Entry::isRead);
    }
    for (int i = 0; i < elements.size(); i++) {
      if (!elements.get(i).isRead()) {
        return false;
      }
    }
    return record.isRead();
  }

  /** If the cache had only the outline of the record, reads the record for a step that needs all of it. */
  private boolean hasEnough(StoreStep step, Entry<Key, StoredRecord> record, Tables tables, boolean isFirst) {
    return record == null || !record.isOutline() || step instanceof OnKey onKey && onKey.isEnough(record.now)
        || values.records.complete(record, tables, isFirst);
  }

  private String refusal(StoreStep step) {
    return step.storesValue() ? refusal : refusalOfAll;
  }

  private StoreAnswer apply(StoreStep step, Entry<Key, StoredRecord> record, List<Entry<Key, StoredRecord>> elements,
      Cause refused) {
    if (step instanceof HintStep.OnKey onHints) {
      return apply(onHints, refused);
    }
    if (record.trouble != null) {
      return new Failed(refused, record.trouble);
    }
    if (step instanceof OnKey onKey) {
      if (refusal(step) != null && !onKey.isReadOnly()) {
        return new Failed(refused, refusal(step));
      }
      if (!elements.isEmpty()) {
        return applyWithElements(onKey, record, elements, refused);
      }
      var applied = onKey.apply(record.now, context);
      record.now = applied.record();
      changed |= record.isChanged() || (onKey instanceof LendStep && commit.exceedsLease());
      synced |= owed.isDue(onKey.isSynced());
      return applied.answer();
    }
    return apply((ReapStep) step, record, refused);
  }

  private StoreAnswer applyWithElements(OnKey step, Entry<Key, StoredRecord> record,
      List<Entry<Key, StoredRecord>> elements, Cause refused) {
    var ids = step.elements();
    var held = new ArrayList<Element>(ids.size());
    for (int i = 0; i < ids.size(); i++) {
      if (elements.get(i).trouble != null) {
        return new Failed(refused, elements.get(i).trouble);
      }
      held.add(new Element(ids.get(i), elements.get(i).now));
    }
    var current = Parts.together(record.now, held);
    var applied = step.apply(current, context);
    if (applied.record() != current) {
      record.now = Parts.own(applied.record(), record.now);
      changed |= record.isChanged();
      for (int i = 0; i < ids.size(); i++) {
        var element = elements.get(i);
        element.now = Parts.element(ids.get(i), applied.record(), element.now);
        changed |= element.isChanged();
      }
    }
    synced |= step.isSynced();
    return applied.answer();
  }

  private StoreAnswer apply(ReapStep step, Entry<Key, StoredRecord> record,
      Cause refused) {
    if (refusal(step) != null) {
      return new Failed(refused, refusal(step));
    }
    var judged = step.apply(record.now, context);
    record.now = judged.record();
    changed |= record.isChanged();
    synced |= owed.isDue(step.isSynced());
    return judged.answer();
  }

  private StoreAnswer apply(HintStep.OnKey step, Cause refused) {
    var hints = values.hints(step);
    for (var hint : hints) {
      if (hint.trouble != null) {
        return new Failed(refused, hint.trouble);
      }
    }
    var current = new ArrayList<Hint>(step.owners().size());
    for (var owner : step.owners()) {
      current.add(values.hint(owner, step.key()).now
          .withElements(step.elements(), id -> values.hint(owner, step.key().element(id)).now));
    }
    if (refusal(step) != null && !step.isReadOnly()) {
      return new Failed(refused, refusal(step));
    }
    var judged = step.apply(current, context);
    for (int i = 0; i < current.size(); i++) {
      var owner = step.owners().get(i);
      var after = judged.hints().get(i);
      change(values.hint(owner, step.key()), after::own);
      step.elements()
          .forEach(id -> change(values.hint(owner, step.key().element(id)), before -> after.element(id, before)));
    }
    if (step instanceof HintStep.Drop drop && drop.why().isMissed() && hints.getFirst().isChanged()
        && hints.getFirst().now.isNone()) {
      values.missedMillis.put(drop.owner(), context.now().wallMillis());
    }
    return judged.answer();
  }

  private void change(Entry<HintId, Hint> hint, UnaryOperator<Hint> change) {
    hint.now = change.apply(hint.now);
    changed |= hint.isChanged();
  }

  private boolean isDurable(Tables tables) {
    if (changed) {
      return commit(tables, List.of());
    }
    if (synced && !database.sync()) {
      values.discard();
      return false;
    }
    return true;
  }
}
