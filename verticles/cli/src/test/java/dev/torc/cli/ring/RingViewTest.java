package dev.torc.cli.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RingViewTest {

  private static final String INFO = "# Torc\r\ntorc_ready:1\r\nnode_name:n1\r\nring_digest:ab12\r\nring_nodes:2\r\n"
      + "node0:name=n1,id=00000000000000aa,address=127.0.0.1:7001,state=up,zone=default,share=50.25,keys=12,"
      + "disk_bytes=12345,uptime_s=33,phi=0.3,suspected_by=\r\n"
      + "node1:name=node-two,id=00000000000000bb,address=[::1]:7002,cluster_port=9002,tls_port=7102,"
      + "state=down,zone=r2,share=49.75,"
      + "hints=7,compared_s=4,divergent=2,phi=12.5,suspected_by=n1|n3\r\n";

  @Test
  void aVersionNamesItsNodesUnlessAllNodesHaveIt() {
    var first = RingView.parse(INFO + "\ntorc_version:2.0.0");
    var second = INFO + "\nnode_name:n2\ntorc_version:";

    assertThat(RingTable.versions(List.of(first))).containsExactly("Torc 2.0.0 runs on n1.");
    assertThat(RingTable.versions(List.of(first, RingView.parse(second + "1.0.0"))))
        .containsExactly("Torc 1.0.0 runs on n2.", "Torc 2.0.0 runs on n1.");
    assertThat(RingTable.versions(List.of(first, RingView.parse(second + "2.0.0"))))
        .containsExactly("Torc 2.0.0 runs on all nodes.");
  }

  @Test
  void theSectionOfInfoIsAView() {
    assertThat(RingView.parse(INFO)).usingRecursiveComparison().ignoringFields("fields").isEqualTo(new RingView(true,
        "ab12", "n1", "no", 10, 0, List.of(), List.of(),
        List.of(
            new RingView.Member("n1", "00000000000000aa", "127.0.0.1:7001", 0, 0, "up", "default", 50.25, 12, 0, -1, 0,
                false, 12_345, 33,
                "0.3", "-", 0, "?", -1),
            new RingView.Member("node-two", "00000000000000bb", "[::1]:7002", 9002, 7102, "down", "r2", 49.75, -1, 7, 4,
                2,
                false,
                -1, -1,
                "12.5", "n1, n3", 0, "?", -1)),
        Map.of()));
    assertThat(RingView.parse(INFO).isUp(7001)).isTrue();
    assertThat(RingView.parse(INFO).isUp(7002)).isFalse();
  }

  @Test
  void anotherServersInfoIsNoView() {
    assertThatThrownBy(() -> RingView.parse("redis_version:7.0.0\r\n")).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void theTableAlignsItsColumns() {
    assertThat(RingTable.render(RingView.parse(INFO))).isEqualTo("""
        name      address         state  zone      share  keys      disk  uptime   phi  compared  sync  suspected by
        n1        127.0.0.1:7001  up     default  50.3 %    12  12.1 KiB    33 s   0.3         -     -  -
        node-two  [::1]:7002      down   r2       49.8 %     -         -       -  12.5       4 s     -  n1, n3
        Cluster clients are sent to port 9002; there KEYS, SCAN, DBSIZE and RANDOMKEY answer for one node's slots.
        """);
  }

  @ParameterizedTest
  @CsvSource({"-1,-", "0,0 B", "1023,1023 B", "1024,1.0 KiB", "1048576,1.0 MiB", "5368709120,5.0 GiB"})
  void bytesAreForReading(long bytes, String expected) {
    assertThat(RingTable.bytes(bytes)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"-1,-", "59,59 s", "61,1 min 1 s", "3661,1 h 1 min", "90000,1 d 1 h"})
  void anAgeIsForReading(long seconds, String expected) {
    assertThat(RingTable.age(seconds)).isEqualTo(expected);
  }

  @Test
  void theTableNamesThePortsForItsOwnKindOfClientAndTheEndOfEachCertificate() {
    var view = RingView.parse("""
        ring_digest:1
        node0:name=n1,address=a:7001,cluster_port=9001,tls_port=8380,state=up,certificate_end=2000000000
        node1:name=n2,address=b:7001,cluster_port=9001,tls_port=8381,state=down,certificate_end=1900000000
        """);

    assertThat(RingTable.render(List.of(view), true)).contains("with TLS are sent to port 8380, 8381;")
        .doesNotContain("9001")
        .contains("Certificates are valid until: n1 2033-05-18, n2 2030-03-17.");
    assertThat(RingTable.render(view)).contains("Cluster clients are sent to port 9001, 9001;");
  }
}
