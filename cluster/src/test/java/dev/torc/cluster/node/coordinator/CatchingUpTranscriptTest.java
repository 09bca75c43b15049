package dev.torc.cluster.node.coordinator;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreAnswer.Cause;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.link.PeerEstimates;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Outcome.Reason;
import dev.torc.cluster.runtime.effect.Effect.Event;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Answers of replicas that are catching up. */
class CatchingUpTranscriptTest extends Transcript {
  private static final StoredRecord OLD = record("old", 9, 1);
  private static final StoredRecord NEW = then(OLD, "new", 9, 2);
  private static final NodeId SECOND = other(THREE, 0);
  private static final NodeId THIRD = other(THREE, 1);

  @Test
  void anAnswerWhileCatchingUpIsMergedAndRepairedButDoesNotCount() {
    ask(read(Level.QUORUM));
    says(stores(1, catchingUp(OLD)), send(THIRD, 3, fetchIfSmall()));
    says(answers(2, held(NEW)));
    says(answers(3, held(NEW)), reply(found(NEW)), announce(Event.REPAIRED_BEHIND), store(4, merge(NEW)));
    says(stores(4, merged()));
    nothingIsOpen();
  }

  @Test
  void aReplicaThatLosesALargeValueAfterItHasSentTheVersionNoLongerCounts() {
    var large = then(OLD, "longer than sixteen bytes", 9, 3);
    ask(read(Level.QUORUM));
    stores(1, held(OLD));
    says(answers(2, heldVersion(large.version())), send(SECOND, 3, fetch()));
    says(answers(3, catchingUp(OLD)), send(THIRD, 4, fetchIfSmall()));
    says(answers(4, heldVersion(large.version())), send(THIRD, 5, fetch()));
    answers(5, held(large));
    says(stores(6, merged()), reply(found(large)), announce(Event.REPAIRED_BEHIND), send(SECOND, 8, merge(large)));
  }

  @Test
  void aQuorumOfReplicasThatCatchUpIsRefused() {
    ask(read(Level.QUORUM));
    stores(1, catchingUp(NEW));
    says(answers(2, catchingUp(NEW)),
        reply(refused("read level quorum needs 2 replicas, 0 answered, 2 are catching up")));
    nothingIsOpen();
  }

  @Test
  void atLevelOneAReplicaThatCatchesUpAnswersOnlyIfNoOtherCan() {
    ask(read(Level.ONE));
    says(stores(1, catchingUp(OLD)), send(SECOND, 2, fetchWeaklyIfSmall()));
    says(answers(2, held(NEW)), reply(found(NEW, 1)), announce(Event.REPAIRED_BEHIND), store(3, merge(NEW)));
    stores(3, merged());
    ask(read(Level.ONE));
    stores(5, catchingUp(OLD));
    answers(6, failed(Cause.DISK, "broken"));
    says(answers(7, failed(Cause.DISK, "broken")), reply(found(OLD, 1)));
    nothingIsOpen();
  }

  @Test
  void aReplicaThatCatchesUpIsAskedLastForAWhile() {
    ask(read(Level.QUORUM));
    stores(1, held(NEW));
    answers(2, catchingUp(NEW));
    answers(3, held(NEW));
    says(ask(read(Level.QUORUM)), store(5, fetch()), send(THIRD, 6, fetchIfSmall()));
    now = now.plus(PeerEstimates.CATCHING_UP_MILLIS);
    says(ask(readTwo()), store(8, fetch()), send(SECOND, 9, fetchIfSmall()));
  }

  @Test
  void aReplicaThatHasJustComeUpIsAskedLastForAWhile() {
    ask(read(Level.QUORUM));
    stores(1, held(NEW));
    answers(2, held(NEW));
    coordinator.onPeerDown(SECOND, now);
    coordinator.onPeerUp(SECOND);
    says(ask(read(Level.QUORUM)), store(4, fetch()), send(THIRD, 5, fetchIfSmall()));
    now = now.plus(PeerEstimates.NEW_TIMEOUTS * TIMEOUT - 1);
    says(ask(readTwo()), store(7, fetch()), send(THIRD, 8, fetchIfSmall()));
    now = now.plus(1);
    says(ask(readLatest()), store(10, fetch()), send(SECOND, 11, fetchIfSmall()));
  }

  @Test
  void aNodeThatCatchesUpItselfAsksTheOthersFirst() {
    ask(read(Level.ONE));
    stores(1, catchingUp(OLD));
    answers(2, held(NEW));
    stores(3, merged());
    says(ask(read(Level.QUORUM)), send(SECOND, 5, fetch()), send(THIRD, 6, fetchIfSmall()));
  }

  @Test
  void aReplicaThatCatchesUpIsAskedBeforeASlowOne() {
    ask(read(Level.QUORUM));
    stores(1, held(NEW));
    answers(2, catchingUp(NEW));
    afterMillis(LATE + 8);
    says(ask(readTwo()), announce(Event.SLOW_PASSED_OVER), store(5, fetch()),
        send(SECOND, 6, fetchIfSmall()));
  }

  private static StoreAnswer catchingUp(StoredRecord record) {
    return new StoreAnswer.CatchingUp(held(record));
  }

  private static Outcome refused(String detail) {
    return new Outcome.Refused(Reason.READ_LEVEL, detail);
  }

  private static NodeId other(Ring ring, int place) {
    List<NodeId> nodes = ring.preferenceList(KEY.slot()).nodes();
    return nodes.stream().filter(node -> !node.equals(SELF)).toList().get(place);
  }
}
