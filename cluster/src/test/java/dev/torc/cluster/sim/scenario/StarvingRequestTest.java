package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.BatchStep;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** Each batch of one request is slow. A lone client writes its key meanwhile, through another executor. */
class StarvingRequestTest {
  private static final int ATTEMPTS = 8;
  private static final int SLOW_MILLIS = 400;

  private final Schedule schedule = new Schedule().begin(3, false, "a");

  @Test
  void aSlowRequestIsCommittedBesideAQuickWriter() {
    assertThat(attemptsOfSlowRequest()).isLessThan(ATTEMPTS);
  }

  @Test
  void itIsAlsoCommittedIfTheWriterChangesAnotherOfItsKeysEachTime() {
    assertThat(schedule.send(0, "APPEND k0 first").reply()).isEqualTo(":5");
    assertThat(attempts("BITOP OR a k0 k1 k2 k3 k4 k5 k6 k7", attempt -> "k" + attempt)).isLessThan(ATTEMPTS);
  }

  @Test
  void withoutClaimsItStarves() {
    schedule.hold(BatchStep.Claim.class, Schedule.ANY);
    assertThat(attemptsOfSlowRequest()).isEqualTo(ATTEMPTS);
  }

  private int attemptsOfSlowRequest() {
    return attempts("APPEND a slow", _ -> "a");
  }

  /** @param written the key that the quick writer changes during each attempt */
  private int attempts(String command, IntFunction<String> written) {
    int[] replicas = schedule.replicas("a");
    var votes = schedule.hold(BatchStep.Prepare.class, replicas[0]);
    var slow = schedule.send(replicas[0], command);
    int attempts = 0;
    for (; attempts < ATTEMPTS && !slow.isAnswered(); attempts++) {
      schedule.pass(SLOW_MILLIS);
      schedule.sendAlone(replicas[1], "APPEND " + written.apply(attempts) + " quick");
      schedule.pass(SLOW_MILLIS);
      votes.release();
      votes = schedule.hold(BatchStep.Prepare.class, replicas[0]);
    }
    return attempts;
  }
}
