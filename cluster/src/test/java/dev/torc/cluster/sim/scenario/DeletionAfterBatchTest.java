package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A plain deletion arrives at the replicas before the outcome of a batch that has answered its client. */
class DeletionAfterBatchTest {
  private static final String MERGED = SimConnection.MERGED + "a";

  private final Schedule schedule = new Schedule().begin(3, false, "a", MERGED).withQuickDisks();
  /** It coordinates the deletion. */
  private final int last = schedule.replicas(MERGED)[2];

  private enum Lag {
    ALL_LACK_THE_OUTCOME,
    THE_LAST_ALSO_LACKS_THE_BATCH,
    ONLY_THE_LAST_LACKS_BOTH
  }

  @ParameterizedTest
  @EnumSource
  void noValueOfItsOwnConnectionStaysBelowIt(Lag lag) {
    var connection = schedule.connect(last);

    assertThat(delete(connection, "APPEND " + MERGED + " v", connection, lag)).containsExactly(":1");

    assertThat(callAtAll("KV.GET")).contains("siblings *0");
  }

  @ParameterizedTest
  @EnumSource
  void itRemovesTheCollectionOfAnotherConnection(Lag lag) {
    assertThat(delete(schedule.connect(last), "HINCRBY " + MERGED + " f 1", schedule.connect(last), lag))
        .containsExactly(":1");

    assertThat(callAtAll("EXISTS")).isEqualTo(":0");
  }

  private List<String> delete(SimConnection writer, String ordered, SimConnection deleter, Lag lag) {
    var holds = new ArrayList<Schedule.Hold>();
    if (lag != Lag.ALL_LACK_THE_OUTCOME) {
      holds.add(schedule.hold(BatchStep.Prepare.class, Schedule.ANY, last));
    }
    holds.add(lag == Lag.ONLY_THE_LAST_LACKS_BOTH
        ? schedule.hold(BatchStep.End.class, Schedule.ANY, last)
        : schedule.hold(BatchStep.End.class, Schedule.ANY));
    assertThat(schedule.call(writer, ordered)).containsExactly(":1");
    var replies = schedule.pipe(deleter, "DEL " + MERGED);
    schedule.pass(10);
    holds.forEach(Schedule.Hold::release);
    schedule.passUntil(() -> !replies.isEmpty());
    assertThat(schedule.cluster.violations().found()).isEmpty();
    return replies;
  }

  private String callAtAll(String command) {
    return schedule.call(schedule.connect(0).at(Level.ALL), command + " " + MERGED).getFirst();
  }

  @Test
  void withTheContextOfTheBatchItReportsItsValue() {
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
