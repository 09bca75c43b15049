package dev.torc.verticles.loop;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.time.Pulse;
import dev.torc.cluster.network.message.PeerMessage;
import java.util.function.Consumer;

/**
 * The machines of one event loop, which share its links. Each receives every event, and ignores those that are not for
 * it.
 *
 * @param topologies receives the messages by which the nodes agree on the topology
 * @param notices receives the notices, which concern no data
 */
public record LoopMachines(CoordinatorShell coordinator, UpkeepShell upkeep,
    Consumer<PeerMessage.OfTopology> topologies, Consumer<PeerMessage.Notice> notices) implements PeerEvents {

  @Override
  public void onPeerMessage(long origin, PeerMessage message) {
    switch (message) {
      case PeerMessage.OfTopology about -> topologies.accept(about);
      case PeerMessage.Notice it -> notices.accept(it);
      default -> {
        coordinator.onPeerMessage(origin, message);
        upkeep.onPeerMessage(message);
      }
    }
  }

  @Override
  public void onPeerUp(NodeId peer) {
    coordinator.onPeerUp(peer);
    upkeep.onPeerUp(peer);
  }

  /** Background tasks wait until the peer is up. */
  @Override
  public void onPeerOpening(NodeId peer) {
    coordinator.onPeerOpening(peer);
  }

  /** Background tasks go on until the peer is down. */
  @Override
  public void onPeerStopping(NodeId peer) {
    coordinator.onPeerStopping(peer);
  }

  @Override
  public void onPeerDown(NodeId peer) {
    coordinator.onPeerDown(peer);
    upkeep.onPeerDown(peer);
  }

  /** Must be called before any other method. */
  public void connect(Peers affinity, Pulse pulse) {
    coordinator.connect(affinity, pulse);
    upkeep.connect(affinity);
  }

  public void onRing(Ring ring) {
    coordinator.onRing(ring);
    upkeep.onRing(ring);
  }

  /** Whether some operation has a deadline. */
  public boolean isBusy() {
    return coordinator.open() > 0 || upkeep.open() > 0;
  }

  public void onTick() {
    coordinator.onTick();
    upkeep.onTick();
  }
}
