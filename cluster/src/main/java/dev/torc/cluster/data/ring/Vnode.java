package dev.torc.cluster.data.ring;

import dev.torc.cluster.data.key.Token;
import java.util.Comparator;

/**
 * A token and the node that holds it.
 *
 * @param position the one that has the token
 * @param zone a hash of the node's zone and data centre
 */
record Vnode(Token token, NodeId node, int position, int zone) {
  /** Among the zones that have one token, each is the first as often as the others. */
  static final Comparator<Vnode> CLOCKWISE = Comparator.comparing(Vnode::token).thenComparingInt(it -> -it.position)
      .thenComparingLong(it -> SplitMix64.mix(it.token.high() ^ it.zone));
}
