package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two data centres with three replicas each. Even nodes are in one of them, and odd nodes in the other one. */
@Tag("system")
class LocalQuorumTest {
  private static final long ROUND_TRIP_MILLIS = 80;
  private static final int JOBS = 160;

  private final Wan wan = new Wan().twoCenters(6, ROUND_TRIP_MILLIS, Wan.UNLIMITED);

  @Test
  void aPopGathersInItsOwnDataCentre() {
    wan.cost(0, "RPUSH q a b");
    var cost = wan.cost(0, reply -> wan.connect(0).at(Level.LOCAL_QUORUM).send("RPOP q", reply));
    assertThat(cost.reply()).contains("b");
    assertThat(cost.roundTrips()).isOne();
  }

  @Test
  void aPushDoesNotWaitForALockThatSpansTheDataCentres() {
    wan.cost(0, "RPUSH q a b");
    wan.pipe(wan.connect(0).at(Level.LOCAL_QUORUM), "RPOP q");
    wan.pass(10);
    var cost = wan.cost(0, reply -> wan.connect(0).at(Level.LOCAL_QUORUM).send("LPUSH q c", reply));
    assertThat(cost.millis()).isLessThan(10);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void pushesGiveWayToThePopsOfTheOtherDataCentre(int node) {
    var workers = IntStream.range(0, 8)
        .mapToObj(i -> wan.client(wan.connect(node).at(Level.LOCAL_QUORUM), 20, turn -> "RPOP q")).toList();
    var producer = wan.connect(1 - node).at(Level.LOCAL_QUORUM);

    var pushed = new ArrayList<String>();
    for (int i = 0; i < JOBS; i++) {
      producer.send("LPUSH q job" + i, reply -> pushed.add(reply.text()));
      wan.pass(50);
    }
    long popped = workers.stream().flatMap(it -> it.replies.stream()).filter(it -> it.text().contains("job")).count();
    wan.stopClients();
    assertThat(popped).isGreaterThan(JOBS * 3 / 4);
    assertThat(pushed).allMatch(reply -> reply.startsWith(":"));
    assertThat(wan.troubles()).isEmpty();
  }

  @Test
  void pushesThatGiveWaySucceedIfTheOtherDataCentreFails() {
    IntStream.range(0, 8).forEach(i -> wan.client(wan.connect(0).at(Level.LOCAL_QUORUM), 20, turn -> "RPOP q"));
    var producer = wan.client(wan.connect(1).at(Level.LOCAL_QUORUM), 30, turn -> "LPUSH q job" + turn);
    wan.passUntil(() -> !producer.millis.isEmpty() && producer.longestMillis() > 2 * ROUND_TRIP_MILLIS);
    wan.pass(500);
    for (int node = 0; node < 6; node += 2) {
      for (int other = 1; other < 6; other += 2) {
        wan.part(node, other);
      }
    }
    int before = producer.replies.size();
    wan.pass(3_000);
    assertThat(producer.replies).hasSizeGreaterThan(before + 5);
    assertThat(producer.errors()).isEmpty();
    assertThat(producer.longestMillis()).isLessThan(1_000);
  }

  @Test
  void aScanListsAndAFlushDeletesAKeyThatOnlyALocalQuorumHas() {
    // The other data centre is nearer than these two replicas, so a majority of near replicas lacks the key.
    List.of(2, 4).forEach(node -> wan.cluster.network().setDistance(0, node, 120, Wan.UNLIMITED));
    wan.pass(5_000);
    var lost = wan.hold(StoreStep.Merge.class, Schedule.ANY, 0, 1, 3, 5);
    wan.hold(HintStep.class, Schedule.ANY);
    assertThat(wan.call(wan.connect(2).at(Level.LOCAL_QUORUM), "SET a v")).containsExactly("+OK");
    var slot = List.of(new SlotRange(Schedule.key("a").slot(), Schedule.key("a").slot()));
    var scan = new Request.Scan(0, slot, ScanPoint.START, 10, Optional.empty(), Level.LOCAL_QUORUM);
    assertThat(((Outcome.Listed) wan.send(0, scan).outcome()).keys()).containsExactly(Schedule.key("a"));
    lost.drop();
    var local = Optional.<Level>of(Level.LOCAL_QUORUM);
    assertThat(wan.send(0, new Request.Flush(0, ChosenLevels.of(local, local))).outcome())
        .isInstanceOf(Outcome.Flushed.class);
    assertThat(wan.call(wan.connect(2).at(Level.LOCAL_QUORUM), "GET a")).containsExactly("$-1");
  }
}
