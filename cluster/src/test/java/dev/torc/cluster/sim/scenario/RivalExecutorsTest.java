package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.commit.ledger.Ledger;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Steering;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.cluster.sim.cluster.SimNetwork;
import dev.torc.cluster.sim.cluster.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients of three nodes count on one key, while only some nodes pass over its executor. */
class RivalExecutorsTest {
  private static final int CLIENTS = 2;

  private boolean hasLeases = true;
  private final Schedule schedule = new Schedule() {
    @Override
    public List<Ledger.Answered<Effect.Store>> perform(SimNode node, Ledger<Effect.Store> ledger,
        List<Ledger.Asked<Effect.Store>> steps) {
      return super.perform(node, ledger, hasLeases
          ? steps
          : steps.stream().map(it -> it.step() instanceof BatchStep.Prepare(var batch, var isRepeated, var isNear, _)
              ? new Ledger.Asked<>(it.by(), new BatchStep.Prepare(batch, isRepeated, isNear, Optional.empty()))
              : it).toList());
    }
  }.begin(3, false, "a").withQuickDisks();
  private final int[] nodes = schedule.replicas("a");
  private final List<String> replies = new ArrayList<>();
  private int open;
  private boolean isOver;

  @AfterEach
  void eachIncrementHasCountedOnce() {
    isOver = true;
    schedule.passUntil(() -> open == 0);
    assertThat(replies)
        .containsExactlyInAnyOrderElementsOf(IntStream.rangeClosed(1, replies.size()).mapToObj(n -> ":" + n).toList());
    assertThat(schedule.cluster.violations().found()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aNodeThatCannotReachTheExecutorGoesThroughTheThirdOne(int cutOff) {
    startClients();
    schedule.part(nodes[0], nodes[cutOff]);
    schedule.pass(700);
    assertThat(executorsWithin(2_000)).containsExactly(nodes[0]);
  }

  @Test
  void withoutLeasesANodeThatCannotReachTheExecutorIsItsRival() {
    hasLeases = false;
    startClients();
    schedule.part(nodes[0], nodes[1]);
    schedule.pass(700);
    int aborted = schedule.count(Effect.Event.STRONG_AGAIN);
    schedule.pass(2_000);
    assertThat(schedule.count(Effect.Event.STRONG_AGAIN) - aborted).isGreaterThan(10);
  }

  @Test
  void anExecutorThatWasPausedLeavesTheKeyToItsSubstituteUntilItIsTrustedAgain() {
    startClients();
    schedule.cluster.node(nodes[0]).pause();
    schedule.pass(300);
    schedule.cluster.node(nodes[0]).resume();
    schedule.pass(250);
    assertThat(executorsWithin(600)).containsExactly(nodes[1]);
    schedule.pass(2_500);
    assertThat(executorsWithin(2_000)).containsExactly(nodes[0]);
  }

  @Test
  void nodesThatEachPreferThemselvesAbortFewBatches() {
    IntStream.of(nodes).forEach(node -> schedule.prefer(node, node));
    startClients();
    int aborted = schedule.count(Effect.Event.STRONG_AGAIN);
    int counted = replies.size();
    schedule.pass(3_000);
    assertThat(schedule.count(Effect.Event.STRONG_AGAIN) - aborted).isLessThan((replies.size() - counted) / 20);
  }

  @Test
  void aRequestIsAppliedOnceIfItsAnswerIsLostOnTheDetour() {
    startClients();
    schedule.part(nodes[0], nodes[1]);
    schedule.pass(700);
    int duplicates = duplicates();
    schedule.hold((node, effect) -> node.index() == nodes[0] && effect instanceof Effect.Answer it
        && it.message() instanceof PeerMessage.Forwarded && duplicates() == duplicates).awaitOne();
    schedule.pass(50);
    schedule.cluster.network()
        .disturbConnections(it -> it.from() == nodes[0] && isAnswer(it.message()) ? SimNetwork.LOST : 0);
    schedule.passUntil(() -> duplicates() > duplicates);
    // Each request whose answer is lost must find the silence.
    schedule.pass(300);
    schedule.cluster.network().disturbConnections(it -> 0);
  }

  @Test
  void aRequestWhoseHandOverIsLostIsSentAgain() {
    startClients();
    schedule.part(nodes[0], nodes[2]);
    schedule.pass(700);
    var forwards = schedule.watch((node, effect) -> node.index() == nodes[2] && effect instanceof Effect.Send it
        && it.message() instanceof PeerMessage.Forward forward
        && ((Request.Execute) forward.request()).sending().isAgain());
    var answers = schedule.hold((node, effect) -> node.index() == nodes[0] && effect instanceof Effect.Answer it
        && it.message() instanceof PeerMessage.Forwarded);
    schedule.pass(50);
    schedule.cluster.links().drop(nodes[0]);
    schedule.pass(50);
    answers.release();
    assertThat(forwards).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLateCopyFromADetourDoesNotDisplaceTheRequest(boolean isOfFormatSix) {
    var forwards = schedule.watch((node, effect) -> effect instanceof Effect.Send it
        && it.message() instanceof PeerMessage.Forward);
    var votes = schedule.hold(BatchStep.Prepare.class, nodes[0]);
    var sent = schedule.send(nodes[1], "INCR a");
    votes.awaitOne();
    var send = (Effect.Send) forwards.getLast();
    var first = (PeerMessage.Forward) send.message();
    schedule.cluster.node(nodes[2]).perform(new Effect.Send(send.to(), isOfFormatSix
        ? Schedule.steered(first, new Steering(Steering.Reason.HANDED_OVER, Optional.empty()))
        : schedule.onDetour(first, nodes[0])));
    schedule.pass(20);
    votes.release();
    assertThat(sent.reply()).isEqualTo(":1");
    assertThat(schedule.count(Effect.Event.STRONG_HANDED_ON)).isZero();
  }

  @Test
  void noDetourLeadsToAHolderThatTheThirdNodeFindsFar() {
    Stream.of(nodes[1], nodes[2]).forEach(node -> schedule.cluster.network().setDistance(nodes[0], node, 300, 0));
    schedule.pass(10_000);
    var far = schedule.cluster.node(nodes[0]).id();
    schedule.prefer(nodes[1], nodes[0]);
    var forwards = schedule.watch((node, effect) -> effect instanceof Effect.Send it && it.to().equals(far)
        && it.message() instanceof PeerMessage.Forward);
    var sent = schedule.send(nodes[1], "INCR a");
    schedule.passUntil(() -> !forwards.isEmpty());
    schedule.cluster.nodes().stream().flatMap(node -> node.coordinators().stream())
        .forEach(loop -> schedule.cluster.nodes().forEach(node -> loop.onFitness(node.id(), Fitness.FIT)));
    var first = (PeerMessage.Forward) ((Effect.Send) forwards.getFirst()).message();
    schedule.cluster.node(nodes[1])
        .perform(new Effect.Send(schedule.cluster.node(nodes[2]).id(), schedule.onDetour(first, nodes[0])));
    schedule.pass(20);
    assertThat(forwards).hasSize(1);
    assertThat(sent.reply()).isEqualTo(":1");
  }

  @Test
  void aHolderThatBecomesFarLosesItsLease() {
    startClients();
    Stream.of(nodes[1], nodes[2]).forEach(node -> schedule.cluster.network().setDistance(nodes[0], node, 300, 0));
    schedule.pass(1_500);
    assertThat(executorsWithin(2_000)).containsExactly(nodes[1]);
  }

  private static boolean isAnswer(PeerMessage message) {
    return message instanceof PeerMessage.Together together
        ? isAnswer(together.parts().getFirst())
        : message instanceof PeerMessage.Performed || message instanceof PeerMessage.Forwarded;
  }

  private int duplicates() {
    return schedule.count(Effect.Event.BATCH_ABORTED_DUPLICATE);
  }

  private void startClients() {
    IntStream.range(0, CLIENTS * nodes.length).forEach(client -> count(schedule.connect(client % nodes.length)));
    schedule.pass(300);
  }

  private void count(SimConnection connection) {
    open++;
    connection.send("INCR a", reply -> {
      open--;
      replies.add(reply.text());
      if (!isOver) {
        count(connection);
      }
    });
  }

  /** The nodes that begin batches in this time, in which the clients must get on. */
  private Set<Integer> executorsWithin(long millis) {
    var executors = new TreeSet<Integer>();
    var watch = schedule.hold((node, effect) -> {
      if (effect instanceof Effect.Send && SimNode.stepOf(effect).orElse(null) instanceof BatchStep.Prepare) {
        executors.add(node.index());
      }
      return false;
    });
    int counted = replies.size();
    schedule.pass(millis);
    watch.drop();
    assertThat(replies.size() - counted).isGreaterThan((int) millis / 20);
    return executors;
  }
}
