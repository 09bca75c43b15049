package dev.torc.cluster.sim.workload;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.sim.cluster.SimCluster;
import java.util.List;
import java.util.TreeMap;

/**
 * All clients of strings in one run: ordinary and strong ones, sessions and scans.
 *
 * @param keys that clients use again after the faults
 * @param otherKeys all others
 */
public record StringClients(List<Key> keys, List<Key> otherKeys, ScanWorkload scans) {
  /** In one of so many seeds, crowds of clients use one key through one node. */
  private static final long HOT_KEY_EVERY = 8;
  private static final long FIRST_HOT_KEY = 5;

  /** Starts the clients. */
  public static StringClients go(SimCluster cluster, long seed) {
    var scans = new ScanWorkload(cluster);
    var shared = new TreeMap<Key, Context>();
    List<Key> keys = List.of();
    for (int i = 0; i < cluster.config().clients(); i++) {
      var workload = new Workload(cluster, scans, shared);
      workload.go();
      keys = workload.keys();
    }
    var strong = new StrongWorkload(cluster, keys);
    for (int i = 0; i < cluster.config().clients(); i++) {
      strong.go();
    }
    new SessionWorkload(cluster, keys).go();
    new StormWorkload(cluster, keys).go();
    if (hasHotKey(seed)) {
      new HotKeyWorkload(cluster, keys.getFirst()).go();
    }
    return new StringClients(keys, scans.keys(), scans);
  }

  public static boolean hasHotKey(long seed) {
    return seed % HOT_KEY_EVERY == FIRST_HOT_KEY;
  }
}
