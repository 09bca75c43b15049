package dev.torc.verticles.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.change.ChangeResult;
import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.message.ProgramInput;
import dev.torc.cluster.message.ProgramResult;
import dev.torc.cluster.version.Content;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ProgramValuesTest {
  @Test
  void aLargeValueCountsOnceUntilItsOperationEnds() {
    var budget = new ByteBudget(1 << 20);
    var values = new ProgramValues(budget);
    var run = new Effect.RunOnKeys(7, 1, List.of(), ProgramInput.of(List.of(), List.of()), 0);
    var result = new ProgramResult.Ran(List.of(Optional.of(Content.of(Bytes.of(new byte[100_000])))),
        List.of(new ProgramResult.Done(new ChangeResult.Number(1), true)));
    values.onRun(run, result);
    values.onRun(run, result);
    values.keepOnly(operation -> operation == 7);
    assertThat(budget.heldBytes()).isEqualTo(100_000);
    values.keepOnly(operation -> false);
    assertThat(budget.heldBytes()).isZero();
  }
}
