package dev.torc.cluster.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.quorum.operation.Refusals;
import dev.torc.protocol.command.option.Level;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A coordinator during the migration from format 2. */
class UpgradeTranscriptTest extends Transcript {
  private static final StoreStep OWN = new StoreStep.Fetch(KEY, StoreStep.Fetch.NO_LIMIT, true);
  private static final StoreStep OTHER = new StoreStep.Fetch(KEY, LARGE, true);
  private static final StoredRecord OLD = record("old", 7, 5);

  @Test
  void aReadAtAMajorityBeginsAgainUntilItsKeyIsMigrated() {
    says(ask(read(Level.SLOPPY)), store(1, OWN), send(B, 2, OTHER));
    says(stores(1, StoreAnswer.Failed.UNSETTLED));
    says(answers(2, held(OLD)));
    assertThat(afterMillis(30)).hasSize(2);
    var completed = then(OLD, "new", 8, 9);
    stores(4, held(completed));
    says(answers(5, held(completed)), reply(found(completed)));
    nothingIsOpen();
  }

  @Test
  void itIsRefusedWithTheReasonWhenItsTimeIsOver() {
    ask(read(Level.QUORUM));
    afterMillis(TIMEOUT - 20);
    says(stores(1, StoreAnswer.Failed.UNSETTLED), reply(Refusals.of(StoreAnswer.Failed.UNSETTLED)));
    nothingIsOpen();
  }

  @Test
  void withoutAMajorityASloppyReadTakesTheRecordAsItIs() {
    var ring = ringWhereSelfIs(0);
    var replicas = ring.preferenceList(KEY.slot());
    coordinator = coordinator(ring, 100,
        Stream.of(B, C, D, E).filter(it -> !replicas.contains(it)).toArray(NodeId[]::new));
    ask(read(Level.SLOPPY));
    says(stores(1, StoreAnswer.Failed.UNSETTLED), store(3, fetchWeakly()));
  }

  @Test
  void aReadBelowAMajorityDoesNotWait() {
    says(ask(read(Level.ONE)), store(1, fetchWeakly()));
  }
}
