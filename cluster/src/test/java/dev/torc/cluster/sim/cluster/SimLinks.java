package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.sim.kernel.RandomStream;
import java.util.Arrays;
import java.util.TreeSet;

/**
 * Which peers each node counts as reachable. A change becomes visible after some time. If a process ends, its
 * connections break, and its peers notice this soon. A partition, a clogged link or a paused process only causes
 * silence. A node counts a peer as unreachable after {@code noticeMillis} of silence.
 */
public final class SimLinks {
  /** Without faults, all nodes reach a peer within this time after the first of them. */
  static final long NOTICE_MILLIS = 400;
  private static final long NEVER = Long.MAX_VALUE / 2;

  private final SimCluster cluster;

  private final TreeSet<Integer>[] believedUp;
  /** The time since which a node receives nothing from a peer. */
  private final long[][] silentSince;
  /** Whether a node did not look at a peer the last time. */
  private final boolean[][] overlooked;
  private final RandomStream[] random;

  @SuppressWarnings({"unchecked", "rawtypes"})
  SimLinks(SimCluster cluster, int nodes) {
    this.cluster = cluster;
    this.believedUp = new TreeSet[nodes];
    this.silentSince = new long[nodes][nodes];
    this.overlooked = new boolean[nodes][nodes];
    this.random = new RandomStream[nodes];
    for (int i = 0; i < nodes; i++) {
      random[i] = cluster.kernel().stream("detector", i);
      Arrays.fill(silentSince[i], NEVER);
      believedUp[i] = new TreeSet<>();
    }
  }

  /** Whether each node reaches each other one. */
  public boolean areAllUp() {
    return Arrays.stream(believedUp).allMatch(peers -> peers.size() == believedUp.length - 1);
  }

  /** A node that starts has no connections. */
  void forget(int node) {
    believedUp[node].clear();
    Arrays.fill(silentSince[node], NEVER);
  }

  /** A process that continues sends its overdue heartbeat, also if it is paused again before the next look. */
  void onResumed(int peer) {
    for (int node = 0; node < believedUp.length; node++) {
      if (!cluster.network().isSilent(node, peer) && !cluster.network().isSilent(peer, node)) {
        silentSince[node][peer] = NEVER;
      }
    }
  }

  /** All connections to the node end, because it left the cluster or has started again. */
  public void drop(int leaving) {
    for (int node = 0; node < believedUp.length; node++) {
      if (believedUp[node].remove(leaving) && cluster.node(node).isUp()) {
        cluster.node(node).onPeerDown(leaving);
      }
    }
  }

  /**
   * @param attention the part of its peers that a node looks at. While slots move without faults, it overlooks none
   *   twice in a row
   */
  public void look(double attention) {
    for (int node = 0; node < believedUp.length; node++) {
      for (int peer = 0; peer < believedUp.length; peer++) {
        if (node != peer && cluster.node(node).isAwake()) {
          boolean mayOverlook = !overlooked[node][peer] || !cluster.moves() || !cluster.isWell();
          overlooked[node][peer] = !random[node].happens(attention) && mayOverlook;
          if (!overlooked[node][peer]) {
            look(node, peer);
          }
        }
      }
    }
  }

  private void look(int node, int peer) {
    boolean isThere = cluster.node(peer).isUp();
    boolean isSilent = isSilent(node, peer);
    if (isThere && !isSilent && believedUp[node].add(peer)) {
      cluster.node(node).onPeerUp(peer);
    } else if ((!isThere || isSilent && isNoticed(node, peer)) && believedUp[node].remove(peer)) {
      cluster.node(node).onPeerDown(peer);
    }
  }

  private boolean isSilent(int node, int peer) {
    var network = cluster.network();
    boolean isSilent = !cluster.node(peer).isAwake() || network.isSilent(node, peer) || network.isSilent(peer, node);
    silentSince[node][peer] = isSilent ? Math.min(silentSince[node][peer], cluster.kernel().now()) : NEVER;
    return isSilent;
  }

  private boolean isNoticed(int node, int peer) {
    return cluster.kernel().now() - silentSince[node][peer] >= cluster.config().noticeMillis();
  }
}
