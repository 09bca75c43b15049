package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Pulse;
import dev.torc.cluster.node.coordinator.Coordinator;
import dev.torc.cluster.path.order.Admission;
import dev.torc.cluster.sim.kernel.KernelLoop;
import dev.torc.cluster.sim.kernel.SimKernel;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * One event loop of a process, with the schedule of a real one. The real {@link Pulse} gives its ticks, and a round of
 * its executor begins at the end of a turn.
 */
final class SimLoop implements Executor {
  private final SimNode node;
  private final SimKernel kernel;
  private final int number;
  private final Coordinator coordinator;
  private final HybridClock clock;
  private final Pulse pulse = new Pulse(this::every, this::onTick, this::isBusy);
  /** By the index of the peer; null while gossip reports it as down. */
  private final SimLink[] links;
  private final Admission admission;
  private boolean isRunning = true;
  private boolean isRoundDue;

  SimLoop(SimNode node, int number, Coordinator coordinator, HybridClock clock) {
    this.node = node;
    this.kernel = node.cluster().kernel();
    this.number = number;
    this.coordinator = coordinator;
    this.clock = clock;
    var config = node.cluster().coordinatorConfig();
    this.admission = new Admission(new KernelLoop(kernel, node::moment, () -> 0, this), config.maxOpen() / 2,
        config.timeoutMillis(), coordinator::farthestMillis);
    this.links = new SimLink[node.cluster().nodes().size()];
  }

  int number() {
    return number;
  }

  Coordinator coordinator() {
    return coordinator;
  }

  Admission admission() {
    return admission;
  }

  HybridClock clock() {
    return clock;
  }

  boolean isRunning() { return isRunning; }

  void stop() {
    isRunning = false;
  }

  /** Runs the event when the process is awake, and drops it if the process has ended. */
  @Override
  public void execute(Runnable event) {
    node.whenAwake(() -> {
      if (isRunning) {
        event.run();
      }
    });
  }

  void quicken() {
    pulse.quicken();
  }

  private Pulse.Task every(long millis, Pulse.Task task) {
    var isCancelled = new boolean[1];
    repeat(millis, task, isCancelled);
    return () -> isCancelled[0] = true;
  }

  private void repeat(long millis, Pulse.Task task, boolean[] isCancelled) {
    kernel.after(millis, () -> execute(() -> {
      if (!isCancelled[0]) {
        repeat(millis, task, isCancelled);
        task.run();
      }
    }));
  }

  private boolean isBusy() { return coordinator.open() > 0 || (number == 0 && node.upkeep().open() > 0); }

  private void onTick() {
    node.onTick(this);
    var now = node.moment();
    for (var link : links) {
      if (link != null && node.cluster().mutant().watchesLinks()) {
        link.onTick(now);
      }
    }
  }

  /** The events of the same millisecond belong to the turn, so their requests share the round. */
  void afterEvent() {
    if (!isRoundDue && coordinator.wantsRound()) {
      isRoundDue = true;
      kernel.after(0, () -> execute(this::endTurn));
    }
  }

  void endTurn() {
    if (isRoundDue && isRunning) {
      isRoundDue = false;
      node.turn(this, it -> it.onRoundDue(node.moment()));
    }
  }

  void onPeerUp(SimNode peer) {
    links[peer.index()] = new SimLink(this, node, peer);
    links[peer.index()].open();
  }

  void onPeerDown(int peer) {
    var link = links[peer];
    links[peer] = null;
    link.close();
  }

  Optional<SimLink> link(int peer) {
    return Optional.ofNullable(links[peer]);
  }

  /** Whether no firewall drops the bytes between this loop and the peer. */
  boolean passes(int peer) {
    return links[peer] == null || links[peer].passes();
  }
}
