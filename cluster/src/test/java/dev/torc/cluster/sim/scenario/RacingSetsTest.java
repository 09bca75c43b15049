package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.cluster.sim.kernel.Seeds;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Clients of healthy nodes with several event loops set one key at the same time. */
class RacingSetsTest {
  private static final int NODES = 3;
  private static final int CLIENTS = 4;
  private static final int RACES = 60;

  @Test
  void eachGetsOkAndTheKeyKeepsTheLastValueOfSomeClient() {
    Seeds.of(3).forEach(seed -> {
      var keys = IntStream.range(0, RACES).mapToObj(i -> "{a}" + i).toArray(String[]::new);
      var schedule = new Schedule();
      schedule.seed = seed;
      schedule.begin(SimConfig.calm(NODES, SimConfig.Sync.ALWAYS, 400).drawingThreads(), false, keys);
      Stream.of(keys).forEach(key -> race(schedule, key, NODES, schedule.cluster.kernel().nextStream("race")));
      assertThat(schedule.cluster.violations().found()).isEmpty();
    });
  }

  /** One node is no replica. */
  @Test
  void soDoWritesThatRaceWithTheCreationOfACollection() {
    Seeds.of(3).forEach(seed -> {
      var keys = IntStream.range(0, RACES).mapToObj(i -> "{a}" + i).toArray(String[]::new);
      var schedule = new Schedule();
      schedule.seed = seed;
      schedule.begin(SimConfig.calm(NODES + 1, SimConfig.Sync.ALWAYS, 400).drawingThreads(), false, keys);
      var random = schedule.cluster.kernel().nextStream("race");
      for (var key : keys) {
        var created = schedule.pipe(schedule.connect(random.nextInt(NODES + 1)), "SADD " + key + " m");
        schedule.pass(random.nextInt(20));
        race(schedule, key, NODES + 1, random);
        schedule.passUntil(() -> !created.isEmpty());
      }
      assertThat(schedule.cluster.violations().found()).isEmpty();
    });
  }

  /** A write that a move or a queue has restarted has a timeout of its own, and is combined with no other one. */
  @Test
  void soDoWritesThatHaveBegunAgain() {
    Seeds.of(3).forEach(seed -> {
      var schedule = new Schedule();
      schedule.seed = seed;
      schedule.begin(SimConfig.calm(NODES, SimConfig.Sync.ALWAYS, 400).drawingThreads(), false, "a");
      var random = schedule.cluster.kernel().nextStream("race");
      var write = Asked.write(Schedule.key("a"), Content.of(Bytes.of("v")), Level.QUORUM).within(2_000);
      for (int race = 0; race < RACES; race++) {
        schedule.cluster.nodes().forEach(node -> node.disk().take(random.between(1, 4)));
        var sent = new ArrayList<Schedule.Sent>();
        for (int i = 0; i < CLIENTS; i++) {
          sent.add(schedule.send(random.nextInt(NODES), write));
          schedule.pass(random.nextInt(3));
        }
        sent.forEach(it -> assertThat(it.outcome()).as("seed %d", seed).isInstanceOf(Outcome.Written.class));
      }
    });
  }

  @Test
  void deletionsAndTheWritesThatRaceWithThemAreCertain() {
    var outcomes = new ArrayList<Outcome>();
    Seeds.of(6).forEach(seed -> {
      var schedule = new Schedule();
      schedule.seed = seed;
      schedule.timeoutMillis = 1_000;
      schedule.begin(SimConfig.calm(NODES, SimConfig.Sync.ALWAYS, 400).drawingThreads(), false, "a");
      var random = schedule.cluster.kernel().nextStream("race");
      for (int race = 0; race < 5 * RACES; race++) {
        schedule.cluster.nodes().forEach(node -> node.disk().take(random.between(1, 4)));
        var sent = new ArrayList<Schedule.Sent>();
        for (int i = 0; i <= CLIENTS; i++) {
          var content = random.nextInt(3) == 0 ? Content.TOMBSTONE : Content.of(Bytes.of("v"));
          sent.add(schedule.send(random.nextInt(NODES), Asked.write(Schedule.key("a"), content, Level.QUORUM)));
          schedule.pass(random.nextInt(3));
        }
        sent.forEach(it -> outcomes.add(it.outcome()));
      }
    });
    assertThat(outcomes).hasOnlyElementsOfType(Outcome.Written.class);
  }

  private static void race(Schedule schedule, String key, int nodes, RandomStream random) {
    schedule.cluster.nodes().forEach(node -> node.disk().take(random.between(1, 4)));
    var set = "SET " + key + " " + "v".repeat(random.nextBoolean() ? 1 : 2 * SimConfig.LARGE_BYTES);
    var replies = new ArrayList<List<String>>();
    for (int i = 0; i < CLIENTS; i++) {
      var connection = schedule.connect(random.nextInt(nodes));
      replies.add(random.nextBoolean()
          ? schedule.pipe(connection, set + "last")
          : schedule.pipe(connection, set + "first", set + "last"));
      schedule.pass(random.nextInt(3));
    }
    schedule.passUntil(() -> replies.stream().noneMatch(List::isEmpty));
    assertThat(replies.stream().flatMap(List::stream)).as("seed %d, %s", schedule.seed, key).containsOnly("+OK");
    assertThat(schedule.call(schedule.connect(0), "GET " + key).getFirst()).as("seed %d, %s", schedule.seed, key)
        .endsWith("last");
  }
}
