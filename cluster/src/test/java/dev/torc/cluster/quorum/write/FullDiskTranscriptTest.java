package dev.torc.cluster.quorum.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreAnswer.Cause;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Outcome.Reason;
import dev.torc.cluster.node.coordinator.Transcript;
import dev.torc.protocol.command.option.Level;
import org.junit.jupiter.api.Test;

/** If a replica's disk takes no writes, the client gets that as the reason. */
class FullDiskTranscriptTest extends Transcript {
  private static final StoreAnswer FULL = failed(Cause.DISK, "full");
  private static final NodeId LAST = THREE.preferenceList(KEY.slot()).nodes().stream()
      .filter(node -> !node.equals(SELF)).reduce((first, second) -> second).orElseThrow();
  private static final Outcome REFUSED = new Outcome.Refused(Reason.DISK, "full");

  @Test
  void aWriteToTheOnlyReplicaIsRefusedForItsDisk() {
    coordinator = coordinator(ring(1, SELF), 100);
    ask(write("v", Level.QUORUM));
    stores(1, FULL);
    assertThat(stores(4, FULL)).contains(reply(REFUSED));
    nothingIsOpen();
  }

  @Test
  void aWriteThatOneDiskTookNamesTheDisksThatDidNot() {
    ask(write("v", Level.QUORUM));
    var mine = record("v", 9, 1);
    stores(1, stored(mine));
    answers(2, FULL);
    says(answers(3, FULL), store(5, keep(LAST, mine)),
        reply(new Outcome.Uncertain(
            "1 of 2 acknowledged, the write may be applied; the disk of a replica takes no writes: full")));
  }
}
