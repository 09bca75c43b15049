package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.commit.execution.Round;
import dev.torc.cluster.restore.BackupHolds;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Clients beside the hold of a backup. */
class HeldVotesTest {

  private final Schedule test = new Schedule();

  /** Holds the votes of all nodes, and sends an increment through each. */
  private List<List<String>> incrementsInHold(int millis) {
    test.timeoutMillis = 2_000;
    test.begin(5, false, "k").withQuickDisks();
    test.cluster.nodes().forEach(node -> node.disk().ledger().holdVotes(millis));
    return IntStream.range(0, 5).mapToObj(node -> test.pipe(test.connect(node).at(Level.STRONG), "INCR k")).toList();
  }

  private static void assertAppliedOnce(List<List<String>> replies) {
    assertThat(replies.stream().flatMap(List::stream)).containsExactlyInAnyOrder(":1", ":2", ":3", ":4", ":5");
  }

  @Test
  void noWriteWaitsASecondForAShortHold() {
    var replies = incrementsInHold(BackupHolds.SHORT_MILLIS);

    test.pass(1_000);

    assertAppliedOnce(replies);
  }

  @Test
  void aLargeBatchWaitsForAShortHoldAndDoesNotRunAgain() {
    test.timeoutMillis = 2_000;
    test.begin(3, false, "k").withQuickDisks();
    test.cluster.useInterpreter(SimPrograms.spilling());
    test.call(test.connect(0).at(Level.STRONG), "RPUSH k 1 2 3 4 5 6 7 8 9 10 11 12");
    test.pass(1_000);
    test.cluster.nodes().forEach(node -> node.disk().ledger().holdVotes(BackupHolds.SHORT_MILLIS));
    var runs = test.watch((node, effect) -> effect instanceof Round<?> it && it.lane().isAside());
    var replies = test.pipe(test.connect(0).at(Level.STRONG), "LTRIM k 5 -1");
    test.pass(1_000);
    assertThat(replies).containsExactly("+OK");
    assertThat(runs).hasSize(1);
  }

  @Test
  void noWriteFailsInTheLongestHold() {
    var replies = incrementsInHold(BackupHolds.MAX_MILLIS);

    test.pass(BackupHolds.MAX_MILLIS + 1_000);

    assertAppliedOnce(replies);
  }
}
