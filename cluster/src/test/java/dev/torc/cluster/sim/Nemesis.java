package dev.torc.cluster.sim;

import dev.torc.cluster.message.Fitness;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.protocol.command.option.Level;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/** Causes the faults that the seed allows, and ends most of them after some time. */
public final class Nemesis {
  /** Longer than any request waits, and longer than any message is late. */
  private static final long LONG_PAUSE_MILLIS = 7_000;

  private final SimCluster cluster;
  private final SimKernel kernel;
  /** The nodes that may lose their disks. They are fewer than acknowledge a write at a quorum. */
  private final TreeSet<Integer> victims = new TreeSet<>();
  private final LinkNemesis links;

  public Nemesis(SimCluster cluster) {
    this.cluster = cluster;
    this.kernel = cluster.kernel();
    this.links = new LinkNemesis(cluster);
  }

  public void go() {
    for (var node : cluster.nodes()) {
      node.setClock(kernel.between(-1_000, 1_000));
    }
    next();
    var random = kernel.stream("reports", 0);
    if (!cluster.config().isCalm() && !cluster.gossips() && random.nextInt(3) == 0) {
      misreport(random);
    }
  }

  /** Each node gets its own wrong reports of fitness, until the faults end. */
  private void misreport(RandomGenerator random) {
    boolean isOver = kernel.now() >= cluster.config().activeMillis();
    var troubles = Fitness.Trouble.values();
    for (var node : cluster.nodes().stream().filter(SimNode::isUp).toList()) {
      for (var about : cluster.nodes()) {
        var report = Fitness.FIT.with(troubles[random.nextInt(troubles.length)], !isOver && random.nextInt(3) == 0)
            .withRemoteness(isOver ? 0 : random.nextInt(2));
        node.coordinators().forEach(coordinator -> coordinator.onFitness(about.id(), report));
      }
    }
    if (!isOver) {
      kernel.after(Math.min(random.nextLong(100, 1_500), cluster.config().activeMillis() - kernel.now()),
          () -> misreport(random));
    }
  }

  private void next() {
    kernel.after(kernel.between(80, 700), () -> {
      if (kernel.now() < cluster.config().activeMillis()) {
        strike(cluster.node(any()));
        next();
      }
    });
  }

  private void strike(SimNode node) {
    var config = cluster.config();
    switch ((int) kernel.between(0, 7)) {
      case 0 -> stop(node, false, config.crashes());
      case 1 -> stop(node, true, config.powerCuts());
      case 2 -> {
        failDisk(node, config.diskErrors());
        rot(node, config.diskLoss());
      }
      case 3 -> pause(node, config.pauses());
      case 4 -> links.cut(config.cuts());
      case 5 -> links.partition(config.partitions());
      case 6 -> links.swizzle(config.clogs());
      default -> setClock(node, config.clockJumps());
    }
  }

  private void stop(SimNode node, boolean powerFails, boolean allowed) {
    if (allowed && node.isUp() && kernel.now() < cluster.config().activeMillis()) {
      kernel.trace(() -> "FAULT " + (powerFails ? "power cut " : "crash ") + node.index());
      node.stop(powerFails);
      if (powerFails && cluster.config().diskLoss()) {
        loseDisk(node);
      }
      long millis = kernel.happens(0.3) ? kernel.between(1_000, 6_000) : kernel.between(10, 400);
      kernel.after(millis, () -> {
        // A node that has left the cluster joins by itself.
        if (!node.isUp() && node.isMember()) {
          kernel.trace(() -> "FAULT start " + node.index());
          if (millis > SimConfig.FEW_HINTS.maxAgeMillis()) {
            cluster.mutant().onAway(node.disk().store(), cluster.oracle().slots());
          }
          node.start();
          dieAgain(node, powerFails);
        }
      });
    }
  }

  /** A write is lost if each node that acknowledged it loses its disk. So only some nodes may lose theirs. */
  boolean mayLoseDisk(SimNode node) {
    if (victims.size() < Level.QUORUM.required(cluster.config().replicas()) - 1) {
      victims.add(node.index());
    }
    return victims.contains(node.index());
  }

  private void loseDisk(SimNode node) {
    if (mayLoseDisk(node) && kernel.happens(0.8)) {
      boolean hasCopy = kernel.happens(0.5);
      kernel.trace(() -> "FAULT " + (hasCopy ? "older disk " : "empty disk ") + node.index());
      node.disk().lose(hasCopy);
    }
  }

  /** A process that dies soon after its start receives messages for its previous life. */
  private void dieAgain(SimNode node, boolean powerFails) {
    if (kernel.happens(0.5) && kernel.now() < cluster.config().activeMillis()) {
      kernel.after(kernel.between(30, 500), () -> stop(node, powerFails, true));
    }
  }

  private void failDisk(SimNode node, boolean allowed) {
    if (allowed) {
      kernel.trace(() -> "FAULT disk fails " + node.index());
      node.disk().fail(true);
      kernel.after(kernel.between(50, 1_500), () -> node.disk().fail(false));
    }
  }

  /**
   * Data on the disk is damaged while the process runs. The node sets its database aside and starts with an empty one.
   */
  private void rot(SimNode node, boolean allowed) {
    if (!allowed || !node.isUp()) {
      return;
    }
    if (mayLoseDisk(node) && kernel.stream("rot", (int) kernel.now()).nextInt(2) == 0) {
      kernel.trace(() -> "FAULT rot " + node.index());
      node.disk().lose(false);
    }
  }

  private void pause(SimNode node, boolean allowed) {
    if (allowed) {
      kernel.trace(() -> "FAULT pause " + node.index());
      node.pause();
      kernel.after(kernel.happens(0.1) ? LONG_PAUSE_MILLIS : kernel.between(50, 3_000), node::resume);
    }
  }

  private void setClock(SimNode node, boolean allowed) {
    if (allowed) {
      boolean far = kernel.happens(0.2) && cluster.config().farJumps();
      long most = far ? SimConfig.WORST_OFFSET_MILLIS : SimConfig.SKEW_MILLIS / 2;
      long offset = kernel.between(-most, most);
      kernel.trace(() -> "FAULT clock of " + node.index() + " set to " + offset + " ms");
      node.setClock(offset);
    }
  }

  private int any() {
    return (int) kernel.between(0, cluster.nodes().size() - 1);
  }
}
