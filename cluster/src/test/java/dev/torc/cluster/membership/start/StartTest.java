package dev.torc.cluster.membership.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.disk.DiskReport;
import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.copies.DirectoryLabel;
import dev.torc.cluster.membership.gossip.Address;
import dev.torc.cluster.membership.gossip.Founding;
import dev.torc.cluster.membership.start.Answers.Answer;
import dev.torc.cluster.membership.start.Directory.Origin;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.network.message.GossipMessage.State;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberState;
import dev.torc.cluster.network.wire.gossip.JoinRequest;
import dev.torc.cluster.network.wire.gossip.MembershipNotice;
import dev.torc.cluster.network.wire.gossip.MembershipNotice.Named;
import dev.torc.protocol.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Single decisions of a start. OperatorSimulationTest has whole clusters. */
class StartTest {
  private static final long CLUSTER = 17;
  private static final Member SELF = member(1, 3);
  private static final Member PEER = member(2, 1);

  private final List<Answer> answers = new ArrayList<>();
  private Directory directory = Directory.EMPTY;
  private Start start = start(false);
  private boolean holdsWrites;
  private long millis;
  /** The cluster that the latest backup gives. */
  private long latest = CLUSTER;
  private RestoreId waiting;
  private long processes;

  private static Member member(int number, long generation) {
    return at(number, generation, "host" + number);
  }

  private static Member at(int number, long generation, String host) {
    return Member.founding(new NodeId(number), "n" + number, generation, host, 7_001, 17_001, "", "", 1)
        .withStanding(MemberState.NORMAL, CLUSTER, number);
  }

  private static Member foreign(Member member) {
    return member.withStanding(MemberState.NORMAL, CLUSTER + 1, member.position());
  }

  private static Start start(boolean joins) {
    return new Start(new StartConfig("torc", "n1", Address.of(SELF), List.of(Address.of(PEER)), joins,
        Optional.empty(), PolicyTable.EMPTY),
        new SplittableRandom(1));
  }

  private static Topology topology(long epoch, Member... members) {
    var first = Topology.first(Ring.of(Stream.of(members).map(Member::ringMember).toList(), 1));
    return first.without(first.members(), epoch);
  }

  private void isMemberIn(long epoch) {
    directory = new Directory(Optional.of(new DirectoryLabel(SELF.id(), SELF.generation(), KnownDisks.NONE)),
        Optional.empty(), List.of(SELF, PEER), Optional.of(topology(epoch, SELF, PEER)), Origin.UNKNOWN,
        Optional.empty(), false);
  }

  private void holds(List<Member> members, Origin origin) {
    directory = new Directory(directory.label(), directory.founder(), members, directory.topology(), origin,
        directory.notice(),
        directory.hasLeft());
  }

  /** The running node has written its entry. */
  private Member runs() {
    var entry = member(1, 4).inLife(5);
    holds(List.of(entry, PEER), Origin.UNKNOWN);
    return entry;
  }

  /** The first member answers, and is the only node that does. */
  private void answer(long epoch, Member... members) {
    answers.clear();
    alsoAnswer(Address.of(members[0]), epoch, members);
  }

  private void alsoAnswer(Address at, long epoch, Member... members) {
    answers.add(new Answer(at, new State("torc", List.of(members), List.of(), Optional.of(topology(epoch, members)),
        Optional.of(new DiskReport(members[0].id(), KnownDisks.NONE)), List.of())));
  }

  private List<String> round() {
    millis += Start.ROUND_MILLIS;
    return perform(start.onTick(List.of(), any -> true, new Moment(millis, millis)));
  }

  /** Returns the effects that change something. */
  private List<String> perform(List<StartEffect> first) {
    var done = new ArrayList<String>();
    for (var effects = new ArrayDeque<>(first); !effects.isEmpty();) {
      switch (effects.remove()) {
        case StartEffect.Read read -> effects.addAll(start.onDirectory(directory));
        case StartEffect.CheckWrites check -> effects.addAll(start.onWrites(holdsWrites));
        case StartEffect.Ask ask -> effects.addAll(start.onAnswers(
            new Answers(answers).where(it -> ask.nodes().contains(it.from())), Optional.empty(),
            new Moment(millis, millis)));
        case StartEffect.RestoreIdentity it -> {
          done.add("RestoreIdentity " + it.self().generation());
          isMemberIn(1);
        }
        case StartEffect.KeepNotice it ->
          directory = new Directory(directory.label(), directory.founder(), directory.members(),
              directory.topology(), directory.origin(), Optional.of(it.notice()), false);
        case StartEffect.KeepOrigin it -> holds(directory.members(), it.origin());
        case StartEffect.ChooseBackup it -> {
          done.add("Choose " + it.cluster());
          effects.addAll(start.onBackup(LongStream.of(latest, CLUSTER)
              .filter(cluster -> it.cluster() == 0 || it.cluster() == cluster)
              .mapToObj(cluster -> new RestoreId((int) cluster, 0)).findFirst()));
        }
        case StartEffect.InstallRestored install -> {
          done.add("Install");
          return done;
        }
        case StartEffect.Open open -> {
          open.id().ifPresent(id -> waiting = RestoreId.of(id.value()));
          done.add(open.role() + open.id().map(id -> " as " + waiting.backup()).orElse(""));
        }
        case StartEffect.TakeOver it -> done.add("TakeOver " + it.former().generation());
        case StartEffect.KeepPolicies it -> done.add(it.policies().entries().size() + " policies");
        case StartEffect.Fail it -> done.add("Fail: " + it.reason());
        case StartEffect other -> done.add(other.getClass().getSimpleName());
      }
    }
    return done;
  }

  private static MembershipNotice notice(Member receiver, long sinceMillis) {
    return new MembershipNotice("torc", CLUSTER + 1, sinceMillis, Named.of(receiver), Named.of(PEER), PEER.id());
  }

  @Test
  void anEmptyNodeTakesOverTheLatestEntryThatAnyMemberHasOfItsNameAndAddress() {
    var third = member(3, 1);
    answer(1, PEER, SELF, third);
    alsoAnswer(Address.of(third), 1, third, PEER, member(1, 9));

    assertThat(round()).containsExactly("TakeOver 9", "MEMBER");
  }

  /** Each answer has a policy that the others lack. */
  private void addPolicies() {
    answers.replaceAll(it -> new Answer(it.from(), new State("torc", it.state().entries(), List.of(),
        it.state().topology(), it.state().disks(),
        PolicyTable.EMPTY.with(Bytes.of(it.from().host()), Optional.empty()).entries())));
  }

  @Test
  void anEmptyNodeKeepsThePoliciesOfAllAnswersBeforeItsIdentity() {
    var third = member(3, 1);
    answer(1, PEER, SELF, third);
    alsoAnswer(Address.of(third), 1, third, PEER, SELF);
    addPolicies();

    assertThat(round()).containsExactly("2 policies", "TakeOver 3", "MEMBER");
  }

  @Test
  void aNodeInDoubtGetsThePoliciesBeforeItIsConfirmed() {
    isMemberIn(1);
    round();
    answer(1, PEER, runs());
    addPolicies();

    assertThat(round()).containsExactly("1 policies", "Confirm");
  }

  @Test
  void anOutdatedDirectoryGetsThePoliciesBeforeItLosesItsDatabase() {
    isMemberIn(1);
    answer(1, PEER, member(1, 9));
    addPolicies();

    assertThat(round()).containsExactly("1 policies", "Supersede", "MEMBER");
  }

  @Test
  void aMemberWithThisNameAtAnotherAddressIsAnotherNode() {
    answer(1, PEER, at(1, 3, "elsewhere"));

    assertThat(round()).singleElement().asString().contains("the cluster runs already", "torc join");
  }

  @Test
  void aNodeThatALaterEpochLacksIsNoFormerIdentity() {
    var third = member(3, 1);
    start = start(true);
    answer(1, PEER, SELF, third);
    alsoAnswer(Address.of(third), 2, third, PEER);

    assertThat(round()).containsExactly("Join");
  }

  @Test
  void aNodeThatIsToJoinWaitsForAsLongAsItsSeedsAreSilent() {
    start = start(true);

    assertThat(round()).containsExactly("Wait", "WAITING");
    assertThat(Stream.generate(this::round).limit(1_000)).allMatch(List::isEmpty);
    answer(1, PEER, SELF);
    assertThat(round()).containsExactly("Close", "TakeOver 3", "MEMBER");
  }

  @Test
  void aFounderDoesNotTakeItselfOverWhenItsClusterFormsDuringARound() {
    assertThat(round()).containsExactly("FOUNDER");
    directory = new Directory(Optional.empty(), Optional.of(SELF.id()), List.of(), Optional.empty(),
        directory.origin(), Optional.empty(), false);
    answer(1, PEER, SELF);

    assertThat(round()).isEmpty();
  }

  @Test
  void aNodeThatTwoClustersKnowWaits() {
    var third = member(3, 1);
    answer(1, PEER, SELF, third);
    alsoAnswer(Address.of(third), 1, foreign(third), foreign(SELF));

    assertThat(round()).containsExactly("Wait", "WAITING");
  }

  @Test
  void recordsWithoutAnIdentityFoundNoCluster() {
    holdsWrites = true;

    assertThat(Stream.generate(this::round).limit(20).flatMap(List::stream)).singleElement().asString()
        .contains("holds records, but no identity");
  }

  @Test
  void aLostIdentityIsRestoredFromTheMembers() {
    holds(List.of(SELF, PEER), Origin.UNKNOWN);

    assertThat(round()).containsExactly("RestoreIdentity 3", "IN_DOUBT");
  }

  @Test
  void inTheDirectoryOfANodeThatLeftOnlyAJoiningNodeStarts() {
    directory = new Directory(Optional.empty(), Optional.empty(), List.of(), Optional.empty(), Origin.UNKNOWN,
        Optional.empty(), true);
    answer(2, PEER);

    assertThat(round()).singleElement().asString().contains("has left its cluster");
    start = start(true);
    assertThat(round()).containsExactly("Join");
  }

  @Test
  void onlyALaterEpochOfItsOwnClusterRemovesAMember() {
    isMemberIn(3);
    answer(2, PEER);
    assertThat(round()).containsExactly("IN_DOUBT");
    runs();
    answer(9, foreign(PEER));
    assertThat(round()).isEmpty();
    answer(4, PEER);
    assertThat(round()).hasSize(3).startsWith("Close", "Remove");
  }

  @Test
  void aNodeWhoseSeedsNameItselfDoesNotConfirmItself() {
    isMemberIn(1);
    assertThat(round()).containsExactly("IN_DOUBT");
    alsoAnswer(Address.of(PEER), 1, runs(), PEER);
    assertThat(round()).isEmpty();
    answer(1, PEER, SELF);
    assertThat(round()).containsExactly("Confirm");
  }

  @Test
  void aNodeOfFormat4ThatHasJoinedIsNoOlderCopyOfItself() {
    isMemberIn(2);
    holds(List.of(member(1, 4), PEER), Origin.UNKNOWN);
    answer(2, PEER, member(1, 4));

    assertThat(round()).containsExactly("MEMBER");
  }

  @Test
  void theEntryOfThisRunIsNoLaterLifeButAnotherOneOfItsGenerationIs() {
    isMemberIn(1);
    round();
    answer(1, PEER, runs());
    assertThat(round()).containsExactly("Confirm");

    start = start(false);
    answers.clear();
    isMemberIn(1);
    round();
    runs();
    answer(1, PEER, member(1, 4).inLife(6));
    assertThat(round()).containsExactly("Close", "Supersede", "MEMBER");
  }

  @Test
  void aCopyDoesNotStartWhileTheOriginalAnswers() {
    var original = at(1, 3, "elsewhere");
    isMemberIn(1);
    answer(1, PEER, original);
    alsoAnswer(Address.of(original), 1, original, PEER);

    assertThat(round()).singleElement().asString().contains("another process runs as this node", "elsewhere:17001");
  }

  @Test
  void aCloneThatAnnouncesTheAddressOfItsOriginalStopsWhenItReachesIt() {
    isMemberIn(1);
    assertThat(round()).containsExactly("IN_DOUBT");
    runs();
    answer(1, PEER, SELF);
    alsoAnswer(Address.of(SELF), 1, SELF, PEER);

    assertThat(round()).last().asString().contains("is a copy");
  }

  @Test
  void aNodeWaitsIfTheMemberThatItAsksToJoinIsInDoubt() {
    start = start(true);
    answer(1, PEER);
    round();

    assertThat(perform(
        start.onJoinAnswer(SELF.id(), Optional.of(JoinRequest.Answer.undecided(Optional.empty())), new Moment(0, 0))))
        .containsExactly("Wait", "WAITING");
  }

  @Test
  void anEmptyNodeTakesThePlaceOfAFounderThatTheOthersWaitFor() {
    var founders = Stream.of(PEER, SELF).map(it -> it.withStanding(MemberState.FOUNDING, 0, 0)).toList();
    var published = founders.stream().map(it -> it.withStanding(it.state(), Founding.digest(founders), 0)).toList();
    answers.add(new Answer(Address.of(PEER), new State("torc", published, List.of())));
    assertThat(round()).containsExactly("TakeOver 3", "MEMBER");

    isMemberIn(1);
    holds(published, Origin.UNKNOWN);
    assertThat(round()).isEmpty();
  }

  @Test
  void aCopyThatHasGivenWayDoesNotReturnBeforeTheOriginal() {
    var original = at(1, 3, "elsewhere");
    isMemberIn(1);
    answer(1, PEER, SELF);
    round();
    round();
    var notice = new MembershipNotice("torc", CLUSTER, 0, Named.of(SELF), Named.of(original), SELF.id());
    assertThat(perform(start.onMembershipNotice(notice))).last().asString().contains("is a copy");

    start = start(false);
    alsoAnswer(Address.of(original), 1, original, PEER);
    assertThat(round()).singleElement().asString().contains("is a copy");
  }

  @Test
  void aCopyThatHasReturnedWhileTheOriginalWasSilentGivesWayAgain() {
    var original = at(1, 5, "elsewhere");
    isMemberIn(1);
    answer(1, PEER, SELF);
    round();
    round();
    perform(start
        .onMembershipNotice(new MembershipNotice("torc", CLUSTER, 0, Named.of(SELF), Named.of(original), SELF.id())));
    start = start(false);
    assertThat(round()).containsExactly("MEMBER");
    round();

    answer(1, PEER, original);
    alsoAnswer(Address.of(original), 1, original, PEER);
    assertThat(perform(start.onOutlived(5, List.of(original)))).last().asString().contains("is a copy");
  }

  @Test
  void aNodeThatHasMovedWaitsUntilItsHeartbeatsFromTheFormerAddressEnd() {
    isMemberIn(1);
    for (int beat = 0; beat < 100; beat++) {
      answer(1, PEER, at(1, 3, "elsewhere").withHeartbeat(beat / 4));
      assertThat(round()).isSubsetOf("IN_DOUBT");
      runs();
    }

    assertThat(Stream.generate(this::round).limit(10).flatMap(List::stream)).containsExactly("Confirm");
  }

  @Test
  void aNodeThatHasStoppedInOrderMovesAtOnce() {
    isMemberIn(1);
    answer(1, PEER, at(1, 3, "elsewhere").withService(Member.Service.STOPPING));

    assertThat(round()).containsExactly("MEMBER");
  }

  @Test
  void aFounderGivesWayOnlyToAnOlderClusterThatNamesItsNameAndAddress() {
    isMemberIn(1);
    holds(List.of(SELF), new Origin(1_000, true));
    holdsWrites = true;
    round();
    round();

    assertThat(perform(start.onMembershipNotice(notice(SELF, 1_001)))).isEmpty();
    assertThat(perform(start.onMembershipNotice(notice(at(1, 1, "elsewhere"), 999)))).isEmpty();
    assertThat(perform(start.onMembershipNotice(notice(at(4, 1, "host1"), 999)))).isEmpty();
    assertThat(perform(start.onMembershipNotice(notice(SELF, 999)))).hasSize(2).startsWith("Close").last().asString()
        .contains("the cluster 11", "the older cluster 12", "torc.claim");
  }

  @Test
  void aMemberThatHasNotFoundedItsClusterNeverGivesWay() {
    isMemberIn(1);
    holds(List.of(SELF), new Origin(1_000, false));
    round();
    round();

    assertThat(perform(start.onMembershipNotice(notice(SELF, 0)))).isEmpty();
  }

  private void restoresWith(Member... others) {
    var addresses = Stream.of(others).map(Address::of).toList();
    start = new Start(
        new StartConfig("torc", "n1", Address.of(SELF), addresses, false, Optional.of(addresses), PolicyTable.EMPTY),
        new SplittableRandom(++processes));
  }

  private void waitsAs(Member node, long id, long generation) {
    answers.removeIf(it -> it.from().equals(Address.of(node)));
    answers.add(new Answer(Address.of(node), new State("torc",
        List.of(Member.founding(new NodeId(id), node.name(), generation, node.host(), 7_001, 17_001, "", "", 1)),
        List.of())));
  }

  @Test
  void aSingleFounderRestoresAtOnce() {
    restoresWith();

    assertThat(round()).containsExactly("Choose 0", "PrepareRestored", "Install");
  }

  @Test
  void anEmptyNodeRestoresNothingWhileAFounderIsSilentAndReturnsToItsCluster() {
    var third = member(3, 1);
    restoresWith(PEER, third);
    waitsAs(third, 99, 1);
    assertThat(round()).containsExactly("Wait", "WAITING");
    waitsAs(PEER, 2, 5);
    assertThat(Stream.generate(this::round).limit(100)).as("beside a member that starts").allMatch(List::isEmpty);

    answer(1, PEER, SELF, third);

    assertThat(round()).containsExactly("Close", "TakeOver 3", "MEMBER");
  }

  @Test
  void foundersRestoreOnlyWhenAllHaveChosenTheSameBackup() {
    restoresWith(PEER);
    waitsAs(PEER, 99, 1);
    assertThat(round()).containsExactly("Choose 0", "Wait", "WAITING as 17");
    assertThat(round()).isEmpty();

    latest = 18;
    waitsAs(PEER, latest, 1);

    assertThat(round()).containsExactly("Choose 0", "Close", "WAITING as 18");
    waitsAs(PEER, waiting.value(), 1);
    assertThat(round()).containsExactly("Wait", "PrepareRestored", "Close", "Install");
  }

  @Test
  void noProcessRepeatsAnEarlierRestoreEvenIfAFounderStillWaitsForThatOne() {
    var restores = new ArrayList<RestoreId>();
    for (int i = 0; i < 10; i++) {
      restoresWith(PEER);
      waitsAs(PEER, i % 2 == 0 ? 99 : waiting.value(), 1);
      assertThat(round()).doesNotContain("PrepareRestored");
      restores.add(waiting);
    }

    assertThat(restores).doesNotHaveDuplicates();
  }

  @Test
  void foundersAgreeOnTheGreatestNonce() {
    restoresWith(PEER);
    waitsAs(PEER, 99, 1);
    round();
    waitsAs(PEER, new RestoreId(waiting.backup(), waiting.nonce() - 1).value(), 1);
    assertThat(round()).containsExactly("Choose 0");
    var greater = new RestoreId(waiting.backup(), waiting.nonce() + 1);
    waitsAs(PEER, greater.value(), 1);

    assertThat(round()).endsWith("Install");
    assertThat(waiting).isEqualTo(greater);
  }

  @Test
  void aLateFounderRestoresTheBackupOfTheOthersAlthoughThereIsALaterOne() {
    restoresWith(PEER);
    latest = 18;
    answer(1, PEER, member(1, 0));

    assertThat(round()).containsExactly("Choose 17", "Wait", "WAITING as 17", "PrepareRestored", "Close", "Install");
  }

  /** The seeds are host1 and host2. */
  private void restoresUnderALongerName() {
    var others = List.of(Address.of(PEER));
    start = new Start(new StartConfig("torc", "n1", Address.of(at(1, 0, "host1.svc")), others, false,
        Optional.of(others), PolicyTable.EMPTY), new SplittableRandom(1));
  }

  @Test
  void aLateFounderRestoresAlthoughTheNodesAnnounceLongerNamesThanTheSeeds() {
    restoresUnderALongerName();
    alsoAnswer(Address.of(PEER), 1, at(2, 1, "host2.svc"), member(1, 0));

    assertThat(round()).startsWith("Choose 17").endsWith("Install");
  }

  @Test
  void aFounderThatHasRunUnderALongerNameRestoresNothing() {
    restoresUnderALongerName();
    answer(1, PEER, at(1, 1, "host1.svc"));

    assertThat(round()).containsExactly("TakeOver 1", "MEMBER");
  }

  @Test
  void aLateFounderRestoresAlthoughANodeHasJoined() {
    restoresWith(PEER);
    answer(2, PEER, member(1, 0), member(3, 1));

    assertThat(round()).startsWith("Choose 17").endsWith("Install");
  }

  @Test
  void aClusterThatNoBackupGivesIsJoinedAsWithoutTheSetting() {
    restoresWith(PEER);
    answer(1, Stream.of(PEER, member(1, 0)).map(StartTest::foreign).toArray(Member[]::new));

    assertThat(round()).containsExactly("Choose 18", "TakeOver 0", "MEMBER");
  }

  @Test
  void anEmptyNodeTakesNoIdentityWhileItsHeartbeatRises() {
    var done = new ArrayList<String>();
    for (int round = 0; round <= 30; round++) {
      answer(1, PEER, SELF.withHeartbeat(1 + round / 3));
      done.addAll(round());
    }
    assertThat(done).containsExactly("Wait", "WAITING");
    assertThat(Stream.generate(this::round).limit(10).flatMap(List::stream)).contains("TakeOver 3");
  }

  @Test
  void anEmptyNodeTakesNoIdentityUntilItsAddressLeadsToItself() {
    answer(1, PEER, SELF);
    alsoAnswer(Address.of(SELF), 1, SELF, PEER);
    assertThat(round()).containsExactly("Wait", "WAITING");
    answers.clear();
    assertThat(round()).containsExactly("Wait");
    answer(1, PEER, SELF.withService(Member.Service.STOPPING));
    assertThat(round()).isEmpty();
    answers.add(new Answer(Address.of(SELF), new State("torc",
        List.of(Member.founding(new NodeId(9), "n1", 1, "host1", 7_001, 17_001, "", "", 1)), List.of())));
    assertThat(round()).contains("TakeOver 3");
  }

  @Test
  void noNodeJoinsAMemberWithAWildcardHost() {
    start = start(true);
    alsoAnswer(Address.of(PEER), 1, at(2, 1, "0.0.0.0"));
    assertThat(round()).singleElement().asString().contains("Fail", "n2 announces", "announce.host");
  }

  @Test
  void aMemberOfSeveralDoesNotChangeToAWildcardHost() {
    isMemberIn(1);
    start = new Start(new StartConfig("torc", "n1", new Address("::", 17_001), List.of(), false,
        Optional.empty(), PolicyTable.EMPTY),
        new SplittableRandom(1));
    assertThat(round()).singleElement().asString().contains("Fail", "announce.host");
  }

  @Test
  void aSingleMemberNeedsNoAnswerOfANodeThatHasOnlyBegunToJoin() {
    isMemberIn(1);
    directory = new Directory(directory.label(), Optional.empty(), directory.members(),
        new OperatorChange.Join(PEER.ringMember(), Optional.empty()).on(topology(1, SELF)), Origin.UNKNOWN,
        Optional.empty(), false);
    assertThat(round()).containsExactly("MEMBER");
  }
}
