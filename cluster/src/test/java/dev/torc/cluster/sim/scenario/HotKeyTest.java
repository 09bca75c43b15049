package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.environment.TestSize;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.ReadBound;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** All nodes read one key with a bound on its age. The oracle checks the age of each answer. */
@Tag("system")
class HotKeyTest {
  private static final String KEY = "hot";
  private static final int BOUND_MILLIS = 500;
  private static final int EVERY_MILLIS = 4;
  private static final Request.Read READ = new Request.Read(Schedule.key(KEY), Asked.terms(Level.ONE),
      new ReadBound(Context.NOTHING, BOUND_MILLIS, false));

  private final Schedule test = new Schedule();
  private int steps;

  static IntStream sizes() {
    return IntStream.of(5, TestSize.of(20, 100));
  }

  @ParameterizedTest
  @MethodSource("sizes")
  void theReplicasPerformAFewStepsForEachNodeAndBound(int nodes) {
    test.begin(nodes, false, KEY);
    // While a read is late, each node starts another one every 50 ms.
    test.cluster.nodes().forEach(node -> node.disk().ignoreTail(true));
    assertThat(test.set(0, KEY, "1").outcome()).isInstanceOf(Outcome.Written.class);
    read(READ, 1_000);
    test.hold((node, effect) -> {
      steps += effect instanceof Effect.Store && SimNode.stepOf(effect).orElseThrow() instanceof StoreStep.Fetch
          ? 1
          : 0;
      return false;
    });

    var reads = read(READ, 2 * BOUND_MILLIS);

    assertThat(reads).allSatisfy(read -> assertThat(read.reply()).isEqualTo("1"));
    System.out.println(nodes + " nodes: " + reads.size() + " reads, " + steps + " steps of stores");
    assertThat(steps).as("three quorum reads of three replicas at most").isBetween(nodes, 9 * nodes);
  }

  @Test
  void aWriteIsSeenAfterTheBoundAndAtOnceByItsContext() {
    test.begin(5, false, KEY);
    test.set(0, KEY, "1").outcome();
    read(READ, 1_100);

    var written = (Outcome.Written) test.set(0, KEY, "2").outcome();

    var after = new Request.Read(READ.key(), READ.terms(), new ReadBound(written.context(), BOUND_MILLIS, false));
    assertThat(test.send(1, after).reply()).isEqualTo("2");
    read(READ, BOUND_MILLIS);
    assertThat(read(READ, 100)).allSatisfy(read -> assertThat(read.reply()).isEqualTo("2"));
    assertThat(test.cluster.violations().found()).isEmpty();
  }

  @Test
  void aReadWithoutABoundAsksAReplica() {
    test.begin(5, false, KEY);
    test.set(0, KEY, "1").outcome();
    read(READ, 1_100);

    test.send(0, Asked.write(READ.key(), Content.of(Bytes.of("2")), Level.ALL)).outcome();

    assertThat(read(Asked.read(READ.key(), Level.ONE), EVERY_MILLIS))
        .allSatisfy(read -> assertThat(read.reply()).isEqualTo("2"));
  }

  private List<Schedule.Sent> read(Request.Read read, int millis) {
    var sent = new ArrayList<Schedule.Sent>();
    for (int passed = 0; passed < millis; passed += EVERY_MILLIS) {
      for (int node = 0; node < test.cluster.nodes().size(); node++) {
        sent.add(test.send(node, read));
      }
      test.pass(EVERY_MILLIS);
    }
    return sent;
  }
}
