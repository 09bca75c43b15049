package dev.torc.cluster.sim.restore;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.storage.Change;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.restore.Coverage;
import dev.torc.cluster.restore.KeyCopies;
import dev.torc.cluster.restore.Replay;
import dev.torc.cluster.sim.cluster.SimChanges.Segment;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.SimConfig;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The target of a cluster's backups and changes. It restores moments by the product's coverage and merge. */
public final class Archive {
  private static final long SKEW_MILLIS = SimConfig.SKEW_MILLIS;
  private static final long LOOK_MILLIS = 5;

  /** @param copies the records and hints of all nodes */
  public record Backup(Coverage.Base base, List<Map.Entry<Key, StoredRecord>> copies) {}

  private record StreamId(NodeId node, long beginMillis) {}

  private final SimCluster cluster;
  private final RestoreMutant mutant;
  private final long startMillis;
  private final Map<StreamId, List<Segment>> streams = new LinkedHashMap<>();
  private final TreeMap<Long, Coverage.Dated<Topology>> topologies = new TreeMap<>();
  private final List<Backup> backups = new ArrayList<>();
  private final Set<Change> performed = new LinkedHashSet<>();
  private final BitSet cutOff = new BitSet();

  /** No node has started yet, and no clock is set. The first backup is that of the empty cluster. */
  public Archive(SimCluster cluster, RestoreMutant mutant) {
    this.cluster = cluster;
    this.mutant = mutant;
    this.startMillis = cluster.node(0).moment().wallMillis();
    backups
        .add(new Backup(new Coverage.Base("empty", startMillis - SKEW_MILLIS, startMillis - SKEW_MILLIS), List.of()));
    for (var node : cluster.nodes()) {
      node.disk().changes().logTo(this::add, performed::add);
      cluster.kernel().every(cluster.kernel().stream("uploads", node.index()).between(500, 2_500), () -> {
        if (!cutOff.get(node.index())) {
          node.disk().changes().upload();
        }
      });
    }
    cluster.kernel().every(LOOK_MILLIS, () -> cluster.nodes().forEach(this::noteTopology));
  }

  private void add(Segment segment) {
    streams.computeIfAbsent(new StreamId(segment.node(), segment.beginMillis()), _ -> new ArrayList<>()).add(segment);
  }

  private void noteTopology(SimNode node) {
    var latest = node.topology().latest();
    topologies.computeIfAbsent(latest.epoch(), _ -> Coverage.Dated.of(node.moment().wallMillis(), latest));
  }

  /** The true wall time. */
  public long nowMillis() {
    return startMillis + cluster.kernel().now();
  }

  public void setReachable(int node, boolean isReachable) {
    cutOff.set(node, !isReachable);
  }

  /** Copies all disks, and is dated by the clock of one node. */
  public Backup backUp() {
    var copies = new ArrayList<Map.Entry<Key, StoredRecord>>();
    for (var node : cluster.nodes()) {
      node.disk().store().records().forEach((key, record) -> copies.add(Map.entry(key, record)));
      node.disk().store().hints().all().forEach((id, hint) -> copies.add(Map.entry(id.key(), hint.record())));
    }
    long millis = cluster.node(0).moment().wallMillis();
    backups.add(new Backup(new Coverage.Base("copy at " + cluster.kernel().now(), millis, millis), copies));
    return backups.getLast();
  }

  public List<Backup> backups() {
    return backups;
  }

  /** Of all changes that stores have performed, ascending. */
  List<Long> times() {
    return performed.stream().map(Change::millis).distinct().sorted().toList();
  }

  /** How many nodes have begun a second stream, or have left without a last upload. */
  long nodesWithHoles() {
    var present = cluster.nodes().stream().filter(SimNode::isUp).map(SimNode::id).toList();
    return topologies.values().stream().flatMap(it -> it.value().get().members().stream()).map(it -> it.id()).distinct()
        .filter(node -> !(streams.get(new StreamId(node, 0)) instanceof List<Segment> first)
            || !(first.getLast().hasLeft() || present.contains(node))
            || streams.keySet().stream().anyMatch(id -> id.node.equals(node) && id.beginMillis > 0))
        .count();
  }

  /** Empty if no moment can be restored from this backup. */
  public Optional<Coverage.Range> reachOf(Backup backup) {
    var logs = streams.values().stream().map(List::getLast)
        .map(it -> new Coverage.Log(it.node(), it.beginMillis(), it.closedMillis(), it.hasLeft())).map(mutant::log)
        .toList();
    return new Coverage(logs, List.copyOf(topologies.values()), List.of(), SKEW_MILLIS, List.of()).reachOf(backup.base);
  }

  /** It reads each stream until its closed time has reached the moment. Retention has deleted the older segments. */
  public RestoredKeys restore(Backup backup, long atMillis) {
    var replay = new Replay(backup.base.beganMillis(), SKEW_MILLIS, atMillis);
    var changes = new LinkedHashSet<Change>();
    for (var segments : streams.values()) {
      for (var segment : segments) {
        if (segment.storedMillis() >= replay.storedFromMillis()) {
          segment.rows().forEach(row -> row.changes().stream()
              .filter(change -> mutant.takes(replay, row.storedMillis(), change.millis())).forEach(changes::add));
        }
        if (segment.closedMillis() >= atMillis) {
          break;
        }
      }
    }
    return merged(backup, changes);
  }

  /** The state by all changes, whether they were uploaded or not. */
  public RestoredKeys ofAllChanges(long atMillis) {
    return merged(backups.getFirst(), performed.stream().filter(it -> it.millis() <= atMillis).toList());
  }

  private RestoredKeys merged(Backup backup, Collection<Change> changes) {
    var copies = new TreeMap<Key, KeyCopies>();
    backup.copies.forEach(it -> copies.computeIfAbsent(it.getKey(), _ -> new KeyCopies()).add(it.getValue()));
    changes.stream().sorted(Comparator.comparingLong(Change::millis))
        .forEach(change -> Replay.split(change.key(), change.record(), (key, record) -> mutant
            .replay(copies.computeIfAbsent(key, _ -> new KeyCopies()), key, record, change.millis())));
    return RestoredKeys.of(copies);
  }
}
