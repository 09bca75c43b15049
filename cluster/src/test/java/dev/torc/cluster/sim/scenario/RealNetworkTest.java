package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.environment.TestSize;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimNetwork;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** All nodes are healthy, and the network has firewalls, long ways or thin links. */
@Tag("system")
class RealNetworkTest {
  private static final long RECONNECTED_MILLIS = 5_000;
  private static final long LONGEST_WAIT_MILLIS = 500;

  private final Wan wan = new Wan();

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void requestsSucceedSoonAfterAFirewallHasForgottenAllConnections(int loops) {
    wan.loops = loops;

    assertThat(failingAfterForgetting(wan)).isEmpty();
  }

  @Test
  void linksThatAreNotWatchedStayDead() {
    assertThat(failingAfterForgetting(unwatched())).isNotEmpty();
  }

  @Test
  void anIdleTimeoutCausesNoError() {
    assertThat(failingAfterIdling(wan)).isEmpty();
    assertThat(wan.troubles()).isEmpty();
  }

  @Test
  void linksWithoutPingsDieOfAnIdleTimeout() {
    assertThat(failingAfterIdling(unwatched())).isNotEmpty();
  }

  private static Wan unwatched() {
    return new Wan() {
      @Override
      public boolean watchesLinks() {
        return false;
      }
    };
  }

  private static List<Wan.Client> failingAfterForgetting(Wan wan) {
    wan.regions(2, 2, 2);
    IntStream.range(0, 3).forEach(node -> load(wan, node, 10));
    wan.pass(300);
    IntStream.range(0, 3).forEach(node -> wan.cluster.network().forgetConnections(node, (node + 1) % 3));
    wan.pass(RECONNECTED_MILLIS);
    return failingClients(wan);
  }

  private static List<Wan.Client> failingAfterIdling(Wan wan) {
    wan.loops = 4;
    wan.regions(2, 2, 2).cluster.network().forgetIdleConnections(2_000);
    wan.pass(10_000);
    return failingClients(wan);
  }

  /** Consecutive connections belong to different event loops. */
  private static List<Wan.Client> failingClients(Wan wan) {
    var clients = IntStream.range(0, 3).boxed().flatMap(node -> load(wan, node, 10).stream()).toList();
    wan.pass(500);
    return clients.stream().filter(client -> client.replies.isEmpty() || !client.errors().isEmpty()).toList();
  }

  /** Five clients. They share one counter with those of the other nodes. */
  @Test
  void aLargeRequestIsNotGivenBackWhileItsBatchTravels() {
    wan.regions(20, 20, 20);
    IntStream.range(0, 3).forEach(node -> wan.move(node, 20, 20));
    int[] nodes = wan.replicas("h");
    var lines = IntStream.range(0, 5).mapToObj(i -> "HSET h f" + i + " " + "x".repeat(900_000)).toArray(String[]::new);

    var sent = wan.send(nodes[1], lines);
    wan.pass(15_000);

    assertThat(sent.isAnswered()).isTrue();
    assertThat(wan.count(Effect.Event.STRONG_HANDED_ON)).isZero();
  }

  @Test
  void theOnlyOwnerInItsDataCentreDoesNotLag() {
    wan.twoCenters(3, 150, Wan.UNLIMITED);
    var key = IntStream.range(0, 1_000).mapToObj(i -> "k" + i).filter(it -> {
      int[] owners = wan.replicas(it);
      return Arrays.stream(owners).filter(node -> node % 2 == owners[0] % 2).count() == 1;
    }).findFirst().orElseThrow();

    IntStream.range(0, 6).forEach(node -> wan.client(wan.connect(node), 0, turn -> "HINCRBY " + key + " f 1"));
    wan.pass(5_000);
    int before = wan.count(Effect.Event.STRONG_AGAIN) + wan.count(Effect.Event.EXECUTION_DECLINED);
    wan.pass(5_000);
    wan.stopClients();

    assertThat(wan.count(Effect.Event.STRONG_AGAIN) + wan.count(Effect.Event.EXECUTION_DECLINED) - before).isZero();
    assertThat(wan.troubles()).isEmpty();
  }

  @Test
  void aShortRequestThatWritesMuchGetsTheTimeOfItsBytes() {
    wan.regions(2, 2, 2);
    int[] nodes = wan.replicas("a");
    wan.send(nodes[0], "SET a " + "x".repeat(1_000_000)).reply();
    var sends = wan.watch((node, effect) -> effect instanceof Effect.Send send
        && send.message() instanceof PeerMessage.Forward it && it.request() instanceof Request.Execute);

    wan.send(nodes[1], "COPY a b", "COPY a c", "COPY a d").reply();

    var last = (Request.Execute) ((PeerMessage.Forward) ((Effect.Send) sends.getLast()).message()).request();
    assertThat(last.leftMillis()).isGreaterThan(4_400);
  }

  private static List<Wan.Client> load(Wan wan, int node, int bytes) {
    var value = "v".repeat(bytes);
    return Stream.of("INCR shared", "SET $s " + value, "GET $s", "HSET $h f " + value, "HGET $h f")
        .map(line -> line.replace("$", "of" + node + ":"))
        .map(line -> wan.client(wan.connect(node), 100, turn -> line)).toList();
  }

  /** At 10 Mbit/s, a value takes longer than a replica may be silent before it gets a hint. */
  @ParameterizedTest
  @ValueSource(ints = {100, 10})
  void aReadInTheOtherDataCentreSeesALargeValue(int megabits) {
    wan.twoCenters(3, 80, megabits);
    var value = "v".repeat(1_000_000);
    var found = new ArrayList<String>();
    for (int turn = 0; turn < 6; turn++) {
      var writer = wan.connect(turn);
      wan.call(writer, "SET key" + turn + " old");
      wan.pass(200);
      found.addAll(wan.call(writer, "SET key" + turn + " " + value));
      var reply = wan.call(wan.connect((turn + 3) % 6), "GET key" + turn).getFirst();
      found.add(reply.endsWith(value) ? "the value" : reply);
      wan.pass(2_000);
    }

    assertThat(found).containsOnly("+OK", "the value");
    assertThat(wan.troubles()).isEmpty();
  }

  /** {@link LocalQuorumTest} has the producer in the other data centre. */
  @Test
  void mergedPushesAndBlockingPopsKeepUpWithEachOther() {
    wan.twoCenters(6, 80, Wan.UNLIMITED);
    var workers = Stream.generate(() -> wan.client(wan.connect(0).at(Level.LOCAL_QUORUM), 0, turn -> "BRPOP jobs 1"))
        .limit(8).toList();
    var connection = wan.connect(0).at(Level.LOCAL_QUORUM);
    var pushes = new ArrayList<List<String>>();
    for (int job = 0; job < 100; job++) {
      pushes.add(wan.pipe(connection, "LPUSH jobs " + job));
      wan.pass(50);
    }
    int inTime = popped(workers).size();
    wan.pass(1_500);
    wan.stopClients();

    assertThat(pushes).allMatch(replies -> replies.size() == 1 && replies.getFirst().startsWith(":"));
    assertThat(inTime).as("jobs that were popped while the producer ran").isGreaterThan(pushes.size() * 8 / 10);
    assertThat(popped(workers)).hasSameSizeAs(pushes).doesNotHaveDuplicates();
    assertThat(wan.troubles()).isEmpty();
  }

  private static List<String> popped(List<Wan.Client> workers) {
    return workers.stream().flatMap(worker -> worker.replies.stream()).flatMap(it -> it.strings().stream().skip(1))
        .toList();
  }

  @ParameterizedTest
  @CsvSource({"2, true", "300, false"})
  void aNodeWithADeadLinkClaimsKeysOnlyIfItsOtherPeerIsNear(long millis, boolean isClaimed) {
    int[] nodes = wan.regions(2, 2, 2).replicas("a");
    wan.cluster.network().disturbConnections(
        it -> it.from() == nodes[2] && wan.cluster.indexOf(it.to()) == nodes[0] ? SimNetwork.LOST : 0);
    wan.pass(RECONNECTED_MILLIS);
    var claims = wan.watch((node, effect) -> effect instanceof Effect.Store it && it.step() instanceof BatchStep.Claim);
    var votes = wan.hold(BatchStep.Prepare.class, nodes[0]);
    var overtaken = wan.send(nodes[0], "APPEND a slow");
    wan.sendAlone(nodes[1], "APPEND a quick").reply();
    wan.pass(120);

    wan.move(nodes[0], millis, Wan.UNLIMITED);
    votes.release();

    assertThat(overtaken.reply()).endsWith("9");
    assertThat(!claims.isEmpty()).isEqualTo(isClaimed);
  }

  /** The node has clients too. At place 0 it is the executor of the shared key when its links change. */
  @ParameterizedTest
  @CsvSource({"0, 300, 0, 2000", "2, 300, 0, 2000", "0, 2, 1, 20000", "1, 2, 1, 20000"})
  void besideAFarOrThinNodeTheOthersWaitLessThanHalfASecond(int place, long millis, long megabits, int bytes) {
    int bad = wan.regions(2, 2, 2).replicas("shared")[place];
    load(wan, bad, bytes);
    var others = IntStream.range(0, 3).filter(node -> node != bad).boxed()
        .flatMap(node -> load(wan, node, bytes).stream()).toList();
    wan.pass(1_000);

    wan.move(bad, millis, megabits);
    wan.pass(TestSize.of(6_000, 20_000));

    assertThat(others.stream().flatMap(client -> client.errors().stream())).isEmpty();
    assertThat(others.stream().map(Wan.Client::longestMillis)).allMatch(wait -> wait < LONGEST_WAIT_MILLIS);
    assertThat(wan.cluster.violations().found()).isEmpty();
  }
}
