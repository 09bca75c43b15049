package dev.torc.verticles.backup.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.protocol.Bytes;
import dev.torc.verticles.backup.archive.BackupArchive;
import dev.torc.verticles.backup.archive.BackupManifest;
import dev.torc.verticles.backup.changes.StreamHead.SegmentId;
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
  private BackupArchive backups;
  private ChangeArchive archive;
  private StreamHead head = new StreamHead(NODE, -9, 0, "it is new", 0, SegmentId.NONE, 1, false);

  /** Segment n has the row "n", was stored in hour n, and closes the hour before. */
  @BeforeEach
  void uploadFiveSegments() {
    backups = new BackupArchive(root.toString(), NodeConfig.of(Map.of()).backup());
    archive = new ChangeArchive(backups, "c1");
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

  private void backUp(String name, String cluster, long takenMillis, boolean isNamed) {
    backups.target().write("manifests/" + name + ".json",
        new BackupManifest(name, name, cluster, takenMillis, takenMillis, 1_000, isNamed, List.of()).encoded());
  }

  @Test
  void theRetentionKeepsWhatTheOldestScheduledBackupOfItsClusterNeeds() {
    var first = Topology.first(Ring.of(List.of(new RingMember(NODE, 0, 1, "", "")), 1));
    for (long epoch = 1; epoch <= 4; epoch++) {
      archive.write(epoch * HOUR, new Topology(epoch, first.cluster(), first.members(), first.terms(), first.owners(),
          first.moving(), first.since(), first.council(), first.users()));
      archive.write(epoch * HOUR, PolicyTable.EMPTY);
    }
    var ended = archive.append(new StreamHead(new NodeId(8), 1, 0, "", HOUR, SegmentId.NONE, 1, true), HOUR, List.of());
    archive.write(ended);
    var foreign = new ChangeArchive(backups, "c2");
    foreign.write(ended);
    backUp("named", "c1", HOUR, true);
    backUp("foreign", "c2", HOUR, false);
    backUp("oldest", "c1", 3 * HOUR + 1_000, false);
    backUp("newest", "c1", 5 * HOUR, false);

    archive.retain(6 * HOUR);
    archive.trim(NODE);

    assertThat(rows(3 * HOUR - 2_000, Long.MAX_VALUE)).containsExactly("3", "4", "5");
    assertThat(root.resolve("changes/c1/segments").toFile().list()).containsExactly(head.name());
    assertThat(root.resolve("changes/c1/segments/" + head.name()).toFile().list()).doesNotContain("1");
    assertThat(backups.target().list("changes/c1/segments/")).hasSize(3);
    assertThat(archive.heads(damaged -> {})).map(StreamHead::beginMillis).containsExactly(3 * HOUR - 2_001);
    assertThat(archive.topologies()).map(ChangeArchive.Version::number).containsExactly(2L, 3L, 4L);
    assertThat(archive.policies()).hasSize(3);
    assertThat(foreign.heads(damaged -> {})).containsExactly(ended);
  }

  @Test
  void theChangesGoWithTheLastBackupOfTheirCluster() {
    backUp("one", "c1", HOUR, false);
    backUp("two", "c1", 2 * HOUR, true);
    backUp("foreign", "c2", HOUR, false);

    ChangeArchive.deleteBackup(backups, "one");
    assertThat(rows(0, Long.MAX_VALUE)).hasSize(5);
    ChangeArchive.deleteBackup(backups, "two");

    assertThat(backups.target().list("changes/")).isEmpty();
  }

  @Test
  void backupsAfterGapsDisplaceNoScheduledOne() {
    var names = List.of("0-extra", "1", "2-extra", "3", "4-extra", "5-extra", "6-extra");
    names.forEach(name -> backUp(name, "c1", (1 + names.indexOf(name)) * HOUR, false));

    backups.retain("c1", 2, 24 * HOUR, 8 * HOUR);

    assertThat(backups.list().reversed()).map(BackupManifest::name).isEqualTo(names.subList(1, names.size()));
  }

  @Test
  void anExtraBackupCountsIfTheScheduledOneOfItsIntervalHasFailed() {
    backUp("scheduled", "c1", HOUR, false);
    for (int hour = 12; hour <= 120; hour += 12) {
      backUp(hour + "-extra", "c1", (1 + hour) * HOUR, false);
      backups.retain("c1", 2, 24 * HOUR, (2 + hour) * HOUR);
    }

    assertThat(backups.list().reversed()).map(BackupManifest::name)
        .containsExactly("96-extra", "108-extra", "120-extra");
  }

  @Test
  void anEpochCountsFromItsEarliestReport() {
    var topology = Topology.first(Ring.of(List.of(new RingMember(NODE, 0, 1, "", "")), 1));
    archive.write(200, topology);
    archive.write(100, topology);
    archive.write(100, PolicyTable.EMPTY);
    assertThat(archive.topologies()).singleElement().matches(it -> it.sinceMillis() == 100 && it.number() == 1);
    assertThat(archive.topology(archive.topologies().getFirst())).isEqualTo(topology);
    assertThat(archive.policies()).map(ChangeArchive.Version::sinceMillis).containsExactly(100L);
    assertThat(archive.policies(archive.policies().getFirst())).isEqualTo(PolicyTable.EMPTY);
  }
}
