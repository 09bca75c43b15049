package dev.torc.cluster.membership.fitness;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.Member;
import java.util.List;

/**
 * A node is cut off if it cannot connect to most of the peers that gossip hears. If its levels are local, only the
 * peers of its data centre count. It serves its clients without the others.
 */
public final class CutOff {
  private CutOff() {}

  /** @param heard may include this node */
  public static boolean applies(Member self, List<Member> heard, List<NodeId> unconnected, boolean hasLocalLevels) {
    var needed = heard.stream().filter(peer -> !hasLocalLevels || peer.dataCenter().equals(self.dataCenter()))
        .map(Member::id).filter(peer -> !peer.equals(self.id())).toList();
    return 2 * needed.stream().filter(unconnected::contains).count() > needed.size();
  }
}
