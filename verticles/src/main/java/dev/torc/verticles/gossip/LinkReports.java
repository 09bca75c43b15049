package dev.torc.verticles.gossip;

import dev.torc.cluster.data.ring.NodeId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** What the event loops of a node report of their links. Any thread may use it. */
public final class LinkReports {
  private final List<AtomicReference<List<NodeId>>> unconnected = new CopyOnWriteArrayList<>();
  private volatile List<Map.Entry<NodeId, Long>> roundTripsMicros = List.of();
  private volatile int remoteness;

  /** The result takes the peers that gossip hears, but to which the calling event loop has no link that works. */
  public Consumer<List<NodeId>> addLoop() {
    var ofLoop = new AtomicReference<List<NodeId>>(List.of());
    unconnected.add(ofLoop);
    return ofLoop::set;
  }

  /** The peers that any event loop reports. */
  public List<NodeId> unconnected() {
    return unconnected.stream().flatMap(ofLoop -> ofLoop.get().stream()).distinct().toList();
  }

  /** All event loops measure the same network, so only one of them reports this. */
  public void onDistances(int steps, List<Map.Entry<NodeId, Long>> micros) {
    remoteness = steps;
    roundTripsMicros = micros;
  }

  /** As {@link dev.torc.cluster.network.link.Remoteness}. */
  public int remoteness() {
    return remoteness;
  }

  /** To the live peers. In a large cluster it has only some peers of each zone. */
  public List<Map.Entry<NodeId, Long>> roundTripsMicros() {
    return roundTripsMicros;
  }
}
