package dev.torc.verticles.client.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.torc.cluster.data.storage.HintAnswer.Owed;
import dev.torc.cluster.data.storage.HintAnswer.Tally;
import dev.torc.cluster.repair.antientropy.PairRound;
import dev.torc.cluster.repair.recovery.CatchUpState;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.StateFixture;
import dev.torc.verticles.time.SystemClock;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The lines of INFO about peers, from which {@code deploy/torc status} makes its table. */
class InfoReportTest {
  @TempDir
  Path directory;

  private StateFixture node;

  @BeforeEach
  void open() {
    node = new StateFixture(directory);
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void eachPeerHasItsPhiAndTheNodesThatSuspectItAndThisNodeHasNeither() {
    assertThat(line("node0:")).contains("name=n1,", ",state=up,").doesNotContain("phi=", "suspected_by=");
    assertThat(line("node1:")).contains("name=n2,", ",state=suspect,").endsWith(",phi=9.3,suspected_by=n1|n3");
    assertThat(line("node2:")).contains("name=n3,", ",state=up,").endsWith(",phi=0.5,suspected_by=");
  }

  @Test
  void aMeasuredPeerHasItsRoundTrip() {
    node.state.shared().links().onDistances(0, List.of(Map.entry(StateFixture.N3, 70_000L)));
    assertThat(line("node2:")).contains(",zone=z,data_center=d,round_trip_us=70000,");
    assertThat(line("node1:")).doesNotContain("round_trip_us");
  }

  @Test
  void hintsAreCountedForEachReplica() {
    assertThat(line("hints_pending:")).isEqualTo("hints_pending:0");
    node.state.hints().onTally(new Tally(
        List.of(new Owed(StateFixture.N2, 7, 700), new Owed(StateFixture.N3, 1, 50)), 5));
    assertThat(line("hints_pending:")).isEqualTo("hints_pending:8");
    assertThat(line("hints_bytes:")).isEqualTo("hints_bytes:750");
    assertThat(line("node1:")).contains(",hints=7,");
    assertThat(line("node2:")).contains(",hints=1,");
  }

  @Test
  void theLastComparisonWithEachPeerIsReported() {
    long ended = SystemClock.now().steadyMillis() - 90_500;
    node.state.rounds().note(new PairRound(StateFixture.N2, true, ended, 12, 11, 3_000));
    assertThat(seconds(",compared_s=(\\d+),divergent=12,", line("node1:")))
        .isBetween(90L, (SystemClock.now().steadyMillis() - ended) / 1_000);
    assertThat(line("node2:")).doesNotContain("compared_s", "divergent");
  }

  @Test
  void theProgressOfCatchingUpIsReported() {
    assertThat(line("catching_up:")).isEqualTo("catching_up:no");
    long began = SystemClock.now().wallMillis() - 7_500;
    node.state.upkeep().onCatchUp(new CatchUpState(100, 64, 1_234, began, false, 0));
    assertThat(seconds("^catching_up:64 of 100 slots left after (\\d+) s, 1234 records so far$", line("catching_up:")))
        .isBetween(7L, (SystemClock.now().wallMillis() - began) / 1_000);
    node.state.upkeep().onCatchUp(new CatchUpState(100, 64, 1_234, began, true, 0));
    assertThat(line("catching_up:")).endsWith(", waiting: too few of the other replicas can be reached");
  }

  /** Many clients send INFO on each new connection. */
  @Test
  void aReportAllocatesUnder200Kilobytes() {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    new InfoReport(node.state).reply(List.of(), false);
    long before = threads.getCurrentThreadAllocatedBytes();
    new InfoReport(node.state).reply(List.of(), false);
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(200_000);
  }

  private static long seconds(String pattern, String line) {
    return Pattern.compile(pattern).matcher(line).results().mapToLong(found -> Long.parseLong(found.group(1)))
        .findFirst().orElseThrow(() -> new AssertionError(line));
  }

  private String line(String beginning) {
    var report = ((RespValue.Verbatim) new InfoReport(node.state).reply(List.of("torc"), false)).text();
    return report.lines().filter(line -> line.startsWith(beginning)).findFirst().orElseThrow();
  }

  @Test
  void aValueCannotBeginAnotherLine() {
    var text = new StringBuilder();
    InfoReport.line(text, "warning0", "a\r\nrole:slave\u2028b");
    assertThat(text).hasToString("warning0:a??role:slave?b\r\n");
  }
}
