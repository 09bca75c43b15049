package dev.torc.cluster.commit.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.batch.Batch;
import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.batch.KeptReply;
import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * A ledger must know each request for the life of its id. So that life is short, and long work takes a new id. One life
 * for all requests would have to be that of the longest command.
 */
class RequestLifeTest {
  private static final Key KEY = Key.of(Bytes.of("key"));
  private static final KeyPart PART = new KeyPart(KEY, Summary.NONE.fingerprint(KEY, StoredRecord.EMPTY), KEY.slot(),
      StoredRecord.EMPTY);
  private static final int REQUESTS_A_SECOND = 2_000;
  private static final int SECONDS = 300;

  /** The least one of a node. */
  private static final long BUDGET_BYTES = 16 << 20;

  // With default settings.
  private static final long USUAL_MILLIS = 4_000;
  private static final long LONGEST_MILLIS = 30 * 60_000;

  @Test
  void aLedgerKeepsUpWithIdsOfTheUsualLife() {
    assertThat(secondsUntilRefusal(USUAL_MILLIS)).isEqualTo(SECONDS);
  }

  @Test
  void idsWithTheLifeOfTheLongestCommandWouldFillIt() {
    assertThat(secondsUntilRefusal(LONGEST_MILLIS)).isBetween(1, SECONDS - 1);
  }

  private static int secondsUntilRefusal(long lifeMillis) {
    var ledger = new MemoryLedger();
    ledger.budgetBytes = BUDGET_BYTES;
    int second = 0;
    for (; second < SECONDS && commits(ledger, second + 1, lifeMillis); second++) {
      ledger.nowMillis += 1_000;
      var watermarks = new TreeMap<NodeId, BatchAnswer.Watermark>();
      MemoryLedger.NODES
          .forEach(node -> watermarks.put(node, new BatchAnswer.Watermark(ledger.nowMillis, List.of(), 0)));
      ledger.ask(new BatchStep.Forget(watermarks));
    }
    return second;
  }

  private static boolean commits(MemoryLedger ledger, long id, long lifeMillis) {
    long endMillis = ledger.nowMillis + lifeMillis;
    var place = new Place(KEY.slot(), 0, new PreferenceList(MemoryLedger.NODES));
    var header = new BatchHeader(id, 1, ledger.nowMillis, endMillis, endMillis, 150, List.of(place),
        MemoryLedger.NODES);
    var replies = LongStream.range(0, REQUESTS_A_SECOND)
        .mapToObj(number -> KeptReply.of(id * REQUESTS_A_SECOND + number, Bytes.EMPTY)).toList();
    var vote = ledger.ask(new BatchStep.Prepare(new Batch(header, List.of(PART), replies), false));
    ledger.ask(new BatchStep.End(id, Verdict.COMMITTED, Optional.empty()));
    return vote instanceof BatchAnswer.Yes;
  }
}
