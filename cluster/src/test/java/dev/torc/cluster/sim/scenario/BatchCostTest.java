package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimNode;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What one batch sends on a healthy cluster. {@code LedgerWorkerTest} counts the work of a replica. */
class BatchCostTest {
  private final Schedule test = new Schedule().begin(3, false, "a").withQuickDisks();

  @Test
  void eachReplicaGetsTwoStepsAndAllShareOneEncoding() {
    var sent = test.watch((node, effect) -> node.index() == 0
        && SimNode.stepOf(effect).filter(BatchStep.class::isInstance).isPresent());
    assertThat(test.sendAlone(0, "HSET a field value").reply()).isEqualTo(":1");
    var steps = sent.stream().flatMap(effect -> SimNode.stepOf(effect).stream())
        .filter(step -> !(step instanceof BatchStep.Review)).toList();
    var encoded = ((BatchStep.Prepare) steps.getFirst()).batch().encoded();
    assertThat(encoded.size()).isPositive();
    assertThat(steps).hasSize(6).filteredOn(BatchStep.Prepare.class::isInstance).hasSize(3)
        .allSatisfy(step -> assertThat(((BatchStep.Prepare) step).batch().encoded()).isSameAs(encoded));
  }

  @Test
  void batchesGrowWithTheLoad() {
    assertThat(requestsOfBatch(1)).isOne();
    double ofSix = requestsOfBatch(6);
    assertThat(ofSix).isGreaterThan(1);
    assertThat(requestsOfBatch(48)).isGreaterThan(4 * ofSix);
  }

  private static double requestsOfBatch(int clients) {
    var wan = new Wan();
    wan.loops = 4;
    wan.regions(0, 0, 0);
    IntStream.range(0, clients).forEach(i -> wan.client(wan.connect(i % 3), 1, turn -> "HSET h" + i + " f " + turn));
    wan.pass(2_000);
    wan.stopClients();
    double requests = wan.count(Effect.Event.STRONG);
    return requests / (requests - wan.count(Effect.Event.STRONG_JOINED));
  }

  /** An open batch needs a majority of each key. So a key must not depend on the nodes of an unrelated one. */
  @Test
  void independentWritesShareABatchOnlyWithTheSameReplicas() {
    var pipelines = new Pipelines(6, 1, true);
    var sent = pipelines.watch((node, effect) -> SimNode.stepOf(effect).orElse(null) instanceof BatchStep.Prepare);
    var result = pipelines.run(pipelines.connect(0).atClusterPort(), "SET k%d 1"::formatted);

    assertThat(result.replies()).containsOnly("+OK");
    assertThat(sent.stream().map(effect -> ((BatchStep.Prepare) SimNode.stepOf(effect).orElseThrow()).batch()))
        .anyMatch(batch -> batch.replies().size() > 1).allMatch(batch -> batch.header().voters().size() == 3);
  }

  /** Each of these effects goes to another thread, and its answer comes back. */
  @Test
  void theEventLoopsHandOffOneRoundAndThreeVotes() {
    var rounds = test.watch((node, effect) -> effect instanceof Effect.Execute);
    var answered = test.watch((node, effect) -> effect instanceof Effect.Store store && !store.isBackground()
        && store.ticket() != Effect.Store.UNANSWERED
        && SimNode.stepOf(effect).filter(BatchStep.class::isInstance).isPresent());
    assertThat(test.sendAlone(0, "HSET a field value").reply()).isEqualTo(":1");
    assertThat(rounds).hasSize(1);
    assertThat(answered).hasSize(3);
  }
}
