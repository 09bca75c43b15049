package dev.torc.cluster.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Outcome.Reason;
import dev.torc.cluster.network.message.ReadBound;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.StalenessBounds;
import dev.torc.cluster.runtime.effect.Effect.Event;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import org.junit.jupiter.api.Test;

/** Reads with a bound on the age of the answer. */
class BoundTranscriptTest extends Transcript {
  private static final StoredRecord OLD = record("old", 9, 1);
  private static final StoredRecord NEW = then(OLD, "new", 9, 2);
  private static final NodeId SECOND = THREE.preferenceList(KEY.slot()).nodes().stream()
      .filter(node -> !node.equals(SELF)).findFirst().orElseThrow();

  @Test
  void aBoundOnAnUnknownKeyAsksAQuorum() {
    verify();
    nothingIsOpen();
  }

  @Test
  void anAnswerThatCoversAQuorumsVersionIsNoOlderThanThatQuorum() {
    verify();
    now = now.plus(100);
    says(ask(bounded(Level.ONE, 101)), store(6, fetchWeakly()));
    says(stores(6, held(NEW)), reply(new Outcome.Found(NEW, 1, 101)));
    nothingIsOpen();
  }

  @Test
  void anAnswerBehindTheQuorumsVersionIsNotWithinTheBound() {
    verify();
    now = now.plus(100);
    ask(bounded(Level.ONE, 500));
    says(stores(6, held(OLD)), store(8, fetch()), send(SECOND, 9, fetchIfSmall()));
    stores(8, held(OLD));
    says(answers(9, held(NEW)), announce(Event.REPAIRED_BEFORE_ANSWER), store(10, merge(NEW)));
    says(stores(10, merged()), reply(new Outcome.Found(NEW, 2, 0)));
    nothingIsOpen();
  }

  @Test
  void aQuorumOlderThanTheBoundLeadsToANewQuorum() {
    verify();
    now = now.plus(100);
    says(ask(bounded(Level.ONE, 100)), store(6, fetch()), send(SECOND, 7, fetchIfSmall()));
  }

  @Test
  void aReadWithoutABoundReturnsTheAgeIfItIsKnown() {
    verify();
    now = now.plus(50);
    ask(read(Level.ONE));
    says(stores(5, held(NEW)), reply(new Outcome.Found(NEW, 1, 51)));
    ask(read(Level.ONE));
    says(stores(7, held(OLD)), reply(new Outcome.Found(OLD, 1, Outcome.Found.UNKNOWN_AGE)));
  }

  @Test
  void withoutAQuorumABoundedReadIsRefused() {
    coordinator = coordinator(THREE, 100);
    says(ask(bounded(Level.ONE, 500)), reply(new Outcome.Refused(Reason.READ_LEVEL,
        "read level quorum needs 2 of the key's 3 replicas, 1 can be reached")));
    nothingIsOpen();
  }

  @Test
  void aLocalQuorumWithABoundAsksItsOwnDataCenter() {
    says(ask(bounded(Level.LOCAL_QUORUM, 0)), store(2, fetch()), send(SECOND, 3, fetchIfSmall()));
    stores(2, held(NEW));
    says(answers(3, held(NEW)), reply(new Outcome.Found(NEW, 2, 0)));
  }

  @Test
  void theLeastUsedKeysAreDroppedAndLongKeysAreNotKept() {
    var stalenessBounds = new StalenessBounds();
    for (int i = 0; i <= StalenessBounds.MAX_KEYS; i++) {
      stalenessBounds.onQuorum(Key.of(Bytes.of("k" + i)), 1_000, NEW.version());
      stalenessBounds.isWithin(Key.of(Bytes.of("k0")), 1_000, 1);
    }
    assertThat(stalenessBounds.isWithin(Key.of(Bytes.of("k0")), 1_000, 1)).isTrue();
    assertThat(stalenessBounds.isWithin(Key.of(Bytes.of("k1")), 1_000, 1)).isFalse();
    var longKey = Key.of(Bytes.of("x".repeat(1_025)));
    stalenessBounds.onQuorum(longKey, 1_000, NEW.version());
    assertThat(stalenessBounds.isWithin(longKey, 1_000, 1)).isFalse();
  }

  @Test
  void aReadThatBeganEarlierProvesLess() {
    var stalenessBounds = new StalenessBounds();
    stalenessBounds.onQuorum(KEY, 1_000, NEW.version());
    stalenessBounds.onQuorum(KEY, 900, OLD.version());
    assertThat(stalenessBounds.staleMillis(KEY, 1_100, OLD.version())).isEqualTo(Outcome.Found.UNKNOWN_AGE);
    assertThat(stalenessBounds.staleMillis(KEY, 1_100, NEW.version())).isEqualTo(101);
    assertThat(stalenessBounds.staleMillis(KEY, 990, NEW.version())).isZero();
  }

  /** A quorum read. The next id is 4. */
  private void verify() {
    says(ask(bounded(Level.ONE, 500)), store(2, fetch()), send(SECOND, 3, fetchIfSmall()));
    says(stores(2, held(NEW)));
    says(answers(3, held(NEW)), reply(new Outcome.Found(NEW, 2, 0)));
  }

  private static Request.Read bounded(Level level, long maxStaleMillis) {
    return new Request.Read(KEY, Asked.terms(level), new ReadBound(Context.NOTHING, maxStaleMillis, false));
  }
}
