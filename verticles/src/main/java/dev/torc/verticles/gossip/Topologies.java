package dev.torc.verticles.gossip;

import static dev.torc.cluster.membership.topology.TopologyRequests.CHANGE_MILLIS;

import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.ring.AcceptorState;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.gossip.GossipEffect;
import dev.torc.cluster.membership.gossip.Gossiper;
import dev.torc.cluster.membership.topology.Agreement;
import dev.torc.cluster.membership.topology.DetectorWait;
import dev.torc.cluster.membership.topology.ForcedTopology;
import dev.torc.cluster.membership.topology.FormerLayout;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.membership.topology.Precautions;
import dev.torc.cluster.membership.topology.Progress;
import dev.torc.cluster.membership.topology.Rebalancer;
import dev.torc.cluster.membership.topology.RollCall;
import dev.torc.cluster.membership.topology.Target;
import dev.torc.cluster.membership.topology.TopologyEffect;
import dev.torc.cluster.membership.topology.TopologyRequest;
import dev.torc.cluster.membership.topology.TopologyRequests;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberState;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.TopologyMessage;
import dev.torc.engine.config.EngineException;
import dev.torc.protocol.acl.UserTable;
import dev.torc.verticles.time.SystemClock;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part in the topology: it votes, follows what was chosen, and moves slots when its turn comes. It begins
 * when the cluster has formed. Until then, the ring follows from the members.
 */
public final class Topologies {
  private static final Logger LOG = LoggerFactory.getLogger(Topologies.class);
  private static final long BY_ITSELF = 0;

  private final Gossiper gossiper;
  private final ViewBuilder publication;
  private final Keeping keeping;
  private final Consumer<List<GossipEffect>> gossip;
  private final BiConsumer<NodeId, PeerMessage> post;
  private final Runnable onRemoved;
  private final Saved saved;
  private final ConfiguredChanges configured;
  private final LatestUsers latestUsers;
  private final DetectorWait<Runnable> detection;
  /** Null until a restored node asks for the former layout. */
  private ConfiguredChanges restored;
  private Agreement agreement;
  private TopologyRequests requests;
  private Rebalancer rebalancer;
  private RollCall rollCall;
  private TopologyLog log;
  private Progress progress;
  /** A topology that was chosen, but could not be written yet. */
  private Optional<Topology> unsaved = Optional.empty();

  /**
   * What the last run of this node kept.
   *
   * @param topology empty at the first start, and after a run with format 1
   * @param hasLostVotes whether an earlier run may have voted, and the disk has lost that
   * @param configured the changes in this node's configuration since its last start
   * @param former of the cluster from which this node was restored, until the node has asked for it
   */
  public record Saved(Optional<Topology> topology, Optional<AcceptorState> votes, boolean hasLostVotes,
      List<OperatorChange> configured, Optional<FormerLayout> former) {
    /** Who may use the node before it has heard from others. */
    public UserTable users() {
      return new ConfiguredChanges(configured, left -> {}).on(topology.map(it -> it.users().table())
          .orElse(UserTable.OPEN));
    }
  }

  /**
   * @param gossip performs what the gossiper asks for
   * @param post sends a message to another node, if it can be reached
   * @param onRemoved called if this node is no member any more
   * @param onCurrent called once, when this node knows the users that the cluster had at its start
   */
  Topologies(Gossiper gossiper, ViewBuilder publication, Keeping keeping, Saved saved,
      Consumer<List<GossipEffect>> gossip, BiConsumer<NodeId, PeerMessage> post, Runnable onRemoved,
      Runnable onCurrent) {
    this.onRemoved = onRemoved;
    this.latestUsers = new LatestUsers(onCurrent);
    this.gossiper = gossiper;
    this.publication = publication;
    this.keeping = keeping;
    this.saved = saved;
    this.configured = new ConfiguredChanges(saved.configured(), keeping::configured);
    this.gossip = gossip;
    this.post = post;
    this.detection = new DetectorWait<>(gossiper.self().id(), gossiper::alive);
  }

  void onTick(Moment now) {
    latestUsers.onTick(saved.topology().isEmpty(), now);
    detection.onTick(id -> gossiper.health(now).of(id).map(it -> it.phi()), now.steadyMillis()).forEach(Runnable::run);
    if (agreement == null) {
      begin(now);
      return;
    }
    followPeers();
    // One tick after the first ring, the connections to the other members exist.
    latestUsers.ask(answer -> perform(requests.askForLatest(answer, LatestUsers.LONGEST_MILLIS, now)));
    unsaved.ifPresent(topology -> perform(List.of(new TopologyEffect.Follow(topology))));
    perform(requests.onTick(now));
    configured.onTick(agreement.topology(), gossiper::alive, this::propose, now);
    saved.former().ifPresent(layout -> restore(layout, now));
    publication.onUsers(configured.on(agreement.topology().users().table()));
    moveOn(now);
    callRoll(now);
  }

  private void restore(FormerLayout layout, Moment now) {
    if (restored != null) {
      restored.onTick(agreement.topology(), gossiper::alive, this::propose, now);
    } else if (configured.areMade() && FormerLayout.isDue(agreement.topology(), gossiper.members())) {
      restored = new ConfiguredChanges("the layout of the backup", layout.changes(gossiper.self()), left -> {
        if (left.isEmpty()) {
          keeping.dropFormerLayout();
        }
      });
      restored.saveIfMade();
    }
  }

  private void callRoll(Moment now) {
    for (var question : rollCall.onTick(agreement.topology(), gossiper::alive, now)) {
      perform(List.of(question));
    }
    var council = rollCall.state(gossiper::alive);
    publication.onCouncil(council);
    log.onCouncil(council, now);
  }

  private void moveOn(Moment now) {
    if (progress != null && !agreement.isBusy()) {
      var seen = progress;
      rebalancer.next(agreement.topology(), seen, now).ifPresent(move -> perform(agreement.change(BY_ITSELF,
          present -> isOutdated(seen, present) ? Optional.empty() : move.on(present), CHANGE_MILLIS, now)));
      progress = null;
    }
  }

  /** A step may wait for the council while a member dies and is declared dead. That member has not returned. */
  private boolean isOutdated(Progress seen, Topology present) {
    return !hasLatestCounts(seen, present)
        || present.members().stream().anyMatch(it -> it.isDead() && seen.isUp(it.id()) && !gossiper.alive(it.id()));
  }

  /** This node may have missed a policy. A step without its N would give keys to owners that have not copied them. */
  private boolean hasLatestCounts(Progress seen, Topology present) {
    boolean isAlone = present.council().size() == 1
        && present.members().stream().filter(it -> gossiper.alive(it.id())).count() == 1;
    return seen.counts().equals(counts()) && (isAlone || gossiper.hasConfirmedPolicies(SystemClock.now()));
  }

  private void begin(Moment now) {
    var ring = publication.ring();
    boolean isKnown = saved.topology().isPresent() || !ring.isEmpty();
    if (!gossiper.formed() || !isKnown) {
      return;
    }
    var random = new SecureRandom();
    var self = gossiper.self().id();
    var topology = saved.topology().orElseGet(() -> Topology.first(ring));
    var votes = saved.votes()
        .orElseGet(() -> AcceptorState.first(self, topology, saved.topology().isEmpty(), saved.hasLostVotes(), random));
    try {
      keeping.votes(votes);
      keeping.topology(topology);
    } catch (EngineException failed) {
      LOG.debug("the topology cannot be written yet: {}", failed.getMessage());
      return;
    }
    agreement = new Agreement(self, topology, votes, random);
    requests = new TopologyRequests(agreement, () -> new Precautions(gossiper::alive, this::name, counts()));
    rebalancer = new Rebalancer(self, new Target()::of);
    rollCall = new RollCall(random.nextLong());
    log = new TopologyLog(this::name, topology, now);
    followPeers();
    publication.onTopology(topology);
    gossip.accept(gossiper.onTopology(topology, now));
  }

  private void followPeers() {
    for (var member : agreement.topology().members()) {
      if (gossiper.alive(member.id())) {
        agreement.onPeerUp(member.id());
      } else {
        agreement.onPeerDown(member.id());
      }
    }
  }

  void onProgress(Progress latest) {
    progress = latest;
    if (agreement != null) {
      moveOn(SystemClock.now());
    }
  }

  void onMessage(NodeId from, TopologyMessage message) {
    if (agreement != null) {
      rollCall.onMessage(from, message);
      perform(agreement.onMessage(from, message, SystemClock.now()));
    }
  }

  /** Makes a change. The result comes when a majority of the council has agreed, or not in time. */
  void request(TopologyRequest request, Consumer<TopologyRequest.Result> result) {
    if (agreement == null) {
      // A node serves clients from the moment at which the cluster forms, which may be between two ticks.
      begin(SystemClock.now());
    }
    if (agreement == null || !configured.holds(request, result, SystemClock.now().steadyMillis() + CHANGE_MILLIS)) {
      afterDetection(request.isForced() ? List.of() : Precautions.deadNode(request.change()).stream().toList(),
          () -> propose(request, result));
    }
  }

  private void afterDetection(List<NodeId> dead, Runnable step) {
    detection.onStep(dead, step, SystemClock.now().steadyMillis()).ifPresent(Runnable::run);
  }

  private void propose(TopologyRequest request, Consumer<TopologyRequest.Result> result) {
    if (agreement == null) {
      result.accept(new TopologyRequest.Result.Refused("the topology cannot change yet: "
          + ClusterView.whyUnchangeable(gossiper.formed())));
      return;
    }
    perform(requests.change(request, made -> {
      if (made instanceof TopologyRequest.Result.Made && request.newcomer().isPresent()) {
        takeIn(request.newcomer().get());
        result.accept(new TopologyRequest.Result.Made(Optional.of(gossiper.state())));
      } else {
        result.accept(made);
      }
    }, SystemClock.now()));
  }

  private List<Integer> counts() {
    return ReplicaCounts.of(gossiper.policies().whole()).inUse();
  }

  /** The newcomer knows its position from the answer, and the other members hear of it by gossip. */
  private void takeIn(Member newcomer) {
    agreement.topology().member(newcomer.id()).ifPresent(member -> gossiper.onJoined(newcomer.withWeight(
        member.place().weight()).withStanding(MemberState.NORMAL, gossiper.self().founders(),
            member.place().position())));
  }

  /** Decides alone if the council cannot. The operator says that the lost nodes will not return. */
  void recover(List<NodeId> lost, boolean isForced, Consumer<TopologyRequest.Result> result) {
    afterDetection(lost, () -> recoverNow(lost, isForced, result));
  }

  private void recoverNow(List<NodeId> lost, boolean isForced, Consumer<TopologyRequest.Result> result) {
    if (agreement == null) {
      result.accept(new TopologyRequest.Result.Refused("the cluster is forming"));
      return;
    }
    requests.recover(new ForcedTopology.Loss(lost, rollCall.emptied(), counts(), isForced), made -> {
      if (made instanceof TopologyRequest.Result.Recovered recovered) {
        LOG.warn("an operator has recovered the cluster{}; {} slots may have lost writes",
            lost.isEmpty() ? "" : " without " + lost.stream().map(this::name).toList(), recovered.slotsInDoubt());
      }
      result.accept(made);
    }, SystemClock.now());
  }

  /** An effect that relies on a write follows only after that write. */
  private void perform(List<TopologyEffect> effects) {
    try {
      for (var effect : effects) {
        switch (effect) {
          case TopologyEffect.Send own when own.to().equals(gossiper.self().id()) -> onMessage(own.to(), own.message());
          case TopologyEffect.Send send -> post.accept(send.to(),
              new PeerMessage.OfTopology(0, 0, gossiper.self().id(), send.message()));
          case TopologyEffect.SaveVotes save -> save(save.votes());
          case TopologyEffect.Follow follow -> follow(follow.topology());
          case TopologyEffect.Ended ended -> end(ended.change(), TopologyRequest.Result.of(ended));
          case TopologyEffect.Recovered recovered -> end(recovered.change(),
              new TopologyRequest.Result.Recovered(recovered.slotsInDoubt()));
          case TopologyEffect.Declined declined -> end(declined.change(), TopologyRequest.Result.of(declined));
        }
      }
    } catch (EngineException failed) {
      LOG.warn("this node cannot vote on the topology, because its disk refuses writes: {}", failed.getMessage());
      effects.forEach(this::endInDoubt);
    }
  }

  /** The agreement ends each change once. So its client needs an answer also if a write before that has failed. */
  private void endInDoubt(TopologyEffect effect) {
    if (effect instanceof TopologyEffect.Ended ended) {
      end(ended.change(), new TopologyRequest.Result.Unanswered());
    } else if (effect instanceof TopologyEffect.Recovered recovered) {
      end(recovered.change(), new TopologyRequest.Result.Refused(
          "the recovery takes effect when the disk of this node accepts writes again"));
    } else if (effect instanceof TopologyEffect.Declined declined) {
      end(declined.change(), TopologyRequest.Result.of(declined));
    }
  }

  /** These votes replace those on the epoch before. So that epoch must be on the disk first. */
  private void save(AcceptorState votes) {
    unsaved.ifPresent(this::follow);
    keeping.votes(votes);
  }

  String name(NodeId node) {
    return gossiper.members().stream().filter(member -> member.id().equals(node)).map(Member::name).findFirst()
        .orElse(node.toString());
  }

  private void end(long change, TopologyRequest.Result result) {
    perform(requests.onResult(change, result, SystemClock.now()));
  }

  /** The topology is on the disk before this node follows it. */
  private void follow(Topology topology) {
    if (!topology.hasMember(gossiper.self().id())) {
      onRemoved.run();
      return;
    }
    unsaved = Optional.of(topology);
    keeping.topology(topology);
    unsaved = Optional.empty();
    log.onTopology(topology);
    publication.onUsers(configured.on(topology.users().table()));
    publication.onTopology(topology);
    gossip.accept(gossiper.onTopology(topology, SystemClock.now()));
  }
}
