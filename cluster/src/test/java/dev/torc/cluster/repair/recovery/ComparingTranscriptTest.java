package dev.torc.cluster.repair.recovery;

import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.ScanRanges;
import dev.torc.cluster.data.version.StoredRecord;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** When a replica may count a slot as whole without copying a record, because its trees equal those of the others. */
class ComparingTranscriptTest extends RecoveryTranscript {
  private static final StoredRecord HERE = record("here", 8);
  private static final StoreAnswer BUILDING = new StoreAnswer.Failed(StoreAnswer.Cause.COUNTING,
      "the trees are being built");

  @Test
  void ifAllReplicasHoldTheSameNoRecordIsCopied() {
    trees.rebuild(Map.of(KEY, HERE));
    start(THREE, LACKS_RECORDS);
    says(tick(), asks(B, 0, compare(THREE, HERE)), asks(C, 1, compare(THREE, HERE)));
    answers(0, same());
    answers(1, same());
    says(tick(), store(2, complete(false)));
  }

  @Test
  void replicasThatWereOffTogetherDoNotWaitForOneThatStaysOff() {
    trees.rebuild(Map.of(KEY, HERE));
    trees.setRead(false);
    slots.put(SLOT, WAS_AWAY);
    start(THREE, B);
    says(tick(), asks(B, 0, compare(THREE, HERE)));
    answers(0, same());
    says(tick(), store(1, complete(false)));
  }

  @Test
  void aReplicaThatHasLostSomethingWaitsForIt() {
    trees.rebuild(Map.of(KEY, HERE));
    slots.put(SLOT, LACKS_RECORDS);
    start(THREE, B);
    says(tick());
  }

  @Test
  void aReplicaThatHasLostSomethingIsNoWitnessOfWhatWasMissed() {
    trees.rebuild(Map.of(KEY, HERE));
    slots.put(SLOT, WAS_AWAY);
    start(THREE, B);
    tick();
    answers(0, catchingUp(same()));
    says(tick());
  }

  @Test
  void ofFiveReplicasTwoOthersHaveWhatWasMissed() {
    trees.rebuild(Map.of(KEY, HERE));
    slots.put(SLOT, WAS_AWAY);
    start(FIVE, B);
    says(tick());
    says(upkeep.onPeerUp(C, now()));
    pass(AGAIN);
    says(tick(), asks(B, 0, compare(FIVE, HERE)), asks(C, 1, compare(FIVE, HERE)));
    answers(0, same());
    answers(1, same());
    says(tick(), store(2, complete(false)));
  }

  @Test
  void onlyTheSlotsThatDifferAreCopied() {
    slots.put(SLOT + 1, LACKS_RECORDS);
    trees.rebuild(Map.of(KEY, HERE));
    start(THREE, LACKS_RECORDS);
    var range = new SlotRange(SLOT, SLOT + 1);
    var both = new SlotSums(range);
    both.add(KEY, HERE);
    var compare = new TreeStep.Compare(new TreeStep.Scope(SELF, THREE.digest(), trees.partition(), 0), SlotSet.NONE,
        both.shown());
    says(tick(), asks(B, 0, compare), asks(C, 1, compare));
    answers(0, other());
    answers(1, same());
    says(tick(), asks(B, 2, new SlotStep.Records(range, FROM, PAGE, ScanRanges.of(RANGE))));
    says(answers(2, last(HERE)), store(3, fill(HERE)));
    stores(3, accepted());
    says(tick(), store(4, complete(false)), store(5, new SlotStep.Complete(SLOT + 1, 2, false)));
  }

  /**
   * Such trees were saved at a clean stop, or are from before the disk failed. They still contain the records that were
   * lost since.
   */
  @Test
  void treesThatMayBeOlderThanTheLossAreNotUsed() {
    trees.rebuild(Map.of(KEY, HERE));
    trees.setRead(false);
    start(THREE, LACKS_RECORDS);
    says(tick(), asks(C, 0, records(FROM)));
  }

  @Test
  void itDoesNotWaitForTreesThatAreBeingBuilt() {
    trees.rebuild(Map.of(KEY, HERE));
    trees.setComplete(false);
    start(THREE, LACKS_RECORDS);
    says(tick(), asks(C, 0, records(FROM)));
  }

  @Test
  void whereTheOthersCannotCompareAllIsCopied() {
    trees.rebuild(Map.of(KEY, HERE));
    start(THREE, LACKS_RECORDS);
    tick();
    answers(0, same());
    answers(1, catchingUp(BUILDING));
    says(tick(), asks(C, 2, records(FROM)));
  }

  /**
   * The replica cannot read some records, and that does not change. Its trees may still show that it holds nothing
   * else.
   */
  @Test
  void aReplicaThatFailedDuringAFullCopyMayStillCompare() {
    start(THREE, LACKS_RECORDS);
    says(tick(), asks(C, 0, records(FROM)));
    answers(0, failed());
    says(tick(), asks(B, 1, records(FROM)));
    answers(1, last());
    says(tick(), asks(C, 2, compare(THREE)));
    answers(2, same());
    says(tick(), store(3, complete(false)));
  }

  /** All may have lost the same records, but then no replica holds them. */
  @Test
  void afterAPowerCutOfAllAllMustHaveCompared() {
    trees.rebuild(Map.of(KEY, HERE));
    start(FIVE, LACKS_RECORDS);
    compared(0, catchingUp(same()), catchingUp(same()), catchingUp(same()), catchingUp(same()));
    says(tick(), store(4, complete(false)));
  }

  @Test
  void aReplicaThatIsCatchingUpDoesNotCountTowardsTheMajorityThatCompares() {
    trees.rebuild(Map.of(KEY, HERE));
    start(FIVE, LACKS_RECORDS);
    compared(0, same(), same(), same(), failed());
    sendsNothing(4);
    pass(SETTLED);
    compared(5, same(), same(), catchingUp(same()), failed());
    sendsNothing(9);
    pass(AGAIN);
    compared(10, same(), same(), same(), failed());
    says(tick(), asks(E, 14, records(FROM)));
    answers(14, failed());
    says(tick(), store(15, complete(false)));
  }

  private void compared(int n, StoreAnswer... answers) {
    tick();
    for (int i = 0; i < answers.length; i++) {
      answers(n + i, answers[i]);
    }
  }

  /** The last of the four others cannot send its records, and the slot does not become whole. */
  private void sendsNothing(int n) {
    says(tick(), asks(E, n, records(FROM)));
    answers(n, failed());
    says(tick());
  }
}
