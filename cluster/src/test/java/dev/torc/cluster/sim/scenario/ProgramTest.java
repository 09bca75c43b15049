package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.change.Change;
import dev.torc.cluster.change.ChangeBatch;
import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.sim.Simulation;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.version.Dot;
import dev.torc.cluster.version.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The shell runs programs outside of the coordinator, and their results come later. */
@Tag("system")
class ProgramTest {
  private static final int SEEDS = 40;

  /** Each strong change of a client goes to the cluster as a program. */
  private static class Programs extends Mutant {
    @Override
    public Request asked(SimNode node, long id, Request request) {
      return request instanceof Request.Strong strong && !(strong.change() instanceof Change.AcceptAgain)
          ? new Request.Strong(strong.key(), SimPrograms.of(strong.change()), strong.terms())
          : request;
    }
  }

  /** A later round takes over the result that belongs to the value of the first round. */
  private static final class OldValues extends Programs {
    private final TreeMap<Long, StoredRecord> first = new TreeMap<>();

    @Override
    public List<Effect> effects(SimNode node, List<Effect> effects) {
      return effects.stream().map(effect -> effect instanceof Effect.Run run
          ? new Effect.Run(run.operation(), run.attempt(), new ChangeBatch(
              first.computeIfAbsent(run.operation(), operation -> run.changes().current()), run.changes().changes(),
              run.changes().first(), run.changes().wallMillis()))
          : effect).toList();
    }
  }

  /** Each program of a batch gets the value that the first one got. */
  private static final class Apart extends Programs {
    @Override
    public List<ChangeBatch.Applied> run(Effect.Run run) {
      var all = run.changes();
      var done = new ArrayList<ChangeBatch.Applied>();
      var record = all.current();
      for (int i = 0; i < all.changes().size(); i++) {
        var dot = new Dot(all.first().actor(), all.first().hlc() + i);
        var alone = new ChangeBatch(all.current(), all.changes().subList(i, i + 1), dot, all.wallMillis());
        var applied = super.run(new Effect.Run(run.operation(), run.attempt(), alone)).getFirst();
        record = applied.record() == all.current() ? record : applied.record();
        done.add(new ChangeBatch.Applied(applied.result(), record));
      }
      return done;
    }
  }

  @Test
  void programsAreLinearizableUnderAllFaults() {
    LongStream.rangeClosed(1, SEEDS).parallel().forEach(seed -> {
      var result = Simulation.run(seed, new Programs(), false, true);
      assertThat(result.broken()).as(result.message()).isEmpty();
    });
  }

  @Test
  void theResultOfAnEarlierRoundWouldLoseWrites() {
    assertThat(LongStream.rangeClosed(1, 10 * SEEDS).parallel()
        .anyMatch(seed -> !Simulation.run(seed, new OldValues(), false, true).broken().isEmpty())).isTrue();
  }

  @Test
  void programsThatDoNotSeeEachOtherWouldLoseWrites() {
    assertThat(LongStream.rangeClosed(1, 10 * SEEDS).parallel()
        .anyMatch(seed -> Simulation.run(seed, new Apart(), false, true).broken()
            .containsKey(Invariant.STRONG_IS_LINEARIZABLE)))
        .isTrue();
  }
}
