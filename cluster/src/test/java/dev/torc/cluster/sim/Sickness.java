package dev.torc.cluster.sim;

import dev.torc.cluster.sim.cluster.SimNetwork;
import dev.torc.cluster.sim.cluster.SimNode;
import java.util.function.Predicate;

/** A lasting fault of one node. */
public enum Sickness {
  DEAD,
  FULL_DISK,
  FAILING_DISK,
  SLOW_DISK,
  HUNG_DISK,
  /** The process runs for a fifth of the time. */
  STALLING,
  /** It receives messages, and its own ones are lost. */
  MUTE,
  DEAF,
  CUT_FROM_ONE_PEER,
  /** The connections that it opens carry nothing, and those of its peers work. */
  ONLY_ANSWERS,
  ONLY_UDP,
  ONLY_TCP,
  /** TCP sends a tenth of its messages again, after its timeout. */
  LOSSY,
  /** Its round trips take 300 ms. */
  FAR,
  /** A firewall forgets its connections every five seconds. */
  FORGOTTEN,
  CLOCK_AHEAD,
  CLOCK_BEHIND,
  CLOCK_JUMPING,
  CRASH_LOOP,
  /** Another node has missed writes for a time. This node dies with the hints for it. */
  DEAD_BESIDE_STALE_COPY;

  private static final long HOUR = 3_600_000;

  public void begin(SimNode node) {
    var cluster = node.cluster();
    var kernel = cluster.kernel();
    var random = kernel.stream("clock", 0);
    kernel.trace(() -> "FAULT for good " + this + " " + node.index());
    switch (this) {
      case DEAD -> node.stop(false);
      case FULL_DISK -> node.disk().fill();
      case FAILING_DISK -> node.disk().fail(true);
      case SLOW_DISK -> node.disk().take(100);
      case HUNG_DISK -> node.disk().take(Integer.MAX_VALUE);
      case STALLING -> kernel.every(100, () -> {
        node.pause();
        kernel.after(79, node::resume);
      });
      case CLOCK_AHEAD -> node.setClock(HOUR);
      case CLOCK_BEHIND -> node.setClock(-HOUR);
      case CLOCK_JUMPING -> kernel.every(700, () -> node.setClock(HOUR * random.between(-1, 1)));
      case CRASH_LOOP -> kernel.every(1_500, () -> {
        node.stop(false);
        kernel.after(700, node::start);
      });
      default -> disturbLinks(node, cluster.node((node.index() + 1) % cluster.nodes().size()));
    }
  }

  /** Only for a fault that does not repeat itself. */
  public void end(SimNode node) {
    node.cluster().kernel().trace(() -> "HEALED " + this + " " + node.index());
    node.disk().makeRoom();
    node.disk().fail(false);
    node.disk().take(1);
    node.cluster().network().heal();
    node.cluster().network().endDisturbances();
    if (!node.isUp()) {
      node.start();
    }
  }

  private void disturbLinks(SimNode node, SimNode neighbour) {
    var cluster = node.cluster();
    var network = cluster.network();
    var random = cluster.kernel().stream("retransmissions", 0);
    var peers = cluster.nodes().stream().map(SimNode::index).filter(peer -> peer != node.index()).toList();
    Predicate<SimNetwork.Envelope> isOwn = it -> it.from() == node.index() || it.to().equals(node.id());
    switch (this) {
      case MUTE -> cluster.nodes().forEach(peer -> network.cut(node.index(), peer.index()));
      case DEAF -> cluster.nodes().forEach(peer -> network.cut(peer.index(), node.index()));
      case CUT_FROM_ONE_PEER -> {
        network.cut(node.index(), neighbour.index());
        network.cut(neighbour.index(), node.index());
      }
      case ONLY_ANSWERS -> lose(it -> it.from() == node.index() && SimNetwork.isAsk(it.message()), network);
      case ONLY_UDP -> lose(isOwn, network);
      case ONLY_TCP -> network.dropDatagrams(node.index());
      case LOSSY -> network.disturbConnections(it -> isOwn.test(it) && random.happens(0.1) ? 200 : 0);
      case FAR -> peers.forEach(peer -> network.setDistance(node.index(), peer, 300, 0));
      case FORGOTTEN -> {
        Runnable forget = () -> peers.forEach(peer -> network.forgetConnections(node.index(), peer));
        forget.run();
        cluster.kernel().every(5_000, forget);
      }
      case DEAD_BESIDE_STALE_COPY -> {
        lose(it -> it.from() == node.index() && it.to().equals(neighbour.id()) && SimNetwork.isAsk(it.message()),
            network);
        cluster.kernel().after(1_500, () -> node.stop(false));
      }
      default -> throw new IllegalArgumentException("no fault of links: " + this);
    }
  }

  private static void lose(Predicate<SimNetwork.Envelope> which, SimNetwork network) {
    network.disturbConnections(envelope -> which.test(envelope) ? SimNetwork.LOST : 0);
  }
}
