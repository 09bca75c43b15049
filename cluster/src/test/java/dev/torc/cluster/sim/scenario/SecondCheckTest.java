package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.sim.cluster.SimNode;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * A read of the keys A and B finds a plain write of A that only its executor has. B is checked first, and then written.
 * After that, a plain read of A still finds no value. So the old B and the new A never existed together.
 */
class SecondCheckTest {
  private static final List<String> NAMES = IntStream.range(0, 50).mapToObj(i -> "k" + i).toList();

  /** Each replica passes a check that it has passed before. */
  private static final class OneRound extends Schedule {
    private final Set<String> asked = new TreeSet<>();

    @Override
    public BatchStep toLedger(SimNode node, BatchStep step) {
      return step instanceof BatchStep.Check it && !asked.add(node.index() + " " + it)
          ? new BatchStep.Check(it.epoch(), List.of(), false)
          : step;
    }
  }

  @Test
  void theSecondRoundFindsTheChange() {
    assertThat(read(new Schedule())).isEqualTo("*2 $3 new $3 new");
  }

  @Test
  void oneRoundShowsAStateThatNeverExisted() {
    assertThat(read(new OneRound())).isEqualTo("*2 $3 new $-1");
  }

  private static String read(Schedule test) {
    test.begin(5, false, NAMES.toArray(String[]::new));
    var a = NAMES.getFirst();
    var ofA = IntStream.of(test.replicas(a)).boxed().toList();
    var b = NAMES.stream().filter(it -> IntStream.of(test.replicas(it)).filter(ofA::contains).count() == 1).findFirst()
        .orElseThrow();
    var ofB = IntStream.of(test.replicas(b)).boxed().toList();
    int reader = ofA.stream().filter(it -> !ofB.contains(it)).findFirst().orElseThrow();
    int[] others = ofA.stream().filter(it -> it != reader).mapToInt(it -> it).toArray();
    int writer = ofB.stream().filter(it -> !ofA.contains(it)).findFirst().orElseThrow();

    var copies = test.hold(StoreStep.Merge.class, reader, others);
    test.set(reader, a, "new");
    copies.awaitOne();
    var checks = test.hold(BatchStep.Check.class, reader, others);
    var both = test.send(reader, "MGET " + a + " " + b);
    test.pass(400);
    assertThat(test.set(writer, b, "new").outcome()).isInstanceOf(Outcome.Written.class);
    test.hold(StoreStep.Fetch.class, others[0], reader);
    assertThat(test.get(others[0], a).reply()).isEqualTo("nil");
    copies.release();
    test.pass(400);
    checks.release();
    return both.reply();
  }
}
