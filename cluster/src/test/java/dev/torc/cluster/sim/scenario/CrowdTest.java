package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.BatchStep;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Many clients arrive at once. They wait for their admission, and get no error. */
class CrowdTest {

  /** The links need 4 s for all values, and a request has 2 s. */
  @Test
  void aBurstOfLargeWritesOnThinLinksCausesNoErrorAndDelaysNoSmallRead() {
    var wan = new Wan().regions(2, 2, 2);
    wan.move(0, 2, 40);
    var value = " " + "v".repeat(100_000);
    var replies = IntStream.range(0, 50).mapToObj(client -> wan.pipe(wan.connect(0),
        IntStream.range(0, 4).mapToObj(i -> "SET k" + client + ":" + i + value).toArray(String[]::new))).toList();
    var reader = wan.client(wan.connect(0), 100, turn -> "GET small");
    wan.pass(8_000);
    wan.stopClients();

    assertThat(replies).allMatch(List.of("+OK", "+OK", "+OK", "+OK")::equals);
    assertThat(reader.longestMillis()).isLessThan(1_000);
    assertThat(wan.troubles()).isEmpty();
  }

  @Test
  void aThousandClientsAtOnceHaveOneRoundTripOfAFarLink() {
    var wan = new Wan().regions(200, 200, 200);
    var replies = IntStream.range(0, 1_000).mapToObj(client -> wan.pipe(wan.connect(0), "GET k" + client)).toList();
    wan.pass(220);
    assertThat(replies).noneMatch(List::isEmpty);
  }

  @Test
  void readsThatWaitForLocksLeaveTheirRoomToOthers() {
    var wan = new Wan().regions(2, 2, 2);
    wan.hold(BatchStep.End.class, Schedule.ANY);
    wan.hold(BatchStep.Recover.class, Schedule.ANY);
    var locked = IntStream.range(0, 128).mapToObj(i -> " {a}" + i).toList();
    assertThat(wan.call(wan.connect(1), "MSETNX" + String.join(" v", locked) + " v")).containsExactly(":1");
    var waiting = IntStream.range(0, 8).mapToObj(client -> wan.pipe(wan.connect(0), "MGET" + String.join("", locked)))
        .toList();
    wan.pass(20);

    assertThat(wan.cost(0, "GET other").millis()).isLessThan(10);
    assertThat(waiting).allMatch(List::isEmpty);
  }
}
