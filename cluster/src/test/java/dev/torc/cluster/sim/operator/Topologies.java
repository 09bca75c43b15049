package dev.torc.cluster.sim.operator;

import dev.torc.cluster.data.ring.AcceptorState;
import dev.torc.cluster.data.ring.Holders;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.SlotTable;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.membership.start.Start;
import dev.torc.cluster.membership.topology.Agreement;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.membership.topology.Progress;
import dev.torc.cluster.membership.topology.Rebalancer;
import dev.torc.cluster.membership.topology.TopologyChange;
import dev.torc.cluster.membership.topology.TopologyEffect;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberState;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.TopologyMessage;
import dev.torc.cluster.network.wire.gossip.JoinRequest;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A node's part in the topology, with the real agreement and the real moves. */
final class Topologies {
  private static final long CHANGE_MILLIS = 4_000;

  private final Node node;
  private final Site site;
  private final Volume volume;
  private final Optional<Topology> saved;
  private final boolean hasLostVotes;
  private final TreeMap<Long, Consumer<Boolean>> waiting = new TreeMap<>();
  /** Null until the cluster has formed. */
  private Agreement agreement;
  private Rebalancer rebalancer;
  private Progress progress;
  private long changes;

  Topologies(Node node, Optional<Topology> heard) {
    this.node = node;
    this.site = node.site;
    this.volume = node.machine.volume;
    this.saved = heard.filter(it -> it.epoch() > volume.topology.map(Topology::epoch).orElse(0L))
        .or(() -> volume.topology);
    this.hasLostVotes = volume.store.isCatchingUp();
  }

  Optional<Topology> latest() {
    return Optional.ofNullable(agreement).map(Agreement::topology);
  }

  void onTick() {
    if (agreement == null) {
      begin();
      return;
    }
    for (var member : agreement.topology().members()) {
      if (node.gossiper.alive(member.id())) {
        agreement.onPeerUp(member.id());
      } else {
        agreement.onPeerDown(member.id());
      }
    }
    perform(agreement.onTick(site.now()));
    if (progress != null && !agreement.isBusy()) {
      rebalancer.next(agreement.topology(), progress, site.now())
          .ifPresent(move -> change(present -> move.on(present).map(this::settled), isDone -> {}));
      progress = null;
    }
  }

  private void begin() {
    if (node.gossiper.formed()) {
      var topology = saved.orElseGet(() -> Topology.first(Ring.of(node.gossiper.ringMembers(), Site.REPLICAS)));
      volume.votes = volume.votes.or(() -> Optional
          .of(AcceptorState.first(node.id, topology, saved.isEmpty(), hasLostVotes, node.machine.random)));
      agreement = new Agreement(node.id, topology, volume.votes.get(), site.kernel.nextStream("topologies"));
      rebalancer = new Rebalancer(node.id, site::target);
      follow(topology);
    }
  }

  /** Slots without keys get their wanted owners at once. */
  private Topology settled(Topology next) {
    var target = site.target(next);
    var owners = SlotTable.of(slot -> (Site.hasKeys(slot) ? next.owners() : target).of(slot));
    var moving = SlotTable.of(slot -> Site.hasKeys(slot) ? next.moving().of(slot) : Holders.NONE);
    return new Topology(next.epoch(), next.cluster(), next.members(), next.terms(), owners, moving, next.since(),
        next.council(), next.users());
  }

  void onProgress(Progress latest) {
    progress = latest;
  }

  void onChosen(Topology topology) {
    onMessage(node.id, new TopologyMessage.Chosen(topology));
  }

  void onMessage(NodeId from, TopologyMessage message) {
    if (agreement != null) {
      perform(agreement.onMessage(from, message, site.now()));
    }
  }

  void change(TopologyChange change, Consumer<Boolean> then) {
    if (agreement == null) {
      then.accept(false);
    } else {
      waiting.put(++changes, then);
      perform(agreement.change(changes, change, CHANGE_MILLIS, site.now()));
    }
  }

  /** @param replaces the name of a member; empty for none */
  void takeIn(Member newcomer, String replaces, BooleanSupplier isWaiting, Consumer<JoinRequest.Answer> answer) {
    var others = node.gossiper.members().stream().filter(it -> !it.id().equals(newcomer.id())).toList();
    if (node.isInDoubt() || others.stream().anyMatch(it -> it.name().equals(newcomer.name()))) {
      answer.accept(node.isInDoubt() ? JoinRequest.Answer.LATER : JoinRequest.Answer.refused("the name is taken"));
      return;
    }
    var join = new OperatorChange.Join(new RingMember(newcomer.id(), 0, 1, "", ""),
        others.stream().filter(it -> it.name().equals(replaces)).map(Member::id).findFirst());
    change(present -> isWaiting.getAsBoolean() ? join.on(present) : Optional.empty(), isDone -> {
      latest().filter(any -> isDone).flatMap(it -> it.member(newcomer.id())).ifPresent(member -> node.gossiper
          .onJoined(newcomer.withStanding(MemberState.NORMAL, node.cluster(), member.place().position())));
      answer.accept(isDone ? JoinRequest.Answer.joined(node.gossiper.state()) : JoinRequest.Answer.refused("too few"));
    });
  }

  private void perform(List<TopologyEffect> effects) {
    for (var effect : effects) {
      switch (effect) {
        case TopologyEffect.Send own when own.to().equals(node.id) -> onMessage(node.id, own.message());
        case TopologyEffect.Send send ->
          node.replica.send(send.to(), new PeerMessage.OfTopology(0, 0, node.id, send.message()));
        case TopologyEffect.SaveVotes save -> volume.votes = Optional.of(save.votes());
        case TopologyEffect.Follow follow -> follow(follow.topology());
        case TopologyEffect.Ended ended ->
          Optional.ofNullable(waiting.remove(ended.change())).ifPresent(then -> then.accept(ended.isDone()));
        case TopologyEffect.Declined declined -> throw new AssertionError(declined);
        case TopologyEffect.Recovered recovered -> throw new AssertionError(recovered);
      }
    }
  }

  private void follow(Topology topology) {
    site.onTopology(node.cluster(), topology);
    if (topology.hasMember(node.id)) {
      volume.topology = Optional.of(topology);
      node.replica.onRing(site.ring(topology));
      node.perform(node.gossiper.onTopology(topology, site.now()));
    } else {
      node.machine.post(node, Start::onRemoved);
    }
  }
}
