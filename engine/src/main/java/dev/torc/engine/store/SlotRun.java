package dev.torc.engine.store;

import dev.torc.cluster.paxos.Ballot;
import dev.torc.cluster.ring.SlotRange;
import dev.torc.cluster.storage.AcceptorAnswer;
import dev.torc.cluster.storage.ScanPoint;
import dev.torc.cluster.storage.SlotStep;
import dev.torc.cluster.storage.SlotStep.OnSlot;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreAnswer.Cause;
import dev.torc.cluster.storage.StoreAnswer.Failed;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.storage.Wholeness;
import dev.torc.cluster.wire.AcceptorCodec;
import dev.torc.cluster.wire.MalformedException;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.database.Database;
import dev.torc.engine.slot.SlotBook;
import dev.torc.engine.table.KeyCursor;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Performs a run of steps on slots. The steps are applied in order and committed as one batch. The state in memory
 * changes after the commit.
 */
final class SlotRun {
  private final Database database;
  private final TreeMap<Integer, Ballot> raised = new TreeMap<>();
  private final TreeMap<Integer, Wholeness> completed = new TreeMap<>();
  private final TreeMap<Integer, Long> gained = new TreeMap<>();
  private final TreeMap<Integer, Wholeness> wanted = new TreeMap<>();
  /**
   * One iterator for all slots of a run, opened when a step needs it. To open an iterator takes longer than to read a
   * slot, and requests wait meanwhile.
   */
  private KeyCursor states;
  private int soughtSlot;
  private final OwedSync sync;
  private final Actors actors;
  private final HotRecords hot;
  private final UnsettledKeys unsettled;

  SlotRun(Database database, OwedSync sync, Actors actors, HotRecords hot, UnsettledKeys unsettled) {
    this.unsettled = unsettled;
    this.actors = actors;
    this.hot = hot;
    this.database = database;
    this.sync = sync;
  }

  /** Performs the next steps on slots, at least one. */
  void perform(List<StoreStep> steps, Tables tables, List<StoreAnswer> answers) {
    int from = answers.size();
    raised.clear();
    completed.clear();
    gained.clear();
    wanted.clear();
    boolean synced = false;
    try (var batch = new WriteBatch()) {
      while (answers.size() < steps.size() && steps.get(answers.size()) instanceof OnSlot step) {
        answers.add(perform(step, tables, batch));
        synced |= step.isSynced();
      }
      // A sync is also due if nothing is written. The answer may depend on an earlier write that is not on disk yet.
      boolean isDue = sync.isDue(synced);
      unsettled.write(tables, batch);
      if (batch.count() > 0) {
        database.write(tables, batch, isDue);
      }
      unsettled.onWritten();
      raised.forEach(database.book()::onFloor);
      completed.forEach(database.book()::onWholeness);
      gained.forEach(database.book()::onGained);
      wanted.forEach(database.book()::setWanted);
    } catch (RocksDBException | MalformedException cause) {
      database.damage().note("the state of a slot", cause);
      // The failed step has no answer yet. It gets the same error as the others, and is not tried again.
      int failed = Math.max(answers.size() - from, 1);
      answers.subList(from, answers.size()).clear();
      answers.addAll(Collections.nCopies(failed, new Failed(Cause.COMMIT, EngineException.line(cause))));
    } finally {
      unsettled.discard();
      closeStates();
    }
  }

  private StoreAnswer perform(OnSlot step, Tables tables, WriteBatch batch)
      throws RocksDBException {
    var refusal = database.refusalOfAll();
    if (refusal != null) {
      return new Failed(Cause.DISK, refusal);
    }
    return switch (step) {
      case SlotStep.Raise raise when database.book().awaitsSalvage(raise.slot()) -> SlotStep.UNREAD;
      case SlotStep.Raise raise -> {
        var answer = raise.judge(greatest(raise.slot(), tables),
            database.book().believed(raise.slot(), database.incarnation().era()));
        if (answer.content() instanceof AcceptorAnswer.Accepted) {
          SlotBook.writeFloor(tables, batch, raise.slot(), raise.ballot());
          raised.put(raise.slot(), raise.ballot());
        }
        yield answer;
      }
      case SlotStep.RaiseAtLeast raise -> {
        if (floor(raise.slot()).isBelow(raise.ballot())) {
          SlotBook.writeFloor(tables, batch, raise.slot(), raise.ballot());
          raised.put(raise.slot(), raise.ballot());
        }
        yield new AcceptorAnswer.Accepted();
      }
      case SlotStep.Gain gain -> {
        var now = wholeness(gain.slot());
        var then = gain.apply(now, database.incarnation().era());
        if (gain.isNew()) {
          deleteStates(gain.slot(), tables, batch);
          unsettled.removeSlot(gain.slot());
          SlotBook.writeFloor(tables, batch, gain.slot(), Ballot.NONE);
          raised.put(gain.slot(), Ballot.NONE);
          actors.renew(tables, batch, database.incarnation().era(), gain.slot());
        }
        SlotBook.write(tables, batch, gain.slot(), then);
        completed.put(gain.slot(), then);
        gained.put(gain.slot(), gain.since());
        wanted.put(gain.slot(), gain.wanted(database.incarnation().era()));
        yield new StoreAnswer.Confirmed(true);
      }
      case SlotStep.IsReady ready -> ready.apply(
          gained.getOrDefault(ready.slot(), database.book().gainedIn(ready.slot())),
          lacking(ready.slot()),
          database.slots().counts().sum(List.of(new SlotRange(ready.slot(), ready.slot()))));
      case SlotStep.Complete complete when wholeness(complete.slot()).isWhole() -> {
        var then = complete.applyToStaying(lacking(complete.slot()));
        then.ifPresent(more -> wanted.put(complete.slot(), more));
        yield new StoreAnswer.Confirmed(then.isPresent());
      }
      case SlotStep.Complete complete -> {
        var now = wholeness(complete.slot());
        var then = database.book().awaitsSalvage(complete.slot()) ? Optional.<Wholeness>empty() : complete.apply(now);
        if (then.isPresent()) {
          SlotBook.write(tables, batch, complete.slot(), then.get());
          completed.put(complete.slot(), then.get());
        }
        yield new StoreAnswer.Confirmed(then.isPresent());
      }
    };
  }

  /** The state after the earlier steps of the run. */
  private Wholeness wholeness(int slot) {
    return completed.getOrDefault(slot, database.book().wholeness(slot));
  }

  /** The same for {@link dev.torc.cluster.storage.SlotStates#lacking}. */
  private Wholeness lacking(int slot) {
    var wholeness = wholeness(slot);
    return wholeness.isWhole() ? wanted.getOrDefault(slot, database.book().wanted(slot)) : wholeness;
  }

  /** The floor after the earlier steps of the run. A gain has reset it. */
  private Ballot floor(int slot) {
    return raised.getOrDefault(slot, database.book().floor(slot));
  }

  /**
   * Each cached state is on disk as well, so a slot without any costs one seek. Such a slot gets no deletion of a
   * range, because each one slows down later reads of the table.
   */
  private void deleteStates(int slot, Tables tables, WriteBatch batch) throws RocksDBException {
    seek(slot, tables);
    if (states.isValid() && states.slot() == slot) {
      tables.deleteSlot(batch, Table.ACCEPTORS, slot);
    }
    for (; states.isValid() && states.slot() == slot; states.next()) {
      hot.putAcceptor(states.key(), null);
    }
    states.status();
  }

  /** The greatest ballot that was promised or accepted for any key of the slot. */
  private Ballot greatest(int slot, Tables tables) throws RocksDBException {
    var greatest = floor(slot);
    seek(slot, tables);
    for (; states.isValid() && states.slot() == slot; states.next()) {
      greatest = Ballot.max(greatest, AcceptorCodec.floor(states.value()));
    }
    states.status();
    return greatest;
  }

  /**
   * Moves the iterator to the first state of the slot. Few slots have any. If the iterator is already behind the slot's
   * begin, the slots between are empty, and no seek is needed.
   */
  private void seek(int slot, Tables tables) throws RocksDBException {
    boolean isThere = states != null && slot > soughtSlot
        && (!states.isValid() || states.slot() >= slot);
    if (states == null) {
      states = tables.keys(Table.ACCEPTORS);
    }
    if (!isThere) {
      states.seek(new ScanPoint(slot, 0));
    }
    soughtSlot = slot;
  }

  private void closeStates() {
    if (states != null) {
      states.close();
      states = null;
    }
  }
}
