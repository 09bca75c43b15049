package dev.torc.cluster.sim.fault;

import dev.torc.cluster.sim.fault.Fault.Link;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.cluster.sim.kernel.SimConfig;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Draws faults of links. It cuts one link, all links of a node, or a set of links that divides the cluster, for some
 * time or again and again. It also clogs links one after another and releases them in another order, so messages arrive
 * out of order.
 */
final class LinkFaults {

  /** The shape of a partition. */
  private enum Shape {
    /** Two groups that cannot reach each other. */
    HALVES,
    /** Two groups; messages pass in one direction only. */
    ONE_WAY,
    /**
     * Two groups that cannot reach each other, and one node that reaches all. Each group has a majority together with
     * this node.
     */
    BRIDGE,
    /**
     * Each node reaches only its two neighbours on a circle. So each node has a majority, and all majorities differ.
     */
    CIRCLE
  }

  private final RandomStream random;
  private final BiConsumer<Long, Fault> plan;
  private final int nodes;
  private final long endMillis;

  /** @param plan gets each fault with its time */
  LinkFaults(SimConfig config, RandomStream random, BiConsumer<Long, Fault> plan) {
    this.random = random;
    this.plan = plan;
    this.nodes = config.nodes();
    this.endMillis = config.activeMillis();
  }

  /** Cuts one link in one direction, or all links of a node. */
  void cut(long at) {
    var one = anyLink();
    var links = random.happens(0.4)
        ? allLinks().filter(link -> link.from() == one.from() || link.to() == one.from())
        : Stream.of(one);
    links.forEach(link -> plan.accept(at, new Fault.Cut(List.of(link), random.between(100, 3_000))));
  }

  void cutOneWayThroughout() {
    for (long at = 0, millis; at < endMillis; at += millis) {
      var one = anyLink();
      var links = random.nextInt(4) > 0 ? Stream.of(one) : allLinks().filter(link -> link.from() == one.from());
      millis = Math.min(random.between(100, 1_500), endMillis - at);
      plan.accept(at, new Fault.Cut(links.toList(), millis));
    }
  }

  void partition(long at) {
    var links = linksOf(random.oneOf(List.of(Shape.values())));
    if (random.happens(0.3)) {
      flap(links, at, at + random.between(1_000, 4_000));
    } else {
      plan.accept(at, new Fault.Cut(links, random.between(300, 5_000)));
    }
  }

  /** Clogs links in one order and releases them in another. */
  void swizzle(long at) {
    double part = random.happens(0.5) ? 0.3 : 0.8;
    allLinks().filter(link -> random.happens(part)).forEach(link -> {
      long afterMillis = random.between(0, 800);
      plan.accept(at + afterMillis, new Fault.Clog(link, random.between(800, 3_300) - afterMillis));
    });
  }

  /** The faults of a network between regions. */
  void strikeAtDistance(long at) {
    plan.accept(at, random.nextBoolean()
        ? new Fault.ForgetConnections(anyLink())
        : new Fault.Detour(random.nextInt(nodes), random.between(50, 300),
            Math.min(endMillis - at, random.between(500, 6_000))));
  }

  private void flap(List<Link> links, long from, long until) {
    for (long at = from, millis; at < until; at += millis + random.between(20, 400)) {
      millis = random.between(20, 600);
      plan.accept(at, new Fault.Cut(links, millis));
    }
  }

  private List<Link> linksOf(Shape shape) {
    var order = shuffled();
    int size = (int) random.between(1, nodes - 1);
    var links = new ArrayList<Link>();
    for (int i = 0; i < nodes; i++) {
      for (int j = 0; j < nodes; j++) {
        int apart = Math.abs(i - j);
        boolean cut = switch (shape) {
          case HALVES -> i < size != j < size;
          case ONE_WAY -> i < size && j >= size;
          case BRIDGE -> i > 0 && j > 0 && i % 2 != j % 2;
          case CIRCLE -> apart > 1 && apart < nodes - 1;
        };
        if (cut) {
          links.add(new Link(order.get(i), order.get(j)));
        }
      }
    }
    return links;
  }

  private List<Integer> shuffled() {
    var order = new ArrayList<Integer>();
    for (int i = 0; i < nodes; i++) {
      order.add(i);
    }
    Collections.shuffle(order, random);
    return order;
  }

  private Link anyLink() {
    return random.oneOf(allLinks().toList());
  }

  private Stream<Link> allLinks() {
    return IntStream.range(0, nodes * nodes).mapToObj(pair -> new Link(pair / nodes, pair % nodes))
        .filter(link -> link.from() != link.to());
  }
}
