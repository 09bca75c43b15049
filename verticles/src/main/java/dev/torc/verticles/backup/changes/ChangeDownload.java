package dev.torc.verticles.backup.changes;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.network.wire.ChangeCodec;
import dev.torc.cluster.restore.Coverage.Log;
import dev.torc.cluster.restore.Replay;
import dev.torc.engine.SortedChanges;
import dev.torc.engine.files.DirectoryTree;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.verticles.backup.archive.BackupArchive;
import dev.torc.verticles.backup.archive.BackupException;
import dev.torc.verticles.time.SystemClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Gatherers;

/** The changes between a backup and a later moment, in a temporary store. It is complete, or it does not exist. */
public final class ChangeDownload implements AutoCloseable {
  private static final int STREAMS_AT_ONCE = 3;

  private final RestorePoint point;
  private final Consumer<String> notes;
  private final long beganNanos = SystemClock.nanos();
  private final ChangeHistory history;
  private final Replay replay;
  private final Optional<Topology> topology;
  private final Optional<PolicyTable> policies;
  private final SortedChanges changes;
  private long sortedNanos;

  private ChangeDownload(BackupArchive archive, RestorePoint point, Path directory, Consumer<String> notes) {
    this.point = point;
    this.notes = notes;
    // The choice of the point has reported damaged heads.
    history = new ChangeHistory(archive, point.backup().cluster(), archive.list(_ -> {}), _ -> {});
    replay = point.replay(history.skewMillis());
    topology = history.topologyAt(point.atMillis());
    policies = history.policiesBetween(point.backup().takenMillis(), point.atMillis());
    changes = new SortedChanges(directory);
  }

  /**
   * @param directory is replaced
   * @throws BackupException if lost segments leave a gap before the moment
   */
  public static ChangeDownload of(BackupArchive archive, RestorePoint point, Path directory, Consumer<String> notes)
      throws IOException {
    DirectoryTree.delete(directory);
    var download = new ChangeDownload(archive, point, directory, notes);
    try {
      download.fetch();
      return download;
    } catch (RuntimeException failed) {
      download.close();
      throw failed;
    }
  }

  private void fetch() {
    var logs = history.heads().stream().gather(Gatherers.mapConcurrent(STREAMS_AT_ONCE, this::fetch))
        .flatMap(List::stream).toList();
    var coverage = history.coverageOf(logs);
    if (coverage.reachOf(point.backup().base().orElseThrow()).filter(it -> it.contains(point.atMillis())).isEmpty()) {
      throw new BackupException(point + " cannot be restored, because too many nodes lack changes. "
          + RestorePoint.nearest(List.of(coverage), point.atMillis()));
    }
    sortedNanos = SystemClock.nanos();
  }

  /** Returns what the stream covers without its lost segments. */
  private List<Log> fetch(StreamHead head) {
    var losses = history.archive().read(head, replay.storedFromMillis(), replay.atMillis(),
        segment -> segment.rows().forEach(row -> add(head, row)));
    var logs = new ArrayList<Log>();
    long beginMillis = head.beginMillis();
    for (var loss : losses) {
      notes.accept("Warning: " + loss.why() + ", so other nodes must have those changes");
      logs.add(new Log(head.node(), beginMillis, loss.closedMillis(), false));
      // A commit time may be ahead of the executor's clock, and that clock ahead of this node's.
      beginMillis = Math.max(beginMillis, loss.storedMillis() + 2 * replay.skewMillis());
    }
    logs.add(new Log(head.node(), beginMillis, head.closedMillis(), head.hasLeft()));
    return logs;
  }

  private void add(StreamHead head, Bytes encoded) {
    try {
      var row = ChangeCodec.readRow(new ByteReader(encoded.array()));
      for (var change : row.changes()) {
        if (replay.takes(row.storedMillis(), change.millis())) {
          changes.add(change.key(), change.record(), change.millis());
        }
      }
    } catch (MalformedException malformed) {
      throw new BackupException("the stream " + head.name() + " has a row that is malformed, or of a later release: "
          + malformed.getMessage(), malformed);
    }
  }

  public SortedChanges changes() {
    return changes;
  }

  /** That of the moment, which has the users too; empty if the history begins later. */
  public Optional<Topology> topology() {
    return topology;
  }

  /** Those of the moment. */
  public PolicyTable policies(PolicyTable ofBackup) {
    return policies.map(it -> it.merge(ofBackup.changes())).orElse(ofBackup);
  }

  /** Reports the count and the time, when the changes are merged with the backup. */
  public void onMerged() {
    long nowNanos = SystemClock.nanos();
    notes.accept(String.format(Locale.ROOT,
        "Replayed %,d changes in %.1f s: %.1f s to fetch and sort them, and %.1f s to merge them with the backup.",
        changes.count(), (nowNanos - beganNanos) / 1e9, (sortedNanos - beganNanos) / 1e9,
        (nowNanos - sortedNanos) / 1e9));
  }

  @Override
  public void close() {
    changes.close();
  }
}
