package dev.torc.cluster.commit.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.batch.Batch;
import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.batch.Bid;
import dev.torc.cluster.data.batch.Conflict;
import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeasesTest {
  private static final Key KEY = Key.of(Bytes.of("key"));
  private static final KeyPart PART = new KeyPart(KEY, Summary.NONE.fingerprint(KEY, StoredRecord.EMPTY), KEY.slot(),
      StoredRecord.EMPTY);
  private static final long LEASE_MILLIS = 150;
  private static final NodeId HOLDER = MemoryLedger.NODES.get(1);
  private static final Bid ASKING = new Bid(HOLDER, true, LEASE_MILLIS);
  private static final Bid RIVAL = new Bid(MemoryLedger.NODES.get(2), true, LEASE_MILLIS);
  private static final StoreAnswer YES = new BatchAnswer.Yes();

  private final MemoryLedger ledger = new MemoryLedger();
  private long id;

  @BeforeEach
  void letTwoBatchesMeet() {
    meet();
    ledger.ask(new BatchStep.End(id - 1, Verdict.ABORTED, Optional.empty()));
  }

  @Test
  void theWinnerOfAConflictBecomesTheHolderAlthoughItHasMetNoRefusal() {
    idle();
    meet();
    ledger.ask(new BatchStep.End(id - 1, Verdict.COMMITTED, Optional.empty()));
    assertThat(prepare(RIVAL)).isEqualTo(refusalFor(HOLDER));
  }

  @Test
  void anAnchorWithoutARecentConflictGetsNoLease() {
    idle();
    run(ASKING, 1, Verdict.COMMITTED);
    assertThat(prepare(RIVAL)).isEqualTo(YES);
  }

  @Test
  void aTimelyCommitMakesItsExecutorTheHolder() {
    run(ASKING, LEASE_MILLIS, Verdict.COMMITTED);
    assertThat(prepare(RIVAL)).isEqualTo(refusalFor(HOLDER));
    assertThat(prepare(ASKING)).isEqualTo(YES);
  }

  @Test
  void aLateCommitGrantsNoLease() {
    run(ASKING, LEASE_MILLIS + 1, Verdict.COMMITTED);
    assertThat(prepare(RIVAL)).isEqualTo(YES);
  }

  @Test
  void anAbortGrantsNoLease() {
    run(ASKING, 1, Verdict.ABORTED);
    assertThat(prepare(RIVAL)).isEqualTo(YES);
  }

  @Test
  void aCommitOfARecoveryGrantsNoLease() {
    var batch = nextBatch();
    ledger.ask(new BatchStep.Prepare(batch, false, false, Optional.of(ASKING)));
    ledger.ask(new BatchStep.Recover(batch.header(), 1, batch.header().keepMillis()));
    ledger.ask(new BatchStep.End(id, Verdict.COMMITTED, Optional.empty()));
    assertThat(prepare(RIVAL)).isEqualTo(YES);
  }

  @Test
  void aLeaseEndsIfItsHolderStopsAsking() {
    run(ASKING, 0, Verdict.COMMITTED);
    run(new Bid(HOLDER, true, 0), LEASE_MILLIS - 1, Verdict.COMMITTED);
    assertThat(prepare(RIVAL)).isEqualTo(refusalFor(HOLDER));
    ledger.nowMillis++;
    assertThat(prepare(RIVAL)).isEqualTo(YES);
  }

  @Test
  void theLeaseOfASlowCommitLastsUpToTwiceAsLong() {
    run(ASKING, LEASE_MILLIS / 2, Verdict.COMMITTED);
    ledger.nowMillis += 2 * LEASE_MILLIS - 1;
    assertThat(prepare(RIVAL)).isEqualTo(refusalFor(HOLDER));
    ledger.nowMillis++;
    assertThat(prepare(RIVAL)).isEqualTo(YES);
  }

  @Test
  void aBatchThatDoesNotYieldTakesTheLeaseWithItsCommit() {
    run(ASKING, 1, Verdict.COMMITTED);
    run(new Bid(RIVAL.executor(), false, LEASE_MILLIS), 1, Verdict.COMMITTED);
    assertThat(prepare(ASKING)).isEqualTo(refusalFor(RIVAL.executor()));
  }

  @Test
  void aLeaseRefusesNoCheckAndNoBatchWithoutABid() {
    run(ASKING, 1, Verdict.COMMITTED);
    assertThat(ledger.ask(new BatchStep.Check(1, List.of(PART), false))).isEqualTo(YES);
    assertThat(ledger.ask(new BatchStep.Prepare(nextBatch(), false))).isEqualTo(YES);
  }

  private void meet() {
    assertThat(prepare(ASKING)).isEqualTo(YES);
    var stale = new Batch(nextBatch().header(), List.of(new KeyPart(KEY, 1, KEY.slot(), StoredRecord.EMPTY)),
        List.of());
    assertThat(ledger.ask(new BatchStep.Prepare(stale, false, false, Optional.of(RIVAL))))
        .isInstanceOf(BatchAnswer.Conflicting.class);
  }

  private void idle() {
    ledger.nowMillis += 10_000;
    ledger.ask(new BatchStep.Review(false));
  }

  private void run(Bid bid, long millis, Verdict verdict) {
    assertThat(prepare(bid)).isEqualTo(YES);
    ledger.nowMillis += millis;
    ledger.ask(new BatchStep.End(id, verdict, Optional.empty()));
  }

  private StoreAnswer prepare(Bid bid) {
    return ledger.ask(new BatchStep.Prepare(nextBatch(), false, false, Optional.of(bid)));
  }

  private Batch nextBatch() {
    long deadline = ledger.nowMillis + 1_000;
    var place = new Place(KEY.slot(), 0, new PreferenceList(MemoryLedger.NODES));
    return new Batch(
        new BatchHeader(++id, 1, ledger.nowMillis, deadline, deadline, 150, List.of(place), MemoryLedger.NODES),
        List.of(PART), List.of());
  }

  private static StoreAnswer refusalFor(NodeId holder) {
    return new BatchAnswer.Conflicting(List.of(new Conflict(KEY, Conflict.Kind.BUSY, KEY.slot(), Optional.of(holder))));
  }
}
