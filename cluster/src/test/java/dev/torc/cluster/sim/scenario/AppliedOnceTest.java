package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.batch.Proposal;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node makes a second attempt for a command whose first attempt has taken effect. */
class AppliedOnceTest {
  private static final String KEY = "k";
  private final Schedule test = new Schedule().begin(3, false, KEY).withQuickDisks();
  private final int[] replicas = test.replicas(KEY);
  private final int node = replicas[2];

  private static boolean isForward(Effect effect) {
    return effect instanceof Effect.Send send && send.message() instanceof PeerMessage.Forward;
  }

  /** A replica that lacks the list refuses the second batch. After that conflict, the request goes to its anchor. */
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
    passedOn.drop();
    List.of(secondVote, outcomes, repairs, recovery).forEach(Schedule.Hold::release);
    test.pass(50);
    test.part(node, replicas[0]);
    assertThat(pop.reply()).contains("job");
  }
}
