package dev.torc.cluster.quorum.keyspace;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.Quorum;
import dev.torc.cluster.quorum.operation.Refusals;
import dev.torc.cluster.quorum.operation.ReplicaOrder;
import dev.torc.cluster.quorum.requirement.Requirement;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The replicas that list or count a group of slots. Keys with different N have different replicas there, and each of
 * these sets must reach the level. The smaller sets lie within the larger ones, so most answers count in several. A
 * local level needs its own quorum beside the majority, because a write may be on either of them alone.
 */
final class ScanQuorums {
  private record Holders(ReplicaOrder order, Level level, Quorum quorum) {
    boolean isReachedBy(Predicate<NodeId> among) {
      return quorum.isReachedBy(Quorum.places(order.nodes(), among));
    }

    List<NodeId> live() {
      return order.nodes().subList(0, order.live());
    }
  }

  /** The smallest first. */
  private final List<Holders> sets = new ArrayList<>();
  private final Set<NodeId> asked = new TreeSet<>();
  private final Set<NodeId> answered = new TreeSet<>();
  private final Set<NodeId> failed = new TreeSet<>();

  /** @param lists each set of replicas that a wanted key of the group may have */
  ScanQuorums(Collection<PreferenceList> lists, Level wanted, EventContext context) {
    for (var owners : lists.stream().sorted(Comparator.comparingInt(PreferenceList::size)).toList()) {
      var local = ReplicaOrder.counted(owners, wanted, context);
      if (local.size() > 0 && local.size() < owners.size()) {
        add(local, wanted, context);
      }
      add(owners, wanted.required(owners.size()) > owners.size()
          ? Level.ALL
          : Requirement.atLeastMajority(wanted, owners.size()), context);
    }
  }

  private void add(PreferenceList owners, Level level, EventContext context) {
    var order = ReplicaOrder.of(owners, context);
    sets.add(new Holders(order, level, Quorum.of(level, order.nodes(), owners, context.ring())));
  }

  /** Also those that are down. */
  Set<NodeId> replicas() {
    var replicas = new TreeSet<NodeId>();
    sets.forEach(set -> replicas.addAll(set.order.nodes()));
    return replicas;
  }

  Set<NodeId> answered() {
    return answered;
  }

  Set<NodeId> asked() {
    return asked;
  }

  /** The refusal if too few replicas are live. */
  Optional<Outcome> unreachable() {
    return sets.stream().filter(set -> !set.isReachedBy(set.live()::contains)).findFirst()
        .map(set -> Refusals.readLevel(set.level, set.quorum.required(), set.order.live(), set.order.size()));
  }

  /**
   * The replicas to ask now. They count as asked afterwards.
   *
   * @param isLate whether each set that lacks an answer gets one more replica than it needs
   */
  List<NodeId> next(boolean isLate) {
    var next = new ArrayList<NodeId>();
    for (var set : sets) {
      boolean wantsSpare = isLate && !set.isReachedBy(answered::contains);
      for (var node : set.live()) {
        if ((wantsSpare || !set.isReachedBy(it -> asked.contains(it) && !failed.contains(it))) && asked.add(node)) {
          next.add(node);
          wantsSpare = false;
        }
      }
    }
    return next;
  }

  boolean hasUnasked() {
    return sets.stream().anyMatch(set -> !asked.containsAll(set.live()));
  }

  void onAnswer(NodeId replica) {
    answered.add(replica);
  }

  void onFailure(NodeId replica) {
    failed.add(replica);
  }

  boolean isReached() { return sets.stream().allMatch(set -> set.isReachedBy(answered::contains)); }

  boolean isPossible() { return sets.stream().allMatch(this::isPossible); }

  private boolean isPossible(Holders set) {
    return set.isReachedBy(node -> set.live().contains(node) && !failed.contains(node));
  }

  /** The refusal while the level is not reached. */
  Outcome tooFewAnswers(String within) {
    var set = sets.stream().filter(it -> !isPossible(it)).findFirst()
        .or(() -> sets.stream().filter(it -> !it.isReachedBy(answered::contains)).findFirst()).orElseThrow();
    return Refusals.readAnswers(set.level, set.quorum.required(),
        (int) set.order.nodes().stream().filter(answered::contains).count(), within);
  }
}
