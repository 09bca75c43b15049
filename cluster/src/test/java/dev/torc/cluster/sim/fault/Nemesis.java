package dev.torc.cluster.sim.fault;

import dev.torc.cluster.membership.topology.TopologyChange;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNetwork;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Performs a plan of faults, and ends each after its duration. It draws nothing. */
public final class Nemesis {
  private final SimCluster cluster;
  private final SimKernel kernel;
  private final SimNetwork network;
  private final List<Fault> performed = new ArrayList<>();

  private Nemesis(SimCluster cluster) {
    this.cluster = cluster;
    this.kernel = cluster.kernel();
    this.network = cluster.network();
  }

  /** Must be called when the nodes have started, and no time has passed. */
  public static Nemesis perform(List<FaultPlan.Entry> plan, SimCluster cluster) {
    var nemesis = new Nemesis(cluster);
    for (var entry : plan) {
      if (entry.atMillis() == 0) {
        nemesis.begin(entry.fault());
      } else {
        cluster.kernel().after(entry.atMillis(), () -> nemesis.begin(entry.fault()));
      }
    }
    return nemesis;
  }

  /** The faults that have begun so far. A node that is down cannot stop. */
  public List<Fault> performed() {
    return performed;
  }

  private void begin(Fault fault) {
    kernel.trace(() -> "FAULT " + fault);
    if (!(fault instanceof Fault.Stop stop) || cluster.node(stop.node()).isUp()) {
      performed.add(fault);
    }
    switch (fault) {
      case Fault.Stop stop -> ifUp(stop.node(), node -> stop(node, stop));
      case Fault.DiskErrors(int node, long millis) -> {
        cluster.node(node).disk().fail(true);
        kernel.after(millis, () -> cluster.node(node).disk().fail(false));
      }
      case Fault.NearlyFullDisks(long millis) -> cluster.nodes().forEach(node -> {
        node.disk().fillNearly();
        kernel.after(millis, node.disk()::makeRoom);
      });
      case Fault.Rot(int index) -> ifUp(index, node -> node.disk().lose(false));
      case Fault.Pause(int node, long millis) -> {
        cluster.node(node).pause();
        kernel.after(millis, cluster.node(node)::resume);
      }
      case Fault.SetClock(int node, long offsetMillis) -> cluster.node(node).setClock(offsetMillis);
      case Fault.Reports(int index, var reports) -> ifUp(index, node -> report(node, reports));
      case Fault.Cut(var links, long millis) -> {
        links.forEach(link -> network.cut(link.from(), link.to()));
        kernel.after(millis, () -> links.forEach(link -> network.mend(link.from(), link.to())));
      }
      case Fault.Clog(var link, long millis) -> {
        network.clog(link.from(), link.to());
        kernel.after(millis, () -> network.unclog(link.from(), link.to()));
      }
      case Fault.ForgetConnections(var link) -> network.forgetConnections(link.from(), link.to());
      case Fault.Detour(int node, long roundTripMillis, long millis) -> {
        network.setDetour(node, roundTripMillis);
        kernel.after(millis, () -> network.setDetour(node, 0));
      }
      case Fault.ToggleMember toggle -> awakeFrom(toggle.by()).ifPresent(by -> by.topology().change(changeOf(toggle)));
      case Fault.Change(int index, var change) -> awakeFrom(index).ifPresent(by -> by.topology().change(change));
    }
  }

  private void ifUp(int index, Consumer<SimNode> fault) {
    if (cluster.node(index).isUp()) {
      fault.accept(cluster.node(index));
    }
  }

  private void stop(SimNode node, Fault.Stop stop) {
    node.stop(stop.powerFails());
    if (stop.disk() != Fault.NextDisk.SAME) {
      node.disk().lose(stop.disk() == Fault.NextDisk.OLDER_COPY);
    }
    kernel.after(stop.millis(), () -> {
      // A node that has left the cluster joins by itself.
      if (!node.isUp() && node.isMember()) {
        if (stop.millis() > SimConfig.FEW_HINTS.maxAgeMillis()) {
          cluster.mutant().onAway(node.disk().store(), cluster.oracle().slots());
        }
        node.start();
      }
    });
  }

  private void report(SimNode node, List<Fitness> reports) {
    for (var about : cluster.nodes()) {
      node.coordinators().forEach(coordinator -> coordinator.onFitness(about.id(), reports.get(about.index())));
    }
  }

  private TopologyChange changeOf(Fault.ToggleMember toggle) {
    return toggle.expendable().stream().map(cluster::node).filter(node -> !node.isUp() && node.isMember()).findFirst()
        .map(SimNode::giveUp)
        .orElseGet(() -> new ToggledStanding(awakeFrom(toggle.member()).orElseThrow().id(), toggle.minMembers()));
  }

  private Optional<SimNode> awakeFrom(int first) {
    int nodes = cluster.nodes().size();
    return IntStream.range(first, first + nodes).mapToObj(index -> cluster.node(index % nodes)).filter(SimNode::isAwake)
        .findFirst();
  }
}
