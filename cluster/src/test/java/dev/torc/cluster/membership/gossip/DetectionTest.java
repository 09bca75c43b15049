package dev.torc.cluster.membership.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.detection.DetectionConfig;
import dev.torc.cluster.membership.detection.Monitors;
import dev.torc.cluster.membership.gossip.GossipEffect.ClockJudged;
import dev.torc.cluster.membership.gossip.GossipEffect.NewcomerRefused;
import dev.torc.cluster.membership.gossip.GossipEffect.PeerDown;
import dev.torc.cluster.membership.gossip.GossipEffect.PeerUnreached;
import dev.torc.cluster.membership.gossip.GossipEffect.PeerUp;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.GossipMessage.Ack2;
import dev.torc.cluster.network.message.GossipMessage.Ping;
import dev.torc.cluster.network.message.GossipMessage.Syn;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that crash, pause, are cut off and come back. */
@Tag("system")
class DetectionTest {

  /** The times in docs/operate/failures.md. */
  @ParameterizedTest
  @ValueSource(ints = {2, 3, 5, 10})
  void aDeadNodeIsSuspectAfterTwoToFourSecondsAndDownAfterSixToNine(int size) {
    var net = standing(size);
    var dead = net.nodes.get(size - 1);
    var others = net.nodes.subList(0, size - 1);
    net.run(60_000);
    dead.kill();
    long suspect = net.runUntil(30_000, () -> others.stream().anyMatch(node -> !node.gossiper.alive(dead.id)));
    long down = suspect
        + net.runUntil(30_000, () -> others.stream().allMatch(node -> !node.saw(PeerDown.class).isEmpty()));
    assertThat(suspect).isBetween(2_000L, 4_000L);
    assertThat(down).isBetween(6_000L, 9_000L);
  }

  @Test
  void inAClusterOfTwoOneVoteIsEnough() {
    var net = standing(2);
    net.nodes.get(1).kill();
    net.run(10_000);
    assertThat(net.nodes.get(0).events).containsExactly(unreached(net, 1), down(net, 1));
  }

  /**
   * After a pause the first messages may come from other peers than the silent ones, because the network may recover
   * later than the node.
   */
  @Test
  void aNodeThatWasPausedDoesNotVoteForSomeSeconds() {
    var net = standing(2);
    var sleeper = net.nodes.get(0);
    sleeper.sleep(6_000);
    net.run(5_900);
    net.cut = (from, to) -> true;
    net.run(10_000);
    net.cut = (from, to) -> false;
    net.run(10_000);
    assertThat(sleeper.saw(PeerUnreached.class)).hasSize(1);
    assertThat(sleeper.saw(PeerDown.class)).isEmpty();
  }

  /** The steady clock of a suspended machine stands still, so it shows no gap. */
  @Test
  void aNodeWhoseMachineWasSuspendedDoesNotVoteForSomeSeconds() {
    for (boolean isSuspended : List.of(true, false)) {
      var net = standing(2);
      var sleeper = net.nodes.get(0);
      net.cut = (from, to) -> true;
      sleeper.suspendedMillis = isSuspended ? 60_000 : 0;
      net.run(10_000);
      net.cut = (from, to) -> false;
      net.run(10_000);
      assertThat(sleeper.saw(PeerUnreached.class)).hasSize(1);
      assertThat(sleeper.saw(PeerDown.class)).hasSize(isSuspended ? 0 : 1);
    }
  }

  /**
   * Messages that waited are as old as the pause is long. Votes against the paused node are among them, and it refutes
   * them at once.
   */
  @Test
  void aPauseDoesNotMakeANodesOwnClockWrong() {
    var net = standing(3);
    var sleeper = net.nodes.get(2);
    sleeper.sleep(12_000);
    net.run(30_000);
    assertThat(sleeper.saw(ClockJudged.class)).isEmpty();
    sleeper.suspendedMillis = 60_000;
    net.run(10_000);
    sleeper.sleep(12_000);
    net.run(30_000);
    assertThat(sleeper.saw(ClockJudged.class)).as("nor a wrong one for right")
        .extracting(ClockJudged::isTrusted).containsExactly(false);
  }

  /** The node is busy, but never so long that it notices a pause. */
  @Test
  void datagramsThatHaveWaitedDoNotMakeANodesOwnClockWrong() {
    var net = standing(3);
    var busy = net.nodes.get(2);
    for (; busy.backlogMillis < 8_000; busy.backlogMillis += 200) {
      net.run(1_000);
    }
    net.run(30_000);
    assertThat(busy.saw(ClockJudged.class)).isEmpty();
    assertThat(busy.gossiper.health(busy.moment()).wrongClocks()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"3, 6000", "3, -6000", "60, 6000", "60, -6000"})
  void onlyTheNodeWithTheWrongClockDistrustsItUntilItIsCorrected(int nodes, long aheadMillis) {
    var net = standing(nodes);
    var wrong = net.nodes.get(1);
    wrong.suspendedMillis = aheadMillis;
    net.run(12_000);
    assertThat(wrong.saw(ClockJudged.class)).extracting(ClockJudged::isTrusted).containsExactly(false);
    assertThat(net.nodes).anyMatch(node -> node.gossiper.health(node.moment()).wrongClocks().contains(wrong.id));
    wrong.suspendedMillis = 0;
    net.run(12_000);
    assertThat(net.nodes.stream().flatMap(node -> node.saw(ClockJudged.class).stream()))
        .extracting(ClockJudged::isTrusted).containsExactly(false, true);
  }

  @Test
  void withOneMonitorLeftAPeerIsNeverDownButUnreached() {
    var usual = DetectionConfig.DEFAULT;
    var config = GossipNet.defaults("c", 10);
    var net = GossipNet.standing(7, 10, new GossipConfig("c", config.intervalMillis(), config.fanout(),
        config.maxDatagramBytes(), new DetectionConfig(usual.suspectAt(), usual.probeMillis(), usual.helpers(),
            usual.standMillis(), 2),
        10, config.replicas(), config.maxClockSkewMillis()));
    var suspect = net.nodes.get(0);
    var monitors = new Monitors(suspect.id, 2);
    monitors.onMembers(net.nodes.stream().map(node -> node.id).sorted().toList());
    var lost = net.nodes.stream().filter(node -> node.id.equals(monitors.of(suspect.id).getFirst())).findFirst()
        .orElseThrow();
    lost.kill();
    net.run(30_000);
    var others = net.nodes.stream().filter(node -> node != suspect && node != lost).toList();
    others.forEach(node -> assertThat(node.saw(PeerDown.class)).containsExactly(new PeerDown(lost.id)));
    suspect.kill();
    net.run(60_000);
    for (var node : others) {
      assertThat(node.saw(PeerDown.class)).containsExactly(new PeerDown(lost.id));
      assertThat(node.gossiper.alive(suspect.id)).isFalse();
    }
  }

  @Test
  void theLastOfThreeNodesSeesTheFirstCrashAsDownAndTheSecondAsUnreached() {
    var net = standing(3);
    net.nodes.get(2).kill();
    net.run(15_000);
    net.nodes.get(1).kill();
    net.run(60_000);
    var last = net.nodes.get(0);
    assertThat(last.events).containsExactly(unreached(net, 2), down(net, 2), unreached(net, 1));
    assertThat(last.gossiper.alive(net.nodes.get(1).id)).isFalse();
    assertThat(last.health(net.nodes.get(1)).suspectedBy()).containsExactly(last.id);
    net.nodes.get(1).start();
    net.run(3_000);
    assertThat(last.gossiper.alive(net.nodes.get(1).id)).isTrue();
    assertThat(last.health(net.nodes.get(1)).isSuspected()).isFalse();
  }

  @Test
  void anIsolatedNodeDoesNotVoteAndIsDownForTheOthers() {
    for (int size : List.of(3, 5, 10)) {
      var net = standing(size);
      net.nodes.get(0).group = 1;
      net.run(30_000);
      assertThat(net.nodes.get(0).saw(PeerDown.class)).isEmpty();
      assertThat(net.nodes.get(0).saw(PeerUnreached.class)).hasSize(size - 1);
      net.nodes.subList(1, size).forEach(node -> assertThat(node.saw(PeerDown.class)).containsExactly(down(net, 0)));
      net.nodes.get(0).group = 0;
      net.run(5_000);
      assertThat(DetectionScaleTest.allSeeAll(net.nodes)).isTrue();
    }
  }

  @Test
  void aNodeThatReceivesNothingDoesNotVote() {
    var net = standing(20);
    var deaf = net.nodes.subList(0, 2);
    net.cut = (from, to) -> deaf.contains(to);
    net.run(60_000);
    assertThat(DetectionScaleTest.downs(net)).isZero();
  }

  @Test
  void twoHalvesOfALargeClusterFindEachOtherAgain() {
    var net = standing(60);
    net.nodes.subList(0, 25).forEach(node -> node.group = 1);
    net.run(60_000);
    assertThat(net.nodes.get(59).gossiper.alive(net.nodes.get(0).id)).isFalse();
    net.nodes.forEach(node -> node.group = 0);
    net.runUntil(10_000, () -> DetectionScaleTest.allSeeAll(net.nodes));
  }

  @Test
  void aNodeAsksAPeerThatIsDownAndThatItDoesNotMonitorAtLeastInEveryFourthRound() {
    var net = standing(20);
    var dead = net.nodes.getLast();
    var monitors = new Monitors(dead.id, DetectionConfig.DEFAULT.monitors());
    monitors.onMembers(net.nodes.stream().map(node -> node.id).sorted().toList());
    var asker = net.nodes.stream().filter(node -> !monitors.of(dead.id).contains(node.id)).findFirst().orElseThrow();
    DetectionScaleTest.untilDownEverywhere(net, dead);
    var asked = new ArrayList<Syn>();
    net.unsent = send -> send.to().host().equals(dead.address.host()) && send.message() instanceof Syn syn
        && syn.entries().getFirst().id().equals(asker.id) && asked.add(syn);
    for (int i = 0; i < 20; i++) {
      asked.clear();
      net.runUntil(4_200, () -> !asked.isEmpty());
    }
  }

  @Test
  void aDeathAfterALongAbsenceIsNoticedAsFastAsAnyOther() {
    var net = standing(5);
    net.nodes.get(4).sleep(60_000);
    net.run(70_000);
    assertThat(DetectionScaleTest.allSeeAll(net.nodes)).isTrue();
    net.nodes.forEach(node -> node.events.clear());
    assertThat(DetectionScaleTest.untilDownEverywhere(net, net.nodes.get(4))).isLessThan(10_000);
  }

  @Test
  void aMemberThatLeftIsNeitherUpNorDown() {
    var net = standing(3);
    var left = net.nodes.get(2);
    var farewell = entry(net, 0, left).withStanding(MemberState.LEFT, 0, Member.NO_POSITION);
    for (var node : net.nodes.subList(0, 2)) {
      node.perform(node.gossiper.onGossip(new Ack2("c", List.of(farewell)), GossipNet.ELSEWHERE, node.moment()));
    }
    net.run(20_000);
    for (var node : net.nodes.subList(0, 2)) {
      assertThat(node.events).noneMatch(PeerDown.class::isInstance).noneMatch(PeerUp.class::isInstance);
      assertThat(node.gossiper.alive(left.id)).isFalse();
      assertThat(node.gossiper.members()).contains(farewell);
    }
    left.kill();
    left.start();
    net.run(10_000);
    assertThat(net.nodes.get(0).gossiper.members()).contains(farewell);
  }

  @Test
  void aNewNodeAtAnOldAddressDoesNotAnswerForTheOldNode() {
    var net = standing(3);
    var dead = net.nodes.get(2);
    dead.kill();
    net.addAt(dead.address).start();
    net.run(15_000);
    for (var node : net.nodes.subList(0, 2)) {
      assertThat(node.saw(PeerDown.class)).containsExactly(new PeerDown(dead.id));
      assertThat(node.saw(NewcomerRefused.class).size()).isLessThanOrEqualTo(1);
    }
    dead.start();
    net.run(5_000);
    assertThat(net.nodes.get(0).gossiper.alive(dead.id)).isTrue();
  }

  @Test
  void aPingIsPassedOnOnceAtMost() {
    var net = standing(3);
    var helper = net.nodes.get(1);
    var ping = new Ping("c", net.nodes.get(0).id, net.nodes.get(2).id, false);
    var target = net.nodes.get(2).address;
    assertThat(helper.gossiper.onGossip(ping, GossipNet.ELSEWHERE, helper.moment()))
        .containsExactly(new GossipEffect.SendGossip(
            new Contact(target.host(), target.port(), Format.CURRENT),
            new Ping("c", ping.asker(), ping.target(), true)));
    assertThat(helper.gossiper.onGossip(new Ping("c", ping.asker(), ping.target(), true), GossipNet.ELSEWHERE,
        helper.moment()))
        .isEmpty();
  }

  @Test
  void aNodeThatStartsFetchesTheStateAndLearnsWhichNodesAreDown() {
    var net = standing(10);
    net.nodes.get(9).kill();
    net.run(12_000);
    var restarted = net.nodes.get(3);
    restarted.kill();
    restarted.start();
    long before = net.stateBytes;
    net.run(12_000);
    assertThat(net.stateBytes).isGreaterThan(before);
    assertThat(restarted.health(net.nodes.get(9)).isDown()).isTrue();
  }

  @Test
  void afterAPauseNoPeerIsUnreachedAtTheFirstTick() {
    GossipNet net = standing(3);
    GossipNet.Node sleeper = net.nodes.get(1);
    sleeper.events.clear();
    Moment later = sleeper.moment().plus(30_000);
    sleeper.events.addAll(sleeper.gossiper.onTick(later));
    for (int millis = 500; millis < 2_000; millis += 500) {
      sleeper.events.addAll(sleeper.gossiper.onTick(later.plus(millis)));
    }
    assertThat(sleeper.saw(PeerUnreached.class)).isEmpty();
    for (int millis = 2_000; millis < 20_000; millis += 500) {
      sleeper.events.addAll(sleeper.gossiper.onTick(later.plus(millis)));
    }
    assertThat(sleeper.saw(PeerUnreached.class)).hasSize(2);
    assertThat(sleeper.saw(PeerDown.class)).isEmpty();
  }

  private static GossipNet standing(int size) {
    return GossipNet.standing(size, size, GossipNet.defaults("c", size));
  }

  private static Member entry(GossipNet net, int at, GossipNet.Node of) {
    return net.nodes.get(at).gossiper.members().stream().filter(member -> member.id().equals(of.id)).findFirst()
        .orElseThrow();
  }

  private static PeerDown down(GossipNet net, int node) {
    return new PeerDown(net.nodes.get(node).id);
  }

  private static PeerUnreached unreached(GossipNet net, int node) {
    return new PeerUnreached(net.nodes.get(node).id);
  }
}
