package dev.torc.verticles.backup.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.policy.Policy;
import dev.torc.cluster.data.policy.PolicyEntry;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.storage.Change;
import dev.torc.cluster.data.storage.ChangeRow;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.wire.ChangeCodec;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.verticles.backup.archive.BackupArchive;
import dev.torc.verticles.backup.archive.BackupManifest;
import dev.torc.verticles.backup.changes.StreamHead.SegmentId;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.config.RestoreTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes have stored one change in each of the first 30 minutes of 1970, and have uploaded it as a segment. */
class RestorePointTest {
  private static final long MINUTE = 60_000;
  private static final long SKEW = 1_000;
  private static final Topology THREE = Topology.first(Ring
      .of(IntStream.rangeClosed(1, 3).mapToObj(it -> new RingMember(new NodeId(it), it, 1, "", "")).toList(), 3));

  private final List<String> notes = new CopyOnWriteArrayList<>();
  @TempDir
  private Path root;
  @TempDir
  private Path scratch;
  private BackupArchive archive;

  @BeforeEach
  void upload() {
    archive = new BackupArchive(root.toString(), NodeConfig.of(Map.of()).backup());
    upload("c1");
    backUp("early", "c1", 5);
    backUp("late", "c1", 20);
  }

  private void upload(String cluster) {
    var changes = new ChangeArchive(archive, cluster);
    changes.write(1, THREE);
    for (int node = 1; node <= 3; node++) {
      var last = SegmentId.NONE;
      for (long millis = MINUTE; millis <= 30 * MINUTE; millis += MINUTE) {
        var head = changes.append(new StreamHead(new NodeId(node), 0, 0, "", millis, last, 1, false), millis,
            List.of(row(millis)));
        changes.write(head);
        last = head.last();
      }
    }
  }

  private static Bytes row(long millis) {
    var record = StoredRecord.EMPTY.replacedBy(Content.of(Bytes.of("v")), VersionVector.EMPTY,
        new Dot(Dot.BATCHES, Hlc.atMillis(millis)));
    return ChangeCodec.write(new ChangeRow(millis, List.of(new Change(millis, Key.of(Bytes.of("k")), record))),
        new ByteWriter(64)).finish();
  }

  private void backUp(String name, String cluster, int minute) {
    archive.target().write("manifests/" + name + ".json",
        new BackupManifest(name, name, cluster, minute * MINUTE + 10_000, minute * MINUTE + 11_000, SKEW, false,
            List.of())
            .encoded());
  }

  private RestorePoint choose(String time, String backup) {
    var text = time.equals("latest") || time.length() > 5 ? time : "1970-01-01 " + time;
    return RestorePoint.choose(archive, RestoreTime.parse("--at", text, ZonedDateTime.now(ZoneOffset.UTC), ""), backup,
        System::currentTimeMillis, notes::add);
  }

  private ChangeDownload download(String time) throws IOException {
    return ChangeDownload.of(archive, choose(time, "latest"), scratch.resolve("changes"), notes::add);
  }

  private Path segment(int node, int minute) throws IOException {
    try (var files = Files.list(root.resolve("changes/c1/segments/" + new NodeId(node) + "-0000000000000000/0"))) {
      return files.filter(it -> it.getFileName().toString().startsWith(minute + "-")).findFirst().orElseThrow();
    }
  }

  @Test
  void theLatestBackupBeforeTheTimeIsUsedUnlessAnotherIsNamed() {
    assertThat(choose("00:20", "latest").backup().name()).isEqualTo("early");
    assertThat(choose("00:25", "latest").backup().name()).isEqualTo("late");
    assertThat(choose("00:25", "early").backup().name()).isEqualTo("early");
    assertThat(choose("latest", "latest").atMillis()).isEqualTo(30 * MINUTE);
  }

  @Test
  void aTimeThatCannotBeRestoredIsRefusedWithTheNearestOne() {
    assertThatThrownBy(() -> choose("00:02", "latest")).hasMessageEndingWith("is 1970-01-01T00:05:12Z");
    assertThatThrownBy(() -> choose("00:31", "latest")).hasMessageEndingWith("is 1970-01-01T00:30:00Z");
    assertThatThrownBy(() -> choose("00:10", "late")).hasMessageContaining("from the backup late")
        .hasMessageEndingWith("is 1970-01-01T00:20:12Z");
    assertThatThrownBy(() -> choose("2999-01-01 00:00", "latest")).hasMessageContaining("in the future");
  }

  @Test
  void onlyTheOperatorChoosesBetweenClusters() {
    upload("c2");
    backUp("other", "c2", 15);
    assertThat(choose("00:10", "latest").backup().name()).isEqualTo("early");
    assertThatThrownBy(() -> choose("00:25", "latest")).hasMessageContainingAll("ambiguous", "late", "other");
    assertThatThrownBy(() -> choose("latest", "latest")).hasMessageContaining("ambiguous");
    assertThat(choose("00:25", "other").backup().cluster()).isEqualTo("c2");
  }

  @Test
  void segmentsThatOtherNodesCoverMayBeLost() throws IOException {
    Files.delete(segment(1, 8));
    Files.write(segment(2, 11), new byte[] {1, 2, 3});
    Files.delete(segment(3, 14));

    try (var download = download("00:15")) {
      assertThat(download.changes().count()).as("minutes 6 to 15").isEqualTo(10);
    }
    assertThat(notes).hasSize(3).allMatch(it -> it.matches("Warning: .* is (missing|damaged), .*"));
  }

  @Test
  void segmentsThatMostReplicasHaveLostAreAGap() throws IOException {
    Files.delete(segment(1, 8));
    Files.write(segment(2, 8), new byte[0]);

    assertThatThrownBy(() -> download("00:15")).hasMessageEndingWith("1970-01-01T00:07:00Z and 1970-01-01T00:20:12Z");
    download("00:07").close();
    download("00:25").close();
  }

  /** An object that a bucket has archived is as unreadable as these. */
  @Test
  void aMomentNeedsNoObjectFromLongBeforeItsBackup() throws IOException {
    var changes = new ChangeArchive(archive, "c1");
    changes.write(5 * MINUTE, PolicyTable.EMPTY);
    try (var files = Files.list(root.resolve("changes/c1/policies"))) {
      Files.write(files.findFirst().orElseThrow(), new byte[] {1, 2, 3});
    }
    Files.write(root.resolve("changes/c1/topologies/1-" + THREE.epoch()), new byte[] {1, 2, 3});
    changes.write(19 * MINUTE, PolicyTable.EMPTY);
    changes.write(20 * MINUTE, THREE);

    assertThat(choose("00:25", "late").backup().name()).isEqualTo("late");
  }

  @Test
  void theLatestMomentIsNotSilentlyOlderThanTheLatestBackup() {
    backUp("next-day", "c1", 24 * 60);

    assertThatThrownBy(() -> choose("latest", "latest")).hasMessageContaining("the backup next-day");
  }

  @Test
  void streamsThatNeedAMissingTopologyCoverNothing() {
    var changes = new ChangeArchive(archive, "c1");
    changes.heads(_ -> {}).forEach(
        it -> changes.write(new StreamHead(it.node(), 0, 0, "", it.closedMillis(), it.last(), 2, false)));

    assertThatThrownBy(() -> choose("00:15", "latest")).hasMessageContaining("no moment");
    assertThat(notes).isNotEmpty().allMatch(it -> it.contains("lacks the topology of epoch 2"));
  }

  @Test
  void thePoliciesAreThoseOfTheMomentAlthoughANodeReportsOlderOnesLater() throws IOException {
    var changes = new ChangeArchive(archive, "c1");
    var first = PolicyTable.of(List.of(policy("first:")));
    changes.write(7 * MINUTE, first);
    changes.write(8 * MINUTE, PolicyTable.EMPTY);
    changes.write(16 * MINUTE, first.merge(List.of(policy("second:"))));

    try (var download = download("00:15")) {
      assertThat(download.policies(PolicyTable.EMPTY)).isEqualTo(first);
    }
  }

  private static PolicyEntry policy(String prefix) {
    var policy = new Policy(Optional.empty(), Optional.empty(), Optional.empty(), OptionalInt.of(3), Optional.empty());
    return new PolicyEntry(Bytes.of(prefix), Optional.of(policy), Hlc.atMillis(MINUTE), new NodeId(1));
  }
}
