package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.membership.fitness.Saturation;
import dev.torc.cluster.network.link.Remoteness;
import dev.torc.cluster.network.message.Fitness;
import java.util.stream.IntStream;

/** The part of a process's fitness that places executors. The real {@link Remoteness} and {@link Saturation} decide. */
final class SimPlacement {
  private final SimNode node;
  private final Remoteness remoteness = new Remoteness();
  private final Saturation saturation = new Saturation(1);
  private int step;

  SimPlacement(SimNode node) {
    this.node = node;
  }

  void onSecond() {
    var first = node.coordinator();
    step = remoteness.update(node.id(), node.ring(), first.estimates(), first::isLive);
    var ofLoops = node.coordinators().stream().map(it -> it.executor().routes().takeArrived()).toList();
    var arrived = IntStream.range(0, Fitness.ALL_QUARTERS)
        .mapToObj(quarter -> ofLoops.stream().mapToLong(it -> it.get(quarter)).sum()).toList();
    double requests = (double) arrived.stream().mapToLong(Long::longValue).sum();
    saturation.onSecond(Math.min(1, requests / node.cluster().requestsPerSecond()), arrived);
  }

  Fitness applyTo(Fitness judged) {
    return saturation.limit(judged).withRemoteness(step);
  }
}
