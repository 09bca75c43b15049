package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.data.ring.AcceptorState;
import dev.torc.cluster.data.ring.Holders;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Seat;
import dev.torc.cluster.data.ring.SlotTable;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.membership.topology.Agreement;
import dev.torc.cluster.membership.topology.ForcedTopology;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.membership.topology.Progress;
import dev.torc.cluster.membership.topology.Rebalancer;
import dev.torc.cluster.membership.topology.TopologyChange;
import dev.torc.cluster.membership.topology.TopologyEffect;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.TopologyMessage;
import dev.torc.cluster.sim.kernel.SimKernel;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * What a node knows of the topology: on its disk, and in its process. A node that lost its disk asks another one. Then
 * it has no vote until an epoch names its new seat.
 */
public final class SimTopology {
  /** After this time, a change that an operator asked for is made or given up. */
  public static final long CHANGE_MILLIS = 5_000;
  private static final long JOIN_MILLIS = 500;
  private static final long BY_ITSELF = -1;

  private final SimCluster cluster;
  private final SimNode node;
  private final RandomGenerator random;
  private Topology topology;
  private Topology lastSent;
  private AcceptorState votes;
  private Agreement agreement;
  private Rebalancer rebalancer;
  private Progress progress;
  private int started;
  /** How often the machine has asked to join. It waits for the answer to its last request only. */
  private int asked;

  SimTopology(SimCluster cluster, SimNode node) {
    this.cluster = cluster;
    this.node = node;
    this.random = cluster.kernel().stream("topology", node.index());
    this.topology = cluster.founded();
    this.lastSent = topology;
    this.votes = AcceptorState.none(Seat.ofFounder(node.id()).number());
  }

  /** A process starts with what is on the disk. Returns the topology that it follows. */
  Topology start() {
    agreement = new Agreement(node.id(), topology, votes,
        cluster.kernel().stream("agreement", 100 * started++ + node.index()));
    rebalancer = new Rebalancer(node.id(), cluster::target);
    progress = null;
    return agreement.topology();
  }

  /** The machine has a new disk and a new id. It starts when the others have taken it in. */
  void join() {
    if (latest().hasMember(node.id())) {
      return;
    }
    int request = ++asked;
    var by = cluster.nodes().stream().filter(other -> other.isAwake() && other != node).findFirst();
    var place = new RingMember(node.id(), 0, 1, "", cluster.config().centers() == 1 ? "center0" : "center1");
    var join = new OperatorChange.Join(place, Optional.empty());
    by.ifPresent(other -> other.topology().change(
        present -> request == asked ? join.on(present) : Optional.empty()));
    cluster.kernel().after(JOIN_MILLIS, () -> {
      if (cluster.ring().topology().isPresent() && cluster.ring().topology().get().hasMember(node.id())) {
        asked++;
        loseDisk();
        node.start();
      } else {
        join();
      }
    });
  }

  void loseDisk() {
    topology = cluster.anyTopology(node);
    votes = AcceptorState.none(random.nextLong() | 1);
  }

  public Topology latest() {
    return topology;
  }

  /** The latest topology that another node has sent to this one. */
  Topology lastSent() {
    return lastSent;
  }

  void onProgress(Progress latest) {
    progress = latest;
  }

  void onPeerUp(int peer) {
    agreement.onPeerUp(cluster.node(peer).id());
  }

  void onPeerDown(int peer) {
    agreement.onPeerDown(cluster.node(peer).id());
  }

  void onMessage(PeerMessage.OfTopology message) {
    perform(agreement.onMessage(message.from(), message.message(), node.moment()));
  }

  void onTick() {
    perform(agreement.onTick(node.moment()));
    if (progress != null && !agreement.isBusy()) {
      rebalancer.next(agreement.topology(), progress, node.moment())
          .ifPresent(move -> perform(
              agreement.change(BY_ITSELF, present -> move.on(present).map(this::settled).map(cluster.mutant()::moved),
                  CHANGE_MILLIS, node.moment())));
      progress = null;
    }
  }

  /**
   * Slots without keys get their wanted owners at once. Nothing can be lost in them, and to move them all would take
   * most of the time of a run.
   */
  private Topology settled(Topology next) {
    var target = cluster.target(next);
    var owners = SlotTable.of(slot -> (cluster.hasKeys(slot) ? next.owners() : target).of(slot));
    var moving = SlotTable.of(slot -> cluster.hasKeys(slot) ? next.moving().of(slot) : Holders.NONE);
    return new Topology(next.epoch(), next.cluster(), next.members(), next.terms(), owners, moving, next.since(),
        next.council(), next.users());
  }

  /** Gossip tells of later epochs, and the node asks for them. */
  void ask(SimNode other) {
    send(other.id(), new TopologyMessage.Wanted(agreement.topology().epoch() + 1));
  }

  /** An operator asks this node for a change. */
  public void change(TopologyChange change) {
    perform(agreement.change(BY_ITSELF, change, CHANGE_MILLIS, node.moment()));
  }

  /** An operator has this node decide alone, if the council cannot decide any more. */
  public void recover() {
    perform(agreement.recover(BY_ITSELF,
        new ForcedTopology.Loss(List.of(), List.of(), cluster.replicaCounts().inUse(), true),
        CHANGE_MILLIS,
        node.moment()));
  }

  private void perform(List<TopologyEffect> effects) {
    for (var effect : effects) {
      switch (effect) {
        case TopologyEffect.Send own when own.to().equals(node.id()) ->
          perform(agreement.onMessage(own.to(), own.message(), node.moment()));
        case TopologyEffect.Send send -> send(send.to(), send.message());
        case TopologyEffect.SaveVotes save -> votes = save.votes();
        case TopologyEffect.Follow follow -> {
          topology = follow.topology();
          cluster.onTopology(follow.topology());
          if (follow.topology().hasMember(node.id())) {
            node.follow(follow.topology());
          } else {
            node.leave();
            return;
          }
        }
        case TopologyEffect.Ended ended -> {
        }
        case TopologyEffect.Declined declined -> throw new AssertionError(declined);
        case TopologyEffect.Recovered recovered ->
          node.onRequest(Clients.NO_CLIENT, new Request.AcceptLoss(node.proof().unproven().ranges()));
      }
    }
  }

  private void send(NodeId to, TopologyMessage message) {
    SimKernel kernel = cluster.kernel();
    kernel.trace(() -> node.index() + " Topology " + to + " " + message.getClass().getSimpleName());
    var receiver = cluster.node(cluster.indexOf(to)).topology();
    if (message instanceof TopologyMessage.Chosen it && it.topology().epoch() > receiver.lastSent.epoch()) {
      receiver.lastSent = it.topology();
    }
    node.send(to, new PeerMessage.OfTopology(0, 0, node.id(), message));
  }
}
