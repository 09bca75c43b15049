package dev.torc.verticles.peer;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Pulse;
import dev.torc.cluster.membership.detection.HealthReport;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.wire.PeerHello;
import dev.torc.cluster.node.coordinator.Coordinator;
import dev.torc.cluster.quorum.operation.CoordinatorConfig;
import dev.torc.verticles.OneNode;
import dev.torc.verticles.config.PeerSettings;
import dev.torc.verticles.gossip.ClusterView;
import dev.torc.verticles.loop.ByteBudget;
import dev.torc.verticles.loop.CoordinatorShell;
import dev.torc.verticles.loop.LoopTurn;
import dev.torc.verticles.loop.NodeMemory;
import dev.torc.verticles.loop.ValueSizes;
import dev.torc.verticles.security.ClusterKey;
import dev.torc.verticles.security.PeerTls;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** An event loop whose coordinator holds no keys. All keys belong to one peer, which the test plays. */
final class LinkFixture implements AutoCloseable {
  private static final long PATIENCE_SECONDS = 60;
  private static final NodeId SELF = new NodeId(1);

  private final Vertx vertx = Vertx.vertx();
  private final Context context = vertx.getOrCreateContext();
  private final CoordinatorShell shell;
  private final ClusterView view;
  private final NodeMemory memory;
  private final PeerSettings settings;
  private final LoopTurn turn;
  private PeerLinks links;

  LinkFixture(int peerPort, long timeoutMillis) {
    this(peerPort, timeoutMillis, 20);
  }

  /** @param pauseMillis the longest pause before a lost connection is tried again */
  LinkFixture(int peerPort, long timeoutMillis, long pauseMillis) {
    var limits = new CoordinatorConfig(timeoutMillis, timeoutMillis, 8192, 100, 5_000);
    var ring = Ring.of(List.of(new RingMember(RawPeer.ID, 0, 1, "z", "d")), 1);
    var coordinator = new Coordinator(SELF, limits, new HybridClock(0, 5_000), ring, new SplittableRandom(1));
    memory = new NodeMemory(new ByteBudget(32 << 20), new ByteBudget(0), new ByteBudget(8 << 20),
        new ByteBudget(8 << 20),
        new ValueSizes(0));
    turn = new LoopTurn(context);
    shell = new CoordinatorShell(coordinator, List.of(), context, turn, memory.sizes(), event -> {});
    var self = Member.founding(SELF, "self", 1, "127.0.0.1", 1, 2, "z", "d", 1);
    var peer = Member.founding(RawPeer.ID, "peer", 1, "127.0.0.1", 1, peerPort, "z", "d", 1);
    view = new ClusterView(self, List.of(self, peer), ring, List.of(SELF, RawPeer.ID), true, PolicyTable.EMPTY,
        HealthReport.NONE);
    settings = new PeerSettings(2, Optional.empty(), 1 << 20, RawPeer.CHUNK, 64 << 20, 8 << 20,
        Math.max(10, pauseMillis / 2),
        pauseMillis, PeerTls.NONE);
    onLoop(() -> {
      links = new PeerLinks(vertx, new PeerHello("torc", SELF, Format.CURRENT), settings,
          ClusterKey.none(Optional.empty()), memory, shell, turn, shell.estimates());
      var pulse = new Pulse(turn::every, shell::onTick, () -> true);
      shell.connect(links, pulse);
      pulse.quicken();
      links.onView(view);
      return null;
    });
  }

  /** Gossip does not hear the peer for two seconds, and then hears it again. */
  void loseAndHearPeer() {
    onLoop(() -> {
      links.onView(new ClusterView(view.self(), view.members(), view.ring(), List.of(SELF), true, view.policies(),
          HealthReport.NONE));
      links.hangUp();
      links.hangUp();
      links.onView(view);
      return null;
    });
  }

  /** Gossip has heard what the peer does for clients. */
  void hear(Member.Service service) {
    onLoop(() -> {
      var members = List.of(view.self(), view.member(RawPeer.ID).orElseThrow().withService(service));
      links.onView(new ClusterView(view.self(), members, view.ring(), view.alive(), true, view.policies(),
          HealthReport.NONE));
      return null;
    });
  }

  /**
   * Accepts connections from now on.
   *
   * @return the port
   */
  int listen() {
    int port = OneNode.freePorts(1)[0];
    OneNode.await(onLoop(
        () -> new PeerServer(vertx, new PeerHello("torc", SELF, Format.CURRENT), settings, memory, shell, turn, links,
            (request, isWaiting, answer) -> {}, address -> false).listen(port, "127.0.0.1")));
    return port;
  }

  /** Waits until incomplete messages of peers hold memory, or until none does. */
  void awaitUnfinished(boolean any) {
    await(() -> memory.fromPeers().heldBytes() > 0 == any, "unfinished messages");
  }

  /** Takes all memory for the messages of peers, until the share is closed. */
  ByteBudget.Share occupyMemory() {
    var share = memory.fromPeers().share(() -> {});
    memory.fromPeers().share(() -> {}).become(1);
    share.raise(2 * memory.fromPeers().limitBytes(), true);
    return share;
  }

  /** Waits until publishers would have to pause, or until they need not. */
  void awaitPublishers(boolean pause) {
    await(() -> memory.published().isBehind() == pause, "the publishers");
  }

  /** The outcomes of requests that start in one turn of the loop. */
  List<CompletableFuture<Outcome>> requestAll(Request... requests) {
    return onLoop(() -> java.util.Arrays.stream(requests).map(request -> {
      var outcome = new CompletableFuture<Outcome>();
      shell.request(request, outcome::complete);
      return outcome;
    }).toList());
  }

  /** The outcomes of one command's requests. */
  List<CompletableFuture<Outcome>> command(List<Request> requests) {
    var outcomes = requests.stream().map(request -> new CompletableFuture<Outcome>()).toList();
    onLoop(() -> {
      shell.requestAll(requests, (outcome, place) -> outcomes.get(place).complete(outcome));
      return null;
    });
    return outcomes;
  }

  CompletableFuture<Outcome> request(Request request) {
    return requestAll(request).getFirst();
  }

  /** Asks the loop repeatedly, because each answer takes a turn. */
  void awaitReady(int count) {
    await(() -> links.ready() == count, count + " links to be ready");
  }

  private void await(Supplier<Boolean> holds, String what) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (!onLoop(holds)) {
      if (System.nanoTime() > deadline) {
        throw new IllegalStateException("waited in vain for " + what);
      }
    }
  }

  /** Runs the task within one turn of the loop. */
  <T> T onLinks(Function<PeerLinks, T> task) {
    return onLoop(() -> task.apply(links));
  }

  int ready() {
    return onLoop(() -> links.ready());
  }

  static <T> T await(CompletableFuture<T> future) {
    try {
      return future.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    } catch (Exception failed) {
      throw new IllegalStateException(failed);
    }
  }

  private <T> T onLoop(Supplier<T> task) {
    var done = new CompletableFuture<T>();
    context.runOnContext(nothing -> {
      try {
        done.complete(task.get());
      } catch (RuntimeException failed) {
        done.completeExceptionally(failed);
      }
    });
    return await(done);
  }

  @Override
  public void close() {
    onLoop(() -> {
      links.close();
      return null;
    });
    OneNode.await(vertx.close());
  }
}
