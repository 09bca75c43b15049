package dev.torc.verticles.gossip;

import dev.torc.cluster.data.policy.PolicyLayers;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.fitness.CutOff;
import dev.torc.cluster.membership.gossip.Gossiper;
import dev.torc.cluster.membership.topology.Balance;
import dev.torc.cluster.membership.topology.CouncilState;
import dev.torc.cluster.membership.topology.Target;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.Member;
import dev.torc.engine.config.EngineException;
import dev.torc.protocol.acl.UserTable;
import dev.torc.verticles.admission.KeyKeeping;
import dev.torc.verticles.time.SystemClock;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds the view of the cluster that the other threads of the node see. */
final class ViewBuilder {
  private static final Logger LOG = LoggerFactory.getLogger(ViewBuilder.class);
  private static final long FIGURES_MILLIS = 1_000;

  private final Gossiper gossiper;
  private final SharedView shared;
  private final int replicas;
  private final Keeping keeping;
  private final KeyKeeping keys;
  private final RetriedSave policySave;
  private final Target target = new Target();
  private boolean hasTopology;
  private Ring ring = Ring.empty();
  private Supplier<Balance> balances = () -> Balance.NONE;
  private PolicyTable policies;
  private boolean trustsClock = true;
  private UserTable users;
  private Member self;
  private List<Member> members;
  /** The format of the cluster that was last logged; 0 before the cluster has formed. */
  private int format;
  private boolean isUnsaved;
  private long lastMillis;

  /** @param hasTopology whether a topology is known from an earlier run. Then no ring is published without it */
  ViewBuilder(Gossiper gossiper, SharedView shared, int replicas, Keeping keeping, KeyKeeping keys,
      boolean hasTopology) {
    this.keys = keys;
    this.hasTopology = hasTopology;
    this.keeping = keeping;
    this.policySave = new RetriedSave(this::savePolicies);
    this.gossiper = gossiper;
    this.shared = shared;
    this.replicas = replicas;
    this.policies = gossiper.policies().whole();
    this.users = shared.current().users();
    this.self = gossiper.self();
    this.members = gossiper.members();
    shared.scanScope().begin(self.id(), hasTopology);
  }

  /** Whether the members are on the disk now. Until then, no other node receives them, not even on request. */
  boolean onMembers(List<Member> changed) {
    try {
      keeping.members(changed);
    } catch (EngineException failed) {
      if (!isUnsaved) {
        LOG.error("this node sends no gossip until it can write the members to its disk: {}", failed.getMessage());
      }
      isUnsaved = true;
      return false;
    }
    isUnsaved = false;
    publish();
    return true;
  }

  /** From the first topology on, the members of gossip no longer decide who owns a slot. */
  void onRing(List<RingMember> members) {
    if (!hasTopology) {
      ring = Ring.of(members, replicas, ring.table());
      publish();
    }
  }

  void onTopology(Topology topology) {
    hasTopology = true;
    ring = Ring.of(topology, ring);
    balances = new LatestBalance(topology, target, policies);
    keeping.onRing(ring);
    publish();
  }

  void onUsers(UserTable latest) {
    if (!latest.equals(users)) {
      users = latest;
      publish();
    }
  }

  void onCouncil(CouncilState council) {
    shared.publish(council);
  }

  Ring ring() {
    return ring;
  }

  void onClock(boolean isTrusted) {
    trustsClock = isTrusted;
    publish();
  }

  /** Policies hold on this node even if they cannot be written, because other nodes may have them already. */
  void onPolicies(PolicyLayers layers) {
    policies = layers.whole();
    ring.topology().ifPresent(topology -> balances = new LatestBalance(topology, target, policies));
    try {
      policySave.run();
    } finally {
      publish();
    }
  }

  private void savePolicies() {
    try {
      keeping.policies(gossiper.policies().changed());
      shared.onPolicySave(true);
    } catch (EngineException refused) {
      shared.onPolicySave(false);
      throw refused;
    }
  }

  /** Publishes the figures, which change all the time. Everything else is published when it changes. */
  void onTick(Moment now) {
    policySave.onTick();
    if (now.steadyMillis() - lastMillis >= FIGURES_MILLIS) {
      publish();
    }
  }

  void publish() {
    var now = SystemClock.now();
    lastMillis = now.steadyMillis();
    if (!isUnsaved) {
      self = gossiper.self();
      members = gossiper.members();
    }
    logFormat();
    reviewKey();
    var alive = members.stream().map(Member::id).filter(gossiper::alive).toList();
    var view = new ClusterView(self, members, gossiper.formed() ? ring : Ring.empty(), alive,
        trustsClock, policies, gossiper.health(now).withUnconnected(unconnected()), balances, users);
    shared.scanScope().onView(view, now);
    shared.publish(view);
  }

  void reviewKey() {
    keys.review(self, members, users, gossiper::alive);
  }

  boolean isCutOff(boolean hasLocalLevels) {
    var unconnected = shared.links().unconnected();
    return !unconnected.isEmpty() && CutOff.applies(self,
        members.stream().filter(it -> gossiper.alive(it.id())).toList(), unconnected, hasLocalLevels);
  }

  private List<NodeId> unconnected() {
    var own = shared.links().unconnected();
    return members.stream().filter(it -> gossiper.alive(it.id()) && (it.access().isCutOff() || own.contains(it.id())))
        .map(Member::id).toList();
  }

  /** Logs the end of a rolling upgrade. After it, no node can return to the older release. */
  private void logFormat() {
    int now = gossiper.formed() ? Format.ofCluster(members) : 0;
    if (now != format) {
      format = now;
      LOG.info("the cluster's format is {}, this release has {}{}", now, Format.CURRENT,
          now < Format.CURRENT ? ": it rises when all nodes are upgraded" : "");
    }
  }
}
