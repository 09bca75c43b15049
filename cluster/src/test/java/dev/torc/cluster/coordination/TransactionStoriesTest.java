package dev.torc.cluster.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.change.Age;
import dev.torc.cluster.change.Change;
import dev.torc.cluster.change.ChangeResult;
import dev.torc.cluster.change.LockChange;
import dev.torc.cluster.change.LockResult;
import dev.torc.cluster.change.Register;
import dev.torc.cluster.change.TransactionChange;
import dev.torc.cluster.change.TransactionId;
import dev.torc.cluster.message.Format;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.message.Terms;
import dev.torc.cluster.paxos.AcceptorState;
import dev.torc.cluster.ring.Key;
import dev.torc.cluster.storage.AcceptorStep;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.version.Content;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Condition;
import dev.torc.protocol.command.Errors;
import dev.torc.protocol.command.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Transactions on three nodes, one of which dies at a critical step. */
class TransactionStoriesTest {
  private static final Key A = Key.of(Bytes.of("{t}a"));
  private static final Key B = Key.of(Bytes.of("{t}b"));
  private static final Request MOVE_A_TO_B = all(new TransactionChange.Rename(false), B, A);
  private static final Request SET_A = Request.Write.blind(A, Content.of(Bytes.of("new")), Level.QUORUM);
  private static final ChangeResult DONE = new ChangeResult.Done(true, Optional.empty());
  private static final ChangeResult NOT_DONE = new ChangeResult.Done(false, Optional.empty());

  private ThreeNodes nodes = new ThreeNodes();
  private final int proposer = nodes.proposer(A.slot());
  private final int other = (proposer + 1) % 3;
  private final int third = (proposer + 2) % 3;

  @Test
  void aValueMovesOnceAndIsThenUnderItsNewNameOnly() {
    put(A, "1");
    assertThat(result(other, MOVE_A_TO_B)).isEqualTo(DONE);
    assertThat(read(third, A)).isEmpty();
    assertThat(read(third, B)).hasValue("1");
    assertThat(result(other, MOVE_A_TO_B)).isEqualTo(new ChangeResult.Refused(Errors.NO_SUCH_KEY));
    nothingIsLeft();
  }

  @Test
  void aMoveOrCopyReplacesAValueOnlyOnRequest() {
    put(A, "1");
    put(B, "2");
    assertThat(result(other, all(new TransactionChange.Rename(true), B, A))).isEqualTo(NOT_DONE);
    assertThat(result(other, all(new TransactionChange.Copy(false), B, A))).isEqualTo(NOT_DONE);
    assertThat(read(third, B)).hasValue("2");
    assertThat(result(other, all(new TransactionChange.Copy(true), B, A))).isEqualTo(DONE);
    assertThat(read(third, A)).hasValue("1");
    assertThat(read(third, B)).hasValue("1");
    nothingIsLeft();
  }

  @Test
  void allAreSetOrNone() {
    var set = all(new TransactionChange.MSetNx(List.of(Bytes.of("1"), Bytes.of("2"))), A, B);
    put(B, "0");
    assertThat(result(third, set)).isEqualTo(NOT_DONE);
    assertThat(read(other, A)).isEmpty();
    nodes.ask(other, new Request.Strong(B, new Change.Remove(Condition.ALWAYS, false), Terms.of(Level.STRONG)));
    assertThat(result(third, set)).isEqualTo(DONE);
    assertThat(read(other, A)).hasValue("1");
    assertThat(read(other, B)).hasValue("2");
    nothingIsLeft();
  }

  @Test
  void theNextOperationOnAKeyFinishesADecidedTransaction() {
    put(A, "1");
    nodes.dieAt(settling(A));
    nodes.start(proposer, MOVE_A_TO_B);
    nodes.run();
    assertThat(nodes.isDead(proposer)).isTrue();
    assertThat(read(third, A)).isEmpty();
    assertThat(read(other, B)).hasValue("1");
  }

  /** Its own attempt would answer that there is no such key. */
  @Test
  void ifItsCoordinatorDiesAfterTheDecisionTheNextReplicaFindsTheResult() {
    put(A, "1");
    assertThat(dies(proposer, settling(A))).isEqualTo(DONE);
    assertThat(read(third, A)).isEmpty();
    assertThat(read(other, B)).hasValue("1");
  }

  /** The next attempt finds the result when it has locked the keys. Then it cannot release its locks in time. */
  @Test
  void aResultThatWasFoundStaysTheAnswerAtTheTimeout() {
    put(A, "1");
    var attempts = new ArrayList<TransactionId>();
    nodes.dropEach(step -> {
      if (locks(A).test(step)) {
        attempts.add(((AcceptorStep.Accept) step).results().locks().lock().orElseThrow().transaction());
      }
      return settling(A).test(step) && attempts.stream().distinct().count() > 1;
    });
    assertThat(dies(proposer, settling(A))).isEqualTo(DONE);
  }

  @Test
  void ifItsCoordinatorDiesBeforeTheDecisionTheNextReplicaBeginsAgainAtOnce() {
    put(A, "1");
    put(B, "2");
    assertThat(dies(proposer, deciding(B))).isEqualTo(DONE);
    assertThat(read(third, A)).isEmpty();
    assertThat(read(third, B)).hasValue("1");
  }

  @Test
  void aReadThatSeesTheOneKeyMovedSeesTheOtherMoved() {
    put(A, "1");
    dies(proposer, settling(A));
    assertThat(read(third, B)).hasValue("1");
    assertThat(read(other, A)).isEmpty();
  }

  @Test
  void anUndecidedTransactionIsAbortedAfterItsDeadline() {
    put(A, "1");
    put(B, "2");
    nodes.dieAt(deciding(B));
    nodes.start(proposer, MOVE_A_TO_B);
    nodes.run();
    assertThat(read(third, A)).hasValue("1");
    assertThat(read(third, B)).hasValue("2");
    assertThat(result(other, MOVE_A_TO_B)).isEqualTo(DONE);
    assertThat(read(third, B)).hasValue("1");
  }

  @Test
  void aReplicaFinishesADecidedTransactionWithoutARequest() {
    put(A, "1");
    dies(proposer, settling(A));
    for (int i = 0; i < 5 * ThreeNodes.TIMEOUT / 10; i++) {
      nodes.pass(10);
    }
    assertThat(value(nodes.ask(other, new Request.Read(A, Level.QUORUM)))).isEmpty();
    for (int node : new int[] {other, third}) {
      assertThat(nodes.coordinator(node).open()).isZero();
      assertThat(nodes.store(node).acceptors().get(A).results().locks().isNone()).isTrue();
      assertThat(nodes.store(node).acceptors().get(B).results().locks().isNone()).isTrue();
    }
  }

  @Test
  void twoTransactionsOnTheSameKeysBothEnd() {
    put(A, "1");
    put(B, "2");
    long there = nodes.start(other, MOVE_A_TO_B);
    long back = nodes.start(third, all(new TransactionChange.Rename(false), A, B));
    nodes.run();
    for (int i = 0; i < ThreeNodes.TIMEOUT / 10; i++) {
      nodes.pass(10);
    }
    assertThat(nodes.outcome(there)).isInstanceOf(Outcome.Changed.class);
    assertThat(nodes.outcome(back)).isInstanceOf(Outcome.Changed.class);
    assertThat(read(other, A).isPresent()).isNotEqualTo(read(other, B).isPresent());
    nothingIsLeft();
  }

  @Test
  void aSetThatIsAcknowledgedDuringAMoveIsKept() {
    put(A, "1");
    var set = duringDecision(A, MOVE_A_TO_B);
    assertThat(set).isInstanceOf(Outcome.Written.class);
    assertThat(read(third, A)).hasValue("new");
    assertThat(read(other, B)).hasValue("1");
    nothingIsLeft();
  }

  @Test
  void aSetThatIsAcknowledgedWhileAllAreSetIsKept() {
    var all = all(new TransactionChange.MSetNx(List.of(Bytes.of("1"), Bytes.of("2"))), A, B);
    for (var key : List.of(A, B)) {
      nodes = new ThreeNodes();
      assertThat(duringDecision(key, all)).isInstanceOf(Outcome.Written.class);
      assertThat(read(third, key)).hasValue("new");
    }
  }

  @Test
  void aSetAfterTheDecisionIsKeptThoughAnotherNodeFinishesTheMove() {
    put(A, "1");
    dies(proposer, settling(A));
    assertThat(nodes.ask(other, SET_A)).isInstanceOf(Outcome.Written.class);
    assertThat(read(third, A)).hasValue("new");
    assertThat(read(other, B)).hasValue("1");
  }

  @Test
  void anOrdinaryReadThatSeesTheOneKeyMovedSeesTheOtherMoved() {
    for (var level : List.of(Level.SLOPPY, Level.QUORUM)) {
      nodes = new ThreeNodes();
      put(A, "1");
      dies(proposer, settling(A));
      assertThat(value(nodes.ask(third, new Request.Read(B, Level.QUORUM)))).hasValue("1");
      assertThat(value(nodes.ask(other, new Request.Read(A, level)))).isEmpty();
    }
  }

  @Test
  void anOrdinaryReadDoesNotWaitForATransaction() {
    put(A, "1");
    put(B, "2");
    nodes.dieAt(deciding(B));
    nodes.start(proposer, MOVE_A_TO_B);
    nodes.run();
    long read = nodes.start(third, new Request.Read(A, Level.QUORUM));
    nodes.run();
    assertThat(value(nodes.outcome(read))).hasValue("1");
  }

  @Test
  void noOtherKeyIsLockedBeforeThePrimary() {
    put(A, "1");
    var early = new ArrayList<StoreStep>();
    nodes.dieAt(step -> {
      if (locks(A).test(step) && holders(B) < 2) {
        early.add(step);
      }
      return false;
    });
    assertThat(result(other, MOVE_A_TO_B)).isEqualTo(DONE);
    assertThat(early).isEmpty();
  }

  /** Otherwise two transactions could each wait for a key of the other. */
  @Test
  void aTransactionHoldsNoLockWhileItWaitsForAnOlderOne() {
    var older = holdA(Age.OLDEST);
    long move = nodes.start(other, MOVE_A_TO_B);
    nodes.run();
    assertThat(holders(B)).isZero();
    result(third, new Request.Strong(A, LockChange.Settle.release(older), Terms.of(Level.STRONG)));
    for (int i = 0; i < ThreeNodes.TIMEOUT / 20; i++) {
      nodes.pass(10);
    }
    assertThat(nodes.outcome(move)).isInstanceOf(Outcome.Changed.class);
  }

  @Test
  void aTransactionAbortsAYoungerOneAtOnce() {
    holdA(Age.YOUNGEST);
    long move = nodes.start(other, MOVE_A_TO_B);
    nodes.run();
    assertThat(nodes.outcome(move)).isInstanceOf(Outcome.Changed.class);
  }

  /** A transaction of another process locks the key A as its primary, and has no deadline. */
  private TransactionId holdA(Age age) {
    put(A, "1");
    var id = new TransactionId(1, 1);
    var lock = new LockChange.Lock(id, age, new Register(A, 0), Long.MAX_VALUE / 2, List.of());
    assertThat(result(third, new Request.Strong(A, lock, Terms.of(Level.STRONG))))
        .isInstanceOf(LockResult.Locked.class);
    return id;
  }

  /** Another node aborts the transaction while it locks its keys. Its next attempt must not be taken for the first. */
  @Test
  void eachAttemptHasANewId() {
    assertThat(attempts(MOVE_A_TO_B, DONE)).hasSize(2);
  }

  /** It had not held all keys at one time, so what it has read may be no state that ever was. */
  @Test
  void aTransactionThatOnlyReadsBeginsAgainIfItHasLostItsLocks() {
    assertThat(attempts(all(new TransactionChange.Copy(false), B, A), NOT_DONE)).hasSize(2);
  }

  /** The ids under which the transaction locks its primary key, which loses its first lock. */
  private List<TransactionId> attempts(Request transaction, ChangeResult expected) {
    put(A, "1");
    put(B, "2");
    var ids = new ArrayList<TransactionId>();
    var aborts = new ArrayList<Long>();
    nodes.dieAt(step -> {
      if (locks(B).test(step)) {
        var lock = ((AcceptorStep.Accept) step).results().locks().lock().orElseThrow();
        if (!ids.contains(lock.transaction())) {
          ids.add(lock.transaction());
        }
      } else if (locks(A).test(step) && aborts.isEmpty()) {
        var abort = new LockChange.Resolve(ids.getFirst(), Age.OLDEST);
        aborts.add(nodes.start(third, new Request.Strong(B, abort, Terms.of(Level.STRONG))));
      }
      return false;
    });
    assertThat(result(other, transaction)).isEqualTo(expected);
    nothingIsLeft();
    return ids;
  }

  private static Predicate<StoreStep> locks(Key key) {
    return step -> step instanceof AcceptorStep.Accept it && it.key().equals(key)
        && it.results().locks().lock().isPresent();
  }

  /** How many replicas hold a lock of the key. */
  private long holders(Key key) {
    return IntStream.range(0, 3).filter(node -> nodes.store(node).acceptors().getOrDefault(key, AcceptorState.EMPTY)
        .results().locks().lock().isPresent()).count();
  }

  /**
   * Until the last node is upgraded, locks have no stamp, and a transaction supersedes all that its keys hold at its
   * end.
   */
  @Test
  void inTheFirstFormatLocksHaveTheirOldForm() {
    nodes = new ThreeNodes(Format.FIRST);
    put(A, "1");
    dies(proposer, deciding(B));
    for (int node : new int[] {other, third}) {
      var lock = nodes.store(node).acceptors().get(A).results().locks().lock().orElseThrow();
      assertThat(lock.stamp()).isEmpty();
    }
    assertThat(result(other, MOVE_A_TO_B)).isEqualTo(DONE);
    assertThat(read(third, B)).hasValue("1");
  }

  /** The outcome of an ordinary write that another node gets while the transaction holds all its keys. */
  private Outcome duringDecision(Key raced, Request operation) {
    var request = new long[] {-1};
    nodes.dieAt(step -> {
      if (request[0] < 0 && deciding(operation.equals(MOVE_A_TO_B) ? B : A).test(step)) {
        request[0] = nodes.start(other, Request.Write.blind(raced, Content.of(Bytes.of("new")), Level.QUORUM));
      }
      return false;
    });
    assertThat(result(other, operation)).isEqualTo(DONE);
    return nodes.outcome(request[0]);
  }

  /** The other keys get their writes only after the decision, so this step is later. */
  private static Predicate<StoreStep> settling(Key key) {
    return step -> step instanceof AcceptorStep.Accept it && it.key().equals(key)
        && it.results().locks().isNone();
  }

  private static Predicate<StoreStep> deciding(Key primaryKey) {
    return step -> step instanceof AcceptorStep.Accept it && it.key().equals(primaryKey)
        && !it.results().locks().commits().isEmpty();
  }

  /** Another node gets the request for a move, and the coordinator of the move dies. Returns the result. */
  private ChangeResult dies(int node, Predicate<StoreStep> at) {
    nodes.dieAt(at);
    var result = result(other, MOVE_A_TO_B);
    assertThat(nodes.isDead(node)).isTrue();
    return result;
  }

  private void put(Key key, String value) {
    var put = new Change.SetIf(Content.of(Bytes.of(value)), false, Condition.ALWAYS, false);
    assertThat(result(other, new Request.Strong(key, put, Terms.of(Level.STRONG)))).isEqualTo(DONE);
  }

  private static Request all(TransactionChange transaction, Key... keys) {
    return Request.StrongAll.of(List.of(keys), transaction, Terms.of(Level.STRONG));
  }

  private ChangeResult result(int node, Request request) {
    return nodes.ask(node, request) instanceof Outcome.Changed changed ? changed.result() : null;
  }

  private Optional<String> read(int node, Key key) {
    return value(nodes.ask(node, new Request.Read(key, Level.STRONG)));
  }

  private static Optional<String> value(Outcome outcome) {
    assertThat(outcome).isInstanceOf(Outcome.Found.class);
    return ((Outcome.Found) outcome).record().latestLive(0).map(sibling -> sibling.content().value().text());
  }

  private void nothingIsLeft() {
    nodes.pass(ThreeNodes.TIMEOUT);
    for (int node = 0; node < 3; node++) {
      assertThat(nodes.coordinator(node).open()).isZero();
      assertThat(nodes.coordinator(node).openCalls()).isZero();
      for (var key : List.of(A, B)) {
        var state = nodes.store(node).acceptors().getOrDefault(key, AcceptorState.EMPTY);
        assertThat(state.results().locks().isNone()).isTrue();
      }
    }
  }
}
