package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.sim.cluster.SimConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Many workers that wait for the same queues. */
class ManyQueuesTest {
  private static final int WORKERS = 60;
  private static final int JOBS = 100;
  private static final String[] QUEUES = IntStream.range(0, 40).mapToObj(i -> "q" + i).toArray(String[]::new);
  private static final String ALL = String.join(" ", QUEUES);

  private final Schedule schedule = new Schedule().begin(3, false, QUEUES).withQuickDisks();
  private final List<String> taken = new ArrayList<>();
  private int attempts;
  private int triedKeys;

  @AfterEach
  void noInvariantIsBroken() {
    assertThat(schedule.cluster.violations().found()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"BRPOP # 0, LPUSH #, 1", "BRPOP # 0, LPUSH #, 3", "BLMPOP 0 40 # LEFT, LPUSH #, 1",
      "BZPOPMIN # 0, ZADD # 1, 1", "BZMPOP 0 40 # MIN COUNT 1, ZADD # 1, 1"})
  void aJobCostsAboutOneAttemptOnOneKeyAtEachNodeWithWorkers(String pop, String push, int nodes) {
    startWorkers(pop.replace("#", ALL), nodes);
    for (int job = 0; job < JOBS; job++) {
      schedule.pipe(schedule.connect(0), push.replace("#", QUEUES[job * 7 % QUEUES.length]) + " job" + job);
      schedule.pass(5);
    }
    schedule.passUntil(() -> taken.size() == JOBS);

    assertThat(taken).doesNotHaveDuplicates();
    assertThat(attempts).isLessThan(nodes * JOBS * 3 / 2);
    assertThat(triedKeys).isLessThan(nodes * JOBS * 4);
  }

  @Test
  void theJobsOfOnePushAreTakenSideBySide() {
    startWorkers("BLPOP " + ALL + " 0", 1);
    schedule.pipe(schedule.connect(1),
        IntStream.range(0, JOBS).mapToObj(job -> " job" + job).collect(Collectors.joining("", "RPUSH q9", "")));

    schedule.passUntil(() -> attempts - taken.size() > WORKERS / 4);
    schedule.passUntil(() -> taken.size() == JOBS);
  }

  @Test
  void idleWorkersShareOnePollThatFindsJobsWithoutANotice() {
    startWorkers("BLPOP " + ALL + " 0", 1);
    schedule.pass(3_000);
    assertThat(attempts).isEqualTo(3);

    schedule.send(1, "RPUSH q30 job1", "RPUSH q20 job2");
    schedule.pass(1_500);
    assertThat(taken).containsExactly("job2", "job1");
  }

  private void startWorkers(String pop, int nodes) {
    for (int worker = 0; worker < WORKERS; worker++) {
      work(schedule.connect(worker % nodes).observedBy(request -> {
        attempts++;
        triedKeys += ((Request.Ordered) request).keys().size();
        return outcome -> {};
      }), pop);
      schedule.pass(10);
    }
    attempts = 0;
    triedKeys = 0;
  }

  private void work(SimConnection worker, String pop) {
    worker.send(pop, reply -> {
      taken.add(reply.strings().get(1));
      schedule.cluster.kernel().after(1, () -> work(worker, pop));
    });
  }
}
