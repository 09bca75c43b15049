package dev.torc.verticles.backup.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.time.Moment;
import dev.torc.engine.files.DirectoryTree;
import dev.torc.verticles.NodeLife;
import dev.torc.verticles.OneNode;
import dev.torc.verticles.admission.Nodes;
import dev.torc.verticles.backup.archive.BackupArchive;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.time.SystemClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes with scheduled backups in a directory. */
@Timeout(180)
class ChangeUploadTest {
  @TempDir
  private Path directory;
  private Path target;
  private Nodes nodes;
  private BackupArchive archive;

  @BeforeEach
  void prepare() throws IOException {
    nodes = new Nodes(directory);
    target = Files.createDirectory(directory.resolve("target"));
    archive = new BackupArchive(target.toString(), NodeConfig.of(Map.of()).backup());
  }

  @AfterEach
  void close() {
    nodes.close();
  }

  private void start(String name, String... more) {
    nodes.start(name, settings(more));
  }

  private String[] settings(String... more) {
    return Stream.concat(Stream.of(more), Stream.of("backup.target=" + target, "backup.every=30 days",
        "cluster.replicas=1", "clock.max-skew=200ms", "backup.max-backlog=1MiB")).toArray(String[]::new);
  }

  private void set(String key, String value) {
    nodes.await("it serves", () -> nodes.ask("a", "", "SET " + key + " " + value).equals("+OK"));
  }

  private ChangeHistory history() {
    var backups = archive.list();
    return new ChangeHistory(archive, backups.getFirst().cluster(), backups, damage -> {});
  }

  /** Returns the present, when it can be restored. */
  private long awaitPresent(int backups) {
    nodes.await("there are " + backups + " backups", () -> archive.list().size() == backups);
    long millis = Math.max(SystemClock.wallMillis(), archive.list().getFirst().copiedMillis() + 200);
    nodes.await("the present can be restored", () -> history().coverage().baseOf(millis).isPresent());
    return millis;
  }

  private String rows() {
    var history = history();
    var text = new StringBuilder();
    history.heads().forEach(head -> history.archive().read(head, 0, Long.MAX_VALUE, segment -> segment.rows()
        .forEach(row -> text.append(new String(row.array(), StandardCharsets.ISO_8859_1)))));
    return text.toString();
  }

  @Test
  void aNewClusterCanBeRestoredAtOnceAndARestartLeavesNoGap() {
    start("a");
    set("first", "ordered");
    long before = awaitPresent(1);
    assertThat(nodes.ask("a", "", "INFO torc")).containsPattern("changes_lag_s:\\d");
    assertThat(nodes.ask("a", "", "KV.SET last plain")).doesNotStartWith("-");

    nodes.stop("a");
    assertThat(rows()).contains("ordered", "plain");
    start("a");
    set("again", "restarted");

    long after = awaitPresent(1);
    assertThat(history().coverage().spans()).singleElement()
        .matches(span -> span.times().contains(before) && span.times().contains(after));
    assertThat(history().heads()).singleElement().matches(head -> head.beginMillis() == 0);
    assertThat(rows()).contains("restarted");
  }

  @Test
  void anAbsentTargetStopsNoClientAndABackupFollowsItsGap() throws IOException {
    start("a");
    set("first", "v");
    awaitPresent(1);
    var away = Files.move(target, directory.resolve("away"));
    for (int i = 0; i < 30; i++) {
      set("key", "v".repeat(50_000));
    }
    long lostMillis = SystemClock.wallMillis();
    nodes.await("the backlog is dropped", () -> nodes.log().contains("the stream of changes ends"));
    set("later", "kept-value");

    Files.move(away, target);

    awaitPresent(2);
    assertThat(history().coverage().baseOf(lostMillis)).isEmpty();
    assertThat(history().heads()).map(StreamHead::reason).anyMatch(it -> it.contains("max-backlog")).hasSize(2);
    assertThat(rows()).contains("kept-value");
  }

  @Test
  void aTargetThatWasNotMountedMakesAGapAndABackup() throws IOException {
    start("a");
    set("first", "v");
    awaitPresent(1);
    var mounted = Files.move(target, directory.resolve("mounted"));
    Files.createDirectory(target);
    set("lost", "v");
    long lostMillis = SystemClock.wallMillis();
    nodes.await("the node uploads to the mount point", () -> Files.exists(target.resolve("changes")));
    nodes.stop("a");
    DirectoryTree.delete(target);
    Files.move(mounted, target);
    start("a");

    awaitPresent(2);
    assertThat(history().coverage().baseOf(lostMillis)).isEmpty();
  }

  @Test
  void aNodeNamesTheMembersWhoseChangesAreMissing() {
    start("a");
    set("first", "v");
    long millis = awaitPresent(1);
    var state = nodes.node("a").state();
    var host = new ChangeHost(state.config().backup(), 200, state::view, state.engine().changes(),
        () -> new Moment(0, millis));
    var gaps = new GapWatch(host, new ChangeUpload(host));

    gaps.isDue(new Moment(0, millis + 3_600_000));
    assertThat(gaps.warning()).isEmpty();
    gaps.isDue(new Moment(31_000, millis + 3_631_000));
    assertThat(gaps.warning()).get().asString().endsWith("no recent time can be restored; see a");
  }

  @Test
  void anOlderCopyOfASingleNodeBeginsAStreamAndAnEmptiedTargetGetsABackup() throws IOException {
    start("a");
    set("first", "v");
    awaitPresent(1);
    nodes.stop("a");
    var data = directory.resolve("a");
    var copy = directory.resolve("copy");
    try (var files = Files.walk(data)) {
      for (var file : files.toList()) {
        Files.copy(file, copy.resolve(data.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
    start("a");
    set("second", "only-at-the-target");
    nodes.stop("a");
    DirectoryTree.delete(data);
    Files.move(copy, data);

    start("a");

    nodes.await("a stream begins", () -> history().heads().size() == 2);
    assertThat(rows()).contains("only-at-the-target");
    nodes.stop("a");
    DirectoryTree.delete(target);
    Files.createDirectory(target);
    start("a");
    awaitPresent(1);
  }

  @Test
  void aNodeWarnsWhenItsChangesAreHalfAMinuteLate() {
    start("a");
    set("first", "v");
    var state = nodes.node("a").state();
    var steadyMillis = new AtomicLong();
    var upload = new ChangeUpload(new ChangeHost(state.config().backup(), 5_000, state::view, state.engine().changes(),
        () -> new Moment(steadyMillis.get(), 0)));

    steadyMillis.set(35_000);
    assertThat(upload.warning()).isEmpty();
    steadyMillis.set(36_000);

    assertThat(upload.lagSeconds()).hasValue(36);
    assertThat(upload.warning()).get().asString().startsWith("changes are not uploaded");
    assertThat(nodes.http("a", "/metrics")).contains("torc_changes_late 0", "torc_changes_lag_seconds");
  }

  @Test
  void aJoinAndALeaveMakeNoGap() {
    start("a", "gossip.interval=50ms");
    set("first", "v");
    awaitPresent(1);
    var ended = new CompletableFuture<NodeLife.End>();
    OneNode.await(NodeLife.start(
        nodes.config("b", settings(nodes.seeds("a"), "topology.join=yes", "gossip.interval=50ms")), ended::complete));
    nodes.awaitUp("a", "", 2);
    nodes.await("b leaves", () -> !nodes.ask("a", "", "KV.TOPOLOGY LEAVE b").startsWith("-"));

    assertThat(ended.join()).isEqualTo(NodeLife.End.LEFT);

    assertThat(history().heads()).filteredOn(StreamHead::hasLeft).hasSize(1);
    awaitPresent(1);
    assertThat(history().coverage().spans()).hasSize(1);
    assertThat(history().heads()).map(StreamHead::beginMillis).isEqualTo(List.of(0L, 0L));
  }
}
