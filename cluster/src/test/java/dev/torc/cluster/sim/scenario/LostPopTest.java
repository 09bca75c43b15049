package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.batch.KeptReply;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.path.port.Witnesses;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A client pops at a Sentinel master, which fails at each moment of that pop. */
class LostPopTest {
  private static final int MOMENTS = 25;

  private Schedule schedule;
  private boolean hasFailed;

  private SimConnection master(int node, boolean hasWitnesses) {
    schedule = new Schedule();
    schedule.timeoutMillis = 2_000;
    schedule.begin(3, false, "none", "jobs").withQuickDisks();
    hasFailed = false;
    var loops = IntStream.range(0, 3).mapToObj(schedule::connect).toList();
    schedule.call(loops.get(node), "RPUSH jobs a b c");
    loops.get(node).receipts().connect(new Witnesses() {
      @Override
      public boolean areNeeded() {
        return hasWitnesses;
      }

      @Override
      public void send(NodeId to, Bytes notice) {
        if (schedule.cluster.indexOf(to) != node) {
          loops.get(schedule.cluster.indexOf(to)).receipts().onNotice(notice, () -> hasFailed);
        }
      }
    });
    return loops.get(node);
  }

  /** Whether the client has got the job, and what is left. */
  private String afterFailureAt(int millis, boolean hasWitnesses) {
    int node = millis % 3;
    var reply = pop(master(node, hasWitnesses));
    schedule.pass(millis);
    boolean hasJob = reply.contains("*2 $4 jobs $1 c");
    schedule.cluster.node(node).stop(false);
    schedule.pass(1_000);
    hasFailed = true;
    schedule.pass(2_000);
    var left = schedule.call(schedule.connect((node + 1) % 3), "LRANGE jobs 0 -1");
    assertThat(schedule.cluster.violations().found()).isEmpty();
    return hasJob + " " + left.getFirst().replaceAll("[^a-c]", "");
  }

  private List<String> pop(SimConnection client) {
    return schedule.pipe(client, "BRPOP none jobs 1");
  }

  @Test
  void theClientHasTheJobOrItIsBackInItsPlaceOnce() {
    assertThat(IntStream.range(0, MOMENTS).mapToObj(millis -> afterFailureAt(millis, true)))
        .contains("false abc", "true ab").isSubsetOf("false abc", "true ab", "true abc");
  }

  @Test
  void withoutReceiptsAJobIsLost() {
    assertThat(IntStream.range(0, MOMENTS).anyMatch(millis -> afterFailureAt(millis, false).equals("false ab")))
        .isTrue();
  }

  /** The reply, and what is left, if the master is cut off for so long while the pop gets its votes. */
  private String afterPartitionOf(long millis) {
    return afterPartitionOf(millis, master(0, true));
  }

  private String afterPartitionOf(long millis, SimConnection client) {
    var answers = schedule.hold((node, effect) -> effect instanceof Effect.Answer sent
        && sent.message() instanceof PeerMessage.Performed performed && performed.answer() instanceof BatchAnswer.Yes);
    var replies = pop(client);
    answers.awaitOne();
    schedule.pass(20);
    IntStream.of(1, 2).forEach(other -> schedule.part(0, other));
    answers.drop();
    schedule.pass(millis);
    schedule.cluster.network().heal();
    schedule.pass(10_000);
    return replies.getFirst() + " " + schedule.call(schedule.connect(1), "LLEN jobs").getFirst();
  }

  @Test
  void aDoubtThatIsResolvedCostsNeitherAJobNorAnError() {
    assertThat(afterPartitionOf(5_000)).isIn("*-1 :3", "*2 $4 jobs $1 c :2");
  }

  @Test
  void aDoubtThatIsNotResolvedInTimeIsAnError() {
    assertThat(afterPartitionOf(25_000)).startsWith("-UNCERTAIN");
  }

  @Test
  void aDoubtAboutAJobThatReplicasDoNotKeepIsAnErrorAndCostsNoFurtherJob() {
    var client = master(0, true);
    schedule.call(client, "RPUSH jobs " + "x".repeat(KeptReply.MOST_BYTES + 1));
    schedule.pass(1_000);

    assertThat(afterPartitionOf(5_000, client).replaceAll("x{9,}", "job")).startsWith("-UNCERTAIN").endsWith(" :3");
  }

  @Test
  void aPopWithAReceiptKeepsItsPlaceInAPipeline() {
    var client = master(0, true);
    assertThat(schedule.call(client, "RPUSH jobs d", "BRPOP jobs 1")).containsExactly(":4", "*2 $4 jobs $1 d");
  }
}
