package dev.torc.cluster.quorum.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.PeerMessage.Spread.Further;
import dev.torc.cluster.node.coordinator.Transcript;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A write whose replicas are in two data centres. This node and B are in one of them, C, D and E in the other one. */
class SpreadTranscriptTest extends Transcript {
  private static final long HLC = 5 << 16;
  private static final StoredRecord MINE = record("v", 9, HLC);
  private static final long ORIGIN = 3;
  private static final Ring TWO_CENTERS = Ring.of(List.of(place(SELF, "here"), place(B, "here"), place(C, "there"),
      place(D, "there"), place(E, "there")), 5);
  private static final List<NodeId> FAR = TWO_CENTERS.preferenceList(KEY.slot()).nodes().stream()
      .filter(node -> TWO_CENTERS.dataCenter(node).equals("there")).toList();

  private static RingMember place(NodeId id, String center) {
    return new RingMember(id, (int) id.value() - 1, 1, "", center);
  }

  @BeforeEach
  void allAreUp() {
    coordinator = coordinator(TWO_CENTERS, 100, B, C, D, E);
    coordinator.onFormat(Format.CURRENT);
  }

  /** The record with its own id, and the ids for the two nodes that it is passed on to. */
  private PeerMessage.Spread spread(long id, long deadlineMillis, NodeId one, NodeId other) {
    return new PeerMessage.Spread(new PeerMessage.Perform(id, deadlineMillis, HLC, merge(MINE)),
        List.of(new Further(one, id + 1), new Further(other, id + 2)));
  }

  private static Effect answer(long id) {
    return new Effect.Answer(ORIGIN, new PeerMessage.Performed(id, HLC, merged()));
  }

  private void writes() {
    says(ask(write("v", Level.ALL)), store(1, put("v")));
    says(stores(1, stored(MINE)), send(B, 2, HLC, merge(MINE)),
        new Effect.Send(FAR.get(0), spread(FIRST + 3, now.wallMillis() + TIMEOUT, FAR.get(1), FAR.get(2))));
  }

  @Test
  void oneCopyCrossesTheLinkAndEachReplicaCounts() {
    writes();
    says(answers(2, merged()));
    says(answers(3, merged()));
    says(answers(4, merged()));
    says(answers(5, merged()), reply(written(MINE, 5)));
    nothingIsOpen();
  }

  @Test
  void aReplicaThatHasNotAnsweredInTimeGetsTheRecordDirectly() {
    writes();
    answers(2, merged());
    answers(3, merged());
    answers(4, merged());
    says(afterMillis(LATE + 8), send(FAR.get(2), 6, HLC, merge(MINE)));
    says(answers(6, merged()), reply(written(MINE, 5)));
    nothingIsOpen();
  }

  @Test
  void theNearestReplicaPassesItOnAndGetsTheTimeOfItsRoundTrip() {
    FAR.forEach(node -> isAway(node, node.equals(FAR.get(2)) ? 80 : 90));
    ask(write("v", Level.ALL));
    says(stores(1, stored(MINE)), send(B, 2, HLC, merge(MINE)),
        new Effect.Send(FAR.get(2), spread(FIRST + 3, now.wallMillis() + TIMEOUT, FAR.get(0), FAR.get(1))));
    says(afterMillis(90 + LATE - 8));
  }

  @Test
  void theOthersGetTheRecordAtOnceIfTheReplicaThatPassesItOnFails() {
    writes();
    assertThat(coordinator.onPeerDown(FAR.get(0), now)).contains(send(FAR.get(1), 7, HLC, merge(MINE)),
        send(FAR.get(2), 8, HLC, merge(MINE)));
  }

  @Test
  void aReplicaThatIsDownIsNotAmongThoseThatGetItFromAnother() {
    coordinator.onPeerDown(FAR.get(1), now);
    ask(write("v", Level.QUORUM));
    says(stores(1, stored(MINE)), send(B, 2, HLC, merge(MINE)), store(3, keep(FAR.get(1), MINE)),
        new Effect.Send(FAR.get(0), new PeerMessage.Spread(
            new PeerMessage.Perform(FIRST + 4, now.wallMillis() + TIMEOUT, HLC, merge(MINE)),
            List.of(new Further(FAR.get(2), FIRST + 5)))));
  }

  @Test
  void theReceiverStoresTheRecordPassesItOnAndReturnsTheAnswers() {
    says(coordinator.onPeerMessage(ORIGIN, spread(70, now.wallMillis() + TIMEOUT, B, C), now), store(0, merge(MINE)),
        send(B, 2, HLC, merge(MINE)), send(C, 4, HLC, merge(MINE)));
    says(answers(4, merged()), answer(72));
    says(stores(0, merged()), answer(70));
    says(answers(2, merged()), answer(71));
    nothingIsOpen();
  }

  /** The clocks of two nodes may differ. So the receiver's own store still takes the record for some seconds. */
  @Test
  void aRecordIsNotPassedOnAfterItsDeadline() {
    says(coordinator.onPeerMessage(ORIGIN, spread(70, now.wallMillis(), B, C), now), store(0, merge(MINE)));
    says(stores(0, merged()), answer(70));
    nothingIsOpen();
  }

  @Test
  void aReplicaThatTheReceiverCannotReachIsLeftToTheCoordinator() {
    coordinator.onPeerDown(B, now);
    says(coordinator.onPeerMessage(ORIGIN, spread(70, now.wallMillis() + TIMEOUT, B, C), now), store(0, merge(MINE)),
        send(C, 3, HLC, merge(MINE)));
    says(undelivered(3));
    says(stores(0, merged()), answer(70));
    nothingIsOpen();
  }
}
