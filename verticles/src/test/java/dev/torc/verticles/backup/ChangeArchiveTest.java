package dev.torc.verticles.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.policy.PolicyTable;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.Ring;
import dev.torc.cluster.ring.RingMember;
import dev.torc.cluster.ring.Topology;
import dev.torc.protocol.Bytes;
import dev.torc.verticles.backup.StreamHead.SegmentId;
import dev.torc.verticles.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChangeArchiveTest {
  private static final long HOUR = 3_600_000;
  private static final NodeId NODE = new NodeId(7);

  @TempDir
  private Path root;
  private ChangeArchive archive;
  private StreamHead head = new StreamHead(NODE, -9, 0, "it is new", 0, SegmentId.NONE, 1, false);

  /** Segment n has the row "n", was stored in hour n, and closes the hour before. */
  @BeforeEach
  void uploadFiveSegments() {
    archive = new ChangeArchive(new BackupArchive(root.toString(), NodeConfig.of(Map.of()).backup()), "c1");
    for (int n = 1; n <= 5; n++) {
      head = append(n, Integer.toString(n));
    }
    archive.write(head);
  }

  private StreamHead append(int hour, String row) {
    return archive.append(new StreamHead(NODE, -9, 0, "it is new", (hour - 1) * HOUR, head.last(), 1, false),
        hour * HOUR, List.of(Bytes.of(row)));
  }

  private List<String> rows(long fromMillis, long untilMillis) {
    var rows = new ArrayList<String>();
    archive.read(head, fromMillis, untilMillis, segment -> segment.rows().forEach(row -> rows.add(row.text())));
    return rows;
  }

  private Path segment(int number) throws IOException {
    try (var files = Files.list(root.resolve("changes/c1/segments/" + head.name() + "/" + number))) {
      return files.findFirst().orElseThrow();
    }
  }

  @Test
  void aReaderGetsOnlyTheSegmentsOfItsSpan() {
    assertThat(archive.heads(damaged -> {})).containsExactly(head);
    assertThat(rows(0, Long.MAX_VALUE)).containsExactly("1", "2", "3", "4", "5");
    assertThat(rows(2 * HOUR, 3 * HOUR)).containsExactly("2", "3", "4");
    assertThat(rows(6 * HOUR, 7 * HOUR)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 5})
  void aMissingSegmentIsNoticed(int number) throws IOException {
    var lost = segment(number);
    Files.delete(lost);
    assertThat(archive.read(head, 2 * HOUR, 4 * HOUR, _ -> {}))
        .containsExactly(new ChangeArchive.Loss(lost + " is missing", (number - 2) * HOUR, number * HOUR));
  }

  @Test
  void aDamagedSegmentIsNoticed() throws IOException {
    var bytes = Files.readAllBytes(segment(3));
    bytes[5] ^= 1;
    Files.write(segment(3), bytes);
    assertThat(archive.read(head, 0, 4 * HOUR, _ -> {}))
        .containsExactly(new ChangeArchive.Loss(segment(3) + " is damaged", HOUR, 3 * HOUR));
    assertThat(rows(0, 4 * HOUR)).containsExactly("1", "2", "4", "5");
  }

  @Test
  void anUploadThatIsRepeatedWithOtherRowsOverwritesNothing() {
    var repeated = append(6, "second");
    append(6, "first, and late");
    head = repeated;
    head = append(7, "7");
    assertThat(rows(6 * HOUR, Long.MAX_VALUE)).containsExactlyInAnyOrder("second", "first, and late", "7");
  }

  @Test
  void anEpochCountsFromItsEarliestReport() {
    var topology = Topology.first(Ring.of(List.of(new RingMember(NODE, 0, 1, "", "")), 1));
    archive.write(200, topology);
    archive.write(100, topology);
    archive.write(100, PolicyTable.EMPTY);
    assertThat(archive.topologies()).containsExactly(new ChangeArchive.Version(100, 1));
    assertThat(archive.topology(archive.topologies().getFirst())).isEqualTo(topology);
    assertThat(archive.policiesAt(99)).isEmpty();
    assertThat(archive.policiesAt(100)).contains(PolicyTable.EMPTY);
  }
}
