package dev.torc.cluster.sim.workload;

import dev.torc.cluster.ring.Key;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.version.Context;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * All clients of strings in one run: ordinary and strong ones, sessions, scans and transactions.
 *
 * @param keys that clients use again after the faults
 * @param otherKeys all others
 */
public record StringClients(List<Key> keys, List<Key> otherKeys, ScanWorkload scans, StrongWorkload strong,
    TransactionWorkload transactions) {
  /** In one of so many seeds, clients also read the keys of transactions without locks, alone and together. */
  private static final long READS_WITHOUT_LOCKS_EVERY = 5;
  /** In one of so many seeds, some clients send the same transaction at once. */
  private static final long CROWDS_EVERY = 11;
  private static final long FIRST_CROWDED = 9;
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
    boolean readsWithoutLocks = seed % READS_WITHOUT_LOCKS_EVERY == 0;
    var transactions = new TransactionWorkload(cluster, readsWithoutLocks);
    transactions.go();
    if (seed % CROWDS_EVERY == FIRST_CROWDED) {
      transactions.crowd();
    }
    new StormWorkload(cluster, keys).go();
    if (seed % HOT_KEY_EVERY == FIRST_HOT_KEY) {
      new HotKeyWorkload(cluster, keys.getFirst()).go();
    }
    if (readsWithoutLocks) {
      new PlainReadWorkload(cluster).go();
    }
    var readKeys = readsWithoutLocks ? PlainReadWorkload.KEYS : List.<Key>of();
    var others = Stream.of(StrongWorkload.KEYS, TransactionWorkload.KEYS, readKeys, scans.keys()).flatMap(List::stream);
    return new StringClients(keys, others.toList(), scans, strong, transactions);
  }

  /** Runs after all faults end. */
  public void check() {
    strong.checkHistories();
    transactions.check();
  }
}
