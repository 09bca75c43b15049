package dev.torc.cluster.node.coordinator;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreAnswer.Cause;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Outcome.Explained.Copy;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.read.ExplainCoordination;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * How many replicas hold a write, and what each replica holds of a key. Requests leave in the order of the preference
 * list. Their ids begin at 2, or at 1 for an explanation.
 */
class ConfirmTranscriptTest extends Transcript {
  private static final StoredRecord OLD = record("old", 9, 1);
  private static final StoredRecord NEW = then(OLD, "new", 9, 2);
  private static final StoredRecord COLLECTION = NOTHING.update(VersionVector.EMPTY, new Dot(9, 1),
      Content.of(CollectionState.of(ValueType.HASH)));
  private static final StoreStep LOOK = StoreStep.Look.atOutline(KEY);
  private static final List<NodeId> REPLICAS = THREE.preferenceList(KEY.slot()).nodes();
  private static final int OWN = REPLICAS.indexOf(SELF);
  private static final int SECOND = OWN == 0 ? 1 : 0;
  private static final int THIRD = 3 - OWN - SECOND;

  @Test
  void aConfirmationEndsWhenEnoughOthersHoldTheWrite() {
    says(ask(confirm(1)), asked(0, 2, isHeld()), asked(1, 3, isHeld()), asked(2, 4, isHeld()));
    says(answer(OWN, 2 + OWN, holds(true)));
    says(answer(SECOND, 2 + SECOND, holds(true)), reply(new Outcome.Confirmed(1, true, true)));
    nothingIsOpen();
  }

  @Test
  void aReplicaThatLacksTheWriteIsSentItAndAskedAgain() {
    ask(confirm(1));
    says(answer(SECOND, 2 + SECOND, holds(false)));
    says(answer(OWN, 2 + OWN, holds(true)), asked(OWN, 5, fetchWeakly()));
    says(answer(OWN, 5, held(NEW)), asked(SECOND, 6, merge(NEW)));
    says(answer(SECOND, 6, merged()), asked(SECOND, 7, isHeld()));
    says(answer(SECOND, 7, holds(true)), reply(new Outcome.Confirmed(1, true, true)));
    nothingIsOpen();
  }

  @Test
  void aReplicaDoesNotGetTheVersionOfACollectionWithoutItsElements() {
    var root = StoredRecord.EMPTY.replacedBy(Content.emptied(ValueType.HASH, 1), VersionVector.EMPTY,
        NEW.version().greatest());
    ask(confirm(1));
    answer(SECOND, 2 + SECOND, holds(false));
    answer(OWN, 2 + OWN, holds(true));
    says(answer(OWN, 5, held(root)));
  }

  @Test
  void withoutAHolderAllReplicasAreAskedAgain() {
    ask(confirm(2));
    answer(0, 2, holds(false));
    answer(1, 3, failed(Cause.DISK, "the disk fails"));
    says(afterMillis(28), asked(0, 5, isHeld()), asked(1, 6, isHeld()));
    says(timeOut(), reply(new Outcome.Confirmed(0, false, false)));
    nothingIsOpen();
  }

  @Test
  void aReapedWriteCountsForAllReplicas() {
    allLackAnOldWriteOf(2);
    says(answer(0, 5, held(StoredRecord.EMPTY)));
    says(answer(1, 6, held(StoredRecord.EMPTY)), reply(new Outcome.Confirmed(2, true, true)));
    nothingIsOpen();
  }

  @Test
  void replicasThatAreCatchingUpProveNoReaping() {
    allLackAnOldWriteOf(2);
    answer(0, 5, held(StoredRecord.EMPTY));
    says(answer(1, 6, new StoreAnswer.CatchingUp(held(StoredRecord.EMPTY))));
    says(answer(2, 7, new StoreAnswer.CatchingUp(held(StoredRecord.EMPTY))));
  }

  @Test
  void aWriteThatNoMajorityHasHeldMayBeLostAndCountsForNoReplica() {
    allLackAnOldWriteOf(1);
    answer(0, 5, held(StoredRecord.EMPTY));
    says(answer(1, 6, held(StoredRecord.EMPTY)));
    says(answer(2, 7, held(StoredRecord.EMPTY)), reply(new Outcome.Confirmed(0, false, true)));
    nothingIsOpen();
  }

  private void allLackAnOldWriteOf(int formerHolders) {
    var old = new Request.Confirm.Acknowledged(KEY, NEW.version(), 0, formerHolders, true, Optional.of(List.of()));
    ask(new Request.Confirm(List.of(old), 1, true, false, TIMEOUT));
    for (int place = 0; place < 3; place++) {
      says(answer(place, 2 + place, holds(false)), asked(place, 5 + place, fetchWeakly()));
    }
  }

  @Test
  void allReplicasAreEnoughForALargerCount() {
    ask(confirm(7));
    answer(OWN, 2 + OWN, holds(true));
    answer(SECOND, 2 + SECOND, holds(true));
    says(answer(THIRD, 2 + THIRD, holds(true)), reply(new Outcome.Confirmed(2, true, true)));
    nothingIsOpen();
  }

  @Test
  void thisNodesOwnCopyIsWaitedForOnRequest() {
    ask(new Request.Confirm(List.of(made()), 1, true, false, TIMEOUT));
    says(answer(SECOND, 2 + SECOND, holds(true)));
    says(answer(OWN, 2 + OWN, holds(true)), reply(new Outcome.Confirmed(1, true, true)));
  }

  @Test
  void anAnswerThatComesTwiceCountsOnce() {
    ask(confirm(2));
    answer(SECOND, 2 + SECOND, holds(true));
    says(answer(SECOND, 2 + SECOND, holds(true)));
  }

  @Test
  void withoutWritesAllReplicasAreUpToDate() {
    says(ask(new Request.Confirm(List.of(), 2, false, false, TIMEOUT)), reply(new Outcome.Confirmed(2, true, true)));
    nothingIsOpen();
  }

  @Test
  void anExplanationListsEachReplicaAndRepairsNone() {
    var small = new StoreStep.Fetch(KEY, ExplainCoordination.LARGE_BYTES);
    says(ask(explain()), asked(0, 1, small), asked(1, 2, small), asked(2, 3, small));
    answer(OWN, 1 + OWN, held(OLD));
    says(answer(SECOND, 1 + SECOND, heldVersion(NEW.version())), asked(SECOND, 4, LOOK));
    answer(SECOND, 4, new StoreAnswer.Seen(NEW, Summary.NONE));
    says(answer(THIRD, 1 + THIRD, failed(Cause.DISK, "the disk fails")), explained(
        new Copy(SELF, true, Optional.of(OLD.version()), Optional.of(OLD), false, ""),
        new Copy(REPLICAS.get(SECOND), true, Optional.of(NEW.version()), Optional.empty(), true, "", Optional.of(NEW)),
        new Copy(REPLICAS.get(THIRD), true, Optional.empty(), Optional.empty(), false, "the disk fails")));
    nothingIsOpen();
  }

  @Test
  void anExplanationNamesDownAndSilentReplicas() {
    coordinator = coordinator(THREE, 100, REPLICAS.get(SECOND));
    ask(explain());
    int own = OWN < SECOND ? 1 : 2;
    stores(own, held(NEW));
    says(timeOut(), explained(
        new Copy(SELF, true, Optional.of(NEW.version()), Optional.of(NEW), true, ""),
        new Copy(REPLICAS.get(SECOND), true, Optional.empty(), Optional.empty(), false, "did not answer in 1000 ms"),
        new Copy(REPLICAS.get(THIRD), false, Optional.empty(), Optional.empty(), false, "cannot be reached")));
    nothingIsOpen();
  }

  @Test
  void aReplicaThatLacksElementsIsNotInSync() {
    explainCollection();
    answer(OWN, 4 + OWN, elements(1));
    answer(SECOND, 4 + SECOND, elements(2));
    says(answer(THIRD, 4 + THIRD, elements(2)), explained(ofCollection(OWN, false, ""),
        ofCollection(SECOND, true, ""), ofCollection(THIRD, true, "")));
    nothingIsOpen();
  }

  @Test
  void withoutAMajorityForTheElementsNoReplicaIsInSync() {
    explainCollection();
    answer(OWN, 4 + OWN, elements(1));
    answer(SECOND, 4 + SECOND, elements(2));
    says(timeOut(), explained(ofCollection(OWN, false, ""), ofCollection(SECOND, false, ""),
        ofCollection(THIRD, false, "did not answer in 1000 ms")));
    nothingIsOpen();
  }

  @Test
  void aReplicaThatCountsItsElementsIsAskedAgain() {
    explainCollection();
    answer(OWN, 4 + OWN, elements(1));
    answer(THIRD, 4 + THIRD, elements(1));
    says(answer(SECOND, 4 + SECOND, failed(Cause.COUNTING, "counting")), asked(SECOND, 7, LOOK));
    says(answer(SECOND, 7, elements(1)), explained(ofCollection(OWN, true, ""), ofCollection(SECOND, true, ""),
        ofCollection(THIRD, true, "")));
    nothingIsOpen();
  }

  private void explainCollection() {
    ask(explain());
    for (int place = 0; place < 3; place++) {
      says(answer(place, 1 + place, held(COLLECTION)), asked(place, 4 + place, LOOK));
    }
  }

  private static StoreAnswer elements(long checksum) {
    return new StoreAnswer.Seen(COLLECTION, new Summary(1, checksum, Summary.NO_EXPIRY));
  }

  private static Copy ofCollection(int place, boolean isInSync, String error) {
    return new Copy(REPLICAS.get(place), true, Optional.of(COLLECTION.version()), Optional.of(COLLECTION), isInSync,
        error);
  }

  private static Effect explained(Copy own, Copy second, Copy third) {
    return reply(new Outcome.Explained(IntStream.range(0, 3)
        .mapToObj(place -> place == OWN ? own : place == SECOND ? second : third).toList()));
  }

  private static Request explain() {
    return new Request.Explain(KEY, Asked.terms(Level.ONE));
  }

  private static Request confirm(int others) {
    return new Request.Confirm(List.of(made()), others, false, false, TIMEOUT);
  }

  private static Request.Confirm.Acknowledged made() {
    return new Request.Confirm.Acknowledged(KEY, NEW.version(), 0, 0, false, Optional.of(List.of()));
  }

  private static StoreStep isHeld() { return new StoreStep.Confirm(KEY, NEW.version(), false); }

  private static StoreAnswer holds(boolean holds) {
    return new StoreAnswer.Confirmed(holds);
  }

  private Effect asked(int place, long id, StoreStep step) {
    return place == OWN ? store(id, step) : send(REPLICAS.get(place), id, step);
  }

  private List<Effect> answer(int place, long id, StoreAnswer answer) {
    return place == OWN ? stores(id, answer) : answers(id, answer);
  }
}
