package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Disks without a free byte store no vote, and cannot accept an abort either. */
class FullDisksTest {

  private final Schedule test = new Schedule();

  @AfterEach
  void noBatchHasTwoOutcomes() {
    assertThat(test.cluster.violations().found()).doesNotContainKeys(Invariant.BATCH_HAS_ONE_OUTCOME,
        Invariant.NEVER_THROWS);
  }

  private String call(int node, String line) {
    return test.call(test.connect(node).at(Level.STRONG), line).getFirst();
  }

  private void begin(int nodes, int full) {
    test.begin(nodes, false, "k").withQuickDisks();
    assertThat(call(0, "SET k old")).isEqualTo("+OK");
    test.pass(100);
    IntStream.range(0, full).forEach(node -> test.cluster.node(node).disk().fill());
  }

  private void makeRoom() {
    test.cluster.nodes().forEach(node -> node.disk().makeRoom());
  }

  @ParameterizedTest
  @CsvSource({"1, 1, 0", "3, 3, 0", "3, 2, 0", "3, 2, 1", "3, 2, 2"})
  void aWriteGetsADefiniteErrorAndNeverAppears(int nodes, int full, int through) {
    begin(nodes, full);

    assertThat(call(through, "SET k new")).startsWith("-ERR disk").contains("nothing was applied");

    assertThat(call(through, "GET k")).isEqualTo("$3 old");
    makeRoom();
    test.pass(5_000);
    assertThat(call(through, "GET k")).isEqualTo("$3 old");
  }

  @Test
  void aVoteThatIsNotTakenBackLeavesTheWriteUncertain() {
    test.timeoutMillis = 400;
    begin(3, 2);
    test.hold(BatchStep.Accept.class, Schedule.ANY, 2);

    assertThat(call(2, "SET k new")).startsWith("-UNCERTAIN");
  }

  @Test
  void aVoteThatIsRepeatedAfterTheErrorDoesNotCommit() {
    begin(3, 3);
    var prepares = test.watch((node, effect) -> node.index() == 0
        && SimNode.stepOf(effect).orElse(null) instanceof BatchStep.Prepare);
    var ends = test.hold(BatchStep.End.class, Schedule.ANY);
    assertThat(call(0, "SET k new")).startsWith("-ERR disk");
    ends.drop();
    makeRoom();

    assertThat(prepares).isNotEmpty();
    List.copyOf(prepares).forEach(test.cluster.node(0)::perform);
    test.pass(5_000);

    assertThat(call(0, "GET k")).isEqualTo("$3 old");
  }
}
