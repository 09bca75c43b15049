package dev.torc.verticles.backup.changes;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.restore.Coverage;
import dev.torc.cluster.restore.Coverage.Dated;
import dev.torc.cluster.restore.Coverage.Log;
import dev.torc.verticles.backup.archive.BackupArchive;
import dev.torc.verticles.backup.archive.BackupException;
import dev.torc.verticles.backup.archive.BackupManifest;
import dev.torc.verticles.backup.changes.ChangeArchive.Loss;
import dev.torc.verticles.backup.changes.ChangeArchive.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** What a target says of the changes of one cluster at one time, without the segments. */
public final class ChangeHistory {
  private final String cluster;
  private final ChangeArchive archive;
  private final List<BackupManifest> backups;
  private final List<StreamHead> heads = new ArrayList<>();
  private final List<Version> topologies;
  private final List<Version> policies;
  private final Coverage coverage;

  /**
   * @param manifests those of other clusters are ignored
   * @param onDamage gets each stream that does not count
   */
  public ChangeHistory(BackupArchive target, String cluster, List<BackupManifest> manifests,
      Consumer<BackupException> onDamage) {
    this.cluster = cluster;
    archive = new ChangeArchive(target, cluster);
    backups = manifests.stream().filter(it -> it.cluster().equals(cluster) && it.base().isPresent()).toList();
    // A node uploads a topology before the head that names it.
    var found = archive.heads(onDamage);
    topologies = needed(archive.topologies());
    policies = needed(archive.policies());
    for (var head : found) {
      if (!topologies.isEmpty() && head.epoch() <= topologies.getLast().number()) {
        heads.add(head);
      } else {
        onDamage.accept(BackupException.damage(target + " lacks the topology of epoch " + head.epoch()
            + ", which the stream " + head.name() + " needs"));
      }
    }
    coverage = coverageOf(heads.stream().map(ChangeHistory::log).toList());
  }

  /** Leaves out the versions that were replaced before the backups. So their damage stops no restore. */
  private List<Version> needed(List<Version> all) {
    long fromMillis = backups.stream().mapToLong(BackupManifest::takenMillis).min().orElse(0) - 3 * skewMillis();
    int first = 0;
    while (first + 1 < all.size() && all.get(first + 1).sinceMillis() < fromMillis) {
      first++;
    }
    return all.subList(first, all.size());
  }

  /** @param manifests the newest first, as are the results */
  public static List<ChangeHistory> ofEachCluster(BackupArchive target, List<BackupManifest> manifests,
      Consumer<BackupException> onDamage) {
    return manifests.stream().map(BackupManifest::cluster).distinct()
        .map(cluster -> new ChangeHistory(target, cluster, manifests, onDamage)).toList();
  }

  private static Log log(StreamHead head) {
    return new Log(head.node(), head.beginMillis(), head.closedMillis(), head.hasLeft());
  }

  public String cluster() {
    return cluster;
  }

  /** Reads the segments that a replay from this backup would read, and returns those that are lost. */
  public List<Loss> verify(BackupManifest backup, long untilMillis) {
    long fromMillis = new RestorePoint(backup, untilMillis).replay(skewMillis()).storedFromMillis();
    return heads.stream().flatMap(head -> archive.read(head, fromMillis, untilMillis, _ -> {}).stream()).toList();
  }

  /** As the heads state it. A lost segment shows only when it is read. */
  public Coverage coverage() {
    return coverage;
  }

  Coverage coverageOf(List<Log> logs) {
    return new Coverage(logs,
        topologies.stream().map(it -> new Dated<>(it.sinceMillis(), () -> archive.topology(it))).toList(),
        policies.stream().map(it -> new Dated<>(it.sinceMillis(), () -> ReplicaCounts.of(archive.policies(it)).inUse()))
            .toList(),
        skewMillis(), backups.stream().flatMap(it -> it.base().stream()).toList());
  }

  /** The greatest {@code clock.max-skew} of the backups. */
  long skewMillis() {
    return backups.stream().mapToLong(BackupManifest::skewMillis).max().orElse(0);
  }

  /** Those from which a replay can begin. */
  List<BackupManifest> backups() {
    return backups;
  }

  ChangeArchive archive() {
    return archive;
  }

  List<StreamHead> heads() {
    return heads;
  }

  /** The latest one that a node followed at this time; empty if the history begins later. */
  Optional<Topology> topologyAt(long millis) {
    return topologies.reversed().stream().filter(it -> it.sinceMillis() <= millis).findFirst().map(archive::topology);
  }

  /**
   * The policies at the second time; empty if no node has reported any since the first. A node may report a table that
   * lacks the last change, so the changes of all tables count.
   */
  Optional<PolicyTable> policiesBetween(long fromMillis, long toMillis) {
    return policies.stream().filter(it -> it.sinceMillis() >= fromMillis && it.sinceMillis() <= toMillis)
        .map(archive::policies).reduce((earlier, later) -> later.merge(earlier.changes()));
  }
}
