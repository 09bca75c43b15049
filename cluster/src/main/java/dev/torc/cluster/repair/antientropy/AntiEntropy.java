package dev.torc.cluster.repair.antientropy;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.SharedSlots;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.Trees;
import dev.torc.cluster.runtime.upkeep.BackgroundTask;
import dev.torc.cluster.runtime.upkeep.ByteRate;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Decides when to compare with which peer. Each live peer that shares slots with this node has a round once in an
 * interval. A round compares the keys of each N in turn. Any failure ends the round, and the next round starts from the
 * beginning.
 *
 * <p>
 * The first round with each peer starts at a random time, so that nodes that start together do not all compare at once.
 *
 * <p>
 * If another node reports that this node missed writes ({@link Trees#missed()}), it compares with all peers at once.
 */
public final class AntiEntropy implements BackgroundTask {
  private static final int AT_ONCE = 4;
  private static final long SOON_MILLIS = 1_000;

  private final AntiEntropyConfig config;
  private final Trees trees;
  private final BooleanSupplier isTakingIn;
  private final Consumer<PairRound> onRound;
  private final ByteRate rate;
  private final TreeMap<NodeId, Long> dueAt = new TreeMap<>();
  private final TreeMap<NodeId, Round> rounds = new TreeMap<>();
  /** The peers to compare with at once. */
  private final TreeSet<NodeId> urgent = new TreeSet<>();
  private long missed;
  private SharedSlots shared;

  /** A round that is not complete yet. */
  private record Round(List<Integer> counts, List<TreeExchange> exchanges) {}

  /**
   * @param isTakingIn whether this replica is fetching all records that it lacks, or merging a large batch. A
   *   comparison would only repeat that work
   * @param onRound called when a round has ended, successfully or not
   */
  public AntiEntropy(AntiEntropyConfig config, Trees trees, BooleanSupplier isTakingIn, Consumer<PairRound> onRound) {
    this.config = config;
    this.trees = trees;
    this.isTakingIn = isTakingIn;
    this.onRound = onRound;
    this.rate = new ByteRate(config.maxBytesPerSecond());
  }

  @Override
  public void onTick(TaskContext context) {
    if (shared == null || isTakingIn.getAsBoolean()) {
      return;
    }
    if (missed != trees.missed()) {
      missed = trees.missed();
      urgent.addAll(dueAt.keySet());
      dueAt.replaceAll((peer, due) -> context.now().steadyMillis());
    }
    for (var peer : List.copyOf(rounds.keySet())) {
      step(peer, rounds.get(peer), context);
    }
    long now = context.now().steadyMillis();
    for (var due : dueAt.entrySet()) {
      if (due.getValue() <= now && rounds.size() < AT_ONCE && trees.isComplete() && context.isLive(due.getKey())
          && !rounds.containsKey(due.getKey())) {
        begin(due.getKey(), context);
      }
    }
  }

  /** The shared slots have changed, so open rounds are given up. */
  @Override
  public void onRing(TaskContext context) {
    rounds.values().forEach(round -> round.exchanges.forEach(TreeExchange::giveUp));
    shared = context.ring().isEmpty() ? null : new SharedSlots(context.ring(), context.self());
    var peers = context.ring().members().stream().map(RingMember::id).filter(id -> !id.equals(context.self())).toList();
    dueAt.keySet().retainAll(peers);
    urgent.retainAll(peers);
    for (var peer : peers) {
      dueAt.putIfAbsent(peer,
          context.now().steadyMillis() + context.random().nextLong(config.intervalMillis()));
    }
  }

  private void begin(NodeId peer, TaskContext context) {
    var counts = trees.inUse().stream().filter(n -> !shared.with(peer, n).isEmpty()).toList();
    if (counts.isEmpty()) {
      dueAt.put(peer, context.now().steadyMillis() + config.intervalMillis());
      return;
    }
    var round = new Round(counts, new ArrayList<>());
    urgent.remove(peer);
    rounds.put(peer, round);
    next(peer, round, context);
    step(peer, round, context);
  }

  private void next(NodeId peer, Round round, TaskContext context) {
    int replicas = round.counts.get(round.exchanges.size());
    var scope = new TreeStep.Scope(context.self(), context.ring().digest(), trees.partition(), replicas);
    round.exchanges.add(new TreeExchange(peer, scope, shared.with(peer, replicas), trees, rate, config));
  }

  private void step(NodeId peer, Round round, TaskContext context) {
    var exchange = round.exchanges.getLast();
    exchange.onTick(context);
    if (exchange.isComplete() && round.exchanges.size() < round.counts.size()) {
      next(peer, round, context);
      round.exchanges.getLast().onTick(context);
    } else if (exchange.isDone()) {
      end(peer, round, context);
    }
  }

  private void end(NodeId peer, Round round, TaskContext context) {
    rounds.remove(peer);
    boolean complete = round.exchanges.stream().allMatch(TreeExchange::isComplete);
    long repaired = round.exchanges.stream().mapToLong(TreeExchange::repaired).sum();
    long now = context.now().steadyMillis();
    boolean soon = repaired > 0 || urgent.contains(peer);
    dueAt.computeIfPresent(peer,
        (id, due) -> now + (soon ? Math.min(SOON_MILLIS, config.intervalMillis()) : config.intervalMillis()));
    onRound.accept(new PairRound(peer, complete, now,
        round.exchanges.stream().mapToLong(TreeExchange::divergent).sum(), repaired,
        round.exchanges.stream().mapToLong(TreeExchange::bytes).sum()));
  }
}
