package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.commit.execution.Round;
import dev.torc.cluster.data.storage.BatchStep;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A script that runs aside, and whose batch travels in pieces. It counts in one key, and fills a list. */
@Tag("system")
class LongScriptTest {
  private static final String SCRIPT = "EVAL backlog 1 runs list";

  private final Schedule test = new Schedule();

  @Test
  void onlyRequestsForItsKeysWaitForIt() {
    int[] nodes = test.begin(3, false, "runs", "list", "other").replicas("runs");
    var pieces = test.hold(BatchStep.Stage.class, Schedule.ANY);
    var script = test.send(nodes[1], SCRIPT);
    pieces.awaitOne();
    var same = test.send(nodes[2], "INCR runs");
    assertThat(test.send(nodes[0], "INCR other").reply()).isEqualTo(":1");
    test.pass(1_000);
    assertThat(same.isAnswered()).isFalse();
    pieces.release();
    assertThat(List.of(script.reply(), same.reply())).containsExactly(":1", ":2");
  }

  @Test
  void itRunsAgainIfAKeyThatItHasPackedChanges() {
    int[] nodes = test.begin(3, false, "runs", "list", "{list}1200").replicas("runs");
    var pieces = test.hold(BatchStep.Stage.class, Schedule.ANY);
    var script = test.send(nodes[1], SCRIPT);
    pieces.awaitOne();
    assertThat(test.sendAlone(nodes[2], "INCR {list}1200").reply()).isEqualTo(":1");
    var again = test.hold((node, effect) -> effect instanceof Round<?> it && it.lane().isAside());
    pieces.release();
    again.awaitOne();
    again.release();
    assertThat(script.reply()).isEqualTo(":1");
  }

  @ParameterizedTest
  @ValueSource(classes = {BatchStep.Stage.class, BatchStep.PrepareStaged.class, BatchStep.End.class})
  void itIsAppliedOnceIfItsExecutorIsCutOffBefore(Class<? extends BatchStep> step) {
    int[] nodes = test.begin(3, false, "runs", "list").replicas("runs");
    var lost = test.hold(step, nodes[0]);
    var script = test.send(nodes[1], SCRIPT);
    lost.awaitOne();
    test.part(nodes[0], nodes[1]);
    test.part(nodes[0], nodes[2]);
    assertAppliedOnce(script, nodes[2]);
  }

  @Test
  void itsKeysMayHaveDifferentReplicas() {
    int[] nodes = test.begin(7, false, "runs", "list").replicas("runs");
    assertThat(test.replicas("list")).doesNotContain(nodes[0]);
    assertAppliedOnce(test.send(nodes[1], SCRIPT), nodes[2]);
  }

  private void assertAppliedOnce(Schedule.Sent script, int reader) {
    for (int second = 0; second < 20 && !script.isAnswered(); second++) {
      test.pass(1_000);
    }
    assertThat(script.reply()).isEqualTo(":1");
    assertThat(test.sendAlone(reader, "LLEN list").reply()).isEqualTo(":400");
    assertThat(test.sendAlone(reader, "INCR runs").reply()).isEqualTo(":2");
  }
}
