package dev.torc.cluster.membership.detection;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.Suspicion;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The health of all peers as this node sees it.
 *
 * @param peers ordered by id
 * @param suspicions the votes that stand
 * @param wrongClocks the peers that refuse requests because of their clocks
 * @param unconnected the members that gossip hears, but whose connections fail; this node may be among them
 */
public record HealthReport(List<PeerHealth> peers, List<Suspicion> suspicions, List<NodeId> wrongClocks,
    List<NodeId> unconnected) {
  public static final HealthReport NONE = new HealthReport(List.of(), List.of());

  public HealthReport {
    peers = List.copyOf(peers);
    suspicions = List.copyOf(suspicions);
    wrongClocks = List.copyOf(wrongClocks);
    unconnected = List.copyOf(unconnected);
  }

  public HealthReport(List<PeerHealth> peers, List<Suspicion> suspicions) {
    this(peers, suspicions, List.of(), List.of());
  }

  public HealthReport withWrongClocks(List<NodeId> nodes) {
    return new HealthReport(peers, suspicions, nodes, unconnected);
  }

  public HealthReport withUnconnected(List<NodeId> nodes) {
    return new HealthReport(peers, suspicions, wrongClocks, nodes);
  }

  /** Empty for this node itself and for an unknown one. */
  public Optional<PeerHealth> of(NodeId peer) {
    var wanted = new PeerHealth(peer, 0, false, List.of());
    int place = Collections.binarySearch(peers, wanted, Comparator.comparing(PeerHealth::peer));
    return place < 0 ? Optional.empty() : Optional.of(peers.get(place));
  }
}
