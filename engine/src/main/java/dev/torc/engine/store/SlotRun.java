package dev.torc.engine.store;

import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.SlotStep.OnSlot;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreAnswer.Cause;
import dev.torc.cluster.data.storage.StoreAnswer.Failed;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.database.Database;
import dev.torc.engine.slot.SlotBook;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.binary.MalformedException;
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
  private final TreeMap<Integer, Wholeness> completed = new TreeMap<>();
  private final TreeMap<Integer, Long> gained = new TreeMap<>();
  private final TreeMap<Integer, Wholeness> wanted = new TreeMap<>();
  private final Actors actors;

  SlotRun(Database database, Actors actors) {
    this.actors = actors;
    this.database = database;
  }

  /** Performs the next steps on slots, at least one. */
  void perform(List<StoreStep> steps, Tables tables, List<StoreAnswer> answers) {
    int from = answers.size();
    completed.clear();
    gained.clear();
    wanted.clear();
    try (var batch = new WriteBatch()) {
      while (answers.size() < steps.size() && steps.get(answers.size()) instanceof OnSlot step
          && !(step instanceof SlotStep.Fill)) {
        answers.add(perform(step, tables, batch));
      }
      if (batch.count() > 0) {
        database.write(tables, batch, false);
      }
      completed.forEach(database.book()::onWholeness);
      gained.forEach(database.book()::onGained);
      wanted.forEach(database.book()::setWanted);
    } catch (RocksDBException | MalformedException cause) {
      database.damage().note("the state of a slot", cause);
      // The failed step has no answer yet. It gets the same error as the others, and is not tried again.
      int failed = Math.max(answers.size() - from, 1);
      answers.subList(from, answers.size()).clear();
      answers.addAll(Collections.nCopies(failed, new Failed(Cause.COMMIT, EngineException.line(cause))));
    }
  }

  private StoreAnswer perform(OnSlot step, Tables tables, WriteBatch batch)
      throws RocksDBException {
    var refusal = database.refusalOfAll();
    if (refusal != null) {
      return new Failed(Cause.DISK, refusal);
    }
    return switch (step) {
      case SlotStep.Fill fill -> throw new IllegalArgumentException("a step for a run on records");
      // The new mark would end the salvage of the slot before its records and hints are read.
      case SlotStep.Gain gain when database.book().awaitsSalvage(gain.slot()) -> SlotStep.UNREAD;
      case SlotStep.Gain gain -> {
        var now = wholeness(gain.slot());
        var then = gain.apply(now, database.incarnation().era());
        if (gain.isNew()) {
          database.formerStates().deleteSlot(gain.slot(), tables, batch);
          actors.renew(tables, batch, database.incarnation().era(), gain.slot());
          SlotBook.writeGain(tables, batch, gain.slot(), gain.since());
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
          database.slots().counts().sum(List.of(new SlotRange(ready.slot(), ready.slot())))
              + database.book().copied(ready.slot()));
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

  /** The same for {@link dev.torc.cluster.data.storage.slot.SlotStates#lacking}. */
  private Wholeness lacking(int slot) {
    var wholeness = wholeness(slot);
    return wholeness.isWhole() ? wanted.getOrDefault(slot, database.book().wanted(slot)) : wholeness;
  }
}
