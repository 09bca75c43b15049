package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.sim.cluster.SimNetwork;
import dev.torc.cluster.sim.cluster.SimNode;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An ordered request has one deadline, of two timeouts. It ends after one only if its replicas are silent. */
@Tag("system")
class DeadlineTest {
  private static final int CLIENTS = 40;

  private final Schedule schedule = new Schedule().begin(3, false, "n").withQuickDisks();
  private final int[] replicas = schedule.replicas("n");
  private final long delayMillis = schedule.config().timeoutMillis() * 5 / 4;

  @AfterEach
  void noInvariantIsBroken() {
    assertThat(schedule.cluster.violations().found()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void requestsOutlastVotesThatAreLaterThanOneTimeout(int place) {
    var votes = schedule.hold(BatchStep.Prepare.class, Schedule.ANY);
    var replies = increment(replicas[place], CLIENTS);
    schedule.pass(delayMillis);
    votes.release();
    schedule.passUntil(() -> replies.stream().noneMatch(List::isEmpty));

    assertThat(replies.stream().map(List::getFirst))
        .containsExactlyInAnyOrderElementsOf(IntStream.rangeClosed(1, CLIENTS).mapToObj(count -> ":" + count).toList());
  }

  @Test
  void manyRequestsGetNoMoreTimeThanOne() {
    schedule.hold(BatchStep.Prepare.class, Schedule.ANY);
    var replies = increment(replicas[0], CLIENTS);

    schedule.pass(2 * schedule.config().timeoutMillis());

    assertThat(replies).allSatisfy(reply -> assertThat(reply).singleElement().asString().startsWith("-"));
  }

  @Test
  void theyAlsoOutlastAPauseOfTheirOwnNode() {
    SimNode own = schedule.cluster.node(replicas[0]);
    var votes = schedule.hold(BatchStep.Prepare.class, Schedule.ANY);
    var replies = increment(own.index(), CLIENTS);
    votes.awaitOne();
    schedule.pass(100);
    own.pause();
    schedule.pass(delayMillis);
    votes.release();
    own.resume();
    schedule.passUntil(() -> replies.stream().noneMatch(List::isEmpty));

    assertThat(replies.stream().map(List::getFirst)).doesNotHaveDuplicates().allMatch(reply -> reply.startsWith(":"));
    assertThat(schedule.call(schedule.connect(own.index()), "INCR n")).containsExactly(":" + (CLIENTS + 1));
  }

  @Test
  void aRequestOutlastsTheLocksOfAnotherExecutor() {
    var ends = schedule.hold(BatchStep.End.class, Schedule.ANY);
    var recoveries = schedule.hold(BatchStep.Recover.class, Schedule.ANY);
    schedule.call(schedule.connect(replicas[1]), "INCR n");
    var reply = increment(replicas[0], 1).getFirst();
    schedule.pass(delayMillis);
    List.of(ends, recoveries).forEach(Schedule.Hold::drop);
    schedule.passUntil(() -> !reply.isEmpty());

    assertThat(reply).containsExactly(":2");
  }

  @Test
  void aRequestAloneBesideSilentReplicasEndsWithItsTimeout() {
    schedule.cluster.network().disturbConnections(it -> SimNetwork.LOST);
    var reply = increment(replicas[0], 1).getFirst();
    schedule.pass(delayMillis);

    assertThat(reply).singleElement().asString().startsWith("-");
  }

  private List<List<String>> increment(int node, int clients) {
    return IntStream.range(0, clients).mapToObj(client -> schedule.pipe(schedule.connect(node), "INCR n")).toList();
  }
}
