package dev.torc.cli.ring;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RepairsTest {
  private static final String WHOLE = "state=up,zone=default,share=33.3,keys=120,disk_bytes=65536,uptime_s=95,";

  @Test
  void aCompleteClusterHasNoRepairs() {
    assertThat(repairs(info("n1", "no", node("n1", ""), node("n2", "hints=0,compared_s=60,divergent=0")),
        info("n2", "no", node("n1", ""), node("n2", ""))).lines()).isEmpty();
  }

  @Test
  void hintsAreReportedWithTheirHolderAndTheirReplica() {
    assertThat(repairs(
        info("n1", "no", node("n1", ""), node("n2", "hints=1,compared_s=4"), node("n3", "hints=1200,compared_s=4")))
        .lines())
        .containsExactly("n1 keeps 1 record for n2.", "n1 keeps 1200 records for n3.");
  }

  @Test
  void aReplicaThatCatchesUpIsReportedByItsName() {
    assertThat(repairs(info("n1", "no", node("n1", "")), info("n2", "7 of 9 slots", node("n2", ""))).lines())
        .containsExactly("n2 is catching up: 7 of 9 slots.");
  }

  @Test
  void ofTwoComparisonsOfAPairTheLaterOneCounts() {
    var n1 = info("n1", "no", node("n1", ""), node("n2", "compared_s=9,divergent=12"));
    var n2 = info("n2", "no", node("n1", "compared_s=4,divergent=0"), node("n2", ""));
    assertThat(repairs(n1).lines()).containsExactly("n1 and n2 differed in 12 keys 9 s ago.");
    assertThat(repairs(n1, n2).lines()).isEmpty();
    assertThat(repairs(n2, n1).lines()).isEmpty();
  }

  @Test
  void aPairThatHasNotComparedForLongIsReportedUnlessOneIsDown() {
    var late = node("n2", "compared_s=61,divergent=0");
    assertThat(repairs(info("n1", "no", node("n1", ""), late)).lines())
        .containsExactly("n1 and n2 have not compared their records for 1 min 1 s.");
    assertThat(repairs(info("n1", "no", node("n1", ""), late.replace("state=up", "state=down"))).lines()).isEmpty();
  }

  @Test
  void aPairThatHasNeverComparedIsReportedOnceBothAreUpForLongEnough() {
    var never = node("n2", "hints=0");
    assertThat(repairs(info("n1", "no", node("n1", ""), never)).lines())
        .containsExactly("n1 and n2 have never compared their records, though both are up for 1 min 35 s.");
    assertThat(repairs(info("n1", "no", node("n1", ""), never.replace("uptime_s=95", "uptime_s=60"))).lines())
        .isEmpty();
    assertThat(repairs(info("n1", "no", node("n1", "").replace("uptime_s=95", "uptime_s=60"), never)).lines())
        .isEmpty();
    var compared = info("n2", "no", node("n1", "compared_s=4,divergent=0"), node("n2", ""));
    assertThat(repairs(info("n1", "no", node("n1", ""), never), compared).lines()).isEmpty();
    assertThat(repairs(info("n1", "no", node("n1", ""), node("n2", "apart=1"))).lines()).isEmpty();
  }

  @Test
  void aNodeThatDoesNotAnswerIsNamed() {
    assertThat(new Repairs(List.of(), List.of("n2 (10.0.0.2:7001)")).lines())
        .containsExactly("n2 (10.0.0.2:7001) does not answer, so its repairs are not shown.");
  }

  @Test
  void theExampleInTheManualIsTheOutput() throws Exception {
    var n1 = example(1, "33.3", 60127, 8_493_466, 167, "");
    var n2 = example(2, "33.3", 60127, 7_969_178, 166, "phi=0.0,compared_s=7");
    var n3 = example(3, "33.4", 0, 574_566, 3, "phi=0.0,compared_s=9");
    var page = Files.readString(Path.of("..", "..", "docs", "operate", "operations.md"));
    var views = Stream.of("n1\nsync_us:1100", "n2\nsync_us:900", "n3\nsync_us:1400")
        .map(name -> RingView.parse(info(name, "no", n1, n2, n3))).toList();
    assertThat(page).contains(RingTable.render(views, false));
    var catchingUp = info("n3", "16384 of 16384 slots left after 2 s, 2601 records so far", n1, n2, n3);
    assertThat(page).contains(repairs(info("n1", "no", n1, n2, n3), catchingUp).lines());
  }

  private static String example(int number, String share, long keys, long diskBytes, int uptime, String more) {
    var form = "name=n%1$d,id=0%1$d,address=n%1$d.example.org:7001,state=up,zone=rack-%1$d,"
        + "share=%2$s,keys=%3$d,disk_bytes=%4$d,uptime_s=%5$d,%6$s";
    return form.formatted(number, share, keys, diskBytes, uptime, more);
  }

  private static Repairs repairs(String... infos) {
    return new Repairs(List.of(infos).stream().map(RingView::parse).toList(), List.of());
  }

  private static String info(String name, String catchingUp, String... nodes) {
    var info = new StringBuilder("torc_ready:1\nring_digest:ab\nantientropy_interval_s:10\nnode_name:" + name
        + "\ncatching_up:" + catchingUp + "\n");
    for (int i = 0; i < nodes.length; i++) {
      info.append("node").append(i).append(':').append(nodes[i]).append('\n');
    }
    return info.toString();
  }

  private static String node(String name, String more) {
    return "name=" + name + ",id=0a,address=127.0.0.1:700" + name.charAt(1) + "," + WHOLE + more;
  }
}
