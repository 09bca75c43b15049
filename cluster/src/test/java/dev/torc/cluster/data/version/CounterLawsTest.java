package dev.torc.cluster.data.version;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.time.Hlc;
import dev.torc.protocol.Bytes;
import org.junit.jupiter.api.Test;

/** Increments at several replicas, in any order, merged in any order. */
class CounterLawsTest {
  private static final int RUNS = 3_000;
  private static final int STEPS = 40;

  @Test
  void eachCountIsThereOnceUnlessAWriteThatHasSeenItReplacedIt() {
    for (int seed = 0; seed < RUNS; seed++) {
      var replicas = new CounterReplicas(seed, 1 + seed % STEPS);
      for (int at = 0; at < 3; at++) {
        assertThat(replicas.number(at)).as("seed %d, replica %d", seed, at).isEqualTo(replicas.expected(at));
      }
    }
  }

  @Test
  void mergesInAnyOrderAndRepeatedGiveTheSameRecord() {
    for (int seed = 0; seed < RUNS; seed++) {
      var replicas = new CounterReplicas(seed, STEPS);
      var a = replicas.record(0);
      var b = replicas.record(1);
      var c = replicas.record(2);
      var all = a.merge(b).merge(c);
      assertThat(c.merge(a).merge(b)).as("seed %d", seed).isEqualTo(all);
      assertThat(a.merge(b.merge(c))).as("seed %d", seed).isEqualTo(all);
      assertThat(all.merge(b).merge(a)).as("seed %d", seed).isEqualTo(all);
    }
  }

  /** An increment of any replica contains what the siblings say together, so the siblings do not add up. */
  @Test
  void oneMoreIncrementLeavesOneSiblingAndTheSumPlusOne() {
    for (int seed = 0; seed < RUNS; seed++) {
      var replicas = new CounterReplicas(seed, STEPS);
      replicas.merge(0, 1);
      replicas.merge(0, 2);
      var all = replicas.record(0);
      var dot = new Dot(11, all.version().greatestHlc() + 1);
      var next = all.replacedBy(all.counting(1, dot, 0), VersionVector.EMPTY, dot);
      assertThat(next.siblings()).hasSize(1);
      assertThat(CounterReplicas.number(next)).as("seed %d", seed)
          .hasValue(replicas.number(0).orElse(0) + 1);
    }
  }

  @Test
  void aCounterThatExpiredBeginsAgainAndCountsFromBeforeDoNotComeBack() {
    var first = count(StoredRecord.EMPTY, 1, 100, 5);
    var expiring = expiry(first, 150, 200);
    var unseen = count(expiring, 2, 160, 1);
    var again = count(expiring, 1, 250, 1);
    assertThat(number(again, 260)).isEqualTo("1");
    assertThat(number(again.merge(unseen), 260)).isEqualTo("1");
    assertThat(number(again.merge(unseen.collapseExpired(260)), 260)).isEqualTo("1");
  }

  @Test
  void theExpiryThatWasSetLastHoldsForConcurrentCounts() {
    var first = count(StoredRecord.EMPTY, 1, 100, 5);
    var expiring = expiry(first, 150, 200);
    var beside = expiring.merge(count(first, 2, 160, 1));
    assertThat(number(beside, 199)).isEqualTo("6");
    assertThat(number(beside, 200)).isEqualTo("nothing");
    assertThat(beside.collapseExpired(200).siblings()).allMatch(it -> it.content().isTombstone());
  }

  /** One replica was cut off when the expiry was extended, and counted anew after the old one. */
  @Test
  void aLaterExpiryKeepsWhatAnotherReplicaHasForgotten() {
    var first = expiry(count(StoredRecord.EMPTY, 1, 100, 5), 150, 200);
    var extended = expiry(first, 170, 900);
    var anew = count(first.collapseExpired(250), 2, 250, 1);
    assertThat(number(anew, 260)).isEqualTo("1");
    assertThat(number(anew.merge(extended), 260)).isEqualTo("6");
  }

  @Test
  void aTextThatWasSetLaterHidesConcurrentCountsUntilItIsReplaced() {
    var first = count(StoredRecord.EMPTY, 1, 100, 5);
    var text = first.update(Causality.BLIND, dot(1, 200), Content.of(Bytes.of("five")));
    var both = text.merge(count(first, 2, 150, 1));
    assertThat(number(both, 300)).isEqualTo("five");
    assertThat(number(both.update(Causality.BLIND, dot(1, 300), Content.of(Bytes.of("7"))), 300)).isEqualTo("7");
  }

  private static StoredRecord count(StoredRecord record, long actor, long millis, long by) {
    var dot = dot(actor, millis);
    return record.replacedBy(record.counting(by, dot, millis), VersionVector.EMPTY, dot);
  }

  private static StoredRecord expiry(StoredRecord record, long millis, long atMillis) {
    var content = record.latestLive(millis).orElseThrow().content().withExpiry(atMillis, millis);
    return record.replacedBy(content, VersionVector.EMPTY, dot(9, millis));
  }

  private static Dot dot(long actor, long millis) {
    return new Dot(actor, Hlc.atMillis(millis));
  }

  private static String number(StoredRecord record, long wallMillis) {
    return record.latestLive(wallMillis).map(it -> it.content().value().text()).orElse("nothing");
  }
}
