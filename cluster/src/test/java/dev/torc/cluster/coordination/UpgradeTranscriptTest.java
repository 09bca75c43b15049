package dev.torc.cluster.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.coordination.operation.Refusals;
import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.message.Format;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.PeerMessage;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.storage.MigrationStep;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.protocol.command.option.Level;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A coordinator during an upgrade from format 2, and during the migration. */
class UpgradeTranscriptTest extends Transcript {
  private static final StoreStep OWN = new StoreStep.Fetch(KEY, StoreStep.Fetch.NO_LIMIT, true);
  private static final StoreStep OTHER = new StoreStep.Fetch(KEY, LARGE, true);
  private static final StoredRecord OLD = record("old", 7, 5);

  @Test
  void aStrongOperationOfTheFormerReleaseIsRefusedAtOnceSoThatAnotherReplicaGetsIt() {
    says(coordinator.onPeerMessage(3, new PeerMessage.Retired(9, 0, false), now),
        new Effect.Answer(3, new PeerMessage.Performed(9, 0, Refusals.RETIRED)));
    var refused = (Outcome.Refused) Refusals.of(Refusals.RETIRED);
    says(coordinator.onPeerMessage(3, new PeerMessage.Retired(9, 0, true), now),
        new Effect.Answer(3, new PeerMessage.Forwarded(9, 0, refused)));
    assertThat(refused.reason().isOfOneNode()).isTrue();
    nothingIsOpen();
  }

  @Test
  void aReadAtAMajorityBeginsAgainUntilItsKeyIsMigrated() {
    coordinator.onFormat(Format.CURRENT);
    says(ask(read(Level.SLOPPY)), store(1, OWN), send(B, 2, OTHER));
    says(stores(1, MigrationStep.UNFINISHED));
    says(answers(2, held(OLD)));
    assertThat(afterMillis(30)).hasSize(2);
    var completed = then(OLD, "new", 8, 9);
    stores(4, held(completed));
    says(answers(5, held(completed)), reply(found(completed)));
    nothingIsOpen();
  }

  @Test
  void itIsRefusedWithTheReasonWhenItsTimeIsOver() {
    coordinator.onFormat(Format.CURRENT);
    ask(read(Level.QUORUM));
    afterMillis(TIMEOUT - 20);
    says(stores(1, MigrationStep.UNFINISHED), reply(Refusals.of(MigrationStep.UNFINISHED)));
    nothingIsOpen();
  }

  @Test
  void withoutAMajorityASloppyReadTakesTheRecordAsItIs() {
    var ring = ringWhereSelfIs(0);
    var replicas = ring.preferenceList(KEY.slot());
    coordinator = coordinator(ring, 100,
        Stream.of(B, C, D, E).filter(it -> !replicas.contains(it)).toArray(NodeId[]::new));
    coordinator.onFormat(Format.CURRENT);
    ask(read(Level.SLOPPY));
    says(stores(1, MigrationStep.UNFINISHED), store(3, fetch()));
  }

  @Test
  void aReadBelowAMajorityDoesNotWait() {
    coordinator.onFormat(Format.CURRENT);
    says(ask(read(Level.ONE)), store(1, fetch()));
  }
}
