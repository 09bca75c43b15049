package dev.torc.cluster.sim.operator;

import dev.torc.cluster.data.disk.DiskReport;
import dev.torc.cluster.data.policy.PolicyLayers;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.membership.detection.DetectionConfig;
import dev.torc.cluster.membership.gossip.Address;
import dev.torc.cluster.membership.gossip.Contact;
import dev.torc.cluster.membership.gossip.GossipConfig;
import dev.torc.cluster.membership.gossip.GossipEffect;
import dev.torc.cluster.membership.gossip.Gossiper;
import dev.torc.cluster.membership.start.StartEffect.Role;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.cluster.network.message.GossipMessage.State;
import dev.torc.cluster.network.message.Member;
import java.util.List;
import java.util.Optional;

/** A running node: the real gossip, with its {@link Topologies} and its {@link Replica}. */
final class Node {
  final Machine machine;
  final Site site;
  final NodeId id;
  final Gossiper gossiper;
  final Topologies topologies;
  final Replica replica;
  private final boolean isFounder;

  /** @param heard the latest topology that its start has heard of */
  Node(Machine machine, Member self, Role role, Optional<Topology> heard) {
    this.machine = machine;
    this.site = machine.site;
    this.id = self.id();
    this.isFounder = role == Role.FOUNDER;
    this.gossiper = new Gossiper(self, machine.settings.seeds(), machine.volume.members,
        PolicyLayers.EMPTY.withChanged(machine.volume.policies),
        new GossipConfig(Site.CLUSTER, 1_000, 3, GossipConfig.MAX_DATAGRAM_BYTES, DetectionConfig.DEFAULT,
            machine.settings.expect(),
            Site.REPLICAS, (int) Site.SKEW_MILLIS),
        site.kernel.nextStream("node"));
    this.replica = new Replica(this);
    this.topologies = new Topologies(this, heard);
    machine.volume.store.disks().doubt(role == Role.IN_DOUBT);
    if (role.isHeld() && (role == Role.WAITING || site.mutant != StartMutant.GOSSIPS_IN_DOUBT)) {
      gossiper.hold();
    }
  }

  boolean runs() {
    return machine.node == this;
  }

  boolean isInDoubt() { return machine.volume.store.disks().isInDoubt(); }

  long cluster() {
    return gossiper.formed() ? gossiper.self().founders() : 0;
  }

  void confirm() {
    machine.volume.store.disks().doubt(false);
    gossiper.release(site.now());
  }

  void onTick() {
    perform(gossiper.onTick(site.now()));
    topologies.onTick();
    replica.onTick();
  }

  State state() {
    var state = gossiper.state();
    return new State(state.cluster(), state.entries(), state.suspicions(), state.topology(),
        Optional.of(new DiskReport(id, machine.volume.store.disks().known())), state.policies());
  }

  Optional<Member> member(NodeId member) {
    return gossiper.members().stream().filter(it -> it.id().equals(member)).findFirst();
  }

  void perform(List<GossipEffect> effects) {
    for (var effect : effects) {
      switch (effect) {
        case GossipEffect.SendGossip send -> site.send(this, address(send.to()), other -> other.onGossip(send.message(),
            new Contact(machine.address.host(), machine.address.port(), Format.CURRENT)));
        case GossipEffect.FetchState fetch -> site.send(this, address(fetch.from()), other -> {
          var state = other.state();
          site.send(other, machine.address, asking -> asking.onState(state, fetch.from()));
        });
        case GossipEffect.MembersChanged changed -> keep(changed.members());
        case GossipEffect.Refused it -> machine.post(this, start -> start.onRefused(it.reason(), gossiper.members()));
        case GossipEffect.Outlived it ->
          machine.post(this, start -> start.onOutlived(it.generation(), gossiper.members()));
        default -> {
        }
      }
    }
  }

  private void keep(List<Member> members) {
    var volume = machine.volume;
    Law.SILENCE_FOUNDS_NOTHING.require(!isFounder || !machine.settings.joins(), machine + " founds a cluster");
    Law.ADDRESSES_LEAD_TO_MEMBERS.require(
        members.size() == 1 || members.stream().map(Address::of).noneMatch(Site.WILDCARD::equals),
        machine + " stores a wildcard");
    if (volume.identity.isEmpty() && site.mutant != StartMutant.PUBLISHES_BEFORE_ITS_IDENTITY) {
      volume.identity = volume.candidate;
    }
    volume.candidate = Optional.empty();
    volume.members = members;
  }

  private void onGossip(GossipMessage message, Contact from) {
    perform(gossiper.onGossip(message, from, site.now()));
  }

  private void onState(State state, Contact from) {
    if (!gossiper.isForeign(state)) {
      state.topology().ifPresent(topologies::onChosen);
    }
    onGossip(state, from);
  }

  private static Address address(Contact contact) {
    return new Address(contact.host(), contact.port());
  }
}
