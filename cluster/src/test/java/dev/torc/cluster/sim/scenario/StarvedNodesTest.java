package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.cluster.sim.kernel.Seeds;
import dev.torc.cluster.storage.BatchStep;
import dev.torc.cluster.storage.StoreStep;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All nodes get their processor only for moments, as cold nodes on full cores do. None of them has a fault. */
class StarvedNodesTest {
  private static final long MAX_PAUSE_MILLIS = 330;

  @Test
  void noRequestFailsAndLittleWorkIsRepeated() {
    Seeds.of(2).forEach(seed -> {
      var wan = new Wan();
      wan.seed = seed;
      wan.loops = 2;
      wan.regions(2, 2, 2).cluster.nodes().forEach(node -> starve(node, wan.cluster.kernel().nextStream("processor")));
      var clients = IntStream.range(0, 24).mapToObj(i -> wan.client(wan.connect(i % 3), 5, turn -> switch (turn % 4) {
        case 0 -> "RPUSH queue job";
        case 1 -> "HSET session" + i + " seen " + turn;
        case 2 -> "LPOP queue";
        default -> "SET page" + i + " v";
      })).toList();
      wan.pass(30_000);
      wan.stopClients();

      assertThat(clients).as("seed %d", seed).flatMap(Wan.Client::errors).isEmpty();
      assertThat(wan.count(Effect.Event.STRONG_HANDED_ON) + wan.count(Effect.Event.BATCH_RECOVERED))
          .as("seed %d", seed).isLessThan(wan.count(Effect.Event.STRONG) / 10);
      assertThat(wan.cluster.violations().found()).isEmpty();
    });
  }

  @ParameterizedTest
  @ValueSource(classes = {BatchStep.Prepare.class, BatchStep.Accept.class})
  void aCommandWhoseBatchOutlastsItsDeadlineIsAppliedOnce(Class<? extends StoreStep> late) {
    var wan = new Wan().regions(2, 2, 2);
    wan.cluster.nodes().forEach(node -> starve(node, wan.cluster.kernel().nextStream("processor")));
    IntStream.range(0, 6).forEach(i -> wan.client(wan.connect(i % 3), 5, turn -> "SET page" + i + " v"));
    wan.pass(5_000);
    int[] nodes = wan.replicas("counter");
    var holds = List.of(wan.hold(BatchStep.Prepare.class, Schedule.ANY, nodes[2]), wan.hold(late, Schedule.ANY));
    var reply = wan.pipe(wan.connect(nodes[1]), "INCR counter");
    wan.pass(2 * wan.config().timeoutMillis() + 200);
    holds.forEach(Schedule.Hold::release);
    wan.pass(10_000);

    assertThat(reply).containsExactly(":1");
    assertThat(wan.call(wan.connect(0), "INCR counter")).containsExactly(":2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET late v", "GET late"})
  void aPlainCommandOutlastsItsTimeout(String command) {
    var wan = new Wan().regions(2, 2, 2);
    wan.cluster.nodes().forEach(node -> starve(node, wan.cluster.kernel().nextStream("processor")));
    boolean reads = command.startsWith("GET");
    IntStream.range(0, 6)
        .forEach(i -> wan.client(wan.connect(i % 3), 5, turn -> reads ? "SET page" + i + " v" : "GET page" + i));
    wan.pass(5_000);
    var hold = wan.hold(reads ? StoreStep.Fetch.class : StoreStep.Put.class, Schedule.ANY);
    var reply = wan.pipe(wan.connect(0), command);
    wan.pass(wan.config().timeoutMillis() + 500);
    assertThat(reply).isEmpty();
    hold.release();
    wan.pass(5_000);
    assertThat(reply).singleElement().asString().doesNotStartWith("-");
  }

  private static void starve(SimNode node, RandomStream random) {
    var kernel = node.cluster().kernel();
    node.pause();
    kernel.after(random.between(1, MAX_PAUSE_MILLIS), () -> {
      node.resume();
      kernel.after(random.between(2, 20), () -> starve(node, random));
    });
  }
}
