package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.storage.BatchStep;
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
  void withoutClaimsItStarves() {
    schedule.hold(BatchStep.Claim.class, Schedule.ANY);
    assertThat(attemptsOfSlowRequest()).isEqualTo(ATTEMPTS);
  }

  private int attemptsOfSlowRequest() {
    int[] replicas = schedule.replicas("a");
    var votes = schedule.hold(BatchStep.Prepare.class, replicas[0]);
    var slow = schedule.send(replicas[0], "APPEND a slow");
    int attempts = 0;
    for (; attempts < ATTEMPTS && !slow.isAnswered(); attempts++) {
      schedule.pass(SLOW_MILLIS);
      schedule.sendAlone(replicas[1], "APPEND a quick");
      schedule.pass(SLOW_MILLIS);
      votes.release();
      votes = schedule.hold(BatchStep.Prepare.class, replicas[0]);
    }
    return attempts;
  }
}
