package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.DiskStep;
import dev.torc.cluster.quorum.operation.CoordinatorConfig;
import dev.torc.cluster.quorum.requirement.DefaultLevels;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.cluster.sim.cluster.SimReply;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.SimConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** A cluster with default settings and one round trip between all nodes, to which clients send large pipelines. */
final class Pipelines extends Schedule {
  static final int COMMANDS = 1_000;
  private static final long DOWN_AFTER_MILLIS = 4_000;
  private static final long MAX_MILLIS = 30_000;

  /** @param roundTrips rounded up */
  record Result(List<String> replies, long millis, long roundTrips) {}

  private final CoordinatorConfig config = new Wan().config();
  private final long roundTripMillis;
  private final boolean gossips;

  /** @param gossips takes minutes on 96 nodes */
  Pipelines(int nodes, long roundTripMillis, boolean gossips) {
    this.roundTripMillis = roundTripMillis;
    this.gossips = gossips;
    begin(SimConfig.calm(nodes, SimConfig.Sync.EVERYSEC, DOWN_AFTER_MILLIS), false);
    pass(gossips ? Wan.WARM_MILLIS : 0);
  }

  @Override
  public CoordinatorConfig config() {
    return config;
  }

  @Override
  void beforeStart() {
    cluster.useDefaultLevels(DefaultLevels.AUTO);
    cluster.useExactTime(Wan.SYNC_MILLIS);
    if (gossips) {
      cluster.gossip();
    } else {
      // At the start, each node reports all disks to each peer. That would take most of the time of a test.
      hold(DiskStep.class, ANY);
    }
    IntStream.range(0, cluster.nodes().size()).forEach(one -> IntStream.range(0, one)
        .forEach(other -> cluster.network().setDistance(one, other, roundTripMillis, Wan.UNLIMITED)));
  }

  /** @param lines the command at each place of the pipeline */
  Result run(SimConnection connection, IntFunction<String> lines) {
    var replies = new ArrayList<SimReply>();
    long sentMillis = cluster.kernel().now();
    connection.send(IntStream.range(0, COMMANDS).mapToObj(lines).toList(), replies::addAll);
    while (replies.isEmpty() && cluster.kernel().now() - sentMillis < MAX_MILLIS) {
      pass(1);
      assertThat(cluster.nodes()).allMatch(node -> !node.isUp() || node.coordinator().open() <= config.maxOpen());
    }
    assertThat(replies).hasSize(COMMANDS);
    // That invariant has the limits of a node with 100 open requests. These nodes have the default.
    assertThat(cluster.violations().found().keySet()).isSubsetOf(Invariant.QUEUES_ARE_BOUNDED);
    long millis = cluster.kernel().now() - sentMillis;
    return new Result(replies.stream().map(SimReply::text).toList(), millis, Math.ceilDiv(millis, roundTripMillis));
  }
}
