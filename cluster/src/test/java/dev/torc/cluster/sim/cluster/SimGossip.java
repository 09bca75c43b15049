package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.data.time.ConfirmedTime;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.detection.ClockWatch;
import dev.torc.cluster.membership.detection.OwnPauses;
import dev.torc.cluster.membership.fitness.AwaitedHints;
import dev.torc.cluster.membership.fitness.FitnessJudge;
import dev.torc.cluster.membership.fitness.PauseShare;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.network.message.Fitness.Trouble;
import dev.torc.cluster.network.message.MemberDigest;
import dev.torc.cluster.sim.kernel.SimConfig;
import java.util.List;

/**
 * What gossip gives one process: its confirmed time, and the fitness of all nodes. The real judges decide, and their
 * results reach each peer that datagrams reach. Only runs that check liveness use it. All others follow the machines'
 * clocks and get random reports, because safety must depend on neither.
 */
final class SimGossip {

  private static final long BEAT_MILLIS = 200;
  private static final int BEATS_OF_A_ROUND = 5;

  private final SimNode node;
  private final FitnessJudge judge;
  private final PauseShare pauses = new PauseShare();
  private final ClockWatch clocks = new ClockWatch((int) SimConfig.SKEW_MILLIS, new OwnPauses());
  private ConfirmedTime time = ConfirmedTime.NONE;
  private Fitness fitness = Fitness.of(Trouble.STARTING);
  private boolean trustsClock = true;
  private long tickedMillis;
  private long beatMillis;
  private long beats;

  SimGossip(SimNode node) {
    this.node = node;
    this.judge = new FitnessJudge(node.cluster().kernel().now() == 0);
    this.tickedMillis = node.cluster().kernel().now();
  }

  ConfirmedTime time() {
    return node.cluster().mutant().time(time);
  }

  void onTick(Moment machine) {
    var cluster = node.cluster();
    long now = cluster.kernel().now();
    boolean isPausing = pauses.onSlept(now - tickedMillis);
    tickedMillis = now;
    var before = fitness;
    judge.onRing(cluster.ring(), node.id(), machine);
    var judged = judge.judge(node.disk().fitness().with(Trouble.PAUSING, isPausing)
        .with(Trouble.CLOCK, !trustsClock).with(Trouble.CATCHING_UP, node.disk().store().isCatchingUp())
        .with(Trouble.AWAITING_HINTS, node.tasks().awaitedHints() == AwaitedHints.State.ARRIVING), false, machine);
    fitness = node.placement().applyTo(judged);
    if (now >= beatMillis || !fitness.equals(before)) {
      beatMillis = now + BEAT_MILLIS;
      compareClocks(machine);
      spread(node, fitness);
    }
  }

  /** The report reaches each peer that datagrams reach, after the delay of the network. */
  static void spread(SimNode of, Fitness report) {
    var cluster = of.cluster();
    var id = of.id();
    for (var peer : cluster.nodes()) {
      Runnable arrival = () -> peer.coordinators().forEach(coordinator -> coordinator.onFitness(id, report));
      long millis = cluster.network().delayMillis(of.index(), peer.index());
      if (!peer.isUp() || (!peer.equals(of) && !reaches(of, peer))) {
        continue;
      }
      if (millis == 0) {
        arrival.run();
      } else {
        cluster.kernel().after(millis, arrival);
      }
    }
  }

  Fitness fitness() {
    return fitness;
  }

  private void compareClocks(Moment machine) {
    var own = new MemberDigest(node.id(), 1, 0, beats / BEATS_OF_A_ROUND);
    if (beats++ % BEATS_OF_A_ROUND == 0) {
      clocks.onRound(own, machine);
    }
    var monitors = node.cluster().nodes().stream().filter(peer -> !peer.equals(node)).toList();
    monitors.stream().filter(peer -> peer.isAwake() && reaches(peer, node))
        .forEach(peer -> clocks.observe(peer.id(), peer.machine().wallMillis(), List.of(own), machine,
            machine.steadyMillis()));
    clocks.review(peer -> true).ifPresent(judgement -> trustsClock = judgement.isTrusted());
    time = clocks.confirm(monitors.stream().map(SimNode::id).toList(), machine);
  }

  private static boolean reaches(SimNode from, SimNode to) {
    return !from.cluster().network().isSilent(from.index(), to.index());
  }
}
