package dev.torc.verticles.peer;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.MemberDigest;
import java.util.List;
import java.util.TreeMap;

/**
 * Finds the peers that run, but whose links fail: a certificate or the key does not fit, or a firewall passes only UDP.
 * The link to a peer that has died fails too, some time before gossip reports it. So a peer counts only if it has sent
 * a heartbeat well after its link began to fail.
 */
final class FailingLinks {
  /** By this look, the last heartbeat of a peer that has died has arrived. */
  private static final int SETTLED_LOOK = 2;
  private static final int LEAST_LOOKS = 4;

  private TreeMap<NodeId, Failing> failing = new TreeMap<>();

  /** @param settled the peer's heartbeat at {@link #SETTLED_LOOK} */
  private record Failing(int looks, MemberDigest settled) {}

  /**
   * Called every second.
   *
   * @param unlinked the latest heartbeats of the peers that are up and whose link fails
   */
  List<NodeId> look(List<MemberDigest> unlinked) {
    var next = new TreeMap<NodeId, Failing>();
    for (var peer : unlinked) {
      var before = failing.getOrDefault(peer.id(), new Failing(0, peer));
      next.put(peer.id(),
          new Failing(Math.min(before.looks + 1, LEAST_LOOKS), before.looks < SETTLED_LOOK ? peer : before.settled));
    }
    failing = next;
    return unlinked.stream().filter(peer -> next.get(peer.id()).looks == LEAST_LOOKS
        && peer.isNewerThan(next.get(peer.id()).settled)).map(MemberDigest::id).toList();
  }
}
