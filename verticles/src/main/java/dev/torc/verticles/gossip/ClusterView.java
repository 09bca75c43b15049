package dev.torc.verticles.gossip;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.SlotMap;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.membership.detection.HealthReport;
import dev.torc.cluster.membership.detection.PeerHealth;
import dev.torc.cluster.membership.topology.Advice;
import dev.torc.cluster.membership.topology.Balance;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberState;
import dev.torc.protocol.RedisVersion;
import dev.torc.protocol.acl.UserTable;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The cluster as this node knows it. The object is immutable, and each change replaces it.
 *
 * @param ring empty until the cluster has formed
 * @param trustsClock whether this node's clock is close enough to its peers' clocks to coordinate requests
 * @param alive the ids of members that are up and that this node can reach, itself included
 * @param health the phi of each peer, and which members suspect it
 * @param policies the policies of key prefixes, which override the configured N and levels
 * @param balances how many slots each member holds and is to hold; {@link Balance#NONE} until there is a topology
 * @param users who may use this node
 * @param slots the node at which each slot is announced to cluster clients; follows from the ring and the state of the
 *   members
 */
public record ClusterView(Member self, List<Member> members, Ring ring, List<NodeId> alive, boolean trustsClock,
    PolicyTable policies, HealthReport health, Supplier<Balance> balances, UserTable users, SlotMap slots) {
  public ClusterView(Member self, List<Member> members, Ring ring, List<NodeId> alive, boolean trustsClock,
      PolicyTable policies, HealthReport health) {
    this(self, members, ring, alive, trustsClock, policies, health, () -> Balance.NONE, UserTable.OPEN);
  }

  public ClusterView(Member self, List<Member> members, Ring ring, List<NodeId> alive, boolean trustsClock,
      PolicyTable policies, HealthReport health, Supplier<Balance> balances, UserTable users) {
    this(self, members, ring, alive, trustsClock, policies, health, balances, users,
        SlotMap.of(ring, ring.dataCenter(self.id()), coordinating(self, members, alive, trustsClock, health),
            standing(Standing.SUSPECT, members, alive, health)));
  }

  /** The state of a member, as this node sees it. */
  public enum Standing {
    UP,
    /** Some node suspects it, perhaps this one. Or gossip hears it, but its connections fail. */
    SUSPECT,
    DOWN
  }

  public Balance balance() {
    return balances.get();
  }

  public boolean isFormed() { return !ring.isEmpty(); }

  /** The lowest {@link Format} of all members, including those that are down. Every member can read it. */
  public int format() {
    return Format.ofCluster(members);
  }

  /** The version that this node names to its clients. */
  public RedisVersion redisVersion() {
    return RedisVersion.of(format() > Format.SIXTH);
  }

  /** Why there is no topology to change. */
  public String whyUnchangeable() {
    return whyUnchangeable(isFormed());
  }

  static String whyUnchangeable(boolean isFormed) {
    return isFormed ? "the nodes are about to agree on the first topology; try again" : "the cluster is forming";
  }

  /** The number of the topology. A change of the users alone has one, too. */
  public long epoch() {
    return ring.topology().map(Topology::epoch).orElse(Topology.FIRST_EPOCH);
  }

  public boolean isAlive(NodeId node) {
    return Collections.binarySearch(alive, node) >= 0;
  }

  /** The other members that are up, and that this node can reach. */
  public List<NodeId> othersAlive() {
    return members.stream().map(Member::id).filter(node -> !node.equals(self.id()) && isAlive(node)).toList();
  }

  /** The members that have not left, apart from this node. */
  public List<NodeId> others() {
    return members.stream().filter(it -> it.state() != MemberState.LEFT && !it.id().equals(self.id())).map(Member::id)
        .toList();
  }

  /** Whether the process of a member is about to end. */
  public boolean isStopping(NodeId node) {
    return member(node).filter(it -> it.service() == Member.Service.STOPPING).isPresent();
  }

  /**
   * Whether this node leaves the cluster and holds no slots any more. The other members are about to refuse its
   * messages.
   */
  public boolean hasLeft() {
    return ring.topology().filter(it -> it.member(self.id()).filter(member -> !member.isIn()).isPresent()
        && !it.owners().names(self.id()) && !it.moving().names(self.id())).isPresent();
  }

  public Standing standing(NodeId node) {
    return standing(node, alive, health);
  }

  private static Standing standing(NodeId node, List<NodeId> alive, HealthReport health) {
    var of = health.of(node);
    if (of.isPresent() && of.get().isDown()) {
      return Standing.DOWN;
    }
    boolean isAlive = Collections.binarySearch(alive, node) >= 0;
    boolean isSuspected = of.map(PeerHealth::isSuspected).orElse(false) || health.unconnected().contains(node);
    return isAlive && !isSuspected ? Standing.UP : Standing.SUSPECT;
  }

  private static List<NodeId> standing(Standing wanted, List<Member> members, List<NodeId> alive,
      HealthReport health) {
    return members.stream().map(Member::id).filter(node -> standing(node, alive, health) == wanted).toList();
  }

  /** What the member reports, and what this node knows of its clock. */
  public Fitness fitness(Member member) {
    return fitness(member, self, trustsClock, health);
  }

  private static Fitness fitness(Member member, Member self, boolean trustsClock, HealthReport health) {
    return member.fitness().with(Fitness.Trouble.CLOCK,
        member.id().equals(self.id()) ? !trustsClock : health.wrongClocks().contains(member.id()));
  }

  /** Why load balancers should send no clients here. A full disk is no reason if most nodes are unfit. */
  public Optional<String> whyUnready() {
    var fitness = fitness(self);
    boolean isOnlyFull = fitness.has(Fitness.Trouble.DISK_FULL) && fitness.troubles().stream()
        .allMatch(it -> !Fitness.of(it).isFitTo(Fitness.Duty.STORE) || Fitness.of(it).isFitTo(Fitness.Duty.SERVE));
    return fitness.isFitTo(Fitness.Duty.SERVE)
        || (isOnlyFull && coordinating(self, members, alive, trustsClock, health).contains(self.id()))
            ? Optional.empty()
            : Optional.of(fitness.reasons());
  }

  /** The nodes to which clients are sent. */
  public List<NodeId> serving() {
    return coordinating(self, members, alive, trustsClock, health);
  }

  /** The nodes at which slots are announced: those that are fit to serve, unless they are fewer than half. */
  private static List<NodeId> coordinating(Member self, List<Member> members, List<NodeId> alive, boolean trustsClock,
      HealthReport health) {
    var able = members.stream().filter(it -> standing(it.id(), alive, health) == Standing.UP && isServing(it, self)
        && !fitness(it, self, trustsClock, health).has(Fitness.Trouble.CLOCK)).toList();
    var fit = able.stream().filter(it -> it.load().fitness().isFitTo(Fitness.Duty.SERVE)).toList();
    return (2 * fit.size() >= able.size() ? fit : able).stream().map(Member::id).toList();
  }

  /** A node that a client asks does serve clients. */
  private static boolean isServing(Member member, Member self) {
    return member.service() == Member.Service.SERVING
        || member.service() == Member.Service.STARTING && member.id().equals(self.id());
  }

  /** The numbers of replicas that keys may have: those of the policies, and 0 for the cluster's own. */
  public List<Integer> replicaCounts() {
    return ReplicaCounts.of(policies).inUse();
  }

  /** What an operator should do; empty until there is a topology. */
  public List<Advice> advice() {
    return ring.topology().map(it -> Advice.of(holders(), it.terms().copies(), balance())).orElse(List.of());
  }

  /** How many nodes the cluster should have; 0 if that is not known. */
  public int wantedNodes() {
    return ring.topology().isEmpty() ? 0 : Advice.wantedNodes(holders(), advice());
  }

  /** The members that are to hold slots. */
  private List<Member> holders() {
    return members.stream().filter(member -> ring.topology().flatMap(it -> it.member(member.id()))
        .filter(TopologyMember::isIn).isPresent()).toList();
  }

  public Optional<Member> member(NodeId node) {
    return members.stream().filter(member -> member.id().equals(node)).findFirst();
  }

  /** The name of a node, or its id if the node is unknown. */
  public String name(NodeId node) {
    return member(node).map(Member::name).orElse(node.toString());
  }

  /** Members that own a part of the ring, by name. */
  public List<Member> ringMembers() {
    return members.stream().filter(member -> member.state() != MemberState.LEFT)
        .sorted((a, b) -> a.name().compareTo(b.name())).toList();
  }

  /** The members whose configured policies differ from those of this node. */
  public List<Member> withOtherPolicies() {
    return ringMembers().stream().filter(it -> it.access().hasOtherPoliciesThan(self.access())).toList();
  }
}
