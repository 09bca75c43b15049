package dev.torc.cluster.sim.scenario;

import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.membership.copies.DiskVerdict;
import dev.torc.cluster.network.message.GossipMessage.State;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberState;
import dev.torc.cluster.quorum.operation.CoordinatorConfig;
import dev.torc.cluster.repair.reaping.ReapingConfig;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.SimConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;

/**
 * A calm cluster whose nodes start only with a verdict on their directories. Until then a node answers the others, and
 * does nothing else. All entries have one generation, as if starts in doubt had hidden each difference.
 */
class DiskSchedule extends Schedule {
  /** Long enough for a deletion to be reaped. */
  static final long REAPING_MILLIS = 6_000;
  private static final long ASK_MILLIS = 100;
  private static final long SETTLE_MILLIS = 40_000;

  final List<DiskVerdict.Kind> verdicts = new ArrayList<>();
  /** The actors of all directories that were found outdated. */
  final TreeSet<Long> formerActors = new TreeSet<>();
  /** The nodes that wait for a verdict, each with whether a peer has outdated it. */
  private final TreeMap<Integer, Boolean> waiting = new TreeMap<>();
  private final TreeSet<Integer> empty = new TreeSet<>();

  @Override
  public CoordinatorConfig config() {
    return SimConfig.COORDINATOR;
  }

  /** No message is late here. */
  @Override
  public ReapingConfig reaping(ReapingConfig config) {
    return new ReapingConfig(3_000, 1_000, 1_000, 1_000, config.pageKeys());
  }

  @Override
  Schedule begin(SimConfig config, boolean moves, String... keys) {
    super.begin(config, moves, keys).withQuickDisks();
    for (var node : cluster.nodes()) {
      node.directory().whenOutdated(() -> cluster.kernel().after(0, () -> {
        if (node.isUp()) {
          stop(node.index());
          waiting.put(node.index(), true);
        }
      }));
    }
    cluster.kernel().every(ASK_MILLIS, () -> List.copyOf(waiting.keySet()).forEach(this::ask));
    pass(1_000);
    return this;
  }

  void start(int... nodes) {
    for (int node : nodes) {
      waiting.put(node, false);
    }
  }

  /** The processes end with a power cut. */
  void stop(int... nodes) {
    for (int node : nodes) {
      waiting.remove(node);
      if (cluster.node(node).isUp()) {
        cluster.node(node).stop(true);
        cluster.links().drop(node);
      }
    }
  }

  void unmount(int... nodes) {
    stop(nodes);
    for (int node : nodes) {
      cluster.node(node).directory().unmount();
      empty.add(node);
    }
  }

  void mount(int... nodes) {
    stop(nodes);
    for (int node : nodes) {
      cluster.node(node).directory().mount();
      empty.remove(node);
    }
  }

  /** The node does not catch up in these slots, if it has lost its votes. */
  Hold keepBehind(int behind, IntPredicate slots) {
    return hold((node, effect) -> node.index() == behind && effect instanceof Effect.Send
        && SimNode.stepOf(effect).orElse(null) instanceof BatchStep.Fence fence && slots.test(fence.slots().from()));
  }

  /** Returns whether all nodes run and are whole in time. */
  boolean settles() {
    if (!happens(() -> cluster.nodes().stream().allMatch(it -> it.isUp() && !it.disk().store().isCatchingUp()))) {
      return false;
    }
    // A simulated link comes up at a random time after a start.
    passUntil(cluster.links()::areAllUp);
    return true;
  }

  boolean happens(BooleanSupplier isDone) {
    for (long left = SETTLE_MILLIS; left > 0 && !isDone.getAsBoolean(); left -= ASK_MILLIS) {
      pass(ASK_MILLIS);
    }
    pass(ASK_MILLIS * 10);
    return isDone.getAsBoolean();
  }

  private void ask(int asking) {
    var node = cluster.node(asking);
    var answers = cluster.nodes().stream().filter(other -> other != node && !empty.contains(other.index()))
        .filter(other -> other.isUp() || waiting.containsKey(other.index())).map(this::answer).toList();
    if (!answers.isEmpty() && empty.remove(asking)) {
      node.directory().beginDisk(answers.getFirst().disks().orElseThrow());
    } else {
      var verdict = DiskVerdict.of(node.directory().label(0), answers,
          waiting.get(asking) ? OptionalLong.of(0) : OptionalLong.empty(), cluster.ring());
      if (verdict.kind() == DiskVerdict.Kind.UNCONFIRMED) {
        return;
      }
      verdicts.add(verdict.kind());
      if (verdict.isOutdated()) {
        formerActors.addAll(node.disk().store().actors().values());
      }
      node.directory().follow(verdict);
    }
    waiting.remove(asking);
    node.start();
  }

  private State answer(SimNode from) {
    var entries = cluster.nodes().stream().map(node -> Member.founding(node.id(), "n", 0, "host", 1, 1, "", "", 1)
        .withStanding(MemberState.NORMAL, 1, node.index())).toList();
    return new State("torc", entries, List.of(), Optional.empty(), Optional.of(from.directory().report()), List.of());
  }
}
