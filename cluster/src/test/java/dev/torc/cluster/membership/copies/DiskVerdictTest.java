package dev.torc.cluster.membership.copies;

import static dev.torc.cluster.membership.copies.DiskVerdict.Kind.FORMER_DISK;
import static dev.torc.cluster.membership.copies.DiskVerdict.Kind.LATEST;
import static dev.torc.cluster.membership.copies.DiskVerdict.Kind.OLDER_COPY;
import static dev.torc.cluster.membership.copies.DiskVerdict.Kind.UNCONFIRMED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.disk.Disk;
import dev.torc.cluster.data.disk.DiskReport;
import dev.torc.cluster.data.disk.Disks;
import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.network.message.GossipMessage.State;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberState;
import dev.torc.cluster.network.wire.gossip.GossipCodec;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Node 1 of three asks. Each answer passes the codec. */
class DiskVerdictTest {
  private static final NodeId SELF = new NodeId(1);
  private static final long GENERATION = 5;
  private static final Disk OWN = Disk.FIRST.raised(100, true);
  private static final Disk EMPTY = Disks.of(OWN).next(500);
  private static final Topology TOPOLOGY = Topology
      .first(Ring.of(entries(0).stream().map(Member::ringMember).toList(), 3));

  @Test
  void oneIntactMemberConfirmsADirectoryAndSilenceDoesNot() {
    assertThat(kind(OWN, answer(2, OWN, GENERATION, OWN))).isEqualTo(LATEST);
    assertThat(kind(OWN)).isEqualTo(UNCONFIRMED);
  }

  @Test
  void aLaterNumberShowsAnOlderCopyHoweverOftenItHasRaisedItsGeneration() {
    assertThat(kind(OWN, answer(2, OWN, 1, OWN), answer(3, OWN, 1, OWN.raised(200, false)))).isEqualTo(OLDER_COPY);
  }

  @Test
  void aCopyThatHasPassedTheKnownNumberUnnoticedIsStillAnOlderCopy() {
    var original = OWN.raised(200, false);
    var copy = OWN.raised(300, true);
    assertThat(kind(copy, answer(2, OWN, 1, original))).isEqualTo(OLDER_COPY);
    assertThat(kind(copy.raised(400, false), answer(2, OWN, 1, copy, original))).isEqualTo(OLDER_COPY);
    assertThat(kind(original.raised(300, true), answer(2, OWN, 1, OWN, original))).isEqualTo(LATEST);
  }

  @Test
  void aMemberOnAnEmptyDiskConfirmsNothingUntilAllHaveAnswered() {
    assertThat(kind(OWN, answer(2, EMPTY, GENERATION))).isEqualTo(UNCONFIRMED);
    assertThat(kind(OWN, answer(2, EMPTY, GENERATION), answer(3, EMPTY, GENERATION))).isEqualTo(LATEST);
  }

  @Test
  void aMemberThatTheDirectoryKnowsToBeAnOlderCopyConfirmsNothing() {
    var known = KnownDisks.NONE.with(SELF, Disks.of(OWN)).with(new NodeId(2), Disks.of(OWN.raised(200, false)));
    assertThat(verdictOf(new DirectoryLabel(SELF, GENERATION, known), List.of(answer(2, OWN, GENERATION, OWN)),
        OptionalLong.empty()).kind()).isEqualTo(UNCONFIRMED);
  }

  @Test
  void aMemberThatKnowsOnlyEarlierDisksDoesNotOutdateTheLatest() {
    var latest = Disks.of(EMPTY).next(0);
    assertThat(kind(latest, answer(2, OWN, GENERATION, OWN.raised(200, false), EMPTY))).isEqualTo(LATEST);
  }

  @Test
  void aFormerDiskIsSalvagedInSlotsThatNoLaterDiskHasAcquired() {
    var verdict = verdict(OWN, answer(2, OWN, 7, OWN, EMPTY.acquiring(SlotSet.of(3))),
        answer(3, OWN, 6, Disks.of(EMPTY).next(0).acquiring(SlotSet.of(9))));
    assertThat(verdict.kind()).isEqualTo(FORMER_DISK);
    assertThat(verdict.salvaged()).isEqualTo(SlotSet.where(slot -> slot != 3 && slot != 9));
    assertThat(verdict.generation()).isEqualTo(7);
  }

  @Test
  void aFormerDiskWaitsForAMemberThatKnowsTheAcquiredSlots() {
    assertThat(kind(OWN, answer(2, EMPTY, 6, EMPTY))).isEqualTo(UNCONFIRMED);
    assertThat(kind(OWN, answer(2, OWN, 6, EMPTY))).isEqualTo(FORMER_DISK);
  }

  @Test
  void aLaterGenerationAloneNeedsTheAnswersOfAllOwners() {
    assertThat(kind(OWN, answer(2, OWN, 6, OWN))).isEqualTo(UNCONFIRMED);
    assertThat(kind(OWN, answer(2, OWN, 6, OWN), answer(3, OWN, 5, OWN))).isEqualTo(FORMER_DISK);
  }

  @Test
  void manyEmptyDisksLoseNeitherAnAcquiredSlotNorTheNumberOfTheRealDisk() {
    var known = Disks.of(OWN.raised(200, false));
    for (int slot = 0; slot < 20; slot++) {
      known = known.merge(Disks.of(known.next(0).acquiring(SlotSet.of(slot))));
    }
    var answer = answer(2, OWN, 30, known.all().toArray(Disk[]::new));
    assertThat(known.all()).hasSize(Disks.MAX_DISKS);
    assertThat(kind(OWN, answer)).isEqualTo(OLDER_COPY);
    assertThat(verdict(OWN.raised(200, false), answer).salvaged().size()).isEqualTo(Slot.COUNT - 20);
  }

  @Test
  void theEntryOfThePresentProcessIsNoLaterLife() {
    var answers = List.of(answer(2, OWN, 6, OWN), answer(3, OWN, 6, OWN));
    var present = entries(6).getFirst();
    assertThat(verdictOf(label(OWN).runningAs(present), answers, OptionalLong.empty()).kind()).isEqualTo(LATEST);
    assertThat(verdictOf(label(OWN).runningAs(present.inLife(1)), answers, OptionalLong.empty()).kind())
        .isEqualTo(FORMER_DISK);
  }

  @Test
  void withoutADiskNumberTheGenerationDecides() {
    assertThat(kind(Disk.FIRST, answer(2, OWN, GENERATION))).isEqualTo(LATEST);
    var later = verdict(Disk.FIRST, answer(2, OWN, 6));
    assertThat(later).isEqualTo(new DiskVerdict(OLDER_COPY, 6, Disks.NONE, SlotSet.NONE));
  }

  @Test
  void anAnswerWithoutAReportConfirmsNothing() {
    var answer = new State("torc", entries(GENERATION), List.of(), Optional.of(TOPOLOGY), Optional.empty(), List.of());
    assertThat(kind(OWN, answer)).isEqualTo(UNCONFIRMED);
  }

  private static DiskVerdict.Kind kind(Disk own, State... answers) {
    return verdict(own, answers).kind();
  }

  private static DiskVerdict verdict(Disk own, State... answers) {
    return verdictOf(label(own), List.of(answers), OptionalLong.empty());
  }

  private static DirectoryLabel label(Disk own) {
    return new DirectoryLabel(SELF, GENERATION, KnownDisks.NONE.with(SELF, Disks.of(own)));
  }

  /** @param known the disks of the asking node, as the member has stored them */
  private static State answer(int from, Disk runsOn, long generation, Disk... known) {
    var disks = KnownDisks.NONE.with(new NodeId(from), Disks.of(runsOn)).with(SELF, new Disks(List.of(known)));
    return sent(new State("torc", entries(generation), List.of(), Optional.of(TOPOLOGY),
        Optional.of(new DiskReport(new NodeId(from), disks)), List.of()));
  }

  private static State sent(State state) {
    return (State) GossipCodec.decode(GossipCodec.encode(state));
  }

  private static List<Member> entries(long generation) {
    return IntStream.rangeClosed(1, 3).mapToObj(id -> Member.founding(new NodeId(id), "n", generation, "host", 1, 1, "",
        "", 1).withStanding(MemberState.NORMAL, 1, id - 1)).toList();
  }

  /** With the latest ring among the answers. */
  private static DiskVerdict verdictOf(DirectoryLabel own, List<State> answers, OptionalLong laterLife) {
    var ring = answers.stream().flatMap(answer -> answer.topology().stream())
        .max(Comparator.comparingLong(Topology::epoch)).map(latest -> Ring.of(latest, Ring.empty()));
    return DiskVerdict.of(own, answers, laterLife, ring.orElse(Ring.empty()));
  }
}
