package dev.torc.verticles.loop;

import dev.torc.cluster.change.ChangeBatch;
import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.message.ProgramResult;
import java.util.List;
import java.util.function.Consumer;

/** Runs the programs of strong operations, outside of the event loops. */
public interface Programs {
  /** @param done receives what the changes have done once, on any thread */
  void run(ChangeBatch changes, Consumer<List<ChangeBatch.Applied>> done);

  /** The same, with the programs that another replica has got before. */
  default void run(Effect.Run run, Consumer<List<ChangeBatch.Applied>> done) {
    run(run.changes(), done);
  }

  /** @param done receives what the program of a transaction has done once, on any thread */
  void run(Effect.RunOnKeys program, Consumer<ProgramResult> done);
}
