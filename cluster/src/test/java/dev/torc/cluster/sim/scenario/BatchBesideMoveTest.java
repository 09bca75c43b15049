package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.batch.Batch;
import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimNode;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * A batch is sent to the owners of its key, and arrives after the next owner has copied the slot. If the owners still
 * voted for it, a majority of the next owners could lack it.
 */
class BatchBesideMoveTest {
  private static final String KEY = "key14";

  /** Takes each batch for one of the present epoch, and sets no fence. */
  private static final class TakesOldBatches extends Schedule {
    @Override
    public BatchStep toLedger(SimNode node, BatchStep step) {
      if (step instanceof BatchStep.Prepare(var batch, var isRepeated, var isNear, var bid)) {
        var it = batch.header();
        return new BatchStep.Prepare(
            new Batch(new BatchHeader(it.id(), node.ring().epoch(), it.stampMillis(), it.deadlineMillis(),
                it.keepMillis(), it.patienceMillis(), it.places(), it.voters()), batch.keys(), batch.replies()),
            isRepeated, isNear, bid);
      }
      return step instanceof BatchStep.Fence it ? new BatchStep.Fence(it.slots(), 0, it.after()) : step;
    }
  }

  @Test
  void theNextCommandFollowsIt() {
    assertThat(run(new Schedule())).isEqualTo(":2");
  }

  @Test
  void itDoesNotIfTheOwnersTakeBatchesOfAnOlderEpoch() {
    assertThat(run(new TakesOldBatches())).isEqualTo(":1");
  }

  /** No batch passes, as while two next owners copy the slot. */
  @Test
  void aContendedWriteIsPlainWhileItsSlotMoves() {
    var test = new Schedule().begin(4, true, KEY);
    int[] replicas = test.replicas(KEY);
    var node = test.cluster.node(replicas[0]);
    var contention = new BatchStep.LongClaim(new BatchStep.Claim(1, 0, 0, List.of(Schedule.key(KEY)), 0));
    node.perform(new Effect.Store(Effect.Store.UNANSWERED, contention));
    test.pass(100);
    var client = test.connect(replicas[0]);
    assertThat(test.call(client, "SET " + KEY + " 1")).containsExactly("+OK");
    test.hold(SlotStep.IsReady.class, Schedule.ANY);
    test.hold(BatchStep.Prepare.class, Schedule.ANY);

    node.topology().change(new OperatorChange.Stand(test.cluster.node(replicas[2]).id(), TopologyMember.Standing.OUT));
    test.passUntil(() -> node.ring().preferenceList(Schedule.key(KEY).slot()).isMoving());
    var replies = test.pipe(client, "SET " + KEY + " 2");
    test.passUntil(() -> !replies.isEmpty());
    assertThat(replies).containsExactly("+OK");
  }

  @Test
  void aCommandWhoseVotesOutlastItsDeadlineIsAppliedOnce() {
    var test = moving();
    var votes = test.hold(BatchStep.Prepare.class, Schedule.ANY);
    var first = test.send(test.replicas(KEY)[0], "INCR " + KEY);
    test.pass(2 * test.timeoutMillis + 50);
    votes.release();
    assertThat(first.reply()).isEqualTo(":1");
    assertThat(test.send(test.replicas(KEY)[0], "INCR " + KEY).reply()).isEqualTo(":2");
  }

  @Test
  void aCommandGetsNoMoreTimeForAnOwnerWhoseDiskFails() {
    var test = moving();
    int[] owners = test.replicas(KEY);
    test.cluster.node(owners[0]).coordinator().onFitness(test.cluster.node(owners[1]).id(),
        Fitness.of(Fitness.Trouble.DISK_FAILING));
    test.hold(BatchStep.Prepare.class, Schedule.ANY);
    var sent = List.of(test.send(owners[0], "INCR " + KEY), test.send(owners[0], "INCR " + KEY));
    test.pass(2 * test.timeoutMillis + 50);
    assertThat(sent).allMatch(Schedule.Sent::isAnswered);
  }

  /** The slot of the key stays with both sets of owners. */
  private static Schedule moving() {
    var test = new Schedule();
    test.timeoutMillis = 1_000;
    test.begin(4, true, KEY).withQuickDisks().hold(SlotStep.IsReady.class, Schedule.ANY);
    var leaves = test.cluster.node(test.replicas(KEY)[2]);
    leaves.topology().change(new OperatorChange.Stand(leaves.id(), TopologyMember.Standing.OUT));
    test.passUntil(() -> test.cluster.nodes().stream()
        .allMatch(node -> node.ring().preferenceList(Schedule.key(KEY).slot()).isMoving()));
    return test;
  }

  private static String run(Schedule test) {
    test.begin(4, true, KEY);
    int executor = test.replicas(KEY)[0];
    int misses = test.replicas(KEY)[1];
    var leaves = test.cluster.node(test.replicas(KEY)[2]);
    int[] before = test.replicas(KEY);
    int isNew = IntStream.range(0, 4).filter(node -> IntStream.of(before).noneMatch(it -> it == node)).findFirst()
        .orElseThrow();
    long epoch = test.cluster.ring().epoch();
    // The slot stays with both sets of owners, and no record is passed on.
    var ready = test.hold(SlotStep.IsReady.class, Schedule.ANY);
    test.hold(StoreStep.Merge.class, Schedule.ANY);
    test.hold((node, effect) -> node.index() == misses && effect instanceof Effect.Store
        && SimNode.stepOf(effect).orElseThrow() instanceof BatchStep step
        && (step instanceof BatchStep.Prepare prepare && prepare.batch().header().epoch() == epoch
            || step instanceof BatchStep.End end
                && end.batch().filter(it -> it.header().epoch() == epoch).isPresent()));
    var late = test.hold(BatchStep.Prepare.class, executor);
    var first = test.send(executor, "INCR " + KEY);
    late.awaitOne();
    test.cluster.node(misses).topology().change(new OperatorChange.Stand(leaves.id(), TopologyMember.Standing.OUT));
    test.pass(3_000);
    assertThat(test.cluster.node(isNew).disk().store().gainedIn(Schedule.key(KEY).slot())).isPositive();
    assertThat(test.cluster.node(isNew).disk().store().isCatchingUp()).isFalse();
    late.release();
    assertThat(first.reply()).isEqualTo(":1");
    ready.release();
    test.passUntil(() -> !test.cluster.node(isNew).ring().preferenceList(Schedule.key(KEY).slot()).isMoving());
    test.pass(100);
    test.part(executor, misses);
    test.part(executor, isNew);
    test.pass(1_500);
    return test.send(isNew, "INCR " + KEY).reply();
  }
}
