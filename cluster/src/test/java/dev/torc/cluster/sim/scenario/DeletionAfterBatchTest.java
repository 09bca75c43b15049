package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.message.Asked;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.storage.BatchStep;
import dev.torc.cluster.version.Causality;
import dev.torc.cluster.version.Content;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A deletion with the context of a batch arrives at the replicas before the outcome of that batch. */
class DeletionAfterBatchTest {
  private final Schedule schedule = new Schedule().begin(3, false, "a").withQuickDisks();

  @Test
  void itReportsTheValueOfTheBatch() {
    int[] nodes = schedule.replicas("a");
    var key = Schedule.key("a");
    var outcomes = schedule.hold(BatchStep.End.class, nodes[0], nodes[1], nodes[2]);
    var written = (Outcome.Written) schedule.send(nodes[0], Asked.write(key, Content.of(Bytes.of("v")), Level.STRONG))
        .outcome();

    var deletion = schedule.send(nodes[1], new Request.Write(key, Content.TOMBSTONE, false,
        Causality.after(written.context()), Asked.terms(Level.ONE), Request.Write.NO_LINE, List.of()));
    schedule.pass(5);
    outcomes.release();

    assertThat(deletion.outcome()).isInstanceOfSatisfying(Outcome.Written.class,
        it -> assertThat(it.existed()).isTrue());
    assertThat(schedule.get(nodes[2], "a").reply()).isEqualTo("nil");
    assertThat(schedule.cluster.violations().found()).isEmpty();
  }
}
