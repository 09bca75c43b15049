package dev.torc.cluster.sim.workload;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.key.Slot;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimReply;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.storage.ReapStep;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Clients at each level up to QUORUM, none of whose commands may fail. Merged writes meet batches in one set, and
 * strings have half an hour to live. At the end, all that was acknowledged must be there.
 */
public final class LevelWorkload {

  private static final List<Level> LEVELS = List.of(Level.ONE, Level.SLOPPY, Level.QUORUM, Level.STRONG);
  private static final String SET = "{level}set";

  private final SimCluster cluster;
  private final RandomGenerator random;
  private final List<String> written = new ArrayList<>();
  private int numbers;

  public LevelWorkload(SimCluster cluster) {
    this.cluster = cluster;
    this.random = cluster.kernel().stream("levels", 0);
  }

  /** One more client, at this node. */
  public void succeedUntil(long endMillis, int node) {
    var name = "{level}" + numbers++;
    cluster.oracle().leaveOut(List.of(Key.of(Bytes.of(name)), Key.of(Bytes.of(SET))));
    var level = LEVELS.get(random.nextInt(LEVELS.size()));
    var lines = new ArrayList<>(List.of("SET " + name + " v EX 1800", "GET " + name, "SISMEMBER " + SET + " " + name));
    // A merged write at a node that is no replica depends on the one replica to which it is forwarded.
    if (!Level.ONE.equals(level)
        || cluster.ring().preferenceList(Slot.of(Bytes.of(SET))).contains(cluster.node(node).id())) {
      lines.add(2, "SADD " + SET + " " + name);
    }
    cluster.clients().connect(node).at(level).send(lines, replies -> {
      boolean hasSucceeded = replies.stream().allMatch(SimReply::isResult);
      cluster.violations().check(hasSucceeded, Invariant.RECOVERS, () -> lines + " at " + level + " get " + replies);
      written.addAll(hasSucceeded && !Level.ONE.equals(level) ? List.of(name) : List.of());
      if (cluster.kernel().now() < endMillis) {
        cluster.kernel().after(random.nextLong(300), () -> succeedUntil(endMillis, node));
      }
    });
  }

  /** Reads through this node, and looks at all stores. */
  public void check(int node) {
    for (var name : written) {
      var key = Key.of(Bytes.of(name));
      cluster.violations().check(cluster.nodes().stream()
          .noneMatch(it -> ReapStep.isLeftover(it.disk().store().records().getOrDefault(key, StoredRecord.EMPTY))),
          Invariant.NOTHING_ENDS_EARLY, () -> "a replica has a tombstone of " + name);
    }
    var lines = written.stream().flatMap(name -> Stream.of("STRLEN " + name, "SISMEMBER " + SET + " " + name)).toList();
    cluster.clients().connect(node).at(Level.STRONG).send(lines,
        replies -> cluster.violations().check(replies.stream().allMatch(it -> it.text().equals(":1")),
            Invariant.NOTHING_ENDS_EARLY, () -> lines + " get " + replies));
  }
}
