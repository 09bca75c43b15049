package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.batch.Proposal;
import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.PeerMessage;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.storage.BatchStep;
import dev.torc.cluster.storage.StoreStep;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node makes a second attempt for a command whose first attempt has taken effect. */
class AppliedOnceTest {
  private static final String KEY = "k";
  private final Schedule test = new Schedule().begin(3, false, KEY).withQuickDisks();
  private final int[] replicas = test.replicas(KEY);
  private final int node = replicas[2];

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSetOverAnUnseenListDoesNotReturnAfterABatchHasDeletedIt(boolean isDeletedBeforeTheRead) {
    var toNode = test.hold((from, effect) -> effect instanceof Effect.Send send
        && test.cluster.indexOf(send.to()) == node);
    test.send(replicas[0], "RPUSH k a").outcome();
    test.pass(10);
    toNode.drop();
    var second = test.hold((from, effect) -> from.index() == node && (isDeletedBeforeTheRead
        ? SimNode.stepOf(effect).filter(StoreStep.Fetch.class::isInstance).isPresent()
        : isSecondWrite(effect)));
    var set = test.set(node, KEY, "v");
    second.awaitOne();
    assertThat(test.send(replicas[0], "GETDEL k").reply()).contains("v");
    second.release();
    assertThat(set.outcome()).isInstanceOf(Outcome.Written.class);
    assertThat(test.get(replicas[0], KEY).reply()).isEqualTo("nil");
  }

  private static boolean isSecondWrite(Effect effect) {
    return isForward(effect) || SimNode.stepOf(effect).filter(step -> step instanceof BatchStep.Prepare
        || (step instanceof StoreStep.Put put && put.causality().context().isPresent())).isPresent();
  }

  private static boolean isForward(Effect effect) {
    return effect instanceof Effect.Send send && send.message() instanceof PeerMessage.Forward;
  }

  /** A replica that lacks the list refuses the second batch. After that conflict, the node passes the request on. */
  @Test
  void aPopThatWasPassedOnInVainFindsTheReplyOfItsUndecidedBatch() {
    var firstVotes = test.hold(BatchStep.Prepare.class, Schedule.ANY, replicas[1]);
    var outcomes = test.hold(BatchStep.End.class, Schedule.ANY, replicas[1]);
    var repairs = test.hold(StoreStep.Merge.class, Schedule.ANY, replicas[1]);
    test.send(replicas[0], "RPUSH k job").outcome();
    test.pass(10);
    var recovery = test.hold((from, effect) -> SimNode.stepOf(effect).filter(
        step -> step instanceof BatchStep.Accept it && it.proposal().ballot() != Proposal.EXECUTOR).isPresent());
    var overtaken = test.hold(BatchStep.Accept.class, node);
    var passedOn = test.hold((from, effect) -> from.index() == node && isForward(effect));
    var pop = test.sendAlone(node, "LPOP k");
    recovery.awaitOne();
    firstVotes.drop();
    var secondVote = test.hold(BatchStep.Prepare.class, node, replicas[0]);
    overtaken.release();
    passedOn.awaitOne();
    List.of(secondVote, outcomes, repairs, recovery).forEach(Schedule.Hold::release);
    test.pass(50);
    test.part(node, replicas[0]);
    assertThat(pop.reply()).contains("job");
  }
}
