package dev.torc.cluster.path.order;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.sim.kernel.KernelLoop;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.cluster.time.Moment;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connections repeat their requests at one executor, which works through its queue at a fixed rate. */
class OverloadTest {

  private static final long MILLIS = 20_000;

  private final SimKernel kernel = new SimKernel(1, false);
  private final Admission admission = new Admission(
      new KernelLoop(kernel, () -> new Moment(kernel.now(), 0), kernel.split(), Runnable::run));
  private double freeAtMillis;
  private long longestMillis;

  @ParameterizedTest
  @ValueSource(ints = {200, 1_000, 10_000})
  void twoThousandConnectionsGetTheFullRateInTurnAndNoRequestTimesOut(int perSecond) {
    var connections = Stream.generate(() -> new Connection(1_000.0 / perSecond)).limit(2_000).toList();
    connections.forEach(Connection::run);
    kernel.runUntil(MILLIS);

    var answers = connections.stream().mapToLong(it -> it.answers).summaryStatistics();
    assertThat(longestMillis).isLessThan(1_000);
    assertThat(answers.getSum()).isGreaterThan(perSecond * MILLIS / 1_000 * 99 / 100);
    assertThat(answers.getMax() - answers.getMin()).isLessThanOrEqualTo(2);
  }

  @Test
  void requestsThatWaitForOneKeyLetOthersPass() {
    Stream.generate(() -> new Connection(0)).limit(Admission.LEAST).forEach(admission::admits);
    var other = new Connection(1);
    other.run();
    kernel.runUntil(1_000);
    assertThat(other.answers).isGreaterThan(400);
  }

  private final class Connection implements Action {
    private final double costMillis;
    private long answers;

    private Connection(double costMillis) {
      this.costMillis = costMillis;
    }

    @Override
    public void run() {
      if (admission.admits(this)) {
        freeAtMillis = Math.max(freeAtMillis, (double) kernel.now()) + costMillis;
        long millis = (long) Math.ceil(freeAtMillis) - kernel.now();
        longestMillis = Math.max(longestMillis, millis);
        kernel.after(millis, () -> {
          answers++;
          admission.release(this, true);
          run();
        });
      }
    }
  }
}
