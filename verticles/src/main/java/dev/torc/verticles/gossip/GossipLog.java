package dev.torc.verticles.gossip;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.membership.gossip.GossipEffect;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the changes of the membership that concern an operator. */
final class GossipLog {
  private static final Logger LOG = LoggerFactory.getLogger(GossipLog.class);

  private final Function<NodeId, String> name;

  GossipLog(Function<NodeId, String> name) {
    this.name = name;
  }

  void write(GossipEffect effect) {
    switch (effect) {
      case GossipEffect.SendGossip send -> {
      }
      case GossipEffect.FetchState fetch -> LOG.debug("asks {} for the members that it knows", fetch.from());
      case GossipEffect.MembersChanged changed -> {
      }
      case GossipEffect.PoliciesChanged changed ->
        LOG.info("policies of {} key prefixes", changed.policies().whole().said().size());
      case GossipEffect.RingChanged changed -> LOG.info("ring of {} nodes", changed.members().size());
      case GossipEffect.PeerUp up -> LOG.info("node {} is up", name.apply(up.peer()));
      case GossipEffect.PeerUnreached silent ->
        LOG.info("node {} is silent and cannot be reached", name.apply(silent.peer()));
      case GossipEffect.PeerDown down -> LOG.info("node {} is down, as its monitors agree", name.apply(down.peer()));
      case GossipEffect.Formed formed -> LOG.info("the cluster has formed");
      case GossipEffect.FitnessChanged changed -> LOG.debug("{} has another fitness", name.apply(changed.member()));
      case GossipEffect.ClockJudged judged -> write(judged);
      case GossipEffect.Refused refused -> LOG.error("this node cannot join: {}", refused.reason());
      case GossipEffect.Outlived outlived ->
        LOG.warn("peers know generation {} of this node, and its data directory does not: it is an older copy, or two"
            + " processes run as this node. The node starts again", outlived.generation());
      case GossipEffect.NewcomerRefused refused ->
        LOG.warn("ignored {} at {}:{}, which is no member in this node's topology",
            refused.newcomer().name(),
            refused.newcomer().host(), refused.newcomer().clientPort());
    }
  }

  private static void write(GossipEffect.ClockJudged judged) {
    if (judged.isTrusted()) {
      LOG.info("this node's clock is close to its peers' clocks again; it coordinates requests");
    } else {
      LOG.error(
          "this node's clock is {} ms {} the median of its peers'; it coordinates no requests until the clock is"
              + " corrected",
          Math.abs(judged.behindMillis()), judged.behindMillis() < 0 ? "ahead of" : "behind");
    }
  }
}
