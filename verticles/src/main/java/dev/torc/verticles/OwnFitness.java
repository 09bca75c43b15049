package dev.torc.verticles;

import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.fitness.AwaitedHints;
import dev.torc.cluster.membership.fitness.FitnessJudge;
import dev.torc.cluster.membership.fitness.PauseShare;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.network.message.Fitness.Trouble;
import dev.torc.cluster.network.message.Member;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.loop.ExecutorLoad;
import dev.torc.verticles.time.SystemClock;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the present troubles of this node for its {@link FitnessJudge}. */
final class OwnFitness implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(OwnFitness.class);

  private final NodeState node;
  private final FitnessJudge judge;
  private final ExecutorLoad load;
  private final Thread sleeper;
  private volatile boolean isPausing;
  private boolean hasAskedForHints;
  private Optional<String> logged = Optional.empty();

  OwnFitness(NodeState node, boolean isFounder, ExecutorLoad load) {
    this.node = node;
    this.load = load;
    this.judge = new FitnessJudge(isFounder);
    this.sleeper = Thread.ofPlatform().daemon().name("torc-pauses").start(this::measurePauses);
  }

  /** Called at each tick of gossip. */
  Fitness judge(Moment now) {
    var view = node.view();
    var hints = node.upkeep().awaitedHints();
    var catchUp = node.upkeep().catchUp();
    boolean isOpen = view.isFormed() && view.self().service() != Member.Service.STARTING;
    hasAskedForHints |= isOpen && hints != AwaitedHints.State.UNKNOWN && node.upkeep().knowsCatchUp();
    judge.onRing(view.ring(), view.self().id(), now);
    var fitness = judge.judge(node.engine().fitness().with(Trouble.PAUSING, isPausing && isOpen)
        .with(Trouble.CLOCK, !view.trustsClock()).with(Trouble.CUT_OFF, view.self().access().isCutOff())
        .with(Trouble.LINK_FAILING,
            node.shared().links().unconnected().stream().flatMap(peer -> view.member(peer).stream())
                .anyMatch(peer -> !peer.access().isCutOff()))
        .with(Trouble.CATCHING_UP, catchUp.pending() > 0)
        .with(Trouble.AWAITING_HINTS, hints == AwaitedHints.State.ARRIVING).with(Trouble.STARTING, !hasAskedForHints),
        catchUp.isWaiting(), now);
    if (!fitness.complaint().equals(logged)) {
      logged = fitness.complaint();
      LOG.info("this node {}", logged.orElse("is fit"));
    }
    return load.limit(fitness).withRemoteness(node.shared().links().remoteness());
  }

  private void measurePauses() {
    var share = new PauseShare();
    for (long lastNanos = SystemClock.nanos(); !Thread.interrupted();) {
      LockSupport.parkNanos(PauseShare.SLEEP_MILLIS * 1_000_000);
      long nanos = SystemClock.nanos();
      isPausing = share.onSlept((nanos - lastNanos) / 1_000_000);
      lastNanos = nanos;
    }
  }

  @Override
  public void close() {
    sleeper.interrupt();
  }
}
