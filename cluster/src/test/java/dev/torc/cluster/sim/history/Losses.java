package dev.torc.cluster.sim.history;

import java.util.BitSet;
import java.util.TreeMap;

/**
 * The writes of a key that nodes held and lost in an allowed way, in a power cut or with a disk. A write that is on the
 * node's disk again is no longer lost. But if all nodes that held a write for certain lacked it at one time, it may be
 * gone for good, even if some node finds it again.
 */
public final class Losses {
  private final BitSet[] lacking;
  private final BitSet[] hints;
  /** Hints beyond their limits that were dropped while only one replica had their writes. */
  private final BitSet[] handedOver;
  /** Index n has the writes that n nodes lacked at one time. */
  private final BitSet[] together;
  /** The time when a node that had lost the write last got it back. */
  private final TreeMap<Integer, Long> foundAt = new TreeMap<>();

  Losses(int nodes) {
    lacking = KeyHistory.sets(nodes);
    hints = KeyHistory.sets(nodes);
    handedOver = KeyHistory.sets(nodes);
    together = KeyHistory.sets(nodes + 1);
  }

  /** The writes that the node lost and does not have on its disk again. */
  public BitSet of(int node) {
    return lacking[node];
  }

  /** The writes that the node lost from its hints. */
  BitSet hintsOf(int node) {
    return hints[node];
  }

  void lost(int node, BitSet writes) {
    lacking[node].or(writes);
    count();
  }

  void lostHint(int node, BitSet writes) {
    hints[node].or(writes);
  }

  void handedOver(int node, BitSet writes) {
    handedOver[node].or(writes);
  }

  public void onDisk(int node, BitSet writes, long now) {
    if (lacking[node].intersects(writes)) {
      var found = (BitSet) lacking[node].clone();
      found.and(writes);
      found.stream().forEach(number -> foundAt.put(number, now));
      lacking[node].andNot(writes);
    }
  }

  /** The writes that so many nodes lacked at one time. */
  public BitSet together(int nodes) {
    return together[nodes];
  }

  /** The writes that any node lost from its records or hints. */
  public BitSet any() {
    var any = (BitSet) together[1].clone();
    for (var some : hints) {
      any.or(some);
    }
    return any;
  }

  /** The writes that any node lacked at this time or later. */
  public BitSet since(long millis) {
    var since = new BitSet();
    for (var some : lacking) {
      since.or(some);
    }
    foundAt.forEach((number, at) -> since.set(number, since.get(number) || at >= millis));
    return since;
  }

  /** How many nodes have lost the write, or a hint with it. */
  public int count(int number) {
    int count = 0;
    for (int node = 0; node < lacking.length; node++) {
      count += lacking[node].get(number) || hints[node].get(number) || handedOver[node].get(number) ? 1 : 0;
    }
    return count;
  }

  private void count() {
    var atLeast = KeyHistory.sets(together.length);
    for (var some : lacking) {
      for (int n = together.length - 1; n > 1; n--) {
        var more = (BitSet) atLeast[n - 1].clone();
        more.and(some);
        atLeast[n].or(more);
      }
      atLeast[1].or(some);
    }
    for (int n = 1; n < together.length; n++) {
      together[n].or(atLeast[n]);
    }
  }
}
