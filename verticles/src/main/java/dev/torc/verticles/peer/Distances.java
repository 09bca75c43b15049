package dev.torc.verticles.peer;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.link.PeerEstimates;
import dev.torc.cluster.network.link.Remoteness;
import dev.torc.cluster.network.message.Member;
import dev.torc.verticles.gossip.ClusterView;
import dev.torc.verticles.gossip.LinkReports;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Reports the round trips of one event loop to gossip and to operators. */
public final class Distances {
  /** The console asks all nodes, so an answer must not grow with the cluster. */
  static final int MAX_PEERS = 32;

  private final Remoteness remoteness = new Remoteness();
  private final PeerEstimates estimates;
  private final Predicate<NodeId> isLive;
  private final LinkReports reports;

  /** @param isLive holds for this node too */
  public Distances(PeerEstimates estimates, Predicate<NodeId> isLive, LinkReports reports) {
    this.estimates = estimates;
    this.isLive = isLive;
    this.reports = reports;
  }

  public void onSecond(ClusterView view) {
    var measured = view.members().stream().filter(it -> isLive.test(it.id()) && estimates.distanceMicros(it.id()) > 0);
    reports.onDistances(remoteness.update(view.self().id(), view.ring(), estimates, isLive),
        ofAllZones(measured.toList()).stream().map(peer -> Map.entry(peer, estimates.distanceMicros(peer))).toList());
  }

  /** The first peer of each zone, then the second one of each, up to the limit. */
  static List<NodeId> ofAllZones(List<Member> peers) {
    var counts = new HashMap<List<String>, Integer>();
    var ranks = new HashMap<NodeId, Integer>();
    peers.forEach(it -> ranks.put(it.id(), counts.merge(List.of(it.dataCenter(), it.zone()), 1, Integer::sum)));
    return peers.stream().map(Member::id).sorted(Comparator.comparing(ranks::get)).limit(MAX_PEERS).toList();
  }
}
