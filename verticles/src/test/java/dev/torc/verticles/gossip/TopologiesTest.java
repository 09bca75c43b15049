package dev.torc.verticles.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.data.policy.PolicyLayers;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.AcceptorState;
import dev.torc.cluster.data.ring.Ballot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import dev.torc.cluster.membership.detection.DetectionConfig;
import dev.torc.cluster.membership.gossip.Contact;
import dev.torc.cluster.membership.gossip.GossipConfig;
import dev.torc.cluster.membership.gossip.Gossiper;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.membership.topology.TopologyExamples;
import dev.torc.cluster.membership.topology.TopologyRequest;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberState;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.TopologyMessage;
import dev.torc.engine.config.EngineException;
import dev.torc.verticles.admission.KeyKeeping;
import dev.torc.verticles.security.ClusterKey;
import dev.torc.verticles.time.SystemClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The shell of one member, on a disk that may refuse writes. The test answers for the other members. */
class TopologiesTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId SECOND = new NodeId(2);
  private static final NodeId THIRD = new NodeId(3);
  private static final TopologyRequest CHANGE = TopologyRequest.of(new OperatorChange.Limit(1_000), true);

  private final FailingDisk disk = new FailingDisk();
  private final List<TopologyMessage> sent = new ArrayList<>();
  private final List<TopologyRequest.Result> results = new ArrayList<>();
  private Gossiper gossiper;
  private SharedView shared;
  private ViewBuilder views;

  @Test
  void aCouncilOfOneDecidesAtOnce() {
    memberOf(1).request(CHANGE, results::add);

    assertThat(results).singleElement().isInstanceOf(TopologyRequest.Result.Made.class);
    assertThat(disk.topology.terms().maxBytesPerSecond()).isEqualTo(1_000);
  }

  @Test
  void aChangeBetweenTheFoundingAndTheNextTickIsMade() {
    beforeFirstTick(1).request(CHANGE, results::add);

    assertThat(results).singleElement().isInstanceOf(TopologyRequest.Result.Made.class);
  }

  @Test
  void aCouncilOfOneSpreadsNoEpochWithoutAStoredVote() {
    var node = memberOf(2);
    disk.isFailing = true;
    node.request(CHANGE, results::add);
    node.onMessage(SECOND, new TopologyMessage.Wanted(Topology.FIRST_EPOCH + 1));

    assertThat(sent).isEmpty();
  }

  @Test
  void aProposerWhoseVoteIsNotStoredNeedsAMajorityWithoutIt() {
    var node = memberOf(3);
    node.request(CHANGE, results::add);
    node.onMessage(SECOND, new TopologyMessage.Promised(lastQuestion(), Ballot.NONE, Optional.empty()));
    node.onMessage(SECOND, new TopologyMessage.Seated(lastQuestion(), 2));
    node.onMessage(THIRD, new TopologyMessage.Seated(lastQuestion(), 3));
    disk.isFailing = true;
    node.onMessage(SECOND, new TopologyMessage.Promised(lastQuestion(), Ballot.NONE, Optional.empty()));
    disk.isFailing = false;

    node.onMessage(SECOND, new TopologyMessage.Accepted(lastQuestion()));
    assertThat(results).isEmpty();
    node.onMessage(THIRD, new TopologyMessage.Accepted(lastQuestion()));
    assertThat(results).singleElement().isInstanceOf(TopologyRequest.Result.Made.class);
  }

  @Test
  void aChangeIsAnsweredAlthoughItsEpochCannotBeStored() {
    var node = memberOf(3);
    node.request(CHANGE, results::add);
    node.onMessage(SECOND, new TopologyMessage.Promised(lastQuestion(), Ballot.NONE, Optional.empty()));
    node.onMessage(SECOND, new TopologyMessage.Seated(lastQuestion(), 2));
    node.onMessage(THIRD, new TopologyMessage.Seated(lastQuestion(), 3));
    node.onMessage(SECOND, new TopologyMessage.Promised(lastQuestion(), Ballot.NONE, Optional.empty()));
    disk.isFailing = true;
    node.onMessage(SECOND, new TopologyMessage.Accepted(lastQuestion()));

    assertThat(results).singleElement().isInstanceOf(TopologyRequest.Result.Unanswered.class);
  }

  @Test
  void ofTwoChangesThatExceedALimitTogetherTheLaterOneIsRefused() {
    var node = memberOf(3);
    node.onMessage(SECOND,
        new TopologyMessage.Chosen(new OperatorChange.Relocate(THIRD, "zone", "west").on(disk.topology).orElseThrow()));
    var later = new ArrayList<TopologyRequest.Result>();
    node.request(TopologyRequest.of(new OperatorChange.Replicate("dc", 9, false), true), results::add);
    node.request(TopologyRequest.of(new OperatorChange.Replicate("west", 9, false), true), later::add);
    node.onMessage(SECOND, new TopologyMessage.Promised(lastQuestion(), Ballot.NONE, Optional.empty()));
    node.onMessage(SECOND, new TopologyMessage.Promised(lastQuestion(), Ballot.NONE, Optional.empty()));
    node.onMessage(SECOND, new TopologyMessage.Seated(lastQuestion(), 2));
    node.onMessage(THIRD, new TopologyMessage.Seated(lastQuestion(), 3));
    node.onMessage(SECOND, new TopologyMessage.Promised(lastQuestion(), Ballot.NONE, Optional.empty()));
    node.onMessage(SECOND, new TopologyMessage.Accepted(lastQuestion()));

    assertThat(results).singleElement().isInstanceOf(TopologyRequest.Result.Made.class);
    assertThat(later).singleElement().isInstanceOfSatisfying(TopologyRequest.Result.Refused.class,
        refused -> assertThat(refused.canBeForced()).isFalse());
    assertThat(disk.topology.terms().replicas()).isEqualTo(9 + 1);
  }

  @Test
  void aLeaveIsRefusedIfTooFewNodesWouldStayAfterAChangeThatCameFirst() {
    var node = memberOf(2);
    node.request(TopologyRequest.of(new OperatorChange.Replicate("", 1, false), true), made -> {});
    disk.isFailing = true;
    node.request(TopologyRequest.of(new OperatorChange.Stand(SECOND, Standing.OUT), false), results::add);
    disk.isFailing = false;
    assertThat(results).isEmpty();
    var first = new OperatorChange.Replicate("", 2, false).on(disk.topology).orElseThrow();
    node.onMessage(SECOND, new TopologyMessage.Chosen(first));

    assertThat(results).singleElement().isInstanceOf(TopologyRequest.Result.Refused.class);
    assertThat(disk.topology.members()).allMatch(TopologyMember::isIn);
  }

  @Test
  void aChangeIsCancelledAlsoAtAMemberThatHasMissedIt() {
    var node = memberOf(3);
    var missed = new OperatorChange.Stand(THIRD, Standing.OUT).on(disk.topology).orElseThrow();
    node.request(TopologyRequest.of(new OperatorChange.Cancel(THIRD), true), results::add);
    node.onMessage(SECOND, new TopologyMessage.Chosen(missed));
    assertThat(results).isEmpty();
    node.onMessage(SECOND, new TopologyMessage.Promised(lastQuestion(), Ballot.NONE, Optional.empty()));
    node.onMessage(SECOND, new TopologyMessage.Seated(lastQuestion(), 2));
    node.onMessage(THIRD, new TopologyMessage.Seated(lastQuestion(), 3));
    node.onMessage(SECOND, new TopologyMessage.Promised(lastQuestion(), Ballot.NONE, Optional.empty()));
    node.onMessage(SECOND, new TopologyMessage.Accepted(lastQuestion()));

    assertThat(results).singleElement().isInstanceOf(TopologyRequest.Result.Made.class);
    assertThat(disk.topology.members()).allMatch(TopologyMember::isIn);
  }

  @Test
  void aMemberVotesOnlyAfterItHasStoredTheEpochBefore() {
    var node = memberOf(3);
    var next = CHANGE.change().on(disk.topology).orElseThrow();
    disk.isFailing = true;
    node.onMessage(SECOND, new TopologyMessage.Chosen(next));
    disk.isFailing = false;
    node.onMessage(SECOND, new TopologyMessage.Prepare(7, next.epoch() + 1, new Ballot(1, 1)));

    assertThat(sent).singleElement().isInstanceOf(TopologyMessage.Promised.class);
    assertThat(disk.topology.epoch()).isEqualTo(next.epoch());
  }

  @Test
  void refusedPoliciesAreStoredWhenTheDiskWorksAgain() {
    memberOf(1);
    disk.isFailing = true;
    assertThatThrownBy(() -> views.onPolicies(PolicyLayers.EMPTY)).isInstanceOf(EngineException.class);

    assertThat(shared.arePoliciesSaved()).isFalse();
    assertOneLaterWrite(() -> views.onTick(SystemClock.now()));
    assertThat(shared.arePoliciesSaved()).isTrue();
  }

  @Test
  void anAppliedConfigurationIsStoredWhenTheDiskWorksAgain() {
    var node = memberOf(1);
    node.request(CHANGE, results::add);
    var changes = new ConfiguredChanges(List.of(new OperatorChange.Limit(1_000)), left -> disk.write());
    disk.isFailing = true;

    assertOneLaterWrite(() -> changes.onTick(disk.topology, id -> true,
        (request, result) -> result.accept(results.getFirst()), SystemClock.now()));
  }

  @Test
  void aRefusedConfigurationIsAskedForUntilAllMembersAreUp() {
    var topology = TopologyExamples.cluster(3, 3);
    var changes = new ConfiguredChanges(List.of(new OperatorChange.Weigh(SELF, 2)), left -> disk.write());
    var refused = new TopologyRequest.Result.Refused("too few", true);
    var now = SystemClock.now();

    changes.onTick(topology, SELF::equals, (request, result) -> result.accept(refused), now);
    assertThat(disk.writes).isZero();
    changes.onTick(topology, id -> true, (request, result) -> result.accept(refused), now.plus(100));
    assertThat(disk.writes).isEqualTo(1);
  }

  @Test
  void aConfiguredChangeIsStoredAsMadeAlthoughALaterOneWaits() {
    OperatorChange later = new OperatorChange.Relocate(SELF, "other", "dc");
    var stored = new ArrayList<OperatorChange>();
    var changes = new ConfiguredChanges(List.of(new OperatorChange.Weigh(SELF, 2), later), stored::addAll);

    changes.onTick(TopologyExamples.cluster(3, 3), SELF::equals,
        (request, result) -> result.accept(new TopologyRequest.Result.Made(Optional.empty())), SystemClock.now());
    assertThat(stored).containsExactly(later);
  }

  @Test
  void progressFromBeforeTheDeathOfAMemberDoesNotShowItsReturn() {
    var node = memberOf(2);
    node.request(TopologyRequest.of(new OperatorChange.Stand(SECOND, Standing.DEAD), true), results::add);
    node.onProgress(TopologyExamples.SMOOTH);

    assertThat(disk.topology.member(SECOND).map(TopologyMember::standing)).contains(Standing.DEAD);
  }

  @Test
  void aMemberProposesMovesOnlyAfterAPeerHasConfirmedItsPolicies() {
    var node = memberOf(3);
    node.onMessage(SECOND,
        new TopologyMessage.Chosen(new OperatorChange.Weigh(THIRD, 2).on(disk.topology).orElseThrow()));
    node.onProgress(TopologyExamples.SMOOTH);
    hearPolicies(PolicyTable.EMPTY.digest() + 1);
    node.onProgress(TopologyExamples.SMOOTH);
    assertThat(sent).isEmpty();

    hearPolicies(PolicyTable.EMPTY.digest());
    node.onProgress(TopologyExamples.SMOOTH);
    assertThat(sent).isNotEmpty();
  }

  private void hearPolicies(long digest) {
    var now = SystemClock.now();
    var peer = Member.founding(SECOND, "n2", 1, "127.0.0.1", 7_002, 17_002, "zone", "dc", 1)
        .withStanding(MemberState.NORMAL, 1, 1);
    var beat = new GossipMessage.Beat("c", now.wallMillis(), digest, disk.topology.epoch(), peer.digest(), List.of(),
        List.of(peer), List.of());
    gossiper.onGossip(beat, new Contact(peer.host(), peer.peerPort(), Format.CURRENT), now);
  }

  private void assertOneLaterWrite(Runnable tick) {
    int before = disk.writes;
    tick.run();
    disk.isFailing = false;
    tick.run();
    tick.run();
    assertThat(disk.writes).isEqualTo(before + 1);
  }

  private long lastQuestion() {
    return ((TopologyMessage.Question) sent.getLast()).id();
  }

  private Topologies memberOf(int members) {
    var node = beforeFirstTick(members);
    node.onTick(SystemClock.now());
    return node;
  }

  private Topologies beforeFirstTick(int members) {
    var now = SystemClock.now();
    var first = TopologyExamples.cluster(members, 3);
    var self = Member.founding(SELF, "n1", 1, "127.0.0.1", 7_001, 17_001, "zone", "dc", 1)
        .withStanding(MemberState.NORMAL, 1, 0);
    gossiper = new Gossiper(self, List.of(), List.of(), PolicyLayers.EMPTY,
        new GossipConfig("c", 1_000, 3, GossipConfig.MAX_DATAGRAM_BYTES, DetectionConfig.DEFAULT, members, 3, 5_000),
        new SplittableRandom(1));
    gossiper.onTick(now);
    shared = new SharedView(new ClusterView(self, List.of(self), Ring.empty(), List.of(SELF), true,
        PolicyTable.EMPTY, gossiper.health(now)), ClusterKey.none(Optional.empty()));
    views = new ViewBuilder(gossiper, shared, 3, disk, new KeyKeeping(shared.key(), null, "", () -> false), true);
    var votes = AcceptorState.none(first.council().getFirst().number());
    return new Topologies(gossiper, views, disk,
        new Topologies.Saved(Optional.of(first), Optional.of(votes), false, List.of(), Optional.empty()), effects -> {},
        (to, message) -> sent.add(((PeerMessage.OfTopology) message).message()), () -> {}, () -> {});
  }

  private static final class FailingDisk implements Keeping {
    private boolean isFailing;
    private int writes;
    private Topology topology;

    private void write() {
      if (isFailing) {
        throw new EngineException("No space left on device");
      }
      writes++;
    }

    @Override
    public void topology(Topology latest) {
      write();
      topology = latest;
    }

    @Override
    public void votes(AcceptorState votes) {
      write();
    }

    @Override
    public void members(List<Member> members) {}

    @Override
    public void policies(PolicyTable policies) {
      write();
    }

    @Override
    public void configured(List<OperatorChange> left) {}

    @Override
    public void dropFormerLayout() {
      write();
    }

    @Override
    public void onRing(Ring ring) {}
  }
}
