package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.commit.route.Routes;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.SiblingLimits;
import dev.torc.cluster.network.link.Remoteness;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Steering;
import dev.torc.cluster.quorum.operation.CoordinatorConfig;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.Simulation;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A calm cluster in which a test holds back messages and steps, and lets them go in an order of its choice. With
 * {@code -Dsim.trace=true}, a test whose wait times out shows its trace.
 */
class Schedule extends Mutant {
  /** For a node that does not matter. */
  static final int ANY = -1;
  /** Longer than the slowest answer of a disk. */
  private static final long ANSWER_MILLIS = 3_000;

  /** Holds back the effects that match, until it is released. */
  final class Hold {
    private final BiPredicate<SimNode, Effect> matches;
    private final List<Runnable> held = new ArrayList<>();

    private Hold(BiPredicate<SimNode, Effect> matches) {
      this.matches = matches;
    }

    void awaitOne() {
      passUntil(() -> !held.isEmpty());
    }

    void release() {
      holds.remove(this);
      held.forEach(Runnable::run);
    }

    /** What it holds is lost, and later effects pass. */
    void drop() {
      holds.remove(this);
    }
  }

  /** A request that a client has sent. */
  final class Sent {
    private Outcome outcome;

    boolean isAnswered() { return outcome != null; }

    Outcome outcome() {
      passUntil(this::isAnswered);
      return outcome;
    }

    String reply() {
      return outcome() instanceof Outcome.Found found
          ? found.record().latestLive(0).map(it -> it.content().value().text()).orElse("nil")
          : SimPrograms.text(outcome);
    }
  }

  private final List<Hold> holds = new ArrayList<>();
  SimCluster cluster;
  long seed = Long.getLong("sim.seed", 1);
  long timeoutMillis = 30_000;
  int maxOpen = SimConfig.MAX_OPEN;
  PolicyTable policies = SimConnection.POLICIES;

  /** Requests wait long, so that a test has time between its steps. */
  @Override
  public CoordinatorConfig config() {
    return new CoordinatorConfig(timeoutMillis, 50, SimConfig.LARGE_BYTES, maxOpen, SimConfig.SKEW_MILLIS,
        SiblingLimits.NONE, 500, 90_000);
  }

  Schedule begin(int nodes, boolean moves, String... keys) {
    return begin(SimConfig.calm(nodes, SimConfig.Sync.ALWAYS, 400), moves, keys);
  }

  Schedule begin(SimConfig config, boolean moves, String... keys) {
    cluster = new SimCluster(new SimKernel(seed, Boolean.getBoolean("sim.trace")),
        config.losingDisks(), this, moves);
    cluster.usePolicies(policies);
    cluster.oracle().leaveOut(Stream.of(keys).map(Schedule::key).toList());
    cluster.oracle().rest();
    cluster.useSlots(cluster.oracle().slots());
    beforeStart();
    cluster.nodes().forEach(SimNode::start);
    cluster.links().look(1);
    Simulation.keepTime(cluster);
    pass(1_000);
    return this;
  }

  /** The cluster exists, and no node runs yet. */
  void beforeStart() {}

  @Override
  public List<Effect> effects(SimNode node, List<Effect> effects) {
    var passed = new ArrayList<Effect>();
    for (var effect : effects) {
      holds.stream().filter(hold -> hold.matches.test(node, effect)).findFirst()
          .ifPresentOrElse(hold -> hold.held.add(() -> node.perform(effect)), () -> passed.add(effect));
    }
    return passed;
  }

  Hold hold(BiPredicate<SimNode, Effect> matches) {
    holds.add(new Hold(matches));
    return holds.getLast();
  }

  /** Holds steps of this kind on their way from one node to the stores of others, or to its own. */
  Hold hold(Class<? extends StoreStep> kind, int from, int... to) {
    return hold((node, effect) -> (from == ANY || node.index() == from)
        && SimNode.stepOf(effect).filter(kind::isInstance).isPresent()
        && (to.length == 0 || IntStream.of(to).anyMatch(it -> it == (effect instanceof Effect.Send send
            ? cluster.indexOf(send.to())
            : node.index()))));
  }

  /** The sender chooses this executor, however far it is, because it takes all other nodes for unfit. */
  void prefer(int sender, int executor) {
    for (var node : cluster.nodes()) {
      var known = node.index() == executor
          ? Fitness.FIT.withRemoteness(Remoteness.MAX_STEP)
          : Fitness.of(Fitness.Trouble.AWAITING_HINTS);
      cluster.node(sender).coordinators().forEach(loop -> loop.onFitness(node.id(), known));
    }
  }

  /** The same request for the third node of a detour. */
  PeerMessage.Forward onDetour(PeerMessage.Forward forward, int holder) {
    return steered(forward, new Steering(Steering.Reason.NAMED, Optional.of(cluster.node(holder).id())));
  }

  static PeerMessage.Forward steered(PeerMessage.Forward forward, Steering steering) {
    var it = (Request.Execute) forward.request();
    return new PeerMessage.Forward(forward.id(), forward.deadlineMillis(), forward.hlc(),
        new Request.Execute(it.id(), it.deadlineMillis(), it.keys(), it.work(), it.onlyReads(), it.wantsVersions(),
            it.anchor(), it.sending(), it.leftMillis(), it.mayTakeLonger(), it.levels(), true, steering, it.extension(),
            it.sinceMillis()));
  }

  static Key key(String name) {
    return Key.of(Bytes.of(name));
  }

  /** The first one executes the requests that begin with this key. */
  int[] replicas(String key) {
    return Routes.executors(cluster.ring().preferenceList(key(key).slot())).stream().mapToInt(cluster::indexOf)
        .toArray();
  }

  Sent send(int node, Request request) {
    var sent = new Sent();
    cluster.clients().ask(node, request, -1, false, outcome -> sent.outcome = outcome);
    return sent;
  }

  /** The commands go to the executor of their first key, as on a node whose batches queue. */
  Sent send(int node, String... lines) {
    useAnchors(node);
    return sendAlone(node, lines);
  }

  void useAnchors(int node) {
    cluster.node(node).coordinator().executor().routes().useAnchors(cluster.node(node).moment());
  }

  Sent sendAlone(int node, String... lines) {
    return send(node, SimPrograms.request(lines));
  }

  /** Sends the commands as one pipeline. The result is empty until it has all replies. */
  List<String> pipe(SimConnection connection, String... lines) {
    var texts = new ArrayList<String>();
    connection.send(List.of(lines), replies -> replies.forEach(reply -> texts.add(reply.text())));
    return texts;
  }

  List<String> call(SimConnection connection, String... lines) {
    var replies = pipe(connection, lines);
    passUntil(() -> !replies.isEmpty());
    return replies;
  }

  SimConnection connect(int node) {
    return cluster.clients().connect(node);
  }

  Sent set(int node, String key, String value) {
    return send(node, Asked.write(key(key), Content.of(Bytes.of(value)), Level.QUORUM));
  }

  Sent get(int node, String key) {
    return send(node, Asked.read(key(key), Level.QUORUM));
  }

  /** The disks have no random delays from now on. */
  Schedule withQuickDisks() {
    cluster.nodes().forEach(node -> node.disk().take(1));
    return this;
  }

  /** Collects the effects that match, and lets them pass. */
  List<Effect> watch(BiPredicate<SimNode, Effect> matches) {
    var seen = new ArrayList<Effect>();
    hold((node, effect) -> matches.test(node, effect) && !seen.add(effect));
    return seen;
  }

  int count(Effect.Event event) {
    return cluster.counts().getOrDefault(event, 0);
  }

  void part(int one, int other) {
    cluster.network().cut(one, other);
    cluster.network().cut(other, one);
  }

  void pass(long millis) {
    cluster.kernel().runUntil(cluster.kernel().now() + millis);
  }

  void passUntil(BooleanSupplier isDone) {
    for (int i = 0; i < ANSWER_MILLIS && !isDone.getAsBoolean(); i++) {
      pass(1);
    }
    assertThat(isDone.getAsBoolean()).as(() -> "it has not happened\n" + String.join("\n", cluster.kernel().trace()))
        .isTrue();
  }
}
