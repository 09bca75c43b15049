package dev.torc.cluster.quorum.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.LoanStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.membership.topology.TopologyExamples;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.node.coordinator.Transcript;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** This node has stamped a write, and then its slot gets other owners: this node leaves. */
class MovedWriteTranscriptTest extends Transcript {
  private static final Ring BEFORE = ringWhereSelfIs(0);
  private static final Ring AFTER = Ring.of(TopologyExamples.settled(
      new OperatorChange.Stand(SELF, Standing.OUT).on(Topology.first(BEFORE)).orElseThrow()), BEFORE);
  private static final List<NodeId> OWNERS = AFTER.preferenceList(KEY.slot()).nodes();
  private static final StoreAnswer MOVED = new StoreAnswer.Moved(AFTER.epoch());
  private static final long HLC = 5 << 16;
  private static final StoredRecord MINE = record("v", 9, HLC);

  @BeforeEach
  void fiveNodes() {
    coordinator = coordinator(BEFORE, 100, B, C, D, E);
  }

  @Test
  void theRecordGoesToTheNewOwners() {
    var sent = moveAfterTheFirstDot(Level.QUORUM);
    assertThat(receivers(sent)).containsExactlyElementsOf(OWNERS);
    says(answers(4, merged()));
    says(answers(5, merged()), reply(written(MINE, 2)));
    answers(6, merged());
    nothingIsOpen();
  }

  @Test
  void aFormerReplicaIsNoFallbackWhileAllOwnersAreLive() {
    moveAfterTheFirstDot(Level.SLOPPY);

    says(answers(4, merged()));
    says(answers(5, merged()), reply(written(MINE, 2)));
  }

  @Test
  void beforeItsStampTheWriteAsksTheNewOwners() {
    ask(write("v", Level.QUORUM));
    stores(1, MOVED);

    assertThat(coordinator.onRing(AFTER, now)).hasSize(2).allMatch(it -> it instanceof Effect.Send send
        && OWNERS.contains(send.to()) && send.message() instanceof PeerMessage.Perform perform
        && EpochStep.within(perform.step()) instanceof LoanStep.Take);
  }

  @Test
  void aSecondRefusalByAFormerOwnerDoesNotConcernTheNewOwners() {
    ask(write("v", Level.ALL));
    stores(1, stored(MINE));
    answers(2, MOVED);
    answers(3, MOVED);
    assertThat(receivers(coordinator.onRing(AFTER, now))).containsExactlyElementsOf(OWNERS);
    var topology = AFTER.topology().orElseThrow();
    says(coordinator.onRing(Ring.of(topology.withMembers(topology.members()), AFTER), now));
    says(answers(4, merged()));
    says(answers(5, merged()));
    says(answers(6, merged()), reply(written(MINE, 3)));
    nothingIsOpen();
  }

  /** The calls 4 to 6 go to the new owners. */
  private List<Effect> moveAfterTheFirstDot(Level level) {
    ask(write("v", level));
    stores(1, stored(MINE));
    answers(2, MOVED);
    return coordinator.onRing(AFTER, now);
  }

  /** The nodes that get the record. */
  private static List<NodeId> receivers(List<Effect> effects) {
    assertThat(effects).allMatch(it -> it instanceof Effect.Send send
        && send.message() instanceof PeerMessage.Perform perform
        && EpochStep.within(perform.step()) instanceof StoreStep.Merge);
    return effects.stream().map(it -> ((Effect.Send) it).to()).toList();
  }
}
