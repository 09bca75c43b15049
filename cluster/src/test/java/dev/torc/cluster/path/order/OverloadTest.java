package dev.torc.cluster.path.order;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.path.Entrance;
import dev.torc.cluster.path.order.Admission.Kind;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.sim.kernel.KernelLoop;
import dev.torc.cluster.sim.kernel.SimKernel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Connections repeat their requests at servers that work through their queues at a fixed rate. */
class OverloadTest {
  private static final long TIMEOUT_MILLIS = 2_000;
  private static final long MILLIS = 20_000;

  private final SimKernel kernel = new SimKernel(1, false);
  private final Admission admission = admission(Admission.MIN_HELD);
  private long distanceMillis;
  private double freeAtMillis;
  private long longestMillis;

  /** The rates are those of a cold or busy node. 100 values of 100 KB are 10 MB. */
  @ParameterizedTest
  @CsvSource({"ORDERED, 0, 200", "ORDERED, 0, 1000", "ORDERED, 0, 10000", "PLAIN, 0, 1000", "SCRIPT, 0, 50",
      "PLAIN, 100000, 20", "PLAIN, 100000, 100", "ORDERED, 100000, 100"})
  void twoThousandConnectionsGetTheFullRateInTurnAndNoRequestTimesOut(Kind kind, long bytes, int perSecond) {
    var connections = start(2_000, admission, kind, bytes, () -> queue(1_000.0 / perSecond));
    kernel.runUntil(MILLIS);

    var answers = connections.stream().mapToLong(it -> it.answers).summaryStatistics();
    assertThat(longestMillis).isLessThan(TIMEOUT_MILLIS * 6 / 10);
    assertThat(answers.getSum()).isGreaterThan(perSecond * MILLIS / 1_000 * 99 / 100);
    assertThat(answers.getMax() - answers.getMin()).isLessThanOrEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"ORDERED, 400", "SCRIPT, 50"})
  void sixNodesTogetherDoNotOverloadOneExecutor(Kind kind, int perSecond) {
    for (int node = 0; node < 6; node++) {
      start(200, admission(Admission.MIN_HELD), kind, 0, () -> queue(1_000.0 / perSecond));
    }
    kernel.runUntil(MILLIS);
    assertThat(longestMillis).isLessThan(TIMEOUT_MILLIS * 3 / 4);
  }

  @Test
  void quickExecutorsDoNotWidenTheWindowForASlowOne() {
    var random = kernel.nextStream("loop");
    start(2_000, admission, Kind.ORDERED, 0, () -> random.nextInt(6) == 0 ? queue(5) : 3);
    kernel.runUntil(MILLIS);
    assertThat(longestMillis).isLessThan(TIMEOUT_MILLIS / 2);
  }

  /** A command on a hot key takes up to three round trips. */
  @ParameterizedTest
  @CsvSource({"PLAIN, 200, 0", "ORDERED, 200, 1000", "SCRIPT, 200, 1600", "ORDERED, 600, 8000"})
  void aThousandClientsOfAFarLinkDoNotWait(Kind kind, long latencyMillis, long afterMillis) {
    distanceMillis = 200;
    var connections = start(1_000, admission, kind, 0, () -> latencyMillis);
    kernel.runUntil(MILLIS);
    assertThat(connections).allMatch(it -> it.lastWaitMillis < afterMillis);
  }

  @Test
  void roomThatWasNotUsedForLongIsGivenUp() {
    var quick = start(1_000, admission, Kind.SCRIPT, 0, () -> 100);
    kernel.runUntil(2_000);
    quick.stream().skip(1).forEach(it -> it.goesOn = false);
    kernel.runUntil(30_000);

    start(1_000, admission, Kind.SCRIPT, 0, () -> queue(20));
    kernel.runUntil(40_000);
    assertThat(longestMillis).isLessThan(TIMEOUT_MILLIS * 6 / 10);
  }

  @Test
  void smallRequestsPassLargeOnesAndScripts() {
    start(100, admission, Kind.PLAIN, 10 << 20, () -> 5_000);
    start(100, admission, Kind.SCRIPT, 0, () -> 1_900);
    var small = List.of(start(1, admission, Kind.PLAIN, 100, () -> 1), start(1, admission, Kind.ORDERED, 100, () -> 1));
    kernel.runUntil(MILLIS);
    assertThat(small).allMatch(it -> it.getFirst().lastWaitMillis < 0);
  }

  @Test
  void requestsThatSpreadOverManyExecutorsShareTheirRoom() {
    var tickets = Stream.generate(() -> admission.admit(Kind.ORDERED, 1, 32, 0, () -> {})).takeWhile(it -> it != null);
    assertThat(tickets.count()).isEqualTo(32 * 64);
  }

  @Test
  void requestsThatWaitForALockDoNotCountButTheirNumberHasALimit() {
    var narrow = admission(1);
    for (int i = 0; i < Admission.MIN_HELD; i++) {
      narrow.admit(Kind.ORDERED, 1, 0, () -> {}).onWait();
    }
    assertThat(narrow.admit(Kind.ORDERED, 1, 0, () -> {})).isNull();
  }

  @Test
  void copiesOfCodeHaveALimitAlsoWhileTheirRequestsWaitForALock() {
    var connections = start(100, admission, Kind.SCRIPT_WITH_TEXT, 1 << 20, () -> MILLIS);
    connections.forEach(it -> it.waitsForLock = true);
    kernel.runUntil(MILLIS / 2);
    assertThat(admission.admit(Kind.SCRIPT, 1, 0, () -> {})).isNotNull();

    kernel.runUntil(2 * MILLIS - 1);
    assertThat(connections.stream().mapToLong(it -> it.answers).sum()).isEqualTo(8);
    kernel.runUntil(3 * MILLIS - 1);
    assertThat(connections.stream().mapToLong(it -> it.answers).sum()).isEqualTo(16);
  }

  @Test
  void ticketsThatWereGivenBackLeaveRoomForTheLinesOfTheirCommands() {
    for (int i = 0; i <= Admission.MIN_HELD / 1_000; i++) {
      admission.admit(Kind.PLAIN, 1_000, 0, () -> {}).giveBack();
    }
    assertThat(admission.admit(Kind.ORDERED, 1, 0, () -> {})).isNotNull();
  }

  /** Each one reports a wait for a lock after 200 ms. */
  @Test
  void longScriptsOnOneKeyFormAShortQueue() {
    var connections = start(1_000, admission, Kind.SCRIPT, 0, () -> queue(100));
    connections.forEach(it -> it.waitsForLock = true);
    kernel.runUntil(MILLIS);
    assertThat(longestMillis).isLessThan(TIMEOUT_MILLIS);
    assertThat(connections.stream().mapToLong(it -> it.answers).sum()).isGreaterThanOrEqualTo(MILLIS / 100 - 1);
  }

  @Test
  void requestsThatOutlastTheTimeoutLetOthersPass() {
    start(64, admission, Kind.ORDERED, 0, () -> 60_000);
    var other = start(1, admission, Kind.ORDERED, 0, () -> 1).getFirst();
    kernel.runUntil(2 * TIMEOUT_MILLIS);
    assertThat(other.answers).isGreaterThan(1_000);
  }

  @Test
  void theConfiguredLimitHoldsForAllKindsTogetherAndStarvesNone() {
    var narrow = admission(3);
    var connections = Stream.of(Kind.values()).flatMap(kind -> start(5, narrow, kind, 0, () -> 10).stream()).toList();
    kernel.runUntil(1_005);
    assertThat(connections.stream().mapToLong(it -> it.answers).sum()).isEqualTo(300);
    assertThat(connections).allMatch(it -> it.answers >= 10);
  }

  @Test
  void aSmallCommandDoesNotPassALargeOneOfItsConnection() {
    var started = new ArrayList<Integer>();
    var entrance = new Entrance(admission, () -> started.add(-1));
    IntStream.range(0, 8).forEach(place -> entrance.enter(1, place % 2 == 0 ? 1 << 20 : 1, ticket -> {
      started.add(place);
      kernel.after(10, ticket::end);
    }));
    assertThat(entrance.isOpen()).isFalse();
    kernel.runUntil(100);
    assertThat(started).containsExactly(0, 1, 2, 3, 4, 5, 6, 7, -1);
  }

  private Admission admission(int maxRequests) {
    return new Admission(
        new KernelLoop(kernel, () -> new Moment(kernel.now(), 0), kernel.nextStream("loop"), Runnable::run),
        maxRequests, TIMEOUT_MILLIS, () -> distanceMillis);
  }

  /** The time until the shared server has answered. */
  private long queue(double costMillis) {
    freeAtMillis = Math.max(freeAtMillis, (double) kernel.now()) + costMillis;
    long millis = (long) Math.ceil(freeAtMillis) - kernel.now();
    longestMillis = Math.max(longestMillis, millis);
    return millis;
  }

  private List<Connection> start(int count, Admission at, Kind kind, long bytes, LongSupplier latencyMillis) {
    var connections = Stream.generate(() -> new Connection(at, kind, bytes, latencyMillis)).limit(count).toList();
    connections.forEach(Connection::run);
    return connections;
  }

  private final class Connection implements Action {
    private final Admission at;
    private final Kind kind;
    private final long bytes;
    private final LongSupplier latencyMillis;
    private long answers;
    private long lastWaitMillis = -1;
    private boolean goesOn = true;
    private boolean waitsForLock;

    private Connection(Admission at, Kind kind, long bytes, LongSupplier latencyMillis) {
      this.at = at;
      this.kind = kind;
      this.bytes = bytes;
      this.latencyMillis = latencyMillis;
    }

    @Override
    public void run() {
      var ticket = at.admit(kind, 1, bytes, this);
      if (ticket == null) {
        lastWaitMillis = kernel.now();
        return;
      }
      kernel.after(200, () -> {
        if (waitsForLock) {
          ticket.onWait();
        }
      });
      kernel.after(latencyMillis.getAsLong(), () -> {
        answers++;
        ticket.end();
        if (goesOn) {
          run();
        }
      });
    }
  }
}
