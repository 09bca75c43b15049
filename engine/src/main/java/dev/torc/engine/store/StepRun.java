package dev.torc.engine.store;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.AnswerSizes;
import dev.torc.cluster.data.storage.Change;
import dev.torc.cluster.data.storage.Hint;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.LendStep;
import dev.torc.cluster.data.storage.ReadStep;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StepContext;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreAnswer.Before;
import dev.torc.cluster.data.storage.StoreAnswer.Cause;
import dev.torc.cluster.data.storage.StoreAnswer.Failed;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.StoreStep.OnKey;
import dev.torc.cluster.data.storage.element.Parts;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.database.Database;
import dev.torc.engine.database.WriteStall;
import dev.torc.engine.scan.CollectionCounts;
import dev.torc.engine.scan.ExpiryIndex;
import dev.torc.engine.scan.RecordCache;
import dev.torc.engine.scan.StoreMeters;
import dev.torc.engine.scan.StoredOutlines;
import dev.torc.engine.store.WorkingSet.Entry;
import dev.torc.engine.store.WorkingSets.HintId;
import dev.torc.engine.table.Budget;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.MalformedException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import org.rocksdb.RocksDBException;

/**
 * Performs a run: steps that each concern one key, on records and hints mixed. A run applies its steps in order until
 * it has read enough bytes, and commits the changes as one batch. The answers are valid only after the commit.
 *
 * <p>
 * One step holds no more values than an answer may have. A merge that needs more is performed in pieces, and any other
 * such step is refused.
 *
 * <p>
 * If a step of the run must be on disk before it is answered, the commit is synced. Then all steps of the run wait for
 * that one sync. The database has one log, so the sync covers all earlier writes too.
 */
public final class StepRun {
  /** An iterator costs as much as so many reads of absent keys. */
  private static final int READS_FOR_ITERATOR = 8;

  private final Database database;
  private final StepContext context;
  private final HotRecords hot;
  private final SlotRebuild slots;
  private final ShardCommit commit;
  private final OwedSync owed;
  private final CollectionCounts collections;
  private final StoreMeters meters;
  private final WorkingSets values;
  private final AnswerBytes answered;
  /** Why values cannot be written at present; null if they can. */
  private String refusal;
  /** Why nothing at all can be written at present; null if something can. */
  private String refusalOfAll;
  /** Why the last commit failed, if the disk still takes writes. */
  private String failure;
  private boolean isStalled;
  private boolean changed;
  private boolean synced;
  private boolean isCopying;

  public StepRun(Database database, StepContext context, HotRecords hot, SlotRebuild slots, ShardCommit commit,
      StoreMeters meters, OwedSync owed, CollectionCounts collections) {
    this.collections = collections;
    this.database = database;
    this.owed = owed;
    this.context = context;
    this.hot = hot;
    this.slots = slots;
    this.commit = commit;
    this.meters = meters;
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
    return changed && values.records.find(key) instanceof Entry<Key, StoredRecord> record && record.isChanged();
  }

  /** Whether the steps so far have written an element of this collection. */
  boolean changesElementsOf(Key collection) {
    for (var record : values.records.all()) {
      if (record.id.isElement() && record.isChanged() && record.id.isElementOf(collection)) {
        return true;
      }
    }
    return false;
  }

  /** Whether the following merges copy records. Their writes are in the logs of the nodes that have taken them. */
  void copies(boolean areCopies) {
    isCopying = areCopies;
  }

  void clear() {
    isStalled = false;
    values.clear();
    changed = false;
    synced = false;
  }

  /**
   * Performs the first steps, at least one. If RocksDB stalls writes, it performs none.
   *
   * @param refused the cause in the answer to a step that fails. After a failed commit it is {@link Cause#COMMIT},
   *   because that commit may have written the step
   */
  public void perform(List<StoreStep> steps, int from, int last, Tables tables, List<StoreAnswer> answers,
      Cause refused) {
    clear();
    performRun(steps, from, last, tables, answers, refused);
  }

  /** Adds the answer, unless RocksDB stalls writes. */
  void fill(SlotStep.Fill fill, Tables tables, List<StoreAnswer> answers) {
    var steps = Collections.<StoreStep>unmodifiableList(fill.merges());
    var merged = new ArrayList<StoreAnswer>(steps.size());
    tables.onCopied();
    copies(true);
    do {
      clear();
      findAbsent(fill.merges().subList(merged.size(), steps.size()), tables);
      performRun(steps, merged.size(), steps.size(), tables, merged, Cause.DISK);
    } while (merged.size() < steps.size() && !isStalled);
    copies(false);
    if (!isStalled) {
      var answer = SlotStep.Fill.answer(merged);
      database.book().onCopied(fill.slot(), answer instanceof StoreAnswer.Confirmed ? steps.size() : 0);
      answers.add(answer);
    }
  }

  /**
   * Saves the run a read for each key that the table lacks. In an empty range, that takes one seek at most. No other
   * thread writes the slot until the commit, and the journal has only keys that the table has too.
   */
  private void findAbsent(List<StoreStep.Merge> merges, Tables tables) {
    int unknown = 0;
    for (int i = 0; i < merges.size() && unknown < READS_FOR_ITERATOR; i++) {
      if (hot.mayHave(merges.get(i).key())) {
        unknown++;
      } else {
        values.records.getKnown(merges.get(i).key(), StoredRecord.EMPTY);
      }
    }
    if (unknown < READS_FOR_ITERATOR) {
      return;
    }
    var budget = new Budget((long) READS_FOR_ITERATOR * merges.size());
    try (var held = tables.keys(Table.RECORDS, ScanPoint.after(merges.getLast().key()), budget)) {
      held.seek(ScanPoint.of(merges.getFirst().key()));
      for (var merge : merges) {
        var key = merge.key();
        if (held.isValid() && held.point().position() < key.position()) {
          held.next();
        }
        if (held.isValid()) {
          held.seek(ScanPoint.of(key));
        }
        if (held.point().isBehind(key)) {
          values.records.getKnown(key, StoredRecord.EMPTY);
        }
      }
    } catch (RocksDBException unread) {
      // The run reads the other keys one by one.
      database.damage().note("a record of slot " + merges.getFirst().key().slot(), unread);
    }
  }

  private void performRun(List<StoreStep> steps, int from, int last, Tables tables, List<StoreAnswer> answers,
      Cause refused) {
    refusal = database.refusal();
    refusalOfAll = database.refusalOfAll();
    if (refused == Cause.COMMIT && refusalOfAll == null) {
      refusal = failure;
      refusalOfAll = failure;
    }
    int end = from;
    for (int loaded = from; end < last && values.hasRoom(); end++) {
      loaded = end < loaded ? loaded : hot.load(steps.subList(0, last), end);
      var answer = perform(steps.get(end), tables, refused);
      if (answer == null) {
        break;
      }
      answers.add(answer);
    }
    if (end == from) {
      performInPieces(steps.get(from), tables, answers, refused);
      return;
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

  /** The pieces are not atomic. Each can be repeated, so a merge that has failed is simply made again. */
  private void performInPieces(StoreStep step, Tables tables, List<StoreAnswer> answers, Cause refused) {
    var pieces = step instanceof OnKey onKey ? onKey.pieces() : List.<StoreStep>of();
    var done = new ArrayList<StoreAnswer>();
    var answer = pieces.isEmpty()
        ? AnswerSizes.tooLarge(answered.limitBytes())
        : new StoreAnswer.Merged(Before.NOTHING);
    while (done.size() < pieces.size() && !(answer instanceof Failed)) {
      int from = done.size();
      perform(pieces, from, Math.max(from + 1, pieces.size() - 1), tables, done, refused);
      if (isStalled) {
        return;
      }
      answer = done.subList(from, done.size()).stream().filter(Failed.class::isInstance).findFirst().orElse(answer);
    }
    answers.add(answer);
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
        database.reclaiming().onSuperseded(record.id.slot(), record.before.valueBytes());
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
    var hint = values.hints.get(new HintId(owner, key), WorkingSet.NO_OUTLINE, tables);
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

  private String refusal(StoreStep step) {
    return step.storesValue() ? refusal : refusalOfAll;
  }

  /** Null if the step needs too many bytes of values. */
  private StoreAnswer perform(StoreStep step, Tables tables, Cause refused) {
    return step instanceof OnKey onKey
        ? perform(onKey, tables, refused)
        : step instanceof HintStep.OnKey onHints
            ? perform(onHints, tables, refused)
            : perform((ReapStep) step, tables, refused);
  }

  private StoreAnswer perform(OnKey step, Tables tables, Cause refused) {
    var record = values.records.get(step.key(),
        step instanceof StoreStep.Fetch fetch && fetch.needsValues() ? WorkingSet.NO_OUTLINE : step::isEnough, tables);
    if (record.trouble != null) {
      return new Failed(refused, record.trouble);
    }
    if (refusal(step) != null && !step.isReadOnly()) {
      return new Failed(refused, refusal(step));
    }
    var ids = step.elements();
    var elements = ids.isEmpty() ? List.<Entry<Key, StoredRecord>>of() : new ArrayList<Entry<Key, StoredRecord>>();
    long bytes = ids.isEmpty() ? 0 : readElements(step, ids, elements, tables);
    if (bytes > maxStepBytes()) {
      return null;
    }
    if (answered.isFull() && mustWait(step, bytes + values.records.heldBytes(record))) {
      return answered.busy();
    }
    return charged(step, ids.isEmpty() ? apply(step, record) : applyWithElements(step, ids, record, elements, refused));
  }

  /** The values that the run holds whole, although their outlines would be enough, do not count against a step. */
  private long maxStepBytes() {
    return answered.limitBytes() + WorkingSet.ENOUGH_BYTES;
  }

  /** Returns the bytes that they hold. It stops when these are too many. */
  private long readElements(OnKey step, List<Bytes> ids, List<Entry<Key, StoredRecord>> into, Tables tables) {
    var lacking = collections.lacking(step.key(), ids, tables);
    long bytes = 0;
    for (int i = 0; i < ids.size() && bytes <= maxStepBytes(); i++) {
      var id = ids.get(i);
      var element = lacking.test(id)
          ? values.records.getKnown(step.key().element(id), StoredRecord.EMPTY)
          : values.records.get(step.key().element(id), outline -> step.isEnough(id, outline), tables);
      if (ids.size() > RecordCache.MOST_ELEMENTS) {
        element.onlyPasses();
      }
      bytes += values.records.heldBytes(element);
      into.add(element);
    }
    return bytes;
  }

  /** The answer to a write may have the values that it keeps. That of a commit has none. */
  private static boolean mustWait(StoreStep step, long heldBytes) {
    return heldBytes > StoredOutlines.ABOVE_BYTES && !(step instanceof StoreStep.Commit);
  }

  private StoreAnswer charged(StoreStep step, StoreAnswer answer) {
    return step instanceof ReadStep ? answered.admit(answer) : answered.charge(answer);
  }

  private StoreAnswer apply(OnKey step, Entry<Key, StoredRecord> record) {
    var applied = step.apply(record.now, context);
    log(step, record.now, applied.answer());
    record.now = applied.record();
    changed |= record.isChanged() || (step instanceof LendStep && commit.exceedsLease());
    synced |= owed.isDue(step.isSynced());
    return applied.answer();
  }

  private StoreAnswer applyWithElements(OnKey step, List<Bytes> ids, Entry<Key, StoredRecord> record,
      List<Entry<Key, StoredRecord>> elements, Cause refused) {
    var held = new ArrayList<Element>(ids.size());
    for (int i = 0; i < ids.size(); i++) {
      if (elements.get(i).trouble != null) {
        return new Failed(refused, elements.get(i).trouble);
      }
      held.add(new Element(ids.get(i), elements.get(i).now));
    }
    var current = Parts.together(record.now, held);
    var applied = step.apply(current, context);
    log(step, current, applied.answer());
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

  private StoreAnswer perform(ReapStep step, Tables tables, Cause refused) {
    var record = values.records.get(step.key(), WorkingSet.NO_OUTLINE, tables);
    if (record.trouble != null) {
      return new Failed(refused, record.trouble);
    }
    if (refusal(step) != null) {
      return new Failed(refused, refusal(step));
    }
    var judged = step.apply(record.now, context);
    record.now = judged.record();
    changed |= record.isChanged();
    synced |= owed.isDue(step.isSynced());
    return judged.answer();
  }

  private StoreAnswer perform(HintStep.OnKey step, Tables tables, Cause refused) {
    if (step instanceof HintStep.Keep keep && database.onlyNotes(keep, tables)
        && perform(keep.merge(), tables, refused) instanceof StoreAnswer.Merged merged) {
      noteMissed(keep.owner());
      return merged;
    }
    var overQuota = database.hintQuota().refusal(step, tables.hints().owners());
    if (overQuota.isPresent() && refusal(step) == null) {
      meters.refusedHints.increment();
      noteMissed(step.owners().getFirst());
      return overQuota.get();
    }
    var ids = step.elements();
    long bytes = 0;
    for (var owner : step.owners()) {
      var hint = values.hints.get(new HintId(owner, step.key()), WorkingSet.NO_OUTLINE, tables);
      bytes += values.hints.heldBytes(hint);
      for (int i = 0; i < ids.size() && hint.trouble == null; i++) {
        var id = ids.get(i);
        hint = values.hints.get(new HintId(owner, step.key().element(id)), it -> step.isEnough(id, it), tables);
        bytes += values.hints.heldBytes(hint);
        if (bytes > maxStepBytes()) {
          return null;
        }
      }
      if (hint.trouble != null) {
        return new Failed(refused, hint.trouble);
      }
    }
    if (refusal(step) != null && !step.isReadOnly()) {
      return new Failed(refused, refusal(step));
    }
    return step.storesValue() && answered.isFull() && mustWait(step, bytes)
        ? answered.busy()
        : charged(step, apply(step, ids));
  }

  private StoreAnswer apply(HintStep.OnKey step, List<Bytes> ids) {
    var current = new ArrayList<Hint>(step.owners().size());
    for (var owner : step.owners()) {
      current.add(hint(owner, step.key()).now.withElements(ids, id -> hint(owner, step.key().element(id)).now));
    }
    var judged = step.apply(current, context);
    if (!current.isEmpty()) {
      log(step, current.getFirst().record(), judged.answer());
    }
    for (int i = 0; i < current.size(); i++) {
      var owner = step.owners().get(i);
      var after = judged.hints().get(i);
      change(hint(owner, step.key()), after::own);
      ids.forEach(id -> change(hint(owner, step.key().element(id)), before -> after.element(id, before)));
    }
    if (step instanceof HintStep.Drop drop && drop.why().isMissed() && hint(drop.owner(), drop.key()).isChanged()
        && hint(drop.owner(), drop.key()).now.isNone()) {
      noteMissed(drop.owner());
    }
    return judged.answer();
  }

  private void log(StoreStep step, StoredRecord before, StoreAnswer answer) {
    if (database.logsChanges() && !isCopying) {
      Change.of(step, before, answer, context).ifPresent(values.changes::add);
      changed |= !values.changes.isEmpty();
    }
  }

  private void noteMissed(NodeId owner) {
    values.missedMillis.put(owner, context.now().wallMillis());
    changed = true;
  }

  private Entry<HintId, Hint> hint(NodeId owner, Key key) {
    return values.hints.find(new HintId(owner, key));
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
